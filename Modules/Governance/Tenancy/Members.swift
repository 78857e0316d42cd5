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

/// One line of a tenant's list of members.
public struct RosterEntry: Hashable, Sendable {
    public enum Standing: String, Codable, CaseIterable, Sendable {
        /// An account whose address is proved.
        case proved
        /// An account that founded the tenant or got its role in an earlier release, and has not proved its address.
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
    /// Whether the account is shut out.
    public var isDisabled = false
}

/// The roles of accounts in a tenant: members, invitations, groups and requests to join.
public struct Members<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Members {
    /// Everybody whom the tenant's administrators have named, sorted by name. The caller checks who may see it.
    public func roster(of tenant: String) throws -> [RosterEntry] {
        let members = try all(Member.self, where: "tenant", is: tenant)
        let named: [RosterEntry] = try members.compactMap { member in
            guard let role = member.ownRole, let account = try find(Account.self, member.account) else { return nil }
            let isProved = account.provedAt != nil || member.isVouchedFor == true
            return RosterEntry(
                name: member.account, role: role, standing: isProved ? .proved : .unproved,
                isDisabled: account.isDisabled)
        }
        let groups = try all(GroupRole.self, where: "tenant", is: tenant).map { row in
            RosterEntry(
                name: GroupRole.prefix + row.group, role: row.role, standing: .group,
                accounts: members.filter { $0.byGroup?.group == row.group }.map(\.account))
        }
        let invited = try all(Invitation.self, where: "tenant", is: tenant).map {
            RosterEntry(name: $0.account, role: $0.role, standing: .invited)
        }
        return (named + groups + invited).sorted { $0.name < $1.name }
    }

    /// Whether `name` is an account or group that administers the tenant, and no other that is not shut out does.
    func isLastAdministrator(_ name: String, of tenant: String) throws -> Bool {
        let admins = try roster(of: tenant).filter { $0.role == .admin && $0.standing != .invited }
        return admins.contains { $0.name == name } && admins.allSatisfy { $0.name == name || $0.isDisabled }
    }

    /// A tenant's members, invitations and groups, sorted. The account must be at least a viewer of the tenant.
    public func members(of tenant: String, for account: Account) throws -> [RosterEntry] {
        try rows.tenant(tenant, for: account, as: .viewer)
        return try roster(of: tenant)
    }
}

// The callers of these decisions check that a tenant's administrator asks.
extension Members<Draft> {
    /// Gives a role in a tenant: at once to an account that has proved its address, and otherwise as an invitation.
    ///
    /// - Parameter email: An address, or `group:NAME` for a group of the identity provider.
    public mutating func admit(email: String, to tenant: String, as role: TenantRole) throws {
        if role != .admin { try keepAdministrator(of: tenant, without: email) }
        if let group = GroupRole.group(in: email) { return try setRole(role, ofGroup: group, in: tenant) }
        let invitation = Invitation(tenant: tenant, account: try Account.validID(of: email), role: role)
        guard let account = try find(Account.self, invitation.account) else { return put(invitation) }
        let member = try find(Member.self, invitation.id)
        if !account.isIdentified, member?.isVouchedFor != true {
            guard let present = member?.ownRole else { return try hold(invitation) }
            guard role <= present else {
                throw TenancyRefusal.conflict(
                    .wrongState,
                    "'\(account.email)' gets a higher role only with a proved address: pass on the link of "
                        + "'myelin portal invite \(tenant) \(account.email)' first")
            }
        }
        if let held = try find(Invitation.self, invitation.id) { delete(held) }
        try setMember(account, of: tenant, ownRole: role)
        try draft.teamTokens.stopOrphans(of: account.email, in: tenant)
    }

    /// Stores an invitation for an account that exists. A request to join proves nothing about its address.
    private mutating func hold(_ invitation: Invitation) throws {
        put(invitation)
        try endJoinRequest(
            of: invitation.account, to: invitation.tenant, answer: "admits you once your address is proved")
    }

    /// Takes away what `admit` gave.
    public mutating func dismiss(email: String, from tenant: String) throws {
        try keepAdministrator(of: tenant, without: email)
        if let group = GroupRole.group(in: email) { return try setRole(nil, ofGroup: group, in: tenant) }
        let email = try Account.validID(of: email)
        try draft.accounts.deleteLinks(of: email, for: .invitation(tenant: tenant))
        if let invitation = try find(Invitation.self, Member.id(tenant, email)) { return delete(invitation) }
        guard let member = try find(Member.self, Member.id(tenant, email)), let account = try find(Account.self, email)
        else { throw TenancyRefusal.notFound("member", name: email) }
        if let grant = member.byGroup, grant.ownRole == nil {
            throw TenancyRefusal.conflict(
                .wrongState,
                "'\(email)' has the role through the group '\(grant.group)': the identity provider decides who is in it"
            )
        }
        try setMember(account, of: tenant, ownRole: nil)
        try draft.teamTokens.stopOrphans(of: email, in: tenant)
    }

    /// Ends every role in a tenant, and every way to get one.
    public mutating func dismissEverybody(from tenant: String) throws {
        for entry in try roster(of: tenant) {
            try draft.accounts.deleteLinks(of: entry.name, for: .invitation(tenant: tenant))
        }
        for member in try all(Member.self, where: "tenant", is: tenant) { delete(member) }
        for invitation in try all(Invitation.self, where: "tenant", is: tenant) { delete(invitation) }
        for group in try all(GroupRole.self, where: "tenant", is: tenant) { delete(group) }
        for request in try all(JoinRequest.self, where: "tenant", is: tenant) {
            try endJoinRequest(of: request.account, to: tenant)
        }
    }

    /// Gives the role of an invitation to an account whose address is proved.
    mutating func accept(_ invitation: Invitation, for account: Account, isVouchedFor: Bool = false) throws {
        delete(invitation)
        try draft.accounts.deleteLinks(of: account.email, for: .invitation(tenant: invitation.tenant))
        try setMember(account, of: invitation.tenant, ownRole: invitation.role, isVouchedFor: isVouchedFor)
    }

    /// Refuses if the tenant would be left without an administrator.
    func keepAdministrator(of tenant: String, without name: String) throws {
        let name = GroupRole.group(in: name).map { GroupRole.prefix + $0 } ?? Account.id(of: name)
        guard try isLastAdministrator(name, of: tenant) else { return }
        throw TenancyRefusal.conflict(
            .inUse, "'\(name)' is the last administrator of '\(tenant)': name another one before")
    }

    /// Gives an email address a role in a tenant, or removes it if `role` is nil. The last administrator must stay.
    public mutating func setRole(
        _ role: TenantRole?, of email: String, in tenant: String, by account: Account
    ) throws {
        try draft.tenant(tenant, for: account, as: .admin)
        if let role {
            try admit(email: email, to: tenant, as: role)
        } else {
            try dismiss(email: email, from: tenant)
        }
    }
}
