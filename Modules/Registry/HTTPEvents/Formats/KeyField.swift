// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// The field that `?key=` names, and the way in which its value becomes a record's key.
struct KeyField {
    /// Names with dots between them.
    let path: String
    private let pathBytes: SharedBytes
    private let schema: EventSchema?

    init(_ path: String, schema: EventSchema?) {
        self.path = path
        pathBytes = SharedBytes(path)
        self.schema = schema
    }

    /// - Parameter start: How many bytes of the path have led to `object`.
    func value(in object: JSONSlice, from start: Int = 0, _ budget: WorkBudget) throws(EventRefusal) -> JSONValue? {
        // A name can have dots of its own, so the longest name that begins the path wins.
        var found: (value: JSONSlice, end: Int)?
        let rest = pathBytes.slice(start..<pathBytes.count)
        try object.forEachMember(towards: rest, budget) { name, value throws(EventRefusal) in
            let end = start + name.count
            guard end == pathBytes.count || end < pathBytes.count && pathBytes[end] == UInt8(ascii: "."),
                pathBytes.slice(start..<end) == name
            else { return }
            guard end != found?.end else {
                throw .malformed("The field '\(path)' is the key, but the record has it twice.", field: path)
            }
            if end > found?.end ?? -1 { found = (value, end) }
        }
        guard let found else { return nil }
        guard found.end == pathBytes.count else { return try value(in: found.value, from: found.end + 1, budget) }
        return try found.value.tree(budget)
    }

    func key(from value: JSONValue?, _ budget: WorkBudget) throws(EventRefusal) -> SharedBytes {
        guard let value, value != .null else {
            throw .invalid("The field '\(path)' is the key, but it is missing or null.", field: path)
        }
        // Equal objects must make equal keys, in whichever order their members were sent.
        let sorted = value.withSortedMembers
        guard let schema else { return SharedBytes(value.stringValue ?? sorted.text) }
        do {
            return try schema.encoded(sorted, budget)
        } catch {
            // Many key schemas are a record with this one field, or a string although the field is a number.
            let name = String(path.split(separator: ".").last ?? "")
            if let key = try? schema.encoded([name: sorted], budget) { return key }
            if case .number(let text) = value, let key = try? schema.encoded(.string(text), budget) { return key }
            throw .invalid(error.message, field: path)
        }
    }
}
