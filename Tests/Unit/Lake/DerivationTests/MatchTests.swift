// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Primitives
import TestDuckDB
import Testing

/// The orders have the ids 0 to 3, and only the customers 0 (north) and 1 (south) exist.
@Suite(.serialized, .needsDuckDB) struct MatchTests {
    private static let customers = "shop.customers_current c"

    @Test(
        "a record that an inner join drops is a dead letter, unless the query filters it out",
        arguments: [
            ("shop.orders o JOIN \(customers) USING (id)", [0, 1], [2, 3]),
            ("\(customers) JOIN shop.orders o ON c.id = o.id WHERE note <> '[3]'", [0, 1], [2]),
            ("shop.orders o JOIN \(customers) ON c.id = o.id WHERE region = 'north' AND o.id < 3", [0], [2]),
            (
                "shop.orders o JOIN \(customers) USING (id) WHERE nullif(note, '[3]') > '' OR region IS NOT NULL",
                [0, 1], [2]
            ),
            ("(SELECT id FROM shop.orders JOIN \(customers) USING (id)) o WHERE id > 0 AND id < 3", [1], [2]),
            ("shop.orders o, unnest(note::INT[]) t(n), \(customers) WHERE c.id = n AND o.id < 3", [0, 0, 2], [1]),
            ("shop.orders o SEMI JOIN \(customers) USING (id)", [0, 1], []),
            ("shop.orders o LEFT JOIN \(customers) USING (id)", [0, 1, 2, 3], []),
        ] as [(String, [Int64], [Int64])])
    func unmatched(source: String, matched: [Int64], unmatched: [Int64]) async throws {
        let shop = try Shop()
        let engine = shop.engine(try await shop.plan("SELECT o.id FROM \(source)"))
        await engine.setLookups(try await shop.customers(regions: ["north", "south"]))
        let slice = try await engine.run([InputBatches(shop.orders(notes: ["[0,1]", "[0,9]", "[1]", "[3]"]))])
        #expect(slice.origins == matched)
        #expect(slice.errors == unmatched.map { "\($0) NoMatch" })
    }
}
