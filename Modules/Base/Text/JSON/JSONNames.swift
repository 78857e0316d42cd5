// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The names in the objects that a `JSONCursor` has open, with which it finds a repeated one.
///
/// Different hashes prove that names differ, so ordinary objects need no allocation. An object moves its names into a
/// set only if two hashes are equal, or if no room is left.
package struct JSONNames {
    /// The state of one open object.
    package struct Object {
        /// The index of its first name.
        fileprivate let start: Int
        /// A Bloom filter with one bit for each name in each half, which saves most searches.
        fileprivate var filter: (low: UInt64, high: UInt64) = (0, 0)
        fileprivate var texts: Set<MemberName>?
    }

    fileprivate struct MemberName: Name {
        let rawValue: String
    }

    /// GitHub's webhooks have objects of about 100 members, inside others of 50.
    private var hashes = InlineArray<256, UInt32>(repeating: 0)
    /// The position of each name's opening quote.
    private var positions = InlineArray<256, UInt32>(repeating: 0)
    private var count = 0

    package init() {}

    /// Call this after the token that opens an object. It is `mutating` for the same reason as `has`.
    package mutating func open() -> Object { Object(start: count) }

    mutating func close(_ object: borrowing Object) { count = object.start }

    /// - Returns: Whether the name is new in the object.
    @inline(__always)
    mutating func insert(_ name: JSONString, of bytes: SharedBytes, into object: inout Object) -> Bool {
        let hash = name.hasEscapes ? Self.hash(ofEscaped: name, in: bytes) : Self.hash(of: name.content, in: bytes)
        let (low, high): (UInt64, UInt64) = (1 &<< (hash >> 20), 1 &<< (hash >> 26))
        let mayBeKnown = object.filter.low & low != 0 && object.filter.high & high != 0
        guard case nil = object.texts, count < hashes.count, !mayBeKnown || !has(hash, from: object.start),
            let position = UInt32(exactly: name.content.lowerBound - 1)
        else { return insertText(name, of: bytes, into: &object) }
        object.filter.low |= low
        object.filter.high |= high
        hashes[count] = hash
        positions[count] = position
        count += 1
        return true
    }

    /// It is `mutating` only because the compiler would otherwise copy the hashes.
    private mutating func has(_ hash: UInt32, from start: Int) -> Bool {
        let earlier = hashes.span.extracting(start..<count)
        // Without an early exit, the loop compares several hashes at once.
        var matchCount: UInt32 = 0
        for index in earlier.indices { matchCount &+= earlier[index] == hash ? 1 : 0 }
        return matchCount > 0
    }

    @inline(never)
    private mutating func insertText(_ name: JSONString, of bytes: SharedBytes, into object: inout Object) -> Bool {
        var texts = object.texts.take() ?? []
        defer { object.texts = texts }
        for index in object.start..<count {
            var cursor = JSONCursor(bytes, at: Int(positions[index]))
            if let earlier = try? cursor.readString() { texts.insert(MemberName(earlier.text(in: bytes))) }
        }
        count = object.start
        return texts.insert(MemberName(name.text(in: bytes))).inserted
    }

    @inline(__always)
    private static func hash(of place: Range<Int>, in bytes: SharedBytes) -> UInt32 {
        // The multiplier of Fibonacci hashing.
        func mix(_ hash: UInt64, _ word: UInt64) -> UInt64 { (hash ^ hash >> 32 ^ word) &* 0x9e37_79b9_7f4a_7c15 }
        var (hash, position) = (UInt64(0), place.lowerBound)
        while position <= place.upperBound &- 8 {
            hash = mix(hash, bytes.loadBigEndian(at: position))
            position &+= 8
        }
        var rest: UInt64 = 0
        if place.upperBound >= 8 {
            rest = bytes.loadBigEndian(at: place.upperBound - 8) & ~(.max &<< (8 &* (place.upperBound &- position)))
        } else {
            for index in position..<place.upperBound { rest = rest << 8 | UInt64(bytes[index]) }
        }
        return UInt32(truncatingIfNeeded: mix(hash, rest) >> 32)
    }

    @inline(never)
    private static func hash(ofEscaped name: JSONString, in bytes: SharedBytes) -> UInt32 {
        unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: name.content.count) { buffer in
            let count = unsafe name.unescape(bytes, into: buffer)
            // Proof: the bytes without an owner do not leave this closure.
            return hash(of: 0..<count, in: unsafe SharedBytes(base: buffer.baseAddress, count: count, owner: nil))
        }
    }
}
