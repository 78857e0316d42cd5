// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import Shard
import StorageEngine

/// A second link, to a topic that the source replaces with a longer one while the link is paused.
///
/// The mirror knows no topic id, as with an old Kafka. Only its last batch tells it that the history is another one, and
/// in some runs its retention has removed that batch.
final class ReplacedSource {
    private static let name = "replaced"
    private static let mirroredEnd = Offset(3)
    private static let dayMilliseconds: Int64 = 86_400_000

    let script: Script
    private unowned let scene: LinksScene
    private unowned let source: LinkedCluster
    private unowned let target: LinkedCluster
    private let caller: KafkaCaller
    private let partition = TopicPartition(topic: name, partition: PartitionIndex(0))

    private var progress: MirrorProgress? { target.id(of: partition).flatMap(target.progress) }
    /// Only in runs with a tier do the brokers check their retention every second.
    private var emptiesMirror: Bool { target.has(.tier) }

    init(in scene: LinksScene) {
        (self.scene, source, target) = (scene, scene.clusters[0], scene.clusters[1])
        script = Script(world: scene.world)
        caller = KafkaCaller(of: scene.newClient(), in: source)
        write("the first history", upTo: Self.mirroredEnd)
        startMirror()
        if emptiesMirror {
            script.step("awaits the mirror's retention") { [self] in
                target.leadingReplica(of: partition)?.startOffset == Self.mirroredEnd
            }
        }
        setLink(.paused)
        script.step("deletes the source", until: { [self] in source.id(of: partition) == nil }) { [self] in
            _ = source.submit(DeleteTopics([.name(Self.name)]))
        }
        write("another history", upTo: Self.mirroredEnd + 2)
        setLink(.active)
        script.step("awaits the divergence") { [self] in
            guard let progress else { return false }
            scene.world.check(
                progress.logEnd == Self.mirroredEnd, "a mirror follows one history", "it ends at \(progress.logEnd)")
            return progress.fault?.cause == .diverged
        }
        script.once("has diverged") { scene.world.tally.reach(.divergenceNoticed) }
    }

    private func topic(retentionMilliseconds: Int64 = -1) -> NewTopic {
        NewTopic(
            name: Self.name, partitionCount: 1, replicationFactor: 3,
            configs: [.init(name: "retention.ms", value: "\(retentionMilliseconds)")])
    }

    /// Creates the topic and fills it. The condition on each append keeps a repeated one from counting twice.
    private func write(_ value: String, upTo end: Offset) {
        script.step("creates the source", until: { [self] in source.id(of: partition) != nil }) { [self] in
            if source.hasAllBrokers { _ = source.submit(CreateTopics([topic()])) }
        }
        script.step("fills the source", until: { [self] in source.leadingReplica(of: partition)?.highWatermark == end })
        {
            [self] in
            guard let next = source.leadingReplica(of: partition)?.log.logEndOffset, next < end else { return }
            var builder = BatchBuilder()
            let timestamp = LinksScene.recordTime.advanced(byMilliseconds: -30 * Self.dayMilliseconds)
            builder.append(timestamp: timestamp, key: nil, value: SharedBytes(value))
            let request = ProduceRequest(builder.build(using: scene.compressor), to: partition, ifEndsAt: next)
            caller.call(request, version: 11, at: .leader(partition)) { [self] _ in caller.forget(.leader(partition)) }
        }
    }

    private func startMirror() {
        script.step("mirrors the source", until: { [self] in progress?.highWatermark == Self.mirroredEnd }) { [self] in
            if target.image.link(named: Self.name) == nil {
                _ = target.submit(AlterLink(Self.name, [.create(target.link(Self.name, topic: Self.name))]))
            } else if target.id(of: partition) == nil, target.hasAllBrokers {
                let mirror = topic(retentionMilliseconds: emptiesMirror ? Self.dayMilliseconds : -1)
                _ = target.submit(StartMirrors(link: Self.name, [NewMirror(mirror, of: Self.name, id: .zero)]))
            }
        }
    }

    private func setLink(_ state: Link.State) {
        let isKnown = { [self] in
            ([target.image] + target.running.flatMap(\.shards).map(\.image))
                .allSatisfy { $0.link(named: Self.name)?.state == state }
        }
        script.step("switches the link", until: isKnown) { [self] in
            _ = target.submit(AlterLink(Self.name, [.state(state)]))
        }
    }
}
