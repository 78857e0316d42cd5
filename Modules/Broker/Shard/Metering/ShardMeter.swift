// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
package import Groups
internal import Metadata
internal import Metering
package import Primitives
internal import Replication
internal import StorageEngine

/// Counts what the clients of one shard write, read and store. It exists while the cluster has the topic `__usage`.
///
/// - SeeAlso: docs/contributing/decisions/0028-usage.md
package final class ShardMeter {
    private unowned let shard: BrokerShard
    /// Present on `controllerShard` only.
    let reporter: UsageReporter?
    package private(set) lazy var recounter = Recounter(shard: shard)
    package let transfers: ShardTransfers
    private var reads = ReadMeter()
    /// Spares all but the first partition of a topic in a response the lookup.
    private var lastRead: (id: TopicID, name: String)?
    /// Facts that were complete before the next report: of ended leaderships, and of recounts.
    private var facts = FactSheet()
    private var hasAskedForReport = false

    init(shard: BrokerShard) {
        self.shard = shard
        transfers = ShardTransfers(shard: shard)
        reporter = shard.index == BrokerShard.controllerShard ? UsageReporter(shard: shard) : nil
    }

    // MARK: Writes

    /// Begins to count a partition that this broker leads.
    func beginCounting(_ partition: Partition, isFirst: Bool = false) {
        guard MeteredTopic.isMetered(partition.topic) else { return }
        partition.traffic.usage = self
        partition.traffic.meter = WriteMeter(
            partition: partition.id.index, leaderEpoch: partition.leaderEpoch, from: partition.log.writtenOffset,
            isFirst: isFirst, at: shard.now)
        // The first fact reveals what the previous leader did not report.
        reportSoon()
    }

    func endCounting(_ partition: Partition) {
        guard partition.traffic.meter != nil else { return }
        sample(partition, isLast: true)
        partition.traffic.endMetering()
        reportSoon()
    }

    /// Ends the present fact if the new settings change how its bytes are replicated.
    func prepare(_ partition: Partition, for settings: PartitionSettings) {
        guard settings.replicatesThroughStore != partition.settings.replicatesThroughStore else { return }
        sample(partition, isLast: false)
    }

    private func sample(_ partition: Partition, isLast: Bool) {
        let sample = WriteMeter.Sample(
            highWatermark: partition.highWatermark, byteCount: partition.byteCount,
            tieredByteCount: partition.tier.pointer?.byteCount ?? 0,
            followers: Followers(of: partition, on: shard), now: shard.now)
        if let fact = partition.traffic.meter?.takeFact(sample, isLast: isLast) { add(fact, of: partition) }
    }

    func add(_ fact: WriteFact, of partition: Partition) {
        facts[MeteredTopic(partition.topic, partition.id.topic)].writes.append(fact)
    }

    // MARK: Reads

    package func sent(
        _ offsets: Range<Offset>, byteCount: Int, of partition: PartitionID, to consumer: ClientIdentity,
        _ crossing: RackCrossing
    ) {
        guard let topic = meteredName(of: partition.topic) else { return }
        // A portal or a lake worker is not one of the topic's consumers, but reads on the owner's behalf.
        guard consumer.node == nil else { return transfers.sent(byteCount, of: partition.topic, to: "", crossing) }
        transfers.sent(byteCount, of: partition.topic, to: consumer.principal.name, crossing)
        reads.sent(offsets, byteCount: byteCount, of: partition, topic: topic, to: consumer.principal.name)
    }

    private func meteredName(of id: TopicID) -> String? {
        if let lastRead, lastRead.id == id { return lastRead.name }
        guard let name = shard.image.catalog.topic(id)?.name, MeteredTopic.isMetered(name) else { return nil }
        lastRead = (id, name)
        return name
    }

    package func committed(_ commit: Groups.OffsetCommitRequest, by consumer: ClientIdentity) {
        for name in Set(commit.partitions.map(\.partition.topic)) where MeteredTopic.isMetered(name) {
            guard let id = shard.image.catalog.topic(named: name)?.id else { continue }
            reads.committed(
                to: MeteredTopic(name, id), group: commit.group.rawValue, by: consumer.principal.name)
        }
    }

    /// Ties a member's user to its share group, as a commit does for a consumer group.
    package func acknowledged(in topic: TopicID, as group: String, by member: ClientIdentity) {
        guard let name = shard.image.catalog.topic(topic)?.name, MeteredTopic.isMetered(name) else { return }
        reads.committed(to: MeteredTopic(name, topic), group: group, by: member.principal.name)
    }

    // MARK: Reports

    /// Asks for a report before the interval is over, because something happened that a crash should not take along.
    func reportSoon() {
        guard !hasAskedForReport else { return }
        hasAskedForReport = true
        shard.ask(BrokerShard.controllerShard, { shard, done in done(shard.usage?.reporter?.reportSoon() ?? ()) }) {}
    }

    /// Replies with everything that was counted since the last reply.
    ///
    /// - Parameter isLast: Whether the broker is stopping.
    func takeFacts(isLast: Bool, reply: @escaping (FactSheet) -> Void) {
        shard.walk(shard.partitions.values) { [self] partition in
            guard partition.traffic.meter != nil else { return }
            if isLast { endCounting(partition) } else { sample(partition, isLast: false) }
        } then: { [self] in
            reply(takeSampledFacts())
        }
    }

    private func takeSampledFacts() -> FactSheet {
        reads.drain(into: &facts)
        transfers.drain(into: &facts)
        defer { (facts, hasAskedForReport) = (FactSheet(), false) }
        return facts
    }

    /// Sends the last report of this run, or saves it for the next run. Runs on `controllerShard`.
    package func end(then done: @escaping () -> Void) {
        if let reporter { reporter.end(then: done) } else { done() }
    }
}

extension Followers {
    /// Where the followers of a partition are that this broker leads.
    init(of partition: Partition, on shard: BrokerShard) {
        let followers = partition.leadership?.replica.assignment.replicas.filter { $0 != shard.node.id } ?? []
        let remoteCount = followers.count { shard.image.broker($0)?.rack != shard.node.rack }
        // `ShardTransfers` counts which way each batch of such a topic has taken.
        let isCountedApart = partition.settings.replicatesThroughStore
        self.init(count: Int64(followers.count), crossRackCount: isCountedApart ? 0 : Int64(remoteCount))
    }
}
