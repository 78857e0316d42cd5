// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
public import Primitives

/// A position in a partition's log that the leader can resolve to an offset.
public enum OffsetPlace: Equatable, Sendable {
    /// The first record that is still stored.
    case earliest
    /// The offset after the last record: the high watermark or, under read_committed, the last stable offset.
    case latest
    /// The first record with this timestamp or a later one.
    case at(Timestamp)

    /// The timestamp that stands for this position in ListOffsets (KIP-79).
    package var timestamp: Int64 {
        switch self {
        case .earliest: -2
        case .latest: -1
        case .at(let timestamp): timestamp.rawValue
        }
    }
}

extension MyelinClient {
    /// Resolves a position to an offset in each partition, by asking the leaders.
    ///
    /// - Parameters:
    ///   - partitions: The partitions, which may belong to different topics.
    ///   - place: The position to look up.
    ///   - isolationLevel: Decides whether `latest` is the high watermark or the last stable offset.
    ///   - milliseconds: How long to keep retrying while leaders change or are unreachable.
    /// - Returns: An offset for each partition. For a timestamp, partitions without such a record are omitted.
    public func offsets(
        of partitions: [TopicPartition], at place: OffsetPlace, isolationLevel: IsolationLevel = .readUncommitted,
        withinMilliseconds milliseconds: Int64 = 30_000
    ) async throws(ClientError) -> [TopicPartition: Offset] {
        try await cluster.offsets(
            of: partitions, at: place, isolationLevel, .control, until: Deadline(afterMilliseconds: milliseconds))
    }
}

extension Cluster {
    func offsets(
        of partitions: [TopicPartition], at place: OffsetPlace, _ isolationLevel: IsolationLevel, _ lane: Lane,
        until deadline: Deadline
    ) async throws(ClientError) -> [TopicPartition: Offset] {
        try await retrying(
            "asking for offsets of \(partitions.map { "\($0)" }.joined(separator: ", "))", until: deadline,
            afterFailure: { _ in for partition in partitions { forget(partition.topic) } }
        ) { () async throws(ClientError) in
            var byLeader: [NodeID: [TopicPartition]] = [:]
            for partition in partitions {
                byLeader[try await requireLeader(of: partition), default: []].append(partition)
            }
            var found: [TopicPartition: Offset] = [:]
            for (leader, partitions) in byLeader {
                let response = try await session(with: leader, lane).call(
                    Self.question(partitions, place, isolationLevel), newest: 7,
                    withinMilliseconds: deadline.remainingMilliseconds)
                try Self.collect(response, into: &found)
            }
            return found
        }
    }

    private static func question(
        _ partitions: [TopicPartition], _ place: OffsetPlace, _ isolationLevel: IsolationLevel
    ) -> ListOffsetsRequest {
        var request = ListOffsetsRequest()
        request.replicaID = -1
        request.isolationLevel = isolationLevel.rawValue
        request.topics = Dictionary(grouping: partitions, by: \.topic).sorted { $0.key < $1.key }.map { name, group in
            var topic = ListOffsetsRequest.ListOffsetsTopic()
            topic.name = name
            topic.partitions = group.sorted().map { partition in
                var entry = ListOffsetsRequest.ListOffsetsPartition()
                entry.partitionIndex = partition.partition.rawValue
                entry.timestamp = place.timestamp
                return entry
            }
            return topic
        }
        return request
    }

    private static func collect(
        _ response: ListOffsetsResponse, into found: inout [TopicPartition: Offset]
    ) throws(ClientError) {
        for topic in response.topics {
            for answer in topic.partitions {
                let partition = TopicPartition(topic: topic.name, partition: PartitionIndex(answer.partitionIndex))
                guard answer.errorCode == 0 else { throw ClientError(code: answer.errorCode, "\(partition)") }
                if answer.offset >= 0 { found[partition] = Offset(answer.offset) }
            }
        }
    }
}
