// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Decides whether a consumer without `client.rack` is sent to the followers in its rack.
///
/// Such a consumer has not asked for that. It may ignore the redirect, or be unable to reach the follower, and would
/// then never get a record. So the leader serves it when it keeps coming back without progress. A shard counts by the
/// consumer's address, because each fetch may come on a new connection and with a new client id.
package struct RackSteering {
    /// The offset keeps the consumers of one host from resetting each other's count.
    package struct Position: Hashable {
        private let host: String
        private let partition: PartitionID
        private let offset: Offset

        package init(host: String, partition: PartitionID, offset: Offset) {
            self.host = host
            self.partition = partition
            self.offset = offset
        }
    }

    /// How long the leader serves a connection after a redirect was withheld.
    static let pauseMilliseconds: Int64 = 60_000
    /// Bounds the memory to a few megabytes.
    package static let positionCountMax = 20_000
    /// A client that follows redirects can come back once or twice, while it refreshes its metadata.
    private static let futileCountMax = 4
    /// Clients return to the leader every few minutes. Without new records, only a quicker return is futile.
    private static let idleMilliseconds: Int64 = 1_000

    private var redirects: [Position: (count: Int, latest: Instant)] = [:]

    package init() {}

    /// Counts a redirect, or returns false if the leader has to serve this fetch.
    ///
    /// - Parameter hasRecords: Whether the consumer could read something at its position.
    package mutating func maybeRedirect(from position: Position, hasRecords: Bool, at now: Instant) -> Bool {
        var count = 0
        if let earlier = redirects.removeValue(forKey: position) {
            let isQuick = now < earlier.latest.advanced(byMilliseconds: Self.idleMilliseconds)
            if hasRecords || isQuick { count = earlier.count }
        }
        guard count < Self.futileCountMax else { return false }
        guard redirects.count < Self.positionCountMax else {
            // A consumer with more partitions than fit would never reach its count.
            redirects = [:]
            return false
        }
        redirects[position] = (count: count + 1, latest: now)
        return true
    }
}
