// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Governance
public import Primitives
internal import Settings

/// Numbers of the record types on disk; a number is never given twice.
private enum RecordType: UInt32 {
    case topicCreated = 1
    case partitionCreated = 2
    case partitionChanged = 3
    case topicRemoved = 4
    case configSet = 5
    case configRemoved = 6
    case producerIDsAllocated = 7
    case featureLevelSet = 8
    case brokerRegistered = 9
    case brokerFencingChanged = 10
    case brokerUnregistered = 11
    case brokerShutdownStarted = 12
    case brokerDrainingChanged = 13
    case lossRecorded = 14
    case clientQuotaChanged = 15
    case accessEntryAdded = 16
    case accessEntryRemoved = 17
    case scramCredentialChanged = 18
    case roleGranted = 19
    case roleRevoked = 20
    case decoySecretSet = 21
    case policySet = 22
    case policyRemoved = 23
    case accessEntryBound = 24
    case accessEntriesUnbound = 25
    case scramCredentialAdded = 26
    case tierSet = 27
    case tierCommitted = 28
    case tierRemoved = 29
    case linkSet = 30
    case linkRemoved = 31
    case mirrorSet = 32
    case mirrorPartitionSet = 33
    case mirrorRemoved = 34
    case copySet = 35
    case copyRemoved = 36
    case itemsCopied = 37
    case erasureOrderSet = 38
    case erasureProgressSet = 39
    case erasureOrderRemoved = 40
    case storeOwnershipSet = 41
    case restoreSet = 43
    case continuitySet = 45
    case securityFloorSet = 50
    case certificateRevoked = 51
    case brokerFitnessChanged = 52
    case identityBound = 53
    case identityUnbound = 54
    case groupProviderSet = 55
    case accessEntryExpirySet = 56
    case accessEntryExpiriesCleared = 57
    case accessEntryMasksConfirmed = 58
    case lifeSet = 60
    case historySet = 61
}

extension MetadataRecord {
    /// The version that is written, of every type so far. It rises when an older reader would misread a record; a field
    /// that an older reader may skip does not raise it.
    static let version: UInt32 = 0

    /// Type, version, then fields by number.
    ///
    /// - SeeAlso: docs/contributing/formats/metadata.md
    public func encode(into writer: inout ByteWriter) {
        writer.writeUnsignedVarint32(type.rawValue)
        writer.writeUnsignedVarint32(Self.version)
        var fields = FieldWriter()
        swap(&fields.writer, &writer)
        write(into: &fields)
        swap(&fields.writer, &writer)
    }

    /// Reads one record that takes all of `bytes`.
    ///
    /// - Throws: `.invalidValue` for a type or version this code does not know, and for numbers out of their range.
    public init(decoding bytes: SharedBytes) throws(DecodeError) {
        var reader = ByteReader(bytes)
        let number = try reader.readUnsignedVarint32()
        guard let type = RecordType(rawValue: number) else { throw DecodeError(.invalidValue(Int64(number)), at: 0) }
        let versionPosition = reader.position
        let version = try reader.readUnsignedVarint32()
        guard version <= Self.version else { throw DecodeError(.invalidValue(Int64(version)), at: versionPosition) }
        let base = reader.position
        let fields = try FieldReader(reader.readBytes(count: reader.remaining), base: base)
        self = try Self.read(type, from: fields)
    }

