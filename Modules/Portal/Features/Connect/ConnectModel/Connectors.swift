// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// The Kafka Connect workers of tenants, and the connectors that the portal manages on them.
public struct Connectors<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Rows {
    public var connectors: Connectors<Self> {
        get { Connectors(rows: self) }
        _modify { yield &self[movedInto: Connectors.self] }
    }
}

/// The rows that have to be applied to the cluster before a worker gets a connector.
public struct ConnectorParts: Sendable {
    /// As it is stored: an existing connector keeps its settings until the worker has accepted the new ones.
    public var connector: Connector
    public var application: ClientApplication
    /// The dead letters of a sink, or the schema history of a source.
    public var ownTopic: OwnedTopic?
    public var access: [ProjectAccess] = []
}

extension Connectors {
    /// Sorted by name.
    public func list(of tenant: String, in environment: String) throws -> [Connector] {
        try all(Connector.self, where: "tenant", is: tenant).filter { $0.environment == environment }
    }

    public func connector(of application: ClientApplication) throws -> Connector? {
        try find(Connector.self, application.id)
    }

    /// The connector and its worker, if the account has at least the `needed` role.
    public func connector(
        _ name: String, of tenant: String, in environment: String, for account: Account, as needed: TenantRole
    ) throws -> (connector: Connector, worker: ConnectWorker) {
        try rows.tenant(tenant, for: account, as: needed)
        guard let connector = try find(Connector.self, Connector.id(environment, "\(tenant).\(name)")) else {
            guard try entries(of: tenant, in: environment).contains(where: { $0.name == name }) else {
                throw TenancyRefusal.notFound("connector", name: name)
            }
            throw TenancyRefusal.conflict(
                .wrongState, "connector '\(name)' was made directly on a worker, so change it there")
        }
        return (connector, try worker(of: tenant, in: environment, for: account, as: needed))
    }

    /// Refuses what would hand out a connector's key, or separate the connector from its application.
    public func requireNoConnector(_ application: ClientApplication) throws {
        guard let connector = try connector(of: application) else { return }
        throw TenancyRefusal.conflict(
            .inUse,
            "application '\(application.user)' belongs to the connector '\(connector.name)', and only the worker gets "
                + "its key: change or delete the connector")
    }

    /// A connector cannot leave its team's worker, and a worker's successor could read the secrets of that team.
    func requireMovable(_ application: ClientApplication) throws {
        try requireNoConnector(application)
        guard application.program.isWorker,
            let worker = try worker(of: application.tenant, in: application.environment),
            worker.application ?? application.user == application.user
        else { return }
        throw TenancyRefusal.conflict(
            .inUse,
            "'\(application.user)' may hold the secrets of the team's connectors: remove the team's worker first")
    }

    public func check(name: String) throws {
        try Draft.check(name: name, "name", example: "customers")
        guard name.utf8.count > Connector.nameLengthMax else { return }
        throw TenancyRefusal.invalid(
            field: "name", "has more than \(Connector.nameLengthMax) characters", validValue: "customers")
    }
}

extension Connectors<Draft> {
    /// Keeps the worker's report on all connectors small.
    private static var connectorCountMax: Int { 100 }

    /// Begins to create or change a connector: stores what it needs, and claims it until `end`.
    ///
    /// - Parameter earlier: The row whose secrets the request has taken from the worker.
    public mutating func prepare(
        _ wanted: Connector, after earlier: Connector?, _ wish: ConnectorWish, until end: Timestamp, by account: Account
    )
        throws -> ConnectorParts
    {
        _ = try worker(of: wanted.tenant, in: wanted.environment, for: account, as: .developer)
        let present = try find(Connector.self, wanted.id)
        guard present?.changedAt == earlier?.changedAt, present?.hold == earlier?.hold else { throw wanted.outdated }
        var parts = try existingParts(of: wanted) ?? newParts(of: wanted, by: account)
        if wanted.direction == .sink {
            parts.access = try requestAccess(for: wanted, wish, by: account)
            parts.ownTopic = try deadLetters(of: wanted, wish, by: account)
        } else {
            parts.ownTopic = try history(of: wanted, wish, by: account)
        }
        parts.connector = try claim(parts.connector, until: end)
        // The worker may get the new secrets although the request fails, and its traces must not show them then.
        parts.connector.secretNames = Set(parts.connector.secretNames + wanted.secretNames).sorted()
        // For the same reason, the row knows of added tables and of a stop before the worker does.
        parts.connector.lacksSnapshot = wanted.lacksSnapshot
        if try !missingAccess(of: wanted).isEmpty { try hold(&parts.connector) }
        put(parts.connector)
        return parts
    }

