// SPDX-License-Identifier: Apache-2.0

internal import Telemetry

/// Requests per second by their duration, in the buckets of the brokers' metrics.
///
/// Percentiles cannot be averaged, but histograms can. So brokers and periods are combined in this form.
package struct LatencyHistogram: Sendable {
    private static let boundsInMilliseconds = Metric.histogramBounds.map { Double($0) / 1e6 }
    package static let bucketCount = boundsInMilliseconds.count + 1

    let rates: [Double]

    /// Nil if the buckets are not those of this release.
    package init?(_ rates: [Double]) {
        guard rates.count == Self.bucketCount else { return nil }
        self.rates = rates
    }

    init(sumOf histograms: [Self]) {
        rates = (0..<Self.bucketCount).map { bucket in histograms.reduce(0) { $0 + $1.rates[bucket] } }
    }

    /// Interpolates within a bucket, as Prometheus does. Nil if there were no requests.
    package func milliseconds(atQuantile quantile: Double) -> Double? {
        var rank = quantile * rates.reduce(0, +)
        guard rank > 0 else { return nil }
        var lower = 0.0
        for (rate, upper) in zip(rates, Self.boundsInMilliseconds) {
            if rank <= rate { return lower + (upper - lower) * rank / rate }
            rank -= rate
            lower = upper
        }
        return lower
    }
}
