// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch
package import StorageEngine

/// A pass that rewrites the tier of a partition. The caller fetches the pieces that a step asks for, and commits the
/// results in their order.
package protocol TierPass: Sendable {
    var counts: CompactionCounts { get }
    /// The aborted transactions that overlap the latest new piece.
    var aborted: [AbortedTransaction] { get }
    /// Everything below this offset is compacted once the pass has finished; nil if the pass does not compact.
    var cleanedOffset: Offset? { get }

    mutating func receive(_ object: SharedBytes)
    mutating func step() throws(TierCompaction.Fault) -> TierCompaction.Progress
}

extension TierCompaction: TierPass {
    package var aborted: [AbortedTransaction] { [] }
    package var cleanedOffset: Offset? { end }
}

/// Reads every piece that a rule reaches, and makes a new one for each that has a record to remove. A new piece has the
/// offsets, the age and the aborted transactions of the old one.
package struct TierErasure: TierPass {
    private static let stepByteCount = 1 << 20

    package private(set) var counts = CompactionCounts()
    package private(set) var aborted: [AbortedTransaction] = []
    package var cleanedOffset: Offset? { nil }

    private var rule: ErasureRule
    private let codecs = CompactionCodecs()
    /// The first is the one that is read.
    private var pieces: ArraySlice<PieceEntry>
    /// That piece's object until it is verified, then its batches, and what remains of those that were read.
    private var object: SharedBytes?
    private var batches: Batches?
    private var remains: [Batch] = []
    private var isChanged = false

    /// - Parameter pieces: All of the manifest, including those of its pages.
    package init(of pieces: [PieceEntry], _ rule: ErasureRule) {
        (self.pieces, self.rule) = (pieces.prefix { $0.offsets.lowerBound < rule.end }, rule)
    }

    package mutating func receive(_ object: SharedBytes) {
        self.object = object
        counts.readByteCount += Int64(object.count)
    }

    /// Does a bounded part of the pass. It is too slow for a shard's thread.
    package mutating func step() throws(TierCompaction.Fault) -> TierCompaction.Progress {
        guard let piece = pieces.first else { return .finished }
        if let object = object.take() {
            do throws(TierFormatError) { aborted = try PieceFooter(verifying: object, of: piece).aborted } catch {
                throw .piece(piece, error)
            }
            rule.keys.aborted = aborted
            batches = Batches(object.slice(from: 0, count: piece.byteCount))
        }
        guard let stop = batches.map({ $0.position + Self.stepByteCount }) else { return .needs(piece) }
        do throws(CompactionFault) {
            while (batches?.position ?? stop) < stop {
                guard let batch = try nextBatch(of: piece) else { return .rewrote(end(piece)) }
                let rest = try rule.erase(from: batch, with: codecs, counting: &counts)
                remains.append(rest ?? batch)
                isChanged = isChanged || rest != nil
            }
        } catch { throw .records(error) }
        return .working
    }

    private mutating func nextBatch(of piece: PieceEntry) throws(CompactionFault) -> Batch? {
        do throws(BatchesError) { return try batches?.next() } catch { throw .unreadable(piece.offsets.lowerBound) }
    }

    private mutating func end(_ piece: PieceEntry) -> RewrittenPiece {
        defer { (pieces, batches, remains, isChanged) = (pieces.dropFirst(), nil, [], false) }
        guard isChanged else { return .unchanged(piece) }
        var builder = PieceBuilder()
        for batch in remains { builder.append(batch) }
        builder.endBlock()
        counts.writtenByteCount += Int64(builder.byteCount)
        return .new(builder, storedAt: piece.storedAt)
    }
}
