// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy

extension Directory<Draft> {
    /// Takes over the account with the user's id at the provider or with its address, or creates one.
    package mutating func createUser(id: String, _ operations: [PatchOperation], by rules: SignInRules) throws
        -> DirectoryUser
    {
        var user = DirectoryUser(id: id, profile: UserProfile(), createdAt: now, modifiedAt: now)
        try confirm(&user)
        return try update(user, to: user.profile, applying: operations, by: rules)
    }

    /// - Parameter isWhole: Whether the operations are those of a PUT. That removes what it leaves out, except
    ///   `active` and `externalId`, on which sign-ins depend.
    package mutating func editUser(_ id: String, _ operations: [PatchOperation], isWhole: Bool, by rules: SignInRules)
        throws -> DirectoryUser
    {
        var user = try user(id)
        if operations.contains(where: { $0.path.name == "active" }) { try confirm(&user) }
        let profile = isWhole ? UserProfile(externalID: user.externalID, active: user.profile.active) : user.profile
        return try update(user, to: profile, applying: operations, by: rules)
    }

    /// Shuts the account out, and leaves it to the platform's administrators.
    package mutating func deleteUser(_ id: String, by rules: SignInRules) throws {
        var user = try user(id)
        try leaveGroups(user)
        if try find(Account.self, user.account) != nil {
            var profile = user.profile
            profile.active = false
            user = try update(user, to: profile, applying: [], by: rules)
            try release(user.account, by: rules)
            put(DirectoryLeaver(id: user.account))
        }
        delete(user)
    }

    mutating func leaveGroups(_ user: DirectoryUser) throws {
        for member in try all(DirectoryMember.self, where: "user", is: user.id) { delete(member) }
    }

    /// Takes the directory's groups from an account, which the directory no longer manages.
    mutating func release(_ email: String, by rules: SignInRules) throws {
        guard var account = try find(Account.self, email) else { return }
        account.directoryGroups = nil
        try draft.members.setGroups([], of: account, by: rules)
    }

    private mutating func update(
        _ former: DirectoryUser, to profile: UserProfile, applying operations: [PatchOperation], by rules: SignInRules
    ) throws -> DirectoryUser {
        var user = former
        user.profile = profile
        try user.profile.apply(operations)
        do {
            user.address = try user.profile.address()
        } catch  where !user.profile.isActive && !former.address.isEmpty {
            // A leaver may have lost the address at the provider, and keeps the last one here.
        }
        user.nameKey = Account.id(of: user.profile.userName)
        (user.displayKey, user.externalID) = (user.profile.displayName.map(Account.id), user.profile.externalID)
        if user.profile != former.profile { user.modifiedAt = now }
        if user.nameKey != former.nameKey || user.address != former.address { try checkIsUnique(user) }
        if user.account.isEmpty { user.account = try linkedAccount(of: user, by: rules) ?? accountID(for: user) }
        try tellOfTeamsWithoutAdministrator(among: updateAccount(of: &user, by: rules))
        if former.profile.isActive, !user.profile.isActive { try seeOff(user, by: rules) }
        if !former.profile.isActive, user.profile.isActive, try find(Account.self, user.account)?.isDisabled == true {
            try tellOfBlockedReturn(of: user)
        }
        return user
    }

    private func checkIsUnique(_ user: DirectoryUser) throws {
        func other(_ member: String, _ value: String) throws -> String? {
            try all(DirectoryUser.self, where: member, is: value).first { $0.id != user.id }?.profile.userName
        }
        if let name = try other("nameKey", user.nameKey) {
            throw SCIMRefusal(.uniqueness, "there is a user with the userName '\(name)' already")
        }
        if let name = try other("address", user.address) {
            throw SCIMRefusal(.uniqueness, "the user '\(name)' has the address '\(user.address)' already")
        }
        if let name = try other("account", user.address) {
            throw SCIMRefusal(
                .uniqueness,
                "the account of the user '\(name)' still has its former address '\(user.address)': "
                    + "a platform administrator has to disable and delete that account")
        }
    }

    /// Providers put either the email address or the user name into their tokens, so an account may have either.
    private func accountID(for user: DirectoryUser) throws -> String {
        guard try find(Account.self, user.address) == nil, user.nameKey != Account.nodeAddress,
            let account = try find(Account.self, user.nameKey), account.directoryGroups == nil
        else { return user.address }
        return account.email
    }

