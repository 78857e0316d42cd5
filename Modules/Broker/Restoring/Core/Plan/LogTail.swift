// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch
package import StorageEngine
package import Tiering

/// The transactions that are open where a remote log ends, with their true outcomes.
///
/// A piece has only decided transactions, but their markers may not have been uploaded. The last piece's footer lists
/// every aborted one, so all others were committed. Those are found by reading backward, and the seal's producer reset
/// commits any that lie further back than the caller has read.
package struct LogTail: Equatable, Sendable {
    package struct Open: Equatable, Sendable {
        package let producer: ProducerID
        fileprivate var epoch = ProducerEpoch(0)
        /// Its entry in the footer; nil if it was committed.
        package let aborted: AbortedTransaction?
    }

    /// How far a restore reads back in each partition.
    package static let byteCountMax = 2 << 20

    package private(set) var open: [Open]
    /// Whether no transaction can be open in what was not read.
    package private(set) var isComplete: Bool
    /// Whether any was seen, open or not.
    package private(set) var hasTransactions: Bool
    /// Whether the log ends with the seal of an interrupted restore, which hides what that one has found.
    package private(set) var isSealed = false
    private let offsets: Range<Offset>
    private var seen: Set<ProducerID> = []

    /// - Parameter aborted: From the footer of the last piece.
    package init(of offsets: Range<Offset>, aborted: [AbortedTransaction] = []) {
        self.offsets = offsets
        open = aborted.filter { $0.lastOffset >= offsets.upperBound }.map { Open(producer: $0.producerID, aborted: $0) }
        (isComplete, hasTransactions) = (offsets.isEmpty, !aborted.isEmpty)
    }

    package var needsSeal: Bool { !isComplete || !open.isEmpty }

    /// Takes the verified batches before those that it has had.
    package mutating func precede(by block: SharedBytes) {
        var (batches, headers) = (Batches(block), [BatchHeader]())
        while let batch = try? batches.next() { headers.append(batch.header) }
        hasTransactions = hasTransactions || headers.contains(where: \.isTransactional)
        for header in headers.reversed() where !isComplete {
            isSealed = header.commitsOpenTransactions && header.nextOffset == offsets.upperBound
            isComplete = header.isProducerReset || header.baseOffset <= offsets.lowerBound
            // Compaction has emptied such a batch, and an earlier one of its transaction may be left.
            guard header.isTransactional, header.isControl || !header.isCompactedAway else { continue }
            guard seen.insert(header.producerID).inserted, !header.isControl else { continue }
            if !open.contains(where: { $0.producer == header.producerID }) {
                open.append(Open(producer: header.producerID, aborted: nil))
            }
            for place in open.indices where open[place].producer == header.producerID {
                open[place].epoch = header.producerEpoch
            }
        }
    }

    /// The piece that ends the log as a takeover would: a marker for each open transaction, and a producer reset.
    ///
    /// - Parameter epoch: That of the log's last batch.
    package func seal(
        as name: ObjectName, in epoch: LeaderEpoch, at now: Timestamp
    ) -> (entry: PieceEntry, object: ChecksummedBytes) {
        var (builder, aborted, next) = (PieceBuilder(), [AbortedTransaction](), offsets.upperBound)
        for transaction in open {
            builder.append(
                BatchBuilder.endTransaction(
                    transaction.aborted == nil ? .committed : .aborted, producerID: transaction.producer,
                    producerEpoch: transaction.epoch, coordinatorEpoch: 0, timestamp: now, baseOffset: next,
                    leaderEpoch: epoch))
            if let first = transaction.aborted?.firstOffset {
                aborted.append(
                    AbortedTransaction(
                        producerID: transaction.producer, firstOffset: first, lastOffset: next, lastStableOffset: .zero)
                )
            }
            next = next.next
        }
        let reset = BatchBuilder.producerReset(timestamp: now, commitsOpenTransactions: true)
        guard let placed = try? Batch(parsing: SharedBytes(joining: reset.pieces(baseOffset: next, leaderEpoch: epoch)))
        else { preconditionFailure("a producer reset at \(next) does not parse") }
        builder.append(placed)
        return builder.finish(as: name, aborted: aborted, at: now)
    }
}
