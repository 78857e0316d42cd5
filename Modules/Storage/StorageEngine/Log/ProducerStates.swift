// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

/// What the log remembers of one idempotent producer: its epoch and its last five batches (KIP-98).
struct ProducerState: Sendable {
    struct Entry: Equatable, Sendable {
        var lastSequence: Int32
        var offsetDelta: Int32
        var lastOffset: Offset
        var timestamp: Timestamp

        init(lastSequence: Int32, lastOffset: Offset, offsetDelta: Int32, timestamp: Timestamp) {
            self.lastSequence = lastSequence
            self.lastOffset = lastOffset
            self.offsetDelta = offsetDelta
            self.timestamp = timestamp
        }

        init(_ header: BatchHeader, at baseOffset: Offset, wroteAt time: Timestamp) {
            self.init(
                lastSequence: header.lastSequence, lastOffset: baseOffset + Int64(header.lastOffsetDelta),
                offsetDelta: header.lastOffsetDelta, timestamp: time)
        }

        var baseOffset: Offset { lastOffset - Int64(offsetDelta) }
        var baseSequence: Int32 { Int32((Int64(lastSequence) - Int64(offsetDelta)) & 0x7fff_ffff) }
    }

    /// The most requests that an idempotent client has in flight (`max.in.flight.requests.per.connection`).
    static let entryCountMax = 5

    let producerID: ProducerID
    var epoch: ProducerEpoch
    /// The epoch of the coordinator that wrote the last marker; −1 if there has been none.
    var coordinatorEpoch: Int32 = -1
    /// First offset of the transaction that is open.
    var transactionStart: Offset?
    /// When the last batch or marker was written.
    var lastWrite = Timestamp.none
    /// The largest timestamp in its batches, which the client has chosen.
    var timestampMax = Timestamp.none
    private(set) var entryCount = 0
    private var ring: InlineArray<5, Entry>

    init(_ producerID: ProducerID, epoch: ProducerEpoch) {
        self.producerID = producerID
        self.epoch = epoch
        let blank = Entry(lastSequence: -1, lastOffset: Offset(-1), offsetDelta: 0, timestamp: .none)
        ring = InlineArray(repeating: blank)
    }

    /// Entries from the oldest to the newest.
    subscript(index: Int) -> Entry {
        precondition(index < entryCount, "entry \(index) of \(entryCount)")
        return ring[index]
    }

    var last: Entry? { entryCount == 0 ? nil : ring[entryCount - 1] }

    mutating func add(_ entry: Entry) {
        if entryCount == Self.entryCountMax {
            for index in 1..<entryCount { ring[index - 1] = ring[index] }
            entryCount -= 1
        }
        ring[entryCount] = entry
        entryCount += 1
    }

    mutating func begin(_ newEpoch: ProducerEpoch) {
        epoch = newEpoch
        entryCount = 0
    }

    /// Whether a remembered batch can still be retried. No client retries a batch after ending its transaction.
    func mayRepeat(_ entry: Entry, as header: BatchHeader) -> Bool {
        guard header.isTransactional else { return true }
        return transactionStart.map { entry.baseOffset >= $0 } ?? false
    }

    /// The remembered batch with exactly these sequences.
    func duplicate(of header: BatchHeader) -> Entry? {
        guard header.producerEpoch == epoch else { return nil }
        for index in 0..<entryCount
        where ring[index].baseSequence == header.baseSequence && ring[index].lastSequence == header.lastSequence {
            return ring[index]
        }
        return nil
    }
}

/// All producers a log remembers, in the order in which they wrote last.
///
/// A doubly linked list stored in an array, so that recording a batch, evicting the oldest producer and undoing take
/// constant time, and no order depends on hashing.
struct ProducerStates: Sendable {
    private struct Slot: Sendable {
        var state: ProducerState
        var older: Int
        var newer: Int
    }

    private static let nowhere = -1
    /// With more producers, a search costs more than a hash.
    private static let searchedCountMax = 8

    private var slots: [Slot] = []
    private var freeSlots: [Int] = []
    private var slotOfProducer: [ProducerID: Int] = [:]
    private var oldest = nowhere
    private var newest = nowhere

