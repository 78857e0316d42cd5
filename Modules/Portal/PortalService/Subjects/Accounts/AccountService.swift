// SPDX-License-Identifier: Apache-2.0

internal import Logging
package import Primitives
package import Tenancy

/// Registration, sign-in, passwords, tokens and one-time links.
package struct AccountService: SubjectService {
    package let context: ServiceContext
    let state: State

    package var rules: SignInRules { state.signInRules }
    /// Nil unless people can sign in through an identity provider.
    package var provider: IdentityProvider? { state.provider }

    package static let passwordLengthMin = 10

    func hash(_ password: String, _ field: String) async throws -> String {
        guard (Self.passwordLengthMin...1_000).contains(password.count) else {
            throw TenancyRefusal.invalid(
                field: field, "has to have \(Self.passwordLengthMin) to 1000 characters", validValue: "")
        }
        return try await state.passwords.hash(password)
    }

    /// nil when the email is unknown or the password wrong; both take the same time.
    ///
    /// - Parameter host: Numeric address of the client. After some failures it has to wait.
    package func account(email: String, password: String, from host: String) async throws -> Account? {
        RequestTrail.note { ($0.isSignIn, $0.claimedEmail) = (true, Account.id(of: email)) }
        guard let account = try await holder(of: Account.id(of: email), password: password, from: host) else {
            return nil
        }
        do {
            // A session that cannot act would lead back to the sign-in without a cause.
            try await store.read { [rules] in try $0.accounts.checkMayAct(account, with: nil, by: rules, at: $0.now) }
        } catch let refusal as CredentialRefusal where refusal.isPending {
            // Each use of the session or token waits for that decision.
        }
        return account
    }

    private func holder(of email: String, password: String, from host: String) async throws -> Account? {
        try await requirePasswords()
        let guess = Guess(guesser: "\(email) \(host)", sharers: [email, host])
        try admit(guess)
        let account = try await store.read { try $0.find(Account.self, email) }
        guard try await state.passwords.matches(password, account?.passwordHash), let account, !account.isDisabled
        else {
            countFailure(of: guess)
            return nil
        }
        RequestTrail.note(account)
        return account
    }

    /// The names under which a failed sign-in counts.
    struct Guess {
        /// Has to wait after a few failures.
        let guesser: String
        /// Names that many people can share. They have to wait after many failures.
        let sharers: [String]
    }

    /// - Throws: `TooManyUses` after too many failures.
    func admit(_ guess: Guess) throws {
        try state.guesses.check(guess.guesser, at: clock.instant)
        for name in guess.sharers { try state.failures.check(name, at: clock.instant) }
    }

    func countFailure(of guess: Guess) {
        state.guesses.count(guess.guesser, at: clock.instant)
        for name in guess.sharers { state.failures.count(name, at: clock.instant) }
    }

    /// The account of a user whom the identity provider authenticated. It is created at the first sign-in.
    package func signIn(_ person: ProviderPerson) async throws -> Account {
        RequestTrail.note { $0.claimedEmail = Account.id(of: person.email ?? person.identity.id) }
        let account = try await store.change { try $0.accounts.signIn(person, by: state.signInRules) }
        RequestTrail.note(account)
        if account.provedAt == nil, state.signInRules.admins.map(Account.id).contains(where: account.has) {
            logger.warning(
                "myelin.portal.admins names an address that the identity provider does not confirm: see myelin.portal.oidc.trust.email",
                metadata: ["person": "\(account.email)"])
        }
        guard !account.isDisabled else {
            throw TenancyRefusal.forbidden(
                needs: "an enabled account, but yours is disabled: ask a platform administrator")
        }
        return account
    }

    /// Ends the account's sessions and tokens, except the one with which the current request has come.
    ///
    /// - Returns: False when the old password is wrong.
    package func changePassword(of account: Account, from old: String, to new: String, host: String) async throws
        -> Bool
    {
        let kept = RequestTrail.notedFacts?.holder?.token?.id
        guard let account = try await holder(of: account.email, password: old, from: host) else { return false }
        let hash = try await hash(new, "newPassword")
        _ = try await store.change { try $0.accounts.changePassword(of: account, hash: hash, keeping: kept) }
        return true
    }

    /// The accounts whose names or addresses have these words, or all by email. Only platform administrators may ask.
    package func list(
        matching words: String? = nil, from start: Int, atMost count: Int, for account: Account
    ) async throws -> Page<Account> {
        try account.checkIsPlatformAdmin()
        return try await store.read { try $0.listing(Account.self, matching: words, from: start, atMost: count) }
    }

    /// For the account's holder and for platform administrators.
    package func holdings(of email: String, for account: Account) async throws -> Holdings {
        var holdings = try await store.read { try $0.accounts.holdings(of: email, for: account) }
        holdings.tokens = holdings.tokens.map(withActualExpiry)
        return holdings
    }

    package func delete(_ email: String, by account: Account) async throws {
        try await store.change { try $0.accounts.delete(email, by: account) }
    }

    package func unlink(_ email: String, by admin: Account) async throws {
        try await store.change { [rules] in try $0.accounts.unlink(email, under: rules, by: admin) }
    }

    package func edit(
        _ email: String, isDisabled: Bool?, isPlatformAdmin: Bool?, isCostViewer: Bool? = nil,
        isPrivacyOfficer: Bool? = nil, by admin: Account
    ) async throws -> Account {
        try await store.change {
            try $0.accounts.edit(
                email, isDisabled: isDisabled, isPlatformAdmin: isPlatformAdmin, isCostViewer: isCostViewer,
                isPrivacyOfficer: isPrivacyOfficer, by: admin)
        }
    }
}

// MARK: Tokens

extension AccountService {
    /// Makes a token and returns it: `myelin_ID_SECRET`. Only its hash is stored.
    package func makeToken(
        for account: Account, label: String, use: AccessToken.Use, expiresAt: Timestamp?, isReadOnly: Bool = false,
        origin: AccessToken.Origin? = nil
    ) async throws -> String {
        let fresh = FreshToken()
        let end = use == .api && origin == nil ? try rules.tokenExpiry(for: expiresAt, at: clock.now) : expiresAt
        _ = try await store.change {
            try $0.accounts.addToken(
                id: fresh.id, secretHash: fresh.secretHash, for: account, label: label, use: use, expiresAt: end,
                isReadOnly: isReadOnly, origin: origin)
        }
        return fresh.text
    }

    package func tokens(of account: Account) async throws -> [AccessToken] {
        try await store.read { try $0.accounts.apiTokens(of: account) }.map(withActualExpiry)
    }

    private func withActualExpiry(_ token: AccessToken) -> AccessToken {
        var token = token
        token.expiresAt = rules.end(of: token)
        return token
    }

    package func revokeToken(_ id: String, by account: Account) async throws {
        try await store.change { try $0.accounts.revokeToken(id, by: account) }
    }
}
