// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// Gives the fields of an exported row what the table has kept in `_rest`: the originals of rounded values, and the
/// members that the schema does not declare.
enum ExportedRest {
    /// - Throws: A sentence that lacks the row as its subject.
    static func restore(_ cell: JSONValue, into fields: inout [JSONMember]) throws(Failure) {
        func failure(_ cause: String) -> Failure { Failure(cause, advice: [ExportedRecord.exactCopyAdvice]) }
        guard case .object(let members)? = cell.stringValue.map({ try? JSONValue(parsing: $0) }) ?? cell else {
            throw failure("has no JSON object in '_rest'")
        }
        var row = JSONValue.object(fields)
        for member in members {
            if let restored = replacing(at: member.name[...], in: row, by: member.value) {
                row = restored
                continue
            }
            guard case .object(let cells) = row else { preconditionFailure("a row is an object") }
            // A path does not tell a dot in a name from a step. Under a former name, the original of a field looks like
            // another member. Protobuf's unknown fields have no form in JSON.
            let isClaimed = cells.contains { cell in
                cell.value != .null && (member.name + ".").hasPrefix(cell.name + ".")
                    || cell.value != member.value && isRounding(cell.value, of: member.value)
            }
            guard !isClaimed, !member.name.hasPrefix("_unknown") else {
                throw failure("has '\(member.name.prefix(100))' in '_rest', and does not tell which field that is")
            }
            row = .object(cells.filter { $0.name != member.name } + [member])
        }
        if case .object(let cells) = row { fields = cells }
    }

    /// Nil unless the path leads to a rounding of the original. The entries of a map are numbered like those of a list.
    private static func replacing(at path: Substring, in value: JSONValue, by original: JSONValue) -> JSONValue? {
        func inner(_ child: JSONValue, named name: String) -> JSONValue? {
            if path == name { return isRounding(child, of: original) ? original : nil }
            return path.hasPrefix(name + ".")
                ? replacing(at: path.dropFirst(name.count + 1), in: child, by: original) : nil
        }
        switch value {
        case .array(var elements):
            guard let index = Int(path.prefix { $0 != "." }), elements.indices.contains(index),
                let element = inner(elements[index], named: "\(index)")
            else { return nil }
            elements[index] = element
            return .array(elements)
        case .object(var members):
            for (index, member) in members.enumerated() {
                guard let new = inner(member.value, named: member.name) ?? inner(member.value, named: "\(index)") else {
                    continue
                }
                members[index].value = new
                return .object(members)
            }
            return nil
        default: return nil
        }
    }

    /// False if a query or a person has given the cell another value.
    private static func isRounding(_ cell: JSONValue, of original: JSONValue) -> Bool {
        switch (cell, original) {
        case (.array(let cells), .array(let originals)):
            return cells.count == originals.count
                && zip(cells, originals).allSatisfy { $0 == $1 || isRounding($0, of: $1) }
        case (.string(let text), "infinity"): return cell == original || text.hasPrefix("9999-12-31")
        case (.string(let text), "-infinity"): return cell == original || text.hasPrefix("0001-01-01")
        case (.string(let text), .string(let exact)):
            return TimeText.parse(text).map { $0 == TimeText.parse(exact) } == true
        case (.number(let text), .number(let exact)), (.string(let text), .number(let exact)):
            // A float has the nearest number to an integer, and a decimal has the first digits.
            let isNearest = Double(text) == Double(exact) || Int64(exact).map(Float.init) == Float(text) ?? .nan
            return Double(text) != nil && (isNearest || text.contains(".") && exact.hasPrefix(text))
        default: return false
        }
    }
}
