// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// A key or a value in the forms that people see. A condition that holds for either form finds the record.
struct ShownPart {
    enum Form {
        case text(SharedBytes)
        case document(JSONValue)
        /// Text with blanks for its masked fields. Most searches can do without the document, which has `•••` there.
        case blanked(SharedBytes, marked: () -> JSONValue?)

        /// The text, if it is at hand.
        var bytes: SharedBytes? {
            switch self {
            case .text(let bytes), .blanked(let bytes, _): bytes
            case .document: nil
            }
        }

        func text(_ budget: WorkBudget) -> SharedBytes {
            switch self {
            case .text(let bytes), .blanked(let bytes, _): bytes
            case .document(let value): SharedBytes(value.text(within: budget) ?? "")
            }
        }

        func document(_ budget: WorkBudget) -> JSONValue? {
            switch self {
            case .text(let bytes): JSONValue(document: bytes, budget)
            case .document(let value): value
            case .blanked(_, let marked): marked()
            }
        }
    }

    let encoded: Form
    /// Nil if it is the same.
    var plain: Form?
    /// Whether `plain` is only the payload of Connect's JSON.
    var isPayload = false

    func hasText(_ budget: WorkBudget, where holds: (SharedBytes) -> Bool) -> Bool {
        budget.releasing { holds(encoded.text(budget)) } || plain.map { holds($0.text(budget)) } ?? false
    }
}

extension JSONValue {
    /// Nil unless the bytes are a JSON object, array or string, and the budget covers its tree.
    init?(document bytes: SharedBytes, _ budget: WorkBudget? = nil) {
        guard let start = (0..<bytes.count).first(where: { (0x21..<0x7f).contains(bytes[$0]) }),
            "{[\"".utf8.contains(bytes[start]), let value = JSONValue(whole: bytes, budget)
        else { return nil }
        self = value
    }

    /// The same for any JSON value.
    init?(whole bytes: SharedBytes, _ budget: WorkBudget?) {
        guard budget?.spend(text: bytes.count) != false, let value = try? JSONValue(record: bytes, budget: budget)
        else {
            return nil
        }
        self = value
    }

    /// Without a schema, the brokers write null for a string or number outside of any field.
    var markingBareNulls: JSONValue {
        switch self {
        case .null: maskedValue
        case .array(let elements): .array(elements.map(\.markingBareNulls))
        default: self
        }
    }

    /// Whether it is a string, a number or a list of numbers.
    var isBareKey: Bool {
        switch self {
        case .string, .number: true
        case .array(let elements): elements.allSatisfy { if case .number = $0 { true } else { false } }
        case .null, .boolean, .object: false
        }
    }
}
