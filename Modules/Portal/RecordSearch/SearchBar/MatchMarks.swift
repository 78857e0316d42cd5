// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text

/// Tells a page which parts of a record a search has matched. It sees only what the page shows.
package struct MatchMarks: Sendable {
    /// A longer text gets no marks, because a page looks for them without a budget.
    private static let byteCountMax = 20_000

    private let comparisons: [FieldComparison]
    private let text: [Unicode.Scalar]
    package let marksKey: Bool

    package init(_ terms: SearchTerms = SearchTerms(), time: (String, Bool) -> Timestamp? = { _, _ in nil }) {
        comparisons = terms[.field].flatMap { try? FieldCondition($0, time: time) }?.comparisons ?? []
        text = terms[.contains]?.unicodeScalars.map(Self.lowercased) ?? []
        marksKey = terms[.key] != nil
    }

    /// Whether the field meets one of the comparisons.
    package func marks(_ field: RecordFields.Field) -> Bool {
        guard !comparisons.isEmpty else { return false }
        let isJSON = field.kind != .text && field.kind != .masked
        let value = (isJSON ? try? JSONValue(parsing: field.text) : nil) ?? .string(field.text)
        let document = JSONValue.object([JSONMember(field.name, value)])
        return comparisons.contains { comparison in
            let finding = comparison.finding(hasTwoForms: false, WorkBudget(.record)) { _ in document } ?? .unseen
            return finding > .unseen && comparison.holds(finding)
        }
    }

    /// A text in parts, of which every second one is the searched text, in any letter case.
    package func parts(of whole: String) -> [String] {
        guard !text.isEmpty, whole.utf8.count <= Self.byteCountMax else { return [whole] }
        let scalars = Array(whole.unicodeScalars)
        let folded = scalars.map(Self.lowercased)
        var ends = [0]
        var index = 0
        while index + text.count <= folded.count {
            let isMatch = folded[index...].starts(with: text)
            if isMatch { ends += [index, index + text.count] }
            index += isMatch ? text.count : 1
        }
        return zip(ends, ends.dropFirst() + [scalars.count]).map { String(String.UnicodeScalarView(scalars[$0..<$1])) }
    }

    private static func lowercased(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        scalar.properties.lowercaseMapping.unicodeScalars.first ?? scalar
    }
}
