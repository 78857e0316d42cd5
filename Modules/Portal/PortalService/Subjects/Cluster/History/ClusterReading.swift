// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import PortalAPI
package import Primitives
internal import WireProtocol

/// The figures of a cluster at one moment. Nil is unknown.
package struct ClusterReading: Sendable {
    /// The figures besides the latency, in the order in which the history stores them.
    private static var columns: [WritableKeyPath<ClusterSample, Double?>] {
        [
            \.bytesInPerSecond, \.bytesOutPerSecond, \.partitionCount, \.inSyncPartitionCount, \.storedBytes,
            \.diskUsedPercent, \.worstLagMilliseconds,
        ]
    }
    static let width = columns.count + LatencyHistogram.bucketCount

    package var sample: ClusterSample
    package let brokers: [NodeID: BrokerRates]
    private var latency: LatencyHistogram?

    /// A figure of the cluster is unknown if one broker's part of it is, because the rest would look like a drop. A
    /// fenced broker serves no client, so the traffic is complete without it.
    ///
    /// - Parameter info: Empty if the cluster does not answer.
    package init(_ info: Admin.ClusterInfoResponse, rates: [NodeID: BrokerRates], at time: Timestamp) {
        func all<Value>(_ brokers: [Admin.BrokerInfo], _ part: (Admin.BrokerInfo) -> Value?) -> [Value]? {
            let parts = brokers.compactMap(part)
            return parts.count == brokers.count && !parts.isEmpty ? parts : nil
        }
        let serving = info.brokers.filter { !$0.isFenced }
        brokers = rates
        latency = all(serving) { rates[$0.nodeID]?.produceLatency }.map(LatencyHistogram.init(sumOf:))
        sample = ClusterSample(at: time, latency: latency)
        sample.bytesInPerSecond = all(serving) { rates[$0.nodeID]?.bytesInPerSecond }?.reduce(0, +)
        sample.bytesOutPerSecond = all(serving) { rates[$0.nodeID]?.bytesOutPerSecond }?.reduce(0, +)
        sample.diskUsedPercent = all(serving, \.diskUsedPercent)?.max()
        sample.storedBytes = all(info.brokers) { $0.error == nil ? Double($0.byteCount) : nil }?.reduce(0, +)
    }

    /// The reading as a row of a `FigureTrack`.
    var figures: [Double?] {
        let buckets: [Double?] = latency?.rates ?? Array(repeating: nil, count: LatencyHistogram.bucketCount)
        return Self.columns.map { sample[keyPath: $0] } + buckets
    }

    static func samples(of rows: [(start: Timestamp, figures: [Double?])]) -> [ClusterSample] {
        let columns = columns
        return rows.map { start, figures in
            let latency = LatencyHistogram(figures.dropFirst(columns.count).compactMap(\.self))
            var sample = ClusterSample(at: start, latency: latency)
            for (column, figure) in zip(columns, figures) { sample[keyPath: column] = figure }
            return sample
        }
    }
}

extension ClusterSample {
    fileprivate init(at time: Timestamp, latency: LatencyHistogram?) {
        self.init(time: Moment(time))
        produceP50Milliseconds = latency?.milliseconds(atQuantile: 0.5)
        produceP99Milliseconds = latency?.milliseconds(atQuantile: 0.99)
    }
}

extension Admin.BrokerInfo {
    /// As `df` counts it, with whatever else is on that file system.
    var diskUsedPercent: Double? {
        guard let size = counters?.diskByteCount, size > 0, let freeByteCount else { return nil }
        return max(0, 100 * (1 - Double(freeByteCount) / Double(size)))
    }
}
