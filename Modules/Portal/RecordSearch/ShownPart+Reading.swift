// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

// Searching and showing both get their keys and values here, so a search finds what a page shows.

extension ShownPart {
    /// A key or a value without masks.
    init(_ bytes: SharedBytes, _ reading: RecordSchemas.Reading, _ budget: WorkBudget) {
        guard case .decoded(let decoded) = reading else {
            let shown = if case .formatted(let text) = reading { SharedBytes(text) } else { bytes }
            self.init(encoded: .text(shown))
            return
        }
        let isConnect = decoded.connectSchema != nil
        self.init(
            encoded: isConnect ? .text(bytes) : .document(decoded.value),
            plain: isConnect || decoded.format != .json ? .document(decoded.readable(budget)) : nil,
            isPayload: isConnect)
    }

    /// A key or a value of what the brokers leave of a record. Nil if it has to be hidden whole.
    init?(
        _ part: RecordPart, of remainder: MaskedView.Remainder, _ reading: RecordSchemas.Reading, _ view: MaskedView,
        _ budget: WorkBudget
    ) {
        guard let bytes = remainder.record[part] else { return nil }
        func marked(_ value: JSONValue, _ synonyms: [String: [String]] = [:]) -> JSONValue {
            // The brokers have found that such a key gives no masked value away.
            if part == .key, !remainder.hasBlankedBareValue, value.isBareKey { return value }
            return view.marked(
                remainder.hasBlankedBareValue ? value.markingBareNulls : value, as: part, of: remainder,
                synonyms: synonyms, budget)
        }
        switch reading {
        case .failed: return nil
        case .formatted(let text): self.init(encoded: .text(SharedBytes(text)))
        case .plain: self.init(encoded: .blanked(bytes) { JSONValue(whole: bytes, budget).map { marked($0) } })
        case .decoded(let decoded):
            if let schema = decoded.connectSchema {
                let payload = view.marked(payload: decoded.value, schema, as: part, of: remainder, budget)
                self.init(
                    encoded: .blanked(bytes) {
                        JSONValue(whole: bytes, budget)?["schema"].map { ["schema": $0, "payload": payload] }
                    }, plain: .document(decoded.plain(payload, budget)), isPayload: true)
                return
            }
            // An assumed schema could show a value under the wrong name.
            guard decoded.tag != nil else { return nil }
            // A mask may name the branch of a union, so the marks come before the plain form.
            let shown = marked(decoded.completed(budget), decoded.synonyms)
            self.init(encoded: .document(decoded.encoded(shown)))
            if decoded.format == .avro, ChangeEvent(decoded.value) != nil {
                // Here the names of the branches are Debezium's, and must not pass for columns.
                plain = .document(marked(decoded.readable(budget), decoded.synonyms))
            } else if decoded.format != .json {
                plain = .document(decoded.plain(shown, budget))
            }
        }
    }
}

extension Record {
    subscript(part: RecordPart) -> SharedBytes? { part == .key ? key : value }
}
