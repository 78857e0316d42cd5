// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

extension PartitionLog {
    /// Stages batches that another replica has stored, as they are: offsets, leader epochs and control batches
    /// included.
    ///
    /// Either all batches are staged or none. Lengths, checksums, offsets and epochs are checked. Records and producer
    /// sequences are not, because the leader has validated them. The batches are written and made durable as after
    /// `append`, and are likewise undone by `discardStaged` or a failed `writeStaged`.
    /// - Parameters:
    ///   - bytes: One or more whole batches, starting at `logEndOffset`. The memory is retained until it is written.
    ///   - now: Wall-clock time, for producer expiry and segment age.
    ///   - committedEnd: The leader's high watermark. A replica gets batches below it only while it catches up.
    /// - Complexity: O(bytes), for the checksums; no copy.
    @discardableResult
    public mutating func appendReplicated(
        _ bytes: SharedBytes, at now: Timestamp, committedEnd: Offset = .zero
    ) throws(ReplicatedAppendRefusal) -> ReplicatedAppend {
        switch state {
        case .open: break
        case .failed(let fault): throw .failed(fault)
        case .closed: throw .closed
        }
        let batches = try checkedBatches(in: bytes)
        let start = logEndOffset
        for batch in batches {
            let header = batch.header
            let isLate = header.baseOffset < committedEnd
            let time = isLate ? ProducerPressure.lastWrite(ofLateBatchAt: header.maxTimestamp, now: now) : now
            stage(batch, header, stamp: .none, at: now, wroteAt: time)
        }
        return ReplicatedAppend(offsets: start..<logEndOffset, batchCount: batches.count, byteCount: bytes.count)
    }

    /// Accepts unknown producers at any sequence number, because they may have written to an earlier topic of this
    /// name.
    public mutating func admitUnknownProducers() { producers.hasForgotten = true }

    private func checkedBatches(in bytes: SharedBytes) throws(ReplicatedAppendRefusal) -> [Batch] {
        // Accept any batch that the leader stored, whatever `segment.bytes` is now. An oversized one gets its own
        // segment.
        let byteCountMax = Int64(Int32.max)
        var found: [Batch] = []
        var position = 0
        var (next, epoch) = (logEndOffset, epochs.latest)
        while position < bytes.count {
            let stored: Batch
            do { stored = try Self.checkedBatch(in: bytes, at: position) } catch { throw .malformed(error) }
            let batch = stored.rest(from: next)
            let header = batch.header
            guard header.baseOffset == next else { throw .notContiguous(expected: next, received: header.baseOffset) }
            guard header.partitionLeaderEpoch >= epoch else {
                throw .staleLeaderEpoch(current: epoch, received: header.partitionLeaderEpoch)
            }
            guard Int64(header.totalByteCount) <= byteCountMax else {
                throw .batchTooLarge(byteCount: header.totalByteCount, segmentByteCountMax: byteCountMax)
            }
            found.append(batch)
            position += stored.bytes.count
            (next, epoch) = (header.nextOffset, header.partitionLeaderEpoch)
        }
        return found
    }

    static func checkedBatch(in bytes: SharedBytes, at position: Int) throws(DecodeError) -> Batch {
        let batch = try Batch(parsing: bytes, at: position)
        do throws(DecodeError) { try batch.verifyChecksum() } catch {
            throw DecodeError(error.reason, at: position + error.position)
        }
        // The checksum does not cover the base offset, and recovery would not find a batch with an impossible one.
        guard batch.header.baseOffset >= .zero, batch.header.baseOffset <= LogFiles.offsetMax else {
            throw DecodeError(.invalidValue(batch.header.baseOffset.rawValue), at: position)
        }
        guard batch.header.lastOffsetDelta >= 0, batch.header.recordCount >= 0 else {
            throw DecodeError(.invalidValue(Int64(batch.header.lastOffsetDelta)), at: position + 23)
        }
        return batch
    }
}

extension Batch {
    /// Trims a filler to start at `offset`, because the leader's filler may span this replica's log end. Returns any
    /// other batch unchanged.
    func rest(from offset: Offset) -> Batch {
        guard header.isFiller, header.baseOffset < offset, header.nextOffset > offset else { return self }
        return .filler(offset..<header.nextOffset, leaderEpoch: header.partitionLeaderEpoch)
    }
}
