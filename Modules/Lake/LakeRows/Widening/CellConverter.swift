// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// Moves the cells of a row without `_value` into the columns that have replaced theirs. `_rest` gets each value that
/// its new column does not hold exactly.
final class CellConverter {
    private let stored: IcebergSchema
    /// By id, the columns that have a logical type of Connect in its stored form.
    private let logicalTypes: [Int: ConnectLogicalType]
    /// By the id of a replaced column, the new one, and a plan in which that is the only member.
    private var successors: [Int: (field: IcebergField, plan: InferredPlan)] = [:]
    private let row = Row()
    /// Of the row at hand.
    private var rest: [JSONMember] = []
    private var error: String?
    private var storedRest: String?

    init(from stored: IcebergSchema, to widened: IcebergSchema, logicalTypes: [Int: ConnectLogicalType]) {
        self.stored = stored
        self.logicalTypes = logicalTypes
        findSuccessors(of: stored.fields, among: widened.fields)
    }

    private func findSuccessors(of old: [IcebergField], among new: [IcebergField]) {
        let byID = Dictionary(new.map { ($0.id, $0) }) { first, _ in first }
        for field in old {
            if let same = byID[field.id] {
                findSuccessors(of: field.type.children, among: same.type.children)
                continue
            }
            // A column that was joined with an earlier one has only the stem of its name in common with that.
            let stem = Array(ColumnName.stem(of: field.name).utf8)
            let namesakes = new.filter { ColumnName.stem(of: $0.name).utf8.elementsEqual(stem) }
            guard var successor = namesakes.first(where: { $0.name == field.name }) ?? namesakes.first else {
                preconditionFailure("no column has replaced the one with the id \(field.id)")
            }
            successor.name = "cell"
            let masks = MaskedTopic("", fields: [], learnedMasks: [])
            successors[field.id] = (successor, InferredPlan([successor], masks, declared: DeclaredTypes()))
        }
    }

    func line(for old: StoredRow) -> JSONValue {
        (rest, error, storedRest) = ([], nil, old[.rest]?.stringValue)
        var line = converted(old.line, .structure(stored.fields), at: [])
        if !rest.isEmpty, let field = old.layout.own[.rest] {
            // Its members may repeat a name, so it is not parsed.
            let added = JSONValue.object(rest).text
            let text = old[.rest]?.stringValue.map { "\($0.dropLast()),\(added.dropFirst())" } ?? added
            line = Cell(line).setting("\(field.id)", to: .string(text))
        }
        if let error, !old.hasError, let field = old.layout.own[.error] {
            line = Cell(line).setting("\(field.id)", to: .string(error))
        }
        return line
    }

    private func converted(_ cell: JSONValue, _ type: IcebergType, at path: [String]) -> JSONValue {
        guard cell != .null else { return cell }
        switch type {
        case .structure(let fields):
            return RowMasker.object(
                fields.compactMap { field in
                    guard let value = Line.member(field, of: cell) else { return nil }
                    let inner = path + [ColumnName.field(of: field.name)]
                    guard let (successor, plan) = successors[field.id] else {
                        return (field, converted(value, field.type, at: inner))
                    }
                    var document = Self.document(of: value, field.type, as: logicalTypes[field.id])
                    if successor.type.innermost == .string {
                        document = withInfinities(document, field.type, at: inner)
                    }
                    return (successor, self.cell(for: document, by: plan, at: inner))
                })
        case .list(let element):
            return .array(Line.elements(cell).enumerated().map { converted($1, element.type, at: path + ["\($0)"]) })
        case .map(_, let value):
            return .array(
                Line.elements(cell).enumerated().map { index, entry in
                    let inner = converted(entry["v"] ?? .null, value.type, at: path + ["\(index)"])
                    return ["k": entry["k"] ?? .null, "v": inner]
                })
        default: return cell
        }
    }

    private func cell(for value: JSONValue, by plan: InferredPlan, at path: [String]) -> JSONValue? {
        let name = path.joined(separator: ".")
        row.begin()
        row.line.append("{")
        var walk = InferredRow(plan, SharedBytes("{\"cell\":\(value.text)}"), into: row, lack: .count)
        walk.converts = true
        let isWritten = (try? walk.run()) != nil && row.error == nil
        if !isWritten || walk.hasRounded { rest.append(JSONMember(name, value)) }
        if !isWritten { error = error ?? "'\(name)' does not fit its column, and is in _rest." }
        row.line.close("}")
        let written = try? JSONValue(parsing: row.line.finished.array, depthMax: 200)
        return written.flatMap { Cell($0).objectMembers.first?.value }
    }

    /// Text has an infinity as its word, and not as the day that has stood for it.
    private func withInfinities(_ document: JSONValue, _ type: IcebergType, at path: [String]) -> JSONValue {
        guard let storedRest else { return document }
        switch (type, document) {
        case (.list(let element), .array(let elements)):
            return .array(elements.enumerated().map { withInfinities($1, element.type, at: path + ["\($0)"]) })
        case (.map(_, let value), .object(let members)):
            return .object(
                members.enumerated().map {
                    JSONMember($1.name, withInfinities($1.value, value.type, at: path + ["\($0)"]))
                })
        case (.date, .string), (.timestamp, .string), (.timestamptz, .string):
            let name = JSONValue.string(path.joined(separator: ".")).text
            let words: [JSONValue] = ["infinity", "-infinity"]
            return words.first { storedRest.contains("\(name):\($0.text)") } ?? document
        default: return document
        }
    }

    /// A cell as plain JSON would have it.
    private static func document(of cell: JSONValue, _ type: IcebergType, as logical: ConnectLogicalType? = nil)
        -> JSONValue
    {
        switch (type, cell) {
        case (.structure(let fields), .object):
            let members = RowDocument.members(of: cell, fields)
            let object = JSONValue(members.map { ($0.name, document(of: $0.value, $0.field.type)) })
            return logical?.plain(object, bytes: .base64) ?? object
        case (.list(let element), .array(let elements)):
            return .array(elements.map { document(of: $0, element.type, as: logical) })
        case (.map(_, let value), .array(let entries)):
            return JSONValue(
                entries.map { (Line.name(ofEntry: $0), document(of: $0["v"] ?? .null, value.type, as: logical)) })
        // DuckDB writes no zero before the point if the type has no digit there.
        case (.decimal, .string(let text)):
            return .number(text.hasPrefix(".") ? "0" + text : text.replacing("-.", with: "-0."))
        case (.date, .number(let text)): return .string("\(CivilDate(dayNumber: Int(text) ?? 0))")
        case (.timestamp, .number(let text)), (.timestamptz, .number(let text)):
            let (seconds, fraction) = (Int64(text) ?? 0).floorDivided(by: 1_000_000)
            let zone = type == .timestamptz ? "Z" : ""
            return .string("\(CivilTime(secondsSince1970: seconds)).\(fraction.zeroPadded(to: 6))\(zone)")
        case (.int, _), (.long, _), (.binary, _): return logical?.plain(cell, bytes: .base64) ?? cell
        default: return cell
        }
    }
}
