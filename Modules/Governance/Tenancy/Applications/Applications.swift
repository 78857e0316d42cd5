// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A tenant's application, which has its own user in the cluster.
public struct ClientApplication: ProvisionedRow {
    public static let kind = "application"

    /// The cluster that the application uses.
    public var environment: String
    public var tenant: String
    /// The name without the tenant's prefix.
    public var name: String
    public var state = ProvisioningState.requested
    public var trouble: ProvisioningTrouble?
    public var createdBy: String
    public var createdAt: Timestamp
    /// When the newest of the application's keys was issued; nil if it has none.
    public internal(set) var keyedAt: Timestamp?
    /// nil until the first key, and in rows that were written before an application could have two.
    var keyRing: KeyRing?
    /// The issuers of the newest key and of the one before it, apart from `keyRing` so that an index finds them.
    var keyedBy, olderKeyBy: String?
    /// The number of the last identity that it was given, which may have ended.
    var identityCount: Int?
    /// nil for a plain client, and in rows that were written before applications could say what they are.
    var declaredProgram: ApplicationKind?
    /// The pattern from which the application was made, and the name that the team gave its project; else nil.
    public internal(set) var pattern, project: String?
    /// The existing topics that its project has started from, by their roles in the pattern.
    var projectSources: [String: String]?
    /// The user of another tenant that it has succeeded; else nil.
    public internal(set) var movedFrom: String?
    /// The consumer groups of that user whose offsets its move has copied.
    var copiedGroups: [String]?
    /// The users that `movedFrom` had succeeded itself.
    var earlierUsers: [String]?

    /// Its own user, and all that it has succeeded, the latest first.
    var users: [String] { [user, movedFrom].compactMap(\.self) + (earlierUsers ?? []) }

    /// A sender is a plain client, and stays one.
    public var program: Program {
        get { if case .program(let program) = declaredProgram { program } else { .client } }
        set { if hasTeamRights { declaredProgram = newValue == .client ? nil : .program(newValue) } }
    }

    /// Nil unless the application can only write one topic.
    public var sender: Sender? { if case .sender(let sender) = declaredProgram { sender } else { nil } }

    /// False for senders and derived topics, which may use only certain topics.
    public var hasTeamRights: Bool { sender == nil && !isDerived }

    /// All names that the application may use as its tenant's own.
    public var claims: [NameClaim] { hasTeamRights ? NameClaim.claims(of: program, in: tenant) : [] }

    /// The user name that clients log in with: `tenant.name`.
    public var user: String { "\(tenant).\(name)" }
    public var principal: String { "User:\(user)" }
    public var id: String { Self.id(environment, user) }

    public static func id(_ environment: String, _ user: String) -> String { "\(environment)/\(user)" }
}

extension ClientApplication {
    /// A plain client without a key.
    package init(_ name: String, of tenant: String, in environment: String, createdBy: String, createdAt: Timestamp) {
        self.init(environment: environment, tenant: tenant, name: name, createdBy: createdBy, createdAt: createdAt)
    }
}

/// The applications of tenants, and their keys.
public struct Applications<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Applications {
    /// The application, if the account has at least the `needed` role in its tenant.
    public func application(
        _ user: String, in environment: String, for account: Account, as needed: TenantRole
    ) throws -> ClientApplication {
        guard let application = try find(ClientApplication.self, ClientApplication.id(environment, user)),
            try rows.role(of: account, in: application.tenant) != nil
        else { throw TenancyRefusal.notFound("application", name: user) }
        try rows.tenant(application.tenant, for: account, as: needed)
        return application
    }
}

extension Applications<Draft> {
    public mutating func create(
        _ name: String, of tenant: String, in environment: String, as program: Program = .client,
        converter: WorkerTopic.Converter = .avro, by account: Account
    ) throws -> ClientApplication {
        try draft.tenant(tenant, for: account, as: .developer)
        try Draft.check(name: name, "name", example: "billing")
        var application = ClientApplication(
            environment: environment, tenant: tenant, name: name, createdBy: account.email, createdAt: now)
        application.program = program
        guard try find(ClientApplication.self, application.id) == nil else {
            throw TenancyRefusal.alreadyExists("application", name: application.user)
        }
        try draft.checkWithFeatures(.editApplication(application, by: account))
        if program.isWorker { try draft.workers.enrol(application, converter: converter, by: account) }
        put(application)
        return application
    }

    /// Changes what an application is, and thus the names that it may use.
    public mutating func setProgram(
        _ program: Program, of user: String, in environment: String, converter: WorkerTopic.Converter = .avro,
        by account: Account
    ) throws -> ClientApplication {
        var application = try application(user, in: environment, for: account, as: .developer)
        guard application.state != .removing else {
            throw TenancyRefusal.conflict(.busy, "application '\(user)' is being deleted")
        }
        try application.requireNoSender()
        try application.requireNotDerived()
        try draft.checkWithFeatures(.editApplication(application, by: account))
        if program.isWorker, !application.program.isWorker {
            try draft.workers.enrol(application, converter: converter, by: account)
        }
        application.program = program
        application.ask(for: .requested)
        put(application)
        return application
    }

    /// Starts deleting an application, its credentials and its access.
    public mutating func delete(
        _ user: String, in environment: String, by account: Account
    ) throws -> ClientApplication {
        let application = try application(user, in: environment, for: account, as: .admin)
        try application.requireNotDerived()
        try draft.checkWithFeatures(.editApplication(application, by: account))
        return try remove(application, by: account)
    }

    /// Like `delete`, for a caller that has checked the account's rights.
    package mutating func remove(_ application: ClientApplication, by account: Account) throws -> ClientApplication {
        var application = application
        application.ask(for: .removing)
        put(application)
        try draft.identities.endAll(of: application, because: "the application was deleted", by: account)
        try draft.access.endAccess(of: application, by: account)
        return application
    }
}
