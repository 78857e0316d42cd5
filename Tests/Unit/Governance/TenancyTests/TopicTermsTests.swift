// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite("the terms that follow from a topic's settings")
struct TopicTermsTests {
    private static let present = [
        "cleanup.policy": "compact,delete", "retention.ms": "604800000", "retention.bytes": "-1",
        "delete.retention.ms": "86400000", "min.compaction.lag.ms": "60000", "remote.storage.enable": "true",
    ]
    private var portal: TermsWorld

    init() throws {
        portal = try TermsWorld()
        let promises = TopicTerms(settings: Self.present).promises(of: "pay.orders")
        portal.cluster["pay.orders"] = Dictionary(uniqueKeysWithValues: promises.map { ($0.term, $0.value) })
        try portal.review()
    }

    private mutating func propose(_ edit: TopicEdit) throws -> PendingChange? {
        let after = TopicTerms(settings: Self.present.merging(edit.settings) { $1 }).promises(of: "pay.orders")
        return try portal.act(as: .admin) {
            try $0.terms.admit(.editTopic("pay.orders", edit), after, in: "production", id: "x", by: $1)
        }
    }

    @Test(
        "a setting is judged as the cluster applies it, and one that cannot be read is a loss",
        arguments: [
            ("retention.ms", "1s", true), ("retention.ms", " 1h ", true), ("retention.ms", "8d", false),
            ("retention.ms", "7d", false), ("retention.ms", "soon", true), ("retention.ms", "-7", true),
            ("retention.bytes", "1MiB", true), ("retention.bytes", "-7", false), ("cleanup.policy", " ", false),
            ("cleanup.policy", "Delete", true), ("remote.storage.enable", " TRUE", false),
            ("remote.storage.enable", "yes", true), ("delete.retention.ms", "1h", true),
            ("delete.retention.ms", "2d", false), ("min.compaction.lag.ms", "0", true),
            ("confluent.value.subject.name.strategy", "RecordNameStrategy", true),
            ("confluent.key.subject.name.strategy", "TopicRecordName", true),
            ("confluent.key.subject.name.strategy", "TopicNameStrategy", false),
            ("confluent.schema.validation.context.name", ".staging", true),
            ("confluent.schema.validation.context.name", "default", false),
        ])
    mutating func spelling(name: String, value: String, waits: Bool) throws {
        var edit = TopicEdit()
        edit.settings[name] = value
        #expect(try (propose(edit) != nil) == waits)
    }

    @Test("a proposal holds only the settings by which readers lose, with those that belong to them")
    mutating func split() throws {
        var (rest, waiting) = (TopicEdit(), TopicEdit())
        (rest.maskedFields, rest.classification, rest.description) = (["card"], .personal, "Orders")
        rest.settings = ["myelin.erasure.subject": "key", "myelin.schema.validation": "payload"]
        waiting.settings = ["retention.ms": "1h", "local.retention.ms": "1m"]
        var edit = rest
        edit.settings.merge(waiting.settings) { $1 }
        let change = try #require(try propose(edit))
        #expect(change.action == .editTopic("pay.orders", waiting) && edit.rest(beside: change) == rest)
    }

    @Test("a new mask is news for a topic's users unless all of them are confirmed for it")
    mutating func newMask() throws {
        func mask(_ fields: [String]) throws -> Int {
            var edit = TopicEdit()
            edit.maskedFields = fields
            try portal.act(as: .admin) {
                try $0.protections.update("pay.orders", in: "production", edit, orRequest: "r", reason: nil, by: $1)
            }
            try portal.review()
            return try portal.notices(.protectionChanged).count
        }
        try portal.act(as: .admin) { try $0.grants.unmask(request: "sales", fields: ["card"], reason: nil, by: $1) }
        #expect(try mask(["card"]) == 0)
        #expect(try mask(["card", "email"]) == 1)
    }
}
