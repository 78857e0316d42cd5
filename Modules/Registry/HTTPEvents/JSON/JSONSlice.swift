// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// One valid JSON value as it was sent, without the space around it.
struct JSONSlice {
    let bytes: SharedBytes
    /// False if it may have what only the lenient dialect allows. `tree` refuses such parts.
    var isStrict = true

    var isObject: Bool { bytes[0] == UInt8(ascii: "{") }
    var isNull: Bool { bytes[0] == UInt8(ascii: "n") }

    func tree(_ budget: WorkBudget) throws(EventRefusal) -> JSONValue {
        var cursor = JSONCursor(bytes)
        switch try? cursor.readToken() {
        case .string(let string) where !string.hasEscapes: return .string(string.text(in: bytes))
        case .number(let place): return .number(bytes.text(in: place))
        default:
            do { return try JSONValue(parsing: bytes, budget: budget) } catch { throw .malformed(error.message) }
        }
    }

    /// Visits the members in their order. A value that is not an object has none.
    ///
    /// - Parameter path: Lets it skip members whose name does not begin this text, since slices count references, and
    ///   stop after the member whose name is the whole text, unless that name may come again.
    func forEachMember(
        towards path: SharedBytes? = nil, _ budget: WorkBudget,
        _ visit: (_ name: SharedBytes, JSONSlice) throws(EventRefusal) -> Void
    )
        throws(EventRefusal)
    {
        try budget.pay(steps: 1 + bytes.count / 16)
        var cursor = JSONCursor(bytes)
        guard cursor.take("{") else { return }
        while let place = cursor.skipItem(), let value = cursor.skipItem() {
            if let path, !mayBegin(path, nameAt: place) { continue }
            let name = try JSONSlice(bytes: bytes.slice(place)).content(budget)
            try visit(name, JSONSlice(bytes: bytes.slice(value), isStrict: isStrict))
            if isStrict, name == path { return }
        }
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
        var cursor = JSONCursor(bytes)
        if case .string(let string)? = try? cursor.readToken(), !string.hasEscapes {
            return bytes.slice(string.content)
        }
        return SharedBytes(try tree(budget).stringValue ?? "")
    }
}
