// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Governance
import Metadata
import Primitives
import Settings
import Testing

@Suite("policies of topics at the controllers")
struct PolicyTests {
    private let sizes = policy("sizes", ["partitions": "..4", "retention.ms": "1h..7d"])
    private let orders = ConfigTarget(.topic, name: "orders")

    private func deciding(_ policies: TopicPolicy...) throws -> Deciding {
        var deciding = try Deciding()
        _ = try deciding.run(AlterPolicies(setting: policies)).get()
        return deciding
    }

    /// The subjects of the rules that a refusal names.
    private func broken(_ refusal: (any Error)?) -> [String] {
        switch refusal {
        case CreateTopicRefusal.policies(let found)?, CreatePartitionsRefusal.policies(let found)?,
            AlterConfigRefusal.policies(let found)?, AlterTopicRefusal.partitions(.policies(let found))?:
            found.map(\.rule.subject.text)
        default: []
        }
    }

    @Test("a topic is created as the policies want, also by those who say nothing about it")
    func creation() throws {
        var deciding = try deciding(sizes)
        func broken(_ topic: NewTopic, validateOnly: Bool = false, ignoresPolicies: Bool = false) throws -> [String] {
            let command = CreateTopics([topic], validateOnly: validateOnly, ignoresPolicies: ignoresPolicies)
            return self.broken(try deciding.run(command)[0].refusal)
        }
        let month = NewTopic(name: "a", partitionCount: 5, configs: [.init(name: "retention.ms", value: "30d")])
        #expect(try broken(month) == ["partitions", "retention.ms"])
        #expect(try broken(month, validateOnly: true) == ["partitions", "retention.ms"])
        #expect(deciding.image.topicCount == 0)
        #expect(try broken(month, ignoresPolicies: true) == [])
        #expect(try broken(NewTopic(name: "b")) == [])
        #expect(deciding.image.topicCount == 2)
        // What is inherited counts, too.
        deciding.settings = try BrokerSettings(SettingLayers(flags: ["num.partitions": "9"]))
        #expect(try broken(NewTopic(name: "c")) == ["partitions"])
        _ = try deciding.run(EnsureInternalTopic(.consumerOffsets)).get()
    }

    @Test("each way to change a topic keeps the rules about what it changes, and no others")
    func changes() throws {
        var deciding = try Deciding()
        let configs = [NewTopic.Config(name: "retention.ms", value: "30d")]
        try deciding.createTopic(NewTopic(name: "orders", partitionCount: 2, configs: configs))
        _ = try deciding.run(AlterPolicies(setting: [sizes])).get()

        func alter(_ operation: AlterConfigs.Operation, _ name: String, _ value: String?) throws -> [String] {
            let command = AlterConfigs([(orders, [.init(operation, name: name, value: value)])])
            return broken(try deciding.run(command)[0].refusal)
        }
        #expect(try alter(.set, "segment.ms", "1h") == [])
        #expect(try alter(.set, "retention.ms", "14d") == ["retention.ms"])
        #expect(try alter(.delete, "retention.ms", nil) == [])
        #expect(deciding.image.configEntries(of: .topic("orders")).map(\.name) == ["segment.ms"])

        let replacement = ReplaceConfigs([(orders, [.init(name: "retention.ms", value: "1m")])])
        #expect(broken(try deciding.run(replacement)[0].refusal) == ["retention.ms"])

        let five = CreatePartitions([MorePartitions(topic: "orders", totalCount: 5)])
        #expect(broken(try deciding.run(five)[0].refusal) == ["partitions"])
        let four = CreatePartitions([MorePartitions(topic: "orders", totalCount: 4)])
        #expect(try deciding.run(four)[0] == .success(4))

        let both = AlterTopics(
            topics: [.init(name: "orders", changes: [.init(.set, name: "segment.ms", value: "2h")], totalCount: 6)],
            validateOnly: false)
        #expect(broken(try deciding.run(both)[0].refusal) == ["partitions"])
        #expect(deciding.image.configValue("segment.ms", of: .topic("orders")) == "3600000")
    }

