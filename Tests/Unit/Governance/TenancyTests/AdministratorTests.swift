// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite("administrators of the platform")
struct AdministratorTests {
    private func register(_ email: String, in rows: inout MemoryRows, admins: [String]) throws -> Account {
        try rows.decide { try $0.accounts.register(name: "Ann", email: email, passwordHash: "hash", admins: admins) }
    }

    @Test("the first account is one, where the settings name nobody")
    func first() throws {
        var rows = MemoryRows()
        #expect(try register("ann@example.com", in: &rows, admins: []).isPlatformAdmin)
        #expect(try !register("bob@example.com", in: &rows, admins: []).isPlatformAdmin)
    }

    private func admits(
        _ visitor: Registrant, to rows: MemoryRows, under registration: AccountRegistration, at now: Int64 = 1_000
    ) -> Bool {
        (try? rows.accounts.checkMayRegister(
            visitor, under: registration, loggedCode: "logged", admins: [], at: Timestamp(now))) != nil
    }

    @Test(
        "from another machine the first one needs a setup code", arguments: [AccountRegistration.open, .local, .closed])
    func setupCode(registration: AccountRegistration) throws {
        var rows = MemoryRows()
        for code in ["older", "stored"] { try rows.decide { $0.put(SetupCode(code, at: $0.now)) } }
        let admitted = [nil, "", "older", "stored", "logged"].filter {
            admits(Registrant(isLocal: false, setupCode: $0), to: rows, under: registration)
        }
        #expect(admitted == ["stored", "logged"])
        #expect(!admits(Registrant(isLocal: false, setupCode: "stored"), to: rows, under: registration, at: 3_601_000))
        #expect(admits(Registrant(isLocal: true), to: rows, under: registration))

        _ = try register("ann@example.com", in: &rows, admins: [])
        let remote = Registrant(isLocal: false, setupCode: "logged")
        #expect(admits(remote, to: rows, under: registration) == (registration == .open))
        #expect(admits(Registrant(isLocal: true), to: rows, under: registration) == (registration != .closed))
    }

    @Test("the first person to sign in through the provider is none")
    func firstThroughProvider() throws {
        var rows = MemoryRows()
        #expect(try !rows.signIn("eve@example.com", by: SignInRules()).isPlatformAdmin)
        #expect(try register("ann@example.com", in: &rows, admins: []).isPlatformAdmin)
    }

    @Test("a named address makes one only if the identity provider vouches for it, whoever registered it before")
    func named() throws {
        var rows = MemoryRows()
        let admins = ["Boss@example.com"]
        #expect(try !register("boss@example.com", in: &rows, admins: admins).isPlatformAdmin)
        let proved = try rows.signIn("boss@example.com", by: SignInRules(admins: admins))
        #expect(proved.isPlatformAdmin && proved.passwordHash == nil)
        let other = try rows.signIn("cat@example.com", by: SignInRules(admins: admins))
        #expect(!other.isPlatformAdmin)
    }
}
