// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives

/// The external identities of applications, and who may bind them.
///
/// - SeeAlso: docs/guides/identities.md
public struct Identities<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Identities {
    /// The identities of an application that have not been ended, the oldest first.
    public func list(of application: ClientApplication) throws -> [ApplicationIdentity] {
        try all(ApplicationIdentity.self, where: "application", is: application.user)
            .filter { $0.belongs(to: application) && $0.state != .removing }.sorted { $0.number < $1.number }
    }

    public func identity(numbered number: String, of application: ClientApplication) throws -> ApplicationIdentity {
        guard let identity = try list(of: application).first(where: { $0.number == Int(number) }) else {
            throw TenancyRefusal.notFound("identity", name: number)
        }
        return identity
    }

    /// The application's open requests for identities, the oldest first.
    public func requests(of application: ClientApplication) throws -> [ApprovalRequest] {
        try rows.requests.openRequests(where: "application", is: application.user)
            .filter { $0.identity?.belongs(to: application) == true }.sorted { $0.createdAt < $1.createdAt }
    }

    /// The identity's application; nil if that is deleted.
    public func application(of identity: ApplicationIdentity) throws -> ClientApplication? {
        try find(ClientApplication.self, ClientApplication.id(identity.environment, identity.application))
            .flatMap { identity.belongs(to: $0) && $0.state != .removing ? $0 : nil }
    }

    /// Refuses an identity that another application of its cluster has. A workload belongs to one tenant, so it also
    /// refuses one that is bound or delegated to another tenant in any environment.
    ///
    /// - Returns: Whether it is delegated to the application's own tenant.
    @discardableResult
    fileprivate func requireUnclaimed(_ identity: ApplicationIdentity, for account: Account) throws -> Bool {
        if let bound = try find(ApplicationIdentity.self, identity.id) {
            guard bound.state != .removing else {
                throw TenancyRefusal.conflict(.busy, "the former binding of \(identity.text) is still being ended")
            }
            // The names of other teams' applications are not for everybody.
            let holder = try rows.role(of: account, in: bound.tenant) == nil ? "another team" : "'\(bound.application)'"
            throw TenancyRefusal.conflict(
                .nameTaken, "\(identity.text) is bound to \(holder): an identity logs in as one application only")
        }
        let twins = try all(ApplicationIdentity.self, where: "claim", is: identity.claim)
        if let twin = twins.first(where: { $0.tenant != identity.tenant && $0.state != .removing }) {
            throw TenancyRefusal.conflict(
                .nameTaken, "\(twin.text) is bound to another team in '\(twin.environment)', which has to end it first")
        }
        let delegations = try delegations(of: identity.external.kind).filter { $0.reserves(identity.external) }
        if let other = delegations.first(where: { $0.tenant != identity.tenant }) {
            throw TenancyRefusal.conflict(
                .nameTaken, "\(identity.text) is delegated to team '\(other.tenant)', so only that team can bind it")
        }
        return delegations.contains { $0.environment == identity.environment && $0.covers(identity.external) }
    }
}

extension Identities<Draft> {
    /// Binds an identity to an application, or asks the platform's administrators to.
    ///
    /// If the application has the identity already, its token URL changes, and a suspension ends.
    /// - Parameter id: A unique id for the request, should one be needed.
    public mutating func add(
        _ new: NewIdentity, to user: String, in environment: String, id: String, by account: Account
    ) throws -> IdentityOutcome {
        let application = try draft.applications.application(user, in: environment, for: account, as: .developer)
        try checkMayHaveIdentities(application, for: account)
        var identity = ApplicationIdentity(
            environment: environment, tenant: application.tenant, application: user,
            applicationCreatedAt: application.createdAt, external: new.external, claim: new.external.folded.digest,
            tokenURL: new.tokenURL,
            boundBy: account.email, boundAt: now)
        if var present = try list(of: application).first(where: { $0.id == identity.id }) {
            present.tokenURL = new.tokenURL ?? present.tokenURL
            if let obstacle = present.obstacle, present.suspendedAt != nil {
                guard account.isPlatformAdmin else {
                    throw TenancyRefusal.conflict(.wrongState, "\(present.text) cannot log in: \(obstacle)")
                }
                try liftSuspension(of: &present)
                (present.approvedBy, present.boundAt) = (account.email, now)
                present.ask(for: .requested)
            }
            put(present)
            return IdentityOutcome(application: application, identity: present, request: nil)
        }
        let isDelegated = try requireUnclaimed(identity, for: account)
        let waiting = try requests(of: application)
        let earlier = waiting.first { $0.identity?.id == identity.id }
        guard isDelegated || account.isPlatformAdmin else {
            if let earlier { throw TenancyRefusal.alreadyExists("open request", name: earlier.id) }
            try requireRoom(in: application, besides: waiting.count)
            let purpose = try draft.text(new.purpose, "purpose", countMax: 1_000, example: "", isOptional: true)
            let request = ApprovalRequest(
                id: id, subject: .identity(identity), application: user, tenant: application.tenant, decider: "",
                purpose: purpose.isEmpty ? "To log in without a password" : purpose, createdBy: account.email,
                createdAt: now)
            _ = try draft.requests.submit(request, by: account)
            return IdentityOutcome(application: application, identity: identity, request: id)
        }
        if var request = earlier {
            try draft.requests.end(&request, .revoked, by: account, reason: "the identity was bound directly")
        }
        identity.approvedBy = isDelegated ? nil : account.email
        return try bind(identity, to: application)
    }

