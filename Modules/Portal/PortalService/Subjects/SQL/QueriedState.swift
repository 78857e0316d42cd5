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
    /// A state that has a name in SQL, unless its rival takes that.
    ///
    /// Every topic has a state, so a name such as `rates_current` has to stay free for a topic beside `rates`. Only
    /// the state of a compacted topic contests its name.
    struct Claim: Sendable {
        let state: QueriedState
        let topic: OwnedTopic
        /// A topic that SQL would know by the same name, and whether SQL knows it by another one.
        var rival: (topic: String, hasOtherName: Bool)?
    }

    /// Every topic claims its name with `_current` for its state, unless a table has that name.
    static func claim(to name: String, in environment: String, _ rows: StoredRows) throws -> Claim? {
        guard let base = baseName(of: name) else { return nil }
        if let entry = try rows.lake.entry(named: name, in: environment) {
            guard entry.isCurrentState else { return nil }
            return Claim(state: QueriedState(history: try rows.lake.entry(entry.topic.id)), topic: entry.topic)
        }
        var rival: (topic: String, hasOtherName: Bool)?
        do {
            rival = try TopicNames.topic(named: name, in: environment, rows).map { ($0.name, false) }
        } catch let missing as MissingTable {
            rival = (missing.topic, true)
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
