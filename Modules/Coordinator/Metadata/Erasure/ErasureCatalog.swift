// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections
public import Primitives

/// An order with its progress.
public struct Erasure: Hashable, Sendable {
    public var order: ErasureOrder
    public var progress = ErasureProgress()

    public init(_ order: ErasureOrder) { self.order = order }

    /// See `HashedSubjects.decodes`.
    public var decodes: Bool { order.subjects?.decodes ?? progress.hasDecoded }
}

/// One durable fact about erasures.
public enum ErasureRecord: Hashable, Sendable {
    /// Adds an order, or replaces the one of its id. Its progress stays.
    case orderSet(ErasureOrder)
    case progressSet(id: String, ErasureProgress)
    case orderRemoved(id: String)
}

/// The erasures of an image.
struct ErasureCatalog: Equatable, Sendable {
    private(set) var byID: PersistentDictionary<String, Erasure> = [:]
    /// The orders that are not certified, sorted. It is derived from the stages.
    private(set) var openIDs: [String] = []

    mutating func replay(_ record: ErasureRecord) {
        switch record {
        case .orderSet(let order): byID[order.id, default: Erasure(order)].order = order
        case .progressSet(let id, let progress): byID[id]?.progress = progress
        case .orderRemoved(let id): byID[id] = nil
        }
        openIDs = byID.values.filter { $0.progress.stage != .certified }.map(\.order.id).sorted()
    }
}

extension MetadataImage {
    /// Whether there is any order, open or certified.
    public var hasErasures: Bool { !erasureCatalog.byID.isEmpty }

    /// - Complexity: O(1).
    public var hasOpenErasures: Bool { !erasureCatalog.openIDs.isEmpty }

    /// - Complexity: O(1).
    public func erasure(_ id: String) -> Erasure? { erasureCatalog.byID[id] }

    /// The oldest first.
    public func erasures() -> [Erasure] { erasureCatalog.byID.values.sorted(by: Erasure.isOlder) }

    /// The orders that are not certified, the oldest first.
    public func openErasures() -> [Erasure] { erasureCatalog.openIDs.compactMap(erasure).sorted(by: Erasure.isOlder) }
}

extension Erasure {
    fileprivate static func isOlder(_ one: Erasure, _ other: Erasure) -> Bool {
        (one.order.orderedAt, one.order.id) < (other.order.orderedAt, other.order.id)
    }

    var records: [ErasureRecord] { [.orderSet(order), .progressSet(id: order.id, progress)] }
}

// MARK: What is left to do

/// What one broker has yet to do in the present round of an order.
public struct ErasureDebt: Equatable, Sendable {
    public var replicas: [PartitionID] = []
    /// The partitions that the broker leads, and whose tiers no leader has visited.
    public var tiers: [PartitionID] = []
    /// Whether it has yet to visit its strays and renew its journals.
    public var owesSweep = false

    public var isEmpty: Bool { replicas.isEmpty && tiers.isEmpty && !owesSweep }
}

extension Erasure {
    /// The debts of all registered brokers, also of those without a replica, which may have strays. `NodeID.none` owes
    /// the tiers of partitions without a leader.
    ///
    /// - Complexity: O(replicas of the order's topics).
    public func debts(in image: MetadataImage) -> [NodeID: ErasureDebt] {
        guard progress.stage == .running else { return [:] }
        let accounts = Dictionary(progress.accounts.map { ($0.broker, $0) }) { first, _ in first }
        var debts: [NodeID: ErasureDebt] = [:]
        for broker in image.brokers() where accounts[broker.id]?.isSwept != true {
            debts[broker.id] = ErasureDebt(owesSweep: true)
        }
        for scope in order.scopes {
            guard let topic = image.topic(scope.id) else { continue }
            let isTiered = image.tier(of: topic.id) != nil
            for (id, partition) in zip(topic.partitionIDs, topic.partitions) where scope.end(of: id.index) > .zero {
                for broker in partition.replicas where accounts[broker]?.replicas.contains(id) != true {
                    debts[broker, default: ErasureDebt()].replicas.append(id)
                }
                if isTiered, !progress.accounts.contains(where: { $0.tiers.contains(id) }) {
                    debts[partition.leader, default: ErasureDebt()].tiers.append(id)
                }
            }
        }
        return debts
    }

    /// The folders in the object store that topics of the order's names have left behind.
    public func retiredTiers(in image: MetadataImage) -> [(folder: TierFolder, retirement: TierRetirement)] {
        image.retiredTiers().filter { folder, retirement in
            order.scopes.contains { $0.name == folder.name || $0.name == retirement.remains?.name }
        }
    }

    /// The mirrors in other clusters whose links have not confirmed the order. A sink cannot confirm one.
    public func awaitedCopies(in image: MetadataImage) -> [TopicCopy] {
        guard progress.stage == .running || progress.stage == .awaitingMirrors else { return [] }
        return order.scopes.flatMap { image.copies(of: $0.id) }.filter { copy in
            !copy.isSink && !image.hasTakenOver(copy)
                && !progress.confirmations.contains { $0.cluster == copy.cluster && $0.link == copy.link }
        }
    }
}

extension MetadataImage {
    /// Whether a former mirror has become the source of its topic. Each would otherwise wait for the other.
    public func hasTakenOver(_ copy: TopicCopy) -> Bool {
        guard let mirror = mirror(copy.topic), mirror.state != .writable else { return false }
        return mirror.sourceTopic == copy.name && link(named: mirror.link)?.sourceCluster == copy.cluster
    }
}
