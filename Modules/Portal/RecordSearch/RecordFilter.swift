// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
internal import SchemaRegistry
package import Text

/// Why a condition cannot find what its author meant.
package struct ConditionFlaw: Error, Equatable, Sendable {
    /// The name of the condition in the API.
    package let condition: String
    /// Goes on from that name, as in "has no value after '>'".
    package let message: String
    /// False if the condition may be right, and merely ahead of its records.
    package let isCertain: Bool

    init(_ message: String, of condition: String = "field", isCertain: Bool = true) {
        (self.condition, self.message, self.isCertain) = (condition, message, isCertain)
    }
}

/// What a search looks for. A record matches if it has all of it.
///
/// - SeeAlso: docs/reference/topics.md
package struct RecordFilter: Sendable {
    /// Reads a time such as `yesterday` or `2h`. For a day it gives the start or the end.
    package typealias TimeReader = (_ text: String, _ isEnd: Bool) -> Timestamp?

    let key: KeyCondition?
    let text: Needle?
    private let header: HeaderCondition?
    let field: FieldCondition?
    private let isTextComparison: Bool
    /// Set if a condition is not understood. No record matches then.
    package let flaw: ConditionFlaw?
    /// Whether a condition has a `•`, which would match what stands in place of a masked value.
    package let hasBullet: Bool

    /// - Parameters:
    ///   - key: The whole key.
    ///   - text: A part of the key, of the value or of a header's value.
    ///   - header: `name` or `name=value`.
    ///   - field: `customer.city`, `customer.city=Rome` or `cents > 2500 and store != Frome`.
    package init(
        key: String? = nil, text: String? = nil, header: String? = nil, field: String? = nil,
        time: TimeReader = { _, _ in nil }
    ) {
        self.key = key.map(KeyCondition.init)
        self.text = text.map(Needle.init)
        self.header = header.map(HeaderCondition.init)
        var (condition, flaw) = (FieldCondition?.none, self.header?.flaw)
        do throws(ConditionFlaw) {
            if let field { condition = try FieldCondition(field, time: time) }
        } catch {
            flaw = error
        }
        (self.field, self.flaw) = (condition, flaw)
        isTextComparison = text.flatMap { try? FieldCondition($0, time: time) }?.comparesFigures ?? false
        hasBullet = [key, text, header, field].contains { $0?.unicodeScalars.contains("•") == true }
    }

    /// Whether every record matches.
    package var isEmpty: Bool { key == nil && text == nil && header == nil && field == nil && flaw == nil }

    package var readsValues: Bool { text != nil || field != nil }

    /// The fields that the conditions name, as they were typed.
    package var fieldNames: [String] { field?.comparisons.map(\.name) ?? [] }

    /// What the records of a scan have shown to be wrong with the conditions.
    package func flaw(after findings: FieldFindings, hasHits: Bool) -> ConditionFlaw? {
        let flaws = field?.comparisons.enumerated().compactMap { $1.flaw(after: findings[$0]) } ?? []
        // Programs ask for `name` and `name=value` whatever the records hold, and expect an answer.
        if field?.comparisons.map(\.isPlain) == [true], findings[0] != .masked, let flaw = flaws.first {
            return ConditionFlaw(flaw.message, isCertain: false)
        }
        guard flaws.isEmpty, isTextComparison, !hasHits else { return flaws.first(where: \.isCertain) ?? flaws.first }
        let message = "looks for this very text. A comparison belongs into 'field', and has no quotation marks"
        return ConditionFlaw(message, of: "contains", isCertain: false)
    }

    /// Whether the key alone rules the record out, without being decoded.
    func rejectsKey(of record: Record, _ budget: WorkBudget) -> Bool {
        guard key != nil, let bytes = record.key, RecordSchemas.isPlain(key: bytes, headers: record.headers) else {
            return false
        }
        return budget.releasing { key?.matches(bytes, budget) == false }
    }

    /// - Parameter read: Gives the key or the value. It is called only for a part that decides, because it may have to
    ///   decode it.
    func matches(
        headers: some Sequence<RecordHeader>, _ findings: inout FieldFindings, _ budget: WorkBudget,
        read: (RecordPart) -> ShownPart?
    ) -> Bool {
        guard flaw == nil, header?.matches(headers, budget) ?? true else { return false }
        if let key, read(.key)?.hasText(budget, where: { key.matches($0, budget) }) != true { return false }
        guard readsValues else { return true }
        let value = read(.value)
        if let field, !budget.releasing({ field.matches(value, &findings, budget) }) { return false }
        guard let text else { return true }
        func has(_ bytes: SharedBytes) -> Bool { text.occurs(in: bytes, budget) }
        return value?.hasText(budget, where: has) == true || read(.key)?.hasText(budget, where: has) == true
            || headers.contains { $0.value.map(has) == true }
    }

    /// Whether a record matches as a person sees it, which is decoded and masked.
    ///
    /// - Parameter plain: The plain forms, where they differ.
    package func matches(
        key: String?, value: String?, plain: (key: String?, value: String?), headers: [RecordHeader],
        findings: inout FieldFindings, budget: WorkBudget
    ) -> Bool {
        matches(headers: headers, &findings, budget) { part in
            let (text, plain) = part == .key ? (key, plain.key) : (value, plain.value)
            return text.map { ShownPart(encoded: .text(SharedBytes($0)), plain: plain.map { .text(SharedBytes($0)) }) }
        }
    }

    package func matches(
        key: String?, value: String?, headers: [RecordHeader], budget: WorkBudget = WorkBudget(.record)
    ) -> Bool {
        var findings = FieldFindings()
        return matches(key: key, value: value, plain: (nil, nil), headers: headers, findings: &findings, budget: budget)
    }
}

