// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Shard

/// The partitions of a session that one shard owns, as the session's shard sees them: the near end of a `FetchWatch`.
final class FetchPart {
    private struct Slot {
        var partition: SessionPartition?
        var isUnsent = false
        var isNew = false
    }

    private struct Expected {
        let slot: Int
        let target: FetchTarget
    }

    /// What the current fetch has from the watch; nil while an order is unanswered.
    private(set) var found: (byteCount: Int, isFinal: Bool)?

    /// What the records of the current fetch hold of the `ResponseBudget`, until the response takes their place.
    var charge: ResponseCharge?

    private unowned let shard: BrokerShard
    private let owner: Int
    private let demand = FetchDemand()
    private var watch: LoopConfined<FetchWatch>?
    private var slots: [Slot] = []
    private var freeSlots: [Int] = []
    /// The slots that have changed since the last order.
    private var unsent: [Int] = []
    /// The partitions that have been reported since the last response.
    private var reported: [SessionPartition] = []
    private var order: (number: Int, terms: FetchOrder.Terms)?
    private var lastReport = 0
    /// The targets that the watch assumes the client to change to.
    private var expected: [Expected] = []
    /// Whether the watch needs an order, whatever the client asks for.
    private var needsOrder = true
    /// How many targets the client has changed since the last fetch.
    private var changeCount = 0
    /// Nil between two fetches.
    private var poll: LongPoll?

    init(owner: Int, on shard: BrokerShard) { (self.owner, self.shard) = (owner, shard) }

    // MARK: Partitions

    var isEmpty: Bool { slots.count == freeSlots.count }

    /// - Returns: The partition's slot.
    func add(_ partition: SessionPartition) -> Int {
        let slot = freeSlots.popLast() ?? slots.count
        if slot == slots.count { slots.append(Slot()) }
        (slots[slot].partition, slots[slot].isNew, needsOrder) = (partition, true, true)
        markUnsent(slot)
        return slot
    }

    func remove(_ slot: Int) {
        (slots[slot].partition, needsOrder) = (nil, true)
        freeSlots.append(slot)
        markUnsent(slot)
    }

    func targetChanged(in slot: Int) {
        changeCount += 1
        markUnsent(slot)
    }

    func markUnsent(_ slot: Int) {
        guard !slots[slot].isUnsent else { return }
        slots[slot].isUnsent = true
        unsent.append(slot)
    }

    // MARK: A fetch

    /// Has the watch serve `poll` without a message, if the client asks for what it expects and no partition has moved.
    /// Otherwise `found` is nil, and the caller must call `sendOrder`.
    func begin(_ poll: LongPoll, _ terms: FetchOrder.Terms, mayResume: Bool) {
        let isExpected =
            !needsOrder && expected.count == changeCount && order?.terms.matches(terms) == true
            && expected.allSatisfy { slots[$0.slot].partition?.wanted.target == $0.target }
        (self.poll, changeCount) = (poll, 0)
        if !expected.isEmpty { expected.removeAll(keepingCapacity: true) }
        if mayResume, isExpected, demand.resume(after: lastReport) {
            found = (0, false)
        } else {
            (found, needsOrder, order) = (nil, true, ((order?.number ?? 0) + 1, terms))
        }
    }

    /// If the owner is this shard, the poll may get the report before this returns.
    func sendOrder(until deadline: Instant, for connection: KafkaConnection) {
        guard let (number, terms) = order else { return }
        let changes = unsent.map { slot in
            defer { (slots[slot].isUnsent, slots[slot].isNew) = (false, false) }
            return FetchOrder.Change(slot: slot, wanted: slots[slot].partition?.wanted, isNew: slots[slot].isNew)
        }
        unsent.removeAll(keepingCapacity: true)
        let order = FetchOrder(number: number, terms, until: deadline, changes: changes)
        let (watch, shard) = (watch ?? makeWatch(for: connection), shard)
        self.watch = watch
        guard owner != shard.index else { return watch.value(on: shard).take(order, on: shard) }
        shard.tell(owner) { watch.value(on: $0).take(order, on: $0) }
    }

    private func makeWatch(for connection: KafkaConnection) -> LoopConfined<FetchWatch> {
        let (home, part) = (shard.index, LoopConfined(self, home: shard.index))
        let watch = FetchWatch(demand: demand, account: connection.account, isRemote: owner != home) { report, owner in
            guard owner.index != home else { return part.value(on: owner).receive(report) }
            owner.tell(home) { part.value(on: $0).receive(report) }
        }
        return LoopConfined(watch, home: owner)
    }

    private func receive(_ report: FetchReport) {
        guard watch != nil else { return }
        // The records of a report that comes too late are dropped. The next order has the watch read them again.
        let poll = report.order == order?.number ? poll : nil
        needsOrder = poll == nil || !report.isCaughtUp
        if !expected.isEmpty { expected.removeAll(keepingCapacity: true) }
        // An item is costly to copy, so the loop reads it in place.
        for place in report.items.indices {
            let slot = report.items[place].slot
            guard let partition = slots[slot].partition else { continue }
            partition.outcome = report.items[place].outcome
            if poll == nil { partition.outcome = partition.outcome.map(\.delivered) }
            reported.append(partition)
            guard !needsOrder, let offset = report.items[place].expectedOffset else { continue }
            var target = partition.wanted.target
            target.fetchOffset = offset
            expected.append(Expected(slot: slot, target: target))
        }
        // A fetch that waits for many bytes gets the same partitions again and again.
        if reported.count > 2 * slots.count { reported = slots.compactMap(\.partition) }
        guard let poll else {
            // The demand may already be that of a later fetch, whose own report is still to come.
            if self.poll == nil { demand.pause(after: report.number) }
            return
        }
        (lastReport, found, charge) = (report.number, (report.byteCount, report.isFinal), report.charge)
        poll.decide()
    }

    /// Ends the part's fetch. A partition can be added to `news` more than once.
    func pause(adding news: inout [SessionPartition]) {
        poll = nil
        demand.pause(after: lastReport)
        while let partition = reported.popLast() { news.append(partition) }
    }

    /// The owner is not woken for this. It learns of it with the next work for it.
    func end() {
        (poll, slots, reported) = (nil, [], [])
        demand.pause(after: lastReport)
        if let watch = watch.take() { shard.tell(owner, isUrgent: false) { watch.value(on: $0).end() } }
    }
}