    private var type: RecordType {
        switch self {
        case .topicCreated: .topicCreated
        case .partitionCreated: .partitionCreated
        case .partitionChanged: .partitionChanged
        case .topicRemoved: .topicRemoved
        case .configSet: .configSet
        case .configRemoved: .configRemoved
        case .producerIDsAllocated: .producerIDsAllocated
        case .featureLevelSet: .featureLevelSet
        case .brokerRegistered: .brokerRegistered
        case .brokerFencingChanged: .brokerFencingChanged
        case .brokerUnregistered: .brokerUnregistered
        case .brokerShutdownStarted: .brokerShutdownStarted
        case .brokerDrainingChanged: .brokerDrainingChanged
        case .brokerFitnessChanged: .brokerFitnessChanged
        case .lossRecorded: .lossRecorded
        case .clientQuotaChanged: .clientQuotaChanged
        case .security(.entryAdded): .accessEntryAdded
        case .security(.entryRemoved): .accessEntryRemoved
        case .security(.scramCredentialChanged): .scramCredentialChanged
        case .security(.entryBound): .accessEntryBound
        case .security(.entriesUnbound): .accessEntriesUnbound
        case .security(.entryExpirySet): .accessEntryExpirySet
        case .security(.entryMasksConfirmed): .accessEntryMasksConfirmed
        case .security(.entryExpiriesCleared): .accessEntryExpiriesCleared
        case .security(.scramCredentialAdded): .scramCredentialAdded
        case .security(.roleGranted): .roleGranted
        case .security(.roleRevoked): .roleRevoked
        case .security(.decoySecretSet): .decoySecretSet
        case .security(.floorSet): .securityFloorSet
        case .security(.certificateRevoked): .certificateRevoked
        case .security(.identityBound): .identityBound
        case .security(.identityUnbound): .identityUnbound
        case .security(.groupProviderSet): .groupProviderSet
        case .policySet: .policySet
        case .policyRemoved: .policyRemoved
        case .tierSet: .tierSet
        case .tierCommitted: .tierCommitted
        case .tierRemoved: .tierRemoved
        case .storeOwnershipSet: .storeOwnershipSet
        case .restoreSet: .restoreSet
        case .lifeSet: .lifeSet
        case .historySet: .historySet
        case .erasure(.orderSet): .erasureOrderSet
        case .erasure(.progressSet): .erasureProgressSet
        case .erasure(.orderRemoved): .erasureOrderRemoved
        case .link(.linkSet): .linkSet
        case .link(.linkRemoved): .linkRemoved
        case .link(.mirrorSet): .mirrorSet
        case .link(.mirrorPartitionSet): .mirrorPartitionSet
        case .link(.continuitySet): .continuitySet
        case .link(.mirrorRemoved): .mirrorRemoved
        case .link(.copySet): .copySet
        case .link(.copyRemoved): .copyRemoved
        case .link(.itemsCopied): .itemsCopied
        }
    }

    private func write(into fields: inout FieldWriter) {
        switch self {
        case .topicCreated(let topic):
            fields.text(1, topic.name)
            fields.id(2, high: topic.id.high, low: topic.id.low)
        case .partitionCreated(let partition): partition.write(into: &fields)
        case .partitionChanged(let change): change.write(into: &fields)
        case .topicRemoved(let id), .tierRemoved(let id): fields.id(1, high: id.high, low: id.low)
        case .configSet(let resource, let name, let value):
            resource.write(into: &fields)
            fields.text(4, name)
            fields.text(5, value)
        case .configRemoved(let resource, let name):
            resource.write(into: &fields)
            fields.text(4, name)
        case .producerIDsAllocated(let block):
            fields.integer(1, block.broker.rawValue)
            fields.integer(2, block.next.rawValue)
        case .featureLevelSet(let name, let level):
            fields.text(1, name)
            fields.integerUnlessZero(2, level)
        case .brokerRegistered(let broker): broker.write(into: &fields)
        case .brokerFencingChanged(let id, let epoch, let isFenced):
            fields.integer(1, id.rawValue)
            fields.integer(2, epoch.rawValue)
            fields.flag(3, isFenced)
        case .brokerUnregistered(let id, let epoch), .brokerShutdownStarted(let id, let epoch):
            fields.integer(1, id.rawValue)
            fields.integer(2, epoch.rawValue)
        case .brokerDrainingChanged(let id, let epoch, let isDraining):
            fields.integer(1, id.rawValue)
            fields.integer(2, epoch.rawValue)
            fields.flag(3, isDraining)
        case .brokerFitnessChanged(let id, let epoch, let unfitness):
            fields.integer(1, id.rawValue)
            fields.integer(2, epoch.rawValue)
            unfitness?.write(into: &fields)
        case .lossRecorded(let manifest): manifest.write(into: &fields)
        case .clientQuotaChanged(let entity, let key, let limit):
            entity.write(into: &fields)
            fields.text(7, key.rawValue)
            if let limit { fields.number(8, limit) }
            if let tenant = entity.tenant { fields.text(9, tenant) }
        case .security(let record): record.write(into: &fields)
        case .link(let record): record.write(into: &fields)
        case .erasure(let record): record.write(into: &fields)
        case .restoreSet(let restore): restore?.write(into: &fields)
        case .lifeSet(let life): life.write(into: &fields)
        case .historySet(let history): history.write(into: &fields)
        case .policySet(let policy): policy.write(into: &fields)
        case .policyRemoved(let name): fields.text(1, name)
        case .storeOwnershipSet(let ownership): ownership.write(into: &fields)
        case .tierSet(let folder, let state):
            fields.id(1, high: folder.id.high, low: folder.id.low)
            fields.text(2, folder.name)
            state.write(into: &fields)
        case .tierCommitted(let folder, let index, let pointer):
            fields.id(1, high: folder.high, low: folder.low)
            fields.integerUnlessZero(2, index.rawValue)
            pointer.write(into: &fields)
        }
    }

