// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// The JSON text of a request, however the sender's tools have saved or wrapped it.
struct JSONBody {
    /// By default, GitHub sends a webhook as a form with this one field.
    private static let formPrefix = SharedBytes("payload=")
    /// What `SavedText` allocates for a line, beside its text.
    private static let lineByteCount = 128

    private let text: SharedBytes

    init(_ content: SharedBytes, _ type: ContentType, _ budget: WorkBudget) throws(EventRefusal) {
        if type == .form, content.slice(0..<min(content.count, Self.formPrefix.count)) == Self.formPrefix {
            try budget.pay(steps: content.count, bytes: 4 * content.count)
            let field = content.slice(Self.formPrefix.count..<content.count)
            let spaced = SharedBytes(field.array.map { $0 == UInt8(ascii: "+") ? 0x20 : $0 })
            text = spaced.percentDecoded ?? spaced
        } else if content.count >= 2, content[0] >= 0xef || content[0] == 0 || content[1] == 0 {
            // The body begins with a byte order mark, or is in UTF-16.
            let bytes = content.array
            let lineCount = bytes.count { $0 == 0x0a || $0 == 0x0d }
            try budget.pay(steps: bytes.count / 4, bytes: 6 * bytes.count + Self.lineByteCount * lineCount)
            do {
                text = SharedBytes(try SavedText.decode(bytes))
            } catch {
                throw .malformed("The body is not valid UTF-8 at \(error.path).")
            }
        } else {
            text = content
        }
    }

    /// The body as exactly one value.
    func value() throws(EventRefusal) -> JSONSlice {
        var cursor = JSONCursor(text)
        let value = try cursor.readValue()
        try cursor.finish()
        return value
    }

    /// The elements of one array, or else the values that follow each other, as in JSON lines.
    func records() throws(EventRefusal) -> [JSONSlice] {
        var cursor = JSONCursor(text)
        var values: [JSONSlice] = []
        guard !cursor.isAtEnd else { throw .malformed("The body is empty. Send a JSON object.") }
        if !cursor.take("[") {
            while !cursor.isAtEnd { try Self.read(&cursor, into: &values) }
        } else if !cursor.take("]") {
            repeat { try Self.read(&cursor, into: &values) } while cursor.take(",")
            guard cursor.take("]") else { throw cursor.expected("',' or ']'") }
        }
        try cursor.finish()
        return values
    }

    private static func read(_ cursor: inout JSONCursor, into values: inout [JSONSlice]) throws(EventRefusal) {
        guard values.count < EventLimits.recordCountMax else {
            throw .tooLarge("The request has more than \(EventLimits.recordCountMax) records.")
        }
        do {
            values.append(try cursor.readValue())
        } catch {
            throw error.about(record: values.count)
        }
    }
}
