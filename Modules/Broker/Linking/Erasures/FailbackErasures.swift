// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives

/// Gives the former source and its successor each other's orders, before a failback copies or saves any record.
struct FailbackErasures {
    private let peer: ErasurePeer
    /// The topics that have yet to be cut. In a dry run they may not know that they are superseded.
    private let mirrors: [Mirror]

    init(_ successors: [Successor], of link: Link, at source: any SourceCluster, on host: LinkHost) async {
        let image = await host.cluster.image()
        peer = ErasurePeer(source, of: link, on: host)
        mirrors = successors.filter { ![.mirroring, .savingTail].contains(image.mirror($0.topic)?.state) }.map {
            Mirror(
                topic: $0.topic, link: link.name, sourceTopic: $0.name, sourceID: $0.id, generation: $0.generation,
                state: .superseded)
        }
    }

    /// The orders that cannot be exchanged are losses, and the others notes; nil if there is nothing to say.
    func plan() async throws -> LinkPlan? {
        var (round, findings) = try await exchange(.compare)
        guard !findings.isEmpty else { return nil }
        for finding in findings { finding.add(to: &round) }
        round.checkedCount = findings.count
        var inventory = LinkInventory(of: peer.link, [round.report(at: peer.host.runtime.wallClock)])
        inventory.coversParts = false
        return LinkPlan(inventory)
    }

    /// Returns when neither cluster has the records of an order that the other has had.
    ///
    /// - Parameter accepted: The losses that the operator has accepted. Any other order is waited for.
    func complete(accepting accepted: [String], _ patience: Patience) async throws {
        try await patience.wait(
            remedy: "Nothing has been cut. Follow it with 'myelin erase status' in that cluster, and fail back again."
        ) {
            try await exchange(.apply).findings.first { finding in
                finding.kind == .pending
                    || finding.kind == .lack
                        && !accepted.contains { $0 == "erasure:\(finding.id)" || $0.hasPrefix("set:") }
            }?.problem
        }
    }

    private func exchange(
        _ mode: LinkRound.Mode
    ) async throws -> (round: LinkRound, findings: [ErasureExchange.Finding]) {
        let image = await peer.host.cluster.image()
        var round = LinkRound(of: ErasuresDuty.name, peer.link, mode, isOnDemand: true, image: image)
        round.isFailback = true
        var exchange = ErasureExchange()
        let findings = try await exchange.run(with: peer, for: mirrors, in: &round)
        return (round, findings)
    }
}
