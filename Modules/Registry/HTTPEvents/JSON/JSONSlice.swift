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
        if JSONCursor.isDigit(bytes[0]) { return .number(bytes.text(in: 0..<bytes.count)) }
        do {
            return try JSONValue(parsing: bytes.array, budget: budget)
        } catch {
            throw .malformed(error.message)
        }
    }

    /// Visits the members in their order. A value that is not an object has none.
    ///
    /// - Parameter path: Lets it skip members whose name does not begin this text, since slices count references.
    func forEachMember(
        towards path: SharedBytes? = nil, _ budget: WorkBudget,
        _ visit: (_ name: SharedBytes, JSONSlice) throws(EventRefusal) -> Void
    )
        throws(EventRefusal)
    {
        try budget.pay(steps: 1 + bytes.count / 16)
        var cursor = JSONCursor(bytes)
        guard cursor.take("{"), !cursor.take("}") else { return }
        repeat {
            let name = try cursor.readPlace()
            _ = cursor.take(":")
            let value = try cursor.readPlace()
            if let path, !mayBegin(path, nameAt: name) { continue }
            try visit(JSONSlice(bytes: bytes.slice(name)).content(budget), JSONSlice(bytes: bytes.slice(value)))
        } while cursor.take(",")
    }

    /// Compares a name up to its first escape.
    private func mayBegin(_ path: SharedBytes, nameAt place: Range<Int>) -> Bool {
        for index in 0..<place.count - 2 {
            let byte = bytes[place.lowerBound + 1 + index]
            if byte == UInt8(ascii: "\\") { return true }
            guard index < path.count, byte == path[index] else { return false }
        }
        return true
    }

    /// The UTF-8 of a string.
    func content(_ budget: WorkBudget) throws(EventRefusal) -> SharedBytes {
        if let content = literalContent { return content }
        return SharedBytes(try tree(budget).stringValue ?? "")
    }

    /// The bytes between the quotes of a string that has no escape; nil for any other value.
    private var literalContent: SharedBytes? {
        guard bytes[0] == UInt8(ascii: "\"") else { return nil }
        var cursor = JSONCursor(bytes, at: 1)
        cursor.skipText()
        guard cursor.position == bytes.count - 1 else { return nil }
        return bytes.slice(from: 1, count: bytes.count - 2)
    }
}
