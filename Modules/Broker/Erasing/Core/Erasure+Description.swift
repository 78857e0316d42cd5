// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
package import Metadata
internal import Primitives
internal import WireProtocol

extension Erasure {
    /// - Parameter caller: nil for the source of a link, which must learn of all its mirrors.
    package func description(in image: MetadataImage, for caller: (any Caller)? = nil) -> Admin.ErasureDescription {
        var named = Array(untouchedLetterTopics)
        if let caller {
            named.removeAll { !caller.may(.describe, topic: $0) }
        } else {
            named.removeAll { image.topic(named: $0).flatMap { image.mirror($0.id) } == nil }
        }
        let hidden = untouchedLetterTopics.subtracting(named)
        let topics = order.scopes.map(\.name).filter { !hidden.contains($0) }
        return .with {
            ($0.id, $0.topic, $0.subjectField) = (order.id, order.topic, order.subjectField)
            ($0.reference, $0.orderedBy, $0.orderedAt) = (order.reference, order.orderedBy, order.orderedAt)
            ($0.subjectCount, $0.stage, $0.topics) = (Int32(clamping: order.subjectCount), stage, topics)
            $0.places = places(besides: hidden).map(Admin.ErasedPlace.init)
            ($0.awaited, $0.limits) = (awaited(in: image), limits(in: image))
            ($0.verdict, $0.findings, $0.tracksSubjects) = (
                verdict(of: gaps(in: image), besides: hidden), findings, decodes
            )
            guard progress.stage == .certified else { return }
            ($0.certifiedAt, $0.certificateHash) = (
                progress.finishedAt, ErasureCertificate.hash(of: progress.certificate)
            )
        }
    }

    /// The dead-letter topics in which nothing was found. They are read in any case, and may be other tenants'.
    var untouchedLetterTopics: Set<String> {
        let touched =
            progress.places.filter { $0.cluster.isEmpty && ($0.erasedCount > 0 || $0.unreadCount != nil) }.map(\.topic)
            + progress.findings.filter(\.cluster.isEmpty).map(\.topic)
        return Set(order.scopes.dropFirst().filter { !$0.lettersOf.isEmpty }.map(\.name)).subtracting(touched)
    }

    func places(besides topics: Set<String>) -> [ErasedPlace] {
        progress.places.filter { !$0.cluster.isEmpty || !topics.contains($0.topic) }
    }

    private var stage: Admin.ErasureDescription.Stage {
        switch progress.stage {
        case .running: progress.round == 1 ? .erasing : .scanning
        case .awaitingMirrors: .awaitingMirrors
        case .recording: .recording
        case .certified: .certified
        }
    }

    /// What the order waits for, as sentences. Those that need an operator come first.
    private func awaited(in image: MetadataImage) -> [String] {
        guard progress.stage != .recording else {
            let store = image.storeOwnership == nil ? "" : ", after a snapshot in the object store has the order"
            return [
                "The certificate is being written to \(InternalTopic.erasures.name), which needs its replicas\(store)."
            ]
        }
        let debts = debts(in: image)
        let working = debts.filter { obstacle(of: $0.key, in: image) == nil }.sorted { $0.key < $1.key }.map {
            "Broker \($0.key) has \($0.value.summary) to go."
        }
        let removals = retiredTiers(in: image).filter { progress.stage == .running && $0.retirement.remains == nil }.map
        {
            "The objects of a former remote log of \($0.folder.name) have yet to be removed from the store."
        }
        let mirrors = awaitedCopies(in: image).map {
            $0.isTable
                ? "A lake worker has yet to erase the table \($0.name). If this lasts, run 'myelin doctor tables'."
                : "Link \($0.link) of cluster \($0.cluster) has yet to confirm the erasure from its mirror \($0.name)."
        }
        let searcher = storeSearcher(in: image).map { [$0] } ?? []
        let search = searcher.filter { obstacle(of: $0, in: image) == nil }.map {
            "Broker \($0) has yet to search the object store for old versions."
        }
        let lake =
            "A lake worker has yet to search the lake for tables that the cluster does not know. If this lasts, start "
            + "a worker or read its log. If the lake no longer exists, delete the cluster's setting "
            + "\(LakeSetting.name)."
        let followUp = "Order \(FollowUp.id(after: order)) has yet to erase what was derived while this one ran."
        let last = FollowUp.isOpen(after: order, in: image) ? followUp : lake
        return obstacles(among: debts.keys + searcher, in: image) + working + removals + search + mirrors
            + (awaitsLakeSearch(in: image) ? [last] : [])
    }

    /// Whether a broker that has work to do is away, or cannot go on.
    package func isHeldUp(in image: MetadataImage) -> Bool {
        !obstacles(among: debts(in: image).keys + (storeSearcher(in: image).map { [$0] } ?? []), in: image).isEmpty
    }

    private func obstacles(among debtors: some Sequence<NodeID>, in image: MetadataImage) -> [String] {
        debtors.sorted().compactMap { obstacle(of: $0, in: image) }
    }

    private func obstacle(of broker: NodeID, in image: MetadataImage) -> String? {
        guard broker != .none else { return "A tiered partition has no leader." }
        guard image.broker(broker)?.isFenced == false else {
            return "Broker \(broker) is unavailable: start it, or move its replicas and unregister it."
        }
        return progress.account(of: broker).obstacle.map { "Broker \(broker) waits: \($0)." }
    }
}

extension ErasureDebt {
    fileprivate var summary: String {
        let parts = [(replicas.count, "replica"), (tiers.count, "tier")].filter { $0.0 > 0 }
            .map { count, noun in "\(count) \(noun)\(count == 1 ? "" : "s")" }
        return parts.isEmpty ? "its strays and journals" : parts.joined(separator: " and ")
    }
}

extension Admin.ErasedPlace {
    fileprivate init(_ place: ErasedPlace) {
        self.init()
        (clusterID, kind, topic) = (place.cluster, place.kind.rawValue, place.topic)
        if place.isTable { kind = "table" }
        broker = place.broker == .none ? nil : place.broker
        (erasedRecordCount, scannedRecordCount) = (place.erasedCount, place.scannedCount)
        unreadRecordCount = place.unreadCount ?? 0
    }
}
