// SPDX-License-Identifier: Apache-2.0

import Primitives

/// What one run is like, drawn from its seed before anything else (swarm testing: Groce et al., ISSTA 2012).
package struct SwarmOptions: Sendable {
    package enum Scene: String, CaseIterable, Sendable {
        /// Controllers alone: the consensus core with its log on disk.
        case quorum
        /// Controllers as they run: the same core with the log, the snapshots, the decisions and the sessions around it.
        case controllers
        /// `brokers` with only producers and consumers.
        case replicas
        /// `brokers` with clients that copy records exactly once.
        case transactions
        /// `brokers` with a classic group, and one whose members speak the classic and the new protocol in turn.
        case groups
        /// Brokers and controllers as they run: shards, links and repairs around the cores, with clients that speak Kafka's
        /// protocol.
        case brokers
        /// Two such clusters. One mirrors a topic of the other and takes it over, and the other fails back.
        case links
        /// Two clusters with their admin services, and an operator who links, switches and restores them.
        case recovery
        /// `recovery` with an operator who also erases people and sets residencies.
        case erasure
        /// Brokers and controllers that must serve their clients while one of them stays faulty.
        case liveness
        /// The cluster of `liveness` with many partitions, on machines that are short of CPU time.
        case storm
        /// Lake workers on a model of their cluster, with an operator who masks, erases and restores.
        case tables
        /// Workers that commit a derived topic to real brokers, and a team that edits and replays it.
        case derived
        /// `replicas` or `transactions` in three zones, with topics that replicate through the object store.
        case zones
        /// A cluster with such a topic and its admin services, and an operator who erases a key.
        case sweep
        /// Whole workers that divide several derived topics by their leases, on the brokers of `derived`.
        case scheduler
        /// Brokers and controllers whose operator removes a folder or a file, or puts an older copy back.
        case mistakes
        /// `scheduler` with one query, which keeps the totals of two inputs.
        case aggregates

        /// Whether an operator's story drives it, in place of a nemesis.
        package var hasOperator: Bool {
            [.recovery, .erasure, .tables, .derived, .sweep, .scheduler, .mistakes, .aggregates].contains(self)
        }

        /// Whether a `LivenessStory` follows the ordinary faults.
        var hasLivenessStory: Bool { self == .liveness || self == .storm }

        /// Whether it is a short run of `brokers` with one workload, in which a `ReplicaWatcher` checks every log.
        package var isFocused: Bool { self == .replicas || self == .transactions || self == .groups || self == .zones }
    }

    package var scene: Scene
    package var faults: Set<Fault>
    /// How long faults go on; healing and the checks come after.
    package var disturbed: Nanoseconds
    /// Mean time from one occurrence of a fault to the next of the same kind.
    package var faultInterval: Nanoseconds
    package var voterCount: Int
    package var brokerCount: Int
    /// Middle of the time that a message takes.
    package var latency: Nanoseconds
    /// Middle of the time that a synchronize takes.
    package var synchronizeTime: Nanoseconds
    /// How long a shard takes to give one partition its role, or to check its followers.
    package var visitTime: Nanoseconds
    /// How many partitions a shard handles in one turn. A scene has few, so only a small number makes slices.
    package var sliceStepCountMax: Int
    /// Lost messages of 1000, where `loss` is on.
    package var lostOf1000: Int
    /// Not used by the scenes `quorum` and `controllers`.
    package var workloads: Set<Workload>

    /// Whether a run goes on after a violation of its model, to list all of them.
    package var isSurvey = false

    package init(seed: UInt64, scene: Scene? = nil, without excluded: Set<Fault> = []) {
        var entropy = Entropy(seed: seed ^ 0x6f70_7469_6f6e_73)
        let drawn = entropy.pick(
            Scene.allCases.filter { ![.links, .liveness, .storm, .zones].contains($0) && !$0.hasOperator })
        self.scene = scene ?? drawn
        // Each is off in a third of the runs, except in one run of eight that has them all.
        let hasAll = entropy.chance(1, in: 8)
        let ofStore = Fault.ofStore + Fault.ofRelay
        let on = Fault.allCases.filter { !ofStore.contains($0) && (entropy.chance(2, in: 3) || hasAll) }
        faults = Set(on).subtracting(excluded)
        disturbed = .seconds(Int64(entropy.number(in: 30...120)))
        faultInterval = .milliseconds(Int64(entropy.pick([1500, 3000, 6000, 12_000])))
        voterCount = entropy.pick([1, 3, 3, 3, 5])
        brokerCount = entropy.number(in: 3...5)
        latency = .microseconds(Int64(entropy.pick([100, 500, 5000])))
        synchronizeTime = .microseconds(Int64(entropy.pick([100, 1000, 10_000])))
        lostOf1000 = entropy.pick([1, 10, 50])
        workloads = Set(Workload.allCases.filter { $0 == .tier ? !entropy.chance(1, in: 2) : entropy.chance(2, in: 5) })
        var work = Entropy(seed: seed ^ 0x776f_726b)
        visitTime = .microseconds(Int64(work.pick([0, 20, 500])))
        sliceStepCountMax = work.pick(self.scene == .storm ? [1, 2] : [1, 2, 128])
        // Logs are damaged only in runs that remove no records, and few runs can shorten a file: those are kept for it.
        if on.contains(.shortenedFile), !on.contains(.reassignment) {
            workloads.subtract([.compaction, .trimming, .tier])
        }
        if self.scene.isFocused { focus(using: &entropy) }
        if self.scene == .zones {
            faults.formUnion(ofStore.filter { _ in entropy.chance(2, in: 3) || hasAll })
            faults.subtract(excluded)
            spareMachines(in: seed)
        }
        if self.scene == .liveness { shorten(for: LivenessStory(seed: seed), using: &entropy) }
        if self.scene == .storm {
            (voterCount, brokerCount, disturbed, faults, workloads) = (work.pick([1, 3]), 3, 0, [], [])
            (latency, synchronizeTime) = (min(latency, .microseconds(500)), min(synchronizeTime, .milliseconds(1)))
        }
        if self.scene.hasOperator {
            (voterCount, brokerCount, workloads) = (1, entropy.chance(1, in: 8) ? 3 : 1, [.compaction, .tier])
            (latency, synchronizeTime) = (min(latency, .microseconds(500)), min(synchronizeTime, .milliseconds(1)))
            faults = entropy.chance(1, in: 5) ? Set([.kill]).subtracting(excluded) : []
        }
        if self.scene == .tables {
            let own: [Fault] = [.kill, .pause, .loss, .storeOutage, .storeLostAnswer, .storeLateWrite]
            faults = Set(own.filter { _ in entropy.chance(1, in: 2) || hasAll }).subtracting(excluded)
        }
        if self.scene == .derived {
            brokerCount = entropy.pick([1, 3])
            let own: [Fault] = [.kill, .pause, .loss, .clog, .powerCut]
            faults = Set(own.filter { _ in entropy.chance(2, in: 3) || hasAll }).subtracting(excluded)
        }
        if self.scene == .aggregates { brokerCount = entropy.pick([1, 1, 3]) }
        if self.scene == .scheduler || self.scene == .aggregates {
            let own: [Fault] = [.kill, .pause, .loss, .clog, .powerCut, .partition, .wallClockJump]
            faults = Set(own.filter { _ in entropy.chance(2, in: 3) || hasAll }).subtracting(excluded)
        }
        if self.scene == .mistakes { (voterCount, brokerCount, workloads, faults) = (work.pick([1, 1, 3]), 3, [], []) }
        if self.scene == .sweep {
            brokerCount = 3
            let own: [Fault] = [.kill, .storeOutage, .storeSlowness]
            faults = Set(own.filter { _ in entropy.chance(1, in: 2) || hasAll }).subtracting(excluded)
        }
        if self.scene == .links {
            // The story takes about half a minute, and needs both clusters to work for seconds at a time.
            (disturbed, faultInterval) = (disturbed / 2, max(faultInterval, .seconds(3)))
            (voterCount, brokerCount) = (min(3, voterCount), 3)
            workloads.formIntersection([.compaction, .trimming, .tier])
        }
        guard self.scene == .brokers || self.scene == .links, workloads.contains(.tier) else { return }
        // A tier grows only while the cluster works for seconds at a time, which makes a second of the run dearer.
        if self.scene == .brokers { disturbed /= 2 }
        faultInterval = max(2 * faultInterval, .seconds(6))
        faults.formUnion(Set(Fault.ofStore.filter { _ in entropy.chance(2, in: 3) || hasAll }).subtracting(excluded))
    }

    /// The ordinary faults only vary the state in which the lasting one finds the cluster.
    private mutating func shorten(for story: LivenessStory, using entropy: inout Entropy) {
        voterCount = story.strikesController ? 3 : entropy.pick([1, 1, 1, 3])
        brokerCount = story == .twoBrokers ? 5 : entropy.pick([3, 3, 3, 4])
        // This story counts moves, so no other broker's quiet period may end during it.
        disturbed = story == .flapping ? 0 : entropy.span(0, .seconds(2))
        faultInterval = .seconds(3)
        latency = min(latency, .microseconds(500))
        synchronizeTime = min(synchronizeTime, .milliseconds(1))
        workloads = []
        // These would outlast the healing.
        faults.subtract([.wallClockJump, .clockDrift, .membershipChange])
        if story == .flapping { faults = [] }
    }

    /// In one run of eight only the store fails, and in another nothing does. More must hold in those.
    private mutating func spareMachines(in seed: UInt64) {
        guard seed.isMultiple(of: 4) else { return }
        faults = seed.isMultiple(of: 8) ? [] : faults.intersection(Fault.ofStore + Fault.ofRelay)
        latency = min(latency, .microseconds(500))
        synchronizeTime = min(synchronizeTime, .milliseconds(1))
        faultInterval = .seconds(3)
    }

    private mutating func focus(using entropy: inout Entropy) {
        (voterCount, brokerCount, disturbed) = (1, min(4, brokerCount), disturbed / 4)
        faults.subtract([.membershipChange, .shortenedFile])
        // Logs are damaged only in runs in which no replica moves.
        if entropy.chance(1, in: 2) { faults.remove(.reassignment) }
        // Every kind of fault has this interval, and clients need a cluster that works for a second now and then.
        faultInterval *= scene == .replicas ? 2 : 3
        switch scene {
        case .transactions: workloads = entropy.chance(2, in: 3) ? [.transactions, .compaction] : [.transactions]
        case .groups: workloads = [.groups]
        case .zones:
            workloads = entropy.chance(1, in: 3) ? [.transactions] : []
            disturbed = entropy.span(.seconds(3), .seconds(7))
            faultInterval = .seconds(Int64(entropy.pick([4, 6, 8, 10])))
        default: workloads = []
        }
    }
}
