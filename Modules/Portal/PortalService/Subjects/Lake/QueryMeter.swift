// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import Synchronization
internal import Tenancy

/// The bytes that queries have read and that a job has yet to put on the bills, so that no query waits for that write.
///
/// A query is in the `QueryJournal` before it is answered. Each row knows the last batch that it has got, so a batch
/// that is stored again, after a crash or a lost response, counts once.
final class QueryMeter: Sendable {
    private struct Batch {
        let id: LakeUse.Batch
        /// By their ids, so one at most for each topic and each tenant that pays.
        private(set) var uses: [String: LakeUse] = [:]
        var lineCount = 0

        init(_ id: LakeUse.Batch, uses: [LakeUse] = []) {
            self.id = id
            for use in uses { add(use) }
        }

        mutating func add(_ use: LakeUse) {
            if uses[use.id] == nil { uses[use.id] = use } else { uses[use.id]?.addQueries(of: use) }
        }
    }

    private struct State {
        /// Those of earlier runs, or one of this run. A row may have them in part, so they must not change.
        var closed: [Batch]
        var open: Batch
    }

    /// Some 20 MB. A batch grows so long only while the rows cannot be changed.
    private static let lineCountMax = 100_000

    private let journal: QueryJournal
    private let logger: Logger
    private let state: Mutex<State>

    /// Reads what earlier runs have left.
    init(in dataDirectory: String, logger: Logger) {
        (journal, self.logger) = (QueryJournal(in: dataDirectory), logger)
        let first = Batch(LakeUse.Batch(run: Secret.random(count: 12), number: 0))
        state = Mutex(State(closed: journal.read().map { Batch($0.batch, uses: $0.uses) }, open: first))
    }

    var isEmpty: Bool { state.withLock { $0.closed.isEmpty && $0.open.uses.isEmpty } }

    func note(_ use: LakeUse) {
        let isKept = state.withLock { state in
            state.open.add(use)
            state.open.lineCount += 1
            return state.open.lineCount <= Self.lineCountMax && journal.append(use, to: state.open.id)
        }
        if !isKept { logger.info("the data folder has not taken the bill of a query, so a crash now would lose it") }
    }

    /// Stores all batches, also if the caller's task is cancelled. After a failure, the next call goes on.
    func save(in store: TenancyStore) async {
        await Task {
            do {
                try await saveClosed(in: store)
                state.withLock { state in
                    guard !state.open.uses.isEmpty else { return }
                    state.closed.append(state.open)
                    state.open = Batch(LakeUse.Batch(run: state.open.id.run, number: state.open.id.number + 1))
                }
                try await saveClosed(in: store)
            } catch {
                logger.info("the bills of queries are not stored yet: \(error)")
            }
        }.value
    }

    private func saveClosed(in store: TenancyStore) async throws {
        while let batch = state.withLock({ $0.closed.first }) {
            let uses = Array(batch.uses.values)
            for start in stride(from: 0, to: uses.count, by: PortalWorker.batchCount) {
                try await store.change { draft in
                    for use in uses[start...].prefix(PortalWorker.batchCount) {
                        try draft.lake.meter(queries: use, of: batch.id)
                    }
                }
            }
            journal.remove(batch.id)
            state.withLock { $0.closed.removeAll { $0.id == batch.id } }
        }
    }
}

package enum QueryMeterJobs {
    package static let saving = Job.repeating("query meter", seconds: 5) {
        await $0.service.lake.queryMeter.save(in: $0.store)
    }
    .woken(by: [.pending { !$0.lake.queryMeter.isEmpty }])
}
