// SPDX-License-Identifier: Apache-2.0

package import Primitives
import SchemaRegistry
import Text

/// The types of the fields that a topic's records have. The columns of a further file start from these.
package struct KnownTypes: Sendable {
    /// How many of the latest records are asked. It is one page of the portal.
    package static let recordCount = 500
    private static let fieldCountMax = 10_000

    private(set) var kinds: [String: ColumnPlan.Kind] = [:]
    /// The fields with a number that no id or code would be.
    private(set) var quantities: Set<String> = []

    package init() {}

    /// The field of this name, or else the only one whose name differs just in case.
    func field(for column: String) -> String? {
        guard kinds[column] == nil else { return column }
        let similar = kinds.keys.filter { $0.lowercased() == column.lowercased() }
        return similar.count == 1 ? similar[0] : nil
    }

    /// A value counts only if it is a JSON object. As in a table, values of different kinds make a field text.
    package mutating func add(_ value: SharedBytes) {
        guard case .object(let members)? = try? JSONValue(record: value) else { return }
        for member in members where kinds.count < Self.fieldCountMax {
            let kind: ColumnPlan.Kind
            switch member.value {
            case .null, RecordSchemas.Decoded.maskedValue: continue
            case .string(let text):
                // A file whose column had only "n/a" has stored that word, which tells nothing about later cells.
                switch CellWord(0..<text.utf8.count, in: SharedBytes(text)) {
                case .missing?, .placeholder?: continue
                default: kind = .text
                }
            case .boolean: kind = .boolean
            case .array, .object: kind = .json
            case .number(let text):
                kind = .number
                if Int64(text) ?? -1 < 0 { quantities.insert(member.name) }
            }
            kinds[member.name] = kinds[member.name, default: kind] == kind ? kind : .text
        }
    }
}
