// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Groups
internal import KafkaProtocol
internal import Metadata
internal import Primitives

extension BrokerShard {
    /// A commit that the client has sent before is to be seen, also when it did not wait for the answer.
    func offsetFetch(_ request: KafkaProtocol.OffsetFetchRequest, _ context: RequestContext) {
        context.connection.whenInTurn(context.slot) { [self] in fetchOffsets(request, context) }
    }

    private func fetchOffsets(_ request: KafkaProtocol.OffsetFetchRequest, _ context: RequestContext) {
        var request = request
        request.groups = request.groups.uniqued(on: \.groupID)
        let refused = takeRefusedTopics(from: &request, context)
        let asked = groupRequests(of: request, version: context.version)
        let byGroup = Dictionary(uniqueKeysWithValues: asked.map { ($0.group, $0) })
        askGroups(
            asked.map(\.group), { groups in .fetchOffsets(groups.compactMap { byGroup[$0] }) },
            { reply in
                guard case .fetchOffsets(let found) = reply else {
                    preconditionFailure("a fetch of offsets was answered with \(reply)")
                }
                return found
            }
        ) { [self] found in
            guard context.version >= 8 else {
                var response = flatResponse(found[0], to: asked[0], context)
                response.topics += refused.topics
                return respond(response, to: context)
            }
            var response = groupedResponse(found, context)
            if context.version >= 10 { addUnknownTopics(of: request, to: &response) }
            for (place, group) in refused.groups.enumerated() { response.groups[place].topics += group.topics }
            respond(response, to: context)
        }
    }

    /// Takes out the topics that the client may not see.
    ///
    /// - Returns: The answer to them.
    private func takeRefusedTopics(
        from request: inout KafkaProtocol.OffsetFetchRequest, _ context: RequestContext
    ) -> OffsetFetchResponse {
        guard let gate = gate(for: context) else { return OffsetFetchResponse() }
        defer { gate.tell() }
        var refused = request
        let isRefused = request.topics?.map { gate.refusal(.describe, .topic, $0.name) != nil } ?? []
        request.topics = request.topics?.keeping(isRefused.map(!))
        refused.topics = refused.topics?.keeping(isRefused)
        for place in request.groups.indices {
            let topics = request.groups[place].topics
            let isRefused = topics?.map { gate.refusal(.describe, topic: $0.name, $0.topicID) != nil } ?? []
            request.groups[place].topics = topics?.keeping(isRefused.map(!))
            refused.groups[place].topics = topics?.keeping(isRefused)
        }
        return refused.refusal(.topicAuthorizationFailed, version: context.version)
    }

    /// Version 8 asks for several groups at once (KIP-709).
    private func groupRequests(
        of request: KafkaProtocol.OffsetFetchRequest, version: Int16
    ) -> [Groups.OffsetFetchRequest] {
        guard version >= 8 else {
            let partitions = request.topics.map { topics in
                topics.flatMap {
                    wanted($0.partitionIndexes, of: $0.name, image.topic(named: $0.name)?.id)
                }.uniqued(on: \.partition)
            }
            return [
                Groups.OffsetFetchRequest(
                    group: GroupID(request.groupID), partitions: partitions, requiresStable: request.requireStable)
            ]
        }
        return request.groups.map { group in
            let partitions = group.topics.map { topics in
                topics.flatMap { topic -> [Groups.OffsetFetchRequest.Partition] in
                    guard version >= 10 else {
                        return wanted(topic.partitionIndexes, of: topic.name, image.topic(named: topic.name)?.id)
                    }
                    // A topic id that is not known has no name that a commit could be found under.
                    guard let name = image.topic(topic.topicID)?.name else { return [] }
                    return wanted(topic.partitionIndexes, of: name, topic.topicID)
                }.uniqued(on: \.partition)
            }
            return Groups.OffsetFetchRequest(
                group: GroupID(group.groupID), partitions: partitions, requiresStable: request.requireStable)
        }
    }

    /// - Parameter id: Of the topic that has the name now, if one has: what was committed for an earlier one is not shown.
    private func wanted(
        _ indexes: [Int32], of topic: String, _ id: TopicID?
    ) -> [Groups.OffsetFetchRequest.Partition] {
        indexes.map {
            Groups.OffsetFetchRequest.Partition(
                TopicPartition(topic: topic, partition: PartitionIndex($0)), topicID: id ?? .zero)
        }
    }