    private static func read(_ type: RecordType, from fields: FieldReader) throws(DecodeError) -> MetadataRecord {
        switch type {
        case .topicCreated: .topicCreated(TopicRecord(name: try fields.text(1), id: try fields.topicID(2)))
        case .partitionCreated: .partitionCreated(try PartitionRecord(reading: fields))
        case .partitionChanged: .partitionChanged(try PartitionChangeRecord(reading: fields))
        case .topicRemoved: .topicRemoved(try fields.topicID(1))
        case .configSet:
            .configSet(try ConfigResource(reading: fields), name: try fields.text(4), value: try fields.text(5))
        case .configRemoved: .configRemoved(try ConfigResource(reading: fields), name: try fields.text(4))
        case .producerIDsAllocated:
            .producerIDsAllocated(
                ProducerIDsRecord(
                    broker: NodeID(try fields.integer(1, default: nil)),
                    next: ProducerID(try fields.integer(2, default: nil))))
        case .featureLevelSet: .featureLevelSet(name: try fields.text(1), level: try fields.integer(2))
        case .brokerRegistered: .brokerRegistered(try BrokerRecord(reading: fields))
        case .brokerFencingChanged:
            .brokerFencingChanged(try fields.brokerID(), epoch: try fields.brokerEpoch(), isFenced: fields.has(3))
        case .brokerUnregistered: .brokerUnregistered(try fields.brokerID(), epoch: try fields.brokerEpoch())
        case .brokerShutdownStarted: .brokerShutdownStarted(try fields.brokerID(), epoch: try fields.brokerEpoch())
        case .brokerDrainingChanged:
            .brokerDrainingChanged(try fields.brokerID(), epoch: try fields.brokerEpoch(), isDraining: fields.has(3))
        case .brokerFitnessChanged:
            .brokerFitnessChanged(
                try fields.brokerID(), epoch: try fields.brokerEpoch(), try Unfitness(reading: fields))
        case .lossRecorded: .lossRecorded(try LossManifest(reading: fields))
        case .clientQuotaChanged:
            .clientQuotaChanged(
                try QuotaEntity(reading: fields), try QuotaKey(reading: fields), limit: try fields.quotaLimit())
        case .accessEntryAdded: .security(.entryAdded(try AccessControlEntry(reading: fields)))
        case .accessEntryRemoved: .security(.entryRemoved(try AccessControlEntry(reading: fields)))
        case .accessEntryBound:
            .security(.entryBound(try AccessControlEntry(reading: fields), to: try fields.topicID(8)))
        case .accessEntriesUnbound: .security(.entriesUnbound)
        case .accessEntryExpirySet:
            .security(.entryExpirySet(try AccessControlEntry(reading: fields), try AccessExpiry(reading: fields)))
        case .accessEntryMasksConfirmed:
            .security(
                .entryMasksConfirmed(try AccessControlEntry(reading: fields), try ConfirmedMasks(reading: fields)))
        case .accessEntryExpiriesCleared: .security(.entryExpiriesCleared)
        case .scramCredentialChanged:
            .security(
                .scramCredentialChanged(
                    user: try fields.text(1), try fields.mechanism(2),
                    fields.has(3) ? try ScramCredential(reading: fields) : nil))
        case .scramCredentialAdded:
            .security(
                .scramCredentialAdded(
                    user: try fields.text(1), try fields.mechanism(2), try ScramCredential(reading: fields)))
        case .roleGranted: .security(.roleGranted(try fields.text(1), to: try fields.principal(2)))
        case .roleRevoked: .security(.roleRevoked(try fields.text(1), from: try fields.principal(2)))
        case .decoySecretSet: .security(.decoySecretSet(try fields.bytes(1)))
        case .securityFloorSet: .security(.floorSet(try SecurityFloor(reading: fields), of: try fields.word(1)))
        case .certificateRevoked: .security(.certificateRevoked(try RevokedCertificate(reading: fields)))
        case .identityBound: .security(.identityBound(try ExternalIdentity(reading: fields), user: try fields.text(4)))
        case .identityUnbound: .security(.identityUnbound(try ExternalIdentity(reading: fields)))
        case .groupProviderSet:
            .security(.groupProviderSet(try GroupProvider(reading: fields), prefix: try fields.text(1)))
        case .policySet: .policySet(try TopicPolicy(reading: fields))
        case .policyRemoved: .policyRemoved(try fields.text(1))
        case .tierSet:
            .tierSet(TierFolder(name: try fields.text(2), id: try fields.topicID(1)), try TierState(reading: fields))
        case .tierCommitted:
            .tierCommitted(
                folder: try fields.topicID(1), try fields.partitionID().index, try TierPointer(reading: fields))
        case .tierRemoved: .tierRemoved(folder: try fields.topicID(1))
        case .storeOwnershipSet: .storeOwnershipSet(try StoreOwnership(reading: fields))
        case .restoreSet: .restoreSet(fields.has(1) ? try ClusterRestore(reading: fields) : nil)
        case .lifeSet: .lifeSet(try ClusterLife(reading: fields))
        case .historySet: .historySet(try MetadataHistory(reading: fields))
        case .erasureOrderSet: .erasure(.orderSet(try ErasureOrder(reading: fields)))
        case .erasureProgressSet: .erasure(.progressSet(id: try fields.text(1), try ErasureProgress(reading: fields)))
        case .erasureOrderRemoved: .erasure(.orderRemoved(id: try fields.text(1)))
        case .linkSet: .link(.linkSet(try Link(reading: fields)))
        case .linkRemoved: .link(.linkRemoved(try fields.text(1)))
        case .mirrorSet: .link(.mirrorSet(try Mirror(reading: fields)))
        case .mirrorPartitionSet:
            .link(.mirrorPartitionSet(try fields.partitionID(), try MirrorPartition(reading: fields)))
        case .continuitySet: .link(.continuitySet(try fields.partitionID(), try Continuity(reading: fields)))
        case .mirrorRemoved: .link(.mirrorRemoved(try fields.topicID(1)))
        case .copySet: .link(.copySet(try TopicCopy(reading: fields)))
        case .itemsCopied: .link(.itemsCopied(try CopiedItemsChange(reading: fields)))
        case .copyRemoved:
            .link(.copyRemoved(try fields.topicID(1), cluster: try fields.text(2), link: try fields.text(3)))
        }
    }
}

