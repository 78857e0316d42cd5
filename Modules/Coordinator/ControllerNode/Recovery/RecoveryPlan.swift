// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
package import Metadata
package import Primitives
package import WireProtocol

/// What a rebuilt quorum begins with, and what it cannot vouch for.
///
/// A decision has an effect only through a broker. So nothing is lost if no broker has newer metadata.
/// - SeeAlso: docs/guides/nodes.md
public struct RecoveryPlan: Sendable {
    /// What the surviving controller and the other nodes have.
    package struct Inventory: Sendable {
        /// The newest metadata that has been found, and a phrase that says where.
        package var newest: MetadataSnapshot
        package var origin: String
        /// The highest term and offset that any node has shown.
        package var term: Term
        package var end: Offset
        /// The addresses of the other controllers, and whether each answers.
        package var controllers: [String: Bool] = [:]
        package var brokers: [NodeID: Result<Replicas.HeldMetadataResponse, RPCError>] = [:]

        package init(_ newest: MetadataSnapshot, origin: String, term: Term) {
            (self.newest, self.origin, self.term, end) = (newest, origin, max(term, newest.term), newest.nextOffset)
        }
    }

    /// A rebuilt quorum begins at the next multiple of this term, which no election of the lost one reaches.
    static let termCountPerGeneration: Int64 = 1 << 20
    /// The distances to the offsets, epochs and producer ids that the lost controllers may have handed out unseen.
    private static let offsetGap: Int64 = 1 << 24
    private static let epochGap: Int32 = 1 << 16
    private static let producerIDGap: Int64 = 1 << 32

    public let verdict: Admin.Verdict
    /// What the operator has to accept by name.
    public let losses: [Admin.Flaw]
    /// What has to change before there can be a recovery.
    public let obstacles: [Admin.Flaw]
    private let inventory: Inventory

    package init(_ inventory: Inventory) {
        self.inventory = inventory
        let image = inventory.newest.image
        let running = inventory.controllers.filter(\.value).keys.sorted().map {
            Admin.Flaw(
                "controller:\($0)", "the controller at \($0) answers",
                remedy: "If a majority can run, start it. Otherwise stop every controller, and recover on one of them.")
        }
        let served = inventory.brokers.filter { (try? $0.value.get())?.hasController == true }.keys.sorted().map {
            Admin.Flaw(
                "quorum:\($0)", "broker \($0) has heard from an active controller within its last three heartbeats",
                remedy: "Make sure that the quorum is lost, and try again in a few seconds.")
        }
        let empty = Admin.Flaw(
            "metadata:none", "neither this folder nor a broker has any metadata",
            remedy: "Name a running broker's RPC address with --broker.")
        obstacles = running + served + (image.brokers().isEmpty ? [empty] : [])
        // A fenced broker leads nothing, and the others would have seen a record that changes that. If all are fenced,
        // as in a backup of a stopped cluster, nobody vouches for them.
        let unfenced = image.brokers().filter { !$0.isFenced }
        let ahead = inventory.brokers.filter { (try? $0.value.get())?.hasSeenMore(than: inventory.newest) == true }.keys
        let active = Set((unfenced.isEmpty ? image.brokers() : unfenced).map(\.id)).union(ahead).sorted()
        losses = active.compactMap { Self.loss(of: $0, inventory.brokers[$0], isAhead: ahead.contains($0)) }
        var metadata = Admin.Check("metadata", compared: active.count - losses.count, of: active.count, "brokers")
        metadata.evidence += "; the newest is that of \(inventory.origin), with \(image.topicsByName().count) topics"
        if !losses.isEmpty { metadata = Admin.Check("metadata", unknownBecause: metadata.evidence, flaws: losses) }
        let count = inventory.controllers.count
        verdict = Admin.Verdict([
            Admin.Check("quorum-is-lost", compared: count, of: count, "other controllers", flaws: obstacles), metadata,
        ])
    }

    private static func loss(of id: NodeID, _ answer: Result<Replicas.HeldMetadataResponse, RPCError>?, isAhead: Bool)
        -> Admin.Flaw?
    {
        let cause: String
        switch answer {
        case .success(let held) where !held.isRegistered: cause = "has been restarted since the loss"
        case .success where isAhead: cause = "has followed other controllers than the rest"
        case .success: return nil
        case .failure(let error): cause = "did not give its metadata (\(error.message))"
        case nil: cause = "has no RPC address"
        }
        return Admin.Flaw(
            "broker:\(id)",
            "broker \(id) \(cause), so it may have acted on later decisions. Those would be undone: topics, settings, "
                + "users, ACLs and in-sync replicas, and records that only the later in-sync replicas or the last "
                + "uploads had",
            remedy: "If the broker has run since before the loss, make it reachable and try again.")
    }

    /// The first snapshot of the rebuilt quorum. Every node that is left is behind it, and so loads it whole.
    package func snapshot() -> MetadataSnapshot { Self.snapshot(after: inventory, skipsUnseenNumbers: !losses.isEmpty) }

    /// It has no history, so no broker takes it for older than what it has seen.
    static func snapshot(after inventory: Inventory, skipsUnseenNumbers: Bool) -> MetadataSnapshot {
        let image = inventory.newest.image
        var rebuilt = MetadataImage()
        for record in (skipsUnseenNumbers ? recordsSkippingUnseenNumbers(image) : image.records())
            + [.historySet(MetadataHistory())]
        {
            do throws(ReplayError) { try rebuilt.replay(record) } catch {
                preconditionFailure("an image's own records do not replay: \(error)")
            }
        }
        let generation = inventory.term.rawValue / termCountPerGeneration + 1
        return MetadataSnapshot(
            image: rebuilt, nextOffset: inventory.end + offsetGap, term: Term(generation * termCountPerGeneration))
    }

    /// A leader epoch that is handed out twice would have two histories, and a producer id two producers.
    private static func recordsSkippingUnseenNumbers(_ image: MetadataImage) -> [MetadataRecord] {
        let ids = ProducerIDsRecord(
            broker: image.producerIDs.broker, next: ProducerID(image.producerIDs.next.rawValue + producerIDGap))
        return image.records().map { record in
            guard case .partitionCreated(var partition) = record else { return record }
            partition.leaderEpoch = LeaderEpoch(partition.leaderEpoch.rawValue + epochGap)
            partition.partitionEpoch = PartitionEpoch(partition.partitionEpoch.rawValue + epochGap)
            return .partitionCreated(partition)
        } + [.producerIDsAllocated(ids)]
    }
}

extension Replicas.HeldMetadataResponse {
    package var seen: HistoryPosition {
        get { HistoryPosition(markStart: seenMarkStart, token: seenToken, end: seenEnd) }
        set { (seenMarkStart, seenToken, seenEnd) = (newValue.markStart, newValue.token, newValue.end) }
    }

    func hasSeenMore(than snapshot: MetadataSnapshot) -> Bool {
        snapshot.image.history.lacks(seen, endingAt: snapshot.nextOffset.rawValue)
    }
}
