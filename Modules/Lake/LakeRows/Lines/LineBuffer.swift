// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// JSON text that grows at its end.
@safe final class LineBuffer {
    // Invariant: `base` points to `capacity` bytes that this object owns, and the first `count` are written. Every
    // store follows a `reserve` for at least its size.
    private var base: UnsafeMutableRawPointer
    private var capacity: Int
    private(set) var count = 0

    private static let base64Digits: StaticString = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

    init(capacity: Int = 4_096) {
        self.capacity = capacity
        unsafe base = .allocate(byteCount: capacity, alignment: 8)
    }

    deinit { unsafe base.deallocate() }

    /// Shares the memory, so it is valid only until the next write.
    var finished: SharedBytes { unsafe SharedBytes(base: base, count: count, owner: self) }

    @inline(__always)
    private func reserve(_ byteCount: Int) {
        if capacity - count < byteCount { grow(by: byteCount) }
    }

    @inline(never)
    private func grow(by byteCount: Int) {
        capacity = max(2 * capacity, count + byteCount)
        let larger = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: 8)
        unsafe larger.copyMemory(from: base, byteCount: count)
        unsafe base.deallocate()
        unsafe base = larger
    }

    subscript(index: Int) -> UInt8 {
        get {
            precondition(index >= 0 && index < count, "byte \(index) of \(count)")
            return unsafe base.load(fromByteOffset: index, as: UInt8.self)
        }
        set {
            precondition(index >= 0 && index < count, "byte \(index) of \(count)")
            unsafe base.storeBytes(of: newValue, toByteOffset: index, as: UInt8.self)
        }
    }

    func rewind(to position: Int) {
        precondition(position >= 0 && position <= count, "position \(position) of \(count)")
        count = position
    }

    /// Takes out what was written since `position`.
    func cut(from position: Int) -> SharedBytes {
        let end = count
        rewind(to: position)
        return unsafe SharedBytes(count: end - position) {
            unsafe $0.copyMemory(from: UnsafeRawBufferPointer(start: base + position, count: end - position))
        }
    }

    /// Removes the bytes that it hashes. Using the end of a buffer spares every row several allocations.
    func takeHash(from position: Int, under key: UInt128) -> UInt128 {
        let end = count
        rewind(to: position)
        // Proof: the hash keeps no bytes, and this object outlives the call. So they need no owner to retain.
        defer { withExtendedLifetime(self) {} }
        let bytes = unsafe SharedBytes(base: base + position, count: end - position, owner: nil)
        return SubjectHash.hash(of: bytes, under: key)
    }

    // MARK: Bytes as they are

    @inline(__always)
    func append(_ character: Unicode.Scalar) {
        reserve(1)
        unsafe base.storeBytes(of: UInt8(truncatingIfNeeded: character.value), toByteOffset: count, as: UInt8.self)
        count += 1
    }

    @inline(__always)
    private func append(raw bytes: UnsafeRawBufferPointer) {
        guard let start = bytes.baseAddress else { return }
        reserve(bytes.count)
        unsafe (base + count).copyMemory(from: start, byteCount: bytes.count)
        count += bytes.count
    }

    @inline(__always)
    func append(literal: StaticString) {
        unsafe append(raw: UnsafeRawBufferPointer(start: literal.utf8Start, count: literal.utf8CodeUnitCount))
    }

    func append(_ bytes: SharedBytes) { unsafe bytes.withUnsafeBytes { unsafe append(raw: $0) } }

    @inline(__always)
    func append(_ range: Range<Int>, of texts: [UInt8]) {
        unsafe texts.withUnsafeBytes { unsafe append(raw: UnsafeRawBufferPointer(rebasing: $0[range])) }
    }

    func append(bigEndian number: some FixedWidthInteger) {
        unsafe withUnsafeBytes(of: number.bigEndian) { unsafe append(raw: $0) }
    }

    func append(contentsOf other: LineBuffer) {
        unsafe append(raw: UnsafeRawBufferPointer(start: other.base, count: other.count))
    }

    func append(verbatim text: String) {
        var text = text
        text.withUTF8 { unsafe append(raw: UnsafeRawBufferPointer($0)) }
    }

    /// Ends an object or an array, each of whose parts is followed by a comma.
    @inline(__always)
    func close(_ bracket: Unicode.Scalar) {
        if self[count - 1] == UInt8(ascii: ",") { count -= 1 }
        append(bracket)
    }

    // MARK: Values

    func append(integer: Int64) {
        if integer < 0 { append("-") }
        append(digits: integer.magnitude)
    }

    func append(digits number: UInt64, countMin: Int = 1) {
        var (digitCount, limit) = (1, UInt64(10))
        while digitCount < 20, number >= limit { (digitCount, limit) = (digitCount + 1, limit &* 10) }
        digitCount = max(digitCount, countMin)
        reserve(digitCount)
        var rest = number
        for place in (count..<count + digitCount).reversed() {
            unsafe base.storeBytes(of: 0x30 + UInt8(truncatingIfNeeded: rest % 10), toByteOffset: place, as: UInt8.self)
            rest /= 10
        }
        count += digitCount
    }

    func append(string: String) {
        var string = string
        string.withUTF8 { _ = unsafe append(escaping: UnsafeRawBufferPointer($0)) }
    }

    /// - Returns: False, with nothing written, unless the bytes are UTF-8.
    func append(string: SharedBytes) -> Bool { unsafe string.withUnsafeBytes { unsafe append(escaping: $0) } }

    private func append(escaping bytes: UnsafeRawBufferPointer) -> Bool {
        reserve(6 * bytes.count + 2)
        let ones: UInt64 = 0x0101_0101_0101_0101
        var (target, position, seen) = unsafe (base + count, 0, UInt64(0))
        func put(_ byte: UInt8) {
            unsafe target.storeBytes(of: byte, as: UInt8.self)
            unsafe target += 1
        }
        put(0x22)
        while position < bytes.count {
            // Eight bytes at once, of which those before a control character, a quote or a backslash count.
            if position + 8 <= bytes.count {
                let word = unsafe bytes.loadUnaligned(fromByteOffset: position, as: UInt64.self).littleEndian
                let special =
                    (word &- ones * 0x20) | ((word ^ (ones * 0x22)) &- ones) | ((word ^ (ones * 0x5c)) &- ones)
                let plainCount = (special & ~word & (ones * 0x80)).trailingZeroBitCount / 8
                unsafe target.storeBytes(of: word.littleEndian, as: UInt64.self)
                unsafe target += plainCount
                (position, seen) = (position + plainCount, seen | word)
                if plainCount == 8 { continue }
            }
            let byte = unsafe bytes[position]
            (position, seen) = (position + 1, seen | UInt64(byte))
            if byte < 0x20 {
                unsafe target.storeBytes(of: UInt32(0x3030_755c).littleEndian, as: UInt32.self)
                unsafe target += 4
                put(0x30 + byte >> 4)
                put(byte & 15 < 10 ? 0x30 + byte & 15 : 0x57 + byte & 15)
            } else {
                if byte == 0x22 || byte == 0x5c { put(0x5c) }
                put(byte)
            }
        }
        put(0x22)
        guard
            unsafe seen & (ones * 0x80) == 0
                || (try? UTF8Span(validating: bytes.bindMemory(to: UInt8.self).span)) != nil
        else { return false }
        count = unsafe target - base
        return true
    }

    /// `Base64.encode` makes a `String`, which takes many times as long.
    func append(base64 bytes: SharedBytes) {
        append("\"")
        let length = (bytes.count + 2) / 3 * 4
        reserve(length)
        let (digits, target) = unsafe (Self.base64Digits.utf8Start, base + count)
        @inline(__always) func put(_ bits: Int, as group: Int) {
            let front = unsafe UInt32(digits[bits >> 18 & 63]) | UInt32(digits[bits >> 12 & 63]) << 8
            let back = unsafe UInt32(digits[bits >> 6 & 63]) | UInt32(digits[bits & 63]) << 8
            unsafe target.storeBytes(of: (front | back << 16).littleEndian, toByteOffset: 4 * group, as: UInt32.self)
        }
        let (wholeCount, left) = bytes.count.quotientAndRemainder(dividingBy: 3)
        for group in 0..<wholeCount {
            let pair: UInt16 = bytes.loadBigEndian(at: 3 * group)
            put(Int(pair) << 8 | Int(bytes[3 * group + 2]), as: group)
        }
        count += length
        if left > 0 {
            let second = left == 2 ? Int(bytes[bytes.count - 1]) : 0
            put(Int(bytes[bytes.count - left]) << 16 | second << 8, as: wholeCount)
            for place in 1...3 - left { self[count - place] = UInt8(ascii: "=") }
        }
        append("\"")
    }
}
