// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch
package import RecordPrivacy
package import SchemaRegistry
package import Text

/// The key, the value and the headers of a record, as a person may read them.
package struct RecordTexts: Sendable {
    package struct Part: Equatable, Sendable {
        /// In the JSON encoding of its format.
        package let encoded: String
        /// As a table shows it; nil if that is the same.
        package fileprivate(set) var plain: String?
        /// Whether `plain` is only the payload of Connect's JSON.
        package fileprivate(set) var isPayload = false
        /// Whether `encoded` stands for bytes that are not text.
        package fileprivate(set) var isBinary = false

        fileprivate static let hidden = Part(encoded: RecordTexts.placeholder)
    }

    package struct Header: Sendable {
        package let name: String
        package let value: String?
        package let isNameBinary, isValueBinary: Bool
    }

    fileprivate static let placeholder = maskedValue.stringValue ?? ""

    package private(set) var key: Part?
    package private(set) var value: Part?
    package private(set) var headers: [Header] = []
    /// How the value is stored: `avro`, `protobuf` or `json` with a registered schema, or else `text` or `binary`.
    package private(set) var format: String?
    /// Nil unless the value names the schema that has decoded it by an ID.
    package private(set) var schemaID: Int32?
    /// Why the value was not decoded.
    package private(set) var failure: DecodingFailure?

    /// The texts are incomplete if the budget runs out, but never have a masked value.
    ///
    /// - Parameter view: Nil for a record without masks.
    package init(_ record: Record, _ schemas: RecordSchemas, through view: MaskedView?, _ budget: WorkBudget) {
        let remainder = view?.remainder(of: record, budget)
        let shown = remainder?.record ?? record
        let reading = schemas.read(.value, of: shown, budget)
        format = shown.value.map { Self.format(of: $0, reading, budget) }
        if case .failed(let failure) = reading { self.failure = failure }
        if case .decoded = reading,
            case .id(let id) = RecordSchemas.tag(of: .value, shown.value, headers: shown.headers)
        {
            schemaID = id.rawValue
        }
        guard let view else {
            value = record.value.map { Self.part($0, reading, budget) }
            let keyReading = schemas.read(.key, of: record, budget)
            key = record.key.map { Self.part($0, keyReading, budget) }
            if case .decoded = keyReading { unquoteKey(budget) }
            take(record.headers, budget) { ByteText.shown($1.array) }
            return
        }
        value = record.value.map { _ in .hidden }
        key = record.key.map { _ in .hidden }
        guard let remainder else {
            failure = view.hasUnknownColumn ? .unknownColumn : failure ?? .withheld
            return
        }
        value = ShownPart(.value, of: remainder, reading, view, budget).flatMap { Self.part($0, budget) } ?? value
        if let stored = record.key { key = maskedKey(stored, of: remainder, schemas, view, budget) }
        unquoteKey(budget)
        take(shown.headers, budget) { name, bytes in
            // The brokers empty a header to hide it, and a mask finds no fields in binary bytes.
            guard !bytes.isEmpty, ByteText.isText(bytes.array) else { return Self.placeholder }
            return view.marked(header: name, bytes, budget).stringValue ?? Self.placeholder
        }
    }

    private func maskedKey(
        _ stored: SharedBytes, of remainder: MaskedView.Remainder, _ schemas: RecordSchemas, _ view: MaskedView,
        _ budget: WorkBudget
    ) -> Part {
        let hiddenJSON = Part(encoded: maskedValue.text)
        guard let bytes = remainder.record.key else {
            return value != nil && JSONValue(whole: stored, budget) != nil ? hiddenJSON : .hidden
        }
        let reading = schemas.read(.key, of: remainder.record, budget)
        guard let shown = ShownPart(.key, of: remainder, reading, view, budget) else { return .hidden }
        // The brokers show a text that the value repeats, but this person may be unable to read the value.
        let showsText = value != nil && value != .hidden
        if let part = Self.part(shown, budget) {
            return showsText || part.encoded.utf8.first != 0x22 ? part : hiddenJSON
        }
        guard case .plain = reading, showsText, budget.refusal == nil, !bytes.isEmpty, ByteText.isText(bytes.array)
        else { return .hidden }
        return Part(encoded: String(decoding: bytes.array, as: UTF8.self))
    }

    /// A schema or a mask puts a key that is a text in quotation marks.
    private mutating func unquoteKey(_ budget: WorkBudget) {
        guard let shown = key?.plain ?? key?.encoded, shown.utf8.first == 0x22,
            let text = (try? JSONValue(parsing: shown, budget: budget))?.stringValue
        else { return }
        key?.plain = text
    }

    private mutating func take(
        _ all: [RecordHeader], _ budget: WorkBudget, text: (_ name: SharedBytes, _ value: SharedBytes) -> String
    ) {
        // A byte that is no text takes four characters.
        for header in all where budget.spend(text: 5 * (header.key.count + (header.value?.count ?? 0))) {
            headers.append(
                Header(
                    name: ByteText.shown(header.key.array), value: header.value.map { text(header.key, $0) },
                    isNameBinary: !ByteText.isText(header.key.array),
                    isValueBinary: header.value.map { !ByteText.isText($0.array) } ?? false))
        }
    }

    private static func part(_ bytes: SharedBytes, _ reading: RecordSchemas.Reading, _ budget: WorkBudget) -> Part {
        budget.releasing { part(ShownPart(bytes, reading, budget), budget) } ?? Part(encoded: "")
    }

    private static func part(_ shown: ShownPart, _ budget: WorkBudget) -> Part? {
        guard let (encoded, isBinary) = text(of: shown.encoded, budget) else { return nil }
        let plain = shown.plain.flatMap { text(of: $0, budget)?.text }
        return Part(
            encoded: encoded, plain: plain == encoded ? nil : plain, isPayload: shown.isPayload, isBinary: isBinary)
    }

    private static func text(of form: ShownPart.Form, _ budget: WorkBudget) -> (text: String, isBinary: Bool)? {
        guard case .text(let stored) = form else {
            return form.document(budget)?.text(within: budget).map { ($0, false) }
        }
        guard budget.spend(text: 2 * stored.count) else { return nil }
        let bytes = stored.array
        if ByteText.isText(bytes) { return (String(decoding: bytes, as: UTF8.self), false) }
        return budget.spend(steps: bytes.count / 4, bytes: 8 * bytes.count) ? (ByteText.escaped(bytes), true) : nil
    }

    private static func format(of bytes: SharedBytes, _ reading: RecordSchemas.Reading, _ budget: WorkBudget) -> String
    {
        if case .decoded(let decoded) = reading, decoded.connectSchema == nil {
            return decoded.format.rawValue.lowercased()
        }
        budget.spend(steps: bytes.count / 16)
        return ByteText.isText(bytes.array) ? "text" : "binary"
    }
}
