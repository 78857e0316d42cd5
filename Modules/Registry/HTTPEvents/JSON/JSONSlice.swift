// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// One valid JSON value as it was sent, without the space around it.
struct JSONSlice {
    let bytes: SharedBytes

    var isObject: Bool { bytes[0] == UInt8(ascii: "{") }
    var isNull: Bool { bytes[0] == UInt8(ascii: "n") }

    /// - Throws: Also for a repeated name or an unpaired surrogate, which the syntax permits.
    func tree(_ budget: WorkBudget) throws(EventRefusal) -> JSONValue {
        if let content = literalContent { return .string(content.text(in: 0..<content.count)) }
        do {
            return try JSONValue(parsing: bytes.array, budget: budget)
        } catch {
            throw .malformed(error.message)
        }
    }

    /// Visits the members in their order. A value that is not an object has none.
    func forEachMember(_ budget: WorkBudget, _ visit: (_ name: SharedBytes, JSONSlice) throws(EventRefusal) -> Void)
        throws(EventRefusal)
    {
        try budget.pay(steps: 1 + bytes.count / 16)
        var cursor = JSONCursor(bytes)
        guard cursor.take("{"), !cursor.take("}") else { return }
        repeat {
            let name = try cursor.readValue()
            _ = cursor.take(":")
            try visit(name.content(budget), cursor.readValue())
        } while cursor.take(",")
    }

    /// The UTF-8 of a string.
    private func content(_ budget: WorkBudget) throws(EventRefusal) -> SharedBytes {
        if let content = literalContent { return content }
        return SharedBytes(try tree(budget).stringValue ?? "")
    }

    /// The bytes between the quotes of a string that has no escape; nil for any other value.
    private var literalContent: SharedBytes? {
        guard bytes[0] == UInt8(ascii: "\"") else { return nil }
        for index in 1..<bytes.count where bytes[index] == UInt8(ascii: "\\") { return nil }
        return bytes.slice(from: 1, count: bytes.count - 2)
    }
}
