// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
package import Primitives
package import Tenancy
internal import WireProtocol

/// What an operator sees of a cluster. Every operation refuses an account that is no platform administrator.
package struct ClusterService: SubjectService {
    /// A reading is this old only if the job that takes it is held up.
    private static let readingMillisecondsValid: Int64 = 60_000

    package let context: ServiceContext

    /// Both are about any environment, and come from memory. Only the menu asks.
    package var hasSeveralBrokers: Bool { environments.contains { $0.health.info.brokers.count > 1 } }
    package var hasLinks: Bool {
        environments.map(\.regions.memory.sighting).contains { !$0.links.isEmpty || !$0.copies.isEmpty }
    }

    /// The nodes as the portal last saw them, and the doctor's findings.
    package func describe(_ name: String?, within deadline: Deadline? = nil, for account: Account) async throws
        -> ClusterView
    {
        let environment = try environment(name, for: account)
        let examination = try await environment.survey(\.findings, within: deadline) {
            await Examination(of: environment.admin)
        }
        let health = environment.health.including(context.jobFailures.failing)
        let info = health.info
        var view = ClusterView(
            health: HealthView(health),
            brokers: brokers(of: health, in: environment),
            controllers: info.controllers.map {
                ControllerView($0, isCurrent: health.answers && info.controllerID != .none)
            },
            topicCount: Int(info.topicCount), partitionCount: Int(info.partitionCount),
            underReplicatedCount: health.impairedCount, offlineCount: health.offlineCount,
            findings: examination?.value.findings, examinedAt: examination.map { Moment($0.at) })
        view.passedChecks = examination?.value.passedChecks
        view.unknownChecks = examination?.value.unknownChecks
        return view
    }

    /// Answers from memory, without asking the cluster.
    package func brokers(in name: String?, for account: Account) throws -> [BrokerView] {
        let environment = try environment(name, for: account)
        return brokers(of: environment.health, in: environment)
    }

    /// The findings of the last minutes, without any wait. If they are missing or getting old, the doctor starts.
    package func recentFindings(in name: String?, for account: Account) async throws -> Surveyed<[FindingView]>? {
        let environment = try environment(name, for: account)
        let examination = try await environment.surveys.findings.remembered(by: clock) {
            await Examination(of: environment.admin)
        }
        return examination.map { Surveyed(value: $0.value.findings, at: $0.at) }
    }

    /// Answers from memory, without asking the cluster.
    package func figures(in name: String?, over period: HistoryPeriod, for account: Account) throws -> ClusterFigures {
        let environment = try environment(name, for: account)
        let now = clock.now
        return ClusterFigures(
            latest: latestReading(in: environment)?.sample ?? ClusterSample(time: Moment(now)),
            samples: environment.memory.contents.history.samples(over: period, until: now))
    }

    /// Answers from memory, without asking the cluster.
    package func finestPeriod(showingAllOf period: HistoryPeriod, in name: String?, for account: Account) throws
        -> HistoryPeriod
    {
        try environment(name, for: account).memory.contents.history.finestPeriod(showingAllOf: period, until: clock.now)
    }

    /// From memory: each broker's bytes in and out per second over the period, and what has happened in it.
    package func background(in name: String?, over period: HistoryPeriod, for account: Account) throws
        -> (traffic: [NodeID: [Double?]], events: [ClusterEvent])
    {
        let (history, now) = (try environment(name, for: account).memory.contents.history, clock.now)
        return (history.traffic(over: period, until: now), history.events(over: period, until: now))
    }

    /// From memory; nil if the cluster does not answer.
    package func reassignment(in name: String?, for account: Account) throws -> Reassignment? {
        try environment(name, for: account).memory.contents.reassignment
    }

    /// Answers from memory, without asking the cluster.
    package func links(in name: String?, for account: Account) throws -> ClusterLinks {
        ClusterLinks(try environment(name, for: account).regions.memory.sighting) { id in
            environments.first { $0.health.info.clusterID == id }?.name
        }
    }

    /// Answers from memory, without asking the cluster.
    package func drainingBrokers(in name: String?, for account: Account) throws -> [Int] {
        try environment(name, for: account).health.info.brokers.filter(\.isDraining).map { Int($0.nodeID.rawValue) }
    }

    /// Starts or ends a drain. The controllers carry it on by themselves.
    package func drain(broker: String, undo: Bool, in name: String?, by account: Account) async throws {
        let environment = try environment(name, for: account)
        guard let id = environment.health.info.brokers.first(where: { "\($0.nodeID.rawValue)" == broker })?.nodeID
        else { throw TenancyRefusal.invalid(field: "broker", "is not a broker of the cluster", validValue: "") }
        do {
            _ = try await environment.ask(within: .call) { try await $0.drainBroker(id, undo: undo) }
        } catch let error as RPCError where !error.isRetryable && error.code != .deadlineExceeded {
            throw TenancyRefusal.conflict(.wrongState, "\(error.message). \(error.remedy)")
        }
    }

    /// Nil until a recent survey has ended.
    package func partitions(in name: String?, for account: Account) async throws -> Surveyed<[PartitionRow]>? {
        let environment = try environment(name, for: account)
        try environment.requireAnswers()
        return try await environment.survey(\.partitions, within: nil) { try await environment.partitionRows() }
    }

    /// Sorted by name.
    package func settings(ofBroker id: Int, in name: String?, for account: Account) async throws -> [BrokerSettingRow] {
        let environment = try environment(name, for: account)
        let found = try await environment.ask {
            try await $0.describeConfigs([.broker(Int32(clamping: id))], includingDocumentation: true)
        }
        if let error = found.first?.error {
            throw ClusterTrouble.unable(environment: environment.name, because: error.message)
        }
        return found.flatMap(\.entries).map(BrokerSettingRow.init)
    }

    private func environment(_ name: String?, for account: Account) throws -> ClusterEnvironment {
        try account.checkIsPlatformAdmin()
        return try environment(name)
    }

    private func brokers(of health: ClusterHealth, in environment: ClusterEnvironment) -> [BrokerView] {
        let rates = latestReading(in: environment)?.brokers
        return health.info.brokers.map { BrokerView($0, rates: rates?[$0.nodeID], isCurrent: health.answers) }
    }

    private func latestReading(in environment: ClusterEnvironment) -> ClusterReading? {
        let oldest = clock.now.advanced(byMilliseconds: -Self.readingMillisecondsValid)
        guard let reading = environment.memory.contents.latest, reading.sample.time.timestamp >= oldest else {
            return nil
        }
        return environment.health.answers ? reading : nil
    }
}

/// One setting as a broker has it.
package struct BrokerSettingRow: Sendable {
    package enum Origin: Sendable {
        case builtIn, start, allBrokers, thisBroker
    }

    package let name, meaning: String
    /// Nil if it is not set, or is secret.
    package let value: String?
    package let isSecret, needsRestart: Bool
    package let origin: Origin

    fileprivate init(_ entry: Admin.ConfigEntry) {
        name = entry.name
        meaning = entry.documentation
        value = entry.isSensitive ? nil : entry.value
        isSecret = entry.isSensitive
        needsRestart = entry.isReadOnly
        origin =
            switch entry.origin {
            case .broker: .thisBroker
            case .brokerDefault: .allBrokers
            case .staticBroker, .commandLine, .environment, .file: .start
            default: .builtIn
            }
    }
}
