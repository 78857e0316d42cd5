// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Primitives
internal import SchemaRegistry
internal import Text

extension RowEncoder {
    /// The years 1 to 9999, which Google's messages for dates and timestamps allow.
    private static let dayNumbers: ClosedRange<Int64> = -719_162...2_932_896
    private static let firstMessage = ProtobufSchema.bytes(ofMessageIndexes: [0])

    /// - Parameter schema: What `ProtobufDraft` has made of the fields.
    mutating func write(_ fields: [OutputType.Field], by schema: ProtobufSchema) throws(Malformed) {
        let message = schema.types.ownMessages[0]
        let record = try read(fields, as: message, schema.types)
        writer.writeBytes(Self.firstMessage)
        ProtoWriter(types: schema.types).write(record, as: message, to: &writer)
    }

    private mutating func read(_ fields: [OutputType.Field], as index: Int, _ types: ProtoTypes) throws(Malformed)
        -> ProtoRecord
    {
        let message = types.messages[index]
        var record = ProtoRecord()
        try cursor.skip("[")
        for (position, own) in fields.enumerated() {
            if position > 0 { try cursor.skip(",") }
            guard !cursor.maybeSkipNull() else { continue }
            guard let place = message.places[own.name] else { preconditionFailure("\(own.name) is not in the schema") }
            let field = message.fields[place]
            switch own.type {
            case .list(let element), .map(let element): try readElements(of: element, for: field, into: &record, types)
            default: record.set(try read(own.type, for: field, types), for: field)
            }
        }
        try cursor.skip("]")
        return record
    }

    private mutating func readElements(
        of type: OutputType, for field: ProtoTypes.Field, into record: inout ProtoRecord, _ types: ProtoTypes
    ) throws(Malformed) {
        let entry = types.isMap(field) ? types.messages[field.message].fields : nil
        try cursor.skip("[")
        var isFirst = true
        while !cursor.maybeSkip("]") {
            if !exchange(&isFirst, with: false) { try cursor.skip(",") }
            guard let entry else {
                if let value = try readElement(type, for: field, types) { record.set(value, for: field) }
                continue
            }
            var pair = ProtoRecord()
            try cursor.skip("[")
            pair.set(try read(.string, for: entry[0], types), for: entry[0])
            try cursor.skip(",")
            if let value = try readElement(type, for: entry[1], types) { pair.set(value, for: entry[1]) }
            try cursor.skip("]")
            record.set(.record(pair), for: field)
        }
    }

    private mutating func readElement(_ type: OutputType, for field: ProtoTypes.Field, _ types: ProtoTypes)
        throws(Malformed) -> ProtoRecord.Value?
    {
        guard cursor.maybeSkipNull() else { return try read(type, for: field, types) }
        misfit = "A list or a map has a null, which Protobuf does not allow."
        return nil
    }

    private mutating func read(_ type: OutputType, for field: ProtoTypes.Field, _ types: ProtoTypes) throws(Malformed)
        -> ProtoRecord.Value
    {
        func message(_ values: [ProtoRecord.Value]) -> ProtoRecord.Value {
            var record = ProtoRecord()
            for (value, part) in zip(values, types.messages[field.message].fields) { record.set(value, for: part) }
            return .record(record)
        }
        switch type {
        case .boolean: return .number(cursor.readBoolean() ? 1 : 0)
        case .int, .long: return .signed(try cursor.readInteger())
        case .float: return .number(UInt64(Float(try cursor.readDouble()).bitPattern))
        case .double: return .number(try cursor.readDouble().bitPattern)
        case .string, .uuid, .json:
            try cursor.readString(into: &text)
            return .bytes(SharedBytes(text))
        case .bytes:
            try readBase64()
            return .bytes(SharedBytes(text))
        case .decimal(let precision, let scale) where field.isMessage:
            let unscaled = try cursor.readUnscaled()
            let bytes = (0..<unscaled.signedByteCount).reversed().map {
                UInt8(truncatingIfNeeded: unscaled >> (8 * $0))
            }
            return message([.bytes(SharedBytes(bytes)), .signed(precision), .signed(scale)])
        case .decimal:
            let number = UInt64(exactly: try cursor.readUnscaled())
            if number == nil { misfit = "A DECIMAL(20,0) does not fit Protobuf's uint64. Cast it to DECIMAL(21,0)." }
            return .number(number ?? 0)
        case .date:
            let date = CivilDate(dayNumber: Int(checked(dayNumber: try cursor.readInteger())))
            return message([date.year, date.month, date.day].map(ProtoRecord.Value.signed))
        case .time:
            let (seconds, rest) = try cursor.readInteger().floorDivided(by: 1_000_000)
            let parts: [Int64] = [seconds / 3_600, seconds / 60 % 60, seconds % 60, rest * 1_000]
            return message(parts.map(ProtoRecord.Value.signed))
        case .localTimestamp, .timestamp:
            let (seconds, rest) = try cursor.readInteger().floorDivided(by: 1_000_000)
            _ = checked(dayNumber: seconds.floorDivided(by: 86_400).quotient)
            return message([.signed(seconds), .signed(rest * 1_000)])
        case .record(let fields): return .record(try read(fields, as: field.message, types))
        case .list, .map: preconditionFailure("\(field.name) has a list or a map directly within another")
        }
    }

    private mutating func checked(dayNumber: Int64) -> Int64 {
        guard !Self.dayNumbers.contains(dayNumber) else { return dayNumber }
        misfit = "A date or a timestamp is not within the years 1 to 9999, which Protobuf requires."
        return 0
    }
}

extension ProtoRecord.Value {
    fileprivate static func signed(_ number: some SignedInteger) -> Self { .number(UInt64(truncatingIfNeeded: number)) }
}

extension ProtoTypes.Field {
    fileprivate var message: Int {
        guard case .message(let index) = type else { preconditionFailure("\(name) is not a message") }
        return index
    }
}
