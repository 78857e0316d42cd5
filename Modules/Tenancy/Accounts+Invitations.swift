// SPDX-License-Identifier: Apache-2.0

/// A role that waits until somebody proves that the address is theirs.
public struct Invitation: Row {
    public static let kind = "invitation"

    public var tenant: String
    /// The invited address.
    public var account: String
    public var role: TenantRole
    public var id: String { Member.id(tenant, account) }
}

/// How a group of the identity provider has raised a member's role.
public struct GroupGrant: Codable, Hashable, Sendable {
    public var group: String
    /// The role that the member has without the group; nil if there is none.
    public var ownRole: TenantRole?
}

/// One line of a tenant's list of members.
public struct RosterEntry: Hashable, Sendable {
    public enum Standing: String, Codable, CaseIterable, Sendable {
        /// An account whose address is proved.
        case proved
        /// An account that has the role, although nobody has proved that the address is its holder's.
        case unproved
        /// An address that gets the role once it is proved.
        case invited
        /// A group of the identity provider, named `group:NAME`.
        case group
    }

    /// An email address, or `group:NAME`.
    public var name: String
    public var role: TenantRole
    public var standing: Standing
    /// For a group: the accounts that have their role through it.
    public var accounts: [String] = []
}

extension Rows {
    /// Everybody whom the tenant's administrators have named, sorted by name. The caller checks who may see it.
    public func roster(of tenant: String) throws -> [RosterEntry] {
        let members = try all(Member.self, where: "tenant", is: tenant).map { member in
            let account = try find(Account.self, member.account)
            return RosterEntry(
                name: member.account, role: member.role,
                standing: account.map { $0.provedAt == nil ? .unproved : .proved } ?? .invited)
        }
        let invited = try all(Invitation.self, where: "tenant", is: tenant).map {
            RosterEntry(name: $0.account, role: $0.role, standing: .invited)
        }
        return (members + invited).sorted { $0.name < $1.name }
    }
}

// The callers of these decisions check that a tenant's administrator asks.
extension Draft {
    /// Gives a role in a tenant: at once to an account that exists, and otherwise as an invitation. An address that is
    /// invited stays so, because a stranger may have registered it since.
    public mutating func admit(email: String, to tenant: String, as role: TenantRole) throws {
        let email = try Self.normalized(email: email)
        if role != .admin { try keepAdministrator(of: tenant, without: email) }
        let member = try find(Member.self, Member.id(tenant, email))
        let invitation = Invitation(tenant: tenant, account: email, role: role)
        guard try find(Account.self, email) != nil, try find(Invitation.self, invitation.id) == nil else {
            if let member { delete(member) }
            return put(invitation)
        }
        put(Member(tenant: tenant, account: email, role: role))
    }

    /// Takes a role or an invitation away.
    public mutating func dismiss(email: String, from tenant: String) throws {
        let email = try Self.normalized(email: email)
        try keepAdministrator(of: tenant, without: email)
        if let invitation = try find(Invitation.self, Member.id(tenant, email)) { return delete(invitation) }
        guard let member = try find(Member.self, Member.id(tenant, email)) else {
            throw TenancyRefusal.notFound("member", name: email)
        }
        delete(member)
    }

    /// Ends every role in a tenant, and every way to get one.
    public mutating func dismissEverybody(from tenant: String) throws {
        for member in try all(Member.self, where: "tenant", is: tenant) { delete(member) }
        for invitation in try all(Invitation.self, where: "tenant", is: tenant) { delete(invitation) }
    }

    /// Turns the roles of an address that has no account into invitations. Earlier versions stored them as members.
    mutating func holdRoles(of email: String) throws {
        for member in try all(Member.self, where: "account", is: email) {
            delete(member)
            put(Invitation(tenant: member.tenant, account: email, role: member.role))
        }
    }

    /// Refuses if `email` is the only account that administers the tenant.
    func keepAdministrator(of tenant: String, without email: String) throws {
        let admins = try all(Member.self, where: "tenant", is: tenant).filter {
            try $0.role == .admin && find(Account.self, $0.account) != nil
        }
        guard admins.map(\.account) == [email] else { return }
        throw TenancyRefusal.conflict("'\(email)' is the last administrator of '\(tenant)': name another one before")
    }
}
