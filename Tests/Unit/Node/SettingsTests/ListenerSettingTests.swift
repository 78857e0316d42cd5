// SPDX-License-Identifier: Apache-2.0

import Settings
import Testing

struct ListenerSettingTests {
    private func settings(_ file: [String: String], environment: [String: String] = [:]) throws -> BrokerSettings {
        let common = [
            "listeners": "SSL://:1,SASL_SSL://:2,PLAINTEXT://:3", "ssl.keystore.location": "common.crt",
            "myelin.ssl.key.location": "common.key", "ssl.truststore.location": "ca.pem",
        ]
        return try BrokerSettings(SettingLayers(environment: environment, file: common.merging(file) { $1 }))
    }

    @Test("a listener has its own certificate without the common key, and inherits the rest")
    func own() throws {
        let all = try settings(
            [
                "listener.name.SSL.ssl.keystore.location": "a.pem", "listener.name.ssl.ssl.client.auth": "required",
                "listener.name.sasl_ssl.ssl.keystore.location": "old.pem", "myelin.rpc.ssl.keystore.location": "c.crt",
                "myelin.rpc.ssl.key.location": "c.key", "myelin.registry.ssl.keystore.location": "d.pem",
            ], environment: ["MYELIN_LISTENER_NAME_SASL_SSL_SSL_KEYSTORE_LOCATION": "b.pem"])
        let listeners: [TLSListener] = [.kafka("SSL"), .kafka("SASL_SSL"), .rpc, .registry(beside: "SSL"), .admin]
        let seen = listeners.map(all.asSeen)
        #expect(seen.map { $0[.tlsCertificatePath] } == ["a.pem", "b.pem", "c.crt", "d.pem", "common.crt"])
        #expect(seen.map { $0[.tlsKeyPath] } == [nil, nil, "c.key", nil, "common.key"])
        #expect(seen.map { $0[.tlsClientCertificates] } == ["required", "none", "none", "required", "none"])
        #expect(seen.allSatisfy { $0[.tlsTrustPath] == "ca.pem" })
        #expect(all.asksForClientCertificates && all.contradictions.isEmpty && all.unknownVariables.isEmpty)
    }

    @Test("a listener with its own authorities must say which revocation lists apply, if there are common ones")
    func revocationLists() throws {
        var file = ["myelin.ssl.crl.location": "ca.crl", "listener.name.ssl.ssl.truststore.location": "other.pem"]
        #expect(try settings(file).contradictions.map { $0.contains("or 'none'") } == [true])
        file["listener.name.ssl.myelin.ssl.crl.location"] = "none"
        let all = try settings(file)
        #expect(all.contradictions.isEmpty)
        #expect([.kafka("SSL"), .kafka("SASL_SSL")].map { all.asSeen(by: $0)[.tlsRevocationPath] } == [nil, "ca.crl"])
    }

    @Test("a listener's setting is checked and hidden like the common one, and only TLS settings have one")
    func definitions() throws {
        let name = "listener.name.ssl.ssl.key.password"
        let all = try settings([name: "secret"])
        #expect(try all.explain(name).value == nil)
        #expect(all.definitions.first { $0.name == name }?.isSensitive == true)
        for name in ["ssl.ssl.client.auth", "ssl.num.partitions", "ssl.keystore.location", ".ssl.keystore.location"] {
            #expect(throws: SettingError.self) { try settings(["listener.name.\(name)": "1"]) }
        }
        #expect(SettingsTable.topic[name] == nil)
    }

    @Test(
        "a protection that could not take effect is a contradiction",
        arguments: [
            (["listener.name.typo.ssl.client.auth": "required"], "TYPO is not in listeners"),
            (["listener.name.plaintext.ssl.keystore.location": "a"], "has no TLS"),
            (["listener.name.sasl_ssl.ssl.client.auth": "required"], "asks for no certificates"),
            (["myelin.registry.ssl.keystore.location": "a", "myelin.registry.listener": "plaintext"], "has no TLS"),
            (["myelin.store.kms.key.id": "a", "myelin.store.url": "file:///store"], "need myelin.store.url"),
            (
                ["myelin.store.kms.key.id": "a", "myelin.store.url": "s3://b", "myelin.store.encryption": "AES256"],
                "uses no such key"
            ),
        ] as [([String: String], String)])
    func contradictions(file: [String: String], words: String) throws {
        #expect(try settings(file).contradictions.map { $0.contains(words) } == [true])
    }
}
