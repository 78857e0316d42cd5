// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Primitives
internal import WireProtocol

/// What a broker has done between two readings of its counters.
package struct BrokerRates: Sendable {
    package let bytesInPerSecond, bytesOutPerSecond: Double
    /// The share of the processors that the broker may use.
    package let cpuPercent: Double?
    package let produceLatency: LatencyHistogram?

    /// Nil if a counter has gone down.
    fileprivate init?(from before: Admin.BrokerCounters, to after: Admin.BrokerCounters) {
        let seconds = (Double(after.uptimeMilliseconds) - Double(before.uptimeMilliseconds)) / 1_000
        func rate(_ before: Int64, _ after: Int64) -> Double { (Double(after) - Double(before)) / seconds }
        let requests = zip(before.produceCounts, after.produceCounts).map(rate)
        let cpuSeconds = rate(before.cpuMicroseconds, after.cpuMicroseconds) / 1e6
        bytesInPerSecond = rate(before.producedByteCount, after.producedByteCount)
        bytesOutPerSecond = rate(before.fetchedByteCount, after.fetchedByteCount)
        guard seconds > 0, (requests + [bytesInPerSecond, bytesOutPerSecond, cpuSeconds]).allSatisfy({ $0 >= 0 }) else {
            return nil
        }
        cpuPercent = after.processorCount > 0 ? min(100, 100 * cpuSeconds / Double(after.processorCount)) : nil
        produceLatency = LatencyHistogram(requests)
    }
}

/// Turns the counters of a cluster's brokers into rates.
///
/// A rate needs two readings of one process. So a broker has none after a restart, after a silence, or if its release
/// reports no counters.
package struct RateMeter: Sendable {
    private struct Reading {
        let counters: Admin.BrokerCounters
        let startedAt: Timestamp
        /// The portal's uptime when it first saw these counters.
        let seenAt: Duration
        var rates: BrokerRates?
    }

    /// A large broker renews its counters once a minute, and its last rates hold meanwhile.
    private static let validity = Duration.seconds(100)

    private var readings: [NodeID: Reading] = [:]

    package init() {}

    /// - Parameter brokers: Empty if the cluster does not answer.
    package mutating func rates(of brokers: [Admin.BrokerInfo], at uptime: Duration) -> [NodeID: BrokerRates] {
        let earlier = readings
        readings = [:]
        for broker in brokers where broker.error == nil {
            guard let counters = broker.counters else { continue }
            var reading = Reading(counters: counters, startedAt: broker.startedAt, seenAt: uptime)
            if let before = earlier[broker.nodeID], before.startedAt == broker.startedAt,
                uptime - before.seenAt <= Self.validity
            {
                if before.counters.uptimeMilliseconds == counters.uptimeMilliseconds {
                    reading = before
                } else {
                    reading.rates = BrokerRates(from: before.counters, to: counters)
                }
            }
            readings[broker.nodeID] = reading
        }
        return readings.compactMapValues(\.rates)
    }
}
