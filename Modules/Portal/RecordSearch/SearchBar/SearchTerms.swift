// SPDX-License-Identifier: Apache-2.0

internal import Text

/// The filters of a search as texts, under the names of the API's parameters.
///
/// - SeeAlso: docs/reference/topics.md
package struct SearchTerms: Equatable, Sendable {
    package enum Name: String, CaseIterable, Sendable {
        case field, key, header, contains, partition, offset, from, to, order
    }

    private var texts: [Name: String]

    package init(_ texts: [Name: String] = [:]) { self.texts = texts }

    package subscript(name: Name) -> String? {
        get { texts[name] }
        set { texts[name] = newValue }
    }

    /// The comparisons of `field` that can be removed one by one. With an `or`, that is only the whole condition.
    package var comparisons: [String] {
        guard let field = self[.field] else { return [] }
        let alternatives = FieldCondition.alternatives(of: field)
        return alternatives.count == 1 ? alternatives[0].map(String.init) : [field]
    }

    /// Comparisons narrow the present ones. Any other filter replaces the present one of its name.
    package func adding(_ new: SearchTerms) -> SearchTerms {
        var sum = self
        if new[.from] != nil || new[.offset] != nil {
            // A search reads on from a new beginning, whatever its order was.
            sum[.order] = nil
        }
        if new[.from] != nil, new[.order] != nil {
            // A period such as `last 15m` ends now.
            sum[.to] = nil
        }
        sum.texts.merge(new.texts) { _, new in new }
        if let present = self[.field], let added = new[.field] { sum[.field] = Self.both(present, added) }
        return sum
    }

    package func removing(_ names: Name...) -> SearchTerms { SearchTerms(texts.filter { !names.contains($0.key) }) }

    package func removing(comparison: String) -> SearchTerms {
        var rest = self
        let others = comparisons.filter { $0 != comparison }
        rest[.field] = others.isEmpty ? nil : others.joined(separator: " and ")
        return rest
    }

    /// Conditions have no parentheses, so each alternative of one is joined with each of the other.
    private static func both(_ one: String, _ other: String) -> String {
        guard one != other else { return one }
        let (firsts, seconds) = (FieldCondition.alternatives(of: one), FieldCondition.alternatives(of: other))
        // The result would be too long for any search, and the search says so.
        guard firsts.count * seconds.count <= 250 else { return "\(one) and \(other)" }
        return firsts.flatMap { first in
            seconds.map { second in
                // After `and`, a name without an operator would be read as a part of the value before it.
                let added = second.filter { !first.contains($0) }
                    .map { FieldComparison.hasOperator($0) ? String($0) : "\($0) != null" }
                return (first.map(String.init) + added).joined(separator: " and ")
            }
        }.joined(separator: " or ")
    }

    /// A text as the filter `key` takes it: as JSON if it has spaces at its ends, which an address would lose.
    package static func exact(_ text: String) -> String {
        let isPlain = !text.isEmpty && text[...].trimmed == text && !text.utf8.contains { $0 < 0x20 }
        return isPlain ? text : JSONValue.string(text).text
    }
}
