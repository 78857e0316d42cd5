// SPDX-License-Identifier: Apache-2.0

internal import Metadata
public import Primitives
internal import Settings

extension InternalTopic {
    /// The topic as the settings define it, with no more replicas than there are brokers.
    package func definition(on state: ControllerState) -> NewTopic {
        switch self {
        case .audit:
            // One partition keeps the events in order. They are retained for a year by default.
            definition(
                on: state, partitions: 1, replicationFactor: .offsetsTopicReplicationFactor,
                segmentBytes: .offsetsTopicSegmentBytes, cleanup: Self.retention(days: 365))
        case .usage:
            // One partition gives every portal the same order. A month that is not yet closed can be read again whole.
            definition(
                on: state, partitions: 1, replicationFactor: .offsetsTopicReplicationFactor,
                segmentBytes: .offsetsTopicSegmentBytes, cleanup: Self.retention(days: 45))
        case .consumerOffsets:
            definition(
                on: state, partitions: state.settings[.offsetsTopicPartitions],
                replicationFactor: .offsetsTopicReplicationFactor, segmentBytes: .offsetsTopicSegmentBytes)
        case .lossManifest, .portal, .schemas:
            // One partition is enough for the few records, and keeps them in order.
            definition(
                on: state, partitions: 1, replicationFactor: .offsetsTopicReplicationFactor,
                segmentBytes: .offsetsTopicSegmentBytes)
        case .transactionState:
            definition(
                on: state, partitions: state.settings[.transactionTopicPartitions],
                replicationFactor: .transactionTopicReplicationFactor, segmentBytes: .transactionTopicSegmentBytes)
        }
    }

    private static func retention(days: Int) -> [NewTopic.Config] {
        [
            .init(name: "cleanup.policy", value: "delete"), .init(name: "retention.bytes", value: "-1"),
            .init(name: "retention.ms", value: String(days * 86_400_000)),
        ]
    }

    private func definition(
        on state: ControllerState, partitions: Int, replicationFactor: BrokerKey<Int>,
        segmentBytes: BrokerKey<Int>,
        cleanup: [NewTopic.Config] = [.init(name: "cleanup.policy", value: "compact")]
    ) -> NewTopic {
        let brokerCount = max(1, state.image.placementCandidates().count)
        return NewTopic(
            name: name, partitionCount: Int32(partitions),
            replicationFactor: Int16(min(state.settings[replicationFactor], brokerCount)),
            configs: cleanup + [
                // The broker's batches are stored as it wrote them, whatever the default of other topics.
                .init(name: "compression.type", value: "producer"),
                .init(name: "segment.bytes", value: String(state.settings[segmentBytes])),
            ])
    }
}

/// Creates an internal topic unless it exists. A broker submits this when it first needs the topic.
public struct EnsureInternalTopic: ControllerCommand {
    public static var name: String { "EnsureInternalTopic" }

    public var topic: InternalTopic

    public init(_ topic: InternalTopic) { self.topic = topic }

    /// The topic's id, new or known.
    public typealias Outcome = Result<TopicID, CreateTopicRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        if let known = state.image.topic(named: topic.name) { return Decision(.success(known.id)) }
        var plan = TopicPlan(state)
        do throws(CreateTopicRefusal) {
            let created = try plan.add(topic.definition(on: state), using: &entropy)
            return Decision(.success(created.id), records: plan.records)
        } catch {
            return Decision(.failure(error))
        }
    }
}

/// Adds replicas to internal topics as brokers join, up to the configured replication factor. It never removes any.
///
/// In a cluster that began with one broker, the internal topics thus reach three replicas automatically.
public struct RaiseInternalReplication: ControllerCommand {
    public static var name: String { "RaiseInternalReplication" }

    /// The maximum number of reassignments that one command starts.
    public var changeCountMax: Int

    public init(changeCountMax: Int = 100) { self.changeCountMax = changeCountMax }

    /// The number of reassignments started.
    public typealias Outcome = Int

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        for topic in InternalTopic.allCases {
            guard let known = state.image.topic(named: topic.name) else { continue }
            let wanted = Int(topic.definition(on: state).replicationFactor)
            for (position, partition) in known.partitions.enumerated() {
                guard draft.records.count < changeCountMax else { break }
                guard partition.targetReplicas.count < wanted, !partition.isReassigning, partition.leader != .none
                else {
                    continue
                }
                let target = draft.image.extended(partition.replicas, to: wanted)
                let id = PartitionID(topic: known.id, index: PartitionIndex(Int32(position)))
                if target.count > partition.replicas.count { draft.change(id) { $0.reassign(to: target) } }
            }
        }
        return Decision(draft.records.count, draft)
    }
}

extension MetadataImage {
    /// Appends brokers to `replicas` up to `count`, preferring unused racks and then the brokers with fewest replicas.
    fileprivate func extended(_ replicas: [NodeID], to count: Int) -> [NodeID] {
        var replicas = replicas
        while replicas.count < count {
            let racks = Set(replicas.map { broker($0)?.rack ?? "" })
            let candidates = placementCandidates().filter { !replicas.contains($0.id) }
            let chosen = candidates.min { one, other in
                let (oneShares, otherShares) = (racks.contains(one.rack ?? ""), racks.contains(other.rack ?? ""))
                guard oneShares == otherShares else { return otherShares }
                return (one.replicaCount, one.id) < (other.replicaCount, other.id)
            }
            guard let chosen else { break }
            replicas.append(chosen.id)
        }
        return replicas
    }
}
