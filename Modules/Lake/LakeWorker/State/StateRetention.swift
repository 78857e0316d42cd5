// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeTail
internal import Primitives
internal import Tenancy

/// Takes the expired rows out of a history, except those on which its current state rests.
///
/// It goes by one version of the state, and from the oldest day on. So a delete or a truncate leaves the history only
/// after the rows that it has ended, and the same state follows from the history after each commit.
struct StateRetention {
    struct Memory {
        fileprivate var walk: Walk?
        /// What the last walk began from, and when the next one may begin.
        fileprivate var last: (basis: String, firstKeptDay: Int, nextAt: Instant)?
    }

    fileprivate struct Walk {
        let needs: [any LocalFile]
        /// Ascending.
        var days: [(day: Int, recordCount: Int, neededCount: Int)]
    }

    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    /// The change for the oldest day that has rows to lose; nil if there is none, or the state is not ready for it.
    func next(dropping days: Range<Int>) async throws -> TableChange? {
        guard round.head.current?.servedFile != nil, let history = try await round.table() else { return nil }
        guard !history.files.contains(where: { $0.day < days.lowerBound }) else {
            throw TablePause(
                cause: "files", reason: "Rows without a timestamp stay, so their deletes have to stay too.")
        }
        let firstKeptDay = days.upperBound
        let expired = Dictionary(grouping: history.files.filter { $0.day < firstKeptDay }, by: \.day)
        let counts = expired.mapValues { $0.reduce(0) { $0 + $1.recordCount } }
        let engine = try round.stateEngine(for: history)
        var known = round.memory.current.retention.walk.take()
        known?.days.trimPrefix { counts[$0.day, default: 0] == $0.neededCount }
        // A day that has got or lost rows since then needs a new look.
        if known?.days.first.map({ counts[$0.day] == $0.recordCount }) != true {
            known = counts.isEmpty ? nil : try await begin(counts, before: firstKeptDay, in: history, by: engine)
        }
        guard let walk = known, let next = walk.days.first, var rest = expired[next.day] else { return nil }
        round.memory.current.retention.walk = walk
        var change = TableChange(removed: rest)
        while next.neededCount > 0, case let batch = rest.firstBatch, !batch.isEmpty {
            let kept = try await engine.keep(walk.needs, of: round.download(batch), day: next.day)
            if kept.recordCount > 0 {
                change.added.append(try await round.upload(kept, day: next.day, for: history))
            }
            rest.removeFirst(batch.count)
        }
        let keptCount = change.added.reduce(0) { $0 + $1.recordCount }
        guard keptCount == next.neededCount else {
            round.memory.current.retention.walk = nil
            throw DuckDBFault.failed(
                "it has kept \(keptCount) of the \(next.neededCount) rows that the current state needs")
        }
        return change
    }

    private func begin(
        _ counts: [Int: Int], before firstKeptDay: Int, in history: IcebergTable, by engine: any StateEngine
    )
        async throws -> Walk?
    {
        guard let tables = try await round.stateTables() else { return nil }
        let basis = tables.basis.metadataPath
        if let last = round.memory.current.retention.last, last.firstKeptDay == firstKeptDay,
            last.basis == basis || round.now < last.nextAt
        {
            return nil
        }
        let hasAll = round.head.current?.historyFile == round.head.metadataFile
        guard hasAll || history.files(addedAfter: tables.progress.version).allSatisfy({ $0.file.day >= firstKeptDay })
        else { return nil }
        var needs: [any LocalFile] = []
        var rest = tables.basis.files
        while case let batch = rest.firstBatch, !batch.isEmpty {
            needs.append(try await engine.needs(of: round.download(batch), before: firstKeptDay).content)
            rest.removeFirst(batch.count)
        }
        let needed = try await engine.countsByDay(of: needs)
        // A walk may rewrite all kept rows, so one of 10 million keys comes only with each new day.
        let pause = Duration.milliseconds(10) * tables.basis.recordCount
        round.memory.current.retention.last = (basis, firstKeptDay, round.now + pause)
        let days = counts.sorted { $0.key < $1.key }.map {
            (day: $0.key, recordCount: $0.value, neededCount: needed[$0.key] ?? 0)
        }
        return Walk(needs: needs, days: days.filter { $0.recordCount != $0.neededCount })
    }
}
