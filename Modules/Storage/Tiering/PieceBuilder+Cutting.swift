// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch
public import StorageEngine

extension PieceBuilder {
    /// What remains of a stored piece before `end`, with the aborted transactions for its footer.
    ///
    /// - Parameter end: Inside the piece, and after its first offset.
    /// - Throws: `.misplaced` if `end` lies inside a batch with records.
    public static func cutting(
        _ piece: PieceEntry, _ object: SharedBytes, at end: Offset
    ) throws(TierFormatError) -> (builder: PieceBuilder, aborted: [AbortedTransaction]) {
        let footer = try PieceFooter(verifying: object, of: piece)
        var (builder, batches) = (PieceBuilder(), Batches(object.slice(from: 0, count: piece.byteCount)))
        while let batch = try? batches.next(), batch.header.baseOffset < end {
            let header = batch.header
            guard header.nextOffset <= end || header.isFiller else { throw .misplaced }
            builder.append(
                header.nextOffset <= end
                    ? batch : .filler(header.baseOffset..<end, leaderEpoch: header.partitionLeaderEpoch))
        }
        guard builder.offsets?.upperBound == end else { throw .misplaced }
        builder.endBlock()
        return (builder, footer.aborted.filter { $0.firstOffset < end })
    }
}
