// SPDX-License-Identifier: Apache-2.0

import Composition
import Settings
import Testing

@Suite struct SettingsFormsTests {
    private let image = [
        "MYELIN_IMAGE_LOG_DIRS": "/image", "MYELIN_IMAGE_LISTENERS": "PLAINTEXT://:9092",
        "MYELIN_IMAGE_ADVERTISED_LISTENERS": "PLAINTEXT://127.0.0.1:9092",
    ]

    private func inImage(_ variables: [String: String]) -> [String: String] { image.merging(variables) { $1 } }

    @Test("properties have Java's separators, escapes and continued lines")
    func properties() {
        let text = "! a\\\r\n a\\=b : c\\ \rlo\\\n  ng \\u0041\\\\\nlist=1,\\\n  #2\nbare\nend=x\\"
        let entries = PropertiesText.entries(of: text).map { "\($0.line)|\($0.name)|\($0.value)" }
        #expect(entries == ["2|a=b|c ", "3|long|A\\", "5|list|1,#2", "7|bare|", "8|end|x"])
    }

    @Test("Myelin's forms win over Kafka's variables, also across synonyms, and those win over properties")
    func precedence() {
        let kafka = ["KAFKA_LOG_RETENTION_MS": "1", "KAFKA_CFG_NUM_PARTITIONS": "2", "KAFKA_BROKER_ID": "bad"]
        let read = SettingsReading(kafka, config: "log.retention.hours: 9\nnum.partitions: 3", flags: ["node.id": "4"])
        #expect(["log.retention.ms", "num.partitions", "node.id"].map { read[$0] } == [nil, "3", "4"])
        #expect(read.warnings.contains("KAFKA_LOG_RETENTION_MS: log.retention.ms is overridden by node.conf:1"))
        #expect(
            SettingsReading(["KAFKA_NUM_PARTITIONS": "2"], config: "# a\nnum.partitions=3")["num.partitions"] == "2")
        #expect(SettingsReading(inImage(["KAFKA_LOG_DIR": "/kafka"])).settings.dataDirectory == "/kafka")
        #expect(SettingsReading(inImage(["MYELIN_ADVERTISED_LISTENERS": ""]))["advertised.listeners"] == nil)
    }

    @Test("all faults are reported, each with its origin")
    func faults() {
        let read = SettingsReading(
            ["MYELIN_NODE_ID": "x", "KAFKA_NUM_PARTITIONS": "0"],
            config: "num.io.threads=8\n\nlog.roll.ms=x\nmyelin.no=1")
        let origins = read.faults.map { String($0.prefix { $0 != " " }) }
        #expect(origins == ["MYELIN_NODE_ID:", "KAFKA_NUM_PARTITIONS:", "node.conf:3:", "node.conf:4:"])
    }

    @Test("values are read as people type them")
    func spelling() {
        let read = SettingsReading([
            "KAFKA_LISTENERS": "\"inside://:1,\n outside://:2,\"", "KAFKA_AUTO_CREATE_TOPICS_ENABLE": "'No'",
            "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "inside: plaintext, outside:PLAINTEXT,", "KAFKA_NODE_ID": "",
            "KAFKA_BROKER_ID": "-1", "KAFKA_COMPRESSION_TYPE": "GZIP",
        ])
        #expect(read["listeners"] == "inside://:1,outside://:2")
        #expect(read["listener.security.protocol.map"] == "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT")
        #expect(
            ["auto.create.topics.enable", "node.id", "compression.type"].map { read[$0] } == ["false", "1", "gzip"])
    }

    @Test("listeners follow from other settings as in each image")
    func listeners() {
        func both(_ variables: [String: String]) -> [String?] {
            let read = SettingsReading(inImage(variables))
            return [read["listeners"], read["advertised.listeners"]]
        }
        let given = "PLAINTEXT://k:1"
        #expect(both(["KAFKA_ADVERTISED_LISTENERS": given]) == ["PLAINTEXT://:1", given])
        #expect(both(["KAFKA_CFG_ADVERTISED_LISTENERS": given]) == ["PLAINTEXT://:9092", given])
        #expect(both(["KAFKA_ADVERTISED_HOST_NAME": "k", "KAFKA_PORT": "1"]) == ["PLAINTEXT://:1", given])
        #expect(
            both(["KAFKA_ADVERTISED_HOST_NAME": "k", "KAFKA_ADVERTISED_PORT": "1"]) == ["PLAINTEXT://:9092", given])
        #expect(both(["KAFKA_LISTENERS": given]) == [given, nil])
        #expect(both(["KAFKA_PORT": "1", "KAFKA_AUTO_OFFSET_RESET": "latest"]) == both([:]))
    }

    @Test("the variables of Kubernetes, the JVM and clients are named, and change nothing")
    func notSettings() {
        let variables = [
            "KAFKA_PORT": "tcp://10.0.0.1:9092", "KAFKA_SERVICE_HOST": "10.0.0.1",
            "KAFKA_SSL_PORT_9093_TCP_PORT": "9093",
            "KAFKA_SERVICE_PORT_TLS": "9093", "KAFKA_HOME": "/opt", "KAFKA_HEAP_OPTS": "-Xmx1G", "KAFKA_JMX_PORT": "1",
            "KAFKA_LOG4J_ROOT_LOGLEVEL": "WARN", "KAFKA_LOG_LEVEL": "WARN", "KAFKA_BOOTSTRAP_SERVERS": "k:1",
        ]
        let read = SettingsReading(variables)
        #expect(
            read.output == "these variables are not settings of a broker: "
                + variables.keys.sorted().joined(separator: ", "))
    }

    @Test("an unknown name warns, unless it looks like a protection")
    func unknown() {
        for name in ["NUM_PARTITION", "REPLICATION_FACTOR", "SASL_PASSWORD"] {
            let read = SettingsReading(["KAFKA_\(name)": "77"])
            #expect(read.warnings.count == 1 && !read.output.contains("77"), "\(read.output)")
        }
        for name in ["AUTHORISER_CLASS_NAME", "ENABLE_TLS", "LOG_RETENTION_HOUR", "MIN_IN_SYNC_REPLICAS"] {
            let read = SettingsReading(["KAFKA_\(name)": "77"])
            #expect(read.faults.count == 1 && !read.output.contains("77"), "\(read.output)")
        }
        #expect(SettingsReading(["KAFKA_ENABLE_TLS": "no"]).warnings.count == 1)
    }

    @Test("a folder of an earlier release, a portal and a lake worker ignore Kafka's variables")
    func upgrade() {
        let stray = inImage(["KAFKA_LOG_DIRS": "/kafka", "KAFKA_NODE_ID": "7", "KAFKA_LOG_RETENTION_MS": "1"])
        let earlier = ["/image/meta.properties": "product=myelin"]
        func kept(_ read: SettingsReading) -> [String?] {
            [read["log.dirs"], read["node.id"], read["log.retention.ms"]]
        }
        #expect(kept(SettingsReading(stray, config: "log.dirs: /file", files: earlier)) == ["/image", "1", nil])
        #expect(kept(SettingsReading(stray, config: "log.dirs: /file", role: .service)) == ["/image", "1", nil])
        #expect(kept(SettingsReading(stray, flags: ["myelin.kafka.variables": "ignore"])) == ["/image", "1", nil])
        #expect(
            kept(SettingsReading(stray, files: earlier, flags: ["myelin.kafka.variables": "read"])) == [
                "/image", "7", "1",
            ])
        let current = earlier.mapValues { $0 + "\nkafka.variables=read" }
        #expect(kept(SettingsReading(stray, files: current)) == ["/kafka", "7", "1"])
    }
}
