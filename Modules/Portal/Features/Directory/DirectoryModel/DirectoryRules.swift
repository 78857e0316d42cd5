// SPDX-License-Identifier: Apache-2.0

package import Tenancy

/// How the directory takes part in sign-ins, and in what administrators do to accounts and groups.
package struct DirectoryRules: FeatureRules {
    package let noticeHeadlines: [NoticeType: String] = [
        .personLeft: "Secrets to replace", .teamOrphaned: "Team without an administrator",
        .directoryChanged: "Change in the directory", .directoryDoubted: "Deactivations may be missing",
        .requestRefused: "SCIM request refused",
    ]

    package let migrations = [
        RowMigration(9, "end the notice of a pause after a restart", of: DirectoryState.self) { _, draft in
            try draft.notices.end("directory/pause")
        }
    ]

    package init() {}

    package func check(_ change: CoreChange, in rows: some Rows) throws {
        switch change {
        case .act(let account, let rules): try rows.directory.checkMayAct(account, by: rules)
        case .enableAccount(let account):
            guard try rows.directory.user(ofAccount: account.email)?.profile.isActive == false else { return }
            throw TenancyRefusal.conflict(
                .wrongState, "the directory has deactivated '\(account.email)': reactivate the person there")
        case .deleteAccount(let account):
            guard !account.isDisabled, try rows.directory.user(ofAccount: account.email) != nil else { return }
            throw TenancyRefusal.conflict(
                .wrongState, "the directory manages '\(account.email)': deactivate the person there first")
        case .admitGroup(let name):
            guard try rows.directory.groups(answeringTo: name).isEmpty, !DirectoryGroup.isObjectID(name),
                let group = try rows.first(DirectoryGroup.self, matching: ["nameKey": name])
            else { return }
            throw TenancyRefusal.conflict(
                .wrongState, "the directory's group '\(group.displayName)' is called 'group:\(group.alias)' here")
        default: break
        }
    }

    package func follow(_ event: CoreEvent, in draft: inout Draft) throws {
        switch event {
        case .groupRoleChanged(let name):
            for group in try draft.directory.groups(answeringTo: name) { try draft.directory.startUpdate(of: group.id) }
        case .accountDeleted(let account):
            if let leaver = try draft.find(DirectoryLeaver.self, account.email) { draft.delete(leaver) }
            guard var user = try draft.directory.user(ofAccount: account.email) else { return }
            if user.profile.isActive {
                // The user stays, so that a later deactivation reaches the person's next account.
                user.account = user.address
                draft.put(user)
            } else {
                try draft.directory.leaveGroups(user)
                draft.delete(user)
            }
        default: break
        }
    }

    package func recognize(
        _ person: inout ProviderPerson, knownAs email: String?, by rules: SignInRules, in draft: inout Draft
    ) throws {
        try draft.directory.recognize(&person, knownAs: email, by: rules)
    }
}
