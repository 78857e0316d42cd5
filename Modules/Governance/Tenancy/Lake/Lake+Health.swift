// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension NoticeType {
    public static let tableFailing = Self(rawValue: "table.failing")
}

extension LakeEntry {
    private static let remedies = FlowHealth.Remedies(
        stall: "Ask an operator to read the lake workers' logs, and to look for an open transaction in its topic.",
        delay: "That is normal while it reads its topic's history. Otherwise ask an operator for more lake workers.",
        failures: "The column _error has the reasons. Correct the producer or the schema.")

    public func health(at now: Timestamp) -> FlowHealth {
        let (state, reason) = standing(at: now)
        guard state != .stopped else { return FlowHealth(.failing, because: reason) }
        let progressedAt = [completeUntil, head.committedAt].compactMap(\.self).max() ?? head.createdAt
        // It commits only once in each lag.
        let isStalled =
            FlowProgress(standingSince: progressedAt.advanced(byMilliseconds: Int64(table.lagSeconds) * 1_000), at: now)
            != nil
        let progress: FlowProgress =
            isStalled
            ? .stalled(since: progressedAt) : state == .starting ? .unmeasured : state == .current ? .steady : .behind
        return FlowHealth(progress, outcomes, Self.remedies)
    }

    /// Nil for a table of dead letters, which are expected to fit no schema.
    var outcomes: RecentOutcomes? { head.custody.origins == nil ? head.outcomes : nil }
}

extension Lake<Draft> {
    /// Begins the key of a table's `tableFailing`, which ends with the id of its topic's row.
    public static var healthNoticePrefix: String { "table-health/" }

    /// Tells the owner of a table that its worker calls sound, and that does not get its work done.
    public mutating func judge(_ topicRow: String) throws {
        let key = Self.healthNoticePrefix + topicRow
        guard let entry = try entry(topicRow) else { return try draft.notices.end(key) }
        try draft.notices.tell(
            of: entry.standing(at: now).state == .stopped ? nil : entry.health(at: now),
            by: entry.topic.tableNotice(.tableFailing, key: key, "The table \(entry.table.fullName)"))
    }
}
