// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import StorageEngine

/// Runs a `KeyComparison` for a mirror's leader: it reads the mirror's log, and takes the source's answers.
final class KeyCheck {
    /// Bounds the keys that the checks of one `FetchLane` hold at a time.
    final class Budget {
        fileprivate var keyCount = Int64(KeyComparison.keyCountMax)
    }

    private static let readByteCountMax = 1 << 20

    private unowned let shard: BrokerShard
    private let partition: Partition
    private let budget: Budget
    private let reservedCount: Int64
    private var comparison: KeyComparison
    private var isReading = false
    private var fault: MirrorFault?

    /// Returns nil until other checks have left enough of the budget.
    init?(of partition: Partition, within budget: Budget, on shard: BrokerShard) {
        let end = partition.log.logEndOffset
        let count = min(max(0, end.distance(from: partition.startOffset)), Int64(KeyComparison.keyCountMax))
        guard count <= budget.keyCount else { return nil }
        budget.keyCount -= count
        (self.partition, self.budget, self.shard) = (partition, budget, shard)
        (reservedCount, comparison) = (count, KeyComparison(below: end))
    }

    deinit { budget.keyCount += reservedCount }

    /// - Parameter wake: Called when the check has read the mirror's log.
    /// - Returns: Nil while it reads that log.
    func next(from sourceStart: Offset, wake: @escaping () -> Void) throws(MirrorFault) -> KeyComparison.Step? {
        if let fault = fault.take() { throw fault }
        guard !isReading else { return nil }
        let step = comparison.next(from: max(sourceStart, partition.startOffset))
        guard case .readMirror(let offset) = step else { return step }
        isReading = true
        shard.lookup.readHistory(partition, from: offset, byteCountMax: Self.readByteCountMax) { [weak self] result in
            self?.take(mirror: (try? result.get().bytes) ?? .empty, at: offset) { check in
                // Going on here spares each piece a wait for the lane's fetch.
                guard check.fault == nil, (try? check.next(from: sourceStart, wake: wake)) == nil else { return wake() }
            }
        }
        return nil
    }

    /// - Parameter goOn: Called in a later turn of the loop.
    private func take(mirror bytes: SharedBytes, at offset: Offset, then goOn: @escaping (KeyCheck) -> Void) {
        let batches = (try? SourceBatches(bytes, upTo: partition.log.logEndOffset).batches) ?? []
        if batches.isEmpty || (try? comparison.take(mirror: batches, using: shard.codecs.storedDecompressor)) == nil {
            fault = MirrorFault(.notWritable, "the mirror cannot read its offset \(offset) to compare it")
        }
        shard.schedule(afterMilliseconds: 0) { [weak self] in
            guard let self else { return }
            isReading = false
            goOn(self)
        }
    }

    /// Takes the answer to a fetch that `next` has asked for.
    func take(source bytes: SharedBytes, sourceEnd: Offset) throws(MirrorFault) {
        let batches: [Batch]
        do { batches = try SourceBatches(bytes, upTo: sourceEnd).batches } catch { throw MirrorFault(error) }
        do { try comparison.take(source: batches, endingAt: sourceEnd, using: shard.codecs.storedDecompressor) } catch {
            throw MirrorFault(.unreadable, "the source has sent a batch that cannot be decoded")
        }
    }
}
