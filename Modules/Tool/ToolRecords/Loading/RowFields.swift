// SPDX-License-Identifier: Apache-2.0

import MyelinClient
package import Primitives
import Text

/// The fields of a row that give its record a key and a timestamp.
package struct RowFields: Sendable {
    /// The key of several fields is a JSON object.
    package var keys: [String] = []
    /// Whether a key that is a string keeps its quotes, as the encoder of a key schema needs it.
    package var isKeyJSON = false
    package var timestamp: String?
    /// The topic's retention deletes older records.
    package var oldestRetained: Timestamp?

    package init() {}

    package var isEmpty: Bool { keys.isEmpty && timestamp == nil }

    /// - Parameter row: Valid JSON.
    /// - Throws: A sentence that lacks the row as its subject.
    func fill(_ record: inout ProducerRecord, from row: SharedBytes) throws(Failure) {
        var parts: [SharedBytes] = []
        for name in keys {
            guard let value = Self.value(of: name, in: row, isJSON: isKeyJSON || keys.count > 1) else {
                throw Failure("has no value for the key field '\(name)'")
            }
            if keys.count > 1 {
                parts.append(SharedBytes((parts.isEmpty ? "{" : ",") + JSONValue.string(name).text + ":"))
            }
            parts.append(value)
        }
        if !keys.isEmpty { record.key = keys.count > 1 ? SharedBytes(joining: parts + [SharedBytes("}")]) : parts[0] }
        if let timestamp {
            let text = Self.value(of: timestamp, in: row, isJSON: false).map { $0.text(in: 0..<$0.count) }
            guard let time = text.flatMap(Self.time), time.rawValue >= 0 else {
                throw Failure(
                    "has \(text.map { "'\($0.prefix(40))'" } ?? "no value") in the timestamp field '\(timestamp)'",
                    advice: ["It takes an ISO 8601 time after 1970, or the seconds or milliseconds since then."])
            }
            record.timestamp = time
        }
    }

    /// - Throws: A sentence that lacks the row as its subject.
    func checkIsRetained(_ time: Timestamp?) throws(Failure) {
        guard let time, let oldestRetained, time < oldestRetained else { return }
        throw Failure(
            "is from \(TimeText.format(time)), so the topic's retention would delete it at once",
            advice: ["Give the topic a longer retention.ms first, or -1 to keep its records."])
    }

    /// From 1973 to 2286, the number of digits tells seconds from milliseconds.
    private static func time(_ text: String) -> Timestamp? {
        guard let number = Int64(text) else { return TimeText.parse(text) }
        switch text.count {
        case 9...10: return Timestamp(number * 1_000)
        case 12...13: return Timestamp(number)
        default: return nil
        }
    }

    /// Of a repeated name, the last one counts, as in a table.
    private static func value(of name: String, in row: SharedBytes, isJSON: Bool) -> SharedBytes? {
        var cursor = JSONCursor(row, dialect: .lenient)
        var last: Range<Int>?
        guard cursor.take("{") else { return nil }
        while case .string(let member)? = try? cursor.readToken(), cursor.take(":"), let place = cursor.skipItem() {
            if member.text(in: row) == name { last = place }
        }
        guard let last else { return nil }
        var value = JSONCursor(row, at: last.lowerBound, dialect: .lenient)
        switch try? value.readToken() {
        case .null?: return nil
        case .string(let string)? where !isJSON: return SharedBytes(string.text(in: row))
        default: return row.slice(last)
        }
    }
}
