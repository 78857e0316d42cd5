// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import PortalAPI
internal import Settings
package import Tenancy

/// The external identities of applications, and the prefixes that are delegated to tenants.
package struct IdentityService: SubjectService {
    package let context: ServiceContext
    @Given var applicationService: ApplicationService
    @Given var tenantService: TenantService

    package func loginOptions(in environment: String?) async throws -> ClusterLogins {
        try await self.environment(environment).identities.loginOptions()
    }

    /// The identities of applications and their open requests for more, by the application's id. The caller has read
    /// the applications for an account, and so has checked its rights.
    package func identities(of applications: [ClientApplication]) async throws -> [String: [IdentityView]] {
        try await store.read { rows in
            var views: [String: [IdentityView]] = [:]
            for application in applications {
                let waiting = try rows.identities.requests(of: application).compactMap { request in
                    request.identity.map { IdentityView($0, request: request.id) }
                }
                views[application.id] = try rows.identities.list(of: application).map { IdentityView($0) } + waiting
            }
            return views
        }
    }

    package func identities(of application: ClientApplication) async throws -> [IdentityView] {
        try await identities(of: [application])[application.id] ?? []
    }

    package func identity(numbered number: String, of application: ClientApplication) async throws -> IdentityView {
        IdentityView(try await store.read { try $0.identities.identity(numbered: number, of: application) })
    }

    /// Whether a token, certificate or principal that has the application's name logs in as it without a binding.
    package func admitsUnboundName(of application: ClientApplication) async throws -> Bool {
        try await environment(application.environment).identities.admitsUnboundName(of: application.user)
    }

    /// Refuses an identity that the cluster could not check. Nothing is stored.
    @discardableResult
    package func check(_ wish: IdentityWish, in environment: ClusterEnvironment) async throws -> NewIdentity {
        let new = try wish.checked(against: await environment.identities.loginOptions())
        _ = try await environment.clientEndpoint(forCertificates: new.external.kind == .certificate)
        return new
    }

    /// Creates an application without a key. If its identity needs an approval, it cannot log in until then.
    package func create(
        _ name: String, of tenant: String, in environment: String?, as program: Program, with wish: IdentityWish,
        by account: Account
    ) async throws -> ReadySettings {
        if let earlier = try await earlierOutcome() { return try await bringAbout(earlier) }
        let (environment, user, id) = (try self.environment(environment), "\(tenant).\(name)", Secret.random(count: 12))
        try await tenantService.claimName(of: tenant, in: environment, by: account)
        let new = try await check(wish, in: environment)
        if program.isWorker { try await provisioner.catalogStorage(of: user, in: environment) }
        let login = ClientLogin(new, of: user)
        let converter = await applicationService.converter(for: program, as: login, in: environment)
        return try await decide(in: environment, isNewApplication: true) { draft in
            _ = try draft.applications.create(
                name, of: tenant, in: environment.name, as: program, converter: converter, by: account)
            return try draft.identities.add(new, to: user, in: environment.name, id: id, by: account)
        }
    }

    /// Binds an identity beside the application's other logins, or asks the platform's administrators to.
    package func add(_ wish: IdentityWish, to user: String, in environment: String?, by account: Account) async throws
        -> ReadySettings
    {
        if let earlier = try await earlierOutcome() { return try await bringAbout(earlier) }
        let (environment, id) = (try self.environment(environment), Secret.random(count: 12))
        _ = try await applicationService.keyHolder(user, in: environment.name, for: account, toIssue: true)
        let new = try await check(wish, in: environment)
        return try await decide(in: environment) {
            try $0.identities.add(new, to: user, in: environment.name, id: id, by: account)
        }
    }

    /// Ends one identity of an application, and the connections that logged in with it.
    package func end(_ number: String, of user: String, in environment: String?, by account: Account) async throws {
        let environment = try await context.environmentName(environment)
        let identity = try await store.change {
            try $0.identities.end(number: number, of: user, in: environment, by: account)
        }
        RequestTrail.note { $0.fields.append("identity=\(identity.external)") }
        try await provisioner.settle(identity)
    }

    private func earlierOutcome() async throws -> IdentityOutcome? {
        try await RequestReceipts(store: store).earlierDecision(IdentityOutcome.self)
    }

    /// The rows are asked before the cluster, whose refusal would name another team's application.
    private func decide(
        in environment: ClusterEnvironment, isNewApplication: Bool = false,
        _ decision: @escaping ChangeTerms.Decision<IdentityOutcome>
    ) async throws -> ReadySettings {
        let planned = try await store.plan(decision).identity
        try await environment.identities.check(planned.external, for: planned.application)
        // As soon as the row is stored, any portal may give the application its team's rights.
        if isNewApplication { try await environment.identities.reserveName(of: planned.application) }
        return try await bringAbout(store.change(decision))
    }

    private func bringAbout(_ outcome: IdentityOutcome) async throws -> ReadySettings {
        try await provisioner.settle(outcome.application)
        if outcome.request == nil { try await provisioner.bind(outcome.identity) }
        var settings = try await applicationService.readySettings(
            of: outcome.application, as: outcome.identity, in: environment(outcome.application.environment))
        settings.request = outcome.request
        return settings
    }
}

// MARK: Delegations

extension IdentityService {
    package func delegations(of tenant: String, for account: Account) async throws -> [IdentityDelegation] {
        try await store.read { try $0.identities.delegations(of: tenant, for: account) }
    }

    package func delegate(_ new: NewDelegation, to tenant: String, by account: Account) async throws
        -> IdentityDelegation
    {
        try account.checkIsPlatformAdmin()
        let environment = try self.environment(new.environment)
        let scope = try await environment.identities.loginOptions()
            .scope(new.kind ?? .token, issuer: new.issuer ?? "", prefix: new.prefix)
        return try await store.change {
            try $0.identities.delegate(scope, to: tenant, in: environment.name, by: account)
        }
    }

    package func endDelegation(_ name: String, of tenant: String, by account: Account) async throws {
        try await store.change { try $0.identities.endDelegation(name, of: tenant, by: account) }
    }
}

extension TenancyStore {
    /// What a decision would return now. Nothing is stored.
    func plan<Outcome: Sendable>(_ decision: @escaping ChangeTerms.Decision<Outcome>) async throws -> Outcome {
        try await read { rows in
            var draft = Draft(rows, at: rows.now)
            return try decision(&draft)
        }
    }
}

extension Provisioner {
    /// Brings a new identity into its cluster. As before a key, a worker's storage topics are protected first.
    func bind(_ identity: ApplicationIdentity) async throws {
        if let application = try await store.read({ try $0.identities.application(of: identity) }) {
            try await settleStorage(of: application)
        }
        try await settle(identity)
    }
}
