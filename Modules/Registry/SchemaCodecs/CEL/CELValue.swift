// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A value of the Common Expression Language.
enum CELValue: Sendable {
    case null
    case bool(Bool)
    case int(Int64)
    case uint(UInt64)
    case double(Double)
    case string(String)
    case bytes([UInt8])
    case list([CELValue])
    indirect case map(CELMap)
    /// Nanoseconds since 1970.
    case timestamp(Int128)
    /// Nanoseconds.
    case duration(Int128)
    case type(String)
    /// A value that the client saw and the broker cannot know. Any result that depends on it is undecided.
    case unknown

    var typeName: String {
        switch self {
        case .null: "null_type"
        case .bool: "bool"
        case .int: "int"
        case .uint: "uint"
        case .double: "double"
        case .string: "string"
        case .bytes: "bytes"
        case .list: "list"
        case .map: "map"
        case .timestamp: "google.protobuf.Timestamp"
        case .duration: "google.protobuf.Duration"
        case .type: "type"
        case .unknown: "unknown"
        }
    }

    /// The steps that one pass over a text costs; 0 for all other values.
    var textCost: Int {
        switch self {
        case .string(let text): text.utf8.count / 4
        case .bytes(let bytes): bytes.count / 4
        default: 0
        }
    }

    /// The exact value of a number without a fraction, whatever its type.
    var integer: Int128? {
        switch self {
        case .int(let value): Int128(value)
        case .uint(let value): Int128(value)
        case .double(let value): value.magnitude <= 0x1p64 ? Int128(exactly: value) : nil
        default: nil
        }
    }

    /// The value itself, unless it is unknown.
    func known() throws(CELFault) -> CELValue {
        if case .unknown = self { throw .undecided }
        return self
    }
}

/// A map, an Avro record or a Protobuf message. Its keys keep their order, so that every evaluation costs the same.
struct CELMap: Sendable {
    /// Equal numbers are the same key whatever their types, and texts are compared byte by byte.
    private enum Key: Hashable {
        case bool(Bool)
        case integer(Int128)
        case string(PropertyName)

        init?(_ value: CELValue) {
            switch value {
            case .bool(let value): self = .bool(value)
            case .string(let text): self = .string(PropertyName(text))
            default:
                guard let integer = value.integer else { return nil }
                self = .integer(integer)
            }
        }
    }

    private(set) var keys: [CELValue] = []
    private var values: [Key: CELValue] = [:]
    /// The value of a field that the record's type declares and the record does not set.
    var defaultValue: (@Sendable (_ name: String) -> CELValue?)?

    /// The value that was set for `key`.
    subscript(key: CELValue) -> CELValue? { Key(key).flatMap { values[$0] } }

    /// Does nothing for a key that is not a bool, a whole number or a string.
    mutating func set(_ value: CELValue, for key: CELValue) {
        if let hashed = Key(key), values.updateValue(value, forKey: hashed) == nil { keys.append(key) }
    }
}

/// Why an expression has no value.
enum CELFault: Error, Equatable {
    /// An error by the definition of the language, such as a division by zero. The text never quotes a record's data.
    case failed(String)
    /// The result depends on an unknown value or on a feature that only clients have.
    case undecided
    case budgetExhausted

    static let overflow = CELFault.failed("a number or time is out of range")
    static let missingField = CELFault.failed("a field or key does not exist")
}

/// The steps that an evaluation may still take. A step is one operation, one element or four bytes of text.
struct CELBudget {
    var steps: Int

    mutating func spend(_ count: Int) throws(CELFault) {
        steps = count < steps ? steps - count : 0
        guard steps > 0 else { throw .budgetExhausted }
    }
}
