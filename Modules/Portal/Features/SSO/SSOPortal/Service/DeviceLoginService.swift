// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import RowStore
internal import Tenancy

struct DeviceLoginService: SubjectService {
    static let pollSeconds = 2

    static let expiry = Job.repeating("device logins", seconds: 10) { worker in
        try await worker.store.expire(DeviceLogin.self, where: "expiresAt", upTo: worker.clock.now)
    }
    .woken(by: [.due(DeviceLogin.self, "expiresAt")])

    let context: ServiceContext
    @Given var accountService: AccountService
    /// By client address. One address can keep no more than a tenth of `DeviceLogin.countMax` waiting.
    private let beginnings = UseLimit(perSecond: 0.15, burst: 100)
    /// By client address, which the programs behind one gateway share.
    private let polls = UseLimit(perSecond: 50, burst: 200)
    /// By account, so that nobody finds a waiting code by guessing.
    private let guesses = UseLimit(perSecond: 0.1, burst: 30)

    /// - Parameter host: Numeric address of the client.
    func begin(_ wish: NewDeviceLogin, from host: String) async throws -> (login: DeviceLogin, deviceCode: String) {
        try beginnings.use(host, at: clock.instant)
        let waitingCount = try await store.read { try $0.rows.count(DeviceLogin.kind) }
        guard waitingCount < DeviceLogin.countMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "too many logins are waiting: try again later, or create a token on your account page")
        }
        let secret = Secret.random(count: 32)
        let login = try await store.change { [rules = accountService.rules] draft in
            // A wrong expiry is refused now, and not after the person has approved.
            if let end = try rules.tokenExpiry(for: wish.expires?.timestamp, at: draft.now), end <= draft.now {
                throw TenancyRefusal.invalid(field: "expires", "is in the past", validValue: "")
            }
            var id = DeviceLogin.newID()
            while try draft.find(DeviceLogin.self, id) != nil { id = DeviceLogin.newID() }
            let login = DeviceLogin(
                id: id, secretHash: Secret.hash(secret), host: host,
                label: try draft.text(wish.label ?? "", "label", countMax: 100, example: "ci", isOptional: true),
                isReadOnly: wish.isReadOnly == true, tokenExpiresAt: wish.expires?.timestamp,
                expiresAt: draft.now.advanced(byMilliseconds: Int64(DeviceLogin.lifeMinutes) * 60_000))
            draft.put(login)
            return login
        }
        return (login, "\(login.id)_\(secret)")
    }

    func waiting(_ code: String, for account: Account) async throws -> DeviceLogin {
        try guesses.use(account.email, at: clock.instant)
        return try await store.read { try $0.waitingLogin(code, at: $0.now) }
    }

    func decide(_ code: String, isApproved: Bool, by account: Account) async throws {
        try guesses.use(account.email, at: clock.instant)
        let session = RequestTrail.notedFacts?.holder?.token?.id
        try await store.change { draft in
            var login = try draft.waitingLogin(code, at: draft.now)
            // The account may have been disabled since this request began.
            guard try draft.find(Account.self, account.email)?.isDisabled == false else {
                throw CredentialRefusal.disabled
            }
            (login.account, login.approvedAt, login.session) = (account.email, draft.now, session)
            if isApproved { draft.put(login) } else { draft.delete(login) }
        }
    }

    /// Creates the token only now, so that its secret is never stored.
    ///
    /// - Returns: Nil while the person has not decided.
    func collect(_ deviceCode: String, from host: String) async throws -> (token: String, account: Account)? {
        try polls.use(host, at: clock.instant)
        let id = String(deviceCode.prefix { $0 != "_" })
        let hash = Secret.hash(String(deviceCode.dropFirst(id.count + 1)))
        guard try await store.read({ try $0.login(id, secretHash: hash, at: $0.now).account }) != nil else {
            // The audit log would otherwise get an entry for each poll.
            RequestTrail.note { $0.isDryRun = true }
            return nil
        }
        let fresh = FreshToken()
        let account = try await store.change { [rules = accountService.rules] draft in
            let login = try draft.login(id, secretHash: hash, at: draft.now)
            guard let email = login.account, let approvedAt = login.approvedAt,
                let account = try draft.find(Account.self, email), account.isMeant(by: email, at: approvedAt)
            else { throw TenancyRefusal.conflict(.outdated, "the account that approved the login was deleted") }
            // Otherwise a login that a thief has approved would survive a change of the password.
            if let session = login.session, try draft.find(AccessToken.self, session) == nil {
                throw TenancyRefusal.conflict(.outdated, "the session that approved the login has ended")
            }
            draft.delete(login)
            let token = try draft.accounts.addToken(
                id: fresh.id, secretHash: fresh.secretHash, for: account, label: login.label, use: .api,
                expiresAt: rules.tokenExpiry(for: login.tokenExpiresAt, at: draft.now), isReadOnly: login.isReadOnly)
            try draft.accounts.checkMayAct(account, with: token, by: rules, at: draft.now)
            return account
        }
        RequestTrail.note(account)
        return (fresh.text, account)
    }
}
