// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// Tells the process that much memory has been freed for good, so that it returns it to the system even while busy.
package enum MemoryRelease {
    private static let handler = Mutex<(@Sendable () -> Void)?>(nil)

    /// Call this on the thread that had allocated the memory.
    package static func request() { handler.withLock { $0?() } }

    /// - Parameter body: Runs on the requesting thread, for one request at a time.
    package static func onRequest(_ body: @escaping @Sendable () -> Void) { handler.withLock { $0 = body } }
}
