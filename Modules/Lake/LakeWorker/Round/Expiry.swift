// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeRows
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Tenancy

/// The outcome of the last look for expired rows. It spares a quiet table all requests to the store.
struct ExpiryMemory {
    /// What the look has seen. A change of it makes the next one due.
    struct Basis: Equatable {
        let table: LakeTable
        let metadataFile, stateFile: String?

        init(_ entry: LakeEntry) {
            table = entry.table
            metadataFile = entry.head.metadataFile
            stateFile = entry.head.current?.historyFile
        }
    }

    var basis: Basis?
    /// By `WorkerRuntime.expiryTime`; nil for never.
    var nextTime: Timestamp?
    /// Set after a fault.
    var retryAt: Instant?
}

/// Drops the days that are older than the table's retention, and later the snapshots that still have them.
///
/// - SeeAlso: docs/guides/tables.md
struct Expiry {
    /// In the summary: the first day from which retention has never taken a row.
    private static let keptDayKey = "myelin.first-kept-day"

    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    /// The days that may have lost rows, under any retention that the table has had.
    static func expiredDays(of table: IcebergTable?) -> Range<Int> {
        let first = LakeRetention.firstDatedDay
        return first..<max(first, table?.summary[keptDayKey].flatMap { Int($0) } ?? first)
    }

    /// Nil for never.
    func dueAt(_ now: Instant) -> Instant? {
        let memory = round.memory.upkeep.expiry
        guard round.head.metadataFile != nil, !round.tools.runtime.isClockInDoubt else { return nil }
        guard memory.retryAt == nil, memory.basis == .init(round.entry) else { return memory.retryAt ?? now }
        return memory.nextTime.map {
            now + .milliseconds($0.rawValue.clampedMinus(round.tools.runtime.expiryTime.rawValue))
        }
    }

    /// Makes at most one commit, after which it is due again.
    func run() async throws {
        guard let table = try await round.table(), !round.tools.runtime.isClockInDoubt else { return }
        let now = round.tools.runtime.expiryTime
        let retention = round.entry.table.retentionDays.map(LakeRetention.init)
        let undated = retention == nil ? [] : table.files.filter { $0.day < LakeRetention.firstDatedDay }
        try await round.write { $0.undatedCount = undated.isEmpty ? nil : undated.reduce(0) { $0 + $1.recordCount } }
        let releaseTime = round.tools.snapshotPolicy.releaseTime(of: table.metadata)
        let times = [releaseTime, retention.map { _ in LakeRetention.nextExpiry(after: now) }]
        let outcome = ExpiryMemory(basis: .init(round.entry), nextTime: times.compactMap(\.self).min())
        if let days = retention?.expiredDays(at: now), let change = try await change(dropping: days, from: table) {
            try await commit(change, expiring: days, on: table)
        } else if let releaseTime, releaseTime <= now {
            try await round.commit(TableChange())
        }
        round.memory.upkeep.expiry = outcome
    }

    private func change(dropping days: Range<Int>, from table: IcebergTable) async throws -> TableChange? {
        let expired = table.files.filter { days.contains($0.day) }
        guard !expired.isEmpty else { return nil }
        if round.entry.table.current == true { return try await StateRetention(round).next(dropping: days) }
        return TableChange(removed: expired)
    }

    private func commit(_ change: TableChange, expiring days: Range<Int>, on table: IcebergTable) async throws {
        let schema = table.metadata.schema
        let errors = OwnColumn.error.field(in: schema).map { [$0.id] } ?? []
        func errorCount(_ files: [DataFile]) throws -> Int {
            try files.flatMap { try $0.filledCounts(of: errors) }.reduce(0, +)
        }
        let lostErrorCount = Int64(try errorCount(change.removed) - errorCount(change.added))
        let removed = Set(change.removed.map(\.path))
        let staying = table.files.filter { !removed.contains($0.path) } + change.added
        var change = change
        change.summary[Self.keptDayKey] = "\(max(days.upperBound, Self.expiredDays(of: table).upperBound))"
        if round.entry.table.current != true { change.note(lackOfRecordsBefore: round.wallClock) }
        try await round.commit(change, warrant: .retention) { head in
            head.errorCount = max(0, head.errorCount - lostErrorCount)
            if !ColumnCoverage.hasRawValues(staying, schema) { head.hasRawValues = nil }
        }
    }
}

extension WorkerTools {
    var snapshotPolicy: SnapshotPolicy {
        SnapshotPolicy(
            ageMilliseconds: Int64(settings[.lakeSnapshotRetentionMilliseconds]),
            countMax: settings[.lakeSnapshotCountMax])
    }
}
