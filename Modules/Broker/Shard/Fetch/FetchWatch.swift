// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The partitions of a fetch session that one shard owns. It lists those that have moved, and reads only them.
///
/// It reads when it gets an order, and again when a partition moves while a fetch waits. So a record costs a waiting
/// consumer one message between shards, and a quiet partition costs nothing.
/// - SeeAlso: docs/contributing/internals/fetch.md
package final class FetchWatch {
    private final class Entry {
        let slot: Int
        var wanted: FetchOrder.Wanted
        /// The client's own offset, while `wanted` has the one that it is expected to ask for next.
        var confirmedOffset: Offset?
        var watched: (partition: Partition, id: UInt64)?
        var isDue = false

        init(_ wanted: FetchOrder.Wanted, in slot: Int) { (self.wanted, self.slot) = (wanted, slot) }

        func unwatch() { if let (partition, id) = watched.take() { partition.unwatch(id) } }

        /// Whether a limit or the end of a segment has cut the read short. Waiting for new records would not help then.
        func hasBacklog(after outcome: FetchReport.Outcome, for reader: RecordReader) -> Bool {
            guard case .success(let read) = outcome else { return false }
            let next = read.records.byteCount > 0 ? read.nextOffset : wanted.target.fetchOffset
            return next < (reader.readsCommitted ? read.lastStableOffset : read.highWatermark)
        }
    }

    private enum State {
        case idle
        /// Listed in the shard's `wokenWatches`.
        case woken
        case reading(isWoken: Bool)
        /// Waits for an order.
        case lapsed
        case ended
    }

    /// Nil until the first order, because the session's shard creates the watch.
    private var current: (shard: BrokerShard, order: Int, terms: FetchOrder.Terms)?
    private var deadline = Instant.distantFuture
    private let demand: FetchDemand
    /// Whether the session is on another shard, which therefore cannot charge the client for the reads.
    private let isRemote: Bool
    private var report: ((FetchReport, BrokerShard) -> Void)?
    private var state = State.lapsed
    /// By slot.
    private var entries: [Entry?] = []
    private var due: [Entry] = []
    /// The entries that the last report has moved past their records.
    private var advanced: [Entry] = []
    /// The orders that have arrived while the device was read.
    private var orders: [FetchOrder] = []
    private var reportCount = 0

    // The read in progress.
    private var reading: [Entry] = []
    private var outcomes: [FetchReport.Item] = []
    private var byteCount = 0
    private var awaitsDevice = false
    private var allowance: FetchAllowance
    /// Whether the shard's `RoomQueue` has this watch.
    private var waitsForRoom = false

    package init(
        demand: FetchDemand, account: ResponseAccount, isRemote: Bool,
        report: @escaping (FetchReport, BrokerShard) -> Void
    ) {
        (self.demand, self.isRemote, self.report) = (demand, isRemote, report)
        allowance = FetchAllowance(of: account)
    }

    package func take(_ order: FetchOrder, on shard: BrokerShard) {
        if case .ended = state { return }
        if case .reading = state { return orders.append(order) }
        apply(order, on: shard)
        read()
    }

    package func end() {
        for entry in entries { entry?.unwatch() }
        current?.shard.fetchWatches[ObjectIdentifier(self)] = nil
        if exchange(&waitsForRoom, with: false) {
            current?.shard.resources.roomQueue.remove(self, of: allowance.account)
        }
        (outcomes, _) = ([], allowance.end())
        (state, current, report, entries, due, advanced, reading) = (.ended, nil, nil, [], [], [], [])
    }

    private func apply(_ order: FetchOrder, on shard: BrokerShard) {
        if current?.terms.hasReader(of: order.terms) == false {
            for case let entry? in entries { markDue(entry) }
        }
        if current == nil { shard.fetchWatches[ObjectIdentifier(self)] = self }
        (current, deadline) = ((shard, order.number, order.terms), order.deadline)
        for change in order.changes {
            let slot = change.slot
            while entries.count <= slot { entries.append(nil) }
            guard let wanted = change.wanted else {
                entries[slot].take()?.unwatch()
                continue
            }
            if change.isNew {
                entries[slot]?.unwatch()
                let entry = Entry(wanted, in: slot)
                entries[slot] = entry
                markDue(entry)
            } else {
                guard let entry = entries[slot] else { preconditionFailure("an order updates the free slot \(slot)") }
                if entry.wanted.target != wanted.target { markDue(entry) }
                (entry.wanted, entry.confirmedOffset) = (wanted, nil)
            }
        }
        // The client has not moved past the records of these.
        while let entry = advanced.popLast() {
            guard let offset = entry.confirmedOffset.take() else { continue }
            entry.wanted.target.fetchOffset = offset
            markDue(entry)
        }
        due.removeAll { entries[$0.slot] !== $0 }
    }

    private func markDue(_ entry: Entry) {
        guard !entry.isDue else { return }
        entry.isDue = true
        due.append(entry)
    }

    // MARK: Waking

    private func moved(_ entry: Entry) {
        // A watcher has every write synchronized at once, which a client that does not fetch has no use for.
        if entry.isDue, case .lapsed = state { return entry.unwatch() }
        markDue(entry)
        wake()
    }

    /// Reads at the end of the round, when the other partitions that one durable write has moved are readable too.
    /// The demand lapses at once, so that no fetch that begins after a producer's answer takes the watch for quiet.
    private func wake() {
        switch state {
        case .idle:
            guard demand.take() else { return state = .lapsed }
            state = .woken
            current?.shard.wokenWatches.append(self)
        case .reading: state = .reading(isWoken: true)
        case .woken, .lapsed, .ended: break
        }
    }

    func endRound() {
        guard case .woken = state else { return }
        // A session resumes the demand only if its client has asked for the expected offsets.
        while let entry = advanced.popLast() { entry.confirmedOffset = nil }
        read()
    }

    /// Reads at once if a fetch waits, so that the `RoomQueue` sees what room is left for the next watch.
    func takeTurn() {
        (waitsForRoom, allowance.hasTurn) = (false, true)
        wake()
        endRound()
    }

    // MARK: Reading

    private func read() {
        guard let (shard, _, terms) = current else { return }
        (state, byteCount) = (.reading(isWoken: false), 0)
        allowance.begin()
        swap(&reading, &due)
        if reading.count > 1 { reading.sort { $0.wanted.rank < $1.wanted.rank } }
        for entry in reading { entry.isDue = false }
        outcomes.reserveCapacity(reading.count)
        shard.charging(isRemote ? terms.rate : nil) { readOn() }
    }

    /// Reads the partitions in order until `byteCountMax` or the allowance is used up. The remaining ones report only
    /// their offsets.
    private func readOn() {
        guard let (shard, _, terms) = current else { return }
        let found = { [self] (outcome: FetchReport.Outcome) in
            guard case .reading = state else { return }
            var item = FetchReport.Item(slot: reading[outcomes.count].slot, outcome: outcome)
            if case .success(let read) = outcome, case let count = read.records.byteCount, count > 0 {
                (byteCount, item.expectedOffset) = (byteCount + count, read.nextOffset)
            }
            allowance.add(outcome, hasBacklog: isCutShort(outcome))
            outcomes.append(item)
            if awaitsDevice { readOn() }
        }
        awaitsDevice = false
        while outcomes.count < reading.count {
            let (place, entry) = (outcomes.count, reading[outcomes.count])
            if let partition = watchedPartition(of: entry, on: shard) {
                let asked = min(entry.wanted.target.byteCountMax, max(0, terms.byteCountMax - byteCount))
                var reader = terms.reader
                reader.deadline = deadline
                if !allowance.account.hasDescriptor { (reader.needsBytes, reader.takesFiles) = (true, false) }
                shard.read(
                    partition, entry.wanted.target, for: reader,
                    byteCountMax: min(asked, allowance.room(after: byteCount)),
                    minOneBatch: byteCount == 0 && allowance.isAdmitted, reply: found)
            } else {
                found(.failure(shard.absence(of: entry.wanted)))
            }
            guard outcomes.count > place else {
                allowance.awaitDevice()
                return awaitsDevice = true
            }
        }
        conclude()
    }

    /// Whether the partition that is being read has more records than `outcome`.
    private func isCutShort(_ outcome: FetchReport.Outcome) -> Bool {
        current.map { reading[outcomes.count].hasBacklog(after: outcome, for: $0.terms.reader) } ?? false
    }

    /// The watcher is added before the read, because the partition can move while the device is read.
    private func watchedPartition(of entry: Entry, on shard: BrokerShard) -> Partition? {
        let partition = entry.wanted.address.id.flatMap { shard.partitions[$0] ?? shard.updates.openEarly($0) }
        guard partition !== entry.watched?.partition else { return partition }
        entry.unwatch()
        guard let partition else { return nil }
        let id = shard.nextWatch()
        entry.watched = (partition, id)
        partition.watch(id) { [self] in moved(entry) }
        return partition
    }

    private func conclude() {
        guard let (shard, order, terms) = current, case .reading(let isWoken) = state else { return }
        let outcomes = exchange(&outcomes, with: [])
        guard orders.isEmpty else {
            while let entry = reading.popLast() { markDue(entry) }
            for order in exchange(&orders, with: []) { apply(order, on: shard) }
            return read()
        }
        let isFinal =
            byteCount >= terms.byteCountMin || shard.isDraining || outcomes.contains { $0.outcome.endsLongPoll }
            || byteCount > 0 && zip(reading, outcomes).contains { $0.hasBacklog(after: $1.outcome, for: terms.reader) }
        for (place, entry) in reading.enumerated() {
            let outcome = outcomes[place].outcome
            guard case .success(let read) = outcome, !outcome.endsLongPoll else {
                markDue(entry)
                continue
            }
            if isFinal, read.records.byteCount > 0 {
                entry.confirmedOffset = exchange(&entry.wanted.target.fetchOffset, with: read.nextOffset)
                advanced.append(entry)
            }
            let end = terms.reader.readsCommitted ? read.lastStableOffset : read.highWatermark
            if entry.wanted.target.fetchOffset < end { markDue(entry) }
            if !isFinal || !entry.isDue, let partition = entry.watched?.partition { shard.markAwaited(partition) }
        }
        reading.removeAll(keepingCapacity: true)
        reportCount += 1
        let next = FetchReport(
            number: reportCount, order: order, items: outcomes, byteCount: byteCount, charge: allowance.end(),
            isFinal: isFinal, isCaughtUp: due.isEmpty)
        if allowance.wasRefused, !exchange(&waitsForRoom, with: true) {
            shard.resources.roomQueue.add(self, of: allowance.account)
        }
        demand.follow(next)
        state = .idle
        if isWoken { wake() }
        report?(next, shard)
    }
}

extension BrokerShard {
    /// Why this shard has no replica to read.
    fileprivate func absence(of wanted: FetchOrder.Wanted) -> ReadFailure {
        switch wanted.address {
        case .known(let id):
            if resolve(id.topic, id.index.rawValue).id != nil { return .notLeader }
            return if case .id = wanted.target.topic { .unknownTopicID } else { .unknownPartition }
        case .unknownPartition: return .unknownPartition
        case .unknownTopicID: return .unknownTopicID
        case .refused(let code): return .unauthorized(code)
        }
    }
}
