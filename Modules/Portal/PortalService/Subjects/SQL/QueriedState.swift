// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeTail
internal import Tenancy

/// What a `QueriedTopic` has besides if its name is that of the topic's current state.
///
/// Its `entry` is that of the state if a worker has computed one, and otherwise that of the history.
struct QueriedState: Sendable {
    /// The table of all records; nil if the topic has none.
    let history: LakeEntry?
    /// Nil if the committed state answers alone.
    var live: LiveState?
    /// Whether that has all records that were committed before the query began.
    var isComplete = false

    /// Whether a worker keeps the state, or is about to.
    var isKept: Bool { history?.table.current == true }
}

extension QueriedState {
    /// The state that a name means, with its topic; nil if the name means none.
    ///
    /// Every topic has one under its name and `_current`, unless a table or another topic has that name.
    static func named(_ name: String, in environment: String, _ rows: StoredRows) throws
        -> (state: QueriedState, topic: OwnedTopic)?
    {
        guard let base = baseName(of: name) else { return nil }
        if let entry = try rows.lake.entry(named: name, in: environment) {
            guard entry.isCurrentState else { return nil }
            return (QueriedState(history: try rows.lake.entry(entry.topic.id)), entry.topic)
        }
        guard try rows.find(OwnedTopic.self, OwnedTopic.id(environment, name)) == nil,
            try TopicNames.topic(named: name, in: environment, rows) == nil
        else { return nil }
        if let history = try rows.lake.entry(named: base, in: environment) {
            return history.isCurrentState ? nil : (QueriedState(history: history), history.topic)
        }
        return try TopicNames.topic(named: base, in: environment, rows).map { (QueriedState(history: nil), $0) }
    }

    /// The name without `_current`; nil if it does not end so.
    static func baseName(of name: String) -> String? {
        name.hasSuffix(LakeCurrent.nameSuffix) ? String(name.dropLast(LakeCurrent.nameSuffix.count)) : nil
    }
}

extension QueriedTopic {
    /// The files of the history and those of the basis that `live` reads; none if the topic has no files.
    func selections(of live: LiveState) -> [TableCache.Selection] {
        guard let filled else { return [] }
        return [live.historyFiles, live.basisFiles].map { .init(entry: filled, schema: live.schema, files: $0) }
    }
}

extension LiveState {
    /// - Parameter lent: The tables of `QueriedTopic.selections`.
    func parts(_ lent: [LocalTable]) -> (history: LocalTable, basis: LocalTable) {
        let empty = LocalTable(schema: schema, files: [])
        return (lent.first ?? empty, lent.last ?? empty)
    }
}
