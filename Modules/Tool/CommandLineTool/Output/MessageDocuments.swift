// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text
import WireProtocol

extension JSONValue {
    /// All fields of a message, in the order of their numbers. A name that ends with `ID` ends with `Id` here.
    ///
    /// A new or renamed property of the message changes what users get, which `DocumentFieldTests` shows.
    static func fields(of message: some Message) -> JSONValue {
        var (message, writer) = (message, DocumentWriter())
        do { try message.fields(&writer) } catch { preconditionFailure("\(type(of: message)) threw: \(error)") }
        return .object(writer.members)
    }

    static func fields(of messages: [some Message]) -> JSONValue { .array(messages.map { .fields(of: $0) }) }
}

private struct DocumentWriter: FieldVisitor {
    var members: [JSONMember] = []

    mutating func field(_: UInt32, _ name: StaticString, _ value: inout some FieldValue, since: Since) {
        add(name, Self.document(of: value))
    }

    mutating func field(_: UInt32, _ name: StaticString, _ value: inout (some FieldValue)?, since: Since) {
        add(name, value.map(Self.document) ?? .null)
    }

    mutating func field(_: UInt32, _ name: StaticString, _ values: inout [some FieldValue], since: Since) {
        add(name, .array(values.map(Self.document)))
    }

    private mutating func add(_ name: StaticString, _ value: JSONValue) {
        let name = name.description
        members.append(JSONMember(name.hasSuffix("ID") ? name.dropLast() + "d" : name, value))
    }

    private static func document<Value: FieldValue>(of value: Value) -> JSONValue {
        switch value {
        case let text as String: .string(text)
        case let flag as Bool: .boolean(flag)
        case let time as Timestamp: .time(time)
        case is any BinaryInteger, is any Number: .number("\(value)")
        case is any MessageEnum: .string("\(value)")
        case let message as any Message: .fields(of: message)
        default: preconditionFailure("a document has no form for \(Value.self)")
        }
    }
}
