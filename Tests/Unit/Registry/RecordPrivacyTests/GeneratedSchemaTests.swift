// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

/// A type that all three formats can express, in two versions: the second renames some fields and adds one.
private indirect enum Shape {
    struct Field {
        let number: Int
        let shape: Shape
        let isMasked: Bool
        let isRenamed: Bool

        func name(isNew: Bool) -> String { isNew && isRenamed ? "new\(number)" : "f\(number)" }
    }

    case text, number, choice
    case list(Shape), map(Shape), optional(Shape)
    case record(Int, [Field])

    /// Protobuf cannot nest lists, maps and optionals without a message between them.
    static func random(depth: Int, isField: Bool, renames: Bool, _ count: inout Int, _ entropy: inout Entropy) -> Shape
    {
        switch entropy.index(below: depth == 0 ? 3 : isField ? 8 : 5) {
        case 0: return .text
        case 1: return .number
        case 2: return .choice
        case 3, 4: return record(depth: depth, renames: renames, &count, &entropy)
        case let kind:
            let inner = random(depth: depth - 1, isField: false, renames: renames, &count, &entropy)
            return kind == 5 ? .list(inner) : kind == 6 ? .map(inner) : .optional(inner)
        }
    }

    static func record(depth: Int, renames: Bool, _ count: inout Int, _ entropy: inout Entropy) -> Shape {
        let fields = (0...entropy.index(below: 5)).map { _ in
            let shape = random(depth: depth - 1, isField: true, renames: renames, &count, &entropy)
            count += 1
            return Field(
                number: count, shape: shape, isMasked: entropy.chance(1, in: 3),
                isRenamed: renames && entropy.chance(1, in: 2))
        }
        return .record(count, fields)
    }

    var fields: [Field] {
        switch self {
        case .text, .number, .choice: []
        case .list(let inner), .map(let inner), .optional(let inner): inner.fields
        case .record(_, let fields): fields + fields.flatMap(\.shape.fields)
        }
    }

    func avro(isNew: Bool, field: Int = 0) -> String {
        switch self {
        case .text: return #""string""#
        case .number: return #""long""#
        case .choice: return #"{"type":"enum","name":"E\#(field)","symbols":["A","B"]}"#
        case .list(let inner): return #"{"type":"array","items":\#(inner.avro(isNew: isNew, field: field))}"#
        case .map(let inner): return #"{"type":"map","values":\#(inner.avro(isNew: isNew, field: field))}"#
        case .optional(let inner): return #"[\#(inner.avro(isNew: isNew, field: field)),"null"]"#
        case .record(let number, let fields):
            let listed = fields.map {
                let aliases = isNew && $0.isRenamed ? #","aliases":["f\#($0.number)"]"# : ""
                return
                    #"{"name":"\#($0.name(isNew: isNew))","type":\#($0.shape.avro(isNew: isNew, field: $0.number))\#(aliases)}"#
            }
            let added = isNew ? #",{"name":"added","type":"int","default":0}"# : ""
            return #"{"type":"record","name":"R\#(number)","fields":[\#(listed.joined(separator: ","))\#(added)]}"#
        }
    }

    /// The type of a field, and the messages that it needs.
    func protobuf(isNew: Bool) -> (type: String, messages: String) {
        func wrapping(_ inner: Shape, _ prefix: String, _ suffix: String = "") -> (String, String) {
            let (type, messages) = inner.protobuf(isNew: isNew)
            return (prefix + type + suffix, messages)
        }
        switch self {
        case .text: return ("string", "")
        case .number: return ("sint64", "")
        case .choice: return ("E", "")
        case .list(let inner): return wrapping(inner, "repeated ")
        case .map(let inner): return wrapping(inner, "map<string, ", ">")
        case .optional(let inner): return wrapping(inner, "optional ")
        case .record(let number, let fields):
            let types = fields.map { $0.shape.protobuf(isNew: isNew) }
            let listed = zip(fields, types).map { "\($1.type) \($0.name(isNew: isNew)) = \($0.number);" }.joined()
            return (
                "R\(number)",
                "message R\(number) { \(listed) \(isNew ? "int32 added = 999;" : "") }" + types.map(\.messages).joined()
            )
        }
    }

    func json(isNew: Bool) -> String {
        switch self {
        case .text: return #"{"type":"string","minLength":4,"pattern":"^[A-Z]+[0-9]+$"}"#
        case .number: return #"{"type":"integer","minimum":1000}"#
        case .choice: return #"{"enum":["A","B"]}"#
        case .list(let inner): return #"{"type":"array","minItems":1,"items":\#(inner.json(isNew: isNew))}"#
        case .map(let inner):
            return #"{"type":"object","minProperties":1,"additionalProperties":\#(inner.json(isNew: isNew))}"#
        case .optional(let inner): return #"{"oneOf":[\#(inner.json(isNew: isNew)),{"type":"null"}]}"#
        case .record(_, let fields):
            let listed =
                fields.map { #""f\#($0.number)":\#($0.shape.json(isNew: isNew))"# } + (isNew ? [#""added":{}"#] : [])
            let required = fields.map { #""f\#($0.number)""# }.joined(separator: ",")
            return
                #"{"type":"object","additionalProperties":false,"required":[\#(required)],"properties":{\#(listed.joined(separator: ","))}}"#
        }
    }

    func schema(_ format: SchemaFormat, isNew: Bool) -> String {
        switch format {
        case .avro: avro(isNew: isNew)
        case .json: json(isNew: isNew)
        case .protobuf: "syntax = 'proto3'; \(protobuf(isNew: isNew).messages) enum E { A = 0; B = 1; }"
        }
    }
}

/// Makes values in the JSON encoding of a format. Masked fields draw from an entropy of their own.
private struct ValueMaker {
    let format: SchemaFormat
    let isNew: Bool
    var visible: Entropy
    var secret: Entropy
    private(set) var secrets: [String] = []

    mutating func value(of shape: Shape, field: Int = 0, isMasked: Bool = false) -> JSONValue {
        let number = isMasked ? secret.index(below: 1 << 30) : visible.index(below: 1 << 30)
        switch shape {
        case .text:
            if isMasked { secrets.append("SECRET\(number)") }
            return .string(isMasked ? "SECRET\(number)" : "OPEN\(number)")
        case .number: return .number("\(1_000 + number)")
        case .choice: return number % 2 == 0 ? "A" : "B"
        case .list(let inner):
            return .array((0...number % 3).map { _ in value(of: inner, field: field, isMasked: isMasked) })
        case .map(let inner):
            return .object(
                (0...number % 3).map { JSONMember("k\($0)", value(of: inner, field: field, isMasked: isMasked)) })
        case .optional(let inner):
            guard number % 3 > 0 else { return .null }
            let value = value(of: inner, field: field, isMasked: isMasked)
            guard format == .avro else { return value }
            let branch =
                switch inner {
                case .record(let number, _): "R\(number)"
                case .choice: "E\(field)"
                case .text: "string"
                default: "long"
                }
            return .object([JSONMember(branch, value)])
        case .record(_, let fields):
            let members = fields.map {
                JSONMember(
                    $0.name(isNew: isNew), value(of: $0.shape, field: $0.number, isMasked: isMasked || $0.isMasked))
            }
            return .object(members + (isNew ? [JSONMember("added", 1)] : []))
        }
    }
}

@Suite("Masks over generated schemas")
struct GeneratedSchemaTests {
    private func removing(_ names: Set<String>, from value: JSONValue) -> JSONValue {
        switch value {
        case .array(let elements): .array(elements.map { removing(names, from: $0) })
        case .object(let members):
            .object(
                members.filter { !names.contains($0.name) }.map { JSONMember($0.name, removing(names, from: $0.value)) }
            )
        default: value
        }
    }

    @Test(
        "a masked record is valid, keeps its other fields, and does not depend on the masked values",
        arguments: SchemaFormat.allCases, UInt64(1)...16)
    func generated(format: SchemaFormat, seed: UInt64) throws {
        var (entropy, count) = (Entropy(seed: seed), 0)
        let shape = Shape.record(depth: 4, renames: format != .json, &count, &entropy)
        let topic = Topic()
        let versions = [false, true].map { topic.register(format, shape.schema(format, isNew: $0)) }
        let masked = shape.fields.filter(\.isMasked)
        let mask = (masked.map { $0.name(isNew: entropy.chance(1, in: 2)) } + ["unused"]).joined(separator: ",")
        let names = Set(masked.flatMap { [$0.name(isNew: false), $0.name(isNew: true)] })
        for (version, isNew) in zip(versions, [false, true]) {
            let (visible, schema) = (entropy.split(), try topic.image.parse(version))
            let results = try (0..<2).map { _ in
                var maker = ValueMaker(format: format, isNew: isNew, visible: visible, secret: entropy.split())
                let value = try topic.encode(maker.value(of: shape).text, version)
                let repeated = SharedBytes(maker.secrets.last ?? "none")
                let result = topic.mask([Batch(of: [Record(key: repeated, value: value, ["seen": repeated])])], mask)
                #expect(!result.bytes.string.contains("SECRET"))
                let seen = try topic.decode(result.records.first?.value, version)
                #expect(try removing(names, from: seen) == removing(names, from: topic.decode(value, version)))
                // Encoding validates.
                _ = try (format == .json ? topic.image.parse(versions[1]) : schema).payload(of: seen)
                return try result.records.first?.value
            }
            #expect(results[0] == results[1])
        }
    }

    @Test(
        "damaged records are withheld or stay readable, and never trap", arguments: SchemaFormat.allCases,
        UInt64(1)...7)
    func damaged(format: SchemaFormat, seed: UInt64) throws {
        var (entropy, count) = (Entropy(seed: seed), 0)
        let shape = Shape.record(depth: 3, renames: false, &count, &entropy)
        let topic = Topic()
        let version = topic.register(format, shape.schema(format, isNew: false))
        let mask = (shape.fields.filter(\.isMasked).map { $0.name(isNew: false) } + ["k1"]).joined(separator: ",")
        var maker = ValueMaker(format: format, isNew: false, visible: entropy.split(), secret: entropy.split())
        let records = try (0..<40).map { _ in
            var bytes = try topic.encode(maker.value(of: shape).text, version).array
            bytes[4 + entropy.index(below: bytes.count - 4)] ^= 1 << entropy.index(below: 8)
            return Record(key: SharedBytes(bytes), value: SharedBytes(bytes))
        }
        let result = topic.mask([Batch(of: records)], mask)
        #expect(result.recordCount + result.withheldCount == records.count)
        for value in try result.records.compactMap(\.value) {
            // Damage can repeat a name, which the masked JSON then does too.
            _ = try format == .json ? JSONValue(record: value.slice(5..<value.count)) : topic.decode(value, version)
        }
        let reader = SubjectReader(.key, in: topic.scope, registry: topic.image)
        #expect(records.allSatisfy { reader.read($0).subjects.first == $0.key })
    }
}
