// SPDX-License-Identifier: Apache-2.0

package import Erasing
package import KafkaFrontEnd
package import Linking
internal import NodeRuntime
internal import Primitives
package import Restoring
internal import Settings
package import Shard
internal import StorageEngine
import Synchronization
package import Telemetry
package import Transport

/// Gathers the numbers of all shards of a node, and keeps the last ones of each.
package final class NodeObserver: Sendable {
    /// What one scrape leaves for the next.
    private struct Memory: Sendable {
        var numbers: [ShardNumbers?]
        var lag = LagMemory()
    }

    /// Longest that a scrape waits for the shards; a scraper of Prometheus gives up after ten seconds.
    static let scrapeMilliseconds: Int64 = 5_000

    /// The connections to the other brokers, shared with the admin service.
    let peers: PeerBrokers
    /// Runs the duties of this broker's links, and has their last results.
    package let linkKeeper = LinkKeeper()
    /// Does this broker's part of erasures.
    package let eraser = Eraser()
    package let snapshotKeeper = SnapshotKeeper()
    private let node: NodeID
    private let shards: ShardSet
    /// Nil in the simulator, which has no threads.
    private let scrubber: Scrubber?
    /// The listeners, in the order of the setting.
    private let listeners: [FrameListener]
    private let settings: BrokerSettings
    private let clientMetrics: ClientMetricsBoard
    private let dataDirectory: String
    private let diskMechanism: String
    private let memory: Mutex<Memory>
    private let services = Mutex<[@Sendable () -> MetricSet]>([])

    package init(
        shards: ShardSet, identity: BrokerIdentity, listeners: [FrameListener], scrubber: Scrubber?,
        clientMetrics: ClientMetricsBoard, diskMechanism: String
    ) {
        self.shards = shards
        self.scrubber = scrubber
        self.listeners = listeners
        settings = identity.settings
        node = identity.id
        peers = PeerBrokers(identity: identity, loop: shards.loops[BrokerShard.controllerShard])
        self.clientMetrics = clientMetrics
        dataDirectory = identity.dataDirectory
        self.diskMechanism = diskMechanism
        memory = Mutex(Memory(numbers: Array(repeating: nil, count: shards.loops.count)))
    }

    /// Adds the metrics of a service that starts after the broker to each scrape.
    package func include(_ metrics: @escaping @Sendable () -> MetricSet) { services.withLock { $0.append(metrics) } }

    /// Every metric of the catalogue.
    package func metrics(
        of process: ProcessFacts, withinMilliseconds milliseconds: Int64 = scrapeMilliseconds
    ) async -> MetricSet {
        let deadline = ContinuousClock.now + .milliseconds(milliseconds)
        let fresh = await shards.each { await self.shards.numbers(of: $0, by: deadline) }
        let lag = await lag(for: .metrics, by: deadline)
        let numbers = memory.withLock { memory in
            for (index, numbers) in fresh.enumerated() { memory.numbers[index] = numbers ?? memory.numbers[index] }
            return memory.numbers.compactMap(\.self)
        }
        var set = MetricSet()
        add(numbers, to: &set)
        for service in services.withLock({ $0 }) { set.merge(service()) }
        LinkNumbers.add(numbers.map(\.links), duties: linkKeeper.reports(), to: &set)
        lag.add(to: &set, at: shards.loops[0].wallClock)
        clientMetrics.add(to: &set, at: shards.loops[0].now)
        scrub.add(to: &set, at: shards.loops[0].wallClock)
        if let image = await shards.value(of: BrokerShard.controllerShard, by: deadline, { $0.image }) {
            eraser.add(to: &set, from: image, at: shards.loops[0].wallClock)
        }
        if let taken = snapshotKeeper.status?.time {
            let age = max(0, shards.loops[0].wallClock.rawValue.clampedMinus(taken.rawValue))
            set.add(age.clampedTimes(1_000_000), to: MetricCatalogue.snapshotAge)
        }
        addCertificates(to: &set, at: shards.loops[0].wallClock)
        set.addTLSMaterial(at: shards.loops[0].wallClock)
        let unanswered = lag.unansweredShards.union(fresh.indices.filter { fresh[$0] == nil })
        set.add(Int64(unanswered.count), to: MetricCatalogue.unansweredShards)
        set.add(process.suppressedLogLineCount(), to: MetricCatalogue.suppressedLogLines)
        set.add(1, to: MetricCatalogue.buildInfo, process.version, process.commit, diskMechanism)
        ProcessNumbers.read(into: &set)
        set.addRefusedConnections()
        return set
    }

    /// The lag of the groups that this broker coordinates.
    func lag(
        for purpose: LagSurvey.Purpose,
        by deadline: ContinuousClock.Instant = .now + .milliseconds(scrapeMilliseconds)
    ) async -> LagReport {
        let survey = LagSurvey(
            shards: shards, peers: peers, node: node, purpose: purpose, deadline: deadline,
            known: memory.withLock { $0.lag })
        let report = await survey.report()
        if purpose == .metrics { memory.withLock { $0.lag = report.memory } }
        return report
    }

    /// The scrubber's progress.
    var scrub: ScrubNumbers { scrubber?.numbers.withLock { $0 } ?? .idle }
    var scrubIntervalMilliseconds: Int64 { Int64(settings[.scrubIntervalMilliseconds]) }

    private func addCertificates(to set: inout MetricSet, at now: Timestamp) {
        for (address, listener) in zip(settings[.listeners].addresses, listeners) {
            guard let certificate = listener.certificate else { continue }
            let milliseconds = certificate.endsAt.rawValue - now.rawValue
            set.add(milliseconds.clampedTimes(1_000_000), to: MetricCatalogue.certificateTimeLeft, address.name)
        }
    }

    private func add(_ numbers: [ShardNumbers], to set: inout MetricSet) {
        for evidence in LogDamage.Evidence.allKinds { set.add(0, to: MetricCatalogue.damagedRanges, evidence.label) }
        for shard in numbers { shard.add(to: &set, dataDirectory: dataDirectory) }
        // Sort, so that the same series are kept in every scrape if some have to be folded together.
        let partitions = numbers.flatMap(\.partitions).sorted { ($0.topic, $0.index) < ($1.topic, $1.index) }
        for partition in partitions { partition.add(to: &set) }
    }
}