struct KeyCondition: Sendable {
    /// As typed, without its quotation marks, and as a binary key, number or UUID is stored and shown.
    private let spellings: [SharedBytes]
    /// A key that is JSON matches whatever its escapes, its spaces and the order of its members.
    private let documents: [JSONValue]

    init(_ text: String) {
        let (bytes, document) = (ByteText.unescaped(text), JSONValue(document: SharedBytes(text)))
        let binary =
            [bytes] + KeyFormat.allCases.compactMap { $0.key(from: text)?.array }.filter { !ByteText.isText($0) }
        let texts = [text, document?.stringValue ?? text] + binary.map(ByteText.escaped)
        spellings = Array(Set(texts.map { SharedBytes($0) } + binary.map { SharedBytes($0) }))
        documents = [.string(text)] + (document.map { [$0.comparable] } ?? [])
    }

    func matches(_ key: SharedBytes, _ budget: WorkBudget) -> Bool {
        if spellings.contains(key) { return true }
        guard documents.count > 1 || !key.isEmpty && key[0] == UInt8(ascii: "\"") else { return false }
        return JSONValue(document: key, budget).map { documents.contains($0.comparable) } ?? false
    }
}

private struct HeaderCondition: Sendable {
    /// A name may itself contain `=` or `:`, so the text is also read with each of the first few as its end.
    private static let readingCountMax = 8

    private let readings: [(names: [[UInt8]], value: KeyCondition?)]
    let flaw: ConditionFlaw?

    init(_ text: String) {
        func names(_ name: Substring) -> [[UInt8]] {
            let bytes = ByteText.unescaped(String(name))
            return Set([Array(name.utf8), bytes, Array(ByteText.escaped(bytes).utf8)]).map { $0.map(Self.lowercased) }
        }
        let ends = text.indices.filter { "=:".contains(text[$0]) }.prefix(Self.readingCountMax)
        readings =
            [(names(text[...]), nil)]
            + ends.map { (names(text[..<$0].trimmed), KeyCondition(String(text[$0...].dropFirst().trimmed))) }
        let isComparison = text[..<(ends.first ?? text.endIndex)].contains(where: "<>!≠≤≥".contains)
        flaw = isComparison ? ConditionFlaw("takes 'name' or 'name=value', and no other comparison", of: "header") : nil
    }

    private static func lowercased(_ byte: UInt8) -> UInt8 { byte &- 0x41 < 26 ? byte | 0x20 : byte }

    func matches(_ headers: some Sequence<RecordHeader>, _ budget: WorkBudget) -> Bool {
        readings.contains { names, value in
            var values: [SharedBytes] = []
            for header in headers where budget.spend() {
                let isNamed = names.contains { name in
                    name.count == header.key.count
                        && name.indices.allSatisfy { name[$0] == Self.lowercased(header.key[$0]) }
                }
                guard isNamed else { continue }
                if value?.matches(header.value ?? .empty, budget) ?? true { return true }
                values.append(header.value ?? .empty)
            }
            // The API shows the values of a repeated name as one text.
            guard values.count > 1, budget.spend(text: 2 * values.reduce(0) { $0 + $1.count }) else { return false }
            return value?.matches(SharedBytes(Array(values.map(\.array).joined(separator: ", ".utf8))), budget) == true
        }
    }
}

extension Substring {
    /// Without the white space at its ends.
    var trimmed: Substring {
        var rest = drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return rest
    }
}
