// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy
internal import Text

/// The Kafka Connect cluster that runs a tenant's connectors in one environment.
public struct ConnectWorker: Row, Hashable {
    public static let kind = "connect-worker"

    public var environment, tenant: String
    /// Of its REST port, without a slash at the end.
    public var url: String
    /// The user of the portal's HTTP Basic login.
    public var user: String?
    fileprivate var password: String?
    /// The CA certificates of the REST port in PEM; nil trusts those of the system.
    public var ca: String?
    /// The user as which the worker logs in to the cluster, if the registration names it.
    public var application: String?
    /// Where it runs; nil is outside every residency.
    public var region: String?
    /// Set if the worker reaches the cluster at other addresses than applications are given.
    public var bootstrapServers, registryURL: String?
    public var registeredBy = ""
    public var registeredAt = Timestamp(0)

    public init(of tenant: String, in environment: String, url: String) {
        self.environment = environment
        self.tenant = tenant
        self.url = url
    }

    public var id: String { Self.id(environment, tenant) }
    public static func id(_ environment: String, _ tenant: String) -> String { "\(environment)/\(tenant)" }

    /// The value of the `Authorization` header; nil without a login.
    public var authorization: String? { user.map { "Basic " + Base64.encode("\($0):\(password ?? "")".utf8) } }
}

extension Connectors {
    public func worker(of tenant: String, in environment: String) throws -> ConnectWorker? {
        try find(ConnectWorker.self, ConnectWorker.id(environment, tenant))
    }

    /// The tenant's worker, if the account has at least the `needed` role.
    public func worker(
        of tenant: String, in environment: String, for account: Account, as needed: TenantRole
    ) throws -> ConnectWorker {
        try rows.tenant(tenant, for: account, as: needed)
        guard let worker = try worker(of: tenant, in: environment) else {
            throw TenancyRefusal.conflict(
                .notConfigured,
                "team '\(tenant)' has no Kafka Connect worker in '\(environment)': ask a platform administrator for one"
            )
        }
        return worker
    }

    /// The applications whose keys the present worker has, if the registration would give it another address or region.
    public func keysLeftBehind(by asked: ConnectWorker, at now: Timestamp) throws -> [ClientApplication] {
        guard let earlier = try find(ConnectWorker.self, asked.id),
            earlier.url != asked.url || earlier.region != asked.region
        else { return [] }
        let connectors = try list(of: asked.tenant, in: asked.environment)
        if let busy = connectors.first(where: { $0.isBusy(at: now) }) {
            throw TenancyRefusal.conflict(.busy, "connector '\(busy.name)' is being changed: try again in a moment")
        }
        // The worker's own key would read the connectors' next keys in its config topic.
        return try (connectors.map(\.user) + [earlier.application].compactMap(\.self))
            .compactMap { try find(ClientApplication.self, ClientApplication.id(asked.environment, $0)) }
            .filter { try $0.state != .removing && !($0.keys.isEmpty && rows.identities.list(of: $0).isEmpty) }
    }

    /// Guards the application of a registered worker, whose key reads the secrets of all its connectors.
    public func requireRights(overKeysOf application: ClientApplication, _ account: Account) throws {
        guard !account.isPlatformAdmin, let worker = try worker(of: application.tenant, in: application.environment),
            try worker.application.map({ $0 == application.user }) ?? couldBe(worker, application)
        else { return }
        let reads = worker.application == nil ? "may read" : "reads"
        throw TenancyRefusal.forbidden(
            needs: "a platform administrator, because the key of \(application.user) \(reads) the secrets of connectors"
        )
    }

    /// Whether a worker whose registration names no application could log in as this one.
    private func couldBe(_ worker: ConnectWorker, _ application: ClientApplication) throws -> Bool {
        let user = application.user
        // A worker may start after its registration, and creates its storage only then.
        let wasAtHand = application.createdAt < worker.registeredAt || application.createdBy == worker.registeredBy
        if wasAtHand, application.program.isWorker, try connector(of: application) == nil { return true }
        // A source connector stores only offsets.
        return try all(WorkerTopic.self, where: "tenant", is: worker.tenant).contains {
            try $0.isOfConnect && $0.environment == worker.environment && $0.users.contains(user)
                && $0.name != WorkerTopic.Store.offset.topic(of: user) && find(OwnedTopic.self, $0.id) != nil
        }
    }
}

extension Connectors<Draft> {
    /// Stores or replaces a tenant's worker.
    ///
    /// - Parameter password: Nil keeps the stored one, which is never sent to another address.
    public mutating func register(_ asked: ConnectWorker, password: String?, by account: Account) throws
        -> ConnectWorker
    {
        try account.checkIsPlatformAdmin()
        try draft.tenant(asked.tenant, for: account, as: .admin)
        try check(asked)
        var worker = asked
        let earlier = try find(ConnectWorker.self, worker.id)
        let isSameLogin = earlier?.url == worker.url && earlier?.user == worker.user
        worker.password = password ?? (isSameLogin ? earlier?.password : nil)
        guard (worker.user == nil) == (worker.password == nil) else {
            throw TenancyRefusal.invalid(field: worker.user == nil ? "user" : "password", "is missing", validValue: "")
        }
        worker.registeredBy = account.email
        worker.registeredAt = now
        put(worker)
        return worker
    }

    public mutating func unregisterWorker(of tenant: String, in environment: String, by account: Account) throws {
        try account.checkIsPlatformAdmin()
        guard let worker = try worker(of: tenant, in: environment) else {
            throw TenancyRefusal.notFound("worker", name: tenant)
        }
        let names = try list(of: tenant, in: environment).map(\.name)
        guard names.isEmpty else {
            throw TenancyRefusal.conflict(.inUse, "the worker still has connectors: delete \(listing(names)) first")
        }
        delete(worker)
        try forgetStatuses(of: worker)
    }

    mutating func deleteWorkers(of tenant: String) throws {
        for worker in try all(ConnectWorker.self, where: "tenant", is: tenant) {
            delete(worker)
            try forgetStatuses(of: worker)
        }
        try forget(all(ConnectorStatus.self, where: "tenant", is: tenant))
    }

    private func check(_ worker: ConnectWorker) throws {
        if let other = try all(ConnectWorker.self, where: "url", is: worker.url).first(where: { $0.id != worker.id }) {
            throw TenancyRefusal.conflict(
                .inUse,
                "that is the worker of team '\(other.tenant)' in '\(other.environment)'. A worker cannot be shared, "
                    + "because each of its connectors can reach the secrets of the others")
        }
        if let region = worker.region, !Residency.isRegion(region) {
            throw TenancyRefusal.invalid(field: "region", "is not the name of a region", validValue: "eu")
        }
        if worker.user?.contains(":") == true {
            throw TenancyRefusal.invalid(field: "user", "cannot have a colon", validValue: "portal")
        }
        guard let user = worker.application else { return }
        guard let application = try find(ClientApplication.self, ClientApplication.id(worker.environment, user)),
            application.tenant == worker.tenant, application.program.isWorker, try connector(of: application) == nil
        else {
            throw TenancyRefusal.invalid(
                field: "application", "has to be an application of the team with the program connect or debezium",
                validValue: "\(worker.tenant).connect")
        }
    }
}
