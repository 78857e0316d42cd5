// SPDX-License-Identifier: Apache-2.0

package import ClusterControl
package import Metadata
package import Primitives

/// What a broker had, as the file `witness` in its data folder records it. It may claim less than the logs hold, but
/// never more than is durable.
///
/// The file is a series of frames. Each is a `Witness` whose `ends` amend those of the frames before it.
/// - SeeAlso: docs/contributing/formats/witness.md; docs/contributing/decisions/0080-witness.md
package struct Witness: Equatable, Sendable {
    package static let file = "witness"
    /// "MYWI" in ASCII.
    private static let magic: UInt32 = 0x4d59_5749
    private static let version: UInt16 = 1

    package var runs = FolderRuns()
    /// The latest metadata that the broker has seen while it was registered.
    package var seen = HistoryPosition()
    /// The replicas that have committed records. In a later frame, `.nothing` removes one.
    package var ends: [PartitionID: CommittedEnd] = [:]

    package init() {}

    /// A whole file with one frame.
    package var encoded: SharedBytes {
        var writer = ByteWriter(capacity: 64 + 40 * ends.count)
        writer.writeInteger(Self.magic)
        writer.writeInteger(Self.version)
        writer.writeBytes(frame)
        return writer.shared
    }

    package var frame: SharedBytes {
        var writer = ByteWriter(capacity: 64 + 40 * ends.count)
        writer.writeInteger(UInt32(0))
        for number in [runs.epoch.rawValue, runs.revision, seen.markStart, seen.token, seen.end] {
            writer.writeInt64(number)
        }
        writer.writeInteger(UInt16(runs.attempts.count))
        for attempt in runs.attempts {
            writer.writeInteger(attempt.high)
            writer.writeInteger(attempt.low)
        }
        for (id, end) in ends.sorted(by: { $0.key < $1.key }) {
            writer.writeInteger(id.topic.high)
            writer.writeInteger(id.topic.low)
            writer.writeInt32(id.index.rawValue)
            writer.writeInt64(end.offset.rawValue)
            writer.writeInt32(end.epoch.rawValue)
            writer.writeInt64(end.logStart.rawValue)
        }
        writer.overwriteInteger(UInt32(writer.count - 4), at: 0)
        writer.writeInteger(CRC32C.checksum(of: writer.bytes))
        return writer.shared
    }

    /// Reads a file up to its first invalid frame, which a crash can leave. The first frame must be intact.
    package init(decoding bytes: SharedBytes) throws(DecodeError) {
        var reader = ByteReader(bytes)
        let (magic, version): (UInt32, UInt16) = (try reader.readInteger(), try reader.readInteger())
        guard magic == Self.magic, version == Self.version else {
            throw DecodeError(.invalidValue(Int64(version)), at: 4)
        }
        self = try Self.frame(from: &reader, in: bytes)
        while let next = try? Self.frame(from: &reader, in: bytes) {
            (runs, seen) = (next.runs, next.seen)
            for (id, end) in next.ends { ends[id] = end == .nothing ? nil : end }
        }
    }

    private static func frame(from file: inout ByteReader, in bytes: SharedBytes) throws(DecodeError) -> Witness {
        let start = file.position
        let length: UInt32 = try file.readInteger()
        var reader = ByteReader(try file.readBytes(count: Int(length)))
        let actual = CRC32C.checksum(of: bytes.slice(from: start, count: file.position - start))
        let expected: UInt32 = try file.readInteger()
        guard expected == actual else {
            throw DecodeError(.checksumMismatch(expected: expected, actual: actual), at: start)
        }
        var witness = Witness()
        witness.runs.epoch = BrokerEpoch(try reader.readInt64())
        witness.runs.revision = try reader.readInt64()
        witness.seen = HistoryPosition(
            markStart: try reader.readInt64(), token: try reader.readInt64(), end: try reader.readInt64())
        for _ in 0..<(try reader.readInteger() as UInt16) {
            witness.runs.attempts.append(IncarnationID(high: try reader.readInteger(), low: try reader.readInteger()))
        }
        while reader.position < Int(length) {
            let topic = TopicID(high: try reader.readInteger(), low: try reader.readInteger())
            let id = PartitionID(topic: topic, index: PartitionIndex(try reader.readInt32()))
            witness.ends[id] = CommittedEnd(
                Offset(try reader.readInt64()), epoch: LeaderEpoch(try reader.readInt32()),
                logStart: Offset(try reader.readInt64()))
        }
        return witness
    }
}
