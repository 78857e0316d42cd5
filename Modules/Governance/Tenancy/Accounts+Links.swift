// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A link that works once. Its address has a random code, of which only the hash is stored.
public struct OneTimeLink: Row {
    public static let kind = "link"

    public enum Purpose: Codable, Hashable, Sendable {
        /// Sets the account's password.
        case password
        /// Proves the address to one tenant. Anybody can found a tenant, so its word counts nowhere else.
        case invitation(tenant: String)
        /// Proves the address to everybody. It is mailed, or made by a platform administrator.
        case proof

        fileprivate var lifeMilliseconds: Int64 { (self == .password ? 24 : 7 * 24) * 3_600_000 }
    }

    /// SHA-256 of the code, in hexadecimal digits.
    public var id: String
    /// The address that it is for.
    public var account: String
    public var purpose: Purpose
    /// Whether it also makes the account an enabled platform administrator. Only the cluster's operator sets it.
    public var appoints: Bool?
    /// Whether it was mailed to the address and shown to nobody.
    public var isMailed: Bool?
    /// The account that made it, and without whose rights it does not work. Nil if no account made it.
    public var madeBy: String?
    public var expiresAt: Timestamp

    public init(code: String, for email: String, _ purpose: Purpose, by maker: Account? = nil, at now: Timestamp) {
        madeBy = maker?.email
        (id, account, self.purpose) = (fingerprint(of: code.utf8), Account.id(of: email), purpose)
        expiresAt = now.advanced(byMilliseconds: purpose.lifeMilliseconds)
    }
}

extension Accounts {
    /// The password link with this code, if it still works, and its account.
    public func passwordLink(_ code: String, at now: Timestamp) throws -> (link: OneTimeLink, account: Account) {
        guard let link = try link(code, at: now), link.purpose == .password,
            let account = try find(Account.self, link.account)
        else { throw TenancyRefusal.deadLink }
        return (link, account)
    }

    /// What the invitation link with this code gives to an account.
    public func invitation(_ code: String, for account: Account, at now: Timestamp) throws -> Invitation {
        guard let link = try link(code, at: now), case .invitation(let tenant) = link.purpose,
            let role = try namedRole(of: link.account, in: tenant)
        else { throw TenancyRefusal.deadLink }
        guard account.has(link.account) else {
            throw TenancyRefusal.conflict(
                .wrongState, "this invitation is for '\(link.account)': sign in with that address")
        }
        return Invitation(tenant: tenant, account: link.account, role: role)
    }

    func link(_ code: String, at now: Timestamp) throws -> OneTimeLink? {
        guard let link = try find(OneTimeLink.self, fingerprint(of: code.utf8)), link.expiresAt > now else {
            return nil
        }
        guard let email = link.madeBy else { return link }
        guard let maker = try find(Account.self, email), !maker.isDisabled else { return nil }
        switch link.purpose {
        case .password, .proof: return maker.isPlatformAdmin ? link : nil
        case .invitation(let tenant): return try rows.role(of: maker, in: tenant) == .admin ? link : nil
        }
    }

    fileprivate func namedRole(of email: String, in tenant: String) throws -> TenantRole? {
        let id = Member.id(tenant, email)
        return try find(Invitation.self, id)?.role ?? find(Member.self, id)?.ownRole
    }
}

extension TenancyRefusal {
    static let deadLink = conflict(.outdated, "this link is used up, too old or incomplete: ask for a new one")
}

extension Accounts<Draft> {
    /// Makes the link with which a person who has forgotten the password sets a new one.
    public mutating func makePasswordLink(code: String, for email: String, by admin: Account) throws -> OneTimeLink {
        let account = try self.account(email, for: admin)
        return try replaceLinks(by: OneTimeLink(code: code, for: account.email, .password, by: admin, at: now))
    }

    /// Uses a password link up, and ends the account's sessions and tokens.
    ///
    /// The link was mailed to the address, or handed to its owner by an administrator or the operator, so it proves the
    /// address. That does not hold for an account of the provider, whose holder can sign in without the password.
    public mutating func resetPassword(code: String, hash: String, by rules: SignInRules = SignInRules()) throws
        -> Account
    {
        var (link, account) = try passwordLink(code, at: now)
        if account.provedAt == nil, !account.isLinked { try prove(&account, by: rules) }
        if link.appoints == true { try appoint(&account) }
        return try changePassword(of: account, hash: hash, keeping: nil)
    }

    func account(_ email: String, for admin: Account) throws -> Account {
        try admin.checkIsPlatformAdmin()
        guard let account = try find(Account.self, Account.id(of: email)) else {
            throw TenancyRefusal.notFound("account", name: email)
        }
        return account
    }

    /// Makes the link that a tenant's administrator passes on to somebody whom the tenant has named.
    public mutating func makeInvitationLink(
        code: String, for email: String, to tenant: String, by admin: Account
    ) throws -> OneTimeLink {
        try draft.tenant(tenant, for: admin, as: .admin)
        guard try namedRole(of: Account.id(of: email), in: tenant) != nil else {
            throw TenancyRefusal.notFound("member", name: email)
        }
        return try replaceLinks(
            by: OneTimeLink(code: code, for: email, .invitation(tenant: tenant), by: admin, at: now))
    }

    /// Uses an invitation link up, and gives the account its role.
    public mutating func acceptInvitation(code: String, by account: Account) throws -> Invitation {
        let invitation = try invitation(code, for: account, at: now)
        try draft.members.accept(invitation, for: account, isVouchedFor: true)
        return invitation
    }

    mutating func deleteLinks(of email: String, for purpose: OneTimeLink.Purpose) throws {
        for link in try all(OneTimeLink.self, where: "account", is: email) where link.purpose == purpose {
            delete(link)
        }
    }

    /// Anybody can cause a mailed link, so that ends no link that somebody has made.
    mutating func replaceLinks(by link: OneTimeLink) throws -> OneTimeLink {
        for older in try all(OneTimeLink.self, where: "account", is: link.account)
        where older.purpose == link.purpose && (link.isMailed != true || older.isMailed == true) {
            delete(older)
        }
        put(link)
        return link
    }
}
