// SPDX-License-Identifier: Apache-2.0

import Composition
import Testing

@Suite("an RPC port that would bypass the protection of the others")
struct OpenRPCPortTests {
    private static let acls = ["authorizer.class.name": "StandardAuthorizer"]
    private static let logins = ["listeners": "SASL_PLAINTEXT://:9092"]

    private func isRefused(inCluster: Bool, _ parts: [String: String]...) -> Bool {
        var flags = inCluster ? ["controller.quorum.bootstrap.servers": "c1:9191"] : [:]
        flags["listeners"] = "PLAINTEXT://:9092"
        for part in parts { flags.merge(part) { $1 } }
        let reading = SettingsReading(flags: flags, role: inCluster ? .clusterNode : .standalone)
        #expect(reading.faults.isEmpty)
        return reading.settings.brokerPortFault != nil
    }

    @Test("a broker that enforces ACLs needs TLS that is required, or a port on loopback")
    func brokerWithACLs() {
        #expect(!isRefused(inCluster: true))
        for encryption in ["off", "accepted", "preferred", "required"] {
            #expect(isRefused(inCluster: true, Self.acls, ["myelin.rpc.tls": encryption]) == (encryption != "required"))
        }
        #expect(!isRefused(inCluster: true, Self.acls, ["listeners": "PLAINTEXT://127.0.0.1:9092"]))
        #expect(!isRefused(inCluster: true, Self.acls, ["myelin.authorizer.rehearsal": "true"]))
    }

    @Test("a standalone node applies its ACLs on that port too")
    func standaloneWithACLs() { #expect(!isRefused(inCluster: false, Self.acls)) }

    @Test("logins count if every listener that other machines reach demands one", arguments: [true, false])
    func logins(inCluster: Bool) {
        #expect(isRefused(inCluster: inCluster, Self.logins))
        #expect(isRefused(inCluster: inCluster, ["listeners": "SASL_PLAINTEXT://:9092,PLAINTEXT://127.0.0.1:9093"]))
        let mixed = ["listeners": "SASL_PLAINTEXT://:9092,PLAINTEXT://:9093"]
        #expect(!isRefused(inCluster: inCluster, mixed, ["authorizer.class.name": ""]))
        // Any login listener turns on the ACLs of a cluster's broker.
        #expect(isRefused(inCluster: inCluster, mixed) == inCluster)
        #expect(!isRefused(inCluster: inCluster, Self.logins, ["myelin.rpc.host": "127.0.0.1"]))
    }

    @Test("a file that reserves the names of applications still starts a node")
    func retiredSetting() {
        let reading = SettingsReading(config: "myelin.reserve.application.names: true\n")
        #expect(reading.faults.isEmpty && reading.output.contains("has no effect"))
    }
}
