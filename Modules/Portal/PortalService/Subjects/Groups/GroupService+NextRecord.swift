// SPDX-License-Identifier: Apache-2.0

package import Tenancy

/// The first record of a partition that a group has not committed, as one account may see it.
package struct NextRecord: Sendable {
    package var topic: String
    package var partition: Int32
    package var committed: Int64
    /// The record's offset. It is above `committed` if compaction or a transaction's marker has left a gap.
    package var offset: Int64
    /// Nil if the account may not see the record, or if it cannot be read now.
    package var record: SeenRecord?
    /// Why there is no `record`, as a sentence.
    package var absence: String?
}

extension GroupService {
    /// Reads the record as the topic's pages do: with the account's rights, under the masks, and into the audit log.
    ///
    /// - Parameter host: The address of the client, for the audit log.
    /// - Returns: Nil unless the group has committed an offset within the partition's log, at which records wait.
    package func nextRecord(
        of group: GroupStatus, topic: String, partition: Int32, for account: Account, from host: String
    ) async -> NextRecord? {
        let lag = group.topics.first { $0.name == topic }?.partitions.first { $0.index == partition }
        guard let lag, let committed = lag.committed, let end = lag.end, lag.start <= committed, committed < end else {
            return nil
        }
        var next = NextRecord(topic: topic, partition: partition, committed: committed, offset: committed)
        var query = RecordQuery()
        (query.partition, query.offset, query.count) = (partition, committed, 1)
        do {
            let found = try await recordService.records(
                of: topic, in: group.environment, matching: query, for: account, from: host)
            let first = found.records.first
            // A record that the scan has left out comes first, and a skip must not pass over it unseen.
            if let omitted = found.omissions.min(by: { $0.key < $1.key }), omitted.key < first?.offset ?? .max {
                next.offset = max(committed, omitted.key)
                next.absence = omitted.value
            } else if let first, first.offset == committed || found.warnings.allSatisfy({ $0 == found.openTransaction })
            {
                (next.offset, next.record) = (first.offset, first)
            } else {
                next.absence = found.warnings.first ?? "No committed record was found at this offset."
            }
        } catch TenancyRefusal.forbidden {
            next.absence = "You need access to \(topic) to see the record."
        } catch {
            next.absence = "The record cannot be shown now. Its topic’s page tells why."
        }
        return next
    }
}
