// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy

/// The tokens of tenants. `AccountService.holder` checks them like any other token.
package struct TeamTokenService: SubjectService {
    package let context: ServiceContext
    let rules: SignInRules

    package func list(of tenant: String, for account: Account) async throws -> [TeamToken] {
        try await store.read { try $0.teamTokens.list(of: tenant, for: account) }.map { token in
            var token = token
            token.expiresAt = rules.end(of: token.credential) ?? token.expiresAt
            return token
        }
    }

    /// The most days for which a new token can be valid.
    package var daysMax: Int { min(rules.tokenDaysMax ?? .max, TeamToken.lifeDays.upperBound) }
    private var standardDays: Int { min(TeamToken.standardLifeDays, daysMax) }

    /// - Returns: The row, and the text that a pipeline presents. Only the hash of its secret is stored.
    package func create(
        _ name: String, of tenant: String, as role: TenantRole?, forSQL: Bool = false, days: Int?, by account: Account
    ) async throws -> (row: TeamToken, text: String) {
        guard !forSQL || role == nil else {
            throw TenancyRefusal.invalid(field: "role", "has to be left out for a token for SQL", validValue: "")
        }
        let secret = Secret.random(count: 32)
        let row = try await store.change {
            try $0.teamTokens.create(
                name, of: tenant, as: forSQL ? nil : role ?? .developer, days: days ?? standardDays, daysMax: daysMax,
                secretHash: Secret.hash(secret), by: account)
        }
        return (row, Secret.token(id: row.id, secret: secret))
    }

    /// - Returns: As for `create`.
    package func rotate(_ name: String, of tenant: String, days: Int?, by account: Account) async throws -> (
        row: TeamToken, text: String
    ) {
        let secret = Secret.random(count: 32)
        let row = try await store.change {
            try $0.teamTokens.rotate(
                name, of: tenant, days: days ?? standardDays, daysMax: daysMax, secretHash: Secret.hash(secret),
                by: account)
        }
        return (row, Secret.token(id: row.id, secret: secret))
    }

    package func revoke(_ name: String, of tenant: String, by account: Account) async throws {
        try await store.change { try $0.teamTokens.revoke(name, of: tenant, by: account) }
    }
}
