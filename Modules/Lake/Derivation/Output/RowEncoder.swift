// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Primitives
internal import RecordBatch
internal import Text

/// The rows of one run of a query, as keys and values.
struct EncodedRows {
    struct Row {
        /// The number of its input record.
        let number: Int
        /// Places in `bytes`.
        let key: Range<Int>?
        let value: Range<Int>
        /// Why the output's schema cannot hold the row, if it cannot.
        let misfit: String?
    }

    var bytes = SharedBytes.empty
    /// By ascending number. The rows of one record are in the order in which DuckDB has made them.
    var rows: [Row] = []

    subscript(place: Range<Int>) -> SharedBytes { bytes.slice(from: place.lowerBound, count: place.count) }
}

/// Turns the lines that a `ResidentQuery` prints into Avro, Protobuf or JSON.
struct RowEncoder {
    typealias Malformed = PrintedCursor.Malformed

    /// A zero, and the id of the schema.
    static let tagByteCount = 5

    var cursor: PrintedCursor
    var writer: ByteWriter
    /// The last string. It is reused to spare allocations.
    var text: [UInt8] = []
    /// Why a schema cannot hold the present row.
    var misfit: String?
    /// The value of the present row's input record; nil if the output has a schema, whose types are fixed.
    var plainInput: SharedBytes?

    /// - Parameter numbers: Those of the `records` that the query was given.
    static func encode(
        _ lines: [UInt8], of plan: DerivationPlan, numbers: Range<Int>, among records: [InputRecord], schemaID: Int32
    )
        throws(Malformed) -> EncodedRows
    {
        var encoder = RowEncoder(lines)
        var rows: [EncodedRows.Row] = []
        let keyIndex = plan.query.fields.firstIndex { $0.name == plan.query.key?.name }
        while !encoder.cursor.isAtEnd {
            let row = try encoder.writeRow(of: plan, among: records, keyIndex: keyIndex, schemaID: schemaID)
            guard numbers.contains(row.number) else { throw Malformed() }
            rows.append(row)
        }
        rows.sort { $0.number < $1.number }
        return EncodedRows(bytes: encoder.writer.shared, rows: rows)
    }

    private init(_ lines: [UInt8]) {
        cursor = PrintedCursor(lines)
        writer = ByteWriter(capacity: lines.count)
    }

    private mutating func writeRow(
        of plan: DerivationPlan, among records: [InputRecord], keyIndex: Int?, schemaID: Int32
    )
        throws(Malformed) -> EncodedRows.Row
    {
        let keyType = plan.query.key?.type
        try cursor.skip("[")
        let number = Int(try cursor.readInteger())
        try cursor.skip(",")
        var key: Range<Int>?
        if !cursor.maybeSkipNull() {
            if case .bytes? = keyType { try readBase64() } else { try cursor.readString(into: &text) }
            key = writer.count..<writer.count + text.count
            writer.writeBytes(text)
        }
        try cursor.skip(",")
        let start = writer.count
        misfit = nil
        plainInput = !plan.hasSchema && records.indices.contains(number) ? records[number].record.value : nil
        if plan.hasSchema {
            writer.writeUInt8(0)
            writer.writeInt32(schemaID)
        }
        switch plan.encoding {
        case .avro: try write(plan.query.fields)
        case .protobuf(let schema): try write(plan.query.fields, by: schema)
        case .json(let members, _):
            // The key has the text of its field, and DuckDB spells numbers and times in other ways.
            if let place = try write(members, keyIndex: keyIndex), key != nil {
                switch keyType {
                case .decimal?, .double?: key = place
                case .date?, .time?, .timestamp?, .localTimestamp?: key = place.dropFirst().dropLast()
                default: break
                }
            }
        }
        try cursor.skip("]")
        try cursor.skip("\n")
        return EncodedRows.Row(
            number: number, key: key, value: start..<writer.count, misfit: plan.hasSchema ? misfit : nil)
    }

    private mutating func write(_ fields: [OutputType.Field]) throws(Malformed) {
        try cursor.skip("[")
        for index in fields.indices {
            if index > 0 { try cursor.skip(",") }
            try write(nullable: fields[index].type)
        }
        try cursor.skip("]")
    }

    private mutating func write(nullable type: OutputType) throws(Malformed) {
        guard !cursor.maybeSkipNull() else { return writer.writeVarint64(0) }
        writer.writeVarint64(1)
        switch type {
        case .boolean: writer.writeBool(cursor.readBoolean())
        case .int, .long, .date, .time, .timestamp, .localTimestamp: writer.writeVarint64(try cursor.readInteger())
        // The writer is big-endian, and Avro's floats are not.
        case .float: writer.writeInteger(Float(try cursor.readDouble()).bitPattern.byteSwapped)
        case .double: writer.writeInteger(try cursor.readDouble().bitPattern.byteSwapped)
        case .decimal: write(unscaled: try cursor.readUnscaled())
        case .string, .uuid, .json:
            try cursor.readString(into: &text)
            writeText()
        case .bytes:
            try readBase64()
            writeText()
        case .list(let element): try writeBlocks(of: element, hasKeys: false)
        case .map(let element): try writeBlocks(of: element, hasKeys: true)
        case .record(let fields): try write(fields)
        }
    }

    /// A block's count precedes its elements. Up to 63, it takes one byte, and so can be filled in afterwards.
    private mutating func writeBlocks(of element: OutputType, hasKeys: Bool) throws(Malformed) {
        try cursor.skip("[")
        var hasMore = !cursor.maybeSkip("]")
        while hasMore {
            let start = writer.count
            var count: UInt8 = 0
            writer.writeUInt8(0)
            while hasMore, count < 63 {
                if hasKeys { try writeEntry(of: element) } else { try write(nullable: element) }
                count += 1
                hasMore = cursor.maybeSkip(",")
            }
            writer.overwriteInteger(count << 1, at: start)
            if !hasMore { try cursor.skip("]") }
        }
        writer.writeVarint64(0)
    }

    private mutating func writeEntry(of element: OutputType) throws(Malformed) {
        try cursor.skip("[")
        try cursor.readString(into: &text)
        writeText()
        try cursor.skip(",")
        try write(nullable: element)
        try cursor.skip("]")
    }

    private mutating func write(unscaled: Int128) {
        let byteCount = unscaled.signedByteCount
        writer.writeVarint64(Int64(byteCount))
        for index in (0..<byteCount).reversed() {
            writer.writeUInt8(UInt8(truncatingIfNeeded: unscaled >> (8 * index)))
        }
    }

    mutating func readBase64() throws(Malformed) {
        try cursor.readString(into: &text)
        guard let bytes = Base64.decode(String(decoding: text, as: UTF8.self)) else { throw Malformed() }
        text = bytes
    }

    private mutating func writeText() {
        writer.writeVarint64(Int64(text.count))
        writer.writeBytes(text)
    }
}

extension Int128 {
    /// The fewest bytes that hold it in two's complement.
    var signedByteCount: Int { (Self.bitWidth - (self < 0 ? ~self : self).leadingZeroBitCount) / 8 + 1 }
}
