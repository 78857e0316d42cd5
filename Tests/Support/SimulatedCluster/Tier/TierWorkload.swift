// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import RecordBatch
import Shard
import StorageEngine
import Tiering

/// Tiers the topics of the scene `brokers` with tiny pieces and local limits, and switches their tiers on and off.
final class TierWorkload {
    static let location = "simulated"
    static let isOn = "remote.storage.enable"

    private unowned let scene: BrokersScene
    let store: SimulatedStore
    private let audit: TierAudit
    private let archive: Archive
    private let settings: [NewTopic.Config]
    /// Whether the tier of the producers' topic is ever switched off.
    private let switchesOff: Bool
    /// The largest end that was committed of each partition.
    private var ends: [PartitionID: Offset] = [:]
    private var localStarts: [PartitionID: Offset] = [:]

    private var world: World { scene.world }

    init(scene: BrokersScene) {
        let world = scene.world
        self.scene = scene
        store = SimulatedStore(world: world)
        audit = TierAudit(world: world, store: store)
        archive = Archive(scene: scene)
        // Brokers wait by the wall clock for the late uploads of a tier that was switched off.
        switchesOff = world.streams.store.chance(2, in: 3) && !world.options.faults.contains(.wallClockJump)
        settings = Self.drawSettings(in: world)
    }

    /// A topic's settings for its tier, without the switch.
    static func drawSettings(in world: World) -> [NewTopic.Config] {
        [
            world.streams.store.pick([
                .init(name: "local.retention.bytes", value: "1"), .init(name: "local.retention.bytes", value: "8000"),
                .init(name: "local.retention.ms", value: "1000"),
            ]),
            .init(name: "myelin.tier.piece.bytes", value: world.streams.store.pick(["1024", "4096", "32768"])),
            .init(name: "myelin.tier.upload.interval.ms", value: world.streams.store.pick(["500", "2000"])),
            .init(name: "file.delete.delay.ms", value: world.streams.store.pick(["0", "500", "2000"])),
            .init(name: "remote.log.delete.on.disable", value: "true"),
        ]
    }

    /// Brokers look for work often, and segments roll, so that there is something to free.
    static let flags = [
        "remote.log.manager.task.interval.ms": "400", "log.retention.check.interval.ms": "1000", "log.roll.ms": "2000",
        "myelin.store.request.timeout.ms": "10000", "myelin.store.lease.ms": "3000",
        "myelin.tier.commit.pace.ms": "1000",
    ]

    /// `topics` with the tier's settings, after the archive. One in three gets its tier later.
    func tiering(_ topics: [NewTopic]) -> [NewTopic] {
        ([archive.topic] + topics).map { topic in
            guard topic.name != QueueWorkload.letters.topic else { return topic }
            var topic = topic
            topic.configs += settings + [.init(name: Self.isOn, value: "\(world.streams.store.chance(2, in: 3))")]
            return topic
        }
    }

    func begin() {
        archive.begin()
        switchTiers()
    }

    /// In the end every tier is on.
    private func switchTiers() {
        world.after(world.streams.store.span(.seconds(1), .seconds(world.isDisturbed ? 8 : 2))) { [weak self] in
            guard let self else { return }
            for topic in topics {
                let isTiered = scene.image.tier(of: topic.id) != nil
                let mayEnd = switchesOff && world.isDisturbed && topic.name == BrokersScene.topic
                guard !isTiered || mayEnd && world.streams.store.chance(1, in: 3) else { continue }
                let change = AlterConfigs.Change(.set, name: Self.isOn, value: "\(!isTiered)")
                _ = scene.submit(AlterConfigs([(ConfigTarget(.topic, name: topic.name), [change])]))
            }
            switchTiers()
        }
    }

    private var topics: [TopicImage] {
        [BrokersScene.topic, TransactionWorkload.topic, Archive.name].compactMap(scene.image.topic(named:))
    }

    // MARK: Checks

    /// Call this before the scene takes `image` over.
    func published(_ image: MetadataImage) {
        for topic in topics {
            if image.tier(of: topic.id)?.folder != scene.image.tier(of: topic.id)?.folder {
                world.note("switches", nil, image.tier(of: topic.id) == nil ? 0 : 1)
                world.tally.reach(.tierSwitched)
            }
            for id in topic.partitionIDs { published(image.tierPointer(of: id), of: id, in: topic.name) }
        }
        archive.published(image)
        audit.published(image) { folder, batch in
            if folder.name == BrokersScene.topic { scene.history(of: folder.index).read(batch, by: "the tier") }
            if folder.name == Archive.name { archive.tiered(batch) }
        }
    }

    private func published(_ pointer: TierPointer?, of id: PartitionID, in topic: String) {
        if let pointer { ends[id] = max(ends[id, default: .zero], pointer.end) }
        guard topic == BrokersScene.topic, let end = ends[id] else { return }
        // Switching a tier off deletes what the brokers have freed.
        guard let pointer else { return scene.history(of: id.index).willTrim(below: end) }
        scene.history(of: id.index).tiers(pointer.start..<pointer.end)
    }

    /// Call this after every round of the partition's shard.
    func observe(_ partition: Partition, at node: NodeAddress) {
        let (id, start) = (partition.id, partition.log.logStartOffset)
        guard start > localStarts[id, default: .zero] else { return }
        localStarts[id] = start
        let deletable =
            switch partition.topic {
            case BrokersScene.topic: scene.history(of: id.index).deletableEnd
            case TransactionWorkload.topic: Offset.zero
            case Archive.name: archive.deletableEnd
            default: start
            }
        guard start > deletable else { return }
        world.tally.reach(.localLogFreed)
        world.check(
            start <= ends[id, default: .zero], "only what the tier has is freed",
            "\(node) has \(partition.topic)-\(id.index) from \(start), and the tier ends at \(ends[id, default: .zero])"
        )
    }

    /// What the brokers have yet to upload or to delete.
    var missing: String? {
        for topic in topics {
            for id in topic.partitionIDs {
                let leader = scene.leadingReplica(of: TopicPartition(topic: topic.name, partition: id.index))
                guard let log = leader?.log, scene.image.tier(of: topic.id) != nil else {
                    return "\(topic.name)-\(id.index) has no leader or no tier"
                }
                let end = scene.image.tierPointer(of: id)?.end ?? log.logStartOffset
                guard end == log.writtenOffset else {
                    return "the tier of \(topic.name)-\(id.index) ends at \(end), not \(log.writtenOffset)"
                }
            }
        }
        return scene.image.hasRetiredTiers
            ? "a tier that was switched off is still there" : archive.missing ?? audit.garbage
    }

    var garbageExamples: [String] { audit.garbageExamples }

    func checkHistory() { archive.checkHistory() }
}
