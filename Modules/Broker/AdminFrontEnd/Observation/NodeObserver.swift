// SPDX-License-Identifier: Apache-2.0

package import Erasing
package import KafkaFrontEnd
package import Linking
internal import NodeRuntime
internal import Primitives
package import Restoring
internal import Settings
package import Shard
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
    package let linkKeeper: LinkKeeper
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
    private let http = Mutex<@Sendable () -> (produce: HTTPCounts, read: HTTPCounts)>({ (HTTPCounts(), HTTPCounts()) })

    package init(
        shards: ShardSet, identity: BrokerIdentity, listeners: [FrameListener], scrubber: Scrubber?,
        clientMetrics: ClientMetricsBoard, diskMechanism: String,
        keyBarrier: KeyBarrier = KeyBarrier()
    ) {
        linkKeeper = LinkKeeper(keyBarrier: keyBarrier)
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

    /// The HTTP port opens after the broker has started, and then says how its counts are read.
    package func observeHTTP(_ counts: @escaping @Sendable () -> (produce: HTTPCounts, read: HTTPCounts)) {
        http.withLock { $0 = counts }
    }

    /// Every metric of a broker.
    package func metrics(
        of process: ProcessFacts, withinMilliseconds milliseconds: Int64 = scrapeMilliseconds
    ) async -> [MetricFamily] {
        let deadline = ContinuousClock.now + .milliseconds(milliseconds)
        let fresh = await shards.each { await self.shards.numbers(of: $0, by: deadline) }
        let lag = await lag(for: .metrics, by: deadline)
        let numbers = memory.withLock { memory in
            for (index, numbers) in fresh.enumerated() { memory.numbers[index] = numbers ?? memory.numbers[index] }
            return memory.numbers.compactMap(\.self)
        }
        let image = await shards.value(of: BrokerShard.controllerShard, by: deadline) { $0.image }
        let now = shards.loops[0].wallClock
        let scrape = BrokerScrape(
            now: now, uptime: shards.loops[0].now, dataDirectory: dataDirectory, shards: numbers,
            partitions: numbers.flatMap(\.partitions).sorted { ($0.topic, $0.index) < ($1.topic, $1.index) },
            unansweredShardCount: lag.unansweredShards.union(fresh.indices.filter { fresh[$0] == nil }).count,
            image: image, lag: LagNumbers(lag, at: now), clients: clientMetrics.snapshot,
            http: http.withLock { $0 }(), scrub: scrub, eraser: eraser, linkDuties: linkKeeper.reports(),
            snapshotTime: snapshotKeeper.status?.time, certificates: certificates,
            suppressedLogLineCount: process.suppressedLogLineCount(),
            process: ProcessMetrics(
                version: process.version, commit: process.commit, diskMechanism: diskMechanism, at: now))
        return BrokerMetrics.table.families(of: scrape)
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

    private var certificates: [(listener: String, endsAt: Timestamp)] {
        zip(settings[.listeners].addresses, listeners).compactMap { address, listener in
            listener.certificate.map { (address.name, $0.endsAt) }
        }
    }
}
