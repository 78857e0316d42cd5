// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Groups
import KafkaProtocol
import Primitives
import ShareGroups
import SimulatedCluster
import WireProtocol

/// A queue that rejects records, so that the broker copies them to a dead-letter topic. The link mirrors that topic.
struct DeadLetters {
    static let topic = "shop.letters"
    private static let group = "clerks"

    let op: Operator

    /// Rejects these records of one partition, and accepts all before them. It gives up at the first fault.
    ///
    /// - Returns: Whether the broker has taken a rejection.
    func reject(_ entries: [Model.Entry]) async -> Bool {
        let (client, offsets) = (
            SiteClient(of: op.primary.site, op.scene.tasks), entries.compactMap(\.offset?.rawValue)
        )
        guard let partition = entries.first?.partition, let last = offsets.max(),
            let id = client.id(of: partition.topic),
            entries[0].fate == .committed, await prepare(client)
        else { return false }
        var beat = ShareGroupHeartbeatRequest()
        (beat.groupID, beat.memberID, beat.subscribedTopicNames) = (Self.group, "clerk", [partition.topic])
        let coordinator = KafkaCaller.Target.groupCoordinator(GroupID(Self.group))
        guard (try? await client.insist(beat, version: 1, at: coordinator, code: \.errorCode)) != nil else {
            return false
        }
        let (held, session) = await take(from: partition, id, upTo: last, by: client)
        let isRejected = await finish(held, rejecting: offsets, of: partition, id, in: session, by: client)
        beat.memberEpoch = -1
        _ = await client.send(beat, version: 1, to: coordinator)
        client.hangUp()
        await op.wait(milliseconds: 100)
        return isRejected
    }

    private func prepare(_ client: SiteClient) async -> Bool {
        if client.id(of: Self.topic) == nil {
            let settings = ["errors.deadletterqueue.group.enable": "true", "retention.ms": "-1"]
            guard (try? await client.create(Self.topic, settings)) != nil else { return false }
            (op.promisedUntil, op.era) = (0, op.era + 1)
        }
        let settings = [
            "share.auto.offset.reset": "earliest", "share.isolation.level": "read_committed",
            "errors.deadletterqueue.topic.name": Self.topic, "errors.deadletterqueue.copy.record.enable": "true",
        ]
        return await op.alter(.group, Self.group, settings, at: client)
    }

    private func take(
        from partition: TopicPartition, _ id: TopicID, upTo last: Int64, by client: SiteClient
    ) async -> (offsets: [Int64], session: ShareFetchRequest) {
        var (request, topic, part) = (
            ShareFetchRequest(), ShareFetchRequest.FetchTopic(), ShareFetchRequest.FetchPartition()
        )
        part.partitionIndex = partition.partition.rawValue
        (topic.topicID, topic.partitions) = (id, [part])
        (request.groupID, request.memberID, request.maxWaitMs, request.maxRecords) = (Self.group, "clerk", 200, 500)
        (request.topics, request.shareSessionEpoch) = ([topic], ShareSession.openingEpoch)
        var held: [Int64] = []
        for _ in 0..<8 where !held.contains(last) {
            guard let response = await client.send(request, version: 2, to: .leader(partition)), response.errorCode == 0
            else { break }
            request.shareSessionEpoch += 1
            held +=
                response.responses.first?.partitions.first?.acquiredRecords.flatMap { $0.firstOffset...$0.lastOffset }
                ?? []
        }
        return (Set(held).sorted(), request)
    }

    private func finish(
        _ held: [Int64], rejecting rejected: [Int64], of partition: TopicPartition, _ id: TopicID,
        in session: ShareFetchRequest, by client: SiteClient
    ) async -> Bool {
        guard held.contains(where: rejected.contains) else { return false }
        var request = ShareAcknowledgeRequest()
        var (topic, part) = (ShareAcknowledgeRequest.AcknowledgeTopic(), ShareAcknowledgeRequest.AcknowledgePartition())
        part.partitionIndex = partition.partition.rawValue
        part.acknowledgementBatches = held.map { offset in
            var batch = ShareAcknowledgeRequest.AcknowledgementBatch()
            (batch.firstOffset, batch.lastOffset) = (offset, offset)
            batch.acknowledgeTypes = [(rejected.contains(offset) ? Acknowledgement.Verdict.reject : .accept).rawValue]
            return batch
        }
        (topic.topicID, topic.partitions) = (id, [part])
        (request.groupID, request.memberID) = (session.groupID, session.memberID)
        (request.topics, request.shareSessionEpoch) = ([topic], session.shareSessionEpoch)
        let response = await client.send(request, version: 2, to: .leader(partition))
        return response?.responses.first?.partitions.first?.errorCode == 0
    }
}