    /// Whether the log may have forgotten a producer. Only then may an unknown producer start with a sequence above 0.
    var hasForgotten = false

    /// Nil unless a producer that has not expired was forgotten for lack of room.
    var evicted: EvictedProducers?

    /// Transactions whose outcome readers may not know yet.
    var transactions = UndecidedTransactions()

    var count: Int { slots.count - freeSlots.count }

    /// When a producer last wrote.
    var lastWrite: Timestamp { newest == Self.nowhere ? .none : slots[newest].state.lastWrite }

    func state(of producer: ProducerID) -> ProducerState? { slot(of: producer).map { slots[$0].state } }

    /// Most batches come from the latest producer, or from one of a few, and need no hashing.
    private func slot(of producer: ProducerID) -> Int? {
        var slot = newest
        for _ in 0..<Self.searchedCountMax where slot != Self.nowhere {
            if slots[slot].state.producerID == producer { return slot }
            slot = slots.count > Self.searchedCountMax ? Self.nowhere : slots[slot].older
        }
        return slotOfProducer[producer]
    }

    func prefetch() {
        // An estimate, because the true count is in the memory that has to be fetched.
        Prefetch.elements(of: slots, count: min(max(oldest, newest) + 2, Self.searchedCountMax))
    }

    /// Validates a batch's producer epoch and sequence without changing any state.
    ///
    /// - Parameter logStart: Reported to the client in `.unknownProducer`.
    /// - Returns: The entry of the same batch if it is in the log already.
    func check(_ header: BatchHeader, logStart: Offset) throws(AppendRefusal) -> ProducerState.Entry? {
        guard let state = state(of: header.producerID) else {
            guard evicted?.mayHaveWritten(header) != true else { throw .mayRepeatEvictedBatch }
            guard header.baseSequence == 0 || hasForgotten || !header.hasSequence else {
                throw header.isTransactional
                    ? .unknownProducer(header.producerID, received: header.baseSequence, logStart: logStart)
                    : .outOfOrderSequence(header.producerID, expected: 0, received: header.baseSequence)
            }
            return nil
        }
        guard header.producerEpoch >= state.epoch else {
            throw .invalidProducerEpoch(header.producerID, current: state.epoch, received: header.producerEpoch)
        }
        if let duplicate = state.duplicate(of: header), state.mayRepeat(duplicate, as: header) { return duplicate }
        let last = header.producerEpoch == state.epoch ? state.last : nil
        let expected = last.map { Self.successor(of: $0.lastSequence) } ?? 0
        guard expected == header.baseSequence || !header.hasSequence else {
            // librdkafka reuses the sequence of an aborted batch whose acknowledgement was lost. It recovers from
            // UNKNOWN_PRODUCER_ID by aborting, whereas an out-of-order error is fatal to its producer.
            guard !header.isTransactional || !Self.isBehind(header.baseSequence, expected) else {
                throw .unknownProducer(header.producerID, received: header.baseSequence, logStart: logStart)
            }
            throw .outOfOrderSequence(header.producerID, expected: expected, received: header.baseSequence)
        }
        if let start = state.transactionStart, !header.isTransactional {
            throw .transactionIsOpen(header.producerID, since: start)
        }
        return nil
    }

    /// Validates a marker without changing any state.
    ///
    /// Transaction version 2 bumps the epoch whenever a transaction ends. A marker with the epoch of the open
    /// transaction is therefore a late one, meant for the previous transaction (KIP-890).
    /// - Returns: Whether the same marker has been written already.
    func check(_ marker: TransactionMarker) throws(AppendRefusal) -> Bool {
        guard let state = state(of: marker.producerID) else { return false }
        guard marker.producerEpoch >= state.epoch,
            marker.transactionVersion < 2 || marker.producerEpoch > state.epoch || state.transactionStart == nil
        else {
            throw .invalidProducerEpoch(
                marker.producerID, current: state.epoch, received: marker.producerEpoch)
        }
        guard marker.coordinatorEpoch >= state.coordinatorEpoch else {
            throw .transactionCoordinatorFenced(
                marker.producerID, current: state.coordinatorEpoch, received: marker.coordinatorEpoch)
        }
        return marker.transactionVersion >= 2 && marker.producerEpoch == state.epoch
    }

