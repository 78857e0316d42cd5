// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Groups
internal import KafkaAdminProtocol
internal import KafkaClient
internal import KafkaProtocol
internal import Linking
internal import Primitives

extension SourceGroups {
    /// The groups in one OffsetFetch.
    private static let batchCount = 500
    /// The requests under way to a broker that answers for one group at a time (before Kafka 3.0).
    private static let singleCountMax = 16

    /// Asks each broker for the groups that it coordinates, so that no coordinator has to be looked up.
    ///
    /// - Parameter mirrorNames: By the name of the source's topic.
    static func read(
        from source: RemoteCluster, mirrorNames: [String: String], readsOffsets: Bool
    ) async throws(RemoteFault) -> SourceGroups {
        let brokers = Set(try await source.metadata(topics: []).brokers.map { NodeID($0.nodeID) })
        return await withTaskGroup(of: (broker: NodeID, part: SourceGroups).self) { tasks in
            for broker in brokers.sorted() {
                tasks.addTask {
                    var part = SourceGroups()
                    do throws(RemoteFault) {
                        try await part.read(broker, of: source, mirrorNames, readsOffsets: readsOffsets)
                    } catch {
                        part.listingFaults.append(error)
                    }
                    return (broker, part)
                }
            }
            let parts = await tasks.reduce(into: []) { $0.append($1) }.sorted { $0.broker < $1.broker }
            return parts.reduce(into: SourceGroups()) { $0.add($1.part) }
        }
    }

    private mutating func read(
        _ broker: NodeID, of source: RemoteCluster, _ mirrorNames: [String: String], readsOffsets: Bool
    ) async throws(RemoteFault) {
        let listing = try await source.send(ListGroupsRequest(), to: broker)
        guard listing.errorCode == 0 else {
            throw RemoteFault(code: listing.errorCode, "to list the groups of broker \(broker)")
        }
        for group in listing.groups { protocols[GroupID(group.groupID)] = group.protocolType }
        active = Set(listing.groups.filter { !["Empty", "Dead"].contains($0.groupState) }.map { GroupID($0.groupID) })
        let ids = protocols.keys.sorted()
        await readShares(of: ids.filter(isShare), from: broker, of: source, mirrorNames)
        guard readsOffsets else { return }
        for batch in ids.filter({ !isShare($0) }).map(\.rawValue).batches(of: Self.batchCount) {
            for answer in try await Self.fetch(batch, from: broker, of: source) { add(answer, mirrorNames) }
        }
    }

    private typealias Answer = OffsetFetchResponse.OffsetFetchResponseGroup

    private static func fetch(
        _ groups: [String], from broker: NodeID, of source: RemoteCluster
    ) async throws(RemoteFault) -> [Answer] {
        var request = OffsetFetchRequest()
        request.groups = groups.map { id in
            var group = OffsetFetchRequest.OffsetFetchRequestGroup()
            (group.groupID, group.topics) = (id, nil)
            return group
        }
        do throws(RemoteFault) {
            // From version 10 on the answer has no names of topics.
            return try await source.send(request, to: broker, versions: 8...9).groups
        } catch {
            guard error.kind == .unsupported else { throw error }
        }
        var answers: [Answer] = []
        for batch in groups.batches(of: singleCountMax) {
            let results = await withTaskGroup(of: Result<Answer, RemoteFault>.self) { tasks in
                for group in batch { tasks.addTask { await fetch(single: group, from: broker, of: source) } }
                return await tasks.reduce(into: []) { $0.append($1) }
            }
            for result in results { answers.append(try result.get()) }
        }
        return answers
    }

    private static func fetch(
        single group: String, from broker: NodeID, of source: RemoteCluster
    ) async -> Result<Answer, RemoteFault> {
        var request = OffsetFetchRequest()
        (request.groupID, request.topics) = (group, nil)
        do throws(RemoteFault) {
            let response = try await source.send(request, to: broker, versions: 2...7)
            var answer = Answer()
            (answer.groupID, answer.errorCode) = (group, response.errorCode)
            answer.topics = response.topics.map { old in
                var topic = OffsetFetchResponse.OffsetFetchResponseTopics()
                topic.name = old.name
                topic.partitions = old.partitions.map { old in
                    var partition = OffsetFetchResponse.OffsetFetchResponsePartitions()
                    (partition.partitionIndex, partition.committedOffset) = (old.partitionIndex, old.committedOffset)
                    (partition.metadata, partition.errorCode) = (old.metadata, old.errorCode)
                    partition.committedLeaderEpoch = old.committedLeaderEpoch
                    return partition
                }
                return topic
            }
            return .success(answer)
        } catch {
            return .failure(error)
        }
    }

    private mutating func add(_ answer: Answer, _ mirrorNames: [String: String]) {
        // The group was deleted after it was listed.
        guard answer.errorCode != ErrorCode.groupIDNotFound.rawValue else { return }
        let id = GroupID(answer.groupID)
        var (code, found) = (answer.errorCode, [Admin.MirroredOffset]())
        for topic in answer.topics {
            guard let name = mirrorNames[topic.name] else {
                if topic.partitions.contains(where: { $0.committedOffset >= 0 }) {
                    otherTopics[id, default: []].append(topic.name)
                }
                continue
            }
            for partition in topic.partitions {
                if partition.errorCode != 0 { code = partition.errorCode }
                guard partition.committedOffset >= 0 else { continue }
                var offset = Admin.MirroredOffset()
                (offset.topic, offset.partition) = (name, PartitionIndex(partition.partitionIndex))
                (offset.offset, offset.metadata) = (Offset(partition.committedOffset), partition.metadata ?? "")
                found.append(offset)
                guard partition.committedLeaderEpoch >= 0 else { continue }
                epochs[id, default: [:]][offset.place] = Epoch(
                    LeaderEpoch(partition.committedLeaderEpoch),
                    of: TopicPartition(topic: topic.name, partition: offset.partition))
            }
        }
        guard code == 0 else {
            return groupFaults[id] = RemoteFault(code: code, "the offsets of group '\(id)'")
        }
        if !found.isEmpty { offsets[id] = found.sorted { $0.place < $1.place } }
    }
}
