// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Metadata
import Primitives
import Testing

private func read(to user: String = "ann") -> AccessControlEntry {
    AccessControlEntry(.allow, .read, on: ResourcePattern(.topic, "pay"), to: .user(user))
}

extension Deciding {
    @discardableResult
    fileprivate mutating func add(
        _ entry: AccessControlEntry, for milliseconds: Int64?, leavesDeny: Bool = false, boundTo topic: TopicID? = nil
    ) throws -> AccessRefusal? {
        let expiry = milliseconds.map { AccessExpiry(at: time.advanced(byMilliseconds: $0), leavesDeny: leavesDeny) }
        return try run(AlterAccessEntries(adding: [entry], boundTo: [topic], until: [expiry])).added[0].refusal
    }

    fileprivate mutating func entries(after milliseconds: Int64) throws -> [AccessControlEntry] {
        time = time.advanced(byMilliseconds: milliseconds)
        try run(ExpireAccessEntries())
        return image.security.entries()
    }
}

@Suite("access rules that expire")
struct AccessExpiryTests {
    @Test("each goes at its own end")
    func expiry() throws {
        var deciding = try Deciding()
        for (user, milliseconds) in [("ann", 20), ("ben", 10), ("cy", nil)] as [(String, Int64?)] {
            try deciding.add(read(to: user), for: milliseconds)
        }
        #expect(deciding.image.security.expiries.earliest == deciding.time.advanced(byMilliseconds: 10))
        #expect(try deciding.entries(after: 9).count == 3)
        #expect(try deciding.entries(after: 1) == [read(), read(to: "cy")])
        #expect(try deciding.entries(after: 10) == [read(to: "cy")])
        #expect(deciding.image.security.expiries.earliest == nil)
    }

    @Test("a renewal moves the end or takes it away, and a Kafka client that adds the rule again leaves it")
    func renewal() throws {
        var deciding = try Deciding()
        for user in ["ann", "ben", "cy"] { try deciding.add(read(to: user), for: 10) }
        try deciding.add(read(), for: 30)
        try deciding.add(read(to: "ben"), for: nil)
        try deciding.run(AlterAccessEntries(adding: [read(to: "cy")]))
        #expect(try deciding.entries(after: 10) == [read(), read(to: "ben")])
        #expect(try deciding.entries(after: 20) == [read(to: "ben")])
    }

    @Test("a rule whose end has passed is never in force")
    func late() throws {
        var deciding = try Deciding()
        #expect(try deciding.add(read(), for: 0) == nil)
        #expect(deciding.image.security.isEmpty)
    }

    @Test("a deny takes the place and the binding of a rule under a wider allow")
    func deny() throws {
        var deciding = try Deciding()
        let topic = try deciding.createTopic(NewTopic(name: "pay")).id
        try deciding.add(read(), for: 10, leavesDeny: true, boundTo: topic)
        #expect(try deciding.entries(after: 10) == [read().denied])
        #expect(deciding.image.security.topicID(of: read().denied) == topic)
    }

    @Test("the end is in a snapshot, and goes with its rule")
    func snapshot() throws {
        var deciding = try Deciding()
        let topic = try deciding.createTopic(NewTopic(name: "pay")).id
        try deciding.add(read(), for: 10, leavesDeny: true, boundTo: topic)
        let snapshot = MetadataSnapshot(image: deciding.image, nextOffset: .zero, term: .zero)
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()) == snapshot)
        try deciding.run(DeleteTopics([.id(topic)]))
        #expect(deciding.image.security.expiries.isEmpty)
    }

    @Test("a deny, a pattern and a role's rule cannot expire")
    func refusals() throws {
        var (deciding, prefixed, ofRole) = (try Deciding(), read(), read())
        (prefixed.pattern.match, ofRole.principal) = (.prefixed, .role("auditors"))
        for entry in [read().denied, prefixed, ofRole] { #expect(try deciding.add(entry, for: 10) == .cannotExpire) }
        #expect(deciding.image.security.isEmpty)
    }

    @Test("become plain rules below metadata level 15")
    func levels() throws {
        var deciding = try Deciding()
        try deciding.add(read(), for: 10)
        let lowering = FeatureUpdate(name: Features.metadata.name, level: 14, direction: .safeDowngrade)
        #expect(try deciding.run(UpdateFeatures([lowering]))[0].refusal == nil)
        try deciding.add(read(to: "ben"), for: 10)
        #expect(deciding.image.security.records() == [.entryAdded(read()), .entryAdded(read(to: "ben"))])
    }
}
