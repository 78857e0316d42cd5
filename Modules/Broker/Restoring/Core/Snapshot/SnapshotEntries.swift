// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
package import Primitives
internal import RecordBatch
internal import Settings
package import ShareGroups

/// Where one group stands.
package struct SavedGroup: Equatable, Sendable {
    package enum Position: Equatable, Sendable {
        case committed(Offset, metadata: String)
        case shared(ShareState)
    }

    package var id: String
    /// Committed offsets alone, or share states alone.
    package var positions: [PartitionID: Position]

    package init(_ id: String, _ positions: [PartitionID: Position]) { (self.id, self.positions) = (id, positions) }

    package func encoded() -> SharedBytes {
        var writer = ByteWriter()
        writer.writeSized(id)
        writer.writeList(positions.sorted { $0.key < $1.key }) { entry, writer in
            writer.write(entry.key.topic)
            writer.writeInt32(entry.key.index.rawValue)
            switch entry.value {
            case .committed(let offset, let metadata):
                writer.writeBool(false)
                writer.writeInt64(offset.rawValue)
                writer.writeSized(metadata)
            case .shared(let state):
                writer.writeBool(true)
                writer.writeSized(state.encoded())
            }
        }
        return writer.shared
    }

    package init(decoding bytes: SharedBytes) throws(DecodeError) {
        var reader = ByteReader(bytes)
        id = try reader.readSizedText()
        let pairs = try reader.readList { reader throws(DecodeError) -> (PartitionID, Position) in
            let id = PartitionID(topic: try reader.readTopicID(), index: PartitionIndex(try reader.readInt32()))
            if try reader.readBool() { return (id, .shared(try ShareState(decoding: reader.readSized()))) }
            return (id, .committed(Offset(try reader.readInt64()), metadata: try reader.readSizedText()))
        }
        positions = Dictionary(pairs) { $1 }
        try reader.finish()
    }
}

/// The high watermarks of one topic, by partition; nil where no leader has answered.
struct SavedEnds {
    var topic: TopicID
    var ends: [Offset?]

    func encoded() -> SharedBytes {
        var writer = ByteWriter()
        writer.write(topic)
        writer.writeList(ends) { $1.writeVarint64($0?.rawValue ?? -1) }
        return writer.shared
    }
}

extension SavedEnds {
    init(decoding bytes: SharedBytes) throws(DecodeError) {
        var reader = ByteReader(bytes)
        topic = try reader.readTopicID()
        ends = try reader.readList { reader throws(DecodeError) in
            let end = try reader.readVarint64()
            return end < 0 ? nil : Offset(end)
        }
        try reader.finish()
    }
}

/// The last record of one key of an internal topic.
struct SavedRecord {
    var timestamp: Timestamp
    var key: SharedBytes
    var value: SharedBytes
    var headers: [RecordHeader] = []

    func encoded() -> SharedBytes {
        var writer = ByteWriter()
        writer.writeInt64(timestamp.rawValue)
        writer.writeSized(key)
        writer.writeSized(value)
        writer.writeList(headers) { header, writer in
            writer.writeSized(header.key)
            writer.writeBool(header.value != nil)
            if let value = header.value { writer.writeSized(value) }
        }
        return writer.shared
    }
}

extension SavedRecord {
    /// Returns nil for a tombstone, and for a record without a key.
    init?(_ record: Record) {
        guard let key = record.key, let value = record.value else { return nil }
        self.init(timestamp: record.timestamp, key: key, value: value, headers: record.headers)
    }

    init(decoding bytes: SharedBytes) throws(DecodeError) {
        var reader = ByteReader(bytes)
        (timestamp, key, value) = (Timestamp(try reader.readInt64()), try reader.readSized(), try reader.readSized())
        headers = try reader.readList { reader throws(DecodeError) in
            RecordHeader(key: try reader.readSized(), value: try reader.readBool() ? try reader.readSized() : nil)
        }
        try reader.finish()
    }
}

extension MetadataRecord {
    var encoded: SharedBytes {
        var writer = ByteWriter()
        encode(into: &writer)
        return writer.shared
    }

    /// What a snapshot keeps of the record, and in which parts. Brokers, their own settings, losses and the store's
    /// owner end with their cluster.
    var saved: [(kind: SnapshotIndex.Kind, record: MetadataRecord)] {
        switch self {
        case .security(.scramCredentialChanged), .security(.scramCredentialAdded), .security(.decoySecretSet):
            return [(.credentials, self)]
        case .erasure(.orderSet(var order)) where order.subjects != nil:
            order.forgetSubjects()
            return [(.metadata, .erasure(.orderSet(order))), (.credentials, self)]
        case .tierCommitted: return [(.uploads, self)]
        case .configSet(.broker, _, _): return []
        // This part is not encrypted. The portal gives the secret to a restored cluster again.
        case .configSet(_, BrokerSetting.stampSecret.name, _): return []
        case .configSet(let resource, _, _) where resource.isOfAgreement: return []
        case .topicCreated, .partitionCreated, .configSet, .producerIDsAllocated, .clientQuotaChanged, .security,
            .policySet, .tierSet, .link, .erasure:
            return [(.metadata, self)]
        case .partitionChanged, .topicRemoved, .configRemoved, .featureLevelSet, .brokerRegistered,
            .brokerFencingChanged, .brokerUnregistered, .brokerShutdownStarted, .brokerDrainingChanged,
            .brokerFitnessChanged, .lossRecorded,
            .policyRemoved, .tierRemoved, .restoreSet, .lifeSet, .historySet, .storeOwnershipSet:
            return []
        }
    }
}
