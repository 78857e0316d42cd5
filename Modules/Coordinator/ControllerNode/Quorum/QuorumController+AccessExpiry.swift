// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives

extension QuorumController {
    /// The cluster's time can be set, so a distant end is looked at again after this long.
    private static let accessExpiryLookMilliseconds: Int64 = 10_000

    /// When the active controller has to look for expired ACLs; nil if no ACL has an end.
    var accessExpiryDeadline: Instant? {
        guard isActive, let end = image.security.expiries.earliest else { return nil }
        let left = end.rawValue.clampedMinus(time.wallClock.rawValue)
        let due = time.now.advanced(byMilliseconds: min(max(0, left), Self.accessExpiryLookMilliseconds))
        return max(due, accessExpiryNotBefore)
    }

    func expireAccessEntries() {
        guard let due = accessExpiryDeadline, due <= time.now else { return }
        accessExpiryNotBefore = .distantFuture
        submit(ExpireAccessEntries()) { [weak self] result in
            guard let self else { return }
            // An immediate retry would fail the same way, for example because the disk is full.
            let pause = (try? result.get()) == nil ? QuorumStore.retryMilliseconds : 0
            accessExpiryNotBefore = time.now.advanced(byMilliseconds: pause)
        }
    }
}
