// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

/// Why a peer's bytes could not repair a damage. The log is unchanged.
public enum MendRefusal: Error, Equatable, Sendable {
    /// The damage is not, or is no longer, in the log's `damages`.
    case unknownDamage
    /// The bytes are not whole batches with valid checksums. The position is relative to the first byte given.
    case malformed(DecodeError)
    /// The batches do not match the damaged offsets, or their size differs from that of the damaged range.
    case doesNotFit(offsets: Range<Offset>, byteCount: Int64)
    /// A batch's leader epoch does not fit between those of the records around the damage.
    case wrongEpoch(LeaderEpoch, at: Offset)
    case log(LogFault)
}

// MARK: Mend

extension PartitionLog {
    /// Durably overwrites damaged bytes with a peer's batches. Nothing is truncated and no offset changes.
    ///
    /// Replicas store the same records as identical bytes, so the replacement must have exactly the length of the
    /// damage. Only a segment's lost end accepts any length; if records were appended after the loss, they occupy its
    /// space and it cannot be repaired. Large damage can be repaired in pieces, with the remainder recorded as a new
    /// damage. Compacted ranges are repaired whole or not at all, because the peer may have dropped fewer records.
    /// Blocks on the disk.
    /// - Parameters:
    ///   - damage: One of `damages`.
    ///   - bytes: Batches from the first offset of `damage.offsets` on, none beyond the last.
    /// - Returns: What is left of the damage; nil when all of it is mended.
    @discardableResult
    public mutating func mend(
        _ damage: LogDamage, with bytes: SharedBytes, on disk: any Disk
    ) throws(MendRefusal) -> LogDamage? {
        guard damages.contains(damage) else { throw .unknownDamage }
        if !segments.contains(where: { $0.baseOffset == damage.segment }) {
            try replaceMissingSegment(damage, on: disk)
        }
        guard let number = segments.firstIndex(where: { $0.baseOffset == damage.segment }) else { throw .unknownDamage }
        let isEnd = damage.position == segments[number].byteCount
        let headers = try fittingHeaders(in: bytes, for: damage, isEnd: isEnd)
        guard let last = headers.last else { preconditionFailure("no batch fits and none is refused") }
        let left = damage.after(bytes.count, next: last.nextOffset, isEnd: isEnd)
        do throws(LogFault) {
            try settle(on: disk)
            try leaveJournal(on: disk)
            try overwrite(damage, with: bytes, inSegment: number, isWhole: left == nil, on: disk)
        } catch { throw .log(error) }
        if isEnd {
            segments[number].byteCount += Int64(bytes.count)
            segments[number].durableByteCount = segments[number].byteCount
            segments[number].nextOffset = max(segments[number].nextOffset, last.nextOffset)
            if number < segments.count - 1 { forgetIndex(ofSegment: number, on: disk) }
        }
        for header in headers {
            epochs.amend(header.partitionLeaderEpoch, at: header.baseOffset)
            segments[number].noteTime(of: header)
        }
        damages.removeAll { $0 == damage }
        if let unlearnedOffset, unlearnedOffset < last.nextOffset, headers.contains(where: \.isTransactional) {
            // The outcome of these transactions is unknown until all damage is repaired and the producers are
            // relearned.
            doubts.append(damage.offsets.lowerBound..<last.nextOffset)
        }
        segments[number].verified.add(damage.position..<damage.position + Int64(bytes.count))
        if let left { note(left) }
        recent.forgetAll()
        revision += 1
        do throws(LogFault) {
            try relearnProducers(on: disk)
            try writeCheckpointNow(isClean: false, on: disk)
        } catch { throw .log(error) }
        return left
    }

    /// Creates an empty file for a missing segment, so that its batches can be restored.
    private mutating func replaceMissingSegment(_ damage: LogDamage, on disk: any Disk) throws(MendRefusal) {
        guard damage.position == 0, damage.evidence == .missing, !damage.offsets.isEmpty,
            damage.offsets.lowerBound == damage.segment
        else { throw .unknownDamage }
        let place = segments.partitioningIndex { $0.baseOffset > damage.segment }
        let isFree = place == segments.count || segments[place].baseOffset >= damage.offsets.upperBound
        guard isFree, place == 0 || segments[place - 1].nextOffset <= damage.segment else { throw .unknownDamage }
        var fresh = Segment(baseOffset: damage.segment)
        (fresh.byteCount, fresh.durableByteCount) = (damage.byteCount, damage.byteCount)
        fresh.nextOffset = damage.offsets.upperBound
        do throws(DiskFault) {
            let file = try disk.open(path(fresh, LogFiles.log), .createOrOpen)
            fresh.file = file
            // The file starts empty. Any read of it falls within the known damage.
            try disk.truncate(file, to: 0)
            try disk.synchronizeDirectory(folder)
        } catch {
            if let file = fresh.file { disk.close(file) }
            throw .log(.disk(error))
        }
        segments.insert(fresh, at: place)
        allowParking(ofSegment: place, on: disk)
    }

