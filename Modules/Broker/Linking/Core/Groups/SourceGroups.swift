// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Groups
package import KafkaClient
package import Primitives
internal import ShareGroups
internal import WireProtocol

/// Where the groups of a link's source stand in the mirrored topics.
package struct SourceGroups: Sendable {
    /// What a source that gives only start offsets leaves open about a share group.
    package struct Doubt: Sendable {
        /// At most this many jobs above the start offsets are finished.
        package var repeatCount: Int64 = 0
        /// A partition with records that members have been given, and whose start the source has not stored yet.
        package var unstarted: TopicPartition?

        package init() {}
    }

    /// A leader epoch of one of the source's partitions.
    package struct Epoch: Hashable, Sendable {
        /// Under the source's name.
        package let place: TopicPartition
        package let epoch: LeaderEpoch

        package init(_ epoch: LeaderEpoch, of place: TopicPartition) { (self.epoch, self.place) = (epoch, place) }
    }

    /// Sorted, under the names of the mirrors. A group without an offset in any mirror is left out.
    package var offsets: [GroupID: [Admin.MirroredOffset]] = [:]
    /// The leader epochs of those offsets and share states that have one.
    package var epochs: [GroupID: [TopicPartition: Epoch]] = [:]
    /// The same as `offsets` for share groups. Their states have no leader epoch.
    package var shares: [GroupID: [Admin.MirroredShare]] = [:]
    package var doubts: [GroupID: Doubt] = [:]
    /// The source's other topics in which a group has a position.
    package var otherTopics: [GroupID: [String]] = [:]
    /// The protocol type of every group that the source lists.
    package var protocols: [GroupID: String] = [:]
    /// Those that have members, or may have: before Kafka 2.6 a listing does not tell.
    package var active: Set<GroupID> = []
    /// Why some brokers have not listed their groups.
    package var listingFaults: [RemoteFault] = []
    package var groupFaults: [GroupID: RemoteFault] = [:]

    package init() {}

    /// Why some committed offsets are missing.
    var faults: [RemoteFault] {
        listingFaults + groupFaults.filter { !isShare($0.key) }.sorted { $0.key < $1.key }.map(\.value)
    }

    /// The groups that have a position in a mirror, sorted.
    var ids: [GroupID] { Set(offsets.keys).union(shares.keys).sorted() }

    /// What the coordinators here are told, in the order of `ids`.
    package var messages: [Admin.MirroredGroup] {
        ids.map { id in
            .with {
                ($0.groupID, $0.offsets) = (id.rawValue, offsets[id] ?? [])
                ($0.isShare, $0.shares) = (shares[id] != nil, shares[id] ?? [])
            }
        }
    }

    package func isShare(_ id: GroupID) -> Bool { protocols[id] == "share" }

    /// The groups whose offsets have moved. One that a fault may have hidden from the earlier look is not among them.
    package func committing(since earlier: SourceGroups) -> Set<GroupID> {
        let wasComplete = earlier.faults.isEmpty
        return Set(offsets.filter { id, now in earlier.offsets[id].map { $0 != now } ?? wasComplete }.keys)
    }

    /// The group as findings name it.
    func resource(_ id: GroupID) -> String { "\(isShare(id) ? "queue" : "group"):\(id)" }

    /// Drops the positions in all other mirrors.
    mutating func keep(topics: Set<String>) {
        offsets = offsets.mapValues { $0.filter { topics.contains($0.topic) } }.filter { !$0.value.isEmpty }
        shares = shares.mapValues { $0.filter { topics.contains($0.topic) } }.filter { !$0.value.isEmpty }
    }

    /// Moves each position back to the end of its epoch, as the source or its consumer would after a loss of records
    /// (KIP-320). The copy has no epoch, so here the group would skip the records that have replaced the lost ones.
    package mutating func cut(at ends: [Epoch: Result<Offset, RemoteFault>]) {
        for (id, epochs) in epochs where !ends.isEmpty {
            do throws(RemoteFault) {
                offsets[id] = try offsets[id]?.map { committed throws(RemoteFault) in
                    guard let end = epochs[committed.place].flatMap({ ends[$0] }) else { return committed }
                    var cut = committed
                    cut.offset = min(committed.offset, try end.get())
                    return cut
                }
                shares[id] = try shares[id]?.map { share throws(RemoteFault) in
                    guard let end = epochs[share.place].flatMap({ ends[$0] }),
                        var state = try? ShareState(decoding: share.state)
                    else { return share }
                    state.truncate(to: try end.get())
                    var cut = share
                    cut.state = state.encoded()
                    return cut
                }
            } catch {
                (offsets[id], shares[id]) = (nil, nil)
                groupFaults[id] = RemoteFault(
                    error.kind, "the offsets of group '\(id)' cannot be validated: \(error.message)")
            }
        }
    }

    /// Adds the groups of another broker.
    package mutating func add(_ part: SourceGroups) {
        offsets.merge(part.offsets) { first, _ in first }
        epochs.merge(part.epochs) { first, _ in first }
        shares.merge(part.shares) { first, _ in first }
        doubts.merge(part.doubts) { first, _ in first }
        otherTopics.merge(part.otherTopics) { first, _ in first }
        protocols.merge(part.protocols) { first, _ in first }
        groupFaults.merge(part.groupFaults) { first, _ in first }
        active.formUnion(part.active)
        listingFaults += part.listingFaults
    }
}

extension Admin.MirroredOffset {
    package var place: TopicPartition { TopicPartition(topic: topic, partition: partition) }
}

extension Admin.MirroredShare {
    package var place: TopicPartition { TopicPartition(topic: topic, partition: partition) }
}

extension Admin.MirroredGroup {
    var id: GroupID { GroupID(groupID) }
    var resource: String { "\(shares.isEmpty ? "group" : "queue"):\(groupID)" }
    var title: String { "\(shares.isEmpty ? "group" : "share group") '\(groupID)'" }
}

extension Admin.MirroredGroupOutcome {
    var isSettled: Bool { error == nil && behindCount + otherCount == 0 }
}
