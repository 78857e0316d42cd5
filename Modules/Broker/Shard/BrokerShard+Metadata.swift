// SPDX-License-Identifier: Apache-2.0

package import ClusterControl
internal import ClusterSecurity
package import ControllerNode
internal import Groups
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import StorageEngine

extension BrokerShard {
    /// The index of the shard that talks to the controller, and runs it in a standalone node.
    package static let controllerShard = 0

    /// Whether the metadata has this incarnation of the broker. Until then it describes the previous one, which may
    /// have had records that this one lost. Leading in the old epoch would give that epoch two histories.
    var isRegistered: Bool { image.broker(node.id)?.incarnation == node.incarnation }

    /// Whether this shard's metadata shows this incarnation of the broker as registered and not fenced.
    var isMember: Bool { isRegistered && image.broker(node.id)?.isFenced == false }

    /// Submits a command to the controller. The reply comes once every shard has applied the resulting metadata.
    package func command<Command: ControllerCommand>(
        _ command: Command, then continuation: @escaping (Result<Command.Outcome, SubmitRefusal>) -> Void
    ) {
        ask(
            Self.controllerShard,
            { shard, reply in
                guard let port = shard.duties?.controllerPort else { return reply(.failure(.unavailable(nil))) }
                port.submit(command) { result in shard.whenAllHaveApplied { reply(result) } }
            }, then: continuation)
    }

    /// Calls `done` once every shard has applied the publications so far. Runs on the controller's shard, so that the
    /// publications are ahead of this question in each mailbox.
    func whenAllHaveApplied(_ done: @escaping () -> Void) {
        askAll({ shard, reply in shard.updates.whenApplied { reply(()) } }) { (_: [Void]) in done() }
    }

    /// Replies once every shard has all metadata that the controller had committed at the time of the call.
    package func catchUpWithController(then continuation: @escaping (Result<Void, SubmitRefusal>) -> Void) {
        // This command changes nothing, and the controllers of every release with tiered storage know it.
        command(RemoveTiers(.forget, [])) { continuation($0.map { _ in }) }
    }

    /// Sends a publication of the controller to all shards. Runs on the controller's shard.
    package func distribute(_ publication: MetadataPublication) {
        duties?.journal.note(publication.delta, upTo: publication.nextOffset)
        duties?.metadataTerm = publication.term
        askAll({ shard, reply in
            shard.apply(publication)
            shard.updates.whenApplied { reply(()) }
        }) { [self] (_: [Void]) in
            duties?.appliedOffset = publication.nextOffset
            duties?.witness?.noteMetadata()
            if publication.delta.brokers.contains(where: isDeparting) { duties?.membership?.acknowledgeDeparture() }
            duties?.followStore(publication.delta, on: self)
            if image.hasOpenErasures { duties?.erasuresAreOpen?() }
            duties?.metadataPublished?(image)
        }
    }

    private func isDeparting(_ other: NodeID) -> Bool {
        guard other != node.id, let broker = image.broker(other) else { return false }
        return broker.isInControlledShutdown && !broker.isFenced
    }

    /// Takes newly published metadata. The rules for clients apply at once, and the partitions follow in slices.
    private func apply(_ publication: MetadataPublication) {
        let (wasRegistered, topicsBefore) = (isRegistered, image.catalog)
        replicas.noteHistory(publication.image.history, endingAt: publication.nextOffset, after: image.history)
        image = publication.image
        shardMap.follow(image)
        imageOffset = publication.nextOffset
        configs = EffectiveConfigs(settings: node.settings, image: image, node: node.id)
        brokerEpoch = image.broker(node.id)?.epoch ?? brokerEpoch
        if isRegistered, !wasRegistered, !replicas.followsOrderlyStop {
            // The data folder is from an earlier run, and the other replicas have moved on since.
            for partition in partitions.values { partition.recovery.mustAskPeers = true }
        }
        // Retention by age has waited for the registration.
        if isRegistered, !wasRegistered, directory == .full { maintenance.maintainSoon(partitions.keys) }
        if image.isRestoring { producerIDs.discardUnused() }
        followUsageTopic()
        masking.follow(publication.delta)
        if !publication.delta.losses.isEmpty { lossReports.becomeDue() }
        follow(
            ClientRuleChanges(
                hasQuotas: !publication.delta.quotas.isEmpty, hasSecurity: publication.delta.hasOtherSecurity,
                hasMetricsSubscriptions: publication.delta.configs.contains(where: \.isOfClientMetrics)))
        groups.follow(publication.delta)
        if isFaulty != image.isFaulty(node.id) {
            isFaulty.toggle()
            walk(partitions.values) { $0.wakeWatchers() }
        }
        updates.follow(publication.delta, from: topicsBefore, wasRegistered: wasRegistered)
        if !publication.delta.removedTopics.isEmpty { queues.forgetDeletedTopics() }
        replicator.changed(publication.delta.brokers)
        tierWriter.follow(publication.delta)
        mirrors.follow(publication.delta)
    }

    /// Puts the rules for clients in the current image into effect.
    func follow(_ changes: ClientRuleChanges) {
        if changes.hasSecurity { followAccessRules() }
        if changes.hasQuotas { quotaRounds.limitTenants() }
        erasureHold.follow(on: self)
        let erased = erasureFilter.follow(image, node.registry)
        if !erased.isEmpty { tierReader.forget(erased) }
        frontEnd?.metadataChanged(changes)
    }

    /// This shard's partitions of the topics, by topic name and index.
    ///
    /// - Complexity: O(partitions of those topics).
    package func partitions(ofTopics names: Set<String>) -> [Partition] {
        names.sorted().compactMap(image.topic(named:)).flatMap { topic in
            topic.partitions.indices.compactMap {
                partitions[PartitionID(topic: topic.id, index: PartitionIndex(Int32($0)))]
            }
        }
    }

    /// Begins or ends counting when `__usage` was created or deleted.
    private func followUsageTopic() {
        let exists = image.catalog.topic(named: InternalTopic.usage.name) != nil
        guard exists != (usage != nil) else { return }
        if exists {
            usage = ShardMeter(shard: self)
            for partition in partitions.values where partition.isLeader {
                usage?.beginCounting(partition, isFirst: true)
            }
        } else {
            for partition in partitions.values { partition.traffic.endMetering() }
            usage = nil
        }
    }
}

extension ConfigResource {
    fileprivate var isOfClientMetrics: Bool {
        if case .clientMetrics = self { return true }
        return false
    }
}
