// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// The longest string of the protocol, in bytes. Old versions encode the length as an Int16. Flexible versions have the
/// same limit, so that a string received in one version can be returned in any other.
let stringByteCountMax = Int(Int16.max)

extension ByteReader {
    /// Refuses a version that no code was generated for.
    package func checkVersion(_ version: Int16, in valid: ClosedRange<Int16>) throws(DecodeError) {
        guard valid.contains(version) else { throw DecodeError(.invalidValue(Int64(version)), at: position) }
    }

    /// Reads a length or count: 32 bits, or in flexible versions a varint of the value plus one. Returns −1 for null.
    @inline(__always)
    private mutating func readLength(flexible: Bool) throws(DecodeError) -> Int {
        flexible ? Int(try readUnsignedVarint32()) - 1 : Int(try readInt32())
    }

    @inline(__always)
    private func refuseNull(unless nullable: Bool, at start: Int) throws(DecodeError) {
        guard nullable else { throw DecodeError(.unexpectedNull, at: start) }
    }

    package mutating func readNullableString(flexible: Bool, nullable: Bool = true) throws(DecodeError) -> String? {
        let start = position
        let length = flexible ? Int(try readUnsignedVarint32()) - 1 : Int(try readInt16())
        if length == -1 {
            try refuseNull(unless: nullable, at: start)
            return nil
        }
        guard length <= stringByteCountMax else {
            throw DecodeError(.countTooLarge(length, limit: stringByteCountMax), at: start)
        }
        return try readString(count: length)
    }

    package mutating func readString(flexible: Bool) throws(DecodeError) -> String {
        let start = position
        guard let text = try readNullableString(flexible: flexible) else {
            throw DecodeError(.unexpectedNull, at: start)
        }
        return text
    }

    package mutating func readNullableBytes(flexible: Bool, nullable: Bool = true) throws(DecodeError) -> SharedBytes? {
        let start = position
        let length = try readLength(flexible: flexible)
        if length == -1 {
            try refuseNull(unless: nullable, at: start)
            return nil
        }
        return try readBytes(count: length)
    }

    package mutating func readBytes(flexible: Bool) throws(DecodeError) -> SharedBytes {
        let start = position
        guard let bytes = try readNullableBytes(flexible: flexible) else {
            throw DecodeError(.unexpectedNull, at: start)
        }
        return bytes
    }

    package mutating func readRecordsField(flexible: Bool, nullable: Bool = true) throws(DecodeError) -> RecordsField {
        guard let bytes = try readNullableBytes(flexible: flexible, nullable: nullable) else { return .null }
        return .inline(bytes)
    }

    package mutating func readTopicID() throws(DecodeError) -> TopicID {
        TopicID(high: try readInteger(), low: try readInteger())
    }

    package mutating func readUUID() throws(DecodeError) -> ProtocolUUID {
        ProtocolUUID(high: try readInteger(), low: try readInteger())
    }

    /// The count of an array, checked against the bytes left; nil for null.
    private mutating func readCount(
        flexible: Bool, nullable: Bool, elementByteCountMin: Int
    ) throws(DecodeError) -> Int? {
        let start = position
        let count = try readLength(flexible: flexible)
        if count == -1 {
            try refuseNull(unless: nullable, at: start)
            return nil
        }
        return try checkCount(count, elementByteCountMin: elementByteCountMin)
    }

    /// How many of `count` elements to reserve up front: at most 64 bytes per remaining input byte, so that a small
    /// frame cannot claim much memory. The array grows further as elements are decoded.
    private func reservation<Element>(_ count: Int, of type: Element.Type) -> Int {
        min(count, remaining * 64 / MemoryLayout<Element>.stride)
    }

