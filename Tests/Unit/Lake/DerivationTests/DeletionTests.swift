// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Primitives
import TestDuckDB
import Testing

@Suite(.serialized, .needsDuckDB) struct DeletionTests {
    /// The keys of the output, with a minus before those of deletions. The third record is a tombstone.
    private func keys(of query: String, isCompacted: Bool = true) async throws -> [String] {
        let shop = try Shop()
        shop.source.isCompacted = isCompacted
        let values = try shop.orders(notes: ["open", "closed"]) + [nil]
        let slice = try await shop.engine(shop.plan(query)).run([InputBatches(values)])
        return slice.records.map { ($0.isDeletion ? "-" : "") + String(decoding: $0.key?.array ?? [], as: UTF8.self) }
    }

    @Test("a tombstone and a filtered record of a compacted input delete their key")
    func passed() async throws {
        #expect(try await keys(of: "SELECT id FROM shop.orders WHERE note = 'open'") == ["k0", "-k1", "-k2"])
    }

    @Test("an input that is read as a log gives no deletions")
    func log() async throws {
        #expect(try await keys(of: "SELECT id FROM shop.orders WHERE note = 'open'", isCompacted: false) == ["k0"])
        #expect(try await keys(of: "SELECT id FROM shop.orders WHERE _tombstone") == ["k2"])
    }
}