    /// Drops the index of a segment that has grown by a repair. It is rebuilt when a read needs it.
    private mutating func forgetIndex(ofSegment number: Int, on disk: any Disk) {
        closeIndexFiles(ofSegment: number, on: disk)
        (segments[number].index, segments[number].storedEntryCounts) = (nil, nil)
        loadedIndexes.removeAll { $0 == segments[number].baseOffset }
    }

    private mutating func overwrite(
        _ damage: LogDamage, with bytes: SharedBytes, inSegment number: Int, isWhole: Bool, on disk: any Disk
    ) throws(LogFault) {
        do throws(DiskFault) {
            let file = try openCheckedFile(ofSegment: number, on: disk)
            try disk.write([bytes], to: file, at: damage.position)
            let end = damage.position + Int64(bytes.count)
            // A torn write may have left bytes after the end of a closed segment.
            let isEndOfClosed = isWhole && number < segments.count - 1 && end >= segments[number].byteCount
            if isEndOfClosed { try disk.truncate(file, to: end) }
            segments[number].reservedByteCount = try disk.size(of: file)
            try disk.synchronize(file)
        } catch {
            guard error.operation == .synchronize else { throw .disk(error) }
            state = .failed(error)
            throw .failed(error)
        }
    }

    private func fittingHeaders(
        in bytes: SharedBytes, for damage: LogDamage, isEnd: Bool
    ) throws(MendRefusal) -> [BatchHeader] {
        var headers: [BatchHeader] = []
        var position = 0
        var next = damage.offsets.lowerBound
        let last =
            damage.offsets.upperBound < writtenOffset ? epochs.epoch(of: damage.offsets.upperBound) : epochs.latest
        var epoch = epochs.epoch(before: next)
        while position < bytes.count {
            let header = try checkedHeader(in: bytes, at: position)
            guard header.baseOffset == next, header.lastOffsetDelta >= 0 else { break }
            guard header.partitionLeaderEpoch >= epoch, header.partitionLeaderEpoch <= last else {
                throw .wrongEpoch(header.partitionLeaderEpoch, at: next)
            }
            headers.append(header)
            position += header.totalByteCount
            (next, epoch) = (header.nextOffset, header.partitionLeaderEpoch)
        }
        let isWhole = next == damage.offsets.upperBound
        let room = damage.byteCount - Int64(bytes.count)
        // Partial repair needs uncompacted data on both sides. Where this log is compacted, the peer may have more,
        // such as a value whose tombstone is gone. Where the peer is compacted, the remaining space could never be
        // filled.
        let isPieceAllowed = damage.offsets.lowerBound >= cleanedOffset && headers.allSatisfy(\.isOriginal)
        let takesAnyLength = isEnd && (configuration.compaction == nil || isPieceAllowed)
        guard position == bytes.count, next <= damage.offsets.upperBound, !headers.isEmpty,
            takesAnyLength || (isWhole ? room == 0 : room > 0 && isPieceAllowed)
        else { throw .doesNotFit(offsets: damage.offsets, byteCount: damage.byteCount) }
        return headers
    }

    private func checkedHeader(in bytes: SharedBytes, at position: Int) throws(MendRefusal) -> BatchHeader {
        do throws(DecodeError) {
            let batch = try Batch(parsing: bytes, at: position)
            do throws(DecodeError) { try batch.verifyChecksum() } catch {
                throw DecodeError(error.reason, at: position + error.position)
            }
            return batch.header
        } catch { throw .malformed(error) }
    }
}

extension Segment {
    /// Updates the largest timestamp for a batch that was restored in the middle of the segment.
    mutating func noteTime(of header: BatchHeader) {
        guard header.maxTimestamp > largestTimestamp.timestamp, header.recordCount > 0 else { return }
        largestTimestamp = .init(
            timestamp: header.maxTimestamp, lastOffsetDelta: Int32(header.lastOffset.distance(from: baseOffset)))
    }
}

extension LogDamage {
    /// The damage that remains after its first `count` bytes, up to offset `next`, were repaired.
    fileprivate func after(_ count: Int, next: Offset, isEnd: Bool) -> LogDamage? {
        guard next < offsets.upperBound else { return nil }
        return LogDamage(
            segment: segment, position: position + Int64(count), byteCount: isEnd ? 0 : byteCount - Int64(count),
            offsets: next..<offsets.upperBound, evidence: evidence)
    }
}
