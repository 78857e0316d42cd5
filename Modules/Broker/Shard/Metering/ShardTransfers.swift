// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Metering
package import Primitives
internal import Settings
internal import Tiering

/// The two prices of an object store's requests: that of PUT and LIST, and that of GET. Deletions are free.
package enum BilledRequest: Sendable { case write, read }

/// Counts the bytes that one shard moves between racks, and its requests to the object store.
///
/// - SeeAlso: docs/reference/cross-zone-traffic.md
package final class ShardTransfers {
    private unowned let shard: BrokerShard
    private var meter = TransferMeter()

    init(shard: BrokerShard) { self.shard = shard }

    // MARK: Bytes

    package func received(_ byteCount: Int, for topic: TopicID, from principal: String, _ crossing: RackCrossing) {
        switch crossing {
        case .within: break
        case .across: count(for: topic, principal) { $0.crossRackInByteCount += Int64(byteCount) }
        case .unknown: count(for: topic, principal) { $0.unknownRackInByteCount += Int64(byteCount) }
        }
    }

    /// - Parameter principal: Empty if the topic's owner pays.
    package func sent(_ byteCount: Int, of topic: TopicID, to principal: String, _ crossing: RackCrossing) {
        switch crossing {
        case .within: break
        case .across: count(for: topic, principal) { $0.crossRackOutByteCount += Int64(byteCount) }
        case .unknown: count(for: topic, principal) { $0.unknownRackOutByteCount += Int64(byteCount) }
        }
    }

    /// Notes what an in-sync follower gets of a topic that replicates through the store. For other topics, the bytes
    /// follow from what was written.
    package func replicated(_ byteCount: Int, of topic: TopicID, to follower: NodeID, throughStore: Bool) {
        guard shard.image.broker(follower)?.rack != shard.node.rack else { return }
        if throughStore {
            count(for: topic) { $0.storeReplicatedByteCount += Int64(byteCount) }
        } else {
            count(for: topic) { $0.fallbackByteCount += Int64(byteCount) }
        }
    }

    // MARK: Requests

    /// Notes one request for an object that has records of several topics.
    package func shared(_ request: BilledRequest, by parts: [(topic: TopicID, byteCount: Int)]) {
        if let topic = meter.payer(among: parts) { bill(request, to: topic) }
    }

    /// The price and the payer of a request in a topic's folder of the tier; nil for any other request.
    func charge(for request: StoreRequest) -> (request: BilledRequest, topic: TopicID)? {
        switch request {
        case .put(let path, _), .list(let path, _), .oldVersions(let path, _): topic(at: path).map { (.write, $0) }
        case .get(let path, _): topic(at: path).map { (.read, $0) }
        default: nil
        }
    }

    func bill(_ request: BilledRequest, to topic: TopicID) {
        switch request {
        case .write: count(for: topic) { $0.storeWriteCount += 1 }
        case .read: count(for: topic) { $0.storeReadCount += 1 }
        }
    }

    /// - Parameter path: `topics/NAME/FOLDER-ID/…` in the tier.
    private func topic(at path: String) -> TopicID? {
        let parts = path.split(separator: "/", maxSplits: 3)
        guard path.hasPrefix(PartitionFolder.root), parts.count > 2, let folder = TopicID(String(parts[2])) else {
            return nil
        }
        return shard.image.tier(inFolder: folder)?.topic
    }

    // MARK: Reports

    // Swift 6.3's optimizer crashes where it inlines this into a loop.
    @inline(never)
    private func count(for topic: TopicID, _ principal: String = "", _ change: (inout Transfers) -> Void) {
        meter.count(for: topic, principal: principal, name: { shard.image.catalog.topic(topic)?.name }, change)
    }

    func drain(into facts: inout FactSheet) {
        meter.drain(into: &facts, hasSeveralRacks: Set(shard.image.brokers().compactMap(\.rack)).count > 1)
    }
}
