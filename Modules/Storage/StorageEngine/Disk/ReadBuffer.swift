// SPDX-License-Identifier: Apache-2.0

import Primitives

/// Memory that the kernel or a worker reads into. It then serves as the owner of the resulting `SharedBytes`.
@safe final class ReadBuffer: @unchecked Sendable {
    // Proof of @unchecked: only one operation writes to it at a time, and never to bytes that `shared` has given out.
    let base: UnsafeMutableRawPointer
    let count: Int
    private let allocation: UnsafeMutableRawPointer

    init(count: Int, alignment: Int = 16) {
        precondition(count >= 0, "a read of \(count) bytes")
        // glibc's own aligned allocation leaves small chunks on both sides, which keep freed buffers from merging.
        let start = UnsafeMutableRawPointer.allocate(byteCount: count + alignment, alignment: 16)
        let address = Int(bitPattern: start)
        unsafe allocation = unsafe start
        unsafe base = unsafe start + (address.roundedUp(to: alignment) - address)
        self.count = count
    }

    deinit { unsafe allocation.deallocate() }

    /// `pieces` in one run of memory that begins at a multiple of `alignment`. They are copied unless they are that.
    static func joined(_ pieces: [SharedBytes], alignment: Int) -> SharedBytes {
        if pieces.count == 1,
            unsafe pieces[0].withUnsafeBytes({ Int(bitPattern: $0.baseAddress) }).isMultiple(of: alignment)
        {
            return pieces[0]
        }
        return copying(pieces, alignment: alignment)
    }

    static func copying(_ pieces: [SharedBytes], alignment: Int = 16) -> SharedBytes {
        let buffer = ReadBuffer(count: pieces.reduce(0) { $0 + $1.count }, alignment: alignment)
        var filled = 0
        for piece in pieces {
            buffer.copy(piece, to: filled)
            filled += piece.count
        }
        return buffer.shared(count: filled)
    }

    func copy(_ piece: SharedBytes, to position: Int) {
        precondition(
            position >= 0 && piece.count <= count - position, "\(piece.count) bytes at \(position) of \(count)")
        let target = unsafe UnsafeMutableRawBufferPointer(start: base + position, count: piece.count)
        unsafe piece.withUnsafeBytes { unsafe target.copyMemory(from: $0) }
    }

    func copy(_ text: consuming String, to position: Int) {
        text.withUTF8 { copy(unsafe SharedBytes(base: $0.baseAddress, count: $0.count, owner: nil), to: position) }
    }

    func storeBigEndian<Integer: FixedWidthInteger & BitwiseCopyable>(_ value: Integer, at position: Int) {
        precondition(position >= 0 && Integer.bitWidth / 8 <= count - position, "a number at \(position) of \(count)")
        unsafe base.storeBytes(of: value.bigEndian, toByteOffset: position, as: Integer.self)
    }

    /// The first `count` bytes, which must already be written and must not change again.
    func shared(count: Int) -> SharedBytes {
        precondition(count <= self.count, "\(count) bytes of \(self.count)")
        return unsafe SharedBytes(base: UnsafeRawPointer(base), count: count, owner: self)
    }
}
