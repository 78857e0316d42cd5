// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Erasing
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import WireProtocol

/// The Myelin cluster at the other end of a link, as far as erasure is concerned.
struct ErasurePeer {
    let source: any SourceCluster
    let link: Link
    let host: LinkHost

    init(_ source: any SourceCluster, of link: Link, on host: LinkHost) {
        (self.source, self.link, self.host) = (source, link, host)
    }

    var service: ErasureService { ErasureService(in: host.cluster, host.runtime) }

    func ask(_ fill: (inout Admin.ErasureOrdersRequest) -> Void) async throws -> Admin.ErasureOrdersResponse {
        var request = Admin.ErasureOrdersRequest()
        (request.clusterID, request.link) = (host.broker.clusterID, link.name)
        request.decodes = await host.cluster.image().allowsRecovery
        fill(&request)
        return try await source.call(Admin.erasureOrders, request)
    }

    /// All orders that the source has had, without the documents of those that wait for this link.
    func history() async throws -> Admin.ErasureOrdersResponse {
        // No order has this id, and asking for some keeps the source from offering others.
        try await ask { ($0.readsArchive, $0.wantedIDs) = (true, [""]) }
    }

    /// - Parameter isThorough: Whether to ask about ordinary mirrors too.
    func pair(for mirrors: [Mirror], in image: MetadataImage, isThorough: Bool = false) async throws -> MirroredErasures
    {
        let asked = mirrors.filter { isThorough || $0.state == .superseded }.map(\.sourceTopic)
        let known = asked.isEmpty ? [:] : try await source.successions(of: asked)
        return MirroredErasures(link: link, image: image, mirrors: mirrors, known: known)
    }

    func confirm(_ id: String, by description: Admin.ErasureDescription) async throws {
        let confirmation = Admin.ErasureConfirmRequest.with {
            ($0.id, $0.clusterID, $0.link, $0.erasure) = (id, host.broker.clusterID, link.name, description)
        }
        _ = try await source.call(Admin.erasureConfirm, confirmation)
    }

    /// Places an order of the source here, with the copies that this cluster has made.
    ///
    /// - Parameter own: For an order from the source's history, all orders of this cluster.
    func place(_ arriving: ErasureOrder, besides own: [Erasure]? = nil, in round: inout LinkRound) async throws {
        var (order, scopes) = (arriving, [ErasureScope]())
        for scope in arriving.scopes {
            // Only a mirror has yet to get the records up to the source's ends.
            scopes += round.image.mirror(scope.id)?.state == .mirroring ? [scope] : try await service.clamped([scope])
        }
        if let own {
            let had = own.filter { $0.order.rootID == arriving.rootID }.flatMap(\.order.scopes)
            let (image, name) = (round.image, link.name)
            order.scopes = try await service.scopes(repeating: scopes) { copy in
                // A mirror of this link gets the order with the source's ends, if it concerns that topic at all.
                guard image.mirror(copy.id)?.link != name else { return nil }
                guard let earlier = had.first(where: { $0.id == copy.id }) else { return copy.ends }
                return zip(earlier.ends, copy.ends).map { min($0, $1) }
            }
        } else {
            order.scopes = try await service.scopes(from: scopes)
        }
        try await service.place(order)
        let change = LinkChange("topic:\(order.topic)", "order \(order.origin?.id ?? "") of the source")
        await host.record("ErasureStart", [change], in: &round)
    }

    /// The orders that an earlier topic of a new mirror's name has had, and the source has not. Without them the mirror
    /// would copy those people back. An order is only reported unless that topic is known to have had the same source.
    ///
    /// - Returns: By the name of the mirror, each with one scope.
    static func orders(
        forNew mirrors: [(name: String, source: String)], at source: any SourceCluster, on host: LinkHost,
        in round: inout LinkRound
    ) async throws -> [String: [ErasureOrder]] {
        let link = round.link
        let (archive, names) = (
            ErasureArchive(of: host.cluster), Dictionary(mirrors.map { ($0.name, $0.source) }) { $1 }
        )
        let all = try await archive.all()
        var orders = all.map(\.order).filter { $0.origin?.link != link.name }.flatMap { order in
            order.scopes.filter { names[$0.name] != nil && $0.lettersOf.isEmpty }.map { scope in
                var single = order
                single.scopes = [scope]
                return single
            }
        }
        guard !orders.isEmpty else { return [:] }
        if try await source.isMyelin() {
            let had = Set(
                try await Self(source, of: link, on: host).history().history.map { ErasureOrder.rootID(of: $0.id) })
            orders.removeAll { had.contains($0.rootID) }
        }
        let (gaps, isAllowed) = (
            Dictionary(all.map { ($0.order.id, $0.progress.gaps) }) { $1 }, round.image.allowsRecovery
        )
        let known = orders.filter { order in
            isAllowed && gaps[order.id, default: []].contains { $0.names(names[order.topic] ?? "", atSourceOf: link) }
        }.withoutRepetitions
        let repeated = Set(known.map { [$0.rootID, $0.topic] })
        for order in orders.withoutRepetitions where !repeated.contains([order.rootID, order.topic]) {
            ErasureExchange.Finding.namesake(order, as: .lack).add(to: &round)
        }
        var placed: [String: [ErasureOrder]] = [:]
        for earlier in try await archive.restoringSubjects(of: known) where earlier.subjects != nil {
            var order = earlier.repeated(by: "a new mirror", host.runtime)
            let partitions = order.scopes[0].ends.indices.map {
                TopicPartition(topic: names[order.topic] ?? "", partition: PartitionIndex(Int32($0)))
            }
            // The order waits until the mirror has fetched up to its ends.
            let ends = try await source.offsets(of: partitions, .latest)
            order.scopes[0].ends = zip(order.scopes[0].ends, partitions).map { min($0, ends[$1] ?? .zero) }
            placed[order.topic, default: []].append(order)
        }
        return placed
    }
}

extension ErasureGap {
    /// Whether this is the gap that an order on a mirror of that topic leaves. Nothing else outlives a deleted mirror.
    fileprivate func names(_ topic: String, atSourceOf link: Link) -> Bool {
        guard !link.sourceCluster.isEmpty else { return name == "source:\(link.name)/\(topic)" }
        return name.hasPrefix("source:") && name.hasSuffix("/\(topic)")
            && problem.contains("(cluster \(link.sourceCluster))")
    }
}
