// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// Reads all of a record, unmasked, for a privacy request.
struct RecordWords {
    /// What stands around a name in text without a structure, such as a line of CSV or of a log.
    private static let separators = Set(" \t\r\n,;|=&\"'()<>[]{}".utf8)
    /// What joins a name to a prefix, as in `customer:4711`. A name may contain these too.
    private static let joints = Set(":/".utf8)

    let schemas: RecordSchemas
    let budget: WorkBudget

    /// All that could name a person: each key, header, field and word.
    ///
    /// - Parameter keys: Gives the spellings of a key or a header that an erasure by it would match.
    /// - Returns: Incomplete if the value is binary or the key names a schema, and none decodes it.
    func all(of record: Record, keys: SubjectReader) -> (candidates: [SharedBytes], isComplete: Bool) {
        var words: [SharedBytes] = []
        @discardableResult func add(_ bytes: SharedBytes?, decoded: JSONValue? = nil) -> Bool {
            guard let bytes else { return true }
            words.append(bytes)
            if let value = decoded ?? JSONValue(document: bytes, budget) {
                collect(value, into: &words)
                return true
            }
            let text = bytes.array
            guard budget.spend(text: 4 * text.count), ByteText.isText(text) else { return false }
            split(text, into: &words)
            return true
        }
        for header in record.headers {
            add(header.value)
            words += keys.read(Record(timestamp: record.timestamp, key: header.value, value: nil)).subjects
        }
        let key = keys.read(record)
        words += key.subjects
        add(record.key, decoded: schemas.decoded(.key, of: record, budget)?.value)
        let isValueRead = add(record.value, decoded: schemas.decoded(.value, of: record, budget)?.value)
        return (words, isValueRead && (key.gap == nil || key.gap == .ambiguous))
    }

    /// Does not recurse, because documents inside strings can nest deeper than the parser lets one document.
    private func collect(_ document: JSONValue, into words: inout [SharedBytes]) {
        var pending = [document]
        while let value = pending.popLast(), budget.spend() {
            switch value {
            case .null, .boolean: break
            case .number(let text): words.append(SharedBytes(text))
            case .string(let text):
                let bytes = SharedBytes(text)
                words.append(bytes)
                if let nested = JSONValue(document: bytes, budget) {
                    pending.append(nested)
                } else if budget.spend(text: 4 * bytes.count) {
                    split(bytes.array, into: &words)
                }
            case .array(let elements): pending += elements
            case .object(let members):
                // A map may have people as its keys.
                for member in members { pending += [.string(member.name), member.value] }
            }
        }
    }

    /// Adds the words of a text and their parts. The caller has added the whole.
    private func split(_ text: [UInt8], into words: inout [SharedBytes]) {
        for word in text.split(whereSeparator: Self.separators.contains) {
            if word.count < text.count { words.append(SharedBytes(Array(word))) }
            guard word.contains(where: Self.joints.contains) else { continue }
            words += word.split(whereSeparator: Self.joints.contains).map { SharedBytes(Array($0)) }
        }
    }

    /// The record for an export. What cannot be decoded is there as text or in Base64, so nothing is left out.
    func document(of record: Record) -> JSONValue {
        func shown(_ bytes: SharedBytes?, _ decoded: RecordSchemas.Decoded?) -> (value: JSONValue, format: JSONValue) {
            guard let bytes else { return (.null, .null) }
            if let decoded { return (decoded.value, .string(decoded.format.rawValue.lowercased())) }
            // The export is strict JSON, so what only the lenient dialect reads is there as text.
            if let json = JSONValue(document: bytes, budget), json == json.standardized { return (json, "json") }
            let all = bytes.array
            return ByteText.isText(all)
                ? (.string(String(decoding: all, as: UTF8.self)), "text") : (.string(Base64.encode(all)), "base64")
        }
        let key = shown(record.key, schemas.decoded(.key, of: record, budget))
        let value = shown(record.value, schemas.decoded(.value, of: record, budget))
        let headers = record.headers.map { header -> JSONValue in
            let (value, format) = shown(header.value, nil)
            return [
                "name": .string(String(decoding: header.key.array, as: UTF8.self)), "value": value, "format": format,
            ]
        }
        let members: KeyValuePairs<String, JSONValue?> = [
            "timestamp": .number("\(record.timestamp.rawValue)"), "key": key.value, "keyFormat": key.format,
            "value": value.value, "valueFormat": value.format, "headers": .array(headers),
            "row": row(of: record, stored: value.value),
        ]
        return .object(members.compactMap { name, value in value.map { JSONMember(name, $0) } })
    }

    /// The row of a change event, with dates and decimals as people write them.
    private func row(of record: Record, stored: JSONValue) -> JSONValue? {
        guard let event = ChangeEvent(stored["payload"] ?? stored) else { return nil }
        guard case .decoded(let decoded) = schemas.read(.value, of: record, budget) else { return event.row }
        return ChangeEvent(decoded.readable(budget))?.row
    }
}
