// SPDX-License-Identifier: Apache-2.0

import ConnectModel
import Tenancy
import Testing

@Suite("the settings of a connector")
struct ConnectorSettingsTests {
    private let source = Connector(
        "crm", of: "pay", in: "production", className: "io.debezium.connector.postgresql.PostgresConnector",
        direction: .source)
    private let setup = ConnectorSetup(
        clientConfig: [
            "bootstrap.servers": "b:9093", "security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.username": "pay.crm", "ssl.ca.pem": "A\nB\n",
        ], registryURL: "https://b:8081")
    private let database = ["database.hostname": "db", "database.password": "hunter2"]

    @Test("only those versions of a plug-in are refused that lose records")
    func defectiveVersions() {
        let versions = ["3.1.1.Final", "3.3.0.Final", "3.10.1.Final", nil]
        let sink = "io.debezium.connector.mongodb.MongoDbSinkConnector"
        #expect(versions.filter { ConnectorLoss.defect(ofClass: sink, version: $0) == nil } == ["3.1.1.Final"])
        #expect(ConnectorLoss.defect(ofClass: source.className, version: "3.6.3.Final") == nil)
    }

    @Test(
        "a team cannot choose keys, converters, dead letters, providers or another team's prefix",
        arguments: [
            ["producer.override.bootstrap.servers": "x"], ["value.converter.schema.registry.url": "x"],
            ["errors.deadletterqueue.topic.name": "x"], ["signal.consumer.sasl.jaas.config": "x"],
            ["offsets.storage.topic": "x"], ["config.providers": "file"], ["topics.regex": ".*"], ["name": "other"],
            ["a": "${file:/etc/worker:key}"], ["a": "${env:SECRET_A}${env:HOME}"], ["a": "${env:SECRET_A:HOME}"],
            ["a": "${\u{301}file:x}"], [" value.converter": "x"], ["topic.prefix": "payroll"],
            ["errors.tolerance": "all"],
        ])
    func refused(settings: [String: String]) {
        #expect(Array(ConnectorPolicy.problems(in: settings, of: source).keys) == Array(settings.keys))
    }

    @Test("a team's variables and a plug-in's own placeholders are allowed")
    func allowed() {
        let settings = ["a": "x${env:SECRET_DB}", "b": "pay.${routedByValue}", "topic.prefix": "pay", "name": "crm"]
        #expect(ConnectorPolicy.problems(in: settings, of: source).isEmpty)
    }