    /// Binds the identity of a request that a platform administrator approves.
    mutating func approve(_ asked: ApplicationIdentity, by account: Account) throws {
        guard let application = try application(of: asked) else {
            throw TenancyRefusal.conflict(
                .outdated, "application '\(asked.application)' was deleted since the request was made")
        }
        try checkMayHaveIdentities(application, for: account)
        try requireUnclaimed(asked, for: account)
        var identity = asked
        identity.boundAt = now
        identity.approvedBy = account.email
        _ = try bind(identity, to: application)
    }

    /// Starts ending one identity of an application.
    public mutating func end(
        number: String, of user: String, in environment: String, by account: Account
    ) throws -> ApplicationIdentity {
        let application = try draft.applications.application(user, in: environment, for: account, as: .developer)
        try draft.checkWithFeatures(.editKeys(of: application, by: account))
        return try end(identity(numbered: number, of: application))
    }

    /// Starts ending all identities of an application, and withdraws its requests for more. The caller has checked the
    /// account's rights.
    @discardableResult
    public mutating func endAll(of application: ClientApplication, because reason: String, by account: Account) throws
        -> EndedIdentities
    {
        let waiting = try requests(of: application)
        for var request in waiting { try draft.requests.end(&request, .revoked, by: account, reason: reason) }
        return EndedIdentities(identities: try list(of: application).map { try end($0) }, requests: waiting.map(\.id))
    }

    mutating func end(_ identity: ApplicationIdentity) throws -> ApplicationIdentity {
        var identity = identity
        try liftSuspension(of: &identity)
        identity.ask(for: .removing)
        put(identity)
        return identity
    }

    private mutating func bind(_ identity: ApplicationIdentity, to application: ClientApplication) throws
        -> IdentityOutcome
    {
        try requireRoom(in: application)
        var (identity, application) = (identity, application)
        identity.number = (application.identityCount ?? 0) + 1
        application.identityCount = identity.number
        put(application)
        put(identity)
        return IdentityOutcome(application: application, identity: identity, request: nil)
    }

    private func requireRoom(in application: ClientApplication, besides requestCount: Int = 0) throws {
        let countMax = IdentityBindings.countPerUserMax
        guard try list(of: application).count + requestCount >= countMax else { return }
        throw TenancyRefusal.conflict(
            .limitReached, "application '\(application.user)' has or awaits \(countMax) identities: end one first")
    }

    /// An identity gives what a key gives, so the rules for handing out a key apply.
    private func checkMayHaveIdentities(_ application: ClientApplication, for account: Account) throws {
        guard application.state != .removing else {
            throw TenancyRefusal.conflict(.busy, "application '\(application.user)' is being deleted")
        }
        try application.requireNoSender()
        try application.requireNotDerived()
        try draft.checkWithFeatures(.editKeys(of: application, by: account))
        try draft.checkWithFeatures(.handOutKey(of: application))
    }
}

/// What `Identities.endAll` has ended.
public struct EndedIdentities: Codable, Sendable {
    public let identities: [ApplicationIdentity]
    /// The ids of the requests that were withdrawn.
    public let requests: [String]
}
