// SPDX-License-Identifier: Apache-2.0

internal import Metering
package import Primitives
package import Usage

/// Adds the records of `__usage` up in memory, in their order, and moves the sums into an index.
package struct UsageReader: Sendable {
    private let index: UsageIndex
    private var progress: UsageIndex.Progress
    private var tally: UsageTally
    /// Whether records before the next one expired unread.
    private var isAfterHole: Bool
    /// The records that are read a second time, for the transfers that an earlier release has skipped.
    private var replay: Range<Offset>
    /// The time of the latest record when the index was last pruned.
    private var prunedAt: Timestamp?

    package private(set) var recent: RecentReports

    /// The archive's stretches of this topic. The caller sets them if `needsArchive`.
    package var archived: [Stretch] = []

    /// - Parameters:
    ///   - index: Gets the sums.
    ///   - topicID: The id of `__usage`.
    ///   - offsets: What the topic holds.
    ///   - now: Reports that are hours older are not counted by the minute.
    package init(_ index: UsageIndex, of topicID: String, holding offsets: Range<Offset>, at now: Timestamp = .none)
        async throws
    {
        self.index = index
        recent = RecentReports(startedAt: now)
        (progress, tally) = try await index.begin(with: topicID, holding: offsets)
        let skipped = try await index.read { try $0.offsetsWithoutTransfers() }
        replay = skipped.clamped(to: offsets)
        tally.archivedUntil = progress.archivedUntil ?? [:]
        tally.minutesStart = WriteMinute(containing: now).start.advanced(byMilliseconds: -WriteMinute.keptMilliseconds)
        isAfterHole = progress.position < offsets.lowerBound
        let isIndexAffected = !skipped.isEmpty && skipped.lowerBound < offsets.lowerBound
        if isIndexAffected || isAfterHole {
            progress.lossCheck = TransferLossCheck(end: offsets.upperBound, isIndexAffected: isIndexAffected)
        }
        progress.position = max(progress.position, offsets.lowerBound)
    }

    /// The offset of the next record to add.
    package var position: Offset { replay.isEmpty ? progress.position : replay.lowerBound }

    /// Whether the next record is the first that the index gets, but not the first that the topic had.
    private var beginsLate: Bool { isAfterHole && progress.span == nil }

    /// Whether records have expired that this index has not counted in full.
    package var needsArchive: Bool { beginsLate || progress.lossCheck != nil }

    /// Those of the days that the next records belong to.
    package var handovers: Handovers {
        get { tally.handovers }
        set { tally.handovers = newValue }
    }

    /// - Throws: If the value is not a report. The position moves on all the same.
    package mutating func add(_ value: SharedBytes, at offset: Offset, storedAt time: Timestamp) throws(DecodeError) {
        let time = time.withinCalendar
        checkForLoss(with: value, at: offset, storedAt: time)
        let isReplayed = replay.contains(offset)
        if !replay.isEmpty { replay = min(offset.next, replay.upperBound)..<replay.upperBound }
        if isReplayed {
            guard UsageReport.hasTransfers(encodedAs: value) else { return }
            return tally.addSkipped(try UsageReport(decoding: value), storedAt: time)
        }
        if isAfterHole { resume(at: time) }
        progress.position = offset.next
        progress.minutesSince = progress.minutesSince ?? time
        progress.span = min(progress.span?.lowerBound ?? time, time)...max(progress.span?.upperBound ?? time, time)
        let report = try UsageReport(decoding: value)
        tally.add(report, storedAt: time)
        recent.add(report, storedAt: time)
    }

    private mutating func checkForLoss(with value: SharedBytes, at offset: Offset, storedAt time: Timestamp) {
        guard var check = progress.lossCheck.take(), offset < check.end else { return }
        check.oldest = check.oldest ?? time
        // The caller reports a record that cannot be decoded.
        guard UsageReport.hasTransfers(encodedAs: value), let report = try? UsageReport(decoding: value) else {
            progress.lossCheck = check
            return
        }
        if let days = check.lostDays(beforeReportOf: Day(report.time), storedAt: time, archived: archived) {
            progress.expiredTransfers = days
        }
    }

    /// Begins after a hole. A new index continues the days that the hole has cut from where the archive has them.
    private mutating func resume(at time: Timestamp) {
        if beginsLate {
            let cut = archived.filter { $0.times.lowerBound < time && time <= $0.times.upperBound }
            progress.archivedUntil = Dictionary(cut.map { ($0.day, $0.times.upperBound) }, uniquingKeysWith: max)
        }
        var resumed = UsageTally(resumedAt: time)
        resumed.minutesStart = tally.minutesStart
        progress.minutesSince = time
        (resumed.handovers, resumed.archivedUntil) = (handovers, progress.archivedUntil ?? [:])
        isAfterHole = false
        progress.resumedAt = time
        tally = resumed
    }

    /// Stores what was added. After a failure the reader must not be used again.
    package mutating func store() async throws {
        // A replay is stored as a whole, so one that is interrupted begins again and counts nothing twice.
        guard replay.isEmpty else { return }
        let changes = tally.takeChanges()
        let estimated = changes.topics.flatMap(\.estimatedDays)
        if let last = estimated.max() {
            progress.estimatedDays = (progress.estimatedDays ?? []).union(estimated)
                .filter { $0.distance(to: last) <= Stretch.keptDayCount }
        }
        try await index.store(changes, progress)
        guard let latest = progress.span?.upperBound else { return }
        let previous = prunedAt ?? latest
        prunedAt = previous
        guard Day(latest) > Day(previous) else { return }
        // Going by the earlier time keeps the counts of a cluster that was stopped for weeks: its topics are reported
        // again before the next pruning.
        prunedAt = latest
        try await index.prune(at: previous)
        tally.forget(before: previous.advanced(byMilliseconds: -UsageIndex.countMilliseconds))
    }
}
