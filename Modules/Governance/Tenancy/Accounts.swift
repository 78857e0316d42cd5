// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Text

/// A person who signs in to the portal. A `TeamToken` calls with an account that is not stored.
public struct Account: Row {
    public static let kind = "account"

    /// The account's id, in lower case.
    public var email: String
    public var name: String
    /// The password in `PasswordHash` format; nil for an account that signs in through an identity provider.
    public var passwordHash: String?
    public var isPlatformAdmin = false
    public var isDisabled = false
    public var createdAt: Timestamp
    /// When the holder proved that the address is theirs; nil while it is only a claim.
    public var provedAt: Timestamp?
    /// The issuer and `sub` by which an identity provider knows the holder, with a space between them. See `isLinked`.
    public var identity: String?
    /// The issuer, and the name and value of the `ProviderIdentity.claim`, with spaces between them. It takes
    /// precedence over `identity`. Nil if no sign-in has had such a claim.
    var lastingIdentity: String?
    /// The address and the login name of the last sign-in, if they are other addresses than `email`. They are not
    /// proved, so they serve only to take access away.
    var providerAddress, providerLogin: String?
    /// The last sign-in through the provider.
    public var signedInAt: Timestamp?
    /// The holder's groups, as the provider last named them. They count until `groupsUntil`.
    public var groups: [String]?
    public var groupsUntil: Timestamp?
    /// Why the provider's last answer did not tell the holder's groups; nil if it did.
    public internal(set) var unknownGroupsCause: String?
    /// The holder's groups in the company's directory; nil unless the directory manages the account by SCIM.
    public var directoryGroups: [String]?
    package var unsentGroups: UnsentGroups?
    /// Whether the account is a platform administrator only through one of its groups.
    public var isAdminByGroup: Bool?
    /// Whether the account may read the usage and the costs of all tenants. That gives it no right to their data.
    public var isCostViewer: Bool?
    /// Whether the account may make privacy requests, see all erasures and read the audit log.
    public var isPrivacyOfficer: Bool?
    /// Whether it has that role only through one of its groups.
    public var isPrivacyOfficerByGroup: Bool?
    /// The last sign-in or use of an API token, to the hour; nil if none was noted. It outlives the token.
    public var lastSeenAt: Timestamp?
    /// For `TeamToken.account`, the address of the token's creator; nil in every stored account.
    var teamTokenCreator: String?
    /// For the account of a `TeamToken` that `isForSQL`, its tenant; nil in every stored account.
    var sqlTokenTenant: String?
    public var id: String { email }

    public var seesAllCosts: Bool { isPlatformAdmin || isCostViewer == true }
    public var handlesPrivacy: Bool { isPlatformAdmin || isPrivacyOfficer == true }

    public func checkHandlesPrivacy() throws(TenancyRefusal) {
        guard handlesPrivacy else { throw .forbidden(needs: "a privacy officer or a platform administrator") }
    }

    public func checkIsPlatformAdmin() throws(TenancyRefusal) {
        guard isPlatformAdmin else { throw .forbidden(needs: "a platform administrator") }
    }

    /// An address as people type it, trimmed and with its ASCII letters in lower case. Unicode's rules would turn
    /// another address into this one, such as one with the Kelvin sign into one with a `k`.
    public static func id(of email: String) -> String {
        if email.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x80 }) { return email.lowercased() }
        return email.trimmingSpaces.map { $0.isASCII ? $0.lowercased() : String($0) }.joined()
    }

    /// The id of the account with this address. Throws if the address is not valid.
    public static func validID(of email: String) throws -> String {
        let email = id(of: email)
        let parts = email.split(separator: "@", omittingEmptySubsequences: false)
        let isAddress =
            parts.count == 2 && parts.allSatisfy { !$0.isEmpty } && email.utf8.count <= 254
            && email.unicodeScalars.allSatisfy { $0.value > 32 && $0.value != 127 && $0 != "/" }
        guard isAddress else {
            throw TenancyRefusal.invalid(field: "email", "is not an email address", validValue: "ann@example.com")
        }
        return email
    }

    /// Whether `lastSeenAt` is old enough to be worth a write.
    public func isNews(activityAt time: Timestamp) -> Bool {
        lastSeenAt.map { $0.advanced(byMilliseconds: 3_600_000) <= time } ?? true
    }

    /// Whether this is the account's address. It compares bytes, because Unicode takes different addresses for equal.
    public func has(_ email: String) -> Bool { email.utf8.elementsEqual(self.email.utf8) }

    /// Whether a row that got `email` at `time` means this account, and not a deleted one with the same address.
    public func isMeant(by email: String, at time: Timestamp) -> Bool { has(email) && time >= createdAt }
}

