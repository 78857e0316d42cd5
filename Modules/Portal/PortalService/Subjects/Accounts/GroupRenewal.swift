// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

extension Job {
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
}

extension AccountService {
    fileprivate func renew(_ session: ProviderSession, at provider: IdentityProvider) async throws {
        guard let answer = await provider.renew(session) else { return }
        try await store.change { [rules] in try $0.accounts.settle(session, by: answer, rules) }
    }
}
