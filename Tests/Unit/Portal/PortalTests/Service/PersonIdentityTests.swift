// SPDX-License-Identifier: Apache-2.0

import PortalService
import Tenancy
import Testing
import TokenCheck

@Suite("the claim that identifies a person")
struct PersonIdentityTests {
    private static let tenant = "5f0c7a52-0d0e-4c0b-9a53-6f6f1c2a9e01"

    private func ids(_ members: String, by claim: String? = nil) throws -> [String?] {
        let claims = try TokenClaims(json: Array(#"{"sub":"s",\#(members)}"#.utf8))
        return [
            claims.identity(inIDTokenOf: "idp", by: claim)?.id, claims.identity(inAccessTokenOf: "idp", by: claim)?.id,
        ]
    }

    @Test("oid counts by default only for Entra ID, and uid only in Okta's access tokens")
    func defaults() throws {
        let entra = #""oid":"o","tid":"\#(Self.tenant)""#
        #expect(try ids(#"\#(entra),"iss":"https://login.example/\#(Self.tenant)/v2.0""#) == ["o", "o"])
        #expect(try ids(#"\#(entra),"iss":"https://login.example""#) == ["s", "s"])
        #expect(try ids(#""cid":"c","uid":"00u1""#) == ["s", "00u1"])
        #expect(try ids(#""uid":"00u1""#) == ["s", "s"])
    }

    @Test("without the claim of the setting, an ID token counts by its sub, and an access token is no person's")
    func setting() throws {
        #expect(try ids(#""person":{"id":"p"}"#, by: "person.id") == ["p", "p"])
        #expect(try ids(#" "uid":"" "#, by: "uid") == ["s", nil])
    }
}
