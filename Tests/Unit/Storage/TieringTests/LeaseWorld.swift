// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tiering

/// Clusters around one owner record, in steps of 10 ms. Requests overtake each other, and writes may land late.
final class LeaseWorld {
    static let lease: Int64 = 4_000

    final class Cluster {
        /// Each with the place in the metadata at which it was committed.
        var tokens: [(value: Int64, place: Int)] = []
        var brokers: [Broker] = []
        /// Requests to the store fail.
        var isCutOff = false
        /// Writes are answered with "full".
        var findsStoreFull = false
        /// What the brokers know of their folders; with neither, those may be clones.
        var (isCopy, isOriginal) = (false, false)
        /// What a read finds without a record, if the metadata level has owners.
        var survey = Sighting.vacant
    }

    final class Broker {
        var core: StoreLease
        let registeredAt: Int
        var isCutOff = false
        var pausedUntil: Int64 = 0
        var inbox: [StoreLease.Event] = []

        init(_ core: StoreLease, registeredAt: Int) { (self.core, self.registeredAt) = (core, registeredAt) }
    }

    var entropy: Entropy
    private(set) var time: Int64 = 0
    private(set) var clusters: [Cluster] = []
    var record: OwnerRecord?
    var latencyMax = 30
    /// One write in this many fails, and lands up to three leases later.
    var lateWriteRarity: Int?
    /// Whether two clusters have ever been allowed to write at once.
    private(set) var hasHadTwoOwners = false
    private var due: [Int64: [() -> Void]] = [:]
    private var lastPlace = 0

    init(seed: UInt64) { entropy = Entropy(seed: seed) }

    var now: Instant { Instant(nanoseconds: time * 1_000_000) }

    /// - Parameter tokens: Those of the cluster that this one is a copy of.
    func start(brokerCount: Int = 1, tokens: [(value: Int64, place: Int)] = []) -> Cluster {
        let cluster = Cluster()
        cluster.tokens = tokens
        for _ in 0..<brokerCount { addBroker(to: cluster) }
        clusters.append(cluster)
        return cluster
    }

    func addBroker(to cluster: Cluster) {
        lastPlace += 1
        let core = StoreLease(
            clusterID: "c", broker: NodeID(Int32(lastPlace)), leaseMilliseconds: Self.lease, isPrivate: false)
        cluster.brokers.append(Broker(core, registeredAt: lastPlace))
    }

    func standings(of cluster: Cluster) -> [StoreStanding] { cluster.brokers.map { $0.core.access.standing(at: now) } }

    /// - Parameter each: Runs after every step.
    func run(leases: Double, each: () -> Void = {}) {
        for _ in 0..<Int(leases * Double(Self.lease) / 10) {
            time += 10
            for action in due.removeValue(forKey: time) ?? [] { action() }
            for cluster in clusters {
                for broker in cluster.brokers where broker.pausedUntil <= time { turn(broker, of: cluster) }
            }
            if clusters.count(where: { standings(of: $0).contains(.owner) }) > 1 { hasHadTwoOwners = true }
            each()
        }
    }

    private func turn(_ broker: Broker, of cluster: Cluster) {
        guard !broker.inbox.isEmpty || broker.core.deadline <= now else { return }
        var facts = StoreLease.Facts()
        facts.isKeeper = cluster.brokers.first === broker
        facts.mayStandIn = true
        facts.known = cluster.tokens.map(\.value)
        (facts.isCopy, facts.original) = (cluster.isCopy, cluster.isOriginal ? facts.known : [])
        facts.trusted = cluster.tokens.filter { $0.place > broker.registeredAt }.map(\.value)
        facts.isTokenStale = cluster.brokers.contains { $0.registeredAt > cluster.tokens.last?.place ?? 0 }
        var effects: [StoreLease.Effect] = []
        for event in broker.inbox + [.ticked] { broker.core.step(event, given: facts, at: now, into: &effects) }
        broker.inbox = []
        for effect in effects { perform(effect, for: broker, of: cluster) }
    }

    private func after(upTo milliseconds: Int, _ action: @escaping () -> Void) {
        due[time + 10 + Int64(entropy.index(below: milliseconds) / 10 * 10), default: []].append(action)
    }

    private func perform(_ effect: StoreLease.Effect, for broker: Broker, of cluster: Cluster) {
        let sentAt = now
        let answer = { [self] (event: StoreLease.Event) in after(upTo: latencyMax) { broker.inbox.append(event) } }
        after(upTo: latencyMax) { [self] in
            let isCutOff = cluster.isCutOff || broker.isCutOff
            switch effect {
            case .read:
                let sighting = record.map(Sighting.record) ?? cluster.survey
                answer(.read(isCutOff ? nil : sighting, sentAt: sentAt))
            case .write where isCutOff || cluster.findsStoreFull:
                answer(.writeFailed(isFull: cluster.findsStoreFull))
            case .write(let new) where lateWriteRarity.map({ entropy.chance(1, in: $0) }) == true:
                after(upTo: 3 * Int(Self.lease)) { [self] in record = new }
                answer(.writeFailed(isFull: false))
            case .write(let new):
                record = new
                answer(.written(new, sentAt: sentAt))
            case .rotate:
                lastPlace += 1
                cluster.tokens.append((Int64(lastPlace), lastPlace))
                answer(.rotated)
            }
        }
    }
}
