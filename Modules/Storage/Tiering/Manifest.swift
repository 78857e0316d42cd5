// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import StorageEngine

/// What a restore needs to make a topic again.
public struct TopicOutline: Equatable, Sendable {
    public var clusterID: String
    public var name: String
    public var partitionCount: Int
    public var replicaCount: Int
    /// The settings that are set on the topic itself.
    public var settings: [String: String]

    public init(clusterID: String, name: String, partitionCount: Int, replicaCount: Int, settings: [String: String]) {
        (self.clusterID, self.name, self.settings) = (clusterID, name, settings)
        (self.partitionCount, self.replicaCount) = (partitionCount, replicaCount)
    }
}

/// All that the tier has of one partition at one commit.
///
/// The offsets of `pages` and then of `pieces` have no gaps, begin at or before `start` and stop at `end`. There are
/// none if `start` equals `end`.
/// - SeeAlso: docs/contributing/formats/tier.md
public struct Manifest: Equatable, Sendable {
    public var topic: TopicOutline
    public var writtenAt = Timestamp.none
    /// The first offset that consumers may read.
    public internal(set) var start: Offset
    public internal(set) var end: Offset
    /// Every record below this offset has been through a compaction pass.
    public var cleanedOffset = Offset.zero
    /// The leader epochs of the records from `start` to `end`, ascending.
    public internal(set) var epochs: [EpochStart] = []
    /// The snapshot of the producers before `end`. Empty if they are not known.
    public var producers = SharedBytes.empty
    /// Whether transactions may be open at `end` that `producers` does not list. Only a name with a nonce stores it.
    public var isListIncomplete = false
    public internal(set) var pages: [PageEntry] = []
    /// The pieces after the last page.
    public internal(set) var pieces: [PieceEntry] = []

    /// A manifest without pieces.
    public init(of topic: TopicOutline, at offset: Offset) { (self.topic, start, end) = (topic, offset, offset) }

    public var isEmpty: Bool { start == end }
    public var lastEpoch: LeaderEpoch { epochs.last?.epoch ?? .none }
    public var pieceCount: Int { pages.reduce(pieces.count) { $0 + $1.pieceCount } }

    /// Of the batches of all pieces.
    public var byteCount: Int64 {
        pieces.reduce(pages.reduce(0) { $0 + $1.byteCount }) { $0 + Int64($1.byteCount) }
    }

    /// Of the records that consumers see; `.none` if there are none.
    public var largestTimestamp: Timestamp {
        (pages.map(\.largestTimestamp) + pieces.map(\.largestTimestamp)).max() ?? .none
    }

    /// The page that lists the piece with `offset`. Nil if that piece is in `pieces`, or if there is none.
    public func page(holding offset: Offset) -> PageEntry? { pages.first { $0.offsets.contains(offset) } }
}

extension Manifest {
    public init(decoding bytes: SharedBytes, named name: ObjectName) throws(TierFormatError) {
        self = try Envelope.read(name, from: bytes) { reader throws(DecodeError) in try Manifest(from: &reader) }
    }

    private init(from reader: inout ByteReader) throws(DecodeError) {
        topic = TopicOutline(
            clusterID: try reader.readText(), name: try reader.readText(), partitionCount: try reader.readCount(),
            replicaCount: try reader.readCount(), settings: [:])
        let settings = try reader.readList { reader throws(DecodeError) in
            (try reader.readText(), try reader.readText())
        }
        for (name, value) in settings { topic.settings[name] = value }
        writtenAt = Timestamp(try reader.readInt64())
        start = try reader.readOffset()
        end = try reader.readOffset(from: start)
        cleanedOffset = try reader.readOffset()
        epochs = try reader.readList { reader throws(DecodeError) in
            EpochStart(epoch: LeaderEpoch(try reader.readInt32()), startOffset: try reader.readOffset())
        }
        // A copy, so that a cached manifest does not keep the whole object in memory.
        producers = try reader.readBytes(count: reader.readCount()).copied
        pages = try reader.readPages()
        pieces = try reader.readPieces()
        if reader.remaining > 0 { isListIncomplete = try reader.readBool() }
        try reader.require(isCovered, end.rawValue)
    }

    /// Whether the pages and pieces have exactly the offsets that the manifest claims.
    var isCovered: Bool {
        let ranges = pages.map(\.offsets) + pieces.map(\.offsets)
        guard let first = ranges.first, let last = ranges.last else { return isEmpty }
        return ranges.areConsecutive && first.contains(start) && last.upperBound == end
    }

    /// What a pointer keeps of a stored manifest: the checksum in its envelope.
    public static func checksum(of object: SharedBytes) -> UInt32 {
        CRC32C.checksum(of: object.slice(from: 0, count: max(0, object.count - 4)))
    }

    public func encoded(as name: ObjectName) -> SharedBytes {
        Envelope.write(name) { writer in
            write(to: &writer)
            if isListIncomplete { writer.writeBool(true) }
        }
    }

    private func write(to writer: inout ByteWriter) {
        writer.writeText(topic.clusterID)
        writer.writeText(topic.name)
        writer.writeInt32(Int32(topic.partitionCount))
        writer.writeInt32(Int32(topic.replicaCount))
        writer.writeList(topic.settings.sorted { $0.key < $1.key }) { setting, writer in
            writer.writeText(setting.key)
            writer.writeText(setting.value)
        }
        writer.writeInt64(writtenAt.rawValue)
        for offset in [start, end, cleanedOffset] { writer.writeInt64(offset.rawValue) }
        writer.writeList(epochs) { entry, writer in
            writer.writeInt32(entry.epoch.rawValue)
            writer.writeInt64(entry.startOffset.rawValue)
        }
        writer.writeInt32(Int32(producers.count))
        writer.writeBytes(producers)
        writer.writePages(pages)
        writer.writePieces(pieces)
    }
}
