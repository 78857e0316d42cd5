// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Walks uncompressed records without allocating: reads lengths, skips contents.
@safe struct RecordCursor {
    // Invariant: `start` ≤ `position` ≤ `end`, all in one buffer that the creator keeps alive while it uses the cursor.
    // Every load follows a comparison with `end`, or with a record end that was itself compared with `end`.
    private let start: UnsafeRawPointer
    private let end: UnsafeRawPointer
    private var position: UnsafeRawPointer
    /// Whether `next` has stepped over a header that may be an `OriginHeader`.
    private(set) var mayHaveDeadLetters = false

    /// - Precondition: the bytes stay valid and unchanged for as long as the cursor is used.
    @unsafe init(_ bytes: UnsafeRawBufferPointer) {
        // For an empty buffer any address will do, because nothing is loaded from it.
        unsafe start = bytes.baseAddress ?? UnsafeRawPointer(bitPattern: 1).unsafelyUnwrapped
        unsafe end = start + bytes.count
        unsafe position = start
    }

    var offset: Int { unsafe position - start }
    var remaining: Int { unsafe end - position }

    /// The fields of a record that batch validation needs.
    struct Summary {
        let timestampDelta: Int64
        let offsetDelta: Int64
        let hasKey: Bool
    }

    /// Steps over ordinary records, fast, until `count` are in `extremes` or one is not ordinary.
    mutating func walkOrdinary(upTo count: Int, into extremes: inout RecordExtremes) {
        var records = unsafe OrdinaryRecords(from: position, to: end)
        records.walk(upTo: count, into: &extremes)
        unsafe position = unsafe records.position
    }

    /// Steps over one record, proving that its fields fill its length exactly.
    @inline(never)
    mutating func next() throws(RecordDefect) -> Summary {
        let length = try unsafe readInt32(before: end, orElse: .truncated)
        guard length >= 0 else { throw .negativeLength }
        guard length <= remaining else { throw .truncated }
        let recordEnd = unsafe position + length
        guard length > 0 else { throw .fieldTooLong }
        unsafe position += 1  // The attributes byte is unused, so any value is accepted.
        let timestampDelta = try unsafe readVarint(before: recordEnd, byteCountMax: 10, orElse: .fieldTooLong)
        let offsetDelta = try unsafe readInt32(before: recordEnd, orElse: .fieldTooLong)
        let hasKey = try unsafe skipField(before: recordEnd)
        _ = try unsafe skipField(before: recordEnd)
        let headerCount = try unsafe readInt32(before: recordEnd, orElse: .fieldTooLong)
        if headerCount != 0 { try unsafe skipHeaders(headerCount, before: recordEnd) }
        guard unsafe position == recordEnd else { throw .lengthMismatch }
        return Summary(timestampDelta: timestampDelta, offsetDelta: Int64(offsetDelta), hasKey: hasKey)
    }

    /// Each header takes at least two bytes, so even a huge count stops at the end of the record.
    private mutating func skipHeaders(_ count: Int, before limit: UnsafeRawPointer) throws(RecordDefect) {
        guard count > 0 else { throw .negativeLength }
        for _ in 0..<count {
            let byteCount = try unsafe readInt32(before: limit, orElse: .fieldTooLong)
            guard byteCount >= 0 else { throw .negativeLength }
            guard unsafe byteCount <= limit - position else { throw .fieldTooLong }
            unsafe position += byteCount
            if unsafe Self.mayBeOriginHeader(endingAt: position, byteCount: byteCount) { mayHaveDeadLetters = true }
            _ = try unsafe skipField(before: limit)
        }
    }

    /// - Precondition: the header's name lies within the buffer.
    @inline(__always)
    static func mayBeOriginHeader(endingAt end: UnsafeRawPointer, byteCount: Int) -> Bool {
        OriginHeader.mayMatch(
            byteCount: byteCount, lastFourBytes: unsafe UInt32(littleEndian: (end - 4).loadUnaligned(as: UInt32.self)))
    }

    /// Skips a length-prefixed field. Returns false if the field is null (length −1).
    @inline(__always)
    private mutating func skipField(before limit: UnsafeRawPointer) throws(RecordDefect) -> Bool {
        let length = try unsafe readInt32(before: limit, orElse: .fieldTooLong)
        guard length >= 0 else {
            guard length == -1 else { throw .negativeLength }
            return false
        }
        guard unsafe length <= limit - position else { throw .fieldTooLong }
        unsafe position += length
        return true
    }

    @inline(__always)
    private mutating func readInt32(
        before limit: UnsafeRawPointer, orElse defect: RecordDefect
    ) throws(RecordDefect) -> Int {
        Int(truncatingIfNeeded: try unsafe readVarint(before: limit, byteCountMax: 5, orElse: defect))
    }

    /// A zigzag varint; nearly all take one or two bytes.
    @inline(__always)
    private mutating func readVarint(
        before limit: UnsafeRawPointer, byteCountMax: Int, orElse defect: RecordDefect
    ) throws(RecordDefect) -> Int64 {
        guard unsafe position < limit else { throw defect }
        let first = unsafe UInt64(position.load(as: UInt8.self))
        if first < 0x80 {
            unsafe position += 1
            return Self.unzigzag(first)
        }
        guard unsafe position + 1 < limit else { throw defect }
        let second = unsafe UInt64(position.load(fromByteOffset: 1, as: UInt8.self))
        if second < 0x80 {
            unsafe position += 2
            return Self.unzigzag(first & 0x7f | second << 7)
        }
        return try unsafe readLongVarint(before: limit, byteCountMax: byteCountMax, orElse: defect)
    }

    @inline(never)
    private mutating func readLongVarint(
        before limit: UnsafeRawPointer, byteCountMax: Int, orElse defect: RecordDefect
    ) throws(RecordDefect) -> Int64 {
        var value: UInt64 = 0
        // The last byte holds the remaining bits: 4 of 32 after four bytes, or 1 of 64 after nine.
        let lastByteMax: UInt64 = byteCountMax == 5 ? 0x0f : 0x01
        for index in 0..<byteCountMax {
            guard unsafe position < limit else { throw defect }
            let byte = unsafe UInt64(position.load(as: UInt8.self))
            unsafe position += 1
            guard index < byteCountMax - 1 || byte <= lastByteMax else { throw .varintTooLong }
            value |= (byte & 0x7f) << UInt64(7 * index)
            if byte < 0x80 { return Self.unzigzag(value) }
        }
        throw .varintTooLong
    }

    @inline(__always)
    static func unzigzag(_ value: UInt64) -> Int64 {
        Int64(bitPattern: value >> 1) ^ -Int64(bitPattern: value & 1)
    }
}