    private mutating func seeOff(_ user: DirectoryUser, by rules: SignInRules) throws {
        try noteRevocation()
        let addresses = [user.address, user.nameKey] + user.profile.emails.compactMap { $0.value.map(Account.id) }
        let unmanaged = try addresses.flatMap { try draft.accounts.accounts(knownAs: $0) }.map(\.email)
            .filter { try $0 != Account.nodeAddress && self.user(ofAccount: $0) == nil }
        let own = try [user.account, user.address, linkedAccount(of: user, by: rules) ?? user.account]
        for email in Set(own + unmanaged).sorted() {
            guard var account = try find(Account.self, email) else { continue }
            // After a change of address, the person may have a second account that the directory does not manage.
            if !account.isDisabled { try draft.accounts.shutOut(&account, by: nil) }
            try tellOfSecrets(seenBy: account)
        }
    }

    /// Stores the user, and makes the account and its roles match it.
    ///
    /// - Parameters:
    ///   - joined: A group whose `DirectoryMember` only this draft has.
    ///   - tokenGroups: Nil unless the person is signing in.
    /// - Returns: The teams that the account has stopped administering.
    mutating func updateAccount(
        of user: inout DirectoryUser, joined: String? = nil, signingInWith tokenGroups: ProviderGroups? = nil,
        by rules: SignInRules
    ) throws -> Set<String> {
        var account = try account(of: user, by: rules)
        let (former, seats) = (account, try all(Member.self, where: "account", is: account.email))
        let epoch = try epoch()
        let memberships = try all(DirectoryMember.self, where: "user", is: user.id)
            .compactMap { try find(DirectoryMember.self, $0.id) }
        let groups = memberships.filter { $0.epoch == epoch }.map(\.group)
        account.unsentGroups = try unsentGroups(of: former, named: tokenGroups?.names, by: rules)
        account.directoryGroups = try Set(groups + [joined].compactMap(\.self))
            .compactMap { try find(DirectoryGroup.self, $0) }.flatMap(\.names).sorted()
        account.name = user.profile.personName ?? account.name
        if user.profile.isActive, user.hasShutOut {
            try draft.accounts.letIn(&account)
            user.hasShutOut = false
        } else if !user.profile.isActive, !account.isDisabled {
            try draft.accounts.shutOut(&account, by: nil)
            user.hasShutOut = true
        }
        put(user)
        // Until its address is proved, an account has the groups of its last token, but none that it has left since.
        let left = Set(former.directoryGroups ?? []).subtracting(account.directoryGroups ?? [])
        var stored = try draft.members.setGroups(
            (account.groups ?? []).filter { !left.contains($0) }, of: account, by: rules)
        if account.provedAt == nil, stored.groups != nil { stored.groupsUntil = account.groupsUntil }
        put(stored)
        if stored.isPlatformAdmin, !stored.isDisabled,
            tokenGroups != nil || stored.isLinked || stored.passwordHash != nil
        {
            try noteAdministrator()
        }
        let hasLostRole =
            try former.isPlatformAdmin && !stored.isPlatformAdmin
            || seats.contains { seat in try find(Member.self, seat.id).map { $0.role < seat.role } ?? true }
        // A role may come back after a restore, and after a takeover, because providers send users before groups.
        if hasLostRole, account.provedAt != nil, former.directoryGroups != nil, groups.count == memberships.count {
            try draft.teamTokens.stopOrphans(of: account.email)
        }
        let administered = seats.filter { $0.role == .admin && !former.isDisabled }
        return Set(try administered.filter { try !administers($0) }.map(\.tenant))
    }

    private mutating func account(of user: DirectoryUser, by rules: SignInRules) throws -> Account {
        let (account, leaver) = (try find(Account.self, user.account), try find(DirectoryLeaver.self, user.account))
        if let leaver { delete(leaver) }
        if let account, leaver == nil || !account.isDisabled { return account }
        return try draft.accounts.provision(
            name: user.profile.newAccountName, email: user.account, replacing: account, by: rules)
    }

    /// Whether the member can still administer the team after the changes of this draft.
    func administers(_ member: Member) throws -> Bool {
        try find(Member.self, member.id)?.role == .admin && find(Account.self, member.account)?.isDisabled == false
    }
}
