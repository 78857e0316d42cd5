// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import LakeTail
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import WireProtocol

/// The connections by which the portal reads tails.
struct ClusterTails: TailBrokers {
    let cluster: ClusterEnvironment

    var registry: any RegistrySource { cluster.registryCopy }

    func describeTopics(_ names: [String]) async throws(RPCError) -> [Admin.TopicDescription] {
        try await cluster.admin.describeTopics(names)
    }

    func erasures(_ ids: [String]) async throws(RPCError) -> [Admin.ErasureDescription] {
        try await cluster.admin.erasures(ids)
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
