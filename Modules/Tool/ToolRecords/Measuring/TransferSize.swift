// SPDX-License-Identifier: Apache-2.0

/// How many bytes of records the next request to the portal moves. Each request has a fixed cost, so it should be
/// large. It also has a deadline, so it must be small on a slow connection.
package struct TransferSize: Sendable {
    private static let byteCountMin = 256 << 10
    private static let duration = Duration.seconds(2)

    private let byteCountMax: Int
    package private(set) var byteCount = 2 * Self.byteCountMin

    package init(upTo byteCountMax: Int) { self.byteCountMax = byteCountMax }

    /// Notes a request that has just ended.
    package mutating func note(_ movedByteCount: Int, since start: ContinuousClock.Instant) {
        let possible = Double(movedByteCount) * (Self.duration / max(.now - start, .milliseconds(1)))
        byteCount = max(Self.byteCountMin, Int(min(possible, Double(byteCountMax))))
    }
}
