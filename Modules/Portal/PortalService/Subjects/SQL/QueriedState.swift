// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeTail
internal import Tenancy

/// What a `QueriedTopic` has besides if its name is that of the topic's current state, or of an aggregate's output.
///
/// Its `entry` is that of the state if a worker has computed one, and otherwise that of the history.
struct QueriedState: Sendable {
    /// The table of all records; nil if the topic has none.
    let history: LakeEntry?
    /// Whether it has only the columns of its topic's aggregate.
    var showsGroups = false
    /// Why the aggregate that fills its topic may lack records, as a clause.
    var groupDelay: String?
    /// Nil if the committed state answers alone.
    var live: LiveState?
    /// The tail whose changes the state has, either committed or on top; nil if it has not reached one.
    var reachedTail: TailRows?

    /// Whether a worker keeps the state, or is about to.
    var isKept: Bool { history?.table.current == true }
}

extension QueriedState {
    /// A state that has a name in SQL, unless it has a rival.
    ///
    /// Nothing but its records tells whether a topic is a history of changes. So every state contests its name, and
    /// only a table settles that.
    struct Claim: Sendable {
        let state: QueriedState
        let topic: OwnedTopic
        /// A topic that would get the same name, with the name of its table if it has one.
        fileprivate(set) var rival: (topic: String, otherName: String?)?

        func requireNoRival(for name: TableName) throws(TenancyRefusal) {
            guard let rival else { return }
            let keeping = "'myelin table create \(topic.name) --current'"
            let remedy =
                rival.otherName.map { "call the topic \($0), or give this name to the state with \(keeping)" }
                ?? "give it to the topic with 'myelin table create \(rival.topic) --name \(name.name)', or give that "
                + "table another name and run \(keeping)"
            throw .conflict(
                .wrongState,
                "\(name) could mean the topic '\(rival.topic)' and the current state of '\(topic.name)': \(remedy)")
        }
    }

    /// Every topic claims its name with `_current` for its state, unless a table has that name.
    static func claim(to name: String, in environment: String, _ rows: StoredRows) throws -> Claim? {
        guard let base = baseName(of: name) else { return nil }
        if let entry = try rows.lake.entry(named: name, in: environment) {
            guard entry.isCurrentState else { return nil }
            return Claim(state: QueriedState(history: try rows.lake.entry(entry.topic.id)), topic: entry.topic)
        }
        var rival: (topic: String, otherName: String?)?
        do {
            rival = try TopicNames.topic(named: name, in: environment, rows).map { ($0.name, nil) }
        } catch let missing as MissingTable {
            rival = (missing.topic, missing.properName)
        }
        if let history = try rows.lake.entry(named: base, in: environment) {
            let claim = Claim(state: QueriedState(history: history), topic: history.topic, rival: rival)
            return history.isCurrentState ? nil : claim
        }
        do {
            let topic = try TopicNames.topic(named: base, in: environment, rows)
            return topic.map { Claim(state: QueriedState(history: nil), topic: $0, rival: rival) }
        } catch let error where rival != nil && (error is MissingTable || error is TenancyRefusal) {
            // No single topic has the name without `_current`, so the rival has nobody to share with.
            return nil
        }
    }

    /// The state that a name means, with its topic; nil if the name means none, or a topic may have it.
    static func named(_ name: String, in environment: String, _ rows: StoredRows) throws
        -> (state: QueriedState, topic: OwnedTopic)?
    {
        try claim(to: name, in: environment, rows).flatMap { $0.rival == nil ? ($0.state, $0.topic) : nil }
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
