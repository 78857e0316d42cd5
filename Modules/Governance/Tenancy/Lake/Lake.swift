// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A table with all rows that tell how it is.
public struct LakeEntry: Sendable {
    public var table: LakeTable
    public var head: LakeHead
    public var topic: OwnedTopic
    /// That of the head's worker; nil if there is none.
    public var lease: LakeLease?
    /// Whether it is the `currentState` of another entry.
    public internal(set) var isCurrentState = false

    /// The table has all records that were committed before this time; nil while that is known of no time.
    public var completeUntil: Timestamp? {
        let isVouched = head.quietRun != nil && head.quietRun == lease?.run
        return [head.completeUntil, isVouched ? lease?.checkedAt : nil].compactMap(\.self).max()
    }
}

/// The Iceberg tables of topics.
public struct Lake<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Lake {
    public func table(of topic: OwnedTopic) throws -> LakeTable? { try find(LakeTable.self, topic.id) }

    /// - Parameter topicRow: The id of the `OwnedTopic`.
    public func entry(_ topicRow: String) throws -> LakeEntry? {
        guard let table = try find(LakeTable.self, topicRow), let head = try find(LakeHead.self, table.uuid),
            let topic = try find(OwnedTopic.self, topicRow)
        else { return nil }
        return LakeEntry(
            table: table, head: head, topic: topic, lease: try head.worker.flatMap { try find(LakeLease.self, $0) })
    }

    /// - Parameter fullName: `namespace.name`, in any letter case.
    public func entry(named fullName: String, in environment: String) throws -> LakeEntry? {
        guard let name = try find(LakeName.self, LakeName.id(environment, fullName.lowercased())) else { return nil }
        guard let topic = name.currentOf else { return try entry(name.topic) }
        // A portal of an earlier release leaves this name behind when it drops the table.
        return try entry(topic)?.currentState.flatMap { $0.table.fullName == fullName.lowercased() ? $0 : nil }
    }

    /// An account that sees a topic's records in the portal reads its table, which has no masked field.
    ///
    /// - Parameter now: A grant ends on time, also while no portal can store that it has ended.
    public func mayRead(_ topic: OwnedTopic, _ account: Account, at now: Timestamp) throws -> Bool {
        try rows.role(of: account, in: topic.tenant) != nil
            || readGrants(for: topic, heldBy: account).contains { $0.expiresAt.map { $0 > now } ?? true }
    }

    func readGrants(for topic: OwnedTopic, heldBy account: Account) throws -> [TopicAccess] {
        try rows.access.grants(in: AccessScope(environment: topic.environment, topic: topic.name)).filter {
            try $0.operation == .read && $0.isInEffect && !$0.awaitsMasks(of: topic)
                && rows.grants.isHeld($0, by: account)
        }
    }
}

extension Lake<Draft> {
    /// Begins a table anew under another uuid, from what its topic has now. Its present files are deleted.
    @discardableResult
    public mutating func restart(_ table: LakeTable, for topicID: TopicID) throws -> LakeTable {
        var table = table
        try dropHead(of: table)
        table.topicID = topicID
        repeat {
            // A core has no randomness. The uuid only has to differ from those of all other tables.
            var digits = Array(fingerprint(of: "\(table.id) \(topicID) \(now.rawValue) \(table.uuid)".utf8).prefix(32))
            (digits[12], digits[16]) = ("4", "8")
            for place in [20, 16, 12, 8] { digits.insert("-", at: place) }
            table.uuid = String(digits)
        } while try find(LakeHead.self, table.uuid) != nil
        put(table)
        put(LakeName(id: LakeName.id(table.environment, table.fullName), topic: table.id))
        put(
            LakeHead(
                id: table.uuid, environment: table.environment, topic: table.topic,
                folder: "\(table.environment)/\(table.namespace)/\(table.name)-\(table.uuid)/", createdAt: now))
        return table
    }

    /// Ends a table. Its name is free at once, and a worker deletes its files.
    public mutating func drop(_ table: LakeTable) throws {
        try dropHead(of: table)
        delete(LakeName(id: LakeName.id(table.environment, table.fullName), topic: table.id))
        if table.current == true { delete(table.currentNameRow) }
        if let secret = try find(LakeSecret.self, table.id) { delete(secret) }
        delete(table)
    }

    private mutating func dropHead(of table: LakeTable) throws {
        guard var head = try find(LakeHead.self, table.uuid) else { return }
        head.state = .dropped
        try store(head)
    }
}