    /// Sequences count from 0 to 2^31-1 and begin again.
    static func successor(of sequence: Int32) -> Int32 { sequence == .max ? 0 : sequence + 1 }

    /// Whether `sequence` precedes `expected`. Sequences wrap, so the shorter distance decides.
    private static func isBehind(_ sequence: Int32, _ expected: Int32) -> Bool {
        (expected &- sequence) & .max < 1 << 30
    }

    /// Records a batch at `baseOffset` without validating it.
    ///
    /// - Parameter marker: The marker in a control batch; nil for a data batch or one that compaction has emptied.
    /// - Returns: What was known of the producer before, for `undo`.
    @discardableResult
    mutating func note(
        _ header: BatchHeader, _ marker: EndTransactionMarker?, at baseOffset: Offset, wroteAt time: Timestamp
    ) -> ProducerState? {
        let slot = slot(of: header.producerID)
        let before = slot.map { slots[$0].state }
        var state = before ?? ProducerState(header.producerID, epoch: header.producerEpoch)
        if state.epoch != header.producerEpoch { state.begin(header.producerEpoch) }
        state.lastWrite = time
        if header.isControl {
            if let marker { state.coordinatorEpoch = marker.coordinatorEpoch }
            // An emptied marker still ends a transaction, which may be open in a snapshot from before the compaction.
            if marker != nil || header.isEmpty { end(&state, at: baseOffset) }
        } else {
            state.timestampMax = max(state.timestampMax, header.producerTimestampMax)
            if header.hasSequence { state.add(ProducerState.Entry(header, at: baseOffset, wroteAt: time)) }
            // A batch emptied by compaction only carries the sequence; its transaction ended long ago.
            if header.isTransactional, !header.isCompactedAway, state.transactionStart == nil {
                state.transactionStart = baseOffset
                transactions.begin(header.producerID, at: baseOffset)
            }
        }
        put(state, in: slot)
        return before
    }

    private mutating func end(_ state: inout ProducerState, at offset: Offset) {
        guard let start = state.transactionStart else { return }
        state.transactionStart = nil
        transactions.end(state.producerID, since: start, at: offset)
    }

    /// Stores a state and makes it the most recently used.
    mutating func put(_ state: ProducerState) { put(state, in: slot(of: state.producerID)) }

    private mutating func put(_ state: ProducerState, in known: Int?) {
        if let slot = known {
            slots[slot].state = state
            guard slot != newest else { return }
            unlink(slot)
            linkAsNewest(slot)
            return
        }
        let slot: Int
        if let free = freeSlots.popLast() {
            slot = free
            slots[slot] = Slot(state: state, older: Self.nowhere, newer: Self.nowhere)
        } else {
            slot = slots.count
            slots.append(Slot(state: state, older: Self.nowhere, newer: Self.nowhere))
        }
        slotOfProducer[state.producerID] = slot
        linkAsNewest(slot)
    }

    /// Rebuilds `transactions` from the states that were loaded from a snapshot.
    ///
    /// - Throws: If two transactions begin at the same offset, or one at `end` or later, which no valid log contains.
    mutating func reopenTransactions(before end: Offset) throws(DecodeError) {
        transactions = UndecidedTransactions()
        transactions.endsKnownFrom = end
        var open = inOrder.compactMap { state in state.transactionStart.map { (state.producerID, $0) } }
        open.sort { $0.1 < $1.1 }
        for (place, (producerID, start)) in open.enumerated() {
            guard start < end, place == 0 || open[place - 1].1 < start else {
                throw DecodeError(.invalidValue(start.rawValue), at: 0)
            }
            transactions.begin(producerID, at: start)
        }
    }

    /// Undoes the latest `note`. The producer stays the most recently used, which affects only the order of eviction.
    mutating func undo(_ header: BatchHeader, _ before: ProducerState?) {
        let after = state(of: header.producerID)?.transactionStart
        switch (before?.transactionStart, after) {
        case (nil, let start?): transactions.forgetLatest(since: start)
        case (let start?, nil): transactions.reopen(since: start)
        default: break
        }
        if let before { put(before) } else { remove(header.producerID) }
    }

