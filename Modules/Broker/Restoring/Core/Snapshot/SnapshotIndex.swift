// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Tiering

/// One snapshot of a cluster: its parts, and the chunks that hold them.
///
/// - SeeAlso: docs/contributing/formats/snapshots.md
package struct SnapshotIndex: Equatable, Sendable {
    /// In the order in which they are read, so that a part is never newer than what it refers to.
    package enum Kind: String, Sendable, CaseIterable {
        case portal
        case portalUsage = "portal-usage"
        case groups, ends, schemas
        /// Only a cluster that has keys has this part. The keys are wrapped, so they are saved also without
        /// `myelin.snapshot.key.file`.
        case keys
        case erasures, metadata, uploads, credentials

        var isSecret: Bool { [.portal, .portalUsage, .erasures, .credentials].contains(self) }

        /// The topic whose records the part has.
        var topic: InternalTopic? {
            switch self {
            case .portal: .portal
            case .portalUsage: .portalUsage
            case .schemas: .schemas
            case .keys: .encryptionKeys
            case .erasures: .erasures
            case .groups, .ends, .metadata, .uploads, .credentials: nil
            }
        }
    }

    package struct Chunk: Equatable, Sendable {
        package var name: SnapshotName
        package var digest: [UInt8]
        /// Of the object.
        package var byteCount: Int

        package init(name: SnapshotName, digest: [UInt8], byteCount: Int) {
            (self.name, self.digest, self.byteCount) = (name, digest, byteCount)
        }
    }

    package struct Part: Equatable, Sendable {
        package let kind: Kind
        /// A part that could not be read stays as it was in the previous snapshot, with its time.
        package var time: Timestamp
        /// Above 0 also for a secret that was left out.
        package var entryCount: Int64 = 0
        /// The id and the end of the topic that was read; `.zero` for the other parts.
        package var topicID = TopicID.zero
        package var topicEnd = Offset.zero
        package var chunks: [Chunk] = []

        package init(_ kind: Kind, at time: Timestamp) { (self.kind, self.time) = (kind, time) }

        var isLeftOut: Bool { entryCount > 0 && chunks.isEmpty }
    }

    package var name: SnapshotName
    /// Of `myelin.metadata`.
    package var level: Int16
    /// Empty if the secrets were left out.
    package var keyID: [UInt8] = []
    /// The values of the settings that a topic does not set itself, and the time for which a deleted topic is kept.
    package var defaults: [String: String] = [:]
    /// Lacks those that have never been read.
    package var parts: [Part] = []
    /// Of all other fields, and through their digests of all chunks; empty if there is no key.
    package var signature: [UInt8] = []

    package init(_ name: SnapshotName, level: Int16) { (self.name, self.level) = (name, level) }

    package subscript(kind: Kind) -> Part? { parts.first { $0.kind == kind } }

    /// The time of the oldest part; nil if a part is missing.
    var time: Timestamp? { Kind.allCases.allSatisfy { $0 == .keys || self[$0] != nil } ? parts.map(\.time).min() : nil }
}

extension SnapshotIndex {
    package func encoded() -> SharedBytes {
        SnapshotEnvelope.write(name) { writer in
            writer.writeInt16(level)
            writer.writeSized(SharedBytes(keyID))
            writer.writeList(defaults.sorted { $0.key < $1.key }) { setting, writer in
                writer.writeSized(setting.key)
                writer.writeSized(setting.value)
            }
            writer.writeList(parts) { $0.write(to: &$1) }
            writer.writeBytes(signature)
        }
    }

    /// What `signature` has to be.
    func signature(under key: SnapshotKey) -> [UInt8] {
        var unsigned = self
        unsigned.signature = []
        return key.signature(of: unsigned.encoded().array)
    }

    package init(decoding bytes: SharedBytes, named name: SnapshotName) throws(TierFormatError) {
        self = try SnapshotEnvelope.read(name, from: bytes) { reader throws(DecodeError) in
            var index = SnapshotIndex(name, level: try reader.readInt16())
            index.keyID = try reader.readSized().array
            let defaults = try reader.readList { reader throws(DecodeError) in
                (try reader.readSizedText(), try reader.readSizedText())
            }
            index.defaults = Dictionary(defaults) { $1 }
            index.parts = try reader.readList { reader throws(DecodeError) in try Part(from: &reader, of: name.cluster)
            }
            index.signature = try reader.readBytes(count: reader.remaining).array
            return index
        }
    }
}

extension SnapshotIndex.Part {
    fileprivate func write(to writer: inout ByteWriter) {
        writer.writeSized(kind.rawValue)
        writer.writeInt64(time.rawValue)
        writer.writeInt64(entryCount)
        writer.write(topicID)
        writer.writeInt64(topicEnd.rawValue)
        writer.writeList(chunks) { chunk, writer in
            writer.writeInt64(chunk.name.sequence)
            writer.writeInteger(chunk.name.nonce)
            writer.writeBytes(chunk.digest)
            writer.writeInteger(UInt32(chunk.byteCount))
        }
    }

    fileprivate init(from reader: inout ByteReader, of cluster: String) throws(DecodeError) {
        guard let kind = SnapshotIndex.Kind(rawValue: try reader.readSizedText()) else {
            throw DecodeError(.invalidValue(0), at: reader.position)
        }
        self.init(kind, at: Timestamp(try reader.readInt64()))
        (entryCount, topicID) = (try reader.readInt64(), try reader.readTopicID())
        topicEnd = Offset(try reader.readInt64())
        chunks = try reader.readList { reader throws(DecodeError) in
            SnapshotIndex.Chunk(
                name: SnapshotName(
                    .chunk, of: cluster, sequence: try reader.readInt64(), nonce: try reader.readInteger()),
                digest: try reader.readBytes(count: SnapshotKey.digestByteCount).array,
                byteCount: Int(try reader.readInteger(as: UInt32.self)))
        }
    }
}
