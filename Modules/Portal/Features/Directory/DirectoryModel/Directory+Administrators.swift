// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

// Keeps the platform's administrators in office while SCIM is being turned on.

extension Directory {
    /// Whether SCIM has yet to send a platform administrator who can sign in. Until then, the others may act.
    package func awaitsAdministrator() throws -> Bool { try state().map { $0.awaitsAdministrator == true } ?? true }

    /// Whether the directory has sent a member of a group that a token could mean by this name.
    fileprivate func hasMembers(inGroup name: String) throws -> Bool {
        try (groups(answeringTo: name) + all(DirectoryGroup.self, where: "nameKey", is: name)).contains {
            try first(DirectoryMember.self, matching: ["group": $0.id]) != nil
        }
    }
}

extension Directory<Draft> {
    /// The administrators' groups that a managed account has by the word of a token.
    ///
    /// - Parameters:
    ///   - account: As it was before this update.
    ///   - named: The groups of a sign-in that has just happened.
    mutating func unsentGroups(of account: Account, named: [String]?, by rules: SignInRules) throws -> UnsentGroups? {
        var unsent = account.unsentGroups
        if let named {
            unsent = UnsentGroups(named, until: ProviderSession.endOfGroups(namedAt: now))
        } else if account.directoryGroups == nil, let names = account.groups, let end = account.groupsUntil {
            unsent = UnsentGroups(names, until: end)
        }
        let names = try rules.adminGroups(among: unsent?.names ?? []).filter { try !hasMembers(inGroup: $0) }
        for name in named == nil ? [] : names { try tellOfUnsentGroup(name) }
        unsent?.names = names
        return names.isEmpty ? nil : unsent
    }

    mutating func noteAdministrator() throws {
        guard var state = try state(), state.awaitsAdministrator == true else { return }
        state.awaitsAdministrator = nil
        put(state)
    }
}

extension SignInRules {
    /// The administrators' groups among those of a token, in lower case.
    func adminGroups(among names: [String]) -> [String] {
        let keys = Set(names.map { Array(Account.id(of: $0).utf8) })
        return adminGroups.map(Account.id).filter { keys.contains(Array($0.utf8)) }
    }
}
