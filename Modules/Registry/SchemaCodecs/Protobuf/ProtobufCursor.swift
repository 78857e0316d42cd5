// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Text

/// Reads the fields of one Protobuf message from untrusted bytes, without allocating.
///
/// The caller takes each tag from `nextField`, and then reads or enters its value. The rules and limits of the encoding
/// are all here, so validation, decoding, masks and tables agree on them. To look ahead, read from a copy.
public struct ProtobufCursor {
    public typealias Tag = (number: Int32, wireType: ProtoWireType)
    /// The bits of a number, or else where the content is. `tagCount` counts the tags read within a group.
    public typealias Value = (bits: UInt64, content: Range<Int>?, tagCount: Int)
    /// A message or a packed list. No read goes beyond `end`. `group` is the field whose end tag closes it, or else 0.
    public typealias Scope = (end: Int, group: Int32, depth: Int)

    /// Messages within messages; the limit of protobuf's own libraries.
    @inlinable public static var depthMax: Int { 100 }

    @usableFromInline var reader: ByteReader
    @usableFromInline var scope: Scope

    /// - Parameter depth: The level of the message in `range`, from 1.
    @inlinable public init(_ bytes: SharedBytes, in range: Range<Int>, depth: Int = 1) {
        reader = ByteReader(bytes, from: range.lowerBound)
        scope = (range.upperBound, 0, depth)
    }

    @inlinable public init(_ bytes: SharedBytes, from position: Int = 0) {
        self.init(bytes, in: position..<bytes.count)
    }

    @inlinable public var bytes: SharedBytes { reader.bytes }
    @inlinable public var position: Int { reader.position }
    /// The bytes that are left of the packed list or the length-delimited message at hand.
    @inlinable public var remaining: Int { scope.end &- position }

    /// Nil at the end of the message at hand.
    @inlinable @inline(__always)
    public mutating func nextField() throws(DecodeError) -> Tag? {
        if remaining == 0, scope.group == 0 { return nil }
        let start = position
        let tag = try readVarint()
        let number = Int32(truncatingIfNeeded: tag >> 3)
        if tag >> 32 == 0, number != 0 {
            switch tag & 7 {
            case 0: return (number, .varint)
            case 1: return (number, .fixed64)
            case 2: return (number, .counted)
            case 3: return (number, .groupStart)
            case 4 where number == scope.group: return nil
            case 5: return (number, .fixed32)
            default: break
            }
        }
        throw DecodeError(.invalidValue(Int64(truncatingIfNeeded: tag)), at: start)
    }

    // MARK: Values

    /// The bits of a number, which `ProtoScalar.number(of:)` gives their meaning.
    @inlinable @inline(__always)
    public mutating func readNumber(_ wireType: ProtoWireType) throws(DecodeError) -> UInt64 {
        switch wireType {
        case .fixed32:
            try require(4)
            return UInt64(try reader.readInteger(as: UInt32.self).byteSwapped)
        case .fixed64:
            try require(8)
            return try reader.readInteger(as: UInt64.self).byteSwapped
        default: return try readVarint()
        }
    }

    /// - Returns: Where the content of a length-delimited value is in `bytes`.
    @inlinable @inline(__always)
    public mutating func readBytes(mustBeUTF8: Bool = false) throws(DecodeError) -> Range<Int> {
        let count = try readLength()
        let start = position
        try reader.skip(count)
        if mustBeUTF8, !reader.bytes.isUTF8(in: start..<position) { throw DecodeError(.invalidUTF8, at: start) }
        return start..<position
    }

    /// Reads or skips a value of any wire type.
    @inlinable @inline(__always) @discardableResult
    public mutating func readValue(of tag: Tag) throws(DecodeError) -> Value {
        switch tag.wireType {
        case .counted: (0, try readBytes(), 0)
        case .groupStart: try readGroup(tag)
        default: (try readNumber(tag.wireType), nil, 0)
        }
    }

    @usableFromInline @inline(never)
    mutating func readGroup(_ tag: Tag) throws(DecodeError) -> Value {
        let outer = try enterMessage(tag)
        var content = position..<position
        var tagCount = 1
        while let inner = try nextField() {
            tagCount += try 1 + readValue(of: inner).tagCount
            content = content.lowerBound..<position
        }
        leave(to: outer)
        return (0, content, tagCount)
    }

    // MARK: Values with parts

    /// Begins a group or a length-delimited message. The caller reads all of its fields, and then calls `leave`.
    @inlinable @inline(__always)
    public mutating func enterMessage(_ tag: Tag) throws(DecodeError) -> Scope {
        let outer = scope
        if case .groupStart = tag.wireType { scope.group = tag.number } else { _ = try enterPacked() }
        scope.depth &+= 1
        guard scope.depth <= Self.depthMax else { throw DecodeError(.nestingTooDeep(scope.depth), at: position) }
        return outer
    }

    /// Begins a packed list. The caller reads numbers while bytes remain, and then calls `leave`.
    @inlinable @inline(__always)
    public mutating func enterPacked() throws(DecodeError) -> Scope {
        let outer = scope
        let count = try readLength()
        scope = (position + count, 0, outer.depth)
        return outer
    }

    @inlinable @inline(__always)
    public mutating func leave(to outer: Scope) { scope = outer }

    @inlinable @inline(__always)
    mutating func readLength() throws(DecodeError) -> Int {
        let count = Int(clamping: try readVarint())
        try require(count)
        return count
    }

    @inlinable @inline(__always)
    mutating func readVarint() throws(DecodeError) -> UInt64 {
        let value = try reader.readUnsignedVarint64()
        guard remaining >= 0 else { throw DecodeError(.truncated(needed: 1, available: 0), at: scope.end) }
        return value
    }

    @inlinable @inline(__always)
    func require(_ count: Int) throws(DecodeError) {
        guard count <= remaining else {
            throw DecodeError(.truncated(needed: count, available: remaining), at: position)
        }
    }
}

extension ProtoScalar {
    /// What the bits mean: a whole number in 64 bits with its sign, 0 or 1 for a bool, or the bits of a float
    /// or double. Bits beyond the size of the type are ignored.
    @inlinable @inline(__always)
    public func number(of bits: UInt64) -> UInt64 {
        let low = bits & 0xffff_ffff
        return switch self {
        case .bool: bits == 0 ? 0 : 1
        case .int32, .sfixed32: UInt64(truncatingIfNeeded: Int32(truncatingIfNeeded: bits))
        case .uint32: low
        case .sint32: (low >> 1) ^ (0 &- (low & 1))
        case .sint64: (bits >> 1) ^ (0 &- (bits & 1))
        default: bits
        }
    }
}
