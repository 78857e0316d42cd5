// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

extension PartitionLog {
    /// Truncates the log where a power cut lost one sector but kept a later one. This is a torn tail like any other:
    /// the lost sector was not yet durable, so neither was anything after it.
    mutating func cutLostSector(on disk: any Disk) throws(DiskFault) {
        guard configuration.cutsLostSectors else { return }
        let vouched = max(durableOffset, provenOffset)
        for damage in damages where damage.offsets.lowerBound >= vouched && !damage.offsets.isEmpty {
            guard let number = segments.firstIndex(where: { $0.baseOffset == damage.segment }) else { continue }
            let file = try openCheckedFile(ofSegment: number, on: disk)
            var scanner = SegmentScanner(file, base: damage.segment, byteCount: segments[number].reservedByteCount)
            let end = damage.position + damage.byteCount
            let first = damage.offsets.lowerBound
            guard try scanner.lacksSector(from: damage.position, to: end, of: first, on: disk) else { continue }
            let before = byteCount
            do throws(LogFault) { try truncateDiscarding(from: first, on: disk) } catch {
                throw Self.cause(ofRecovery: error)
            }
            recovery.cutByteCount += before - byteCount
            return
        }
    }
}

extension SegmentScanner {
    /// Whether a sector of the batches between `position` and `end` was never written: it still has its earlier
    /// contents, or the file ends before it.
    ///
    /// A power cut causes this; a flipped bit or a garbled sector does not.
    /// - Parameter offset: The offset of the first record at `position`.
    mutating func lacksSector(
        from position: Int64, to end: Int64, of offset: Offset, on disk: any Disk
    ) throws(DiskFault) -> Bool {
        if end >= byteCount, try isCutShort(at: position, of: offset, on: disk) { return true }
        let sectorByteCount = DurabilityMark.sectorByteCount
        var start = position
        while start < min(end, byteCount) {
            let next = min((start / sectorByteCount + 1) * sectorByteCount, byteCount)
            // A sector that also holds the start of the next intact batch was written, unless it holds only the leading
            // bytes of that batch's offset, which are zero anyway.
            guard next < end + 8 else { return false }
            let count = next - start
            let isOffset = start == position && count < 8 && offset.rawValue >> (64 - 8 * count) == 0
            if !isOffset, try isUnwritten(from: start, to: next, on: disk) { return true }
            start = next
        }
        return false
    }

    private mutating func isCutShort(
        at position: Int64, of offset: Offset, on disk: any Disk
    ) throws(DiskFault) -> Bool {
        guard position + Int64(BatchHeader.byteCount) <= byteCount else { return true }
        let bytes = try read(at: position, count: BatchHeader.byteCount, on: disk)
        do throws(DecodeError) {
            let header = try BatchHeader(parsing: bytes)
            return header.baseOffset == offset && position + Int64(header.totalByteCount) > byteCount
        } catch { return false }
    }

    /// Whether the range is all zeros, apart from the durability mark of an earlier write at its start.
    private mutating func isUnwritten(from start: Int64, to end: Int64, on disk: any Disk) throws(DiskFault) -> Bool {
        let rest = start + Int64(DurabilityMark.byteCount)
        let isMarked = rest <= end ? try mark(at: start, on: disk) != nil : false
        return try isZero(from: isMarked ? rest : start, to: end, on: disk)
    }
}
