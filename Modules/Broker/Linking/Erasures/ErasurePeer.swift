// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Erasing
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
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
        request.decodes = true
        fill(&request)
        return try await source.call(Admin.erasureOrders, request)
    }

    /// All orders that the source has had, without the documents of those that wait for this link.
    func history() async throws -> Admin.ErasureOrdersResponse {
        // No order has this id, and asking for some keeps the source from offering others.
        try await ask { ($0.readsArchive, $0.wantedIDs) = (true, [""]) }
    }

    /// The source's orders of these ids, as far as it sends them. An answer holds as many as fit into a message.
    func orders(_ ids: [String]) async throws -> [String: ErasureOrder] {
        var found: [String: ErasureOrder] = [:]
        while case let wanted = ids.filter({ found[$0] == nil }), !wanted.isEmpty {
            let texts = try await ask { ($0.readsArchive, $0.wantedIDs) = (true, wanted) }.orders
            let sent = try texts.map(ErasureDocument.order(in:)).filter { wanted.contains($0.id) }
            guard !sent.isEmpty else { break }
            for order in sent { found[order.id] = order }
        }
        return found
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
            $0.readsUntaggedRecords = true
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

    /// Gives new mirrors the orders that earlier mirrors of the same source topics have had, and the source has not.
    /// Without them a mirror would copy those people back. `ErasuresDuty` reports the other orders of its name.
    ///
    /// - Returns: The mirrors that can start now, with their orders.
    func addingOrders(to mirrors: [NewMirror], in round: inout LinkRound) async throws -> [NewMirror] {
        let (archive, image) = (ErasureArchive(of: host.cluster), await host.cluster.image())
        var namesakes = NamesakeOrders(
            among: try await archive.all().map(\.order), of: Set(mirrors.map(\.topic.name)), link: link.name, in: image)
        guard !namesakes.orders.isEmpty else { return mirrors }
        try await dropKnown(from: &namesakes)
        let known = mirrors.flatMap { namesakes.orders(for: $0.topic.name, mirroring: $0.sourceID).withoutRepetitions }
        let whole = try await archive.restoringSubjects(of: known).filter { $0.subjects != nil }
        var (room, ready) = (OrderErasure.room(in: image), [NewMirror]())
        for var mirror in mirrors {
            // More than the limit would never fit. The rest stay a lack until an operator repeats them.
            let orders = whole.filter { $0.topic == mirror.topic.name }.prefix(OrderErasure.openCountMax)
            guard orders.count <= room else {
                round.lacks(
                    "topic:\(mirror.topic.name)",
                    "mirror '\(mirror.topic.name)' starts with \(orders.count) erasures, and too many others are open",
                    remedy: "'myelin erase status' shows what they wait for.")
                continue
            }
            room -= orders.count
            if !orders.isEmpty { mirror.erasures = try await repeating(orders, on: mirror) }
            ready.append(mirror)
        }
        return ready
    }

    func dropKnown(from namesakes: inout NamesakeOrders) async throws {
        guard !namesakes.orders.isEmpty, try await source.isMyelin() else { return }
        namesakes.drop(knownToSource: try await history().history.map(\.id))
    }

    private func repeating(_ orders: ArraySlice<ErasureOrder>, on mirror: NewMirror) async throws -> [ErasureOrder] {
        let partitions = (0..<mirror.topic.partitionCount).map {
            TopicPartition(topic: mirror.sourceTopic, partition: PartitionIndex($0))
        }
        // An order waits until the mirror has fetched up to its ends.
        let found = try await source.offsets(of: partitions, .latest)
        let ends = partitions.map { found[$0] ?? .zero }
        return orders.map { earlier in
            var order = earlier.repeated(by: "a new mirror", host.runtime)
            if earlier.scopes[0].source?.sharesOffsets == true {
                order.scopes[0].ends = zip(earlier.scopes[0].ends, ends).map(min)
            } else {
                (order.scopes[0].ends, order.scopes[0].knownEnds) = (ends, [])
            }
            return order
        }
    }
}
