// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Metadata
import Primitives
import Testing

private func rule(
    _ permission: AccessControlEntry.Permission = .allow, _ pattern: ResourcePattern = ResourcePattern(.topic, "pay"),
    to user: String = "ann"
) -> AccessControlEntry {
    AccessControlEntry(permission, .read, on: pattern, to: .user(user))
}

extension Deciding {
    @discardableResult
    fileprivate mutating func add(_ entry: AccessControlEntry, boundTo topic: TopicID? = nil) throws -> AccessRefusal? {
        try run(AlterAccessEntries(adding: [entry], boundTo: [topic])).added[0].refusal
    }
}

@Suite("access rules that are bound to a topic")
struct BoundRuleTests {
    @Test("go with their topic, allow and deny alike, and the other rules for its name stay", arguments: [true, false])
    func removal(byName: Bool) throws {
        var deciding = try Deciding()
        let topic = try deciding.createTopic(NewTopic(name: "pay")).id
        for permission in AccessControlEntry.Permission.allCases { try deciding.add(rule(permission), boundTo: topic) }
        try deciding.add(rule(to: "ben"))
        #expect(deciding.image.security.entryCount == 3)
        var recorder = MetadataDeltaRecorder(from: deciding.image)
        try recorder.replay(.topicRemoved(topic))
        #expect(recorder.delta().hasOtherSecurity, "brokers must drop their cached decisions")

        if byName {
            try deciding.run(RemoveTopics(names: ["pay"], validateOnly: false))
        } else {
            try deciding.run(DeleteTopics([.id(topic)]))
        }
        #expect(deciding.image.security.entries() == [rule(to: "ben")])
        #expect(!deciding.image.security.hasBoundEntries)
    }

    @Test("are refused for an earlier topic of the name, and for anything but one topic")
    func refusals() throws {
        var deciding = try Deciding()
        let former = try deciding.createTopic(NewTopic(name: "pay")).id
        try deciding.run(DeleteTopics([.id(former)]))
        #expect(try deciding.add(rule(), boundTo: former) == .otherTopic(name: "pay", former))
        let topic = try deciding.createTopic(NewTopic(name: "pay")).id
        #expect(try deciding.add(rule(), boundTo: former) == .otherTopic(name: "pay", former))
        for pattern in [ResourcePattern(.topic, "pay", .prefixed), ResourcePattern(.group, "pay")] {
            #expect(try deciding.add(rule(.allow, pattern), boundTo: topic) == .notOneTopic)
        }
        #expect(deciding.image.security.isEmpty)
    }

    @Test("take over an equal rule, and stay bound until they are removed, also in a snapshot")
    func binding() throws {
        var deciding = try Deciding()
        let topic = try deciding.createTopic(NewTopic(name: "pay")).id
        for id in [nil, topic, nil] { try deciding.add(rule(), boundTo: id) }
        #expect(deciding.image.security.entryCount == 1)
        #expect(deciding.image.security.topicID(of: rule()) == topic)
        let snapshot = MetadataSnapshot(image: deciding.image, nextOffset: .zero, term: .zero)
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()) == snapshot)
        try deciding.run(AlterAccessEntries(removing: [AccessFilter()]))
        try deciding.add(rule())
        #expect(deciding.image.security.topicID(of: rule()) == nil)
    }
}
