// SPDX-License-Identifier: Apache-2.0

/// What an account has, and what its holder leaves behind on leaving the company.
public struct Holdings: Sendable {
    public struct Seat: Sendable {
        public let member: Member
        /// Whether the tenant would be without an administrator.
        public let isLastAdministrator: Bool
    }

    /// A key whose password the holder was shown. It belongs to the application, so it outlives the account.
    public struct SeenKey: Sendable {
        public let application: ClientApplication
        public let key: IssuedKey
    }

    public let account: Account
    /// Sorted by tenant.
    public let seats: [Seat]
    public var tokens: [AccessToken]
    /// Sorted by environment and application.
    public let keys: [SeenKey]
    /// The tokens of teams that the holder has created, and so was shown. Only those for SQL outlive the account.
    public let teamTokens: [TeamToken]

    /// The tenants that would be without an administrator.
    public var orphanedTenants: [String] { seats.filter(\.isLastAdministrator).map(\.member.tenant) }
}

extension Accounts {
    /// For the account's holder and for platform administrators.
    public func holdings(of email: String, for caller: Account) throws -> Holdings {
        if !caller.has(Account.id(of: email)) { try caller.checkIsPlatformAdmin() }
        guard let account = try find(Account.self, Account.id(of: email)) else {
            throw TenancyRefusal.notFound("account", name: email)
        }
        let seats = try all(Member.self, where: "account", is: account.email).map {
            Holdings.Seat(
                member: $0, isLastAdministrator: try rows.members.isLastAdministrator(account.email, of: $0.tenant))
        }
        return Holdings(
            account: account, seats: seats, tokens: try apiTokens(of: account), keys: try keys(seenBy: account),
            teamTokens: try teamTokens(seenBy: account))
    }

    private func teamTokens(seenBy account: Account) throws -> [TeamToken] {
        try all(TeamToken.self, where: "createdBy", is: account.email)
            .filter { $0.identity == nil && account.isMeant(by: $0.createdBy, at: $0.createdAt) }
            .map(rows.teamTokens.withPresentState)
    }

    package func keys(seenBy account: Account) throws -> [Holdings.SeenKey] {
        let found = try ["createdBy", "keyedBy", "olderKeyBy"].flatMap {
            try all(ClientApplication.self, where: $0, is: account.email)
        }
        let applications = Dictionary(found.map { ($0.id, $0) }) { $1 }.values.sorted { $0.id < $1.id }
        return applications.filter { $0.state != .removing }.flatMap { application in
            // A key from before issuers were noted counts as seen by the application's maker.
            application.keys.filter { account.isMeant(by: $0.issuedBy ?? application.createdBy, at: $0.issuedAt) }
                .map { Holdings.SeenKey(application: application, key: $0) }
        }
    }
}
