// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections
internal import Primitives
package import Tenancy

/// A user who joins or leaves a group.
package struct MemberChange: Hashable, Sendable {
    let user: String
    /// The id of the user's account, for the audit log.
    package let account: String
    package let joins: Bool
}

/// How far a request has come with a group. Only a large one needs several changes.
package struct GroupProgress: Sendable {
    package let group: DirectoryGroup
    /// What the last change has stored.
    package var done: ArraySlice<MemberChange> = []
    /// Those who leave come first.
    package var pending: ArraySlice<MemberChange>
    /// Whether so many users join that a `GroupUpdate` gives them their roles after the response.
    let defersRoles: Bool
}

extension Directory<Draft> {
    private static var promptJoinCountMax: Int { 200 }
    /// Each team's role takes a notice with it.
    private static var teamCountMax: Int { 50 }

    package mutating func createGroup(id: String, _ edit: GroupEdit, by rules: SignInRules) throws -> GroupProgress {
        try apply(edit, to: DirectoryGroup(id: id, createdAt: now, modifiedAt: now), by: rules)
    }

    package mutating func editGroup(_ id: String, _ edit: GroupEdit, by rules: SignInRules) throws -> GroupProgress {
        try apply(edit, to: group(id), by: rules)
    }

    /// The group is gone at once. A `GroupUpdate` then takes its roles from its members and from the teams, so that
    /// a later group of the same name inherits nothing.
    package mutating func deleteGroup(_ id: String) throws {
        let group = try group(id)
        delete(group)
        try startUpdate(of: id, deleting: group)
        try noteRevocation()
    }

    private mutating func apply(_ edit: GroupEdit, to former: DirectoryGroup, by rules: SignInRules) throws
        -> GroupProgress
    {
        var group = former
        if let externalID = edit.externalID { group.externalID = externalID }
        if let name = edit.displayName { try rename(&group, to: name, by: rules) }
        if !former.alias.isEmpty, group.objectID != former.objectID { try startUpdate(of: group.id) }
        let epoch = try epoch()
        let changes = try changes(of: edit, in: group.id, epoch: epoch)
        if !changes.isEmpty || group.displayName != former.displayName || group.externalID != former.externalID {
            group.modifiedAt = now
            put(group)
        }
        let defersRoles = changes.count(where: \.joins) > Self.promptJoinCountMax
        return try proceed(GroupProgress(group: group, pending: changes[...], defersRoles: defersRoles), by: rules)
    }

    private func changes(of edit: GroupEdit, in group: String, epoch: Int) throws -> [MemberChange] {
        func member(_ user: String) throws -> DirectoryMember? {
            try find(DirectoryMember.self, DirectoryMember(group: group, user: user).id)
        }
        let leaving =
            try edit.replacesMembers
            ? all(DirectoryMember.self, where: "group", is: group).map(\.user).filter { !edit.added.contains($0) }
            : edit.removed.sorted().filter { try member($0) != nil }
        let joining = try edit.added.sorted().filter { try !edit.onlyRemoves && member($0)?.epoch != epoch }
        // A provider may name a nested group, or a user whom an administrator has deleted here.
        return try (leaving.map { ($0, false) } + joining.map { ($0, true) }).compactMap { id, joins in
            try find(DirectoryUser.self, id).map { MemberChange(user: id, account: $0.account, joins: joins) }
        }
    }

    /// Stores as many of the pending changes as fit into one draft.
    package mutating func proceed(_ progress: GroupProgress, by rules: SignInRules) throws -> GroupProgress {
        let (group, epoch) = (try group(progress.group.id), try epoch())
        var (next, teams) = (progress, Set<String>())
        while draft.changes.count < Draft.rowCountMax, let change = next.pending.popFirst() {
            guard var user = try find(DirectoryUser.self, change.user) else { continue }
            let member = DirectoryMember(group: group.id, user: user.id, epoch: epoch)
            if change.joins { put(member) } else { delete(member) }
            if change.joins, progress.defersRoles { continue }
            teams.formUnion(try updateAccount(of: &user, joined: change.joins ? group.id : nil, by: rules))
        }
        next.done = progress.pending.dropLast(next.pending.count)
        if next.done.contains(where: \.joins) { try endNotices(ofUnsentGroups: rules.adminGroups(among: group.names)) }
        if progress.defersRoles { try startUpdate(of: group.id) }
        if next.done.contains(where: { !$0.joins }) { try noteRevocation() }
        try tellOfTeamsWithoutAdministrator(among: teams)
        return next
    }

