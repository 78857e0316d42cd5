// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Which JSON a reader accepts.
package enum JSONDialect: Sendable {
    /// RFC 8259 without repeated names and unpaired surrogates, about whose meaning readers disagree (RFC 7493).
    case strict
    /// Also what common producers write into records: JavaScript cuts a string within a surrogate pair, the loggers of
    /// Go and Java repeat a name, and Python writes `NaN`, `Infinity` and `-Infinity`.
    ///
    /// An unpaired surrogate becomes U+FFFD. A tree has every occurrence of a name, so that a mask, an erasure or a
    /// search misses none, and it has the three words as numbers.
    case lenient
}

extension JSONValue {
    /// Reads a key, a value or a header in the lenient dialect. It may begin with a byte order mark.
    package init(record bytes: SharedBytes, budget: WorkBudget? = nil) throws(ParseError) {
        let hasMark = bytes.count >= 3 && bytes[0] == 0xef && bytes[1] == 0xbb && bytes[2] == 0xbf
        try self.init(parsing: hasMark ? bytes.slice(3..<bytes.count) : bytes, dialect: .lenient, budget: budget)
    }

    /// Whether it is `NaN`, `Infinity` or `-Infinity`, which `JSONNumber` cannot hold.
    package var isNonFinite: Bool {
        if case .number(let text) = self { text.utf8.last.map(JSONCursor.isDigit) == false } else { false }
    }

    /// A lenient tree as the strict dialect can write it. As in JavaScript, a repeated name keeps its first place and
    /// its last value, and a number that is not finite is null.
    package var standardized: JSONValue { withUniqueNames(keepingNonFinite: false) }

    package func withUniqueNames(keepingNonFinite: Bool = true) -> JSONValue {
        switch self {
        case .null, .boolean, .string: return self
        case .number: return keepingNonFinite || !isNonFinite ? self : .null
        case .array(let elements):
            return .array(elements.map { $0.withUniqueNames(keepingNonFinite: keepingNonFinite) })
        case .object(let members):
            // Unlike `String`, a `JSONValue` compares its bytes.
            var (unique, places) = ([JSONMember](), [JSONValue: Int]())
            for member in members {
                let value = member.value.withUniqueNames(keepingNonFinite: keepingNonFinite)
                if let place = places[.string(member.name)] {
                    unique[place].value = value
                } else {
                    places[.string(member.name)] = unique.count
                    unique.append(JSONMember(member.name, value))
                }
            }
            return .object(unique)
        }
    }
}
