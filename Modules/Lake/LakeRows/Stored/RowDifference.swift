// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordBatch
package import Text

/// What a mask takes from a row.
package struct RowDifference {
    /// The paths of the columns that lose a value, or a part of one.
    package private(set) var columns: Set<String> = []
    /// Whether the masked line has to replace the row's.
    package private(set) var isChanged = false
    private let history: History

    /// The masks that a row has been through. Masking it again takes things for no reason, which it may keep.
    package enum History: Sendable { case noMask, otherMasks, sameMasks }

    package init(from row: StoredRow, to line: JSONValue, after history: History) {
        self.history = history
        let masked = StoredRow(line, in: row.layout)
        compare(row.line, line, row.layout.fields, below: "")
        if row.value != masked.value { compare(row, masked, in: [.value, .valueBytes]) }
        if row.headers != masked.headers { columns.insert(OwnColumn.headers.rawValue) }
        compare(row, masked, in: [.rest, .type, .tombstone])
        // The masker keeps a key such as `order-4711` only beside the values that it hides, and those are gone.
        let keepsKey = history != .noMask && columns.isEmpty && row.hasNumberedKey
        if row.key != masked.key, !keepsKey { compare(row, masked, in: [.key, .keyBytes]) }
        // The text of an error may quote a masked value, and is no loss.
        isChanged = !columns.isEmpty || history != .sameMasks && row[.error] != masked[.error]
        if isChanged { compare(row, masked, in: row.key == masked.key ? [] : [.key, .keyBytes]) }
    }

    private mutating func compare(_ row: StoredRow, _ masked: StoredRow, in own: [OwnColumn]) {
        compare(row.line, masked.line, own.compactMap { row.layout.own[$0] }, below: "")
    }

    private mutating func compare(_ old: JSONValue, _ new: JSONValue, _ fields: [IcebergField], below prefix: String) {
        for field in fields {
            guard let cell = Line.member(field, of: old), case let left = Line.member(field, of: new), left != cell
            else { continue }
            compare(cell, left ?? .null, field.type, at: prefix + field.name)
        }
    }

    private mutating func compare(_ old: JSONValue, _ new: JSONValue, _ type: IcebergType, at path: String) {
        switch type {
        case .structure(let fields): compare(old, new, fields, below: path + ".")
        case .list(let element):
            var left = Line.elements(new)[...]
            for cell in Line.elements(old) { compare(cell, left.popFirst() ?? .null, element.type, at: path) }
        case .map(_, let value):
            let (entries, left) = (Line.elements(old), Line.elements(new))
            guard entries.map({ $0["k"] }) == left.map({ $0["k"] }) else { return columns.formUnion([path]) }
            for (entry, kept) in zip(entries, left) {
                compare(entry["v"] ?? .null, kept["v"] ?? .null, value.type, at: path)
            }
        default: if !isKept(old, as: new) { columns.insert(path) }
        }
    }

    /// JSON text may be spelled in another way, and so may the blank that an earlier mask has left.
    private func isKept(_ old: JSONValue, as new: JSONValue) -> Bool {
        if old == new || old == .null || history == .sameMasks && old == "" { return true }
        switch (old, new) {
        case (.string(let text), .string(let left)):
            guard let document = try? JSONValue(record: SharedBytes(text)),
                let kept = try? JSONValue(record: SharedBytes(left))
            else {
                return false
            }
            return isKept(document, as: kept)
        case (.array(let elements), .array(let left)):
            return elements.count == left.count && zip(elements, left).allSatisfy { isKept($0, as: $1) }
        case (.object(let members), .object(let left)):
            return members.count == left.count
                && zip(members, left).allSatisfy { $0.name == $1.name && isKept($0.value, as: $1.value) }
        default: return false
        }
    }
}

extension StoredRow {
    /// Whether it has a value, and its key is a word with a number.
    fileprivate var hasNumberedKey: Bool {
        guard self[.tombstone] == false, let key = self[.key]?.stringValue else { return false }
        let number = key.drop(while: \.isLetter).drop { "-_:/".contains($0) }
        return key.first?.isLetter == true && !number.isEmpty && number.allSatisfy(\.isNumber)
    }
}
