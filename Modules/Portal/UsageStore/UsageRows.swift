// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import GRDB
public import Metering
public import Primitives
public import Usage

/// The usage of one cluster at one moment. Valid inside the closure that gets it.
public struct UsageRows {
    /// Which topics and users a query is about.
    public enum Selection: Hashable, Sendable {
        case all
        case topic(String)
        case topics(prefix: String)
        case principal(String)
        case principals(prefix: String)
    }

    let database: Database

    /// The timestamps of the first and of the latest record that was read; nil if there is none. Nothing is known of
    /// the time before.
    public func span() throws -> ClosedRange<Timestamp>? { try progress()?.span }

    /// The time before which usage is missing, because its records expired before this index read them. Nil if the
    /// index has everything since metering began.
    public func missingBefore() throws -> Timestamp? { try progress()?.resumedAt }

    func progress() throws -> UsageIndex.Progress? {
        try Data.fetchOne(database.cachedStatement(sql: "SELECT document FROM progress"))
            .map { try JSONDecoder().decode(UsageIndex.Progress.self, from: $0) }
    }

    /// The offsets that an earlier release has read into this file, which skips the reports of transfers.
    func offsetsWithoutTransfers() throws -> Range<Offset> {
        let end: Offset = try progress()?.position ?? Offset.zero
        let counted = try Int64.fetchOne(database, sql: "SELECT position FROM transfer_progress")
        return min(Offset(counted ?? 0), end)..<end
    }

    /// Ascending by day.
    public func flows(of selection: Selection, in days: ClosedRange<Day>) throws -> [Flow] {
        guard let span = try span() else { return [] }
        let known = Day(span.lowerBound).advanced(by: -1)...Day(span.upperBound).advanced(by: 1)
        guard days.overlaps(known) else { return [] }
        return try FlowTable.byDay.flows(
            of: selection, on: days.clamped(to: known).byNumber, in: database)
    }

    /// One stretch for each day of which reports may have been read, ascending.
    package func stretches(of environment: String) throws -> [Stretch] {
        guard let progress = try progress(), let span = progress.span else { return [] }
        let last = Day(span.upperBound)
        // The first reports can be late ones of the day before, and a broker's clock can jump.
        let first = max(Day(span.lowerBound).advanced(by: -1), last.advanced(by: -Stretch.keptDayCount), Day(number: 0))
        return try (first...last).compactMap { day -> Stretch? in
            let archived = progress.archivedUntil?[day]
            let start = archived?.advanced(byMilliseconds: 1) ?? max(day.start, span.lowerBound)
            let end = min(day.finalAt, span.upperBound)
            guard start <= end else { return nil }
            let isContinuous = archived != nil && progress.resumedAt == span.lowerBound
            // The next day tells of the loss too, because a new index may have no stretch of the loss's last day.
            let expired = progress.expiredTransfers.flatMap { days in
                day == days.upperBound || day == days.upperBound.advanced(by: 1) ? days : nil
            }
            return Stretch(
                environment: environment, source: progress.topicID, day: day, times: start...end,
                missingBefore: progress.resumedAt.flatMap { $0 > day.start && !isContinuous ? $0 : nil },
                isEstimated: progress.estimatedDays?.contains(day) == true,
                hasTransfers: try FlowTable.byDay.hasTransfers(under: day.number, in: database),
                expiredTransfers: expired)
        }
    }

    public func contacts(of selection: Selection) throws -> [Contact] {
        let (condition, arguments) = selection.condition
        let statement = try database.cachedStatement(sql: "SELECT * FROM contacts WHERE \(condition)")
        return try Row.fetchAll(statement, arguments: arguments).map { row in
            let (writtenAt, readAt) = (Timestamp(row[3]), Timestamp(row[4]))
            return Contact(
                topic: row[0], principal: row[1], group: row[2], writtenAt: writtenAt == .none ? nil : writtenAt,
                readAt: readAt == .none ? nil : readAt)
        }
    }

    /// Moves whenever a report tells of a client that has written or read.
    public func contactMark() throws -> Int64 {
        try Int64.fetchOne(database.cachedStatement(sql: "SELECT max(max(writtenAt, readAt)) FROM contacts")) ?? 0
    }

    /// Nil if no report has named the topic yet.
    public func count(of topic: MeteredTopic) throws -> TopicCount? {
        try counts(where: "topic = ? AND generation = ?", [topic.name, topic.generation]).first
    }

    /// The offsets that wait to be counted again, in the topics that leaders still report.
    public func gaps() throws -> [UsageTally.Gap] {
        guard let latest = try span()?.upperBound else { return [] }
        return try counts(where: "hasGaps AND seen >= ?", [latest.rawValue - UsageTally.silenceMillisecondsMax])
            .flatMap(\.gaps)
    }

    private func counts(where condition: String, _ arguments: StatementArguments) throws -> [TopicCount] {
        let statement = try database.cachedStatement(sql: "SELECT encoded FROM counts WHERE \(condition)")
        return try Data.fetchAll(statement, arguments: arguments).map { try TopicCount(decoding: SharedBytes($0)) }
    }

    /// The windows of the hours that overlap `times`, ascending by hour. Those of the last seven days are kept.
    public func windows(of topic: MeteredTopic, in times: ClosedRange<Timestamp>) throws -> [WriteWindow] {
        guard let latest = try span()?.upperBound else { return [] }
        let first = max(times.lowerBound.rawValue, latest.rawValue - WriteWindow.keptMilliseconds)
        let starts = stride(
            from: first - first % WriteWindow.milliseconds, through: min(times.upperBound, latest).rawValue,
            by: Int(WriteWindow.milliseconds))
        return try starts.flatMap { try windows(of: topic, startingAt: Timestamp($0)) }
    }

    func windows(of topic: MeteredTopic, startingAt start: Timestamp) throws -> [WriteWindow] {
        try Data.fetchOne(
            database.cachedStatement(
                sql: "SELECT encoded FROM windows WHERE start = ? AND topic = ? AND generation = ?"),
            arguments: [start.rawValue, topic.name, topic.generation]
        ).map { try [WriteWindow](decoding: SharedBytes($0), startingAt: start) } ?? []
    }
}

extension UsageRows.Selection {
    var condition: (sql: String, arguments: StatementArguments) {
        switch self {
        case .all: ("1", [])
        case .topic(let name): ("topic = ?", [name])
        case .topics(let prefix): ("topic BETWEEN ? AND ?", [prefix, prefix + "\u{10ffff}"])
        case .principal(let name): ("principal = ?", [name])
        case .principals(let prefix): ("principal BETWEEN ? AND ?", [prefix, prefix + "\u{10ffff}"])
        }
    }
}
