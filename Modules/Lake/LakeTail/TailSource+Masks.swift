// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension TailSource {
    /// Whether a schema masks a field that the table's files still have. It is for a table that answers alone, because
    /// reading a tail finds that out too.
    ///
    /// - Throws: `TailRefusal.unreadable`, or what the brokers throw.
    package func tableLacksMask() async throws -> Bool {
        guard let table, table.committed != nil else { return false }
        guard let edition = try await edition([]) else { throw TailRefusal.unreadable("the topic has been deleted") }
        let rules = RowRules(of: try await TopicLook(at: self).topic, table.entry, identity: nil)
        let writer = TailWriter(self, masks: table.entry.head.maskedFields, learned: [], rules: rules, edition: edition)
        do { try await writer.prepare(at: nil, self) } catch TailRefusal.tableLacksMask { return true }
        return false
    }
}
