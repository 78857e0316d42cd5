// SPDX-License-Identifier: Apache-2.0

import DataContracts
import EncryptionModel
import PortalAPI
import Primitives
import SchemaRegistry
import Settings
import Tenancy
import Testing
import Text

@Suite("choosing the encrypted fields of a schema")
struct SchemaEncryptionTests {
    static let avro = SchemaDefinition(
        .avro,
        """
        {"type": "record", "name": "Payment", "namespace": "shop", "fields": [
          {"name": "cents", "type": "long"}, {"name": "card", "type": ["null", "string"]},
          {"name": "id", "type": {"type": "string", "logicalType": "uuid"}},
          {"name": "billing", "type": {"type": "record", "name": "Address", "fields": [{"name": "street", "type": "bytes"}]}},
          {"name": "shipping", "type": {"type": "array", "items": "Address"}}]}
        """)
    static let json = SchemaDefinition(
        .json,
        """
        {"type": "object", "definitions": {"Address": {"type": "object", "properties": {"street": {"type": "string"}}}},
         "properties": {"cents": {"type": "integer"}, "card": {"type": ["string", "null"]},
           "billing": {"$ref": "#/definitions/Address"},
           "shipping": {"type": "array", "items": {"$ref": "#/definitions/Address"}}}}
        """)
    static let protobuf = SchemaDefinition(
        .protobuf,
        """
        syntax = "proto3"; package shop;
        message Payment {
          int64 cents = 1; oneof means { string card = 2; } Address billing = 3; map<string, Address> shipping = 4;
          message Address { bytes street = 1; }
        }
        """)

    private func parsed(_ definition: SchemaDefinition) throws -> EncryptionReview.Version {
        (try ParsedSchema(definition.format, SchemaSource(definition.text)), definition)
    }

    private func state(_ definition: SchemaDefinition, number: Int32 = 1) throws -> SchemaEncryption {
        let version = SchemaVersion(VersionKey(SubjectName("shop.payments-value"), number), id: SchemaID(1), definition)
        return try SchemaEncryption(of: version, parsed(definition).schema, at: Timestamp(1_000), budget: WorkBudget())
    }

    private func encrypting(_ fields: [String], in definition: SchemaDefinition, number: Int32 = 1) throws
        -> SchemaDefinition
    {
        let state = try state(definition, number: number)
        return try state.definition(for: state.completing(EncryptionChoice(fields: fields, key: "shop.cards")))
    }

    private func review(_ old: SchemaDefinition?, _ new: SchemaDefinition, subject: ErasureSubject = .unnamed) throws
        -> EncryptionReview
    {
        EncryptionReview(from: try old.map(parsed), to: try parsed(new), erasureSubject: subject)
    }

    @Test("a chosen field is encrypted at each of its places, and no other one", arguments: [avro, json, protobuf])
    func choosing(definition: SchemaDefinition) throws {
        #expect(try state(definition).fields.map(\.names) == [["card"], ["billing.street", "shipping.street"]])
        let next = try encrypting(["shipping.street"], in: definition)
        let change = try review(definition, next)
        #expect(change.after == ["billing.street", "shipping.street"])
        #expect(change.objection == nil)
        let choice = EncryptionChoice(
            fields: ["billing.street"], key: "shop.cards", deterministic: false, rotationDays: 0)
        #expect(try state(next).choice == choice)
    }

