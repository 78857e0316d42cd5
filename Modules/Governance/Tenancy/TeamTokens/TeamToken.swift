// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A token that belongs to a tenant, so that a pipeline or a dashboard needs no person's account.
///
/// It has no `Account`, `Member` or `AccessToken` row. Therefore nothing counts it as a person.
/// - SeeAlso: docs/guides/automation.md
public struct TeamToken: Row {
    public static let kind = "team-token"
    /// Enough for a token in each repository of a team, and few enough to review on one page.
    public static let countMax = 20
    /// A secret can leak without anybody noticing, so it has to end by itself.
    public static let lifeDays = 1...365
    public static let standardLifeDays = 90
    /// The expiry of a token with an `identity`, which has no secret that could leak: the last day of the year 9999.
    static let never = Timestamp(253_402_214_400_000)
    /// A token of an unknown version is refused, because it may have a restriction that this release would ignore.
    ///
    /// The version alone marks a token for SQL. Release 0.6.0 refuses such a token, and keeps the version when it
    /// rewrites the row, while it would drop a member that it does not know.
    static let pipelineVersion = 1, sqlVersion = 2
    static let principalPrefix = "token:"

    var version = TeamToken.pipelineVersion
    public var tenant: String
    /// Tells its tenant from a later one of the same name.
    var tenantCreatedAt: Timestamp
    public var name: String
    public var role: TenantRole
    /// SHA-256 of the secret, in hexadecimal digits; empty if the token has an `identity`. It has a prefix once the
    /// token `isStopped`.
    var secretHash: String
    /// The issuer and `sub` of the JWTs that stand in for a secret, with a space between them.
    public var identity: String?
    /// The email address of the administrator to whom the portal showed the secret. The portal accepts a pipeline's
    /// token only while that administrator has the token's role.
    public var createdBy: String
    public var createdAt: Timestamp
    public var expiresAt: Timestamp
    /// When the tenant is to be warned of the expiry; nil if no warning is pending.
    var warnsAt: Timestamp?
    /// See `AccessToken.lastUsedAt`.
    public var lastUsedAt: Timestamp?

    /// Whether it can only query, and so reads what a viewer of its tenant reads. No other token reads records.
    public var isForSQL: Bool { version == Self.sqlVersion }

    /// The public part of the token. The id of a person's token has no dot.
    public var id: String { Self.id(tenant, name) }
    /// Stands wherever a person's address would, such as in the audit log. It has no `@`, so no account can take it.
    public var principal: String { Self.principalPrefix + id }

    /// The token in the form in which all tokens are checked. It is never stored.
    public var credential: AccessToken {
        AccessToken(
            id: id, account: principal, label: name, use: .api, origin: identity == nil ? nil : .provider,
            secretHash: secretHash, createdAt: createdAt, expiresAt: expiresAt, lastUsedAt: lastUsedAt)
    }

    /// The caller that decisions see. It is never stored.
    public var account: Account {
        Account(
            email: principal, name: principal, createdAt: createdAt, teamTokenCreator: createdBy,
            sqlTokenTenant: isForSQL ? tenant : nil)
    }

    /// Whether it needs a rotation. A stored row says so only for a permanent stop, so decisions ask `TeamTokens`.
    public var isStopped: Bool { credential.hasEnded }

    var noticeKey: String { "token/\(id)" }

    var stopCause: String {
        "\(createdBy), who was shown its secret, has lost the role \(role.rawValue) in \(tenant). An administrator of "
            + "the team gets a new secret with 'myelin tenant token rotate \(tenant) \(name)'"
    }

    static func id(_ tenant: String, _ name: String) -> String { "\(tenant).\(name)" }
}

extension Account {
    public var isTeamToken: Bool { teamTokenCreator != nil }
    public var isSQLToken: Bool { sqlTokenTenant != nil }
    /// The user name that a SQL tool sends with the token.
    public var sqlUser: String { sqlTokenTenant ?? email }

    /// The address that a two-person rule counts: a team's token and its creator are one person.
    package var responsiblePerson: String { teamTokenCreator ?? email }

    public func checkIsPerson() throws(TenancyRefusal) {
        guard !isTeamToken else { throw .forbidden(needs: "a person's account, not a team's token") }
    }
}
