// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import LakeTail
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// The connections by which the portal reads tails.
struct ClusterTails: TailBrokers {
    let cluster: ClusterEnvironment

    var registry: any RegistrySource { cluster.registryCopy }

    func describeTopics(_ names: [String]) async throws(RPCError) -> [Admin.TopicDescription] {
        try await cluster.admin.describeTopics(names)
    }

    func progress(ofMirror name: String) async throws -> [Admin.MirrorPartition] {
        // Only a first page waits for the links' keepers, whose reports a query does not need.
        let request = Admin.LinkStatusRequest.with { ($0.topics, $0.includesPartitions, $0.after) = ([name], true, "") }
        let status = try await cluster.ask { try await $0.call(Admin.linkStatus, request) }
        return status.links.flatMap(\.mirrors).flatMap(\.partitions)
    }

    func offsets(of partitions: [TopicPartition], at place: OffsetPlace) async throws -> [TopicPartition: Offset] {
        try await cluster.client.offsets(
            of: partitions, at: place, isolationLevel: .readCommitted,
            withinMilliseconds: cluster.clock.milliseconds(of: .call))
    }

    func continuations(of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int)
        async -> [TopicPartition: Continuation]
    {
        await cluster.client.continuations(
            of: positions, in: topic, byteCountMax: byteCountMax, rack: nil,
            withinMilliseconds: cluster.clock.milliseconds(of: .call))
    }
}

extension ClusterEnvironment {
    /// That of a topic which the cluster does not have is empty.
    func description(of topic: OwnedTopic) async throws -> Admin.TopicDescription {
        do {
            return try await ask { try await $0.describeTopic(topic.name) }
        } catch let error as RPCError where error.code == .notFound {
            return Admin.TopicDescription()
        }
    }
}
