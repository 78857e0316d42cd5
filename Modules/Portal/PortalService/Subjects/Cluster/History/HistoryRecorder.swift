// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Logging
internal import PortalAPI
internal import Primitives
internal import WireProtocol

/// The rounds of `Job.clusterHistory`.
struct HistoryRecorder {
    /// A portal that is killed loses this much of the history.
    private static let saveInterval = Duration.seconds(300)
    /// `Job.groups` rests for up to a minute.
    private static let lagMillisecondsValid: Int64 = 120_000

    private let environment: ClusterEnvironment
    private let logger: Logger
    private var meter = RateMeter()
    private var readAt, savedAt: Duration

    init(_ environment: ClusterEnvironment, logger: Logger) {
        self.environment = environment
        self.logger = logger
        readAt = environment.clock.uptime
        savedAt = readAt
        environment.memory.loadHistory(logger: logger)
    }

    mutating func round() async {
        let (health, clock) = (environment.health, environment.clock)
        let (now, uptime) = (clock.now, clock.uptime)
        let info = health.answers ? health.info : Admin.ClusterInfoResponse()
        var reading = ClusterReading(info, rates: meter.rates(of: info.brokers, at: uptime), at: now)
        if !info.brokers.isEmpty {
            reading.sample.partitionCount = Double(info.partitionCount)
            // The list of impaired topics may be older than the brokers' own counts.
            let impairedCount = max(
                health.impairedCount, Int(info.underReplicatedPartitionCount), Int(info.offlinePartitionCount))
            reading.sample.inSyncPartitionCount = Double(max(0, Int(info.partitionCount) - impairedCount))
        }
        if health.answers, let lag = await environment.groups.memory.worstLag,
            now.rawValue - lag.at.rawValue < Self.lagMillisecondsValid
        {
            reading.sample.worstLagMilliseconds = Double(lag.value)
        }
        let seconds = min(max((uptime - readAt) / .seconds(1), 1), JobAlarms.idleInterval / .seconds(1))
        readAt = uptime
        environment.memory.change { memory in
            memory.latest = reading
            // A wrong time would put the figures at the wrong place, or drop those that seem to be of the future.
            guard !clock.isInDoubt() else { return }
            if !info.brokers.isEmpty { memory.history.forgetBrokers(except: Set(info.brokers.map(\.nodeID))) }
            memory.history.add(reading, lasting: seconds)
            for trouble in Self.troubles(in: health) {
                memory.history.add(ClusterEvent(trouble, isWarning: true, at: now))
            }
            if memory.reassignment?.moves.isEmpty == false {
                memory.history.add(ClusterEvent("Reassignment", isWarning: false, at: now))
            }
        }
        guard uptime - savedAt >= Self.saveInterval else { return }
        savedAt = uptime
        environment.memory.saveHistory(logger: logger)
    }

    private static func troubles(in health: ClusterHealth) -> [String] {
        guard health.answers else { return ["No broker answers"] }
        return health.info.brokers.compactMap { broker in
            if broker.isFenced || broker.error != nil { return "Broker \(broker.nodeID) down" }
            return broker.unfitReason.map { "Broker \(broker.nodeID): \($0.replacing("_", with: " "))" }
        }
    }
}
