// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Settings
package import WireProtocol

// The source's end of `ErasuresDuty`. A link may call both methods for the topics that it may read.
extension ErasureService {
    /// Four orders of the largest size fit into one message.
    private static let subjectCountMax = 4 * Admin.ErasureStartRequest.subjectCountMax
    /// About what the other fields of one topic take, counted in subjects.
    private static let subjectCountOfTopic = 20
    /// As many as a link opens at once.
    private static let orderCountMax = OrderErasure.openCountMax / 4

    package func orders(
        _ request: Admin.ErasureOrdersRequest, _ caller: any Caller
    ) async throws -> Admin.ErasureOrdersResponse {
        if request.isLakeSearch {
            try caller.requireRight(toSpeakFor: request.clusterID)
            return try await ordersAwaitingLake()
        }
        let image = await cluster.image()
        var (response, offered) = (Admin.ErasureOrdersResponse(), [ErasureOrder]())
        for erasure in image.openErasures() {
            var order = erasure.order
            order.scopes = try erasure.scopes(awaiting: request.link, of: request.clusterID, in: image, caller)
            guard !order.scopes.isEmpty else { continue }
            response.awaitingIDs.append(order.id)
            guard !request.knownIDs.contains(order.id), !erasure.collectsKeys(of: order.scopes, in: image) else {
                continue
            }
            offered.append(order)
        }
        let archive = ErasureArchive(of: cluster)
        let asker = Asker(request: request, caller: caller, image: image)
        let wanted = request.wantedIDs.filter { !$0.isEmpty }.prefix(Self.orderCountMax)
        response.hasHistory = true
        if wanted.isEmpty {
            response.history = asker.history(of: request.readsArchive ? try await archive.all() : image.erasures())
        }
        if !request.wantedIDs.isEmpty { offered = try await archive.orders(Array(wanted)).compactMap(asker.share) }
        var room = Self.subjectCountMax
        for var order in offered where response.orders.count < Self.orderCountMax {
            let size =
                order.subjectCount + order.erasedKeyCount
                + order.scopes.reduce(0) { $0 + Self.subjectCountOfTopic + $1.ends.count }
            guard size <= room || response.orders.isEmpty else { break }
            // A partition without a leader delays this order alone.
            guard let scopes = try? await clamped(order.scopes) else { continue }
            order.scopes = scopes
            guard let document = ErasureDocument(order) else { continue }
            response.orders.append(document.text)
            room -= size
        }
        return response
    }

    package func confirm(
        _ request: Admin.ErasureConfirmRequest, _ caller: any Caller
    ) async throws(RPCError) -> Admin.ErasureConfirmResponse {
        try caller.requireRight(toSpeakFor: request.clusterID)
        let image = await cluster.image()
        guard let erasure = image.erasure(request.id),
            try request.isLakeSearch
                ? erasure.awaitsLakeSearch(in: image)
                : !erasure.scopes(awaiting: request.link, of: request.clusterID, in: image, caller).isEmpty
        else { throw RPCError(.notFound, "no erasure '\(request.id)' waits for link '\(request.link)'") }
        var fact = try request.fact()
        guard !request.validateOnly else { return Admin.ErasureConfirmResponse() }
        if request.isLakeSearch, case .confirmed(let search, let places, let limits, var evidence) = fact {
            // The worker is asked again when the follow-up has its certificate.
            let followUp = FollowUp(service: self, erasure: erasure)
            guard let gaps = try await followUp.gaps(in: request.erasure.topics, held: request.erasure.awaited) else {
                return Admin.ErasureConfirmResponse()
            }
            let reported = Set(evidence?.gaps.map(\.name) ?? [])
            evidence?.gaps += gaps.filter { !reported.contains($0.name) }
            fact = .confirmed(search, places: places, limits: limits, evidence: evidence)
        }
        _ = try await cluster.command(ReportErasure(request.id, fact))
        return Admin.ErasureConfirmResponse()
    }
}

/// The link of another cluster, and what it may learn of the orders here.
private struct Asker {
    let request: Admin.ErasureOrdersRequest
    let caller: any Caller
    let image: MetadataImage

    /// The search of the archive also has the topics that the link has yet to announce.
    func history(of erasures: [Erasure]) -> [Admin.ErasureTrace] {
        erasures.flatMap { erasure in
            erasure.order.scopes.filter {
                (request.readsArchive || isShared($0)) && caller.may(.describe, topic: $0.name)
            }.map { scope in
                Admin.ErasureTrace.with {
                    ($0.id, $0.topicID, $0.isRunning) = (erasure.order.id, scope.id, erasure.progress.stage == .running)
                }
            }
        }
    }

    /// The order with only the topics that the link may learn of; nil if there are none.
    func share(of whole: ErasureOrder) -> ErasureOrder? {
        var order = whole
        order.scopes.removeAll { !isShared($0) || !caller.may(.read, topic: $0.name) }
        return order.scopes.isEmpty ? nil : order
    }

    /// Whether the topic has a counterpart in the asking cluster, whichever of the two takes writes.
    private func isShared(_ scope: ErasureScope) -> Bool {
        image.copies(of: scope.id).contains { $0.cluster == request.clusterID }
            || image.mirror(scope.id).flatMap { image.link(named: $0.link) }?.sourceCluster == request.clusterID
    }
}
