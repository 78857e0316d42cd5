// SPDX-License-Identifier: Apache-2.0

import Composition
import Testing

@Suite("the protection that follows from a cluster node's certificate and logins")
struct SecureDefaultsTests {
    private let certificate = ["ssl.keystore.location": "node.pem"]

    /// TLS for RPC, TLS on the admin port, and the authorizer.
    private func protection(_ flags: [String: String], of role: SettingsInput.Role = .clusterNode) -> [String?] {
        let reading = SettingsReading(flags: flags, role: role)
        return ["myelin.rpc.tls", "myelin.admin.tls", "authorizer.class.name"].map { reading[$0] }
    }

    @Test("a certificate turns on TLS for every port, and ACLs", arguments: [SettingsInput.Role.clusterNode, .service])
    func byCertificate(role: SettingsInput.Role) {
        #expect(protection([:], of: role) == ["off", "false", ""])
        #expect(protection(certificate, of: role) == ["required", "true", "StandardAuthorizer"])
    }

    @Test(
        "a listener with logins turns on ACLs",
        arguments: [
            ["listeners": "PLAINTEXT://:9092,SASL_PLAINTEXT://:9093"],
            ["listeners": "SSL://:9093", "listener.name.ssl.ssl.client.auth": "required"],
        ])
    func byLogins(flags: [String: String]) {
        #expect(protection(flags) == ["off", "false", "StandardAuthorizer"])
    }

    @Test("the operator's values stay, so a cluster can be secured in stages")
    func givenValues() {
        func given(_ flags: [String: String]) -> [String?] { protection(certificate.merging(flags) { $1 }) }
        #expect(given(["myelin.rpc.tls": "accepted"]) == ["accepted", "false", ""])
        #expect(given(["myelin.admin.tls": "false", "authorizer.class.name": ""]) == ["required", "false", ""])
    }

    @Test("a standalone node keeps its portal, which TLS for RPC would take away")
    func standalone() {
        #expect(protection(certificate, of: .standalone)[0] == "off")
    }
}
