// SPDX-License-Identifier: Apache-2.0

import Primitives

/// Memory that the kernel or a worker reads into. It then serves as the owner of the resulting `SharedBytes`.
@safe final class ReadBuffer: @unchecked Sendable {
    // Proof of @unchecked: only one operation writes to it at a time, and it is never written after `shared` is called.
    let base: UnsafeMutableRawPointer
    let count: Int

    init(count: Int) {
        precondition(count >= 0, "a read of \(count) bytes")
        unsafe base = UnsafeMutableRawPointer.allocate(byteCount: max(1, count), alignment: 16)
        self.count = count
    }

    deinit { unsafe base.deallocate() }

    /// The first `count` bytes, which must already be written and must not change again.
    func shared(count: Int) -> SharedBytes {
        precondition(count <= self.count, "\(count) bytes of \(self.count)")
        return unsafe SharedBytes(base: UnsafeRawPointer(base), count: count, owner: self)
    }
}
