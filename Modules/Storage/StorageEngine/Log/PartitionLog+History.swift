// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The first offset that a leader epoch has written.
public struct EpochStart: Hashable, Sendable {
    public let epoch: LeaderEpoch
    public let startOffset: Offset

    public init(epoch: LeaderEpoch, startOffset: Offset) {
        self.epoch = epoch
        self.startOffset = startOffset
    }
}

/// What a log that begins at a later offset knows of the records before it, which it has never held.
public struct LogHistory: Sendable {
    /// From `PartitionLog.producerSnapshot`. If it is nil or does not decode, the producers count as forgotten.
    public var producers: SharedBytes?
    /// The epoch of the last record before the log, if it is known.
    public var lastEpoch: LeaderEpoch
    /// False if the records before the log are gone, so that their transactions need no markers.
    public var keepsTransactions = true

    public init(producers: SharedBytes? = nil, lastEpoch: LeaderEpoch = .none) {
        self.producers = producers
        self.lastEpoch = lastEpoch
    }

    /// The transactions that are open where the log begins, in the order of their first offsets.
    public func openTransactions(before offset: Offset) -> [OpenTransaction] {
        producerStates(before: offset)?.openTransactions ?? []
    }

    func producerStates(before offset: Offset) -> ProducerStates? {
        guard let producers, let states = try? ProducerSnapshot.decode(producers, before: offset) else { return nil }
        return states.before(offset, open: keepsTransactions ? states.openTransactions : [])
    }
}

extension PartitionLog {
    /// The epochs of the records from the log start on, ascending.
    public var epochStarts: [EpochStart] {
        epochs.entries.map { EpochStart(epoch: $0.epoch, startOffset: $0.startOffset) }
    }

    /// What a log that begins at `offset` needs to recognize a retry of an earlier batch, and to end an earlier
    /// transaction. It is made without the disk.
    ///
    /// - Parameter open: The transactions that are open at `offset`, in order. By default, those that still are.
    /// - Complexity: O(producers).
    public func producerSnapshot(before offset: Offset, open: [OpenTransaction]? = nil) -> SharedBytes {
        ProducerSnapshot.encode(producers.before(offset, open: open ?? openTransactions))
    }

    /// The transactions that were open at the log's start, in order, including those whose markers the log has.
    ///
    /// Damage can hide a marker, so a damaged log tells only those that are still open. Blocks on the disk.
    /// - Complexity: One snapshot, and one header read for each batch of the first segment before the start.
    public mutating func transactionsOpenAtStart(on disk: any Disk) throws(DiskFault) -> [OpenTransaction] {
        let start = logStartOffset
        let stillOpen = openTransactions.filter { $0.firstOffset < start }
        var states = try producersBefore(segment: 0, on: disk)
        if segments[0].baseOffset < start { _ = try retrace(segment: 0, before: start, noting: &states, on: disk) }
        guard damages.isEmpty, unlearnedOffset == nil else { return stillOpen }
        let known = Set(stillOpen.map(\.producerID))
        let ended = states.openTransactions.filter { !known.contains($0.producerID) }
        return (stillOpen + ended).sorted { $0.firstOffset < $1.firstOffset }
    }
}

extension ProducerStates {
    /// These states without the batches from `offset` on, and with no other transactions than `open`.
    ///
    /// A producer whose remembered batches all lie there is left out. It cannot retry an earlier one any more, and a
    /// log that appends the later ones learns of it again.
    fileprivate func before(_ offset: Offset, open: [OpenTransaction]) -> ProducerStates {
        var kept = ProducerStates()
        (kept.hasForgotten, kept.evicted) = (true, evicted)
        for state in inOrder {
            var earlier = state
            earlier.begin(state.epoch)
            earlier.transactionStart = nil
            for index in 0..<state.entryCount where state[index].lastOffset < offset { earlier.add(state[index]) }
            if earlier.entryCount > 0 || state.entryCount == 0 { kept.put(earlier) }
        }
        for transaction in open where transaction.firstOffset < offset {
            let id = transaction.producerID
            var state = kept.state(of: id) ?? ProducerState(id, epoch: transaction.producerEpoch)
            state.transactionStart = transaction.firstOffset
            state.lastWrite = max(state.lastWrite, transaction.lastWrite)
            kept.put(state)
            kept.transactions.begin(id, at: transaction.firstOffset)
        }
        return kept
    }
}
