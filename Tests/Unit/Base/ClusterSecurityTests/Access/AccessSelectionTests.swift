// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Primitives
import Testing

@Suite("Listing rules and users from a cursor")
struct AccessSelectionTests {
    private static func selection(_ change: (inout AccessSelection) -> Void) -> AccessSelection {
        var selection = AccessSelection()
        change(&selection)
        return selection
    }

    private static func randomRule(_ chance: inout Entropy) -> AccessControlEntry {
        let kind = Bool.random(using: &chance) ? "topic" : "group"
        let name = "t\(Int.random(in: 0..<40, using: &chance)).\(Int.random(in: 0..<20, using: &chance))"
        let principal = "\(Bool.random(using: &chance) ? "User" : "Role"):p\(Int.random(in: 0..<12, using: &chance))"
        let right = Bool.random(using: &chance) ? "allow read" : "deny delete"
        return rule("\(right) \(kind) \(name)\(Bool.random(using: &chance) ? "*" : "") \(principal)")
    }

    @Test("pages have exactly the selected rules, in the order of the whole list")
    func pages() {
        var (image, chance) = (SecurityImage(), Entropy(seed: 1))
        let rules = (0..<3_000).map { _ in Self.randomRule(&chance) }
        for entry in rules { image.replay(.entryAdded(entry)) }
        for entry in rules where entry.pattern.name.hasPrefix("t2") || entry.principal.name == "p10" {
            image.replay(.entryRemoved(entry))
        }
        let named: Set<Principal> = [.user("p1"), .role("p2"), .user("nobody")]
        let cases: [(AccessSelection, (AccessControlEntry) -> Bool)] = [
            (AccessSelection(), { _ in true }),
            (AccessSelection(AccessFilter(kind: .group)), { $0.pattern.kind == .group }),
            (AccessSelection(AccessFilter(name: "t1.11", match: .covering)), { $0.pattern.covers("t1.11") }),
            (Self.selection { $0.principals = named }, { named.contains($0.principal) }),
            (Self.selection { $0.principalPrefix = "Role:p1" }, { $0.principal.description.hasPrefix("Role:p1") }),
            (
                Self.selection { $0.resourcePrefixes = ["t3.", "t1", "t12.", "t2"] },
                { $0.pattern.name.hasPrefix("t3.") || $0.pattern.name.hasPrefix("t1") }
            ),
        ]
        let all = image.entries()
        for (selection, isSelected) in cases {
            var listed: [AccessControlEntry] = []
            while case let page = Array(image.entries(selection, after: listed.last).prefix(37)), !page.isEmpty {
                listed += page
            }
            #expect(!listed.isEmpty)
            #expect(listed == all.filter(isSelected))
        }
        var rebuilt = SecurityImage()
        for record in image.records() { rebuilt.replay(record) }
        #expect(rebuilt == image)
    }

    @Test("a listing continues after a rule that has been removed")
    func removedCursor() {
        var image = SecurityImage()
        let rules = ["a", "b", "b*", "ba"].map { rule("allow read topic \($0) User:ann") }
        for entry in rules { image.replay(.entryAdded(entry)) }
        image.replay(.entryRemoved(rules[1]))
        #expect(Array(image.entries(AccessSelection(), after: rules[1])) == [rules[2], rules[3]])
    }

    @Test("a principal with very many rules is listed from the index")
    func manyRules() {
        var image = SecurityImage()
        let rules = (10_000..<20_100).map {
            AccessControlEntry(.allow, .read, on: .init(.topic, "\($0)"), to: .role("r"))
        }
        for entry in rules + [rule("allow read topic 3 User:ann")] { image.replay(.entryAdded(entry)) }
        let ofRoles = Self.selection { $0.principalPrefix = "Role:" }
        #expect(Array(image.entries(ofRoles, after: rules[10_000])) == Array(rules[10_001...]))
    }

    @Test("a user is listed while it has a role, and its name is compared byte by byte")
    func users() {
        var image = SecurityImage()
        for name in ["shop.b", "shop.a", "shops", "pay.K", "pay.\u{212a}"] {
            image.replay(.roleGranted("r", to: .user(name)))
        }
        image.replay(.roleRevoked("r", from: .user("shop.b")))
        #expect(Array(image.knownUsers(withPrefixes: ["shop."])) == [.user("shop.a")])
        #expect(Array(image.knownUsers(after: "pay.K")) == [.user("pay.\u{212a}"), .user("shop.a"), .user("shops")])
    }
}