extension FieldReader {
    fileprivate func port(_ number: UInt32) throws(DecodeError) -> UInt16 {
        let port: Int32 = try integer(number)
        guard let port = UInt16(exactly: port) else { throw invalid(number, Int64(port)) }
        return port
    }

    fileprivate func optionalIncarnation(_ number: UInt32) throws(DecodeError) -> IncarnationID? {
        guard has(number) else { return nil }
        let (high, low) = try id(number)
        return IncarnationID(high: high, low: low)
    }

    func optionalOffset(_ number: UInt32) throws(DecodeError) -> Offset? {
        has(number) ? Offset(try integer(number)) : nil
    }

    fileprivate func brokerID() throws(DecodeError) -> NodeID { NodeID(try integer(1, default: nil)) }
    fileprivate func brokerEpoch() throws(DecodeError) -> BrokerEpoch { BrokerEpoch(try integer(2, default: nil)) }
}

extension ConfigResource {
    fileprivate func write(into fields: inout FieldWriter) {
        switch self {
        case .topic(let name):
            fields.integer(1, Int8(1))
            fields.text(2, name)
        case .broker(let id):
            fields.integer(1, Int8(2))
            fields.integer(3, id)
        case .brokerDefaults: fields.integer(1, Int8(3))
        case .clientMetrics(let name):
            fields.integer(1, Int8(4))
            fields.text(2, name)
        case .group(let id):
            fields.integer(1, Int8(5))
            fields.text(2, id)
        case .brokerProposals(let id):
            fields.integer(1, Int8(6))
            fields.integer(3, id)
        case .controllerProposals: fields.integer(1, Int8(7))
        case .agreed: fields.integer(1, Int8(8))
        case .declarations(let topic):
            fields.integer(1, Int8(9))
            fields.text(2, topic)
        }
    }

