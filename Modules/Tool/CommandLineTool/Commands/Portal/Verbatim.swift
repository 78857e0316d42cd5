// SPDX-License-Identifier: Apache-2.0

import Foundation
package import PortalAPI
import Primitives
package import Text

/// An answer of the portal that `--output json` passes on whole, and the part of it that the tool reads.
@dynamicMemberLookup
package struct Verbatim<Value: Decodable>: Decodable {
    package let value: Value
    package let document: JSONValue

    package init(from decoder: any Decoder) throws {
        value = try Value(from: decoder)
        document = try SortedJSON(from: decoder).value
    }

    package subscript<Member>(dynamicMember member: KeyPath<Value, Member>) -> Member { value[keyPath: member] }
}

extension Verbatim: Report where Value: Tabular {
    package func lines(on terminal: Terminal) -> [String] { value.lines(on: terminal) }
}

/// An answer of the portal that can be shown to people.
package protocol Tabular: Decodable {
    func lines(on terminal: Terminal) -> [String]
}

/// An item of one of the portal's lists, as a row of a table.
package protocol TableRow: Decodable {
    static var columns: [Column] { get }
    var cells: [Cell] { get }
}

/// One of the portal's lists.
package struct Listing<Row: Decodable>: Report {
    /// The document's field.
    let name: String
    let rows: [Verbatim<Row>]
    /// What people are told instead of an empty table.
    let whenEmpty: String
    let columns: [Column]
    let cells: (Row) -> [Cell]

    package var document: JSONValue { .object([.init(name, .array(rows.map(\.document)))]) }

    package func lines(on terminal: Terminal) -> [String] {
        rows.isEmpty ? [whenEmpty] : Table(columns, rows.map { cells($0.value) }).lines(on: terminal)
    }
}

extension Listing where Row: TableRow {
    package init(name: String, rows: [Verbatim<Row>], whenEmpty: String) {
        self.init(name: name, rows: rows, whenEmpty: whenEmpty, columns: Row.columns, cells: \.cells)
    }
}

extension Array where Element: TableRow {
    /// Empty if there are no rows.
    package func lines(on terminal: Terminal) -> [String] { Table(Element.columns, map(\.cells)).section(on: terminal) }
}

extension Table {
    package init(_ columns: [Column], _ rows: [[Cell]]) {
        self.init(columns)
        for row in rows { add(row) }
    }

    /// Like `lines`, but empty if there are no rows.
    package func section(on terminal: Terminal) -> [String] { rows.isEmpty ? [] : lines(on: terminal) }
}

extension [String] {
    /// The sections that are not empty, with an empty line between them.
    package static func sections(_ sections: [String]...) -> [String] {
        [String](sections.filter { !$0.isEmpty }.joined(separator: [""]))
    }

    /// The portal's warnings, as lines of a report.
    package var asWarnings: [String] { map { "warning: \($0.printable)" } }
}

extension Cell {
    package init(count: Int64, _ style: TextStyle = .plain) {
        self.init(Wording.grouped(count), count == 0 ? .plain : style)
    }

    /// How long ago a time of the portal was.
    package init(ago moment: Moment) {
        let milliseconds = Date.timestamp.rawValue - moment.timestamp.rawValue
        self.init(milliseconds < 60_000 ? "just now" : "\(Wording.compactDuration(milliseconds: milliseconds)) ago")
    }
}

/// Any JSON, with members sorted by name, since a decoder does not keep their order.
private struct SortedJSON: Decodable {
    let value: JSONValue

    init(from decoder: any Decoder) throws {
        let json = try decoder.singleValueContainer()
        if json.decodeNil() {
            value = .null
        } else if let text = try? json.decode(String.self) {
            value = .string(text)
        } else if let integer = try? json.decode(Int64.self) {
            value = .integer(integer)
        } else if let number = try? json.decode(Double.self) {
            value = .double(number)
        } else if let flag = try? json.decode(Bool.self) {
            value = .boolean(flag)
        } else if let elements = try? json.decode([SortedJSON].self) {
            value = .array(elements.map(\.value))
        } else {
            let members = try json.decode([String: SortedJSON].self).sorted { $0.key < $1.key }
            value = .object(members.map { JSONMember($0.key, $0.value.value) })
        }
    }
}
