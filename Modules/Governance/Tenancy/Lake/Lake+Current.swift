// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a head says of its second table, which has one row for each key.
///
/// - SeeAlso: docs/guides/tables.md
public struct LakeCurrent: Codable, Hashable, Sendable {
    public static let nameSuffix = "_current"

    /// The names within the lake of the metadata files of the table, and of the changes on which its rows rest.
    public var metadataFile, basisFile: String?
    /// Nil until it has been computed from the whole history. It is not served before.
    public var completeUntil: Timestamp?
    /// The history's metadata file of which it has all rows.
    public var historyFile: String?
    public var recordCount: Int64 = 0, fileCount = 0, byteCount: Int64 = 0, basisByteCount: Int64 = 0
    /// The history's rows that have no key or cannot be read.
    public var skippedCount: Int64 = 0
    /// Its rows with a value that the source has never sent.
    public var incompleteCount: Int64 = 0
    /// Nil if there are none.
    public var doubts: StateDoubts?
    /// By source table, the times of its truncates and snapshots. They outlast an erasure of the rows that told them.
    public var marks: [String: String] = [:]
    /// When the latest truncate or full snapshot began. The state rests on no earlier record.
    public var wholeSince: Timestamp?
    /// Why it is not brought up to date, as sentences that every account may read.
    public var trouble: String?

    public init() {}

    public var servedFile: String? { completeUntil == nil ? nil : metadataFile }

    /// Gives up all files, so that a sweep deletes them and a worker computes the table again.
    public mutating func discard() {
        let kept = marks
        self = LakeCurrent()
        marks = kept
    }

    public var warnings: [String] {
        let skipped = "The current state leaves out records that have no key or cannot be read: \(skippedCount)."
        let mixed =
            "The topic has changes of several tables. A truncate or snapshot removes only rows of its own table."
        return [trouble, skippedCount > 0 ? skipped : nil, marks.count > 1 ? mixed : nil].compactMap(\.self)
    }
}

extension LakeTable {
    /// `shop.customers_current`
    public var currentName: String { fullName + LakeCurrent.nameSuffix }

    var currentNameRow: LakeName { LakeName(id: LakeName.id(environment, currentName), topic: "", currentOf: id) }
}

extension LakeHead {
    /// With the files of its current state.
    public var storedByteCount: Int64 { byteCount + (current.map { $0.byteCount + $0.basisByteCount } ?? 0) }
}

extension LakeEntry {
    /// The entry with the name, the metadata file and the figures of its current state; nil if that is switched off.
    /// It is for serving, and must not be stored.
    public var currentState: LakeEntry? {
        guard table.current == true else { return nil }
        let state = head.current ?? LakeCurrent()
        var entry = self
        entry.isCurrentState = true
        entry.table.name += LakeCurrent.nameSuffix
        entry.head.metadataFile = state.servedFile
        entry.head.recordCount = state.recordCount
        entry.head.fileCount = state.fileCount
        entry.head.byteCount = state.byteCount
        entry.head.reason = state.trouble ?? head.reason ?? "It is being computed from \(table.fullName)."
        if state.historyFile != head.metadataFile {
            entry.head.completeUntil = state.completeUntil
            entry.head.quietRun = nil
        }
        return entry
    }
}

/// The settings of a table beside its name and its lag. Nil keeps a setting.
public struct LakeOptions: Sendable {
    public var current: Bool?
    /// 0 keeps rows forever.
    public var retentionDays: Int?
    public var infersColumns: Bool?
    /// By the column's path. Other columns keep their declarations.
    public var columnTypes: [String: String]

    public init(
        current: Bool? = nil, retentionDays: Int? = nil, infersColumns: Bool? = nil, columnTypes: [String: String] = [:]
    ) {
        self.columnTypes = columnTypes
        self.infersColumns = infersColumns
        self.current = current
        self.retentionDays = retentionDays
    }
}

extension LakeTable {
    fileprivate mutating func declare(_ changes: [String: String]) throws {
        guard !changes.isEmpty else { return }
        guard infersColumns == true else {
            throw TenancyRefusal.conflict(
                .wrongState,
                "types are declared only for the inferred columns of plain JSON, and '\(fullName)' has none: "
                    + "change the topic's schema instead")
        }
        var types = columnTypes ?? [:]
        for (path, type) in changes { types[path.lowercased()] = type == Self.inferredTypeName ? nil : type }
        guard types.count <= Self.columnTypeCountMax else {
            throw TenancyRefusal.invalid(
                field: "columnTypes", "may declare at most \(Self.columnTypeCountMax) columns", validValue: "")
        }
        columnTypes = types.isEmpty ? nil : types
    }
}

extension Lake<Draft> {
    /// Changes the settings of a topic's table.
    public mutating func set(_ options: LakeOptions, of topicName: String, in environment: String, by account: Account)
        throws
    {
        let topic = try draft.topics.ownedTopic(topicName, in: environment, for: account, as: .developer)
        guard let present = try table(of: topic) else {
            throw TenancyRefusal.notFound("table of topic", name: topicName)
        }
        var table = present
        if let days = options.retentionDays { try setRetention(days: days, of: &table, by: account) }
        if options.infersColumns == true { table.infersColumns = true }
        if options.infersColumns == false, present.infersColumns == true {
            throw TenancyRefusal.conflict(
                .inUse, "'\(table.fullName)' keeps its inferred columns: delete the table, and create it without them")
        }
        try table.declare(options.columnTypes)
        if options.current == true, present.current != true {
            try beginCurrentState(in: &table, of: topic)
        } else if options.current == false, present.current == true {
            guard table.retentionDays == nil else {
                throw TenancyRefusal.conflict(
                    .inUse,
                    "retention would delete the old rows that only '\(table.currentName)' keeps: switch it off together "
                        + "with retentionDays 0, and then set the retention again")
            }
            delete(table.currentNameRow)
            table.current = nil
        }
        if table != present { put(table) }
    }

    mutating func beginCurrentState(in table: inout LakeTable, of topic: OwnedTopic) throws {
        for other in try topics(beside: topic)
        where try LakeName.standardFullName(for: other) == table.currentName && self.table(of: other) == nil {
            throw TenancyRefusal.conflict(
                .inUse,
                "the current state needs the name '\(table.currentName)', by which SQL knows the topic "
                    + "'\(other.name)': give one of the two topics a table with another name")
        }
        try reserveCurrentName(of: table)
        table.current = true
    }

    mutating func reserveCurrentName(of table: LakeTable) throws {
        let name = table.name + LakeCurrent.nameSuffix
        guard name == LakeName.identifier(name) else {
            throw TenancyRefusal.invalid(
                field: "current", "needs a table whose name has at most 120 characters", validValue: "")
        }
        if let holder = try entry(named: table.currentName, in: table.environment) {
            throw TenancyRefusal.conflict(
                .inUse,
                "the current state needs the name '\(table.currentName)', which the table of topic "
                    + "'\(holder.topic.name)' has: give one of the two tables another name")
        }
        put(table.currentNameRow)
    }
}
