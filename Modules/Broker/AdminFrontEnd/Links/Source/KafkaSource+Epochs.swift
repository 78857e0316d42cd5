// SPDX-License-Identifier: Apache-2.0

internal import KafkaClient
internal import KafkaProtocol
internal import Linking
internal import Primitives

extension KafkaSource {
    private typealias Ends = [SourceGroups.Epoch: Result<Offset, RemoteFault>]

    func ends(of epochs: Set<SourceGroups.Epoch>) async throws(RemoteFault) -> [SourceGroups.Epoch: Result<
        Offset, RemoteFault
    >] {
        guard !epochs.isEmpty else { return [:] }
        let byPlace = Dictionary(grouping: epochs, by: \.place)
        // A request names each partition once, so a leader may get several.
        var batches: [NodeID: [[SourceGroups.Epoch]]] = [:]
        for topic in try await cluster.metadata(topics: Set(byPlace.keys.map(\.topic)).sorted()).topics {
            for partition in topic.partitions {
                let place = TopicPartition(topic: topic.name ?? "", partition: PartitionIndex(partition.partitionIndex))
                let past = (byPlace[place] ?? []).filter { $0.epoch.rawValue < partition.leaderEpoch }
                let leader = NodeID(partition.leaderID)
                for (index, epoch) in past.sorted(by: { $0.epoch < $1.epoch }).enumerated() {
                    if batches[leader]?.count ?? 0 <= index { batches[leader, default: []].append([]) }
                    batches[leader]?[index].append(epoch)
                }
            }
        }
        let asked = batches.sorted { $0.key < $1.key }
        return await withTaskGroup(of: Ends.self) { tasks in
            for (leader, batches) in asked { tasks.addTask { await ends(of: batches, at: leader) } }
            return await tasks.reduce(into: [:]) { $0.merge($1) { first, _ in first } }
        }
    }

    private func ends(of batches: [[SourceGroups.Epoch]], at leader: NodeID) async -> Ends {
        var ends = Ends()
        for (index, batch) in batches.enumerated() {
            do throws(RemoteFault) {
                ends.merge(try await ask(leader, about: batch)) { first, _ in first }
            } catch {
                // The consumers of a source before Kafka 2.3 cannot validate their offsets either.
                guard error.kind != .unsupported else { break }
                for epoch in batches[index...].joined() { ends[epoch] = .failure(error) }
                break
            }
        }
        return ends
    }

    private func ask(_ leader: NodeID, about epochs: [SourceGroups.Epoch]) async throws(RemoteFault) -> Ends {
        guard leader.rawValue >= 0 else {
            throw RemoteFault(.refused(.leaderNotAvailable), "a partition has no leader at the source")
        }
        var request = OffsetForLeaderEpochRequest()
        request.replicaID = -1
        request.topics = Dictionary(grouping: epochs, by: \.place.topic).sorted { $0.key < $1.key }.map {
            name, epochs in
            var topic = OffsetForLeaderEpochRequest.OffsetForLeaderTopic()
            topic.topic = name
            topic.partitions = epochs.map { one in
                var partition = OffsetForLeaderEpochRequest.OffsetForLeaderPartition()
                (partition.partition, partition.leaderEpoch) = (one.place.partition.rawValue, one.epoch.rawValue)
                return partition
            }
            return topic
        }
        var (open, ends) = (Dictionary(epochs.map { ($0.place, $0) }) { first, _ in first }, Ends())
        for topic in try await cluster.send(request, to: leader, versions: 3...4).topics {
            for answer in topic.partitions {
                let place = TopicPartition(topic: topic.topic, partition: PartitionIndex(answer.partition))
                guard let epoch = open.removeValue(forKey: place) else { continue }
                if answer.errorCode != 0 {
                    ends[epoch] = .failure(RemoteFault(code: answer.errorCode, "the leader epochs of \(place)"))
                } else if answer.endOffset >= 0 {
                    ends[epoch] = .success(Offset(answer.endOffset))
                }
            }
        }
        guard open.isEmpty else { throw RemoteFault(.malformed, "the answer lacks partitions") }
        return ends
    }
}
