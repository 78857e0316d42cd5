// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
internal import Primitives

// The consumer protocol (KIP-848), in which one request joins, stays and leaves.
extension Membership {
    /// Sends the member's whole state, so that the coordinator answers with the whole assignment. A lost answer then
    /// needs no special care.
    ///
    /// - Parameter epoch: The member's epoch; 0 to join, which gives up all partitions, and -1 to leave.
    func heartbeat(epoch: Int32, through cluster: Cluster) async throws(ClientError) -> Joined {
        var request = ConsumerGroupHeartbeatRequest()
        request.groupID = group
        request.memberID = chosenID
        request.memberEpoch = epoch
        if epoch >= 0 {
            request.rackID = settings.rack.isEmpty ? nil : settings.rack
            request.rebalanceTimeoutMs = settings.pollMillisecondsMax
            request.subscribedTopicNames = topics.sorted()
            request.topicPartitions = epoch == 0 ? [] : claimedPartitions
        }
        let response = try await cluster.session(with: .groupCoordinator(group), lane).call(
            request, newest: 1, withinMilliseconds: min(settings.requestMilliseconds, 10_000))
        guard response.errorCode == 0 else {
            throw ClientError(code: response.errorCode, "group \(group)", detail: response.errorMessage)
        }
        var joined = Joined(memberID: chosenID, generation: response.memberEpoch)
        joined.heartbeatMilliseconds = Int64(max(1, response.heartbeatIntervalMs))
        guard let assigned = response.assignment?.topicPartitions else { return joined }
        let names = await names(of: assigned.map(\.topicID), through: cluster)
        var target: Set<Reconciliation.Partition> = []
        for topic in assigned {
            // A topic that the asked broker does not know yet is left for the next heartbeat.
            guard let name = names[topic.topicID] else { continue }
            for index in topic.partitions {
                let place = TopicPartition(topic: name, partition: PartitionIndex(index))
                target.insert(Reconciliation.Partition(topicID: topic.topicID, place: place))
            }
        }
        joined.target = target
        return joined
    }

    private var claimedPartitions: [ConsumerGroupHeartbeatRequest.TopicPartitions] {
        Dictionary(grouping: reconciliation.claimed, by: \.topicID).map { id, partitions in
            var entry = ConsumerGroupHeartbeatRequest.TopicPartitions()
            entry.topicID = id
            entry.partitions = partitions.map(\.place.partition.rawValue).sorted()
            return entry
        }
    }

    /// The names of topics by their ids, without those that cannot be found now.
    private func names(of ids: [TopicID], through cluster: Cluster) async -> [TopicID: String] {
        var names: [TopicID: String] = [:]
        for partition in reconciliation.claimed { names[partition.topicID] = partition.place.topic }
        guard ids.contains(where: { names[$0] == nil }) else { return names }
        for topic in topics {
            await cluster.forget(topic)
            // A failure here must not lose the epoch that the heartbeat has brought.
            if let id = try? await cluster.topic(topic).id { names[id] = topic }
        }
        return names
    }
}
