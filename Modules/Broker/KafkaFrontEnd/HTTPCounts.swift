// SPDX-License-Identifier: Apache-2.0

package import Shard

/// What a broker's HTTP clients have written or read since its start, whichever broker has the records.
package struct HTTPCounts: Sendable {
    package var requestsByStatus: [Int: Int64] = [:]
    package private(set) var latency = Histograms(count: 1)
    package var recordCount = 0
    /// The memory that requests in progress hold.
    package var heldByteCount = 0

    package init() {}

    package mutating func answered(_ status: Int, afterNanoseconds nanoseconds: Int64) {
        requestsByStatus[status, default: 0] += 1
        latency.observe(nanoseconds, in: 0)
    }
}
