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
    static let textColumns = ["_key", "_value"]
    private static let parts = ["_timestamp", "_key", "_key_bytes", "_headers", "_tombstone", "_value", "_value_bytes"]
    /// A table has here what its columns could not hold. In a download, it is the name of a field.
    private static let rest = "_rest"
    /// The topic and its table give these anew.
    private static let assigned = [
        "_partition", "_offset", "_type", "_error", "_key_hash", "_subject_hashes", "_generation",
    ]
    static let exactCopyAdvice =
        "To copy records with their bytes, give the output of `topic consume --output json` to --input records."

    private static let hexDigits = Array("0123456789abcdef".utf8)

    /// The metadata columns that the file has.
    let columns: Set<String>
    let isDownload: Bool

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
    /// - Throws: A sentence that lacks the row as its subject.
    func restore(_ record: inout ProducerRecord, from row: SharedBytes, isKeyJSON: Bool) throws(Failure) {
        guard case .object(let cells)? = try? JSONValue(record: row) else { throw Failure("is nested too deeply") }
        let own = JSONValue.object(cells.filter { columns.contains($0.name) && $0.value != .null })
        let headers = Self.headers(in: own["_headers"])
        guard let headers, own["_value_bytes"] == nil, own["_key_bytes"] == nil || own["_key"] != nil,
            !isDownload || !Self.hasEscapedBytes(own)
        else {
            throw Failure("has bytes that are not text", advice: [Self.exactCopyAdvice])
        }
        // Its paths do not tell a dot in a name from a step, and Protobuf's unknown fields have no form in JSON.
        guard own[Self.rest] == nil else {
            throw Failure(
                "has values in '\(Self.rest)' that its columns lack or have rounded", advice: [Self.exactCopyAdvice])
        }
        record.headers = headers + record.headers
        if record.key == nil, let key = own["_key"]?.stringValue {
            let needsQuotes = isKeyJSON && (try? JSONValue(parsing: key)) == nil
            record.key = SharedBytes(needsQuotes ? JSONValue.string(key).text : key)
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
        let fields = cells.filter { !columns.contains($0.name) }.map { JSONMember(field(of: $0.name), $0.value) }
        record.value = own["_tombstone"] == true ? nil : value(of: fields, original: own["_value"]?.stringValue)
        if isDownload, let value = record.value, Self.isChangeEvent(value) {
            throw Failure(
                "is a change event, to which a download adds the columns of its row", advice: [Self.exactCopyAdvice])
        }
    }

    /// A download shows bytes that are not text in printable ASCII, with `\xNN` for all others and for a backslash.
    /// Nothing tells that from a text which is spelled so.
    private static func hasEscapedBytes(_ value: JSONValue) -> Bool {
        switch value {
        case .array(let elements): return elements.contains(where: hasEscapedBytes)
        case .object(let members):
            return members.contains { hasEscapedBytes(.string($0.name)) || hasEscapedBytes($0.value) }
        case .string(let text):
            let parts = text.utf8.split(separator: UInt8(ascii: "\\"), omittingEmptySubsequences: false)
            return parts.count > 1 && text.utf8.allSatisfy { (0x20..<0x7f).contains($0) }
                && parts.dropFirst().allSatisfy {
                    $0.first == UInt8(ascii: "x") && $0.dropFirst().prefix(2).count(where: hexDigits.contains) == 2
                }
        case .null, .boolean, .number: return false
        }
    }

    /// Whether the value has the fields by which the portal knows Debezium's envelope.
    private static func isChangeEvent(_ value: SharedBytes) -> Bool {
        guard let document = try? JSONValue(record: value) else { return false }
        return [document, document["payload"]].contains { $0?["op"] != nil && $0?["source"]?["connector"] != nil }
    }

    /// A field that is named like a metadata column has a prefix in a download, and a number in a table.
    private func field(of column: String) -> String {
        let name = String(isDownload ? column.trimmingPrefix("value.") : column.dropLast(3))
        return columns.contains(name) && (isDownload || column.hasSuffix("__2")) ? name : column
    }

    /// Nil if one of them is binary.
    private static func headers(in cell: JSONValue?) -> [RecordHeader]? {
        func header(_ name: String, _ value: JSONValue?) -> RecordHeader {
            RecordHeader(key: SharedBytes(name), value: value?.stringValue.map { SharedBytes($0) })
        }
        switch cell {
        case nil: return []
        case .object(let members)?: return members.map { header($0.name, $0.value) }
        case .array(let list)? where list.allSatisfy({ ($0["bytes"] ?? .null) == .null && $0["key"] != nil }):
            return list.map { header($0["key"]?.stringValue ?? "", $0["value"]) }
        default: return nil
        }
    }

    // MARK: The value

    /// - Parameter original: The cell `_value`. It has the fields without a column, and each value as it was sent.
    private func value(of fields: [JSONMember], original: String?) -> SharedBytes? {
        let filled = fields.filter { $0.value != .null }
        if filled.isEmpty, original != nil || isDownload { return original.map { SharedBytes($0) } }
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
