// SPDX-License-Identifier: Apache-2.0

import Composition
import Settings
import Testing

@Suite struct KafkaProtectionTests {
    private let plain = "org.apache.kafka.common.security.plain.PlainLoginModule required"
    private let jaas = "KAFKA_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG"

    private func read(_ variables: [String: String], files: [String: String] = [:]) -> SettingsReading {
        SettingsReading(variables.merging(["KAFKA_LISTENERS": "SASL_PLAINTEXT://:1"]) { own, _ in own }, files: files)
    }

    @Test("users come from JAAS text, a JAAS file or Bitnami's variables, and no password is printed")
    func users() {
        let file = """
            // The login at ZooKeeper is not a user.
            Client { \(plain) user_zoo="x"; };
            KafkaServer{ \(plain) /* user_old="x"; */ username="b" password="}" user_ann="s3cret"; };
            """
        for one in [
            read([jaas: "\(plain) \\\n user_ann=\\\"s3cret\\\";"]),
            read(["KAFKA_OPTS": "-Xa -Djava.security.auth.login.config=/j -Xb"], files: ["/j": file]),
            read(["KAFKA_CLIENT_USERS": "ann", "KAFKA_CLIENT_PASSWORDS_FILE": "/p"], files: ["/p": "s3cret\n"]),
        ] {
            #expect(one.passwords == ["ann": "s3cret"], "\(one.output)")
            #expect(one["myelin.sasl.plaintext.secrets"] == "true")
            #expect(!one.output.contains("s3cret"))
        }
    }

    @Test("a protection that Myelin cannot give is refused with the way")
    func refusals() {
        let two = "SASL_PLAINTEXT://:1,SASL_SSL://:2"
        let cases: [([String: String], String)] = [
            ([jaas: "\(plain) user_ann=\"s3cret"], "semicolon"),
            ([jaas: "com.example.Module required key=s3cret;"], "no login modules"),
            ([jaas: "\(plain) user_ann=\"${file:s3cret}\";"], "placeholder"),
            ([jaas: "\(plain) user_ann=s3cret;", "KAFKA_LISTENERS": two], "different users"),
            (
                ["KAFKA_LISTENER_NAME_SASL__SSL_SASL_ENABLED_MECHANISMS": "PLAIN", "KAFKA_LISTENERS": two],
                "same mechanisms"
            ),
            (["KAFKA_OPTS": "-Djava.security.auth.login.config=/missing"], "cannot be read"),
            (["KAFKA_CLIENT_USERS": "a,b", "KAFKA_CLIENT_PASSWORDS": "s3cret"], "one password for each"),
            (["KAFKA_LISTENERS": "SSL://:1", "KAFKA_SSL_KEYSTORE_FILENAME": "k.jks"], "openssl pkcs12"),
            (["KAFKA_LISTENERS": "PLAINTEXT://:1", "KAFKA_ADVERTISED_LISTENERS": "SSL://k:1"], "not in listeners"),
        ]
        for (variables, way) in cases {
            let one = read(variables)
            #expect(
                one.faults.count == 1 && one.output.contains(way) && !one.output.contains("s3cret"), "\(one.output)")
        }
        #expect(SettingsReading(["KAFKA_LISTENERS": "PLAINTEXT://:1"], config: "listeners=SSL://:1").faults.count == 1)
    }

    @Test("the keytab and the principal come from Krb5LoginModule, and Kerberos settings count only with GSSAPI")
    func kerberos() {
        let module = #"com.sun.security.auth.module.Krb5LoginModule required keyTab="/k" principal="kafka/a@A";"#
        let (own, on) = ("KAFKA_LISTENER_NAME_SASL_PLAINTEXT_", ["KAFKA_SASL_ENABLED_MECHANISMS": "GSSAPI"])
        func enabled(_ variables: [String: String], files: [String: String] = [:]) -> SettingsReading {
            read(variables.merging(on) { $1 }, files: files)
        }
        let setting = enabled([own + "GSSAPI_SASL_JAAS_CONFIG": module, own + "SASL_KERBEROS_SERVICE_NAME": "log"])
        let file = enabled(
            ["KAFKA_OPTS": "-Djava.security.auth.login.config=/j"], files: ["/j": "KafkaServer {\(module)};"])
        for one in [setting, file] {
            #expect(one["myelin.sasl.kerberos.keytab"] == "/k", "\(one.output)")
            #expect(one["myelin.sasl.kerberos.principal"] == "kafka/a@A")
        }
        #expect(setting["sasl.kerberos.service.name"] == "log")

        let two = ["KAFKA_LISTENERS": "SASL_PLAINTEXT://:1,SASL_SSL://:2", own + "SASL_KERBEROS_SERVICE_NAME": "log"]
        #expect(enabled(two).output.contains("one value for all listeners"))
        let unused = ["KAFKA_SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES": "RULE:(", "KAFKA_SASL_KERBEROS_KEYTAB": "/k"]
        #expect(read(two.merging(unused) { $1 }).faults.isEmpty)
    }

    @Test("Bitnami's PEM files are found, and clients need a certificate as in that image")
    func bitnami() {
        let stem = "/opt/bitnami/kafka/config/certs/kafka."
        let files = [stem + "keystore.pem": "", stem + "keystore.key": "", stem + "truststore.pem": ""]
        let one = SettingsReading(["KAFKA_CFG_LISTENERS": "SSL://:1", "KAFKA_TLS_TYPE": "pem"], files: files)
        #expect(one["ssl.keystore.location"] == stem + "keystore.pem")
        #expect(one["myelin.ssl.key.location"] == stem + "keystore.key")
        #expect(one["ssl.truststore.location"] == stem + "truststore.pem")
        #expect(one["ssl.client.auth"] == "required")
    }

    @Test("the ports that Kafka lacks do not bypass its protection")
    func ownPorts() {
        let variables = [
            "KAFKA_AUTHORIZER_CLASS_NAME": "kafka.security.auth.SimpleAclAuthorizer", "MYELIN_IMAGE_PORTAL_HOST": "::",
        ]
        let alone = SettingsReading(variables)
        #expect(alone["authorizer.class.name"] == "StandardAuthorizer")
        #expect(alone.settings.startNotes.rpcHost == "127.0.0.1")
        #expect(alone["myelin.portal.host"] == "127.0.0.1")
        #expect(SettingsReading(variables, role: .clusterNode).faults.count == 1)
        #expect(SettingsReading(variables, flags: ["myelin.rpc.tls": "off"], role: .clusterNode).faults.isEmpty)
    }
}
