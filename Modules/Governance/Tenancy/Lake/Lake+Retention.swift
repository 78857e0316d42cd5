// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// How long a table keeps its rows. Days are those of `_timestamp` in UTC, counted from 1970.
///
/// - SeeAlso: docs/guides/tables.md
public struct LakeRetention: Hashable, Sendable {
    /// A timestamp that is missing, invalid, or in seconds lies before 1971, and says nothing of its row's age.
    public static let firstDatedDay = 365

    public let dayCount: Int

    public init(dayCount: Int) { self.dayCount = dayCount }

    /// The days whose last moment is older than the retention.
    public func expiredDays(at now: Timestamp) -> Range<Int> {
        Self.firstDatedDay..<max(Self.firstDatedDay, Int(now.rawValue / Timestamp.dayMilliseconds) - dayCount)
    }

    /// The whole days for which a topic keeps every record; 0 if its retention has no limit.
    ///
    /// - Parameter milliseconds: The topic's `retention.ms`, which applies only under the cleanup policy `delete`.
    public static func dayCount(ofTopicRetention milliseconds: Int64, cleanupPolicy: String) -> Int {
        guard milliseconds >= 0, cleanupPolicy.contains("delete") else { return 0 }
        let days = Int(max(0, milliseconds - 1) / Timestamp.dayMilliseconds) + 1
        return LakeTable.retentionDaysRange.contains(days) ? days : 0
    }

    public static func nextExpiry(after now: Timestamp) -> Timestamp {
        Timestamp(0).advanced(byDays: Int(now.rawValue / Timestamp.dayMilliseconds) + 1)
    }
}

extension LakeTable {
    /// - Parameter days: 0 for no limit.
    public func isShortened(byRetentionDays days: Int) -> Bool { days > 0 && days < retentionDays ?? .max }
}

extension LakeHead {
    /// Whether rows of a former folder are on their way, which its figures do not count yet.
    public var awaitsFormerRows: Bool { custody[owes: .fork] || custody[owes: .history] }

    public var undatedWarning: String? {
        undatedCount.map { "Retention keeps the rows whose timestamp is missing or before 1971: \($0)." }
    }
}

extension Lake<Draft> {
    /// The caller stores `table`.
    ///
    /// - Parameter days: 0 for no limit.
    mutating func setRetention(days: Int, of table: inout LakeTable, by account: Account) throws {
        guard LakeTable.retentionDaysRange.contains(days) else {
            throw TenancyRefusal.invalid(
                field: "retentionDays",
                "has to be from 1 to \(LakeTable.retentionDaysRange.upperBound), or 0 for no limit", validValue: "365")
        }
        // Rows that do not go today go later, so their age makes no difference to the role.
        if table.isShortened(byRetentionDays: days), let head = try find(LakeHead.self, table.uuid),
            head.recordCount > 0 || head.awaitsFormerRows
        {
            _ = try draft.topics.ownedTopic(table.topic, in: table.environment, for: account, as: .admin)
        }
        guard days != table.retentionDays ?? 0 || table.inheritsRetention == true else { return }
        table.inheritsRetention = nil
        try changeRetention(of: &table, toDays: days)
    }

    /// Gives a table that inherits its retention the one that its topic has now.
    ///
    /// - Parameter days: 0 for no limit.
    public mutating func inheritRetention(days: Int, for present: LakeTable) throws {
        precondition(present.inheritsRetention == true, "a person has chosen the retention of \(present.fullName)")
        var table = present
        try changeRetention(of: &table, toDays: days)
        put(table)
    }

    mutating func changeRetention(of table: inout LakeTable, toDays days: Int) throws {
        // The head's new version ends a commit that a worker has begun under the former retention.
        if table.retentionDays != nil, let head = try find(LakeHead.self, table.uuid) { try store(head) }
        table.retentionDays = days == 0 ? nil : days
        table.retentionSetAt = max(now, table.retentionSetAt?.advanced(byMilliseconds: 1) ?? now)
    }
}
