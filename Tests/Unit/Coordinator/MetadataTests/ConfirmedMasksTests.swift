// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Metadata
import Primitives
import Settings
import Testing

@Suite("full reads that end with their topic's next mask")
struct ConfirmedMasksTests {
    private var deciding: Deciding

    init() throws {
        deciding = try Deciding()
        _ = try deciding.createTopic(NewTopic(name: "pay"))
    }

    private mutating func allow(
        _ user: String, on topic: String = "pay", despite masks: ConfirmedMasks?, until expiry: AccessExpiry? = nil
    ) throws {
        let entry = AccessControlEntry(.allow, .read, on: ResourcePattern(.topic, topic), to: .user(user))
        let id = deciding.image.topic(named: topic)?.id
        let command = AlterAccessEntries(adding: [entry], boundTo: [id], until: [expiry], confirmedFor: [masks])
        #expect(try deciding.run(command).added[0].refusal == nil)
    }

    private mutating func set(_ name: String, to value: String, of topic: String = "pay") throws {
        let changes = [AlterConfigs.Change(.set, name: name, value: value)]
        let alteration = AlterTopics.Alteration(name: topic, changes: changes, totalCount: nil)
        #expect(try deciding.run(AlterTopics(topics: [alteration], validateOnly: false))[0].refusal == nil)
    }

    private var rules: [String] {
        deciding.image.security.entries().map { "\($0.principal.name) \($0.permission.word) \($0.operation.word)" }
    }

    @Test("the command that sets a mask also masks the reads that are not confirmed for it")
    mutating func newMask() throws {
        let end = AccessExpiry(at: deciding.time.advanced(byMilliseconds: 10))
        try allow("ann", despite: ConfirmedMasks([]), until: end)
        try allow("ben", despite: ConfirmedMasks(["card?"]))
        try allow("cy", despite: ConfirmedMasks([], leavesDeny: true))
        try allow("own", despite: nil)
        try set(Protection.maskedFieldsName, to: "card")
        #expect(rules == ["ann allow read-masked", "ben allow read", "cy deny read", "own allow read"])
        let security = deciding.image.security
        #expect(security.expiries[security.entries()[0]] == end)
        #expect(security.entries().allSatisfy { security.topicID(of: $0) != nil })
        try set(Protection.maskedFieldsName, to: "card,name")
        #expect(rules[1] == "ben allow read-masked")
    }

    @Test("so does a mask that a copy inherits")
    mutating func inheritedMask() throws {
        _ = try deciding.createTopic(NewTopic(name: "totals"))
        try set(CopyOrigin.settingName, to: "derived:pay", of: "totals")
        try allow("ann", on: "totals", despite: ConfirmedMasks([]))
        try set(Protection.maskedFieldsName, to: "card")
        #expect(rules == ["ann allow read-masked"])
    }

    @Test("a portal that has not heard of a mask cannot bring the full read back")
    mutating func lateGrant() throws {
        try set(Protection.maskedFieldsName, to: "card")
        try allow("ann", despite: ConfirmedMasks([]))
        #expect(rules == ["ann allow read-masked"])
    }

    @Test("the masks are in a snapshot, and go below metadata level 15")
    mutating func storage() throws {
        try allow("ann", despite: ConfirmedMasks([]))
        let snapshot = MetadataSnapshot(image: deciding.image, nextOffset: .zero, term: .zero)
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()) == snapshot)
        let lowering = FeatureUpdate(name: Features.metadata.name, level: 14, direction: .safeDowngrade)
        #expect(try deciding.run(UpdateFeatures([lowering]))[0].refusal == nil)
        #expect(rules == ["ann allow read"] && !deciding.image.security.hasEndingEntries)
    }
}
