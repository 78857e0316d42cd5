// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import Text

/// Finds the input records that a broker masks as structured CloudEvents.
package enum EventSearch {
    private static let versionName = Array("\"specversion\"".utf8)
    /// The lengths of a schema id, a schema's GUID and a byte order mark, by their first byte.
    private static let prefixCounts: [UInt8: Int] = [0: 5, 1: 17, 0xEF: 3]

    /// The inputs in which a row, a group or a dead letter was made from an event.
    ///
    /// - Parameter input: Gives the input of an `InputRecord.index`; nil if that need not be searched.
    package static func inputsWithEvents(in slice: DerivedSlice, input: (Int32) -> Int?) -> Set<Int> {
        var found: Set<Int> = []
        var last: InputRecord?
        for origin in [slice.records.map(\.origin), slice.groupedRecords, slice.failures.map(\.origin)].joined() {
            if let last, last.index == origin.index, last.record.offset == origin.record.offset { continue }
            last = origin
            guard let own = input(origin.index), !found.contains(own) else { continue }
            if let value = origin.record.value, namesVersion(value), mayBeEvent(value) { found.insert(own) }
        }
        return found
    }

    /// Spares nearly all other records the parser.
    private static func namesVersion(_ value: SharedBytes) -> Bool {
        let name = versionName
        var matchedCount = 0
        for index in 0..<value.count {
            let byte = value[index]
            if byte == UInt8(ascii: "\\"), isEscapedLetter(at: index, in: value) { return true }
            if byte != name[matchedCount] { matchedCount = 0 }
            if byte == name[matchedCount] { matchedCount += 1 }
            if matchedCount == name.count { return true }
        }
        return false
    }

    /// JSON can spell a lower-case letter of the name as an escape from U+0061 to U+007A.
    private static func isEscapedLetter(at index: Int, in value: SharedBytes) -> Bool {
        guard index + 5 < value.count, value[index + 1] == UInt8(ascii: "u") else { return false }
        let digits = value.slice(from: index + 2, count: 3).array
        return digits.elementsEqual("006".utf8) || digits.elementsEqual("007".utf8)
    }

    private static func mayBeEvent(_ value: SharedBytes) -> Bool {
        let text = Array(value.array.dropFirst(prefixCounts[value[0]] ?? 0))
        // DuckDB accepts more than this parser does.
        guard let document = try? JSONValue(record: SharedBytes(text)) else { return text.first == UInt8(ascii: "{") }
        // Connect's JSON has the event beside its schema.
        return EventBinding.isStructured(document) || EventBinding.isStructured(document["payload"] ?? .null)
    }
}
