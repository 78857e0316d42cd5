// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch

/// Reads one closed segment, and writes it again if it has a record that the rule removes.
///
/// Like `LogCompaction`, it is stepped on another thread, with that thread's disk, while the log keeps serving. A
/// segment without such a record is only read, so the same pass serves as the second scan.
package struct SegmentErasure: Sendable {
    package enum Progress: Sendable {
        /// About a mebibyte was read, and more work remains.
        case working
        /// The caller must hand the segment to `PartitionLog.replace`.
        case rewritten(CleanedSegment)
        case unchanged
    }

    private static let stepByteCount: Int64 = 1 << 20

    package private(set) var counts = CompactionCounts()

    private let rule: ErasureRule
    private let source: CompactionSource
    private let folder: String
    private let configuration: LogConfiguration
    private let revision: Int
    /// The markers stay, and so does the index of the aborted ones.
    private let aborted: [AbortedTransaction]
    private let codecs = CompactionCodecs()
    private var reader: SegmentReader
    /// Present from the first record that is found. The segment is then read again from its start.
    private var writer: SegmentWriter?

    init(of segment: Segment, in log: PartitionLog, _ rule: ErasureRule) {
        source = CompactionSource(
            baseOffset: segment.baseOffset, nextOffset: segment.nextOffset, byteCount: segment.byteCount,
            firstAppend: segment.firstAppend)
        (self.rule, folder, configuration, revision) = (rule, log.folder, log.configuration, log.revision)
        aborted = segment.aborted ?? []
        reader = SegmentReader(source, in: folder)
    }

    package var offsets: Range<Offset> { source.baseOffset..<source.nextOffset }

    /// Processes about one more mebibyte, and at least one batch. Blocks on the disk. After a fault the caller must
    /// abandon the pass.
    package mutating func step(on disk: any Disk) throws(CompactionFault) -> Progress {
        let stop = counts.readByteCount + Self.stepByteCount
        while counts.readByteCount < stop {
            guard let batch = try reader.nextBatch(on: disk) else { return try finish(on: disk) }
            counts.readByteCount += Int64(batch.bytes.count)
            let rest = try rule.erase(from: batch, with: codecs, counting: &counts)
            if writer != nil {
                try writer?.append(rest ?? batch, isUnchanged: rest == nil, on: disk)
            } else if rest != nil {
                beginWriting(on: disk)
            }
        }
        return .working
    }

    /// Closes the files, and removes output that was not handed to the log.
    package mutating func abandon(on disk: any Disk) {
        reader.close(on: disk)
        writer?.abandon(on: disk)
        writer = nil
    }

    private mutating func beginWriting(on disk: any Disk) {
        reader.close(on: disk)
        reader = SegmentReader(source, in: folder)
        writer = SegmentWriter(replacing: [source], in: folder, configuration: configuration)
        (counts.readRecordCount, counts.keptRecordCount, counts.unreadRecordCount) = (0, 0, 0)
    }

    private mutating func finish(on disk: any Disk) throws(CompactionFault) -> Progress {
        guard var cleaned = try writer?.finish(aborted: aborted, revision: revision, on: disk) else {
            return .unchanged
        }
        (writer, cleaned.keepsMarkers) = (nil, true)
        counts.writtenByteCount += cleaned.byteCount
        return .rewritten(cleaned)
    }
}
