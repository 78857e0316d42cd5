// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections
internal import Primitives

/// The role that the members of an identity provider's group have in a tenant.
public struct GroupRole: Row {
    public static let kind = "group-role"
    /// Tells a group from an address among a tenant's members.
    static let prefix = "group:"

    public var tenant: String
    /// The group's name, with its ASCII letters in lower case.
    public var group: String
    public var role: TenantRole
    public var id: String { Member.id(tenant, group) }

    /// The group that a member's name means; nil if it means an address.
    static func group(in name: String) -> String? {
        let name = Account.id(of: name)
        return name.hasPrefix(prefix) ? Account.id(of: String(name.dropFirst(prefix.count))) : nil
    }
}

/// How a group of the identity provider has raised a member's role.
public struct GroupGrant: Codable, Hashable, Sendable {
    public var group: String
    /// The role that the member has without the group; nil if there is none.
    public var ownRole: TenantRole?
}

extension Member {
    /// The role that the tenant has given to the account itself.
    var ownRole: TenantRole? { if let byGroup { byGroup.ownRole } else { role } }
}

extension Members<Draft> {
    /// Notes the groups that the provider names for an account, and gives or takes the roles that follow from them.
    ///
    /// - Parameter groups: They are ignored if the directory manages the account.
    /// - Returns: The account as it is stored.
    @discardableResult
    public mutating func setGroups(_ groups: [String], of account: Account, by rules: SignInRules) throws -> Account {
        var account = account
        var (groups, end) = (groups.map(Account.id), ProviderSession.endOfGroups(namedAt: now))
        if account.directoryGroups == nil || account.unsentGroups?.until ?? now <= now { account.unsentGroups = nil }
        if let sent = account.provedDirectoryGroups {
            groups = sent + (account.unsentGroups?.names ?? [])
            // A directory reports each change by itself.
            end = account.unsentGroups?.until ?? now.advanced(byDays: rules.groupDays)
            try draft.accounts.endUnknownGroups(of: &account)
        }
        (account.groups, account.groupsUntil) = groups.isEmpty ? (nil, nil) : (groups, end)
        if !account.isPlatformAdmin || account.isAdminByGroup == true {
            account.isPlatformAdmin = rules.adminGroups.contains { account.isIn(Account.id(of: $0)) }
            account.isAdminByGroup = account.isPlatformAdmin ? true : nil
        }
        if account.isPrivacyOfficer != true || account.isPrivacyOfficerByGroup == true {
            let isOfficer: Bool? = rules.privacyGroups.contains { account.isIn(Account.id(of: $0)) } ? true : nil
            (account.isPrivacyOfficer, account.isPrivacyOfficerByGroup) = (isOfficer, isOfficer)
        }
        put(account)
        let given = try groups.flatMap { try all(GroupRole.self, where: "group", is: $0) }
        let former = try all(Member.self, where: "account", is: account.email).filter { $0.byGroup != nil }
        for tenant in Set(given.map(\.tenant) + former.map(\.tenant)).sorted() {
            let ownRole = try find(Member.self, Member.id(tenant, account.email))?.ownRole
            try setMember(account, of: tenant, ownRole: ownRole, groups: given.filter { $0.tenant == tenant })
        }
        return account
    }

    /// Gives a group a role in a tenant, or takes it away. That holds at once for the tenant's members, and for other
    /// people of the group when the provider next names their groups, unless the directory manages them.
    package mutating func setRole(_ role: TenantRole?, ofGroup group: String, in tenant: String) throws {
        let group = try draft.text(group, "group", countMax: 256, example: "payments-developers")
        var groups = try all(GroupRole.self, where: "tenant", is: tenant).filter { $0.group != group }
        if let role {
            try draft.checkWithFeatures(.admitGroup(group))
            groups.append(GroupRole(tenant: tenant, group: group, role: role))
            put(groups[groups.count - 1])
        } else if let present = try find(GroupRole.self, Member.id(tenant, group)) {
            delete(present)
        } else {
            throw TenancyRefusal.notFound("member", name: GroupRole.prefix + group)
        }
        for member in try all(Member.self, where: "tenant", is: tenant) {
            guard let account = try find(Account.self, member.account), account.isIn(group) else { continue }
            // The members of a very large group do not fit into one change, so the directory's job does the rest.
            guard account.provedDirectoryGroups == nil || draft.changes.count < Draft.rowCountMax else { continue }
            try setMember(account, of: tenant, ownRole: member.ownRole, groups: groups)
            try draft.teamTokens.stopOrphans(of: account.email, in: tenant)
        }
        try draft.tellFeatures(.groupRoleChanged(group))
    }

    /// Stores the highest of an account's own role and those of its groups, or ends its membership if there is none.
    ///
    /// - Parameter groups: The tenant's groups; nil for those that are stored.
    mutating func setMember(
        _ account: Account, of tenant: String, ownRole: TenantRole?, groups: [GroupRole]? = nil,
        isVouchedFor: Bool = false
    ) throws {
        let present = try find(Member.self, Member.id(tenant, account.email))
        let best = try (groups ?? all(GroupRole.self, where: "tenant", is: tenant))
            .filter { account.isIn($0.group) }.max { $0.role < $1.role }
        guard let role = [ownRole, best?.role].compactMap(\.self).max() else {
            if let present { delete(present) }
            return
        }
        var member = Member(tenant: tenant, account: account.email, role: role)
        member.isVouchedFor = isVouchedFor ? true : present?.isVouchedFor
        if let best, role != ownRole { member.byGroup = GroupGrant(group: best.group, ownRole: ownRole) }
        put(member)
        try endJoinRequest(of: account.email, to: tenant, answer: "has admitted you")
    }
}

extension Account {
    /// Compares bytes, because Unicode takes different names for equal.
    fileprivate func isIn(_ group: String) -> Bool { groups?.contains { $0.utf8.elementsEqual(group.utf8) } ?? false }
}
