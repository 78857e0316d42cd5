// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
package import Primitives
internal import Settings
package import WireProtocol

extension Queues {
    /// A leader that takes longer counts as unreachable.
    private static let highWatermarkMilliseconds: Int64 = 3_000

    /// Asks the leaders of partitions, on any broker, for their high watermarks. Those that do not answer are left out.
    package func highWatermarks(of ids: [PartitionID], then reply: @escaping ([PartitionID: Offset]) -> Void) {
        let led = Dictionary(grouping: ids) { shard.image.partition($0)?.leader ?? .none }.sorted { $0.key < $1.key }
        guard !led.isEmpty else { return reply([:]) }
        let gathering = Gathering<[(PartitionID, Offset)]>(count: led.count) { parts in
            reply(Dictionary(parts.joined(), uniquingKeysWith: max))
        }
        for (place, (leader, ids)) in led.enumerated() {
            var request = Replicas.HighWatermarksRequest()
            request.partitions = ids.map { id in
                .with { ($0.topic, $0.index) = (shard.image.topic(id.topic)?.name ?? "", id.index) }
            }
            let take = { (response: Replicas.HighWatermarksResponse?) in
                let offsets = (response?.offsets ?? []).map { Offset($0) }
                gathering.set(zip(ids, offsets).filter { $0.1 >= .zero }, at: place)
            }
            if leader == shard.node.id {
                serve(request, reply: take)
            } else if let peerCalls = shard.peerCalls, let endpoint = shard.image.broker(leader)?.rpc {
                peerCalls.call(
                    leader, at: endpoint, Replicas.highWatermarks, request,
                    withinMilliseconds: Self.highWatermarkMilliseconds
                ) { take(try? $0.get()) }
            } else {
                take(nil)
            }
        }
    }

    /// The leader's end of `Replicas.highWatermarks`.
    package func serve(
        _ request: Replicas.HighWatermarksRequest, reply: @escaping (Replicas.HighWatermarksResponse) -> Void
    ) {
        shard.askLeaders(
            request.partitions.map { (id: shard.resolve($0.topic, $0.index.rawValue).id, item: ()) },
            { _, partition, _, reply in reply(.success(partition.highWatermark.rawValue)) },
            then: { (answers: [Result<Int64, ErrorCode>]) in
                reply(.with { $0.offsets = answers.map { (try? $0.get()) ?? -1 } })
            })
    }
}
