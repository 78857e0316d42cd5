// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a worker has last said of a connector, whoever made it. The row is written only when that changes.
public struct ConnectorStatus: Row, Hashable {
    public static let kind = "connector-status"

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
    /// Since when it has not been running.
    var haltedAt: Timestamp?
    /// The automatic restarts since it last ran for a while.
    var restartCount = 0
    var restartedAt: Timestamp?

    public init(_ name: String, of tenant: String, in environment: String, worker: String?, isRegistered: Bool) {
        self.environment = environment
        self.tenant = tenant
        self.name = name
        self.worker = worker
        self.isRegistered = isRegistered
    }

    public var id: String { "\(environment)/\(tenant)/\(isRegistered ? "" : worker ?? "")/\(name)" }
}

extension Connectors {
    public func statuses(of tenant: String, in environment: String) throws -> [ConnectorStatus] {
        try all(ConnectorStatus.self, where: "tenant", is: tenant).filter { $0.environment == environment }
    }

    public func status(of connector: Connector) throws -> ConnectorStatus? {
        try find(ConnectorStatus.self, "\(connector.environment)/\(connector.tenant)//\(connector.name)")
    }
}
