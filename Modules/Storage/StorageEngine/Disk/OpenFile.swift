// SPDX-License-Identifier: Apache-2.0

import Glibc
import Synchronization

/// A reference-counted file descriptor. An operation in flight keeps its file open even after `Disk.close`.
final class OpenFile: Sendable {
    let id: FileID
    let descriptor: Int32
    /// The path at the time of opening, for use in messages. A rename does not update it.
    let path: String
    /// The size that `Disk.trim` has promised, until the file has it.
    private let trimmedSize = Mutex<Int64?>(nil)

    init(id: FileID, descriptor: Int32, path: String) {
        self.id = id
        self.descriptor = descriptor
        self.path = path
    }

    deinit { _ = Glibc.close(descriptor) }

    func beginTrim(to size: Int64) { trimmedSize.withLock { $0 = size } }

    /// Carries out a pending trim, or waits for the thread that does. After a fault the trim is still pending.
    func finishTrim() throws(DiskFault) {
        try trimmedSize.withLock { pending throws(DiskFault) in
            guard let size = pending else { return }
            try SystemCalls.truncate(self, to: size)
            pending = nil
        }
    }

    /// Like `finishTrim`, but gives up after a fault. The file then keeps its reserved space, as after a power cut.
    func endTrim() {
        try? finishTrim()
        trimmedSize.withLock { $0 = nil }
    }
}
