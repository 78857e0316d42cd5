// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeTail
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Tenancy

// Opens the current state of a topic, with all changes that were committed before the query began.
extension TopicOpener {
    private enum Attempt {
        case opened(QueriedTopic)
        /// Only a worker can go on. The cause is a clause, and the goal is the tail if that was read.
        case blocked(cause: String, goal: TailRows? = nil, needsState: Bool = true)
    }

    /// The topics without a table hash their keys by it. No query sees those hashes.
    private static let keySecret = UInt128.random(in: 0 ... .max)

    func state(of claim: QueriedState.Claim, named name: TableName, _ rows: StoredRows) throws -> QueriedTopic {
        var state = claim.state
        let topic = claim.topic
        guard try rows.lake.mayRead(topic, account, at: rows.now) else { throw TableDenied(topic: topic) }
        let region = access.lakeService.access?.region
        var entry = state.history?.currentState
        if let entry { try rows.requireServed(entry, to: account, inRegion: region, reading: mayRead) }
        if entry?.head.metadataFile == nil, let history = state.history {
            // The columns of a change stream's state are not the top-level ones of its history.
            try rows.requireServed(history, to: account, inRegion: region) { _ in true }
            entry = history
        }
        state.groupDelay = try rows.derived.delay(ofGroupsIn: topic, at: rows.now)
        return QueriedTopic(name: name, topic: topic, entry: entry, state: state)
    }

    /// The state with the columns that a query has now, and not for reading its rows.
    ///
    /// - Throws: Of `TailRefusal`, only `tooLong`.
    func columns(ofState found: QueriedTopic, _ range: TailRange) async throws -> QueriedTopic {
        var source = try await withTable(found)
        do {
            let (history, committed) = try await parts(of: source)
            let tail = try await tail(range, of: history, keySecret: Self.keySecret)
            source.state?.live = LiveState(tail, after: history.table, history.entry?.head, on: committed)
        } catch TailRefusal.tableLacksMask, TailRefusal.tableHasGap, TailRefusal.tableIsApart, TailRefusal.waiting,
            TailRefusal.unreadable
        {
            // The committed state has columns too.
        }
        guard source.state?.live != nil || source.entry?.isCurrentState == true else {
            throw source.unreadable(in: cluster, because: "the columns of its current state are not known yet")
        }
        return source
    }

    /// Where the newest changes cannot be put on top, it has the worker commit them. If that takes more than half of
    /// the query's time, a committed state answers alone and says why.
    ///
    /// - Parameter member: Its session examines the newest changes.
    func open(state found: QueriedTopic, by member: SessionPool.Member, during slot: QuerySlot) async throws
        -> QueriedTopic
    {
        let patience = self.patience
        var (source, goal) = (found, TailRows?.none)
        while true {
            source = try await withTable(source)
            switch try await attempt(source, upTo: goal, by: member, during: slot) {
            case .opened(let opened): return opened
            case .blocked(let cause, let newGoal, let needsState):
                goal = goal ?? newGoal
                guard source.state?.isKept == true || !needsState else { throw refusal(of: source, because: cause) }
                guard let next = try await nextVersion(of: source, until: patience) else {
                    return try alone(source, because: cause)
                }
                source = next
            }
        }
    }

    /// - Parameter goal: A committed state that has reached it answers without another tail.
    private func attempt(
        _ found: QueriedTopic, upTo goal: TailRows?, by member: SessionPool.Member, during slot: QuerySlot
    ) async throws -> Attempt {
        var source = found
        let (history, committed) = try await parts(of: found)
        if let goal, committed?.reaches(goal.ends, of: history.table) == true {
            source.state?.reachedTail = goal
            return .opened(source)
        }
        let tail: TailRows
        do {
            tail = try await self.tail(.whole(), of: history, keySecret: Self.keySecret)
        } catch let refusal as TailRefusal {
            switch refusal {
            case .tooLong: return .blocked(cause: excess)
            case .tableHasGap: throw await self.refusal(ofGapIn: history)
            case .tableLacksMask: return .blocked(cause: "its topic has a new mask", needsState: false)
            case .tableIsApart(let cause), .waiting(let cause): return .opened(try alone(found, because: cause))
            case .unreadable(let cause): throw found.unreadable(in: cluster, because: cause)
            }
        }
        source.state?.reachedTail = tail
        guard var live = LiveState(tail, after: history.table, history.entry?.head, on: committed) else {
            return .blocked(cause: "its table has no hashes of its keys yet", goal: tail)
        }
        if live.hasBasis, live.changeCount == 0 { return .opened(source) }
        guard live.changeCount <= access.cache.settings[.sqlTailRecordCountMax] else {
            return .blocked(cause: excess, goal: tail)
        }
        var reader = self
        if live.isChangeStream { reader.mayRead = { _ in true } }
        if let column = try reader.unsettledColumn(in: tail, of: history) {
            let cause = "new records have changed the type of its column \(column)"
            return .blocked(cause: cause, goal: tail, needsState: false)
        }
        source.tail = tail
        member.note(Set(source.editions))
        let loan = TableCache.Loan()
        defer { loan.end() }
        let (files, basis) = live.parts(
            try await access.lend(source.selections(of: live), for: loan, until: end, in: cluster))
        let obstacle = try await live.examine(files, on: basis, in: member.session) {
            slot.limits(rowCountMax: 1, byteCountMax: 1 << 20)
        }
        if let obstacle { return .blocked(cause: obstacle, goal: tail) }
        if !live.isSmall, source.state?.isKept == true { await hastenWorker(of: history.entry) }
        source.state?.live = live
        return .opened(source)
    }

    /// The history as a query of it would open it, and the state that a worker has committed.
    private func parts(of source: QueriedTopic) async throws -> (QueriedTopic, LiveState.Committed?) {
        let history = try await self.history(of: source)
        guard let entry = source.filled, entry.isCurrentState, let served = source.table else { return (history, nil) }
        let cache = access.cache
        let basis = try await access.fetching(until: end, in: cluster) { try await cache.basis(of: entry) }
        return (history, LiveState.Committed(served: served, basis: basis))
    }

    /// The cause for too many changes.
    private var excess: String {
        "a query puts at most \(access.cache.settings[.sqlTailRecordCountMax]) records (myelin.sql.tail.records) and "
            + "\(Tails.byteCountMax >> 20) MiB on top of what a worker has computed"
    }

    /// The committed state, which is right up to an earlier time.
    private func alone(_ found: QueriedTopic, because cause: String) throws -> QueriedTopic {
        guard found.entry?.isCurrentState == true else {
            throw TenancyRefusal.conflict(
                .busy, "table '\(found.name)' cannot be computed yet, because \(cause): ask again later")
        }
        var source = found
        source.delay = cause
        return source
    }

    /// For a state that no worker keeps.
    private func refusal(of source: QueriedTopic, because cause: String) -> LongTopic {
        let other = source.topic.isAggregate ? "" : ", or query the records of '\(source.topic.name)' themselves"
        let rule =
            "reads \(source.name), which needs a lake worker, because \(cause). Run 'myelin table create "
            + "\(source.topic.name) --current'\(other)"
        return LongTopic(topic: source.topic.name, rule: rule, needsState: true)
    }
}
