// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import Primitives
internal import Telemetry
package import Tenancy

extension AccountService {
    package var registration: AccountRegistration { state.registration }

    /// What a team and the person whom it invites have to know; nil if a newcomer gets an account without help.
    package var adviceToInvitees: String? {
        guard registration != .open, provider == nil else { return nil }
        return "A person without an account first needs one from a platform administrator (myelin portal add)."
    }

    /// Whether the next account to register becomes the platform's administrator.
    package func awaitsFirstAdmin() async throws -> Bool {
        try await store.read { [rules] in try $0.accounts.awaitsFirstAdmin(admins: rules.namedAdmins) }
    }

    /// Writes this portal's setup code to the log, for a visitor who is being asked for it.
    ///
    /// The code is not stored, because a portal that writes before a restore or a link would be in their way.
    package func logSetupCode() {
        logger.warning(
            "the portal has no administrator yet: register with this setup code",
            metadata: ["code": "\(state.setupCode)", LogSink.limitKey: "setup code"])
    }

    /// - Parameter host: Numeric address of the client.
    package func register(name: String, email: String, password: String, as visitor: Registrant, from host: String)
        async throws -> Account
    {
        try await requirePasswords()
        do {
            // This comes first, so that strangers cannot keep a closed portal busy with hashes.
            try await store.read { try checkMayRegister(visitor, in: $0, at: $0.now) }
        } catch let refusal as TenancyRefusal where refusal.isAboutSetupCode {
            logSetupCode()
            throw refusal
        }
        try state.newcomers.use(host, at: clock.instant)
        let hash = try await hash(password, "password")
        let account = try await store.change {
            try checkMayRegister(visitor, in: $0, at: $0.now)
            return try $0.accounts.register(name: name, email: email, passwordHash: hash, admins: rules.namedAdmins)
        }
        RequestTrail.note(account)
        return account
    }

    private func checkMayRegister(_ visitor: Registrant, in rows: some Rows, at now: Timestamp) throws {
        try rows.accounts.checkMayRegister(
            visitor, under: registration, loggedCode: state.setupCode, admins: rules.namedAdmins, at: now)
    }
}
