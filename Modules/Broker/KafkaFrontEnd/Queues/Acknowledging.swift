// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Primitives
internal import Settings
internal import Metadata
internal import Shard
internal import ShareGroups

/// A batch of acknowledgements as ShareFetch and ShareAcknowledge carry it.
protocol AcknowledgementEntry {
    var firstOffset: Int64 { get }
    var lastOffset: Int64 { get }
    var acknowledgeTypes: [Int8] { get }
}

extension ShareFetchRequest.AcknowledgementBatch: AcknowledgementEntry {}
extension ShareAcknowledgeRequest.AcknowledgementBatch: AcknowledgementEntry {}

/// What a request acknowledges in one partition.
struct PartitionAcknowledgements {
    let id: PartitionID
    let parsed: Result<[Acknowledgement], ShareRefusal>

    init(_ topic: TopicID, _ index: Int32, _ batches: [some AcknowledgementEntry], mayRenew: Bool) {
        id = PartitionID(topic: topic, index: PartitionIndex(index))
        parsed = Result { () throws(ShareRefusal) in
            var list: [Acknowledgement] = []
            for batch in batches {
                try list.append(
                    first: batch.firstOffset, last: batch.lastOffset, verdicts: batch.acknowledgeTypes,
                    mayRenew: mayRenew)
            }
            return list
        }
    }
}

extension OpenShareSession {
    /// Has the partitions' shards apply acknowledgements. The outcomes come together, once they are durable.
    func acknowledge(
        _ entries: [PartitionAcknowledgements], _ context: RequestContext, on shard: BrokerShard,
        then reply: @escaping ([(id: PartitionID, failure: ShareFailure?)]) -> Void
    ) {
        let gate = context.gate(on: shard)
        var refused: [(id: PartitionID, failure: ShareFailure?)] = []
        var asked: [(id: PartitionID?, item: (PartitionID, [Acknowledgement]))] = []
        for entry in entries {
            switch (ShareFailure.ofReading(entry.id, gate?.reading(of: .id(entry.id.topic)), on: shard), entry.parsed) {
            case (let failure?, _): refused.append((entry.id, failure))
            case (nil, .failure(let refusal)): refused.append((entry.id, ShareFailure(refusal)))
            case (nil, .success(let list)) where list.isEmpty: refused.append((entry.id, nil))
            case (nil, .success(let list)): asked.append((entry.id, (entry.id, list)))
            }
        }
        gate?.tell()
        let (id, group, client) = (state.id, name.group, context.connection.client)
        shard.askPartitions(
            asked,
            { shard, _, item, reply in
                shard.queues.acknowledge(item.1, in: ShareKey(group, item.0), by: id, reply: reply)
            }
        ) { (refusals: [ShareRefusal?]) in
            let outcomes = zip(asked, refusals).map { (id: $0.item.0, failure: $1.map { ShareFailure($0) }) }
            for outcome in outcomes where outcome.failure == nil {
                shard.usage?.acknowledged(in: outcome.id.topic, as: group.rawValue, by: client)
            }
            reply(refused + outcomes)
        }
    }

    func lockMilliseconds(on shard: BrokerShard) -> Int32 {
        Int32(clamping: shard.configs[.shareLockDurationMilliseconds, ofGroup: name.group.rawValue])
    }
}

extension ShareFetchResponse.LeaderIdAndEpoch: LeaderEntry {}
extension ShareAcknowledgeResponse.LeaderIdAndEpoch: LeaderEntry {}
extension ShareFetchResponse.NodeEndpoint: EndpointEntry {}
extension ShareAcknowledgeResponse.NodeEndpoint: EndpointEntry {}