    /// An array of structs; nil for null.
    package mutating func readNullableArray<Element: DecodableStructure>(
        of type: Element.Type = Element.self, flexible: Bool, nullable: Bool = true, elementByteCountMin: Int,
        version: Int16
    ) throws(DecodeError) -> [Element]? {
        let claimed = try readCount(flexible: flexible, nullable: nullable, elementByteCountMin: elementByteCountMin)
        guard let count = claimed else { return nil }
        guard count > 0 else { return [] }
        var elements: [Element] = []
        elements.reserveCapacity(reservation(count, of: type))
        for _ in 0..<count { elements.append(try Element(decoding: &self, version: version)) }
        return elements
    }

    package mutating func readArray<Element: DecodableStructure>(
        of type: Element.Type = Element.self, flexible: Bool, elementByteCountMin: Int, version: Int16
    ) throws(DecodeError) -> [Element] {
        let elements = try readNullableArray(
            of: type, flexible: flexible, nullable: false, elementByteCountMin: elementByteCountMin, version: version)
        return elements ?? []
    }

    /// A struct after a byte that says whether it is there; nil when it is not.
    package mutating func readNullableStructure<Structure: DecodableStructure>(
        of type: Structure.Type = Structure.self, version: Int16
    ) throws(DecodeError) -> Structure? {
        let start = position
        switch try readInt8() {
        case -1: return nil
        case 1: return try Structure(decoding: &self, version: version)
        case let marker: throw DecodeError(.invalidValue(Int64(marker)), at: start)
        }
    }

    package mutating func readNullableIntegers<Integer: FixedWidthInteger>(
        of type: Integer.Type = Integer.self, flexible: Bool, nullable: Bool = true
    ) throws(DecodeError) -> [Integer]? {
        let claimed = try readCount(
            flexible: flexible, nullable: nullable, elementByteCountMin: MemoryLayout<Integer>.size)
        guard let count = claimed else { return nil }
        var elements: [Integer] = []
        elements.reserveCapacity(count)
        for _ in 0..<count { elements.append(try readInteger()) }
        return elements
    }

    package mutating func readIntegers<Integer: FixedWidthInteger>(
        of type: Integer.Type = Integer.self, flexible: Bool
    ) throws(DecodeError) -> [Integer] {
        try readNullableIntegers(of: type, flexible: flexible, nullable: false) ?? []
    }

    package mutating func readNullableStrings(flexible: Bool, nullable: Bool = true) throws(DecodeError) -> [String]? {
        let claimed = try readCount(
            flexible: flexible, nullable: nullable, elementByteCountMin: flexible ? 1 : 2)
        guard let count = claimed else { return nil }
        var elements: [String] = []
        elements.reserveCapacity(reservation(count, of: String.self))
        for _ in 0..<count { elements.append(try readString(flexible: flexible)) }
        return elements
    }

    package mutating func readStrings(flexible: Bool) throws(DecodeError) -> [String] {
        try readNullableStrings(flexible: flexible, nullable: false) ?? []
    }

    /// How many tagged fields follow.
    package mutating func readTaggedFieldCount() throws(DecodeError) -> Int {
        try checkCount(Int(try readUnsignedVarint32()), elementByteCountMin: 2)
    }

    /// The tag of the next tagged field and the end position of its value, which is checked against the input.
    package mutating func readTag() throws(DecodeError) -> (tag: UInt32, end: Int) {
        let tag = try readUnsignedVarint32()
        let size = Int(try readUnsignedVarint32())
        guard size <= remaining else {
            throw DecodeError(.truncated(needed: size, available: remaining), at: position)
        }
        return (tag, position + size)
    }

    /// Refuses a tagged field whose value was shorter or longer than it said.
    package func checkTagEnd(_ end: Int) throws(DecodeError) {
        guard position == end else { throw DecodeError(.invalidValue(Int64(end)), at: position) }
    }

    /// Skips the tagged fields of a struct that defines none.
    package mutating func skipTaggedFields() throws(DecodeError) {
        for _ in 0..<(try readTaggedFieldCount()) {
            let field = try readTag()
            try skip(field.end - position)
        }
    }
}
