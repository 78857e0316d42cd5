// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Governance
internal import PersistentCollections
internal import Primitives

extension MetadataImage {
    /// Applies one record: the only way to change an image.
    ///
    /// - Throws: when the record does not follow from the image; the image is then as before.
    /// - Complexity: O(log n), for `topicRemoved` also O(partitions of the topic).
    public mutating func replay(_ record: MetadataRecord) throws(ReplayError) {
        switch record {
        case .topicCreated(let topic): try create(topic)
        case .partitionCreated(let partition): try create(partition)
        case .partitionChanged(let change): try catalog.apply(change, updating: &replicaIndex)
        case .topicRemoved(let id): try remove(id)
        case .configSet(let resource, let name, let value):
            indexConfig(name, of: resource, value)
            configs[resource, default: [:]][name] = value
            endDeclaration(of: name, in: resource)
        case .configRemoved(let resource, let name):
            removeConfig(name, of: resource)
            endDeclaration(of: name, in: resource)
        case .producerIDsAllocated(let block): try allocate(block)
        case .featureLevelSet(let name, let level): featureLevels[name] = level == 0 ? nil : level
        case .brokerRegistered(let broker): brokersByID[broker.id] = broker
        case .brokerFencingChanged(let id, let epoch, let isFenced):
            try checkBroker(id, epoch)
            brokersByID[id]?.isFenced = isFenced
        case .brokerUnregistered(let id, let epoch):
            try checkBroker(id, epoch)
            brokersByID[id] = nil
        case .brokerShutdownStarted(let id, let epoch):
            try checkBroker(id, epoch)
            brokersByID[id]?.isInControlledShutdown = true
        case .brokerDrainingChanged(let id, let epoch, let isDraining):
            try checkBroker(id, epoch)
            brokersByID[id]?.isDraining = isDraining
        case .brokerFitnessChanged(let id, let epoch, let unfitness):
            try checkBroker(id, epoch)
            brokersByID[id]?.unfitness = unfitness
        case .lossRecorded(let manifest): try note(manifest)
        case .clientQuotaChanged(let entity, let key, let limit): setQuota(key, of: entity, limit)
        case .security(let record): security.replay(record)
        case .policySet(let policy):
            policies = (policies.filter { $0.name != policy.name } + [policy]).sorted { $0.name < $1.name }
        case .policyRemoved(let name): policies.removeAll { $0.name == name }
        case .tierSet(let folder, let state): tierCatalog.set(state, of: folder)
        case .tierCommitted(let folder, let index, let pointer):
            guard tier(inFolder: folder) != nil else { throw .tierUnknown(folder: folder) }
            tierCatalog.byFolder[folder]?.pointersByIndex[index] = pointer
        case .tierRemoved(let folder): tierCatalog.remove(folder)
        case .storeOwnershipSet(let ownership): tierCatalog.ownership = ownership
        case .link(let record):
            let name = record.topic.flatMap { topic($0)?.name }
            if let id = record.topic, name == nil, !record.outlivesTopic { throw .topicUnknown(id) }
            linkCatalog.replay(record, ofTopicNamed: name)
        case .erasure(let record): erasureCatalog.replay(record)
        case .restoreSet(let new): restore = new
        case .lifeSet(let new): life = new
        case .historySet(let new): return history = new
        }
        history.countRecord()
    }

    private mutating func create(_ record: TopicRecord) throws(ReplayError) {
        try catalog.create(record)
        if let key = TopicName.collisionKey(of: record.name) { namesByCollisionKey[key] = record.name }
        capitalizedNames.insert(record.name)
        sortedTopicNames.set(record.name, isMember: true)
        copyIndex.note(topic: record.name, exists: true)
    }

    private mutating func create(_ record: PartitionRecord) throws(ReplayError) {
        try catalog.create(record, updating: &replicaIndex)
        if let name = catalog.topic(record.id.topic)?.name { countPartitions(1, of: name) }
    }

    private mutating func countPartitions(_ added: Int, of topic: String) {
        partitionCount += added
        guard let tenant = TopicNamespace.tenant(of: topic) else { return }
        let count = partitionCount(ofTenant: tenant) + added
        partitionCountsByTenant[tenant] = count == 0 ? nil : count
    }

    private mutating func note(_ manifest: LossManifest) throws(ReplayError) {
        guard partition(manifest.partition) != nil else { throw .partitionUnknown(manifest.partition) }
        let topic = manifest.partition.topic
        let known = lossesByTopic[topic]?.firstIndex {
            $0.partition == manifest.partition && $0.leaderEpoch == manifest.leaderEpoch
        }
        // Modifies the array in place, because an election for all partitions adds one manifest for each.
        if let known {
            lossesByTopic[topic]?[known] = manifest
        } else {
            lossesByTopic[topic, default: []].append(manifest)
        }
    }

    private mutating func remove(_ id: TopicID) throws(ReplayError) {
        let topic = try catalog.remove(id, updating: &replicaIndex)
        for name in CopyIndex.settingNames { indexConfig(name, of: .topic(topic.name), nil) }
        copyIndex.note(topic: topic.name, exists: false)
        configs[.topic(topic.name)] = nil
        configs[.declarations(ofTopic: topic.name)] = nil
        if let key = TopicName.collisionKey(of: topic.name) { namesByCollisionKey[key] = nil }
        capitalizedNames.remove(topic.name)
        sortedTopicNames.set(topic.name, isMember: false)
        security.removeEntries(boundTo: id, named: topic.name)
        lossesByTopic[id] = nil
        linkCatalog.remove(topic: id)
        countPartitions(-topic.partitions.count, of: topic.name)
    }

    /// Comes before the setting changes.
    private mutating func indexConfig(_ name: String, of resource: ConfigResource, _ value: String?) {
        guard case .topic(let topic) = resource, CopyIndex.settingNames.contains(name) else { return }
        copyIndex.note(name, of: topic, from: configValue(name, of: resource), to: value)
    }

    private mutating func removeConfig(_ name: String, of resource: ConfigResource) {
        indexConfig(name, of: resource, nil)
        guard var entries = configs[resource] else { return }
        entries[name] = nil
        configs[resource] = entries.isEmpty ? nil : entries
    }

    /// A declaration is about one value. If a Kafka client has written the new one, a new declaration follows.
    private mutating func endDeclaration(of name: String, in resource: ConfigResource) {
        if case .topic(let topic) = resource { removeConfig(name, of: .declarations(ofTopic: topic)) }
    }

    private mutating func setQuota(_ key: QuotaKey, of entity: QuotaEntity, _ limit: Double?) {
        var limits = quotasByEntity[entity] ?? [:]
        limits[key] = limit
        quotasByEntity[entity] = limits.isEmpty ? nil : limits
    }

    private mutating func allocate(_ block: ProducerIDsRecord) throws(ReplayError) {
        guard block.next > producerIDs.next else {
            throw .producerIDsReused(next: block.next, known: producerIDs.next)
        }
        producerIDs = block
    }

    private func checkBroker(_ id: NodeID, _ epoch: BrokerEpoch) throws(ReplayError) {
        guard brokersByID[id]?.epoch == epoch else { throw .brokerUnknown(id, epoch) }
    }
}
