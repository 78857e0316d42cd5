// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
package import Primitives

// The offsets of a group without members, for a reader that makes sure by other means that it is the only one.
extension MyelinClient {
    /// Omits the partitions without a committed offset.
    package func positions(
        of partitions: [TopicPartition], in group: String, withinMilliseconds milliseconds: Int64
    ) async throws(ClientError) -> [TopicPartition: ReadPosition] {
        let deadline = Deadline(afterMilliseconds: milliseconds)
        let request = OffsetFetchRequest(stableOffsetsOf: partitions, in: group)
        return try await retrying("reading the offsets of group \(group)", until: deadline) {
            () async throws(ClientError) in
            let response = try await send(
                request, version: 7, to: .groupCoordinator(group), withinMilliseconds: deadline.remainingMilliseconds)
            try requireSuccess([response.errorCode] + response.topics.flatMap(\.partitions).map(\.errorCode), of: group)
            var found: [TopicPartition: ReadPosition] = [:]
            for topic in response.topics {
                for entry in topic.partitions where entry.committedOffset >= 0 {
                    found[TopicPartition(topic: topic.name, partition: PartitionIndex(entry.partitionIndex))] =
                        ReadPosition(
                            offset: Offset(entry.committedOffset), epoch: LeaderEpoch(entry.committedLeaderEpoch))
                }
            }
            return found
        }
    }

    /// - Throws: `.refused` while the group has a member.
    package func commit(
        _ positions: [TopicPartition: ReadPosition], in group: String, withinMilliseconds milliseconds: Int64
    ) async throws(ClientError) {
        let deadline = Deadline(afterMilliseconds: milliseconds)
        let request = OffsetCommitRequest(committing: positions, of: group)
        try await retrying("committing for group \(group)", until: deadline) { () async throws(ClientError) in
            let response = try await send(
                request, version: 9, to: .groupCoordinator(group), withinMilliseconds: deadline.remainingMilliseconds)
            try requireSuccess(response.topics.flatMap(\.partitions).map(\.errorCode), of: group)
        }
    }

    private func requireSuccess(_ codes: [Int16], of group: String) throws(ClientError) {
        if let code = codes.first(where: { $0 != 0 }) { throw ClientError(code: code, "group \(group)") }
    }
}

extension OffsetCommitRequest {
    init(committing positions: [TopicPartition: ReadPosition], of group: String) {
        self.init()
        groupID = group
        generationIDOrMemberEpoch = -1
        topics = positions.keys.groupedByTopic.map { name, partitions in
            var topic = OffsetCommitRequestTopic()
            topic.name = name
            topic.partitions = partitions.map { partition in
                var place = OffsetCommitRequestPartition()
                place.partitionIndex = partition.partition.rawValue
                place.committedOffset = positions[partition]?.offset.rawValue ?? -1
                place.committedLeaderEpoch = positions[partition]?.epoch.rawValue ?? -1
                return place
            }
            return topic
        }
    }
}
