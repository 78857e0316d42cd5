// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The settings that decide which rows of a table expire. The table's snapshots have a copy, which outlasts a rollback
/// or a restore of the portal's rows.
///
/// - SeeAlso: docs/guides/tables.md
public struct RetentionSetting: Equatable, Sendable {
    /// Nil keeps rows forever.
    public let dayCount: Int?
    /// Whether the rows of a current state are exempt.
    let sparesState: Bool
    let setAt: Timestamp

    /// Nil for a table that has never had a retention.
    public init?(of table: LakeTable) {
        guard table.retentionDays != nil || table.retentionSetAt != nil else { return nil }
        dayCount = table.retentionDays
        sparesState = table.retentionDays != nil && table.current == true
        setAt = table.retentionSetAt ?? Timestamp(0)
    }

    public init?(text: String) {
        let numbers = text.split(separator: " ").compactMap { Int($0) }
        guard numbers.count == 3, LakeTable.retentionDaysRange.contains(numbers[0]) else { return nil }
        dayCount = numbers[0] == 0 ? nil : numbers[0]
        sparesState = numbers[1] != 0
        setAt = Timestamp(Int64(numbers[2]))
    }

    public var text: String { "\(dayCount ?? 0) \(sparesState ? 1 : 0) \(setAt.rawValue)" }
}

extension Lake<Draft> {
    /// Makes a table keep every row that `recorded` keeps, unless its retention was set after that.
    ///
    /// - Returns: The table as it is now.
    /// - Throws: If the current state has to return, and another table has taken its name.
    public mutating func recover(_ recorded: RetentionSetting, for present: LakeTable) throws -> LakeTable {
        guard recorded.setAt >= present.retentionSetAt ?? Timestamp(0) else { return present }
        var table = present
        // The setting that the rows have lost may be a person's choice, which the topic's retention must not undo.
        if recorded.setAt != present.retentionSetAt { table.inheritsRetention = nil }
        table.retentionSetAt = recorded.setAt
        table.retentionDays = present.retentionDays.flatMap { days in recorded.dayCount.map { max($0, days) } }
        // Nobody can switch the state off without setting the retention, so the rows have lost that it was switched on.
        if recorded.sparesState, table.retentionDays != nil, table.current != true {
            try reserveCurrentName(of: table)
            table.current = true
        }
        if table != present { put(table) }
        return table
    }
}
