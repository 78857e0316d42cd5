// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import KafkaClient
import Testing
import Transport

struct ClientPropertiesTests {
    private func read(_ text: String) throws(RemoteFault) -> ClientProperties {
        try ClientProperties(bytes: Array(text.utf8))
    }

    @Test("a Java client's file gives the login and the trusted authorities")
    func java() throws {
        let properties = try read(
            #"""
            # A comment, and a line that does not concern the connection.
            acks=all
            security.protocol : sasl_ssl
            sasl.mechanism scram-sha-512
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
                username = "ann" \
                password="p=\\"; \u00e4";
            ssl.truststore.type=PEM
            ssl.truststore.location=/etc/kafka/ca.jks.pem
            ssl.endpoint.identification.algorithm=
            schema.registry.url=https://a:8081, https://b:8081
            basic.auth.user.info=ann:secret
            """#)
        #expect(properties.login?.mechanism == .scramSHA512)
        #expect(properties.login?.user == "ann")
        #expect(properties.login?.password == "p=\"; ä")
        #expect(properties.tls?.trustPath == "/etc/kafka/ca.jks.pem")
        #expect(properties.tls?.checksServerName == false)
        #expect(properties.registryURLs == ["https://a:8081", "https://b:8081"])
        #expect(try properties.registryUserInfo() == "ann:secret")
    }

    @Test("librdkafka's password is taken as it stands")
    func librdkafka() throws {
        let properties = try read(
            #"""
            security.protocol=SASL_SSL
            sasl.mechanisms=PLAIN
            sasl.password=a\n#=b\
            sasl.username=ann
            ssl.ca.location=probe
            ssl.certificate.location=client.crt
            ssl.key.location=client.key
            """#)
        #expect(properties.login?.user == "ann")
        #expect(properties.login?.password == #"a\n#=b\"#)
        #expect(properties.tls == TLSSettings(certificatePath: "client.crt", keyPath: "client.key"))
    }

    @Test(
        "an old password in a JAAS comment does not count",
        arguments: [
            #"password="a//${b" /* password="old"; */;"#, #"password="a//${b"; password="old""#,
            #"/* password="old" */password='a//${b' // password="old""#, #"password=a//${b; # password=old"#,
        ])
    func comments(options: String) throws {
        let text =
            "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=M required username=ann \(options)"
        #expect(try read(text).login?.password == "a//${b")
    }

    @Test(
        "a file for another program is not taken for plaintext",
        arguments: [
            ("KafkaClient {\n a.PlainLoginModule required\n username=\"a\"\n password=\"hunter2\";\n};", "jaas.conf"),
            ("old.security.protocol=SASL_SSL\nbootstrap.servers=a", "prefix"),
            ("spring.kafka.properties.security.protocol=SSL", "prefix"), ("KAFKA_SECURITY_PROTOCOL=SSL", "spelling"),
            ("bootstrap.servers=a\nssl.ca.location=hunter2", "TLS or SASL"), ("hunter2=a", "no name that a link knows"),
            ("", nil), ("bootstrap.servers=a\nacks=all", nil), ("security.protocol=PLAINTEXT\nssl.ca.location=a", nil),
            ("schema.registry.url=https://a\nschema.registry.ssl.ca.location=b", nil),
        ] as [(String, String?)])
    func plaintext(text: String, cause: String?) throws {
        let properties = try read(text)
        guard let cause else { return try properties.checkPlaintextIsMeant() }
        let fault = try #require(throws: RemoteFault.self) { try properties.checkPlaintextIsMeant() }
        #expect(fault.message.contains(cause) && !fault.message.contains("hunter2"))
    }

    @Test("a file means the same however Windows has saved it")
    func windows() throws {
        let text =
            "security.protocol=SASL_PLAINTEXT \nsasl.mechanism=PLAIN\nsasl.jaas.config=M required \\\n"
            + "username='a' password=b;\n"
        let saved = "\u{feff}" + text.replacing("\n", with: "\r\n")
        let wide = saved.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
        #expect(try read(text).login?.password == "b")
        #expect(try read(saved) == read(text))
        #expect(try ClientProperties(bytes: wide) == read(text))
    }

    @Test(
        "PEM inside the file gets its lines back",
        arguments: [
            "-----BEGIN CERTIFICATE----- \\\n  AAAA \\\n  BBBB \\\n  -----END CERTIFICATE-----",
            #"-----BEGIN CERTIFICATE-----\nAAAA\nBBBB\n-----END CERTIFICATE-----\n"#,
        ])
    func inline(value: String) throws {
        let properties = try read("security.protocol=SSL\nssl.truststore.certificates=\(value)")
        #expect(properties.tls?.inline.trust == "-----BEGIN CERTIFICATE-----\nAAAABBBB\n-----END CERTIFICATE-----\n")
    }

    @Test("versions and cipher suites are read by Java's names and by OpenSSL's")
    func ciphers() throws {
        let tls = try read(
            "security.protocol=SSL\nssl.enabled.protocols=TLSv1.3,TLSv1.2,TLSv1.1\nssl.protocol=TLSv1.2\n"
                + "ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_RSA_WITH_AES_128_CBC_SHA,"
                + "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256:ECDHE-RSA-AES256-GCM-SHA384"
        ).tls
        #expect(tls?.versions == ["TLSv1.2"])
        #expect(
            tls?.cipherSuites == [
                "ECDHE-RSA-AES128-GCM-SHA256", "ECDHE-RSA-CHACHA20-POLY1305", "ECDHE-RSA-AES256-GCM-SHA384",
            ])
    }

    @Test("the registry gets the brokers' TLS settings, unless it has an authority of its own")
    func registryTLS() throws {
        let brokers = "security.protocol=SSL\nssl.ca.location=ca\nssl.certificate.location=a\nssl.key.location=b\n"
        #expect(try read(brokers).registryTLS() == read(brokers).tls)
        let lenient = try read(brokers + "ssl.endpoint.identification.algorithm=\nssl.protocol=SSL")
        #expect(try lenient.tls?.checksServerName == false && lenient.registryTLS()?.checksServerName == true)
        #expect(
            try read(brokers + "schema.registry.ssl.keystore.location=c").registryTLS()
                == TLSSettings(certificatePath: "c", trustPath: "ca"))
        #expect(try read(brokers + "schema.registry.ssl.ca.location=d").registryTLS() == TLSSettings(trustPath: "d"))
        let mistaken = try read(brokers + "schema.registry.ssl.truststore.location=e.jks")
        let fault = #expect(throws: RemoteFault.self) { try mistaken.registryTLS() }
        #expect(fault?.message.hasPrefix("schema.registry.ssl.truststore.location names a JKS") == true)
    }

    @Test("no file and an empty one mean plaintext without a login")
    func nothing() throws {
        #expect(try ClientProperties(contentsOf: "") == ClientProperties())
        #expect(try read("") == ClientProperties())
    }

    @Test(
        "a refusal names the remedy and quotes nothing",
        arguments: [
            ("security.protocol=hunter2", "must be PLAINTEXT, SSL"),
            ("sasl.username=ann\nsasl.password=hunter2", "no security.protocol"),
            ("security.protocol=SASL_SSL\nsasl.mechanism=hunter2", "must be PLAIN, SCRAM"),
            ("security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER", "needs sasl.oauthbearer.token.endpoint.url"),
            (
                "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=${file:hunter2:a}",
                "sasl.jaas.config has a placeholder"
            ),
            (
                "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=${hunter2}",
                "sasl.username has a placeholder"
            ),
            (
                "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=M username=a password='${file:hunter2:a}';",
                "password has a placeholder"
            ),
            ("security.protocol=SSL\nssl.keystore.key=${dir:hunter2:a}", "ssl.keystore.key has a placeholder"),
            (
                "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=M password=\"hunter2",
                "needs sasl.username"
            ),
            ("security.protocol=SSL\nssl.truststore.location=hunter2.JKS", "keytool -list -rfc"),
            ("security.protocol=SSL\nssl.keystore.location=hunter2\nssl.keystore.type=PKCS12", "openssl pkcs12"),
            ("security.protocol=SSL\nenable.ssl.certificate.verification=false", "always checks"),
            ("security.protocol=SSL\nssl.curves.list=hunter2", "ssl.curves.list is not supported"),
            ("security.protocol=SSL\nssl.enabled.protocols=TLSv1.1,hunter2", "ssl.enabled.protocols"),
            ("security.protocol=SSL\nssl.cipher.suites=hunter2", "ssl.cipher.suites"),
            ("security.protocol=SSL\nssl.key.pem=hunter2", "ssl.key.pem needs a certificate"),
            ("hunter2\u{0}", "Save it as UTF-8"),
        ])
    func refusals(text: String, remedy: String) throws {
        let fault = try #require(throws: RemoteFault.self) { try read(text) }
        #expect(fault.kind == .misconfigured)
        #expect(fault.message.contains(remedy))
        #expect(!fault.message.contains("hunter2"))
    }

    @Test(
        "only a regular file is read",
        arguments: [("/nowhere/a.properties", "No such file"), ("/", "not a regular file")])
    func files(path: String, reason: String) throws {
        let fault = try #require(throws: RemoteFault.self) { try ClientProperties(contentsOf: path) }
        #expect(fault.message.hasPrefix(path) && fault.message.contains(reason))
    }

    @Test("printing the properties shows no secret")
    func printing() throws {
        let properties = try read(
            "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=ann\nsasl.password=hunter2")
        var shown = "\(properties) \(String(reflecting: properties.login))"
        dump(properties, to: &shown)
        #expect(shown.contains("ann") && !shown.contains("hunter2"))
    }

    @Test("addresses are read as Kafka's clients read them")
    func addresses() throws {
        let read = try RemoteBrokers.addresses(in: ["a:1, SASL_SSL://b:2", "[::1]:3 c SSL://d"])
        #expect(read.map(\.description) == ["a:1", "b:2", "[::1]:3", "c:9092", "d:9092"])
        for text in ["", "a:0", "SSL://a:0", "SSL://:1", "a:b", "bü:1", String(repeating: "a", count: 300)] {
            #expect(throws: RemoteFault.self) { try RemoteBrokers.addresses(in: [text]) }
        }
    }
}
