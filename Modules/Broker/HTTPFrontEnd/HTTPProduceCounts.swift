// SPDX-License-Identifier: Apache-2.0

internal import Telemetry

/// What a broker's HTTP senders have sent since its start.
struct HTTPProduceCounts: Sendable {
    private var set: MetricSet
    private let duration: MetricCell
    var requestsByStatus: [Int: Int64] = [:]
    var recordCount = 0

    init() {
        var set = MetricSet()
        duration = set.cell(MetricCatalogue.httpProduceDuration)
        self.set = set
    }

    mutating func answered(_ status: Int, afterNanoseconds nanoseconds: Int64) {
        requestsByStatus[status, default: 0] += 1
        set.observe(nanoseconds: nanoseconds, in: duration)
    }

    func metrics(heldByteCount: Int) -> MetricSet {
        var set = set
        for (status, count) in requestsByStatus { set.add(count, to: MetricCatalogue.httpProduceRequests, "\(status)") }
        set.add(Int64(recordCount), to: MetricCatalogue.httpProduceRecords)
        set.add(Int64(heldByteCount), to: MetricCatalogue.httpProduceHeldBytes)
        return set
    }
}
