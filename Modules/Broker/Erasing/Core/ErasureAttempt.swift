// SPDX-License-Identifier: Apache-2.0

/// How one attempt at a replica, a tier or a stray has ended.
package struct ErasureAttempt: Sendable {
    /// The records that are gone for good, also if the attempt has failed afterwards.
    var erasedCount: Int64
    var scannedCount: Int64
    /// The records that stay because they could not be decoded.
    var unreadCount: Int64
    /// Why the place needs another attempt, without a full stop; nil if it is done.
    var obstacle: String?

    package init(erasedCount: Int64 = 0, scannedCount: Int64 = 0, unreadCount: Int64 = 0, obstacle: String? = nil) {
        (self.erasedCount, self.scannedCount, self.obstacle) = (erasedCount, scannedCount, obstacle)
        self.unreadCount = unreadCount
    }
}
