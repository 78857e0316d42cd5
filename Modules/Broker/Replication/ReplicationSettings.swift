// SPDX-License-Identifier: Apache-2.0

/// How a leader treats its followers.
public struct ReplicationSettings: Hashable, Sendable {
    /// `replica.lag.time.max.ms`: the leader proposes to remove an in-sync member that has lagged for this long.
    public var lagMillisecondsMax: Int64 = 5000
    /// Bytes in flight to one follower and not yet in its log. One batch may exceed the limit.
    public var inFlightByteCountMax: Int = 4 << 20
    /// The pause before retrying a follower that does not have the partition or could not write.
    public var retryMilliseconds: Int64 = 100

    /// The lag limit of a dispensable member. A transaction writes to several partitions in turn, and would otherwise
    /// wait the full time at each of them for one broker whose fault is known.
    var dispensableLagMillisecondsMax: Int64 { lagMillisecondsMax / 5 }

    public init() {}
}