/// A token that a program or browser presents instead of a password.
public struct AccessToken: Row {
    public static let kind = "token"

    public enum Use: String, Codable, Sendable {
        /// A signed-in browser.
        case session
        /// A program.
        case api
    }

    /// Who has vouched for the holder.
    public enum Origin: String, Codable, Sendable {
        /// An identity provider.
        case provider
        /// The cluster's operator, with `myelin portal recover`.
        case emergency
        /// The portal's own process.
        case node
    }

    /// The public part of the token, which precedes the secret.
    public var id: String
    public var account: String
    public var label: String
    public var use: Use
    /// Nil for a token that a person has created, and for a session that began with a password or in an earlier
    /// release.
    public var origin: Origin?
    /// SHA-256 of the secret, in hexadecimal digits. It has a prefix once the token `hasEnded`.
    public var secretHash: String
    public var createdAt: Timestamp
    /// Nil if the token is valid until revoked.
    public var expiresAt: Timestamp?
    /// Whether the token is refused for every call that changes something.
    public var isReadOnly: Bool?
    /// A use that is at most an hour older than the last one; nil if none was noted.
    public var lastUsedAt: Timestamp?

    /// Whether a use at `time` is worth a write. A busy token thus costs one write an hour.
    public func isNews(useAt time: Timestamp) -> Bool {
        lastUsedAt.map { $0.advanced(byMilliseconds: 3_600_000) <= time } ?? true
    }
}

/// Accounts, with their sign-ins, API tokens and one-time links.
public struct Accounts<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Accounts {
    /// The token of a person or a team with this public part.
    public func token(_ id: String) throws -> AccessToken? {
        try find(AccessToken.self, id) ?? rows.teamTokens.usable(id)?.credential
    }

    /// The account of an email address or of a `TeamToken.principal`.
    public func caller(named name: String) throws -> Account? {
        try find(Account.self, name) ?? rows.teamTokens.usable(principal: name)?.account
    }
}

extension Accounts<Draft> {
    /// Creates the account of a person who has passed `checkMayRegister`. Its address is not proved yet.
    ///
    /// - Parameter admins: The addresses and groups that the portal's settings name as the platform's administrators.
    ///   If there are none, the first account to register becomes one.
    public mutating func register(
        name: String, email: String, passwordHash: String?, admins: [String]
    ) throws -> Account {
        var account = try create(name: name, email: email, passwordHash: passwordHash)
        if try awaitsFirstAdmin(admins: admins) { try appoint(&account) }
        return account
    }

    /// Makes an account an enabled platform administrator, at the word of the cluster's operator.
    mutating func appoint(_ account: inout Account) throws {
        try letIn(&account)
        (account.isPlatformAdmin, account.isAdminByGroup) = (true, nil)
        put(account)
        if try awaitsFirstAdmin(admins: []) { put(Milestone(id: Milestone.firstAccount, reachedAt: now)) }
    }

    /// Creates an account without any role.
    mutating func create(name: String, email: String, passwordHash: String?) throws -> Account {
        let email = try Account.validID(of: email)
        guard try find(Account.self, email) == nil else { throw TenancyRefusal.alreadyExists("account", name: email) }
        let name = try draft.text(name, "name", countMax: 100, example: "Ann Lee")
        let account = Account(email: email, name: name, passwordHash: passwordHash, createdAt: now)
        put(account)
        return account
    }

    /// Deletes an account with its tokens, links, roles and invitations. Its holder or a platform administrator may.
    public mutating func delete(_ email: String, by caller: Account) throws {
        // The caller is read again, so that two administrators cannot delete each other at the same time.
        guard let caller = try find(Account.self, caller.email),
            let account = try find(Account.self, Account.id(of: email)),
            caller.isPlatformAdmin || caller.has(account.email)
        else { throw TenancyRefusal.notFound("account", name: email) }
        guard !account.isPlatformAdmin || !caller.has(account.email) else {
            throw TenancyRefusal.conflict(
                .wrongState, "a platform administrator's account has to be deleted by another one")
        }
        try draft.checkWithFeatures(.deleteAccount(account))
        for member in try all(Member.self, where: "account", is: account.email) {
            try draft.members.keepAdministrator(of: member.tenant, without: account.email)
        }
        try remove(account, by: caller)
    }