    @Test(
        "secrets are hidden in settings, and in the texts that quote them",
        arguments: [
            ["database.password", "hunter2", "[hidden]"], ["declared", "hunter2", "[hidden]"],
            ["aws.secret.access.key", "hunter2", "[hidden]"],
            ["a.url", "x://ann:hunter2@db/shop", "x://ann:[hidden]@db/shop"],
            ["a.url", "x://ann:hunter%32@db", "x://ann:[hidden]@db"], ["a.url", "x://hunter2@db", "x://[hidden]@db"],
            ["a.url", "jdbc:x://db?user=ann&password=hunter2&ssl=1", "jdbc:x://db?user=ann&password=[hidden]"],
            ["a.url", "jdbc:x://db;Pwd={hunter2};a=b", "jdbc:x://db;Pwd={[hidden]"],
            ["a.url", "jdbc:oracle:thin:ann/hunter2@db", "jdbc:oracle:thin:ann/[hidden]@db"],
            ["headers", "Authorization: Bearer hunter2", "Authorization: Bearer [hidden]"],
            ["body", #"{"api_key": "hunter2"}"#, #"{"api_key": "[hidden]"#],
            ["declared.uri", "mongodb://ann:hunter2@db:1/?a=b", "mongodb://db:1/[hidden]"],
        ])
    func hidden(example: [String]) {
        let secrets = ConnectorSecrets(of: [example[0]: example[1]], declared: ["declared", "declared.uri"])
        #expect(secrets.shown == [example[0]: example[2]])
        #expect(secrets.names == [example[0]])
        #expect(secrets.scrubbed("'hunter2' is wrong, and so is hunter22") == "'[hidden]' is wrong, and so is hunter22")
    }

    @Test("variables and plain settings are shown")
    func shown() {
        let config = [
            "database.password": "${env:SECRET_DB}", "a.url": "x://ann:${env:SECRET_PASS}@127.0.0.1:1/shop",
            "use.token": "true",
            "message.key.columns": "public.customers:id",
        ]
        #expect(ConnectorSecrets(of: config).shown == config)
    }

    @Test("without the settings, a text still loses what looks like a password, and keeps its prose")
    func patterns() {
        let text = #"bad password: x://ann:p@s/s@db failed with password="a b"; retry"#
        #expect(
            ConnectorSecrets().scrubbed(text)
                == #"bad password: x://ann:[hidden]@db failed with password="[hidden]"; retry"#)
    }

    private func update(_ asked: [String: String], hasCopy: Bool = true) -> KeptSecrets {
        var earlier = source
        earlier.config = ConnectorSecrets(of: database).shown
        earlier.secretNames = ["database.password"]
        let copy = hasCopy ? setup.config(of: source, with: database, password: "key") : [:]
        return KeptSecrets(asked, after: earlier, copy: copy) { setup.config(of: source, with: $0) }
    }

    @Test("an update keeps a secret that it omits or sends back, and an empty value removes it")
    func kept() {
        for change in [["table.include.list": "a"], ["database.password": "[hidden]"]] {
            let kept = update(change.merging(["database.hostname": "db"]) { $1 })
            #expect(kept.problems.isEmpty)
            #expect(kept.settings["database.password"] == "hunter2")
        }
        let removed = update(["database.hostname": "other", "database.password": ""])
        #expect(removed.problems.isEmpty)
        #expect(removed.settings == ["database.hostname": "other"])
    }

    @Test("a secret has to be given again if it could go elsewhere, or if the worker has lost it")
    func notKept() {
        let updates = [
            update(["database.hostname": "other"]), update([:]), update(["database.hostname": "db", "proxy": "other"]),
            update(["database.hostname": "db"], hasCopy: false),
        ]
        for each in updates {
            #expect(Array(each.problems.keys) == ["database.password"])
            #expect(each.settings["database.password"] == nil)
        }
    }

    @Test("every client and converter logs in with the connector's key")
    func login() {
        let config = setup.config(of: source, with: ["topic.prefix": "pay.db"], password: "k3y")
        for client in ["producer", "consumer", "admin"] {
            #expect(config["\(client).override.security.protocol"] == "SASL_SSL")
            #expect(config["\(client).override.sasl.jaas.config"]?.contains("k3y") == true)
        }
        #expect(config["value.converter.basic.auth.user.info"] == "pay.crm:k3y")
        #expect(config["key.converter.schema.registry.ssl.truststore.certificates"] == "A\nB\n")
        #expect(config["offsets.storage.topic"] == "pay.crm-offsets")
        #expect(config["topic.prefix"] == "pay.db")
        #expect(ConnectorSetup.password(of: source, in: config) == "k3y")
        #expect(!ConnectorSecrets(of: config).shown.values.contains { $0.contains("k3y") })
    }

    @Test("the format follows the records, and the subject only where they are binary")
    func formats() {
        let samples: [String: ConnectorFormat] = [
            "\0\0\0\0\u{1}a": .protobuf, #"{"a":1}"#: .json, #"{"schema":null,"payload":1}"#: .connectJSON,
            "17": .string,
        ]
        for (sample, format) in samples {
            #expect(ConnectorFormat(of: Array(sample.utf8), registered: .protobuf) == format)
        }
        #expect(ConnectorFormat(of: [0xFF], registered: nil) == .bytes)
    }
}
