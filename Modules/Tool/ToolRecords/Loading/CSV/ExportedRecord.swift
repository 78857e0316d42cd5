// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Primitives
import RecordBatch
import Text

/// Turns a row of a download or of a query's export back into its record.
///
/// As fields, the metadata columns would get other names in a table, and a query of `_key` or `_timestamp` would miss
/// the file's values. So those columns become the record's own key, time, headers and value again.
/// - SeeAlso: docs/reference/cli.md
struct ExportedRecord {
    /// A download begins with these columns, and has the fields' own names.
    static let downloadStart = ["_timestamp", "_partition", "_offset", "_key"]
    /// Their cells are text, whatever they look like.
    static let textColumns = ["_key", "_key_bytes", "_value", "_value_bytes"]
    private static let parts = ["_timestamp", "_key", "_key_bytes", "_headers", "_tombstone", "_value", "_value_bytes"]
    /// A table has here what its columns could not hold. In a download, it is the name of a field.
    private static let rest = "_rest"
    /// The topic and its table give these anew.
    private static let assigned = [
        "_partition", "_offset", "_type", "_error", "_key_hash", "_subject_hashes", "_generation",
    ]
    static let exactCopyAdvice =
        "To copy records with their bytes, give the output of `topic consume --output json` to --input records."

    /// The metadata columns that the file has.
    let columns: Set<String>
    let isDownload: Bool

    /// For the rows of a download that have no fields.
    static let download = ExportedRecord(columns: Set(parts), isDownload: true)

    private init(columns: Set<String>, isDownload: Bool) {
        self.columns = columns
        self.isDownload = isDownload
    }

    /// Nil unless the file is an export with metadata columns.
    init?(_ layout: CSVLayout) throws(Failure) {
        let found = Self.downloadStart.filter(layout.names.contains)
        guard layout.hasByteOrderMark, !found.isEmpty || layout.names.contains(Self.rest) else { return nil }
        let isWhole = found == Self.downloadStart
        if !isWhole, let position = found.first(where: Self.assigned.contains) {
            throw Failure(
                "column '\(position)' cannot keep its name, because a table has its own column of that name",
                advice: ["Rename it in the file, or in the query: SELECT \(position) AS source\(position)"])
        }
        isDownload = layout.names.starts(with: Self.downloadStart) && layout.names.last == "_headers"
        let own = Self.parts + (isWhole ? Self.assigned : []) + (isDownload ? [] : [Self.rest])
        columns = Set(own).intersection(layout.names)
    }

    /// A key that the user has given stays.
    ///
    /// - Parameter row: A JSON object with all cells of the row.
    /// - Returns: Whether the key and the value are the bytes to store, whatever schemas there are.
    /// - Throws: A sentence that lacks the row as its subject.
    func restore(_ record: inout ProducerRecord, from row: SharedBytes, by options: RowFields) throws(Failure) -> Bool {
        guard case .object(let cells)? = try? JSONValue(record: row) else { throw Failure("is nested too deeply") }
        let own = JSONValue.object(cells.filter { columns.contains($0.name) && $0.value != .null })
        record.headers = try headers(in: own["_headers"]) + record.headers
        let (keyBytes, valueBytes) = (try Self.blob(own["_key_bytes"]), try Self.blob(own["_value_bytes"]))
        let isStored = valueBytes != nil && record.key == nil && options.keys.isEmpty
        if record.key == nil {
            let key = own["_key"]?.stringValue.map(options.isKeyJSON && !isStored ? json(ofKey:) : bytes(of:))
            record.key = isStored ? keyBytes ?? key : key ?? keyBytes
        }
        // A download has a dash for a record without a time.
        if let time = own["_timestamp"], time != "-" {
            guard let timestamp = time.stringValue.flatMap(TimeText.parse), timestamp.rawValue >= 0 else {
                throw Failure(
                    "has \(time.excerpt) in '_timestamp', which takes an ISO 8601 time after 1970",
                    advice: ["If it is not the record's time, rename the column."])
            }
            record.timestamp = timestamp
        }
        var fields = cells.filter { !columns.contains($0.name) }.map { JSONMember(field(of: $0.name), $0.value) }
        let original = own["_value"]?.stringValue
        if let rest = own[Self.rest], original == nil, valueBytes == nil {
            try ExportedRest.restore(rest, into: &fields)
        }
        if isDownload { fields = try Self.withoutRowOfChangeEvent(fields, original: original) }
        record.value = own["_tombstone"] == true ? nil : valueBytes ?? value(of: fields, original: original)
        return isStored
    }

    /// The bytes in a cell of a query's export, which has `\xNN` for a backslash and for all but printable ASCII.
    private static func blob(_ cell: JSONValue?) throws(Failure) -> SharedBytes? {
        guard let cell, cell != .null else { return nil }
        guard let bytes = cell.stringValue.flatMap(ExportedBytes.unescaped(blob:)) else {
            throw Failure("has \(cell.excerpt) where an export has bytes", advice: [exactCopyAdvice])
        }
        return SharedBytes(bytes)
    }

    /// The bytes of a key, a value or a part of a header.
    private func bytes(of cell: String) -> SharedBytes {
        (isDownload ? ExportedBytes.unescaped(cell) : nil).map { SharedBytes($0) } ?? SharedBytes(cell)
    }

