// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension SharedBytes {
    @inlinable public func isASCII(in range: Range<Int>) -> Bool {
        guard range.count >= 8 else { return range.allSatisfy { self[$0] < 0x80 } }
        let highBits: UInt64 = 0x8080_8080_8080_8080
        // The last eight bytes may overlap those before.
        var (bits, position) = (loadBigEndian(at: range.upperBound - 8) as UInt64, range.lowerBound)
        while position < range.upperBound - 8 {
            bits |= loadBigEndian(at: position)
            position &+= 8
        }
        return bits & highBits == 0
    }

    @inlinable public func isUTF8(in range: Range<Int>) -> Bool {
        if isASCII(in: range) { return true }
        return unsafe slice(from: range.lowerBound, count: range.count).withUnsafeBytes {
            unsafe (try? UTF8Span(validating: $0.bindMemory(to: UInt8.self).span)) != nil
        }
    }

    package func text(in range: Range<Int>) -> String {
        unsafe withUnsafeBytes { unsafe String(decoding: UnsafeRawBufferPointer(rebasing: $0[range]), as: UTF8.self) }
    }

    @inlinable public func slice(_ range: Range<Int>) -> SharedBytes {
        slice(from: range.lowerBound, count: range.count)
    }
}