    @Test("policies are set and removed together or not at all")
    func alterations() throws {
        var deciding = try deciding(sizes)
        func refusal(_ command: AlterPolicies) throws -> AlterPolicyRefusal? {
            try deciding.run(command).refusal
        }
        let names = policy("names", ["name": "{word}"])
        #expect(try refusal(AlterPolicies(setting: [names], removing: ["other"])) == .unknown("other"))
        #expect(try refusal(AlterPolicies(setting: [names], removing: ["names"])) == .duplicate("names"))
        #expect(try refusal(AlterPolicies(setting: [names], validateOnly: true)) == nil)
        #expect(deciding.image.policies == [sizes])
        #expect(try refusal(AlterPolicies(setting: [names], removing: ["sizes"])) == nil)
        #expect(deciding.image.policies == [names])

        #expect(try refusal(AlterPolicies(setting: [policy("a b", ["name": "*"])])) == .invalidName("a b"))
        #expect(try refusal(AlterPolicies(setting: [policy("p", [:])])) == .noRule(policy: "p"))
        for topics in ["", "a b", "*a"] {
            let strange = policy("p", topics: topics, ["name": "*"])
            #expect(try refusal(AlterPolicies(setting: [strange])) == .invalidTopics(policy: "p", topics))
        }
        let twice = TopicPolicy(name: "p", rules: sizes.rules + sizes.rules)
        #expect(try refusal(AlterPolicies(setting: [twice])) == .duplicateRule(policy: "p", subject: "partitions"))
        for (setting, constraint) in [
            ("retention.mss", "1..2"), ("cleanup.policy", "remove"), ("compression.type", "1..2"),
            ("min.insync.replicas", "0.."), ("min.cleanable.dirty.ratio", "0..1"), ("retention.ms", "-5"),
        ] {
            let refused = try refusal(AlterPolicies(setting: [policy("p", [setting: constraint])]))
            let isAboutSetting = if case .setting? = refused { true } else { false }
            #expect(isAboutSetting, "\(setting)=\(constraint)")
        }
        let many = (0..<AlterPolicies.countMax).map { policy("p\($0)", ["name": "*"]) }
        #expect(try refusal(AlterPolicies(setting: many)) == .tooMany(countMax: AlterPolicies.countMax))
        #expect(try refusal(AlterPolicies(setting: many, removing: ["names"])) == nil)
    }

    @Test("a test tells what topics break, or a planned one, also of policies that are planned")
    func validation() throws {
        var deciding = try deciding(sizes)
        for name in ["b", "a.b", "a"] { try deciding.createTopic(NewTopic(name: name)) }
        #expect(try deciding.run(TestPolicies()).violations.isEmpty)
        let names = policy("names", ["name": "{word}.{word}"])
        let found = try deciding.run(TestPolicies(planned: [names]))
        #expect(found.violations.map(\.topic) == ["a", "b"])
        #expect(found.count == 2)
        func subjects(_ outcome: TestPolicies.Outcome) -> [String] { outcome.violations.map(\.rule.subject.text) }
        let topic = NewTopic(name: "x", configs: [.init(name: "retention.ms", value: "30d")])
        #expect(subjects(try deciding.run(TestPolicies(topic, planned: [names]))) == ["name", "retention.ms"])
        let free = policy("sizes", ["name": "*"])
        #expect(subjects(try deciding.run(TestPolicies(topic, planned: [free]))) == [])
    }

    @Test("a snapshot and a delta of images have the policies")
    func snapshot() throws {
        let before = try Deciding().image
        let image = try deciding(sizes, samplePolicy.named("payments")).image
        let snapshot = MetadataSnapshot(image: image, nextOffset: Offset(9), term: Term(1))
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()).image == image)
        #expect(MetadataDelta(from: before, to: image).hasOtherPolicies)
        #expect(MetadataDelta(from: image, to: image).isEmpty)
        var recorder = MetadataDeltaRecorder(from: image)
        try recorder.replay(.policyRemoved("sizes"))
        #expect(recorder.delta().hasOtherPolicies && !recorder.delta().isEmpty)
        try recorder.replay(.policySet(sizes))
        #expect(recorder.delta().isEmpty)
    }

    @Test("the owner of a topic has a name like topics have")
    func owner() throws {
        var deciding = try Deciding()
        func create(_ name: String, ownedBy owner: String) throws -> Bool {
            let topic = NewTopic(name: name, configs: [.init(name: "myelin.owner", value: owner)])
            if case .success = try deciding.run(CreateTopics([topic]))[0] { return true }
            return false
        }
        #expect(try create("a", ownedBy: "Team-A.b_c"))
        #expect(try create("b", ownedBy: ""))
        #expect(try !create("c", ownedBy: "team a"))
        #expect(try !create("d", ownedBy: String(repeating: "a", count: 250)))
    }
}

extension TopicPolicy {
    fileprivate func named(_ name: String) -> TopicPolicy { TopicPolicy(name: name, topics: topics, rules: rules) }
}
