// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch
package import SchemaRegistry
package import Text

// The registry's core knows no record batches, so the schema headers are found here.

extension RecordSchemas {
    private static let keyHeader = SharedBytes(SchemaTag.keyHeader)
    private static let valueHeader = SharedBytes(SchemaTag.valueHeader)

    package func read(_ part: RecordPart, of record: Record, _ budget: WorkBudget) -> Reading {
        read(part, part == .key ? record.key : record.value, headers: record.headers, budget)
    }

    func read(_ part: RecordPart, _ bytes: SharedBytes?, headers: some Sequence<RecordHeader>, _ budget: WorkBudget)
        -> Reading
    {
        guard let bytes else { return .plain }
        if part == .key, !keyFormat.isBinary, Self.isPlain(key: bytes, headers: headers) { return .plain }
        return read(part, bytes, header: Self.header(of: part, among: headers), budget)
    }

    /// The usual key can neither name nor embed a schema, and the portal assumes none for keys.
    static func isPlain(key: SharedBytes, headers: some Sequence<RecordHeader>) -> Bool {
        !key.isEmpty && key[0] > 0x20 && key[0] != UInt8(ascii: "{") && header(of: .key, among: headers) == nil
    }

    /// Nil unless the part names a known schema of the registry, and fits it and the budget.
    package func decoded(_ part: RecordPart, of record: Record, _ budget: WorkBudget) -> Decoded? {
        decoded(part, part == .key ? record.key : record.value, headers: record.headers, budget)
    }

    func decoded(_ part: RecordPart, _ bytes: SharedBytes?, headers: some Sequence<RecordHeader>, _ budget: WorkBudget)
        -> Decoded?
    {
        guard Self.tag(of: part, bytes, headers: headers) != nil,
            case .decoded(let decoded) = read(part, bytes, headers: headers, budget)
        else { return nil }
        return decoded
    }

    /// For a label; empty if the part names no known schema that encrypts.
    package func encryptedNames(in part: RecordPart, of record: Record) -> [String] {
        Self.tag(of: part, record[part], headers: record.headers).flatMap(encryptedFields)?.names ?? []
    }

    package func clearTextField(in part: RecordPart, of record: Record) -> String? {
        record[part].flatMap { clearTextField(in: $0, header: Self.header(of: part, among: record.headers)) }
    }

    /// The schema that a key or a value names, in a header or in its first bytes.
    static func tag(of part: RecordPart, _ bytes: SharedBytes?, headers: some Sequence<RecordHeader>) -> SchemaTag? {
        bytes.flatMap { SchemaTag(startOf: header(of: part, among: headers) ?? $0) }
    }

    private static func header(of part: RecordPart, among headers: some Sequence<RecordHeader>) -> SharedBytes? {
        var last: SharedBytes?
        // Both names begin with an underscore, which few others do.
        for header in headers where !header.key.isEmpty && header.key[0] == UInt8(ascii: "_") {
            if header.key == (part == .key ? keyHeader : valueHeader) { last = header.value }
        }
        return last
    }
}

let maskedValue = RecordSchemas.Decoded.maskedValue
