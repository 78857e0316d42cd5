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

/// Takes over the source's orders for the topics of a link, and tells the source when they are certified.
///
/// Each becomes an order of this cluster, which its own mirrors take over in turn. The source's certificate waits for
/// the confirmation, so nothing is lost while the link is paused or down. The orders that did not wait, as after a
/// takeover, are found by comparing what the two clusters have had.
struct ErasuresDuty: LinkDuty {
    static let name = "erasures"
    static let intervalMilliseconds: Int64 = 1_000
    /// An idle link asks in one of this many rounds.
    private static let idleRoundCount = 3
    /// A comparison that has left something open is repeated after this many rounds, unless the orders change.
    private static let retryRoundCount = 10

    static func runs(for link: Link) -> Bool { link.state != .paused }

    private var exchange = ErasureExchange()
    /// What the metadata of the two clusters showed at the last comparison, which may have read both archives.
    private var compared: (gaps: ErasureGaps, mirrors: [Mirror], findings: [ErasureExchange.Finding], round: Int)?
    /// As of the last change of the link's mirrors, since that may read both archives.
    private var namesakes: (orders: NamesakeOrders, mirrors: [TopicID], isCompared: Bool)?
    private var roundCount = 0
    /// Whether the source has turned out not to be Myelin. An idle link then leaves it alone.
    private var isForeign = false
    /// Why the source of an idle link has not answered.
    private var silence: String?

    mutating func run(_ round: inout LinkRound, on host: LinkHost) async throws {
        let mirrors = round.image.mirrors(of: round.link.name)
        roundCount += 1
        do { try await reportNamesakes(in: &round, on: host) } catch { round.fails(with: error) }
        defer { for finding in compared?.findings ?? [] { finding.add(to: &round) } }
        guard round.link.state == .idle else { return try await work(on: mirrors, &round, host) }
        defer {
            if let silence { round.notes("", "the erasures cannot be compared with the other cluster's: \(silence)") }
        }
        guard round.isOnDemand || roundCount % Self.idleRoundCount == 1, !mirrors.isEmpty, !isForeign else { return }
        silence = nil
        do { try await work(on: mirrors, &round, host) } catch let fault as RemoteFault {
            // After a takeover, a source that stays away is no news, unless it has orders to get.
            if !ErasureGaps(own: round.image.erasures(), theirs: [], mirrors: mirrors).isEmpty {
                silence = fault.message
            }
        }
    }

    /// Names the orders that a mirror has started without, until they have run on it.
    private mutating func reportNamesakes(in round: inout LinkRound, on host: LinkHost) async throws {
        let topics = round.mirrors.map(\.topic)
        guard round.image.hasErasures, !topics.isEmpty else { return }
        if namesakes?.mirrors != topics.map(\.id) {
            let all = try await ErasureArchive(of: host.cluster).all().map(\.order)
            let found = NamesakeOrders(among: all, of: Set(topics.map(\.name)), link: round.link.name, in: round.image)
            namesakes = (found, topics.map(\.id), false)
        }
        guard var known = namesakes, !known.orders.orders.isEmpty else { return }
        known.orders.dropRepeated(by: round.image.erasures().map(\.order), in: round.image)
        if !known.isCompared || round.isOnDemand, let source = try? host.source(of: round.link) {
            // The rest of the round reports a source that does not answer.
            known.isCompared =
                (try? await ErasurePeer(source, of: round.link, on: host).dropKnown(from: &known.orders)) != nil
        }
        namesakes = known
        for order in known.orders.distinct {
            round.lacks(
                "erasure:\(order.id)",
                "erasure \(order.id) of an earlier topic '\(order.topic)' has not run on the mirror",
                remedy: "When the mirror has caught up, run: myelin erase repeat \(order.id)")
        }
    }

    private mutating func work(on mirrors: [Mirror], _ round: inout LinkRound, _ host: LinkHost) async throws {
        let source = try host.source(of: round.link)
        isForeign = try await !source.isMyelin()
        guard !isForeign else { return }
        let peer = ErasurePeer(source, of: round.link, on: host)
        let taken = round.image.erasures().filter { $0.order.origin?.link == round.link.name }
        let response = try await peer.ask { $0.knownIDs = taken.compactMap(\.order.origin?.id) }
        round.checkedCount += Set(response.awaitingIDs + response.history.map(\.id)).count
        for text in response.orders {
            do { try await takeOver(ErasureDocument.order(in: text), from: peer, in: &round) } catch {
                round.fails(with: error)
            }
        }
        for erasure in taken {
            guard let id = erasure.order.origin?.id, response.awaitingIDs.contains(id) else { continue }
            guard erasure.progress.stage == .certified else {
                round.notes("erasure:\(id)", "erasure \(id) of the source is under way here as \(erasure.order.id)")
                continue
            }
            if round.applies { try await peer.confirm(id, by: erasure.description(in: round.image)) }
        }
        let gaps = ErasureGaps(own: await host.cluster.image().erasures(), theirs: response.history, mirrors: mirrors)
        let isKnown = compared.map {
            ($0.gaps, $0.mirrors) == (gaps, mirrors)
                && ($0.findings.isEmpty || roundCount < $0.round + Self.retryRoundCount)
        }
        if isKnown != true || round.isOnDemand {
            let findings = try await exchange.run(with: peer, for: mirrors, in: &round)
            compared = (gaps, mirrors, findings, roundCount)
        }
    }

    private func takeOver(_ theirs: ErasureOrder, from peer: ErasurePeer, in round: inout LinkRound) async throws {
        let pair = try await peer.pair(for: round.image.mirrors(of: round.link.name), in: round.image)
        // Until the former source knows of a takeover, each cluster may count the other as its mirror. They would pass
        // one order back and forth without end.
        let isEcho = round.image.erasures().contains { own in
            theirs.id.hasPrefix(own.order.id + ".") && own.progress.stage != .certified
                && own.order.scopes.contains { round.image.mirror($0.id)?.state == .writable }
        }
        guard round.applies, !isEcho, let order = pair.arriving(theirs, at: nil) else {
            return round.lacks("erasure:\(theirs.id)", "erasure \(theirs.id) of the source has not begun here")
        }
        try await peer.place(order, in: &round)
    }
}
