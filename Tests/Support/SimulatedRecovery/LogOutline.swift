// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch

/// What the batches of a partition tell a consumer besides their records.
struct LogOutline {
    /// The first leader epoch, and where its last batch ends.
    private(set) var firstEpoch: (epoch: LeaderEpoch, end: Offset)?
    private(set) var secondEpochStart: Offset?
    private var open: [ProducerID: (start: Offset, isShown: Bool)] = [:]
    private var contradicted: Offset?

    /// Where a transaction begins that has no marker, or one that contradicts what the consumer was shown.
    var misendedTransaction: Offset? { contradicted ?? open.values.map(\.start).min() }

    mutating func add(_ batch: Batch, isShown: Bool) {
        let header = batch.header
        guard !header.isCompactedAway || header.isControl else { return }
        if secondEpochStart == nil, firstEpoch?.epoch ?? header.partitionLeaderEpoch == header.partitionLeaderEpoch {
            firstEpoch = (header.partitionLeaderEpoch, header.nextOffset)
        } else if secondEpochStart == nil {
            secondEpochStart = header.baseOffset
        }
        if header.commitsOpenTransactions {
            open = open.filter { !$0.value.isShown }
        } else if header.isControl {
            guard let ended = open.removeValue(forKey: header.producerID), let marker = EndTransactionMarker(batch)
            else { return }
            if ended.isShown != (marker.outcome == .committed) { contradicted = ended.start }
        } else if header.isTransactional, !header.isEmpty, open[header.producerID] == nil {
            open[header.producerID] = (header.baseOffset, isShown)
        }
    }
}
