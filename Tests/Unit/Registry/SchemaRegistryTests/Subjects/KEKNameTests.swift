// SPDX-License-Identifier: Apache-2.0

import SchemaRegistry
import Testing

@Suite("The names of KEKs")
struct KEKNameTests {
    /// Every name of up to five of these characters.
    private static let names = (0..<5).reduce([""]) { shorter, _ in
        [""] + shorter.flatMap { name in ["a", "1", "-", "_", "."].map { name + $0 } }
    }

    @Test(
        "a name tells its team and its other spelling",
        arguments: [
            ("shop__cards", "shop", ["shop__cards", "shop.cards"]),
            ("shop.cards.eu", "shop", ["shop__cards__eu", "shop.cards.eu"]),
            ("shop-eu___a", "shop-eu", ["shop-eu___a", "shop-eu._a"]), ("shop.a__b", "shop", ["shop.a__b"]),
            ("shop_cards", nil, ["shop_cards"]), ("__cards", nil, ["__cards", ".cards"]), ("1st", nil, ["1st"]),
        ] as [(String, String?, [String])])
    func parts(name: String, team: String?, spellings: [String]) {
        #expect(KEKName(name).team == team && KEKName(name).spellings == spellings)
    }

    /// The pattern is the rule of `EncryptionExecutor.getKekName` in Confluent's Java client, for ASCII.
    @Test("a portable name is one that Java accepts, and it means the same key")
    func java() {
        let accepted = /[A-Za-z_][A-Za-z0-9_-]*/
        for name in Self.names {
            let portable = KEKName(name).portable
            #expect((portable == name) == (name.wholeMatch(of: accepted) != nil), "\(name)")
            if let portable { #expect(KEKName(portable) == KEKName(name) && !portable.contains(".")) }
        }
    }

    @Test("whatever a team calls its key, only that team's prefix covers it", arguments: ["a", "a-a", "a--1"])
    func teams(team: String) {
        let keys = Self.names.filter { !$0.contains(".") }.map { KEKName(team + KEKName.separator + $0) }
        #expect(keys.allSatisfy { $0.team == team && $0.dotted.hasPrefix("\(team).") })
    }
}