    /// Stores the settings that the worker has accepted, and ends the claim.
    public mutating func complete(_ accepted: Connector, after claimed: Connector, by account: Account) throws
        -> Connector
    {
        guard try holds(claimed) else { throw claimed.outdated }
        var connector = accepted
        connector.createdBy = claimed.createdBy
        connector.createdAt = claimed.createdAt
        connector.changedBy = account.email
        connector.changedAt = now
        return try putKeepingLoss(connector)
    }

    /// Keeps other requests and portals away from a connector, because Connect has no conditional writes.
    public mutating func claim(_ seen: Connector, until end: Timestamp) throws -> Connector {
        guard var connector = try find(Connector.self, seen.id) else {
            throw TenancyRefusal.notFound("connector", name: seen.name)
        }
        guard !connector.isBusy(at: now), connector.changedAt == seen.changedAt else {
            throw TenancyRefusal.conflict(.busy, "connector '\(seen.name)' is being changed: try again in a moment")
        }
        connector.busyUntil = end
        put(connector)
        return connector
    }

    /// Stores the state to which a claimed connector returns after a reset.
    public mutating func beginReset(of claimed: Connector, from state: ConnectorState) throws -> Connector {
        guard try holds(claimed) else { throw claimed.outdated }
        var connector = claimed
        connector.hold = .reset
        connector.stateAfterReset = state
        return try putKeepingLoss(connector)
    }

    /// Stores a claimed connector without its claim, unless that has passed to another request.
    @discardableResult
    public mutating func release(_ claimed: Connector) throws -> Connector {
        var connector = claimed
        connector.busyUntil = nil
        return try holds(claimed) ? putKeepingLoss(connector) : connector
    }

    /// Deletes a connector, and starts deleting its application. Its topics stay.
    public mutating func delete(_ connector: Connector, by account: Account) throws -> ClientApplication? {
        try draft.tenant(connector.tenant, for: account, as: .admin)
        try awaitTables(of: [], from: connector, by: account)
        delete(connector)
        try draft.notices.end(connector.gapNoticeKey)
        if let status = try status(of: connector) { try noteDeletion(of: status) }
        guard let application = try find(ClientApplication.self, connector.id) else { return nil }
        return try draft.applications.remove(application, by: account)
    }

    /// The end of a hold resumes the sink, so one that a person has halted cannot get a hold.
    private func hold(_ sink: inout Connector) throws {
        guard try sink.awaitsAccess || ![.paused, .stopped].contains(status(of: sink)?.state) else {
            throw TenancyRefusal.conflict(
                .wrongState,
                "connector '\(sink.name)' is not running, and an approval would start it: resume it, or first request "
                    + "access for \(sink.user)")
        }
        sink.hold = .access
    }

    private mutating func putKeepingLoss(_ changed: Connector) throws -> Connector {
        var connector = changed
        connector.lostAt = try find(Connector.self, connector.id)?.lostAt
        put(connector)
        return connector
    }

    private func holds(_ claimed: Connector) throws -> Bool {
        try find(Connector.self, claimed.id).map { $0.busyUntil == claimed.busyUntil } ?? false
    }

    private func existingParts(of wanted: Connector) throws -> ConnectorParts? {
        guard let connector = try find(Connector.self, wanted.id) else { return nil }
        guard connector.className == wanted.className else {
            throw TenancyRefusal.invalid(
                field: ConnectorPolicy.classSetting, "cannot be changed: create another connector",
                validValue: connector.className)
        }
        guard let application = try find(ClientApplication.self, wanted.id), application.state != .removing else {
            throw TenancyRefusal.conflict(
                .wrongState, "application '\(wanted.user)' was deleted: delete the connector, and create it again")
        }
        return ConnectorParts(connector: connector, application: application)
    }

    private mutating func newParts(of wanted: Connector, by account: Account) throws -> ConnectorParts {
        try check(name: wanted.name)
        guard try list(of: wanted.tenant, in: wanted.environment).count < Self.connectorCountMax else {
            throw TenancyRefusal.conflict(.limitReached, "a worker can have \(Self.connectorCountMax) connectors")
        }
        guard try find(ClientApplication.self, wanted.id) == nil else {
            throw TenancyRefusal.conflict(
                .nameTaken,
                "there is application '\(wanted.user)' already, and a connector needs its own: choose another name")
        }
        let application = try draft.applications.create(
            wanted.name, of: wanted.tenant, in: wanted.environment, as: wanted.application.program, by: account)
        var connector = wanted
        connector.createdBy = account.email
        connector.createdAt = now
        connector.changedBy = account.email
        connector.changedAt = now
        put(connector)
        return ConnectorParts(connector: connector, application: application)
    }
}

extension Connector {
    public var outdated: TenancyRefusal {
        .conflict(.outdated, "connector '\(name)' was changed meanwhile: save it again")
    }
}
