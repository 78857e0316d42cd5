// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Text

/// Reads the lenient dialect as columns have it.
package enum PlainJSON {
    /// The last value of a repeated name counts, and `NaN` is null, since Python writes it for a missing number. The
    /// infinities stay, so the document's text is in the lenient dialect too.
    package static func document(in bytes: SharedBytes) -> JSONValue? {
        (try? JSONValue(record: bytes, budget: WorkBudget(.record))).map { withoutNaN($0.withUniqueNames()) }
    }

    private static func withoutNaN(_ value: JSONValue) -> JSONValue {
        switch value {
        case .number("NaN"): .null
        case .array(let elements): .array(elements.map(withoutNaN))
        case .object(let members): .object(members.map { JSONMember($0.name, withoutNaN($0.value)) })
        case .null, .boolean, .number, .string: value
        }
    }
}
