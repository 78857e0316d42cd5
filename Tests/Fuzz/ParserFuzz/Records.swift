// SPDX-License-Identifier: Apache-2.0

import Consensus
import Groups
import Harness
import Metadata
import Metering
import Primitives
import ShareGroups
import Tiering
import Transactions
import Usage

// The binary formats of internal topics, the metadata log and tiered storage. Checksums and lengths around them are
// made to fit, because libFuzzer would not find its way past them.

/// Older versions have fields that the writer drops, so only the second round has to give the same record.
func checkGroupRecord(_ bytes: SharedBytes) {
    func read(_ key: SharedBytes, _ value: SharedBytes?) -> GroupRecord? {
        if case .record(let record) = try? GroupRecord.decode(key: key, value: value) { record } else { nil }
    }
    guard let written = read(bytes.record.key, bytes.record.value)?.encoded() else { return }
    require(roundTrip(written, read: read, write: { $0.encoded() }) != nil, "a written record cannot be read")
}

/// The writer drops the partitions of an empty transaction, so only the second round has to give the same record.
func checkTransactionRecord(_ bytes: SharedBytes) {
    func read(_ key: SharedBytes, _ value: SharedBytes?) -> TransactionRecord? {
        if case .record(let record) = try? TransactionRecord.decode(key: key, value: value) { record } else { nil }
    }
    guard let written = read(bytes.record.key, bytes.record.value)?.encoded() else { return }
    require(roundTrip(written, read: read, write: { $0.encoded() }) != nil, "a written record cannot be read")
}

func checkShareRecord(_ bytes: SharedBytes) {
    roundTrip(bytes.record, read: { try ShareRecord(key: $0.key, value: $0.value) }, write: { $0.encoded() })
    roundTrip(bytes.record, read: { try ShareCopyRecord(key: $0.key, value: $0.value) }, write: { $0.encoded() })
}

func checkRaftMessage(_ bytes: SharedBytes) {
    roundTrip(bytes, read: RaftMessage.init(decoding:), write: { $0.encoded() })
    // The part of a quorum's snapshot that is not metadata.
    var reader = ByteReader(bytes)
    _ = try? VoterSet(from: &reader)
}

/// Each piece is a record, and together they are the body of a snapshot.
func checkMetadata(_ bytes: SharedBytes) {
    for piece in bytes.pieces {
        roundTrip(piece, read: MetadataRecord.init(decoding:)) { record in
            var writer = ByteWriter()
            record.encode(into: &writer)
            return writer.shared
        }
    }
    let empty = MetadataSnapshot(image: MetadataImage(), nextOffset: Offset(1), term: Term(1)).encoded()
    var writer = ByteWriter()
    writer.writeBytes(empty.slice(from: 0, count: 32))
    writer.writeInt32(Int32(bytes.pieces.count))
    writer.writeInt64(Int64(bytes.count))
    writer.writeBytes(bytes)
    writer.overwriteInteger(CRC32C.checksum(of: Array(writer.bytes.dropFirst(16))), at: 12)
    roundTrip(writer.shared, read: { try MetadataSnapshot(decoding: $0).encoded() }, write: \.self)
}

/// Each piece is tried as every format. The reports among them are added up.
func checkUsage(_ bytes: SharedBytes) {
    let now = Timestamp(1_700_000_000_000)
    var tally = UsageTally()
    for piece in bytes.pieces {
        roundTrip(piece, read: TopicCount.init(decoding:), write: { $0.encoded() })
        roundTrip(piece, read: StretchPart.init(decoding:), write: { $0.encoded() })
        roundTrip(piece, read: { try [WriteWindow](decoding: $0, startingAt: now) }, write: { $0.encoded() })
        guard let report = roundTrip(piece, read: UsageReport.init(decoding:), write: { $0.encoded() }) else {
            continue
        }
        tally.add(report, storedAt: now)
    }
    _ = tally.takeChanges()
}

/// The pieces are a manifest, its first page and the footer of its first piece, each without its last eight bytes.
func checkTier(_ bytes: SharedBytes) {
    let objects = bytes.pieces.map { piece in
        var writer = ByteWriter()
        writer.writeBytes(piece)
        writer.writeInt32(Int32(piece.count + 8))
        writer.writeInteger(CRC32C.checksum(of: writer.bytes))
        return writer.shared
    }
    _ = objects.first.map { try? OwnerRecord(decoding: $0) }
    let name = ObjectName.manifest(epoch: LeaderEpoch(3), sequence: 5)
    guard objects.count == 3,
        let manifest = roundTrip(
            objects[0], read: { try Manifest(decoding: $0, named: name) }, write: { $0.encoded(as: name) })
    else { return }
    _ = (manifest.byteCount, manifest.pieceCount, manifest.endOffset(of: LeaderEpoch(1)))
    _ = manifest.pages.first.map { try? ManifestPage(decoding: objects[1], of: $0) }
    _ = manifest.pieces.first.map { try? PieceFooter(decoding: objects[2], of: $0) }
}

/// An index without its checksum, or one entry of a part.
func checkSnapshot(_ bytes: SharedBytes) {
    var writer = ByteWriter()
    writer.writeBytes(bytes)
    writer.writeInteger(CRC32C.checksum(of: bytes))
    let name = SnapshotName(.index, of: "lost", sequence: 7, nonce: 0xbeef)
    _ = roundTrip(writer.shared, read: { try SnapshotIndex(decoding: $0, named: name) }, write: { $0.encoded() })
    _ = roundTrip(bytes, read: { try SavedGroup(decoding: $0) }, write: { $0.encoded() })
    _ = (try? SavedEnds(decoding: bytes), try? SavedRecord(decoding: bytes))
    _ = SnapshotName(String(decoding: bytes.array, as: UTF8.self))
}
