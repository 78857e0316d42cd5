// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension NoticeType {
    public static let tokenChanged = Self(rawValue: "token.changed")
    public static let tokenExpiring = Self(rawValue: "token.expiring")
}

/// The tokens of tenants.
public struct TeamTokens<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension TeamTokens {
    /// A tenant's tokens, sorted by name, for its administrators.
    public func list(of tenant: String, for account: Account) throws -> [TeamToken] {
        _ = try administered(tenant, by: account)
        return try all(TeamToken.self, where: "tenant", is: tenant).map(withPresentState)
    }

    /// Whether a token is refused, because the person who knows its secret could not do the same without it.
    ///
    /// Each use asks, so the answer also holds for a role that has expired. A token for SQL outlives its creator, as
    /// an application's key does.
    func isStopped(_ token: TeamToken) throws -> Bool {
        try token.identity == nil && (token.isStopped || !token.isForSQL && isOrphan(token))
    }

    /// Whether its creator has left, or has a lower role than the token.
    private func isOrphan(_ token: TeamToken) throws -> Bool {
        guard let creator = try find(Account.self, token.createdBy), !creator.isDisabled,
            creator.isMeant(by: token.createdBy, at: token.createdAt),
            let role = try rows.role(of: creator, in: token.tenant)
        else { return true }
        return role < token.role
    }

    /// A copy whose `isStopped` says what a use would find now.
    func withPresentState(_ token: TeamToken) throws -> TeamToken {
        var token = token
        if try !token.isStopped && isStopped(token) { token.secretHash = AccessToken.endedPrefix + token.secretHash }
        return token
    }

    /// Nil if the token is unknown, has an unknown version or has lost its tenant. The caller checks the expiry.
    func usable(_ id: String) throws -> TeamToken? {
        guard let token = try find(TeamToken.self, id), token.version == TeamToken.pipelineVersion || token.isForSQL,
            try find(Tenant.self, token.tenant)?.createdAt == token.tenantCreatedAt
        else { return nil }
        return token
    }

    func usable(principal: String) throws -> TeamToken? {
        guard principal.hasPrefix(TeamToken.principalPrefix) else { return nil }
        return try usable(String(principal.dropFirst(TeamToken.principalPrefix.count)))
    }

    /// The token that is bound to an `identity`.
    public func token(boundTo identity: String) throws -> TeamToken? {
        try all(TeamToken.self, where: "identity", is: identity).compactMap { try usable($0.id) }.first
    }

    /// The role of a token's `account`. The row is read again, so that a revocation also stops a running request.
    func membership(of account: Account) throws -> Member? {
        guard let token = try usable(principal: account.email), token.createdAt == account.createdAt,
            try !isStopped(token)
        else { return nil }
        return Member(tenant: token.tenant, account: token.principal, role: token.role)
    }

    private func administered(_ tenant: String, by account: Account) throws -> Tenant {
        try account.checkIsPerson()
        return try rows.tenant(tenant, for: account, as: .admin)
    }
}

extension TeamTokens<Draft> {
    /// The warning is news, which stays for as many days.
    private static var warningDays: Int { 14 }

    /// Creates a token that works for `days` days, and tells the tenant's administrators.
    ///
    /// - Parameter role: Nil for a token for SQL. Its creator reads all that it reads, by the role that this needs.
    public mutating func create(
        _ name: String, of tenant: String, as role: TenantRole?, days: Int,
        daysMax: Int = TeamToken.lifeDays.upperBound, secretHash: String, by account: Account
    ) throws -> TeamToken {
        let owner = try administered(tenant, by: account)
        try Draft.check(name: name, "name", example: "ci")
        try checkHasRoom(for: name, in: tenant)
        let token = try issue(
            name, of: owner, as: role, days: days, daysMax: daysMax, secretHash: secretHash, by: account)
        let right = role.map { "with the role \($0.rawValue)" } ?? "for SQL"
        try tell(.tokenChanged, of: token, "\(account.email) has created the token \(token.id) \(right).")
        return token
    }

    /// Gives a token a new secret and a new life, and makes `account` its creator. The old secret ends at once.
    public mutating func rotate(
        _ name: String, of tenant: String, days: Int, daysMax: Int = TeamToken.lifeDays.upperBound, secretHash: String,
        by account: Account
    ) throws -> TeamToken {
        let owner = try administered(tenant, by: account)
        guard let old = try usable(TeamToken.id(tenant, name)) else {
            throw TenancyRefusal.notFound("token", name: name)
        }
        guard old.identity == nil else {
            throw TenancyRefusal.conflict(.wrongState, "the token \(old.id) is bound to JWTs, and has no secret")
        }
        let token = try issue(
            name, of: owner, as: old.isForSQL ? nil : old.role, days: days, daysMax: daysMax, secretHash: secretHash,
            by: account)
        try tell(.tokenChanged, of: token, "\(account.email) has rotated the token \(token.id).")
        return token
    }

    /// Permanently stops the tokens for which their creator has lost the role, and tells the tenants' administrators.
    ///
    /// The caller knows that the role has ended. A role that merely cannot be confirmed stops a token only meanwhile.
    /// A token for SQL keeps working, and the administrators are asked to rotate it.
    /// - Parameter tenant: Nil for all tenants.
    package mutating func stopOrphans(of email: String, in tenant: String? = nil) throws {
        for listed in try all(TeamToken.self, where: "createdBy", is: email)
        where tenant ?? listed.tenant == listed.tenant {
            guard let stored = try usable(listed.id), !stored.isStopped else { continue }
            if stored.isForSQL, try isOrphan(stored) { try askToRotate(stored) }
            let token = try withPresentState(stored)
            guard token.isStopped else { continue }
            put(token)
            try tell(.tokenChanged, of: token, "The token \(token.id) has stopped, because \(token.stopCause).")
        }
    }

