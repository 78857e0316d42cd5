// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import ResultRows
internal import Text

/// Writes the values of one column, which it gets as DuckDB's JSON spells them.
struct CellEncoder: Sendable {
    typealias Kind = RowBatch.Cell.Kind

    /// The scale of a decimal of this precision says nothing about its values, so a result leaves out its zeros.
    private static let unpaddedPrecision = 38

    let type: PostgresType
    let isBinary: Bool

    private var misfit: PostgresError {
        PostgresError(
            .invalidTextRepresentation, "a value is not a valid \(type.scalar)", hint: "Cast the column to VARCHAR.")
    }

    /// The value with its length before it.
    func writeField(_ value: SharedBytes, _ kind: Kind, to writer: inout ByteWriter) throws(PostgresError) {
        guard kind != .null else { return writer.writeInt32(-1) }
        try writer.writeWithLength { writer throws(PostgresError) in
            guard type.isArray else { return try writeScalar(value, kind, to: &writer) }
            let elements = try elements(of: value)
            try isBinary ? writeBinary(elements, to: &writer) : writeText(elements, to: &writer)
        }
    }

    private func writeScalar(_ value: SharedBytes, _ kind: Kind, to writer: inout ByteWriter) throws(PostgresError) {
        switch type.scalar {
        case .text, .varchar, .bpchar, .name, .char:
            // Clients that are written in C would silently end the text there.
            guard !value.hasNUL else {
                throw PostgresError(
                    .characterNotInRepertoire, "PostgreSQL's text cannot hold the character U+0000",
                    hint: "Select encode(column) or to_json(column), or remove it with replace(column, chr(0), '').")
            }
            writer.writeBytes(value)
        case .json, .jsonb:
            if isBinary, type.scalar == .jsonb { writer.writeUInt8(1) }
            kind == .text ? writer.writeUTF8(JSONValue.string(value.wholeText).text) : writer.writeBytes(value)
        case .bool:
            let isTrue = value.count == 4
            isBinary ? writer.writeBool(isTrue) : writer.write(isTrue ? "t" : "f")
        case .numeric:
            guard var number = DecimalNumber(text: value) else { throw misfit }
            let (precision, scale) = (Int((type.modifier - 4) >> 16), Int((type.modifier - 4) & 0xffff))
            if type.modifier >= 0, precision < Self.unpaddedPrecision { number.show(places: scale) }
            isBinary ? number.writeBinary(to: &writer) : number.writeText(to: &writer)
        case .date, .time, .timetz, .timestamp, .timestamptz:
            guard let time = TimeValue(type.scalar, text: value) else { throw misfit }
            try isBinary ? time.writeBinary(to: &writer) : time.writeText(in: .postgres, to: &writer)
        case .interval:
            guard let interval = Interval(text: value) else { throw misfit }
            isBinary ? interval.writeBinary(to: &writer) : interval.writeText(to: &writer)
        case .bytea:
            var (scanner, bytes) = (ValueScanner(value), [UInt8]())
            while !scanner.isAtEnd {
                guard let byte = scanner.take(word: "\\x") ? scanner.takeHexadecimalByte() : scanner.takeByte() else {
                    throw misfit
                }
                bytes.append(byte)
            }
            isBinary ? writer.writeBytes(bytes) : writer.writeUTF8("\\x" + bytes.hexadecimal)
        case .int2, .int4, .int8, .oid, .float4, .float8, .uuid, .varbit:
            // Both systems spell these alike.
            guard isBinary else { return writer.writeBytes(value) }
            guard writeBinary(ofAlikeText: value, to: &writer) != nil else { throw misfit }
        }
    }

    /// Nil if the text is no value of the type.
    private func writeBinary(ofAlikeText value: SharedBytes, to writer: inout ByteWriter) -> Void? {
        switch type.scalar {
        case .int2: return Int16(value.wholeText).map { writer.writeInteger($0) }
        case .int4: return Int32(value.wholeText).map { writer.writeInteger($0) }
        case .int8: return Int64(value.wholeText).map { writer.writeInteger($0) }
        case .oid: return UInt32(value.wholeText).map { writer.writeInteger($0) }
        case .float4: return Float(value.wholeText).map { writer.writeInteger($0.bitPattern) }
        case .float8: return Double(value.wholeText).map { writer.writeFloat64($0) }
        case .uuid: return UInt128(value.wholeText.filter { $0 != "-" }, radix: 16).map { writer.writeInteger($0) }
        default:
            writer.writeInt32(Int32(value.count))
            for start in stride(from: 0, to: value.count, by: 8) {
                writer.writeUInt8((start..<start + 8).reduce(0) { $0 << 1 | ($1 < value.count ? value[$1] & 1 : 0) })
            }
            return ()
        }
    }

    // MARK: Arrays

    private typealias Element = (value: SharedBytes, kind: Kind)

    private func elements(of list: SharedBytes) throws(PostgresError) -> [Element] {
        var (cursor, elements) = (JSONCursor(list), [Element]())
        do throws(JSONFault) {
            guard case .array = try cursor.readToken() else { throw cursor.expected("a list") }
            while try cursor.hasElement() {
                switch try cursor.readToken() {
                case .null: elements.append((.empty, .null))
                case .boolean(let flag): elements.append((SharedBytes("\(flag)"), .boolean))
                case .number(let place): elements.append((list.slice(place), .number))
                case .string(let text) where text.hasEscapes: elements.append((SharedBytes(text.text(in: list)), .text))
                case .string(let text): elements.append((list.slice(text.content), .text))
                case .array, .object: throw cursor.expected("a scalar")
                }
            }
        } catch {
            throw misfit
        }
        return elements
    }

    /// The number of dimensions, whether there are nulls, the elements' type, each dimension's length and lower bound,
    /// and the elements. An empty array has no dimension.
    private func writeBinary(_ elements: [Element], to writer: inout ByteWriter) throws(PostgresError) {
        writer.writeInt32(elements.isEmpty ? 0 : 1)
        writer.writeInt32(elements.contains { $0.kind == .null } ? 1 : 0)
        writer.writeInteger(type.scalar.rawValue)
        guard !elements.isEmpty else { return }
        writer.writeInt32(Int32(elements.count))
        writer.writeInt32(1)
        let encoder = CellEncoder(type: PostgresType(type.scalar, modifier: type.modifier), isBinary: true)
        for (value, kind) in elements { try encoder.writeField(value, kind, to: &writer) }
    }

    private func writeText(_ elements: [Element], to writer: inout ByteWriter) throws(PostgresError) {
        var element = ByteWriter()
        writer.write("{")
        for (index, (value, kind)) in elements.enumerated() {
            if index > 0 { writer.write(",") }
            guard kind != .null else {
                writer.writeUTF8("NULL")
                continue
            }
            element.reset()
            try writeScalar(value, kind, to: &element)
            let needsQuotes =
                element.count == 0 || element.bytes.contains { $0 <= .space || "{},\"\\".utf8.contains($0) }
                || element.count == 4 && element.text.uppercased() == "NULL"
            if needsQuotes { writer.write("\"") }
            for byte in element.bytes {
                if byte == .quote || byte == .backslash { writer.write("\\") }
                writer.writeUInt8(byte)
            }
            if needsQuotes { writer.write("\"") }
        }
        writer.write("}")
    }
}
