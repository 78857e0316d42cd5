// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy

extension SelfService {
    /// The account for a token that a client has sent, which is the portal's own or a JWT; nil if it is unknown.
    ///
    /// - Throws: `CredentialRefusal` if it is genuine and does not work.
    package func holder(ofToken token: String) async throws -> Holder? {
        guard !token.hasPrefix("myelin_"), let tokenVerifier else {
            return try await accounts.authenticate(token, .api)
        }
        return try await tokenVerifier.holder(of: token)
    }

    /// The account as which a SQL client may query, given the user name and the password that it has sent.
    ///
    /// A connection outlasts revocations, so it has to ask again for each query.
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

    /// Like `sqlHolder`, for a new connection. The audit log gets the attempt, and failures make the client wait.
    package func logInForSQL(user: String, token: String, from host: String) async throws -> Holder {
        let claimed = Account.id(of: String(String.UnicodeScalarView(user.unicodeScalars.prefix(200))))
        // A dashboard that keeps trying an old token must not keep its author from signing in with a password.
        let guess = AccountService.Guess(guesser: "sql \(claimed) \(host)", sharers: ["sql \(host)"])
        var action = PortalAction(host: host, action: "Login", outcome: .failed)
        action.detail = "SQL port"
        let (result, facts) = await RequestTrail.following {
            try accounts.admit(guess)
            await catchUp()
            return try await sqlHolder(user: user, token: token)
        }
        // People paste their token in place of the user, too.
        action.person = facts.account?.email ?? facts.claimedEmail ?? (claimed.contains("@") ? claimed : "")
        action.personID = facts.account.map { "\($0.email)/\($0.createdAt.rawValue)" } ?? ""
        switch result {
        case .success: action.outcome = .done
        case .failure(let error): if error is CredentialRefusal { accounts.countFailure(of: guess) }
        }
        await auditLog.write(action)
        return try result.get()
    }
}

extension Account {
    package static let queryRequirement =
        "a person's token, or a team's token for SQL: myelin tenant token create TEAM NAME --sql"

    /// A pipeline's token reads no records.
    package var mayQuery: Bool { !isTeamToken || isSQLToken }
}