    /// - Parameter caller: Nil if the directory asks.
    mutating func remove(_ account: Account, by caller: Account?) throws {
        for member in try all(Member.self, where: "account", is: account.email) { delete(member) }
        for invitation in try all(Invitation.self, where: "account", is: account.email) { delete(invitation) }
        for link in try all(OneTimeLink.self, where: "account", is: account.email) { delete(link) }
        for token in try all(AccessToken.self, where: "account", is: account.email) { delete(token) }
        for request in try all(JoinRequest.self, where: "account", is: account.email) {
            try draft.members.endJoinRequest(of: account.email, to: request.tenant)
        }
        try draft.tellFeatures(.accountDeleted(account))
        if let mailbox = try find(Mailbox.self, account.email) { delete(mailbox) }
        try draft.requests.endAccess(of: account, because: "the account was deleted", by: caller)
        delete(account)
        try endProviderSession(of: account.email)
        try draft.teamTokens.stopOrphans(of: account.email)
    }

    public mutating func addToken(
        id: String, secretHash: String, for account: Account, label: String, use: AccessToken.Use,
        expiresAt: Timestamp?, isReadOnly: Bool = false, origin: AccessToken.Origin? = nil
    ) throws -> AccessToken {
        if let expiresAt, expiresAt <= now {
            throw TenancyRefusal.invalid(field: "expires", "is in the past", validValue: "2099-12-31")
        }
        // A sign-in with the old password may still be under way when the password changes.
        guard try find(Account.self, account.email)?.passwordHash == account.passwordHash else {
            throw CredentialRefusal.passwordChanged
        }
        let token = AccessToken(
            id: id, account: account.email,
            label: try draft.text(label, "label", countMax: 100, example: "ci", isOptional: true),
            use: use, origin: origin, secretHash: secretHash, createdAt: now, expiresAt: expiresAt,
            isReadOnly: isReadOnly ? true : nil)
        put(token)
        try noteActivity(of: account.email, at: now)
        return token
    }

    /// Notes that the holder of an account has used the portal. A busy account costs one write an hour.
    public mutating func noteActivity(of email: String, at time: Timestamp) throws {
        guard var account = try find(Account.self, email), account.isNews(activityAt: time) else { return }
        account.lastSeenAt = time
        put(account)
    }

    /// Does nothing if the token was revoked meanwhile, or if another portal has noted a use.
    public mutating func noteUse(ofToken id: String, at time: Timestamp) throws {
        try draft.teamTokens.noteUse(of: id, at: time)
        guard var token = try find(AccessToken.self, id), token.isNews(useAt: time) else { return }
        token.lastUsedAt = time
        put(token)
        try noteActivity(of: token.account, at: time)
    }

    public mutating func revokeToken(_ id: String, by account: Account) throws {
        guard let token = try find(AccessToken.self, id), account.has(token.account) || account.isPlatformAdmin
        else { throw TenancyRefusal.notFound("token", name: id) }
        delete(token)
    }

    /// Disables or enables an account, or changes its platform roles. A nil argument leaves that field unchanged.
    public mutating func edit(
        _ email: String, isDisabled: Bool?, isPlatformAdmin: Bool?, isCostViewer: Bool? = nil,
        isPrivacyOfficer: Bool? = nil, by admin: Account
    ) throws -> Account {
        var account = try self.account(email, for: admin)
        guard account.email != admin.email || isDisabled != true && isPlatformAdmin != false else {
            throw TenancyRefusal.conflict(.wrongState, "you cannot shut yourself out: ask another administrator")
        }
        let roles = [
            (isPlatformAdmin, account.isPlatformAdmin), (isCostViewer, account.isCostViewer == true),
            (isPrivacyOfficer, account.isPrivacyOfficer == true),
        ]
        if roles.contains(where: { wish, isHeld in wish == true && !isHeld }) { try account.checkIsIdentified() }
        if isDisabled == false { try draft.checkWithFeatures(.enableAccount(account)) }
        if isDisabled == true { try shutOut(&account, by: admin) }
        if isDisabled == false { try letIn(&account) }
        account.isPlatformAdmin = isPlatformAdmin ?? account.isPlatformAdmin
        if isPlatformAdmin != nil { account.isAdminByGroup = nil }
        if let isCostViewer { account.isCostViewer = isCostViewer ? true : nil }
        if let isPrivacyOfficer {
            (account.isPrivacyOfficer, account.isPrivacyOfficerByGroup) = (isPrivacyOfficer ? true : nil, nil)
        }
        put(account)
        if isPlatformAdmin == false { try draft.teamTokens.stopOrphans(of: account.email) }
        return account
    }
}

/// A one-time event in the life of a portal, such as the creation of the first account.
struct Milestone: Row {
    static let kind = "milestone"
    static let firstAccount = "first-account"
    var id: String
    var reachedAt: Timestamp
}