    // MARK: Names

    /// Roles stay with the group that has them. Otherwise the owner of a group could rename it into another's roles.
    private mutating func rename(_ group: inout DirectoryGroup, to name: String, by rules: SignInRules) throws {
        let key = Account.id(of: try draft.line(name, field: "displayName", countMax: 240, example: "payments"))
        group.displayName = name
        guard key != group.nameKey else { return }
        guard try first(DirectoryGroup.self, matching: ["nameKey": key]) == nil else {
            throw SCIMRefusal(.uniqueness, "there is a group with the displayName '\(name)' already")
        }
        group.nameKey = key
        guard key != group.alias else { return }
        guard try first(GroupUpdate.self, matching: ["alias": key]) == nil else {
            throw SCIMRefusal(status: 503, "an earlier group with the displayName '\(name)' is still being deleted")
        }
        // Whoever can name a group must not get the roles of another group's id.
        let isOtherID = DirectoryGroup.isObjectID(key) && group.objectID ?? key != key
        let isFree = try !isOtherID && groups(answeringTo: key).allSatisfy { $0.id == group.id }
        if group.alias.isEmpty {
            group.alias = isFree ? key : "\(key)-\(group.id.prefix(8))"
            if group.names.contains(where: rules.givesPlatformRole) { try tellOfPlatformRole(of: group) }
        } else if isFree, try !hasRoles(group.alias, by: rules), try !hasRoles(key, by: rules) {
            group.alias = key
            try startUpdate(of: group.id)
        }
        if group.alias != key { try tellOfAlias(of: group) }
    }

    private func hasRoles(_ alias: String, by rules: SignInRules) throws -> Bool {
        try rules.givesPlatformRole(to: alias) || first(GroupRole.self, matching: ["group": alias]) != nil
    }

    // MARK: Updates of all members

    mutating func startUpdate(of group: String, deleting deleted: DirectoryGroup? = nil) throws {
        let count = try find(GroupUpdate.self, group).map { $0.restartCount + 1 } ?? 0
        put(
            GroupUpdate(
                id: group, alias: deleted?.alias, objectID: deleted?.objectID, startedAt: now, restartCount: count))
    }

    /// Takes one step, unless another portal has taken it or the update has begun again.
    ///
    /// - Parameter users: The first members after `update.lastUser`, ascending.
    package mutating func advance(_ update: GroupUpdate, over users: [String], by rules: SignInRules) throws {
        guard try find(GroupUpdate.self, update.id) == update else { return }
        guard !users.isEmpty else { return try finish(update) }
        var (next, teams) = (update, Set<String>())
        for id in users where draft.changes.count < Draft.rowCountMax {
            next.lastUser = id
            if update.alias != nil { delete(DirectoryMember(group: update.id, user: id)) }
            guard var user = try find(DirectoryUser.self, id) else { continue }
            teams.formUnion(try updateAccount(of: &user, by: rules))
        }
        put(next)
        try tellOfTeamsWithoutAdministrator(among: teams)
    }

    private mutating func finish(_ update: GroupUpdate) throws {
        // One name at a time, because a team may have both, and a draft does not list its own changes.
        let roles = try [update.alias, update.objectID].compactMap(\.self)
            .map { try all(GroupRole.self, matching: ["group": $0], atMost: Self.teamCountMax) }.first { !$0.isEmpty }
        guard let roles else { return delete(update) }
        for role in roles {
            try draft.members.setRole(nil, ofGroup: role.group, in: role.tenant)
            try tellOfEnd(of: role)
        }
    }
}

extension SignInRules {
    fileprivate func givesPlatformRole(to alias: String) -> Bool {
        (adminGroups + privacyGroups).contains { Account.id(of: $0) == alias }
    }
}
