// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// What the records of a scan have had at the fields that a condition names. It tells a search that found nothing from
/// one that could not find anything. It is noted from masked records only.
package struct FieldFindings: Sendable {
    /// From the least to the most that was found.
    enum Finding: Comparable {
        case unseen
        /// The record had only these other fields.
        case absent(others: String)
        case null
        /// Values that the operand cannot be compared with.
        case otherKind(String)
        case masked
        case compared
        case matched
    }

    private var findings: [Finding] = []

    package init() {}

    subscript(index: Int) -> Finding { index < findings.count ? findings[index] : .unseen }

    mutating func note(_ finding: Finding, at index: Int) {
        while findings.count <= index { findings.append(.unseen) }
        findings[index] = max(findings[index], finding)
    }

    package mutating func add(_ other: FieldFindings) {
        for (index, finding) in other.findings.enumerated() { note(finding, at: index) }
    }
}

/// Comparisons that are joined by `and` and `or`, of which `and` binds more tightly.
struct FieldCondition: Sendable {
    private static let joints = [(" and ", false), ("&&", false), (" or ", true), ("||", true)]

    private(set) var comparisons: [FieldComparison] = []
    /// For each comparison, whether an `or` stands before it.
    private var beginsAlternative: [Bool] = []

    init(_ text: String, time: RecordFilter.TimeReader) throws(ConditionFlaw) {
        for clauses in Self.alternatives(of: text) {
            for (index, clause) in clauses.enumerated() {
                beginsAlternative.append(index == 0 && !comparisons.isEmpty)
                comparisons.append(try FieldComparison(clause, time: time))
            }
        }
    }

    /// The parts that `or` joins, each with the comparisons that `and` joins.
    static func alternatives(of text: String) -> [[Substring]] {
        var alternatives: [[Substring]] = []
        for (piece, isAlternative) in pieces(of: text) {
            let last = alternatives.count - 1
            // In `title = war and peace`, what follows the joint has no operator, and so belongs to the value.
            if last >= 0, !FieldComparison.hasOperator(piece) {
                let clause = alternatives[last].removeLast()
                alternatives[last].append(text[clause.startIndex..<piece.endIndex])
            } else if last < 0 || isAlternative {
                alternatives.append([piece])
            } else {
                alternatives[last].append(piece)
            }
        }
        return alternatives.map { $0.map(\.trimmed) }
    }

    /// The text between the joints that stand outside of quotation marks.
    private static func pieces(of text: String) -> [(text: Substring, isAlternative: Bool)] {
        var (pieces, start, rest, isAlternative) = ([(Substring, Bool)](), text.startIndex, text[...], false)
        while !rest.isEmpty {
            let followsWord = text[..<rest.startIndex].last.map { $0.isLetter || $0.isNumber } ?? false
            if !followsWord, let quoted = QuotedText(leading: rest) {
                rest = quoted.rest
            } else if let joint = joints.first(where: { rest.prefix($0.0.count).lowercased() == $0.0 }) {
                pieces.append((text[start..<rest.startIndex], isAlternative))
                rest = rest.dropFirst(joint.0.count)
                (start, isAlternative) = (rest.startIndex, joint.1)
            } else {
                rest = rest.dropFirst()
            }
        }
        return pieces + [(text[start...], isAlternative)]
    }

    /// Whether the text can hardly be meant as anything but a condition.
    var comparesFigures: Bool { comparisons.contains(where: \.comparesFigures) }

    /// - Parameter value: Nil for a tombstone.
    func matches(_ value: ShownPart?, _ findings: inout FieldFindings, _ budget: WorkBudget) -> Bool {
        var (plain, encoded) = (JSONValue??.none, JSONValue??.none)
        func document(isPlain: Bool) -> JSONValue? {
            if isPlain, let form = value?.plain {
                if plain == nil { plain = .some(form.document(budget)) }
                return plain ?? nil
            }
            if encoded == nil { encoded = .some(value?.encoded.document(budget)) }
            return encoded ?? nil
        }
        var (anyHolds, allHold) = (false, true)
        // Every comparison is made, so that a flaw in one is not hidden by the result of another.
        for (index, comparison) in comparisons.enumerated() {
            if beginsAlternative[index] { (anyHolds, allHold) = (anyHolds || allHold, true) }
            let finding: FieldFindings.Finding?
            if comparison.isOfTombstone {
                finding = comparison.finding(isTombstone: value == nil, budget)
            } else if let value, findings[index] < .compared || !comparison.cannotMatch(value, budget) {
                finding = comparison.finding(hasTwoForms: value.plain != nil, budget, in: document)
            } else {
                allHold = false
                continue
            }
            if let finding, finding > .unseen {
                findings.note(finding, at: index)
            } else if findings[index] <= .absent(others: "") {
                findings.note(.absent(others: Self.names(in: document(isPlain: true))), at: index)
            }
            allHold = allHold && finding.map(comparison.holds) == true
        }
        return anyHolds || allHold
    }

    private static func names(in document: JSONValue?) -> String {
        guard case .object(let members)? = document.flatMap(ChangeEvent.init)?.row ?? document else { return "" }
        let names = members.prefix(12).map { String($0.name.unicodeScalars.prefix(40)) }
        return (names + (members.count > names.count ? ["…"] : [])).joined(separator: ", ")
    }
}

/// A text in quotation marks, as JSON, SQL or a word processor writes them.
struct QuotedText {
    private static let closers: [Character: String] = ["\"": "\"", "'": "'", "“": "”", "„": "“”", "‘": "’", "`": "`"]

    /// What the marks enclose, as it was typed.
    let inner: String
    /// The same, with the escapes of JSON resolved.
    let text: String
    let rest: Substring

    static func opens(_ mark: Character) -> Bool { closers[mark] != nil }

    /// Nil unless the text begins with a mark that is closed.
    init?(leading whole: Substring) {
        guard let first = whole.first, let closers = Self.closers[first] else { return nil }
        var rest = whole.dropFirst()
        while let next = rest.first, !closers.contains(next) {
            rest = rest.dropFirst(next == "\\" && first == "\"" ? 2 : 1)
        }
        guard !rest.isEmpty else { return nil }
        (inner, self.rest) = (String(whole[..<rest.startIndex].dropFirst()), rest.dropFirst())
        text = first == "\"" ? (try? JSONValue(parsing: "\"\(inner)\""))?.stringValue ?? inner : inner
    }
}