    @Test(
        "lists and optional strings can be chosen",
        arguments: [
            SchemaDefinition(
                .avro,
                #"{"type": "record", "name": "A", "fields": [{"name": "card", "type": {"type": "map", "values": "string"}}]}"#
            ),
            SchemaDefinition(.json, #"{"properties": {"card": {"type": "array", "items": {"type": "string"}}}}"#),
            SchemaDefinition(.json, #"{"properties": {"card": {"oneOf": [{"type": "null"}, {"type": "string"}]}}}"#),
            SchemaDefinition(.protobuf, #"syntax = "proto3"; message A { repeated string card = 1; }"#),
        ])
    func lists(definition: SchemaDefinition) throws {
        let change = try review(definition, encrypting(["card"], in: definition))
        #expect(change.after == ["card"])
        #expect(change.objection == nil)
    }

    @Test("only a deliberate choice ends the encryption of a field", arguments: [avro, json, protobuf])
    func ending(definition: SchemaDefinition) throws {
        let encrypted = try encrypting(["card"], in: definition)
        #expect(try review(encrypted, definition).objection?.contains("write card in clear text") == true)
        var otherRules = encrypted
        otherRules.ruleSet = RuleSet()
        #expect(try review(encrypted, otherRules).objection == nil, "the rule is inherited")
        #expect(try review(nil, otherRules).objection != nil, "a first version has no rule to inherit")
        otherRules.ruleSet.enableAt = "ALL"
        #expect(try review(encrypted, otherRules).objection != nil)
        var switchedOff = encrypted
        switchedOff.ruleSet.enableAt = "NONE"
        #expect(try review(encrypted, switchedOff).objection != nil)

        let released = try encrypting([], in: encrypted, number: 2)
        let change = try review(encrypted, released)
        #expect(change.objection == nil)
        #expect(change.after.isEmpty)
        let again = try encrypting(["card"], in: released, number: 3)
        #expect(again != encrypted, "the registry would answer with version 2, and leave version 3 the latest")
        #expect(try review(released, again).after == ["card"])
    }

    @Test(
        "a producer has to fail if it cannot encrypt",
        arguments: [
            ("NONE", false), ("NONE,NONE", false), ("NONE,ERROR", false), ("LOG", false), ("ERROR,NONE", true),
            ("DLQ", true),
        ])
    func failing(action: String, isAllowed: Bool) throws {
        let encrypted = try encrypting(["card"], in: Self.avro)
        var next = encrypted
        next.ruleSet.domainRules[0].onFailure = action
        for old in [nil, encrypted] { #expect(try (review(old, next).objection == nil) == isAllowed) }
    }

    @Test("a rule that only decrypts does not pass because another one encrypts")
    func readingRule() throws {
        let encrypted = try encrypting(["card"], in: Self.avro)
        var (next, other) = (encrypted, encrypted.ruleSet.domainRules[0])
        (other.name, other.tags) = ("other", ["OTHER"])
        next.ruleSet.domainRules[0].mode = .read
        next.ruleSet.domainRules.append(other)
        #expect(try review(encrypted, next).objection?.contains("write card in clear text") == true)
    }

    @Test(
        "a refusal tells a misspelt field from a number", arguments: [("crad", "does not have"), ("cents", "strings")])
    func unknownField(name: String, fault: String) {
        let refusal = #expect(throws: TenancyRefusal.self) { try encrypting([name], in: Self.avro) }
        #expect(String(describing: refusal).contains(fault))
    }

    @Test("another form of ciphertext names the derived topics that cannot decrypt it")
    func rekeying() throws {
        var uses = TopicUses()
        uses.queries = ["shop.copy": [["card"]], "shop.sums": [["cents"]]]
        let fields = try state(Self.avro).fields
        let old = EncryptionChoice(fields: ["card"], key: "shop.cards", deterministic: false, rotationDays: 90)
        func named(after change: (inout EncryptionChoice) -> Void) -> [String] {
            var new = old
            change(&new)
            return ["shop.copy", "shop.sums"].filter(
                uses.consequences(from: old, to: new, among: fields).joined().contains)
        }
        #expect(named { $0.key = "shop.other" } == ["shop.copy"])
        #expect(named { $0.key = "shop__cards" } == [])
        #expect(named { $0.deterministic = true } == ["shop.copy"])
        #expect(named { $0.rotationDays = 0 } == ["shop.copy"])
        #expect(named { $0.rotationDays = 30 } == [])
    }

    @Test("a renamed field has to keep its tag, and a removed one needs nothing")
    func renaming() throws {
        let encrypted = try encrypting(["card"], in: Self.avro)
        func changed(_ definition: SchemaDefinition, _ old: String, to new: String) -> SchemaDefinition {
            SchemaDefinition(.avro, definition.text.replacing(old, with: new))
        }
        #expect(try review(encrypted, changed(Self.avro, "card", to: "pan")).objection?.contains("renamed") == true)
        #expect(try review(encrypted, changed(encrypted, "card", to: "pan")).objection == nil)
        let removed = changed(Self.avro, #"{"name": "card", "type": ["null", "string"]},"#, to: "")
        #expect(try review(encrypted, removed).objection == nil)
    }

    @Test("the field by which erasures find a person cannot be encrypted")
    func erasureSubject() throws {
        let encrypted = try encrypting(["card"], in: Self.avro)
        #expect(try review(Self.avro, encrypted, subject: .field("card")).objection?.contains("erasures") == true)
        #expect(try review(Self.avro, encrypted, subject: .field("id")).objection == nil)
        #expect(try EncryptionReview.encryptedFields(of: .field("card"), in: parsed(encrypted)) == "card")
        #expect(try EncryptionReview.encryptedFields(of: .field("id"), in: parsed(encrypted)) == nil)
    }

    @Test(
        "a field that would stay clear, or could not hold ciphertext, is refused",
        arguments: [
            SchemaDefinition(.avro, #"{"type": "record", "name": "A", "fields": [{"name": "card", "type": "long"}]}"#),
            SchemaDefinition(
                .avro,
                """
                {"type": "record", "name": "A", "fields": [
                  {"name": "card", "type": "string"}, {"name": "next", "type": ["null", "A"]}]}
                """),
            SchemaDefinition(.json, #"{"properties": {"card": {"type": "string", "maxLength": 19}}}"#),
            SchemaDefinition(.protobuf, #"syntax = "proto3"; message A { map<string, string> card = 1; }"#),
        ])
    func refused(definition: SchemaDefinition) {
        #expect(throws: TenancyRefusal.self) { try encrypting(["card"], in: definition) }
    }

    @Test("a field of a rule that was written by hand is not encrypted twice")
    func otherRule() throws {
        var definition = try encrypting(["card"], in: Self.avro)
        definition.ruleSet.domainRules[0].name = "own"
        #expect(try state(definition).view.fields.map(\.isEncrypted) == [true, false])
        #expect(throws: TenancyRefusal.self) { try encrypting(["card"], in: definition) }
    }

    @Test("a rollout has an end, stays until it is changed, and ends with a time that has passed")
    func rollout() throws {
        func until(_ time: Int64?, in definition: SchemaDefinition) throws -> SchemaDefinition {
            let wish = EncryptionChoice(
                fields: ["card"], key: "shop.cards", rolloutUntil: time.map { Moment(Timestamp($0)) })
            return try state(definition).definition(for: state(definition).completing(wish))
        }
        #expect(try until(nil, in: Self.avro).metadata.rolloutEnd == nil)
        let rolling = try until(60_000, in: Self.avro)
        #expect(try until(nil, in: rolling).metadata.rolloutEnd == Timestamp(60_000))
        #expect(try until(0, in: rolling).metadata.rolloutEnd == nil)
        #expect(throws: TenancyRefusal.self) { try until(91 * 86_400_000, in: rolling) }
    }

    @Test("the consequences name what relies on the chosen fields")
    func consequences() throws {
        var uses = TopicUses()
        (uses.hasTable, uses.keyFields, uses.maskedFields) = (true, ["card"], ["id"])
        uses.queries = ["shop.cards": [["card"]], "shop.sums": [["cents"]]]
        let (old, new) = (EncryptionChoice(fields: []), EncryptionChoice(fields: ["card"], key: "shop.cards"))
        let fields = try state(Self.avro).fields
        let text = uses.consequences(from: old, to: new, among: fields).joined()
        for part in [
            "Existing records keep card", "Restart", "keys also have card", "masked", "table", "shop.cards reads",
        ] {
            #expect(text.contains(part))
        }
        #expect(!text.contains("shop.sums"))
        #expect(uses.consequences(from: new, to: new, among: fields).isEmpty)
    }

    @Test("a key gets the team's prefix, and an id that its driver can read", arguments: KMSType.allCases)
    func keys(type: KMSType) throws {
        for name in ["cards", "shop.cards", "shop__cards"] {
            #expect(
                try NewTeamKey(name: name, kmsType: type, kmsKeyId: type.exampleKeyID).kek(of: "shop").name
                    == "shop__cards")
        }
        let foreign = NewTeamKey(name: "bank.cards", kmsType: type, kmsKeyId: type.exampleKeyID)
        #expect(try foreign.kek(of: "shop").name == "shop__bank__cards")
        for name in ["", "shop.", "my cards", "kärtchen"] {
            #expect(throws: TenancyRefusal.self) {
                try NewTeamKey(name: name, kmsType: type, kmsKeyId: type.exampleKeyID).kek(of: "shop")
            }
        }
        #expect(!KMSType.azure.takes("https://shop.vault.azure.net/keys/cards"))
        for id in ["cards", "\(type.rawValue)://\(type.exampleKeyID)", "https://ann:secret@vault/transit/keys/cards"] {
            #expect(throws: TenancyRefusal.self) {
                try NewTeamKey(name: "a", kmsType: type, kmsKeyId: id).kek(of: "shop")
            }
        }
    }
}
