// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import Primitives
internal import RowStore
internal import Tenancy

extension Job {
    /// Deletes the tokens, sessions, links and idempotency keys whose time is up.
    package static let tokenExpiry = Job.repeating("expiry", seconds: 1) { worker in
        try await worker.store.expire(AccessToken.self, where: "expiresAt", upTo: worker.clock.expiryTime)
        try await worker.store.expire(OneTimeLink.self, where: "expiresAt", upTo: worker.clock.expiryTime)
        try await RequestReceipts(store: worker.store).expire()
    }
    .woken(by: [
        .due(AccessToken.self, "expiresAt"), .due(OneTimeLink.self, "expiresAt"),
        .due(KeyedRequest.self, "createdAt", milliseconds: KeyedRequest.lifeMilliseconds),
    ])

    /// Deletes the tokens of teams that have expired, and warns of those that soon will.
    package static let teamTokenExpiry = Job.repeating("team tokens", seconds: 10) { worker in
        try await worker.store.expire(TeamToken.self, where: "expiresAt", upTo: worker.clock.expiryTime)
        let due = try await worker.store.read {
            try $0.all(TeamToken.self, where: "warnsAt", upTo: $0.now.rawValue, atMost: PortalWorker.batchCount)
        }
        for token in due { try await worker.store.change { try $0.teamTokens.warn(ofExpiring: token.id) } }
    }
    .woken(by: [.due(TeamToken.self, "expiresAt"), .due(TeamToken.self, "warnsAt")])

    package static let tokenUses = Job.repeating("token uses", seconds: 1) {
        try await $0.service.accounts.state.tokenUses.save(in: $0.store)
    }
    .woken(by: [.pending { !$0.accounts.state.tokenUses.isEmpty }])

    /// With one round a second, this renews the groups of some 20,000 people in time.
    private static let renewalCountMax = 16

    /// Asks the identity provider for people's groups, so that an ended membership ends its roles.
    package static let groupRenewal = Job.repeating("group renewal", seconds: 1) { worker in
        let accounts = worker.service.accounts
        guard let provider = accounts.provider else { return }
        let due = try await worker.store.read {
            try $0.all(ProviderSession.self, where: "renewsAt", upTo: $0.now.rawValue, atMost: renewalCountMax)
        }
        guard !due.isEmpty else { return }
        let claimed = try await worker.store.change { draft in
            try due.compactMap { try draft.accounts.claimProviderSession(of: $0.id) }
        }
        // A failed write must not cancel the others, whose refresh tokens the provider may have replaced already.
        try await withThrowingTaskGroup(of: Void.self) { group in
            for session in claimed { group.addTask { try await accounts.renew(session, at: provider) } }
            try await group.waitForAll()
        }
    }
    .woken(by: [.due(ProviderSession.self, "renewsAt")])

    /// Ends the roles of the groups that the provider has not confirmed in time.
    package static let groupExpiry = Job.repeating("groups", seconds: 10) { worker in
        let due = try await worker.store.read {
            try $0.all(
                Account.self, where: "groupsUntil", upTo: $0.now.rawValue, atMost: PortalWorker.batchCount)
        }
        for email in due.map(\.email) {
            try await worker.store.change { [rules = worker.service.accounts.state.signInRules] draft in
                guard let account = try draft.find(Account.self, email), let end = account.groupsUntil, end <= draft.now
                else { return }
                try draft.accounts.expireGroups(of: account, by: rules)
            }
        }
    }
    .woken(by: [.due(Account.self, "groupsUntil")])

    /// Stores that this portal's settings forbid passwords, also after a restore or after `allowPasswords` elsewhere.
    package static let ssoEnforcement = Job.repeating("SSO enforcement", seconds: 1) { worker in
        guard !worker.service.accounts.rules.allowsPasswords,
            try await !worker.store.read({ try $0.accounts.remembersEnforcement })
        else { return }
        try await worker.store.change { try $0.accounts.enforceSSO() }
        worker.service.logger.notice("single sign-on is enforced on all portals of this cluster")
        while try await worker.store.change({ try $0.accounts.endPasswordSessions(atMost: PortalWorker.batchCount) }) {}
    }
    .woken(by: [.rows])
}

extension AccountService {
    fileprivate func renew(_ session: ProviderSession, at provider: IdentityProvider) async throws {
        guard let answer = await provider.renew(session) else { return }
        try await store.change { [rules] in try $0.accounts.settle(session, by: answer, rules) }
    }
}