    /// Asks once for as long as the notice is news, although each confirmation of the creator's groups leads here.
    private mutating func askToRotate(_ token: TeamToken) throws {
        let text =
            "\(token.createdBy) has left \(token.tenant), and was shown the secret of the token \(token.id), which still "
            + "reads the team's data. Get a new secret with 'myelin tenant token rotate \(token.tenant) \(token.name)'."
        guard try !draft.notices.notices(of: token.noticeKey).contains(where: { $0.text == text }) else { return }
        try tell(.tokenChanged, of: token, text)
    }

    private mutating func issue(
        _ name: String, of owner: Tenant, as role: TenantRole?, days: Int, daysMax: Int, secretHash: String,
        by account: Account
    ) throws -> TeamToken {
        guard TeamToken.lifeDays.contains(days), days <= daysMax else {
            throw TenancyRefusal.invalid(
                field: "days", "has to be from \(TeamToken.lifeDays.lowerBound) to \(daysMax)",
                validValue: "\(min(TeamToken.standardLifeDays, daysMax))")
        }
        if let role { try checkKeeps(role, in: owner.name, account) }
        let token = TeamToken(
            version: role == nil ? TeamToken.sqlVersion : TeamToken.pipelineVersion, tenant: owner.name,
            tenantCreatedAt: owner.createdAt, name: name, role: role ?? .viewer, secretHash: secretHash,
            createdBy: account.email, createdAt: now, expiresAt: now.advanced(byDays: days),
            warnsAt: days > Self.warningDays ? now.advanced(byDays: days - Self.warningDays) : nil)
        put(token)
        return token
    }

    /// Refuses a token that would stop within the hour, together with the groups of its creator.
    private func checkKeeps(_ role: TenantRole, in tenant: String, _ account: Account) throws {
        guard try draft.accounts.isAboutToLoseGroups(account) else { return }
        let isAppointed = account.isPlatformAdmin && account.isAdminByGroup != true
        let ownRole = try isAppointed ? .admin : draft.membership(of: account, in: tenant)?.ownRole
        if let ownRole, ownRole >= role { return }
        throw TenancyRefusal.conflict(
            .notConfigured,
            "the token would stop within an hour, because your role comes from a group, and the identity provider has "
                + "issued no refresh token: get a role of your own in '\(tenant)', or have the scope offline_access allowed"
        )
    }

    /// Creates a token without a secret, as which every JWT with this identity acts.
    ///
    /// Only a platform administrator may, because the portal cannot tell which team owns a repository or a namespace.
    public mutating func bind(
        _ identity: String, to name: String, of tenant: String, as role: TenantRole, by admin: Account
    ) throws -> TeamToken {
        try admin.checkIsPlatformAdmin()
        let owner = try administered(tenant, by: admin)
        try Draft.check(name: name, "name", example: "ci")
        if let holder = try token(boundTo: identity)?.principal
            ?? first(Account.self, matching: ["identity": identity])?.email
        {
            throw TenancyRefusal.conflict(.nameTaken, "this issuer and subject belong to \(holder) already")
        }
        try checkHasRoom(for: name, in: tenant)
        let token = TeamToken(
            tenant: tenant, tenantCreatedAt: owner.createdAt, name: name, role: role, secretHash: "",
            identity: identity, createdBy: admin.email, createdAt: now, expiresAt: TeamToken.never)
        put(token)
        try tell(
            .tokenChanged, of: token,
            "\(admin.email) has bound \(identity) to the token \(token.id) with the role \(role.rawValue).")
        return token
    }

    /// Ends a token. What it has created stays, including the keys of applications.
    public mutating func revoke(_ name: String, of tenant: String, by account: Account) throws {
        _ = try administered(tenant, by: account)
        guard let token = try find(TeamToken.self, TeamToken.id(tenant, name)) else {
            throw TenancyRefusal.notFound("token", name: name)
        }
        delete(token)
        try tell(.tokenChanged, of: token, "\(account.email) has revoked the token \(token.id).")
    }

    /// Warns a tenant's administrators once that a token will expire. Does nothing if no warning is due.
    public mutating func warn(ofExpiring id: String) throws {
        guard var token = try find(TeamToken.self, id), let time = token.warnsAt, time <= now else { return }
        token.warnsAt = nil
        put(token)
        let user = token.isForSQL ? "dashboard" : "pipeline"
        try tell(
            .tokenExpiring, of: token,
            "The token \(token.id) expires on \(token.expiresAt.minuteText). Give its \(user) a new one before then.")
    }

    mutating func noteUse(of id: String, at time: Timestamp) throws {
        guard var token = try usable(id), token.createdAt <= time, token.credential.isNews(useAt: time) else { return }
        token.lastUsedAt = time
        put(token)
    }

    mutating func deleteAll(of tenant: String) throws {
        for token in try all(TeamToken.self, where: "tenant", is: tenant) { delete(token) }
    }

    private func checkHasRoom(for name: String, in tenant: String) throws {
        guard try find(TeamToken.self, TeamToken.id(tenant, name)) == nil else {
            throw TenancyRefusal.alreadyExists("token", name: name)
        }
        guard try all(TeamToken.self, where: "tenant", is: tenant).count < TeamToken.countMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "tenant '\(tenant)' has \(TeamToken.countMax) tokens: revoke one first")
        }
    }

    private mutating func tell(_ type: NoticeType, of token: TeamToken, _ text: String) throws {
        try draft.notices.announce(
            Notice(
                type, key: token.noticeKey, to: .admins(of: token.tenant), about: token.id, text: text,
                path: "/teams/\(token.tenant)/tokens"))
    }
}
