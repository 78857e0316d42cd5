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
    private let dialect: JSONDialect

    init(_ content: SharedBytes, _ type: ContentType, in dialect: JSONDialect = .strict, _ budget: WorkBudget)
        throws(EventRefusal)
    {
        self.dialect = dialect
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
        var names = JSONNames()
        do {
            let value = try readValue(&cursor, &names)
            try cursor.finish()
            return value
        } catch {
            throw refusal(for: error)
        }
    }

    /// The elements of one array, or else the values that follow each other, as in JSON lines.
    ///
    /// - Parameter failingAlone: Passes a record with a repeated name or an unpaired surrogate, so that it does not
    ///   stop the others. The caller may only build its `tree`, which refuses it.
    func records(failingAlone: Bool = false) throws(EventRefusal) -> [JSONSlice] {
        var cursor = JSONCursor(text)
        var names = JSONNames()
        var values: [JSONSlice] = []
        func readRecord() throws(EventRefusal) {
            guard values.count < EventLimits.recordCountMax else {
                throw .tooLarge("The request has more than \(EventLimits.recordCountMax) records.")
            }
            let start = cursor.position
            do {
                values.append(try readValue(&cursor, &names))
            } catch {
                (cursor, names) = (JSONCursor(text, at: start), JSONNames())
                guard failingAlone, error.isAmbiguity, let place = cursor.skipValue() else {
                    throw refusal(for: error).about(record: values.count)
                }
                values.append(JSONSlice(bytes: text.slice(place)))
            }
        }
        guard !cursor.isAtEnd else { throw .malformed("The body is empty. Send a JSON object.") }
        if !cursor.take("[") {
            while !cursor.isAtEnd { try readRecord() }
        } else if !cursor.take("]") {
            repeat { try readRecord() } while cursor.take(",")
            guard cursor.take("]") else { throw refusal(for: cursor.expected("',' or ']'")) }
        }
        do { try cursor.finish() } catch { throw refusal(for: error) }
        return values
    }

    private func readValue(_ cursor: inout JSONCursor, _ names: inout JSONNames) throws(JSONFault) -> JSONSlice {
        let start = cursor.position
        do { return JSONSlice(bytes: text.slice(try cursor.checkValue(&names))) } catch {
            guard dialect == .lenient else { throw error }
            var lenient = JSONCursor(text, at: start, dialect: .lenient)
            names = JSONNames()
            let place = try lenient.checkValue(&names)
            cursor = JSONCursor(text, at: place.upperBound)
            return JSONSlice(bytes: text.slice(place), isStrict: false)
        }
    }

    private func refusal(for fault: JSONFault) -> EventRefusal {
        let error = fault.error(in: text)
        let place = error.path.isEmpty ? "" : " at \(error.path)"
        let field: String? = if case .repeatedName(let name, depth: 1) = fault.reason { name } else { nil }
        return .malformed("The body is not valid JSON\(place). \(error.message)", field: field)
    }
}
