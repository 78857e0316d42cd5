// SPDX-License-Identifier: Apache-2.0

package import Tenancy

extension SelfService {
    /// Who holds a program's token, which is one of the portal's or a JWT; nil if it is unknown.
    ///
    /// - Throws: `CredentialRefusal` if it is genuine and does not work.
    package func holder(ofToken token: String) async throws -> Holder? {
        guard !token.hasPrefix("myelin_"), let tokenVerifier else {
            return try await accounts.authenticate(token, .api)
        }
        return try await tokenVerifier.holder(of: token)
    }

    /// Who may query with the user name and the password of a SQL tool.
    ///
    /// A connection outlasts revocations, so it has to pass the holder to `AccountService.recheck` for each query.
    /// - Parameter user: A person's address, or the team of a token for SQL.
    /// - Throws: `CredentialRefusal`, whose text is for the client; `ClusterTrouble` if the portal cannot decide now.
    package func sqlHolder(user: String, token: String) async throws -> Holder {
        guard let holder = try await holder(ofToken: token) else {
            throw CredentialRefusal("the password has to be a token. The portal's SQL page shows how to get one")
        }
        let account = holder.account
        guard account.mayQuery else { throw CredentialRefusal("this needs \(Account.queryRequirement)") }
        guard Account.id(of: user).utf8.elementsEqual(account.sqlUser.utf8) else {
            throw CredentialRefusal("the user of this token is \(account.sqlUser)")
        }
        return holder
    }
}

extension Account {
    package static let queryRequirement =
        "a person's token, or a team's token for SQL: myelin tenant token create TEAM NAME --sql"

    /// A pipeline's token reads no records.
    package var mayQuery: Bool { !isTeamToken || isSQLToken }
}
