// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

/// Verifies every durable batch of one segment in small steps, so that damage is found before a consumer or a
/// rebuilding replica needs the data.
///
/// A scrub is an independent value that is stepped on another thread, with that thread's disk, while the log keeps
/// serving.
public struct SegmentScrub: Sendable {
    /// The segment's base offset.
    public let segment: Offset
    public private(set) var verifiedByteCount: Int64 = 0
    /// New damage, by position; for `PartitionLog.note`.
    public private(set) var damages: [LogDamage] = []
    public private(set) var isDone = false

    let path: String
    /// The number of bytes to verify, which ends at a batch boundary.
    public let byteCount: Int64
    let nextOffset: Offset
    let known: [LogDamage]
    let revision: Int
    let exchangeCount: Int64
    private var next: Offset
    /// The leader epochs of the whole log.
    private let epochs: LeaderEpochs
    private var file: FileID?

    /// The position where the scrub began. It says nothing about earlier bytes.
    fileprivate let start: Int64

    /// - Parameter place: The batch to start at; nil starts at the beginning of the segment.
    init(
        _ number: Int, of log: PartitionLog, byteCount: Int64, nextOffset: Offset,
        from place: RecentPositions.Place? = nil
    ) {
        let segment = log.segments[number].baseOffset
        self.segment = segment
        path = log.path(log.segments[number], LogFiles.log)
        self.byteCount = byteCount
        self.nextOffset = nextOffset
        (start, verifiedByteCount, next) = (place?.position ?? 0, place?.position ?? 0, place?.offset ?? segment)
        epochs = log.epochs
        known = log.damages.filter { $0.segment == segment }
        revision = log.revision
        exchangeCount = log.exchangeCount
    }

    /// Verifies about `byteCountMax` bytes more, at least one batch. Waits for the disk.
    public mutating func verifyNext(byteCountMax: Int, on disk: any Disk) throws(DiskFault) {
        precondition(!isDone, "segment \(segment) is verified already")
        let file = try openFile(on: disk)
        var scanner = SegmentScanner(file, base: segment, byteCount: byteCount)
        let stop = verifiedByteCount + Int64(byteCountMax)
        repeat {
            try verifyOne(with: &scanner, on: disk)
        } while !isDone && verifiedByteCount < stop
        if isDone { close(on: disk) }
    }

    /// Closes the file, for a scrub that is abandoned early.
    public mutating func close(on disk: any Disk) {
        if let file { disk.close(file) }
        file = nil
    }

    private mutating func openFile(on disk: any Disk) throws(DiskFault) -> FileID {
        if let file { return file }
        let opened = try disk.open(path, .read)
        file = opened
        return opened
    }

    private mutating func verifyOne(with scanner: inout SegmentScanner, on disk: any Disk) throws(DiskFault) {
        let position = verifiedByteCount
        // Damage without bytes stands for records that are gone from between two batches.
        if let damage = known.first(where: {
            $0.position == position && ($0.byteCount > 0 || $0.offsets.upperBound > next)
        }) {
            verifiedByteCount += damage.byteCount
            next = damage.offsets.upperBound
            isDone = verifiedByteCount >= byteCount
            return
        }
        let epoch = epochs.epoch(of: next)
        switch try scanner.look(at: position, for: next, epoch: epoch, on: disk) {
        case .batch(let header) where epochs.agree(with: header):
            verifiedByteCount += Int64(header.totalByteCount)
            next = header.nextOffset
        case .batch(let header):
            found(.wrongPlace, byteCount: Int64(header.totalByteCount), upTo: header.nextOffset)
        case .end: isDone = true
        case .bad(let evidence):
            let good = try scanner.nextBatch(after: position, from: next, epoch: epoch, on: disk)
            found(
                evidence, byteCount: (good?.position ?? byteCount) - position,
                upTo: max(next, good?.header.baseOffset ?? nextOffset))
        }
        if verifiedByteCount >= byteCount { isDone = true }
    }

    /// Records damage at the current position and continues after it.
    private mutating func found(_ evidence: LogDamage.Evidence, byteCount: Int64, upTo end: Offset) {
        damages.append(
            LogDamage(
                segment: segment, position: verifiedByteCount, byteCount: byteCount, offsets: next..<end,
                evidence: evidence))
        (verifiedByteCount, next) = (verifiedByteCount + byteCount, end)
    }
}

extension PartitionLog {
    /// Starts a scrub of the next segment with durable bytes after the base offset `segment`, or of the first one if
    /// that is nil. Returns nil after the last segment. The active segment is scrubbed as far as it is durable.
    ///
    /// The scrub loads bytes from the device into the page cache, so readers verify the segment until it is done.
    public mutating func beginScrub(after segment: Offset?) -> SegmentScrub? {
        let next = segments.firstIndex { $0.safeByteCount > 0 && $0.baseOffset > segment ?? Offset(-1) }
        guard let next else { return nil }
        segments[next].verified = VerifiedRanges()
        let found = segments[next]
        if let end = buffer?.start, end.segment == found.baseOffset, end.position < found.safeByteCount {
            return SegmentScrub(next, of: self, byteCount: end.position, nextOffset: end.offset)
        }
        return SegmentScrub(
            next, of: self, byteCount: found.safeByteCount,
            nextOffset: found.isDurable ? found.nextOffset : durableOffset)
    }

    /// Records a scrub's findings, so that damaged data is withheld from readers and can be repaired. The findings are
    /// ignored if the log was truncated, repaired or compacted meanwhile, or the segment is gone.
    public mutating func note(_ scrub: SegmentScrub) {
        guard scrub.revision == revision, scrub.exchangeCount == exchangeCount,
            let number = segments.firstIndex(where: { $0.baseOffset == scrub.segment })
        else { return }
        if scrub.verifiedByteCount > scrub.start {
            segments[number].verified.add(scrub.start..<scrub.verifiedByteCount)
        }
        for damage in damages where damage.segment == scrub.segment {
            segments[number].verified.remove(damage.position..<damage.position + damage.byteCount)
        }
        for damage in scrub.damages { note(damage) }
    }
}