    fileprivate init(reading fields: FieldReader) throws(DecodeError) {
        let kind: Int8 = try fields.integer(1, default: nil)
        switch kind {
        case 1: self = .topic(try fields.text(2))
        case 2: self = .broker(try fields.integer(3, default: nil))
        case 3: self = .brokerDefaults
        case 4: self = .clientMetrics(try fields.text(2))
        case 5: self = .group(try fields.text(2))
        case 6: self = .brokerProposals(try fields.integer(3, default: nil))
        case 7: self = .controllerProposals
        case 8: self = .agreed
        case 9: self = .declarations(ofTopic: try fields.text(2))
        default: throw fields.invalid(1, Int64(kind))
        }
    }
}

extension BrokerRecord {
    fileprivate func write(into fields: inout FieldWriter) {
        fields.integer(1, id.rawValue)
        fields.integer(2, epoch.rawValue)
        fields.id(3, high: incarnation.high, low: incarnation.low)
        fields.elements(4, listeners) { listener, fields in
            fields.text(1, listener.name)
            fields.text(2, listener.host)
            fields.integer(3, Int32(listener.port))
            fields.integerUnlessZero(4, Int16(listener.securityProtocol.rawValue))
        }
        if let rack { fields.text(5, rack) }
        fields.elements(6, features) { feature, fields in
            fields.text(1, feature.name)
            fields.integerUnlessZero(2, feature.levelMin)
            fields.integerUnlessZero(3, feature.levelMax)
        }
        fields.flag(7, isFenced)
        if let rpc {
            fields.text(8, rpc.host)
            fields.integer(9, Int32(rpc.port))
        }
        if let directory { fields.id(10, high: directory.high, low: directory.low) }
        fields.flag(11, isInControlledShutdown)
        fields.flag(12, isDraining)
        fields.flag(13, followsOrderlyStop)
        if let store { fields.text(14, store) }
        if let region { fields.text(15, region) }
        if let storeRegion { fields.text(16, storeRegion) }
        unfitness?.write(into: &fields)
    }

    fileprivate init(reading fields: FieldReader) throws(DecodeError) {
        let (high, low) = try fields.id(3)
        self.init(
            id: try fields.brokerID(), epoch: try fields.brokerEpoch(),
            incarnation: IncarnationID(high: high, low: low),
            listeners: try fields.elements(4, BrokerListener.init(reading:)), rack: try fields.optionalText(5),
            features: try fields.elements(6) { fields throws(DecodeError) in
                FeatureRange(
                    name: try fields.text(1), levelMin: try fields.integer(2), levelMax: try fields.integer(3))
            },
            isFenced: fields.has(7), rpc: fields.has(8) ? try RPCEndpoint(reading: fields) : nil,
            directory: try fields.optionalIncarnation(10), isInControlledShutdown: fields.has(11),
            isDraining: fields.has(12), followsOrderlyStop: fields.has(13), store: try fields.optionalText(14),
            region: try fields.optionalText(15), storeRegion: try fields.optionalText(16))
        unfitness = try Unfitness(reading: fields)
    }
}

extension Unfitness {
    fileprivate func write(into fields: inout FieldWriter) {
        fields.text(17, reason.rawValue)
        fields.text(18, stage.rawValue)
    }

    fileprivate init?(reading fields: FieldReader) throws(DecodeError) {
        guard fields.has(17) else { return nil }
        self.init(try fields.word(17), try fields.word(18))
    }
}

extension RPCEndpoint {
    /// Fields 8 and 9 of a broker.
    fileprivate init(reading fields: FieldReader) throws(DecodeError) {
        self.init(host: try fields.text(8), port: try fields.port(9))
    }
}

extension BrokerListener {
    fileprivate init(reading fields: FieldReader) throws(DecodeError) {
        let port = try fields.port(3)
        let number: Int16 = try fields.integer(4)
        guard let byte = UInt8(exactly: number), let known = SecurityProtocol(rawValue: byte) else {
            throw fields.invalid(4, Int64(number))
        }
        self.init(name: try fields.text(1), host: try fields.text(2), port: port, securityProtocol: known)
    }
}