    private func flatResponse(
        _ group: FetchedOffsets, to asked: Groups.OffsetFetchRequest, _ context: RequestContext
    ) -> OffsetFetchResponse {
        var response = OffsetFetchResponse()
        let code = (group.refusal?.kafkaCode ?? .none).rawValue
        var found = group.partitions
        if context.version >= 2 {
            response.errorCode = code
        } else if group.refusal != nil {
            // A refusal has no place but the partitions; without them it would say that nothing was committed.
            found = (asked.partitions ?? []).map { .init(partition: $0.partition, committed: nil) }
        }
        response.topics = byTopic(found, context).map { name, partitions in
            var topic = OffsetFetchResponse.OffsetFetchResponseTopic()
            topic.name = name
            topic.partitions = partitions.map {
                var partition = OffsetFetchResponse.OffsetFetchResponsePartition()
                partition.partitionIndex = $0.partition.partition.rawValue
                partition.committedOffset = $0.committed?.offset.rawValue ?? -1
                if context.version >= 5 {
                    partition.committedLeaderEpoch = $0.committed?.leaderEpoch.rawValue ?? -1
                }
                partition.metadata = $0.committed?.metadata ?? ""
                partition.errorCode = context.version < 2 ? code : $0.unstableCode
                return partition
            }
            return topic
        }
        return response
    }

    private func groupedResponse(_ found: [FetchedOffsets], _ context: RequestContext) -> OffsetFetchResponse {
        let version = context.version
        var response = OffsetFetchResponse()
        response.groups = found.map { group in
            var answer = OffsetFetchResponse.OffsetFetchResponseGroup()
            answer.groupID = group.group.rawValue
            answer.errorCode = (group.refusal?.kafkaCode ?? .none).rawValue
            answer.topics = byTopic(group.partitions, context).map { name, partitions in
                var topic = OffsetFetchResponse.OffsetFetchResponseTopics()
                topic.name = version >= 10 ? "" : name
                if version >= 10 { topic.topicID = image.topic(named: name)?.id ?? .zero }
                topic.partitions = partitions.map {
                    var partition = OffsetFetchResponse.OffsetFetchResponsePartitions()
                    partition.partitionIndex = $0.partition.partition.rawValue
                    partition.committedOffset = $0.committed?.offset.rawValue ?? -1
                    partition.committedLeaderEpoch = $0.committed?.leaderEpoch.rawValue ?? -1
                    partition.metadata = $0.committed?.metadata ?? ""
                    partition.errorCode = $0.unstableCode
                    return partition
                }
                return topic
            }
            return answer
        }
        return response
    }

    /// Says of each topic id that names no topic that it does not.
    private func addUnknownTopics(
        of request: KafkaProtocol.OffsetFetchRequest, to response: inout OffsetFetchResponse
    ) {
        for (place, group) in request.groups.enumerated() {
            for topic in group.topics ?? [] where image.topic(topic.topicID) == nil {
                var answer = OffsetFetchResponse.OffsetFetchResponseTopics()
                answer.topicID = topic.topicID
                answer.partitions = topic.partitionIndexes.map {
                    var partition = OffsetFetchResponse.OffsetFetchResponsePartitions()
                    partition.partitionIndex = $0
                    partition.committedOffset = -1
                    partition.errorCode = ErrorCode.unknownTopicID.rawValue
                    return partition
                }
                response.groups[place].topics.append(answer)
            }
        }
    }

    /// Whether another topic has the name now, as after a deletion while nobody coordinated the group.
    private func isOutdated(_ partition: FetchedOffsets.Partition) -> Bool {
        guard let id = partition.committed?.topicID, id != .zero,
            let topic = image.topic(named: partition.partition.topic)
        else { return false }
        return topic.id != id
    }

    /// Runs of partitions of one topic, in the order given. A client that asks for all is not told of what is outdated, nor of
    /// topics that it may not see.
    private func byTopic(
        _ partitions: [FetchedOffsets.Partition], _ context: RequestContext
    ) -> [(String, [FetchedOffsets.Partition])] {
        var topics: [(String, [FetchedOffsets.Partition])] = []
        for partition in partitions where !isOutdated(partition) {
            if topics.last?.0 == partition.partition.topic {
                topics[topics.count - 1].1.append(partition)
            } else if allows(context.connection.client, .describe, .topic, partition.partition.topic) {
                topics.append((partition.partition.topic, [partition]))
            }
        }
        return topics
    }
}

extension FetchedOffsets.Partition {
    fileprivate var unstableCode: Int16 { (isUnstable ? ErrorCode.unstableOffsetCommit : .none).rawValue }
}
