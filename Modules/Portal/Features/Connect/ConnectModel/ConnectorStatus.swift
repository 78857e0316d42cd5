// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Settings
public import Tenancy

/// A worker's latest report of any of its connectors. The portal writes the row only when the report changes.
public struct ConnectorStatus: Row, Hashable {
    public static let kind = "connector-status"
    // These bound the rows of one worker, whatever it says.
    public static let countMax = 200
    static let topicCountMax = 1_000
    static let taskCountMax = 100
    private static let nameLengthMax = 250

    public var environment, tenant, name: String
    /// The user of the worker's application, if it is known.
    public var worker: String?
    /// Whether it runs on the tenant's registered worker. Otherwise it was read from the storage topics of `worker`.
    public var isRegistered: Bool
    /// Whether the portal made it, so that it has a `Connector` row and its own key.
    public var isManaged = false
    public var direction: Connector.Direction?
    public var system: ExternalSystem?
    /// The topics that it has used, and those that a sink's settings name, sorted.
    public var topics: [String] = []
    /// The replication slot of a PostgreSQL source.
    public var slot: String?
    /// Connect's id of the process that runs it.
    public var process: String?
    public var state = ConnectorState.unknown
    public var cause: String?
    public var tasks: [ConnectorTask] = []
    /// When it got its state.
    public var since = Timestamp(0)
    /// When the worker was asked. An answer to an earlier question does not replace the row.
    var askedAt = Timestamp(0)
    var restarts = RestartBackoff()
    /// What the last validation of a running source has found.
    var checkError: String?
    /// Nil until it was measured in its present state.
    var progress: FlowProgress?
    /// Of a sink, whose failures are its dead letters.
    var outcomes: RecentOutcomes?
    /// Sentences about the ways in which a source could lose changes; nil if there are none.
    var risks: [String]?

    public init(_ name: String, of tenant: String, in environment: String, worker: String?, isRegistered: Bool) {
        self.environment = environment
        self.tenant = tenant
        self.name = String(name.unicodeScalars.prefix(Self.nameLengthMax))
        self.worker = worker
        self.isRegistered = isRegistered
    }

    public var id: String { "\(environment)/\(tenant)/\(isRegistered ? "" : worker ?? "")/\(name)" }

    /// - Parameter config: With its secrets hidden.
    public mutating func take(config: [String: String]) {
        if direction == .sink { topics += [String].split(config["topics"] ?? "") }
        slot = Self.slot(in: config)
    }

    /// The replication slot, if these are the settings of a PostgreSQL source.
    public static func slot(in config: [String: String]) -> String? {
        // Connect also takes the last part of a class, with or without "Connector".
        let plugin = config[ConnectorPolicy.classSetting]?.split(separator: ".").last
        guard plugin == "PostgresConnector" || plugin == "Postgres" else { return nil }
        return String((config["slot.name"] ?? "debezium").prefix(Self.nameLengthMax))
    }

    /// Connect calls a connector RUNNING even if all its tasks have failed, so the tasks decide too.
    public mutating func take(_ own: ConnectorTask, tasks: [ConnectorTask]) {
        let parts = [own] + tasks.sorted { $0.id < $1.id }
        let decisive =
            own.state == .stopped ? own : parts.first { $0.state == .failed } ?? parts.first { $0.state != .running }
        state = decisive?.state ?? .running
        cause = decisive?.cause
        self.tasks = Array(parts.dropFirst().prefix(Self.taskCountMax))
    }

    /// A trace can outlast the settings that it quotes, and the portal then no longer knows their secrets.
    mutating func keepSecrets(hiddenIn earlier: Self) {
        let known = ([earlier.cause] + earlier.tasks.map(\.cause)).compactMap(\.self)
        func hiding(_ cause: String) -> String { known.first { RootCause.reveals(cause, hiddenIn: $0) } ?? cause }
        cause = cause.map(hiding)
        tasks = tasks.map { ConnectorTask(id: $0.id, state: $0.state, cause: $0.cause.map(hiding)) }
    }

    func hasLasted(seconds: Int64, at now: Timestamp) -> Bool { since.advanced(byMilliseconds: seconds * 1_000) <= now }
}

extension Connectors {
    public func statuses(of tenant: String, in environment: String) throws -> [ConnectorStatus] {
        try all(ConnectorStatus.self, where: "tenant", is: tenant).filter { $0.environment == environment }
    }

    public func status(of connector: Connector) throws -> ConnectorStatus? {
        try find(ConnectorStatus.self, "\(connector.environment)/\(connector.tenant)//\(connector.name)")
    }
}
