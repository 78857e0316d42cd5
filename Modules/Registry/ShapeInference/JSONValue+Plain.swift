// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Text

extension JSONValue {
    /// Reads the lenient dialect as columns have it. The last value of a repeated name counts, and `NaN` is null,
    /// since Python writes it for a missing number. The infinities stay, so the text is in that dialect too.
    package init?(plain bytes: SharedBytes) {
        guard let tree = try? JSONValue(record: bytes, budget: WorkBudget(.record)) else { return nil }
        self = tree.withUniqueNames().withoutNaN
    }

    private var withoutNaN: JSONValue {
        switch self {
        case .number("NaN"): .null
        case .array(let elements): .array(elements.map(\.withoutNaN))
        case .object(let members): .object(members.map { JSONMember($0.name, $0.value.withoutNaN) })
        case .null, .boolean, .number, .string: self
        }
    }
}
