// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import OrderedCollections
internal import Primitives
internal import Synchronization
internal import Tenancy
internal import Usage

/// The bytes that queries have read and that a job has yet to put on the bills, so that no query waits for that write.
///
/// It has one entry at most for each topic and each tenant that pays.
final class QueryMeter: Sendable {
    private struct Entry {
        /// The row in case that none is stored.
        let blank: LakeUse
        var byteCounts: [Day: Int64] = [:]
    }

    /// By the id of the `LakeUse`.
    private let entries = Mutex<[String: Entry]>([:])

    var isEmpty: Bool { entries.withLock { $0.isEmpty } }

    /// The payer and the day are those of these rows, so a grant that ends before the next `save` changes nothing.
    func note(_ scans: [(OwnedTopic, Int64)], by account: Account, in rows: StoredRows) throws {
        for (topic, byteCount) in scans {
            var draft = Draft(rows, at: rows.now)
            try draft.lake.meter(queried: byteCount, of: topic, by: account)
            guard var blank = draft.changes.values.first as? LakeUse else { continue }
            (blank.byteHours, blank.readBytes, blank.queriedBytes) = ([], [], [])
            entries.withLock {
                $0[blank.id, default: Entry(blank: blank)].byteCounts[Day(rows.now), default: 0]
                    .addClamping(byteCount)
            }
        }
    }

    /// Stores all entries, also if the caller's task is cancelled. A change that fails may have been stored, so it is
    /// not repeated, and its queries are free.
    func save(in store: TenancyStore) async {
        var rest = Array(entries.withLock { exchange(&$0, with: [:]) }.values)[...]
        await Task {
            do {
                while case let batch = rest.prefix(PortalWorker.batchCount), !batch.isEmpty {
                    try await store.change { draft in
                        for entry in batch { try Self.add(entry, to: &draft) }
                    }
                    rest = rest.dropFirst(batch.count)
                }
            } catch {
                store.logger.info("queries are not metered: \(error)")
            }
        }.value
    }

    private static func add(_ entry: Entry, to draft: inout Draft) throws {
        var use = try draft.find(LakeUse.self, entry.blank.id) ?? entry.blank
        for (day, byteCount) in entry.byteCounts { use.add(byteCount, to: \.queriedBytes, at: day.start) }
        draft.put(use)
    }
}

package enum QueryMeterJobs {
    package static let saving = Job.repeating("query meter", seconds: 5) {
        await $0.service.lake.queryMeter.save(in: $0.store)
    }
    .woken(by: [.pending { !$0.lake.queryMeter.isEmpty }])
}
