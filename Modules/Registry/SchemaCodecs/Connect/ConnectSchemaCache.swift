// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text

/// The schemas that records carry in themselves, by their text. The cache starts anew when it is full.
///
/// Every record of a table repeats some kilobytes of schema, so the usual record costs one comparison of bytes.
package struct ConnectSchemaCache: Sendable {
    private struct Entry: Sendable {
        let text: SharedBytes
        let schema: ConnectSchema
    }

    /// Room for the two rows of a table with PostgreSQL's 1,600 columns. A record with more counts as plain JSON.
    package static let textByteCountMax = 1 << 20
    package static let byteCountMax = 8 << 20
    /// A key and a value, before and after a change of their table.
    private static let recentCountMax = 4
    private static let schemaName = SharedBytes(#""schema""#)
    private static let payloadName = SharedBytes(#""payload""#)

    private var entries: [SharedBytes: Entry] = [:]
    private var recent: [Entry] = []
    /// An estimate of the memory in use.
    package private(set) var byteCount = 0

    package init() {}

    /// Nil unless `content` is an object with exactly a valid `schema` and a `payload`, in either order.
    package mutating func split(_ content: SharedBytes) -> (schema: ConnectSchema, payload: Range<Int>)? {
        var cursor = JSONCursor(content)
        var schema: ConnectSchema?
        var payload: Range<Int>?
        guard cursor.take("{") else { return nil }
        repeat {
            if schema == nil, cursor.take(exactly: Self.schemaName) {
                guard cursor.take(":"), let found = readSchema(&cursor, in: content) else { return nil }
                schema = found
            } else {
                guard payload == nil, cursor.take(exactly: Self.payloadName), cursor.take(":"),
                    let found = cursor.skipValue()
                else { return nil }
                payload = found
            }
        } while cursor.take(",")
        guard let schema, let payload, cursor.take("}"), cursor.isAtEnd else { return nil }
        return (schema, payload)
    }

    private mutating func readSchema(_ cursor: inout JSONCursor, in content: SharedBytes) -> ConnectSchema? {
        for entry in recent where cursor.take(exactly: entry.text) { return entry.schema }
        guard let place = cursor.skipValue(), place.count <= Self.textByteCountMax,
            content[place.lowerBound] == UInt8(ascii: "{"),
            let entry = entry(for: content.slice(from: place.lowerBound, count: place.count))
        else { return nil }
        recent = [entry] + recent.prefix(Self.recentCountMax - 1)
        return entry.schema
    }

    private mutating func entry(for text: SharedBytes) -> Entry? {
        if let known = entries[text] { return known }
        let budget = WorkBudget(WorkLimits(stepCountMax: .max, byteCountMax: Self.byteCountMax))
        guard let document = try? JSONValue(parsing: text, budget: budget), let schema = ConnectSchema(document)
        else { return nil }
        if byteCount + budget.byteCount > Self.byteCountMax { self = ConnectSchemaCache() }
        // The text shares the memory of its whole batch.
        let entry = Entry(text: text.copied, schema: schema)
        entries[entry.text] = entry
        byteCount += budget.byteCount
        return entry
    }
}
