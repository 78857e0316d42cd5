// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// What two Myelin clusters tell each other when the right to write a topic passes from one to the other.
package struct SuccessionService: Sendable {
    private let host: LinkHost

    package init(_ host: LinkHost) { self.host = host }

    /// The request that tells the source of a link about its successors, and how to reach them.

    func supersession(
        by successors: [Admin.Succession], of link: Link, isWhole: Bool, _ wayBack: Admin.WayBack
    ) async -> Admin.LinkSupersedeRequest {
        var request = Admin.LinkSupersedeRequest(
            by: successors, in: host.broker.clusterID, of: link, isWhole: isWhole, wayBack)
        if wayBack.addresses.isEmpty { request.wayBack.addresses = await advertisedAddresses(like: link) }
        return request
    }

    /// Of each broker, the listener that has the protocol which the link uses at its source, or else the first.
    private func advertisedAddresses(like link: Link) async -> [String] {
        let wanted = (try? host.source(of: link))?.securityProtocol ?? "PLAINTEXT"
        return await host.cluster.image().brokers().compactMap { broker in
            let listener = broker.listeners.first { $0.securityProtocol.name == wanted } ?? broker.listeners.first
            return listener.map { $0.host.contains(":") ? "[\($0.host)]:\($0.port)" : "\($0.host):\($0.port)" }
        }
    }

    /// Makes the source's topics read-only whose mirrors have taken over, unless they know that already.
    func supersedeSources(
        of link: Link, _ wayBack: Admin.WayBack = Admin.WayBack(),
        withinMilliseconds milliseconds: Int64 = RemoteCluster.millisecondsDefault
    ) async throws {
        let topics = try LinkedTopic.all(of: link, in: await host.cluster.image()).filter(\.mirror.hasTakenOver)
        let source = try host.source(of: link)
        let known = try await source.successions(of: topics.map(\.mirror.sourceTopic), withinMilliseconds: milliseconds)
        let successors = Generations.untold(among: topics, known)
        guard !successors.isEmpty else { return }
        let request = await supersession(
            by: successors, of: link, isWhole: link.state == .idle,
            wayBack)
        _ = try await source.call(Admin.linkSupersede, request, withinMilliseconds: milliseconds)
    }

    // MARK: The source

    /// How long the transactions on a topic that has stopped taking writes may take to end by themselves.
    private static let transactionGraceMilliseconds: Int64 = 1_000

    package func list(_ request: Admin.SuccessionListRequest) async -> Admin.SuccessionListResponse {
        let image = await host.cluster.image()
        return .with {
            $0.bootstrapName = host.broker.settings[.bootstrapName] ?? ""
            $0.listeners = (image.broker(host.broker.id)?.listeners ?? []).map { listener in
                var terms = Admin.ClientListener()
                terms.securityProtocol = listener.securityProtocol.name
                terms.port = Int32(listener.port)
                terms.mechanisms = host.process.mechanisms(of: listener)
                return terms
            }
            $0.topics = Set(request.topics).sorted().compactMap(image.topic(named:)).map {
                Admin.Succession(of: $0, in: image)
            }
        }
    }

    package func supersede(_ request: Admin.LinkSupersedeRequest) async throws -> Admin.LinkSupersedeResponse {
        let image = await host.cluster.image()
        let link = request.linkBack(in: image)
        if request.triesWayBack { _ = try await sourceOnWayBack(link) }
        let step: Supersede.Step = request.resumesWrites ? .resumeWrites : .stopWrites
        let successors = request.successors.map(Successor.init)
        var command = Supersede(step, link: link, successors, validateOnly: request.validateOnly)
        command.attempt = request.attempt
        try await host.linkCommand(command)
        let response = Admin.LinkSupersedeResponse.with {
            ($0.link, $0.keepsOwnSettings, $0.tracksAttempts) = (link.name, true, true)
        }
        guard !request.validateOnly, !request.resumesWrites else { return response }
        try await storeWayBack(of: link)
        if request.drainMilliseconds > 0 {
            let topics = successors.compactMap { image.topic($0.topic)?.name }
            try await settle(topics, Patience(milliseconds: request.drainMilliseconds, host.runtime))
        }
        return response
    }

    /// The client of the cluster that takes over, once it has logged in there.
    func sourceOnWayBack(_ link: Link) async throws(RPCError) -> any SourceCluster {
        do throws(RemoteFault) {
            let source = try host.source(of: link)
            _ = try await source.clusterID()
            return source
        } catch {
            throw RPCError(
                .refused,
                "the link cannot be reversed, because the old primary cannot log in to the new one: \(error.message)",
                remedy: "The old primary's brokers need the link's properties file, and the new primary needs its "
                    + "user, which 'myelin link prepare' creates. --back-source and --back-config name other addresses "
                    + "and another file.")
        }
    }

    func storeWayBack(of link: Link) async throws(RPCError) {
        try await host.linkCommand(AlterLink(link.name, [.source(link.source), .sourceConfig(link.sourceConfig)]))
    }

    /// Waits until superseded topics have their final ends: every leader refuses producers, all records are committed,
    /// and no transaction is open. It aborts the transactions whose producers do not end them.
    func settle(_ topics: [String], _ patience: Patience) async throws {
        var abortAt = host.runtime.now.advanced(byMilliseconds: Self.transactionGraceMilliseconds)
        try await patience.wait(remedy: "'myelin doctor' at the former source tells more.") {
            let progress = await host.mirrors.progress(of: topics)
            if let row = progress.first(where: \.mayGrow) { return row.obstacle("has records that are not committed") }
            let open = progress.filter { $0.stableOffset != $0.endOffset }
            if !open.isEmpty, host.runtime.now >= abortAt {
                try await host.mirrors.abortTransactions(on: Set(open.map(\.topic)))
                abortAt = host.runtime.now.advanced(byMilliseconds: Self.transactionGraceMilliseconds)
            }
            return open.first?.obstacle("has an open transaction")
        }
    }
}
