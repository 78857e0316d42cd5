// SPDX-License-Identifier: Apache-2.0

import Foundation
import ServiceSettings
import Settings
import Testing

/// Kafka's broker settings, each `read-only`, `dynamic` or `internal`.
func kafkaUpdateModes() throws -> [String: String] {
    let file = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../../Vectors/settings/kafka-4.3.0.txt")
    let lines = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").filter { !$0.hasPrefix("#") }
    return Dictionary(uniqueKeysWithValues: lines.map { $0.split(separator: " ") }.map { ("\($0[0])", "\($0[1])") })
}

@Suite("the table of Kafka's settings")
struct KafkaSettingsTests {
    private func verdict(_ name: String, _ value: String) -> String {
        switch KafkaSettings.verdict(name: name, value: value) {
        case .applied?: "applied"
        case .harmless?: "harmless"
        case .refused?: "refused"
        case nil: "unknown"
        }
    }

    @Test("every broker setting of Kafka 4.3 has a verdict")
    func complete() throws {
        let modes = try kafkaUpdateModes()
        #expect(modes.values.count { $0 != "internal" } == 340)
        #expect(modes.keys.filter { verdict($0, "1") == "unknown" } == [])
    }

    @Test("a setting is either applied or in a group, and only restricted groups limit values and give advice")
    func groups() throws {
        let modes = try kafkaUpdateModes()
        for row in SettingsTable.node.definitions where modes[row.name] != nil {
            #expect((KafkaSettings.group(of: row.name) != nil) == (row.effect == SettingEffect.none), "\(row.name)")
        }
        #expect(KafkaSettings.harmless.allSatisfy { $0.accepted == .all && $0.advice == nil })
        #expect(KafkaSettings.restricted.allSatisfy { $0.accepted != .all && $0.advice != nil })
    }

    @Test("a setting that protects data or access is not harmless with an arbitrary value")
    func safeguards() throws {
        let signs = """
            ssl. sasl. security auth principal policy provider callback secret verification min.isr insync
            replication.factor flush.interval flush.scheduler delete.topic election.enable log.retention cordoned
            """.split(whereSeparator: \.isWhitespace)
        // These concern a broker's own login, or mechanisms that let no client in here.
        let exceptions = """
            sasl.mechanism. sasl.login. sasl.client. sasl.kerberos. sasl.oauthbearer.assertion. sasl.oauthbearer.client.
            sasl.oauthbearer.scope sasl.oauthbearer.token. sasl.oauthbearer.jwt.retriever.
            sasl.oauthbearer.jwks.endpoint.retry. ssl.allow.
            """.split(whereSeparator: \.isWhitespace)
        let safeguards = try kafkaUpdateModes().keys.filter { name in
            signs.contains { name.contains($0) } && !exceptions.contains { name.hasPrefix($0) }
        }
        #expect(safeguards.count > 50)
        for name in safeguards where verdict(name, "com.example.Strict") == "harmless" {
            // A released version started with it, so it can only cause a warning.
            #expect(KafkaSettings.fitted(name: name, value: "7").warning != nil, "\(name)")
        }
    }

    @Test("reasons and advice name only settings that exist")
    func advice() {
        let texts = (KafkaSettings.harmless + KafkaSettings.restricted).map(\.explanation)
        let named = texts.flatMap { $0.matches(of: /[a-z]+(?:\.[a-z]+)+/).map { String($0.output) } }
        #expect(
            Set(named.filter { SettingsTable.node[$0] == nil }) == ["client.rack", "group.protocol", "myelin.tier"])
    }

    @Test(
        "a verdict follows from the value, the family and the listener",
        arguments: [
            ("num.io.threads", "8", "harmless"), ("num.io.thread", "8", "unknown"), ("broker.id", "1", "applied"),
            ("zookeeper.connect", "zk:2181", "harmless"), ("zookeeper.metadata.migration.enable", "true", "refused"),
            ("zookeeper.metadata.migration.enable", " FALSE", "harmless"), ("myelin.rpc.port", "1", "unknown"),
            ("log.flush.interval.messages", "9223372036854775807", "harmless"), ("log.dirs", "/a", "applied"),
            ("log.flush.interval.messages", "1", "refused"), ("log.dirs", "/a,/b", "refused"),
            ("create.topic.policy.class.name", "", "harmless"), ("create.topic.policy.class.name", "a.B", "refused"),
            ("confluent.metrics.enable", "true", "harmless"), ("confluent.authorizer.x", "false", "refused"),
            ("group.coordinator.rebalance.protocols", "classic", "harmless"), ("listener.name.", "", "unknown"),
            ("listener.name.a.ssl.client.auth", "required", "applied"), ("listener.name.a.b", "", "unknown"),
            ("listener.name.sasl.ssl.scram.sha.256.sasl.jaas.config", "x", "applied"),
            ("listener.name.a.max.connections", "5", "refused"), ("listener.name.a.port", "5", "refused"),
            ("listener.name.a.plain.sasl.server.callback.handler.class", "a.Ldap", "refused"),
            ("listener.name.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.num.io.threads", "1", "unknown"),
        ] as [(String, String, String)])
    func verdicts(name: String, value: String, expected: String) {
        #expect(verdict(name, value) == expected)
    }

    @Test(
        "a value is replaced only where that is sound, with a warning if the node does something else",
        arguments: [
            ("message.max.bytes", "2000000000", "14680064", true), ("message.max.bytes", "2MiB", "2MiB", false),
            ("message.max.bytes", "-5", "-5", false), ("log.segment.bytes", "1024", "1048576", true),
            ("min.insync.replicas", "0", "0", false), ("unclean.leader.election.enable", "True", "false", true),
            ("connections.max.idle.ms", "-1", "9223372036854775807", false),
            ("listener.name.a.ssl.enabled.protocols", "TLSv1.2,TLSv1.1,TLSv1", "TLSv1.2", true),
            ("ssl.enabled.protocols", "TLSv1", "TLSv1", false),
            ("group.coordinator.rebalance.protocols", "classic", "classic", true),
            ("group.coordinator.rebalance.protocols", "consumer,classic", "consumer,classic", false),
            ("share.coordinator.state.topic.min.isr", "1", "1", false), ("metadata.log.dir", "/m", "/m", true),
        ] as [(String, String, String, Bool)])
    func fitting(name: String, value: String, used: String, warns: Bool) {
        let fitted = KafkaSettings.fitted(name: name, value: value)
        #expect(fitted.value == used)
        #expect((fitted.warning != nil) == warns)
    }

    @Test("of the harmless settings, AlterConfigs knows those that Kafka changes for a running cluster")
    func dynamic() throws {
        for (name, mode) in try kafkaUpdateModes() {
            let isHarmless = KafkaSettings.group(of: name)?.accepted == .all && !name.hasPrefix("sasl.")
            #expect((KafkaSettings.dynamicDefinition(of: name) != nil) == (isHarmless && mode == "dynamic"), "\(name)")
        }
    }
}
