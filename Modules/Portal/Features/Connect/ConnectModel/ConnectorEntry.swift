// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// The state of a connector, a task or a worker. The first six are Connect's own.
public enum ConnectorState: String, Codable, CaseIterable, Sendable {
    case running = "RUNNING"
    case paused = "PAUSED"
    case stopped = "STOPPED"
    case failed = "FAILED"
    case restarting = "RESTARTING"
    case unassigned = "UNASSIGNED"
    /// The worker has not reported on it yet.
    case starting = "STARTING"
    /// The portal keeps it stopped.
    case waiting = "WAITING"
    case unreachable = "UNREACHABLE"
    /// The worker does not have the connector.
    case missing = "MISSING"
    case unknown = "UNKNOWN"
}

public struct ConnectorTask: Codable, Hashable, Sendable {
    public var id: Int
    public var state: ConnectorState
    public var cause: String?

    public init(id: Int, state: ConnectorState, cause: String? = nil) {
        self.id = id
        self.state = state
        self.cause = cause
    }

    /// - Parameter trace: Without secrets.
    public init(id: Int, state: ConnectorState, trace: String?) {
        self.init(id: id, state: state, cause: state == .failed ? trace.flatMap(RootCause.of) : nil)
    }
}

/// A connector with its last known state, as lists and pages show it.
public struct ConnectorEntry: Sendable {
    public var environment, tenant, name: String
    /// Nil if it was made directly on a worker.
    public var connector: Connector?
    /// The user of the worker's application, if it is known.
    public var worker: String?
    public var direction: Connector.Direction?
    public var state: ConnectorState
    public var cause: String?
    public var health = FlowHealth(.unknown)
    public var since: Timestamp?
    public var tasks: [ConnectorTask] = []
    public var topics: [String] = []
    public var warnings: [String] = []
    /// Whether its key has ended, so that it has to be saved again.
    public var needsKey = false

    public init(name: String, tenant: String, environment: String, state: ConnectorState) {
        self.environment = environment
        self.tenant = tenant
        self.name = name
        self.state = state
    }

    /// The entry before the worker has reported anything.
    public init(_ connector: Connector) {
        self.init(name: connector.name, tenant: connector.tenant, environment: connector.environment, state: .starting)
        self.connector = connector
        direction = connector.direction
        since = connector.changedAt
        topics = connector.topics
        cause = connector.holdCause
        if connector.hold != nil { state = .waiting }
    }
}

/// A registered worker with its last known state.
public struct WorkerEntry: Sendable {
    public var worker: ConnectWorker
    public var state = ConnectorState.unknown
    public var cause: String?

    public init(_ worker: ConnectWorker) { self.worker = worker }

    public var warnings: [String] {
        guard worker.application == nil else { return [] }
        return [
            "The registration names no application, so only platform administrators manage the keys of every "
                + "application that could be the worker's. Register it with its application."
        ]
    }
}
