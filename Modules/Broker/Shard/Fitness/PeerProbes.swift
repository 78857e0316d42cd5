// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
internal import Transport
package import WireProtocol

/// Probes the RPC port and the listeners of a few other brokers.
///
/// A path with a wrong MTU carries small probes, but no records. So a broker that is new or suspected gets padded
/// probes until it answers one. The other probes stay small, because traffic between zones costs money.
package final class PeerProbes {
    /// The latest results for one registration of another broker.
    private struct Results {
        let epoch: BrokerEpoch
        /// The round of `answers`. A lost probe times out after the next one has been answered, and must not count.
        var round: Int
        var answers = true
        var hasAnsweredPadding = false
        var saysFenced = false
        /// The latest result for each listener, by name.
        var listeners: [String: (round: Int, isReached: Bool)] = [:]
    }

    /// Enough for a majority of witnesses in other racks. The cost for a broker does not grow with the cluster.
    private static let targetCountMax = 4
    /// This leaves time for one retransmission of a lost SYN.
    private static let answerMilliseconds: Int64 = 1_500
    /// More than a jumbo frame holds.
    private static let padding = SharedBytes([UInt8](repeating: 0, count: 10 << 10))

    private unowned let shard: BrokerShard
    private var results: [NodeID: Results] = [:]
    private var round = 0
    /// Brokers that are probed besides the usual ones, until they answer.
    private var suspects: Set<NodeID> = []
    /// Set when no client answers this broker, although one of them answers another broker. It lasts until a client is
    /// heard, because the evidence disappears with the connections.
    private(set) var isCutOffFromClients = false

    init(shard: BrokerShard) { self.shard = shard }

    var report: [Symptoms.Peer] {
        // A listener that is unreachable on all brokers may be meant for another network.
        let reachable = Set(results.values.flatMap { $0.listeners.filter(\.value.isReached).keys })
        return results.sorted { $0.key < $1.key }.map { id, found in
            let accepts = found.listeners.allSatisfy { $0.value.isReached || !reachable.contains($0.key) }
            return Symptoms.Peer(id, answers: found.answers, acceptsClients: accepts)
        }
    }

    /// Whether one of the other brokers says that they have taken over this one's partitions.
    var sayFenced: Bool { results.values.contains(where: \.saysFenced) }

    /// Whether none of them answers, so that they may have done so.
    var areSilent: Bool { results.count >= 2 && !results.values.contains(where: \.answers) }

    /// Probes a broker that has not answered another call, so that the controller learns of a broken path to it.
    func suspect(_ broker: NodeID) {
        results[broker]?.hasAnsweredPadding = false
        if suspects.count < Self.targetCountMax { suspects.insert(broker) }
    }

    /// - Parameter silentFollowers: The brokers that do not answer this one's records. They make the probes larger, but
    ///   add no targets. Otherwise one faulty rack would fail most probes of a healthy broker.
    func run(silentFollowers: Set<NodeID>) {
        round += 1
        suspects = suspects.filter { shard.image.broker($0)?.isActive == true }
        let usual = targets()
        let targets = usual + suspects.subtracting(usual.map(\.id)).sorted().compactMap { shard.image.broker($0) }
        results = results.filter { id, found in targets.contains { $0.id == id && $0.epoch == found.epoch } }
        var request = Replicas.ProbeRequest()
        request.broker = shard.node.id
        request.metadataOffset = shard.imageOffset
        // Only what this broker has seen itself is passed on, or a suspicion would circulate forever.
        let unanswering = silentFollowers.union(results.filter { !$0.value.answers }.keys)
        request.suspects = Array(unanswering.sorted().prefix(Self.targetCountMax))
        switch shard.duties?.clientNetwork?.survey(among: nil) {
        case .silent(let hosts)?: request.silentHosts = hosts
        case .heard?, nil: isCutOffFromClients = false
        }
        for target in targets { probe(target, with: request) }
    }

    /// The brokers that follow this one in a ring whose racks alternate. All brokers have equally many witnesses.
    private func targets() -> [BrokerRecord] {
        let members = shard.image.brokers().filter { $0.isActive || $0.id == shard.node.id }
        let racks = Dictionary(grouping: members) { $0.rack ?? "" }.sorted { $0.key < $1.key }
        let ring = racks.flatMap { $0.value.enumerated() }.sorted { $0.offset < $1.offset }.map(\.element)
        guard let place = ring.firstIndex(where: { $0.id == shard.node.id }) else { return [] }
        return (1..<ring.count).prefix(Self.targetCountMax).map { ring[(place + $0) % ring.count] }
    }

    private func probe(_ target: BrokerRecord, with request: Replicas.ProbeRequest) {
        guard let endpoint = target.rpc else { return }
        if results[target.id] == nil { results[target.id] = Results(epoch: target.epoch, round: round) }
        // The fault may be at this end of a path, which only the other paths can show.
        let isPadded = !request.suspects.isEmpty || results[target.id]?.hasAnsweredPadding == false
        var request = request
        if isPadded { request.padding = Self.padding }
        shard.peerCalls?.call(
            target.id, at: endpoint, Replicas.probe, request, withinMilliseconds: Self.answerMilliseconds
        ) { [weak self, round] result in
            guard let self, let known = results[target.id], known.round <= round else { return }
            let response = try? result.get()
            results[target.id]?.round = round
            results[target.id]?.answers = response != nil
            if isPadded {
                results[target.id]?.hasAnsweredPadding = response != nil
                if response != nil { suspects.remove(target.id) }
            }
            results[target.id]?.saysFenced = response?.isCallerFenced == true
            if response?.hearsSilentHost == true { isCutOffFromClients = true }
        }
        for listener in target.listeners {
            shard.duties?.clientNetwork?.probe(listener, withinMilliseconds: Self.answerMilliseconds) {
                [weak self, round] isReached in
                guard let self, results[target.id]?.listeners[listener.name]?.round ?? 0 <= round else { return }
                results[target.id]?.listeners[listener.name] = (round, isReached)
            }
        }
    }

    /// The other broker's end of `Replicas.probe`.
    package static func serve(
        _ request: Replicas.ProbeRequest, on shard: BrokerShard, reply: @escaping (Replicas.ProbeResponse) -> Void
    ) {
        shard.ask(
            BrokerShard.controllerShard,
            { shard, reply in
                let peers = shard.duties?.membership?.fitness.peers
                for broker in request.suspects { peers?.results[broker]?.hasAnsweredPadding = false }
                var response = Replicas.ProbeResponse()
                response.isCallerFenced =
                    shard.imageOffset > request.metadataOffset && shard.image.broker(request.broker)?.isFenced == true
                // A closed port explains the silence, and the probes will also show when it is open again.
                let caller = peers?.report.first { $0.broker == request.broker }
                response.hearsSilentHost =
                    !request.silentHosts.isEmpty && caller?.acceptsClients != false
                    && shard.duties?.clientNetwork?.survey(among: request.silentHosts) == .heard
                reply(response)
            }, then: reply)
    }
}
