// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

@Suite("Subjects in encrypted fields")
struct EncryptedSubjectTests {
    private static let secret = #""string","confluent:tags":["PII"]"#
    private let topic = Topic()

    private func rules(_ members: String = #""type":"ENCRYPT","tags":["PII"]"#) throws -> RuleSet {
        try RuleSet(JSONValue(parsing: #"{"domainRules":[{"name":"encrypt",\#(members)}]}"#))
    }

    private func reader(_ source: SubjectReader.Source) -> SubjectReader {
        SubjectReader(source, in: topic.scope, registry: topic.image)
    }

    @Test(
        "only a path that leads to an encrypted field leaves a gap",
        arguments: [
            ("email", true), ("E-Mail", true), ("card.id", true), ("card", true), ("id", false), ("id,email", true),
        ])
    func paths(path: String, isEncrypted: Bool) throws {
        let card = avroRecord("Card", ["id": Self.secret])
        let version = topic.register(
            .avro, avroRecord("Sale", ["id": #""string""#, "email": Self.secret, "card": card]), rules: try rules())
        let record = Record(value: try topic.encode(#"{"id":"c-1","email":"QUJD","card":{"id":"REVG"}}"#, version))
        let reading = reader(.field(path)).read(record)
        #expect(reading.gap == (isEncrypted ? .encrypted : nil) && !reading.subjects.isEmpty)
        #expect(reader(.field(path)).isEncryptedInAnyVersion == isEncrypted)
        #expect(!reader(.key).isEncryptedInAnyVersion)
    }

    @Test(
        "a rule counts if it encrypts the field's tag or every field",
        arguments: [
            (#""type":"ENCRYPT""#, true), (#""type":"ENCRYPT_PAYLOAD""#, true),
            (#""type":"ENCRYPT","tags":["PCI"]"#, false),
            (#""type":"ENCRYPT","disabled":true"#, false), (#""type":"CEL_FIELD","tags":["PII"]"#, false),
        ])
    func kinds(rule: String, isEncrypted: Bool) throws {
        let version = topic.register(.avro, avroRecord("Sale", ["email": Self.secret]), rules: try rules(rule))
        let record = Record(value: try topic.encode(#"{"email":"QUJD"}"#, version))
        #expect((reader(.field("email")).read(record).gap == .encrypted) == isEncrypted)
    }

    @Test(
        "each format has such fields, also in a key",
        arguments: [
            (.avro, avroRecord("Sale", ["email": secret])),
            (.json, #"{"type":"object","properties":{"email":{"type":"string","confluent:tags":["PII"]}}}"#),
            (
                .protobuf,
                #"syntax = "proto3"; import "confluent/meta.proto"; message M { string email = 1 [(confluent.field_meta).tags = "PII"]; }"#
            ),
        ] as [(SchemaFormat, String)])
    func formats(format: SchemaFormat, schema: String) throws {
        let version = topic.register(format, schema, under: "sales-key", rules: try rules())
        let record = Record(key: try topic.encode(#"{"email":"QUJD"}"#, version), value: nil)
        #expect(reader(.field("email")).read(record).gap == .encrypted && reader(.key).read(record).gap == .encrypted)
    }

    @Test("a renamed field is found under its later name, and a version without the rule leaves no gap")
    func versions() throws {
        let old = topic.register(.avro, avroRecord("Sale", ["mail": Self.secret]), rules: try rules())
        let new = topic.register(.avro, avroRecord("Sale", ["email": #""string","aliases":["mail"]"#]))
        let reader = reader(.field("email"))
        #expect(reader.read(Record(value: try topic.encode(#"{"mail":"QUJD"}"#, old))).gap == .encrypted)
        #expect(reader.read(Record(value: try topic.encode(#"{"email":"ann"}"#, new))).gap == nil)
    }
}