    /// Evicts the least recently active producers until at most `countMax` are left. Producers with an open transaction
    /// are never evicted.
    ///
    /// - Parameter time: Producers that have written since then stay too. So do those with a later timestamp, so that
    ///   `evicted` never refuses a batch of the present.
    /// - Returns: The number of evicted producers.
    @discardableResult
    mutating func evict(downTo countMax: Int, before time: Timestamp) -> Int {
        var bounds = evicted
        defer { evicted = bounds }
        return forget(downTo: countMax) { state in
            guard state.lastWrite < time, state.timestampMax < time else { return false }
            if state.transactionStart == nil { bounds = EvictedProducers(state, after: bounds) }
            return true
        }
    }

    /// Forgets the least recently active producers that have no open transaction, until `allows` refuses one.
    ///
    /// - Returns: Their number.
    @discardableResult
    mutating func forget(downTo countMax: Int = 0, while allows: (ProducerState) -> Bool = { _ in true }) -> Int {
        let countBefore = count
        var slot = oldest
        while count > countMax, slot != Self.nowhere {
            let (state, newer) = (slots[slot].state, slots[slot].newer)
            slot = newer
            guard allows(state) else { break }
            guard state.transactionStart == nil else { continue }
            remove(state.producerID)
            hasForgotten = true
        }
        if freeSlots.count > count / 2 { shrink() }
        return countBefore - count
    }

    /// Frees the memory of forgotten producers. Neither an array nor a dictionary shrinks by itself.
    private mutating func shrink() {
        let states = inOrder
        slots = []
        slots.reserveCapacity(states.count)
        freeSlots = []
        slotOfProducer = [:]
        oldest = Self.nowhere
        newest = Self.nowhere
        for state in states { put(state) }
    }

    /// Forgets the producers of another cluster. The log knows every producer that comes afterwards.
    mutating func reset(by header: BatchHeader) {
        for id in transactions.openProducers where header.commitsOpenTransactions {
            guard var open = state(of: id) else { continue }
            end(&open, at: header.baseOffset)
            put(open)
        }
        forget()
        (hasForgotten, evicted) = (false, nil)
    }

    /// Forgets producers that have written nothing since `time`, except those with an open transaction.
    mutating func expire(before time: Timestamp) {
        forget { $0.lastWrite < time }
        if let evicted, evicted.lastWrite < time { self.evicted = nil }
    }

    /// Recovery dates a producer by its batch. A date in the future would keep all later producers from expiring.
    mutating func limitDates(to now: Timestamp) {
        guard oldest != Self.nowhere, slots[oldest].state.lastWrite > now else { return }
        for slot in slots.indices { slots[slot].state.lastWrite = min(slots[slot].state.lastWrite, now) }
    }

    /// Each producer's last write, which compaction must keep.
    var lastOfEach: [ProducerID: LastOfProducer] {
        var found: [ProducerID: LastOfProducer] = [:]
        found.reserveCapacity(count)
        for state in inOrder {
            found[state.producerID] = LastOfProducer(offset: state.last?.lastOffset, epoch: state.epoch)
        }
        return found
    }

    /// The states, from the least to the most recently active producer.
    var inOrder: [ProducerState] {
        var states: [ProducerState] = []
        states.reserveCapacity(count)
        var slot = oldest
        while slot != Self.nowhere {
            states.append(slots[slot].state)
            slot = slots[slot].newer
        }
        return states
    }

    private mutating func remove(_ producer: ProducerID) {
        guard let slot = slotOfProducer.removeValue(forKey: producer) else { return }
        unlink(slot)
        freeSlots.append(slot)
    }

    private mutating func unlink(_ slot: Int) {
        let (older, newer) = (slots[slot].older, slots[slot].newer)
        if older == Self.nowhere { oldest = newer } else { slots[older].newer = newer }
        if newer == Self.nowhere { newest = older } else { slots[newer].older = older }
    }

    private mutating func linkAsNewest(_ slot: Int) {
        slots[slot].older = newest
        slots[slot].newer = Self.nowhere
        if newest == Self.nowhere { oldest = slot } else { slots[newest].newer = slot }
        newest = slot
    }
}

extension BatchHeader {
    /// False for the batches that the broker itself writes in a transaction: markers and group offsets.
    var hasSequence: Bool { baseSequence >= 0 }
}
