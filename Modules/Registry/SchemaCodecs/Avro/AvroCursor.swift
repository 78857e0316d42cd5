// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Text

/// Reads one value in Avro's binary encoding from untrusted bytes, without allocating.
///
/// The caller follows the schema and asks for each part in turn, also for nulls. The rules and limits of the encoding
/// are all here, so validation, decoding, masks and tables agree on them. A cursor that has thrown is of no more use.
public struct AvroCursor {
    /// The most records, unions, arrays and maps around a value, which recursive types would leave unbounded.
    @inlinable public static var depthMax: Int { 512 }

    @usableFromInline var reader: ByteReader
    @usableFromInline var depth: Int
    /// Nulls, records and `fixed` values can take no bytes, so a few bytes could claim any number of them.
    @usableFromInline var byteFreeValueCount: Int
    @usableFromInline let byteFreeValueCountMax: Int

    @inlinable public init(_ bytes: SharedBytes, from position: Int = 0) {
        reader = ByteReader(bytes, from: position)
        depth = 0
        byteFreeValueCount = 0
        // Real data stays far below this.
        byteFreeValueCountMax = 65_536 + 16 * (bytes.count - position)
    }

    @inlinable public var bytes: SharedBytes { reader.bytes }
    @inlinable public var position: Int { reader.position }

    /// Throws unless the value has used all of the bytes.
    @inlinable public func finish() throws(DecodeError) { try reader.finish() }

    // MARK: Scalars

    @inlinable @inline(__always)
    public mutating func readNull() throws(DecodeError) { try countByteFreeValue() }

    @inlinable @inline(__always)
    public mutating func readBoolean() throws(DecodeError) -> Bool {
        let byte = try reader.readUInt8()
        guard byte <= 1 else { throw DecodeError(.invalidValue(Int64(byte)), at: position) }
        return byte == 1
    }

    @inlinable @inline(__always)
    public mutating func readInt() throws(DecodeError) -> Int64 {
        let value = try readLong()
        guard Int32(exactly: value) != nil else { throw DecodeError(.invalidValue(value), at: position) }
        return value
    }

    @inlinable @inline(__always)
    public mutating func readLong() throws(DecodeError) -> Int64 { try reader.readVarint64() }

    @inlinable @inline(__always)
    public mutating func readFloat() throws(DecodeError) -> Float {
        Float(bitPattern: try reader.readInteger(as: UInt32.self).byteSwapped)
    }

    @inlinable @inline(__always)
    public mutating func readDouble() throws(DecodeError) -> Double {
        Double(bitPattern: try reader.readInteger(as: UInt64.self).byteSwapped)
    }

    /// - Returns: Where the content is in `bytes`, as do `readString` and `readFixed`.
    @inlinable @inline(__always)
    public mutating func readBytes() throws(DecodeError) -> Range<Int> {
        let count = Int(try readLong())
        return try take(count)
    }

    @inlinable @inline(__always)
    public mutating func readString() throws(DecodeError) -> Range<Int> {
        let text = try readBytes()
        guard reader.bytes.isUTF8(in: text) else { throw DecodeError(.invalidUTF8, at: text.lowerBound) }
        return text
    }

    @inlinable @inline(__always)
    public mutating func readFixed(byteCount: Int) throws(DecodeError) -> Range<Int> {
        try countByteFreeValue()
        return try take(byteCount)
    }

    /// The position of an enum's symbol or of a union's branch.
    @inlinable @inline(__always)
    public mutating func readIndex(below count: Int) throws(DecodeError) -> Int {
        let index = Int(try readLong())
        guard index >= 0, index < count else { throw DecodeError(.invalidValue(Int64(index)), at: position) }
        // The index pays for the null that it may choose.
        byteFreeValueCount &-= 1
        return index
    }

    // MARK: Values with parts

    /// Begins a union, an array or a map, which `leave` ends.
    @inlinable @inline(__always)
    public mutating func enter() throws(DecodeError) {
        depth &+= 1
        guard depth <= Self.depthMax else { throw DecodeError(.nestingTooDeep(depth), at: position) }
    }

    /// Begins a record, which `leave` ends.
    @inlinable @inline(__always)
    public mutating func enterRecord() throws(DecodeError) {
        try countByteFreeValue()
        try enter()
    }

    @inlinable @inline(__always)
    public mutating func leave() { depth &-= 1 }

    /// How many items follow in an array or map, and whether the block states its size in bytes; nil after the last.
    ///
    /// The size is not checked, because the libraries of clients ignore it when they read the items.
    @inlinable @inline(__always)
    public mutating func readBlock() throws(DecodeError) -> (count: Int, hasSize: Bool)? {
        let count = try readLong()
        if count < 0 { _ = try readLong() }
        return count == 0 ? nil : (Int(clamping: count.magnitude), count < 0)
    }

    @inlinable @inline(__always)
    mutating func take(_ count: Int) throws(DecodeError) -> Range<Int> {
        let start = position
        try reader.skip(count)
        return start..<position
    }

    @inlinable @inline(__always)
    mutating func countByteFreeValue() throws(DecodeError) {
        byteFreeValueCount &+= 1
        guard byteFreeValueCount <= byteFreeValueCountMax else {
            throw DecodeError(.countTooLarge(byteFreeValueCount, limit: byteFreeValueCountMax), at: position)
        }
    }
}

extension AvroCursor {
    enum Scalar {
        case null
        case boolean(Bool)
        case integer(Int64)
        case float(Float)
        case double(Double)
        case bytes(Range<Int>)
        case string(Range<Int>)
    }

    @inline(__always)
    mutating func read(_ primitive: AvroPrimitive) throws(DecodeError) -> Scalar {
        switch primitive {
        case .null:
            try readNull()
            return .null
        case .boolean: return .boolean(try readBoolean())
        case .int: return .integer(try readInt())
        case .long: return .integer(try readLong())
        case .float: return .float(try readFloat())
        case .double: return .double(try readDouble())
        case .bytes: return .bytes(try readBytes())
        case .string: return .string(try readString())
        }
    }
}
