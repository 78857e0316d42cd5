// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Governance
import Metadata
import Primitives
import Settings
import Testing

@Suite("the settings of schema validation")
struct SchemaValidationSettingTests {
    private let name = "myelin.schema.validation"

    @Test(
        "a stored setting of an earlier release keeps the validation that it implied, until that is changed",
        arguments: [("myelin.schema.rules.enable", "payload"), ("myelin.schema.encryption.required", "id")])
    func former(setting: String, depth: String) throws {
        var deciding = try Deciding()
        try deciding.createTopic(NewTopic(name: "orders"))
        try deciding.image.replay(.configSet(.topic("orders"), name: setting, value: "true"))
        func validation() -> String? {
            EffectiveConfigs(settings: deciding.settings, image: deciding.image, node: NodeID(1)).topicEntry(
                name, of: "orders")?.value
        }
        #expect(validation() == depth)
        let restored = FormerValidationSettings.replaced(in: deciding.image.ownConfigs(of: "orders"))
        #expect(restored == [name: depth])
        let change = AlterConfigs.Change(.delete, name: name, value: nil)
        _ = try deciding.run(AlterConfigs([(ConfigTarget(.topic, name: "orders"), [change])]))[0].get()
        #expect(validation() == "none" && deciding.image.ownConfigs(of: "orders").isEmpty)
    }

    @Test("a stored policy that demands such a setting demands that validation")
    func formerPolicy() throws {
        func record(_ setting: String, _ value: String) throws -> MetadataRecord {
            .policySet(TopicPolicy(name: "checked", rules: [try PolicyRule(PolicySubject(setting), value)]))
        }
        let stored = encoded(try record("myelin.schema.rules.enable", "true"))
        #expect(try MetadataRecord(decoding: SharedBytes(stored)) == record(name, "payload"))
    }

    @Test("dead letters cannot be sent to the platform's own topics", arguments: ["__audit", "_schemas", "_portal"])
    func deadLetterTopic(target: String) throws {
        var deciding = try Deciding()
        let name = "myelin.schema.dead.letter.topic"
        let outcome = try deciding.run(CreateTopics([NewTopic(name: "a", configs: [.init(name: name, value: target)])]))
        #expect(outcome[0] == .failure(.config(.notAllowed(name: name, value: target, allowed: .applicationTopicName))))
    }
}