    /// The key as the encoder of a key schema takes it. That refuses bytes that are not text, which so stay unquoted.
    private func json(ofKey cell: String) -> SharedBytes {
        let key = bytes(of: cell)
        let text = key.text(in: 0..<key.count)
        let isText = text == cell || ExportedBytes.unescaped(text) != nil
        return isText && (try? JSONValue(parsing: text)) == nil ? SharedBytes(JSONValue.string(text).text) : key
    }

    /// A download adds the operation and the columns of its row to a change event, and has the event in `_value`.
    private static func withoutRowOfChangeEvent(_ fields: [JSONMember], original: String?) throws(Failure)
        -> [JSONMember]
    {
        guard fields.contains(where: { $0.value != .null }) else { return fields }
        let document = original.flatMap { try? JSONValue(record: SharedBytes($0)) }
        guard case .object(let event)? = document else {
            let filled = Set(fields.filter { $0.value != .null }.map(\.name))
            guard filled.contains("_operation"),
                !filled.isDisjoint(with: ["source.connector", "payload.source.connector"])
            else { return fields }
            throw Failure("is a change event without its '_value'", advice: ["Download it again.", exactCopyAdvice])
        }
        guard
            [document, document?["payload"]].contains(where: { $0?["op"] != nil && $0?["source"]?["connector"] != nil })
        else { return fields }
        return fields.filter { cell in event.contains { (cell.name + ".").hasPrefix($0.name + ".") } }
    }

    /// A field that is named like a metadata column has a prefix in a download, and a number in a table.
    private func field(of column: String) -> String {
        let name = String(isDownload ? column.trimmingPrefix("value.") : column.dropLast(3))
        return columns.contains(name) && (isDownload || column.hasSuffix("__2")) ? name : column
    }

    private func headers(in cell: JSONValue?) throws(Failure) -> [RecordHeader] {
        func header(_ name: String, _ value: JSONValue?, blob: SharedBytes? = nil) -> RecordHeader {
            RecordHeader(key: bytes(of: name), value: blob ?? value?.stringValue.map(bytes))
        }
        switch cell {
        case nil: return []
        case .object(let members)?: return members.map { header($0.name, $0.value) }
        case .array(let list)? where list.allSatisfy({ $0["key"] != nil }):
            return try list.map { one throws(Failure) in
                header(one["key"]?.stringValue ?? "", one["value"], blob: try Self.blob(one["bytes"]))
            }
        default: throw Failure("has no list of headers in '_headers'", advice: [Self.exactCopyAdvice])
        }
    }

    // MARK: The value

    /// - Parameter original: The cell `_value`. It has the fields without a column, and each value as it was sent.
    private func value(of fields: [JSONMember], original: String?) -> SharedBytes? {
        let filled = fields.filter { $0.value != .null }
        if filled.isEmpty, original != nil || isDownload { return original.map(bytes) }
        let document = original.flatMap { try? JSONValue(record: SharedBytes($0)) }
        guard let original, case .object(var members)? = document else {
            var members = isDownload ? [] : fields
            if isDownload { for field in filled { Self.put(field.value, atPath: field.name, into: &members) } }
            if let original { members.append(JSONMember("_value", .string(original))) }
            return SharedBytes(JSONValue.object(members).text)
        }
        for field in filled {
            if isDownload {
                Self.put(field.value, atPath: field.name, into: &members)
            } else {
                Self.put(field, into: &members)
            }
        }
        return SharedBytes(document == .object(members) ? original : JSONValue.object(members).text)
    }

    /// A download names a nested field by its path, and has `_value` for a record with a dot in a name.
    private static func put(_ cell: JSONValue, atPath path: String, into members: inout [JSONMember]) {
        if let index = members.lastIndex(where: { $0.name == path }) {
            return members[index].value = merging(cell, into: members[index].value)
        }
        if !members.contains(where: { path.hasPrefix($0.name + ".") }), let dot = path.firstIndex(of: ".") {
            members.append(JSONMember(String(path[..<dot]), .object([])))
        }
        guard let index = members.lastIndex(where: { path.hasPrefix($0.name + ".") }),
            case .object(var inner) = members[index].value
        else { return members.append(JSONMember(path, cell)) }
        put(cell, atPath: String(path.dropFirst(members[index].name.count + 1)), into: &inner)
        members[index].value = .object(inner)
    }

    /// Names that differ in letter case can share a column.
    private static func put(_ cell: JSONMember, into members: inout [JSONMember]) {
        if let index = members.lastIndex(where: { $0.name == cell.name }) {
            return members[index].value = merging(cell.value, into: members[index].value)
        }
        let isKnown = members.contains {
            $0.name.lowercased() == cell.name.lowercased() && merging(cell.value, into: $0.value) == $0.value
        }
        if !isKnown { members.append(cell) }
    }

    /// The original, except where a query or a person has given the cell another value.
    private static func merging(_ cell: JSONValue, into original: JSONValue) -> JSONValue {
        switch (cell, original) {
        case (.null, _): return original
        case (.object(let cells), .object(var members)):
            for cell in cells where cell.value != .null { put(cell, into: &members) }
            return .object(members)
        case (.array(let cells), .array(let elements)) where cells.count == elements.count:
            return .array(zip(cells, elements).map(merging))
        default:
            let (one, other) = (cell.stringValue ?? cell.text, original.stringValue ?? original.text)
            func areEqual(as read: (String) -> (some Equatable)?) -> Bool {
                read(one).map { $0 == read(other) } == true
            }
            let isSame =
                one == other || areEqual(as: TimeText.parse) || areEqual { (try? JSONValue(parsing: $0))?.comparable }
            return isSame ? original : cell
        }
    }
}
