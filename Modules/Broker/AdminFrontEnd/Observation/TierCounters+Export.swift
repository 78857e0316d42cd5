// SPDX-License-Identifier: Apache-2.0

internal import Shard
internal import Telemetry

extension TierCounters {
    /// Their series exist before the first fault, because Prometheus sees no increase in a series' first value.
    private static let outcomes = ["done", "away", "slow", "full", "refused"]

    func add(to set: inout MetricSet) {
        for operation in Operation.allCases {
            let (name, latency) = ("\(operation)", latencies[operation.rawValue])
            for outcome in Self.outcomes { set.add(0, to: MetricCatalogue.storeRequests, name, outcome) }
            set.add(
                bucketCounts: latency.counts, sumNanoseconds: latency.sumNanoseconds,
                to: MetricCatalogue.storeRequestDuration, name)
        }
        for (request, count) in requestCounts {
            set.add(count, to: MetricCatalogue.storeRequests, "\(request.operation)", request.outcome)
        }
        for operation in [Operation.put, .get] {
            set.add(byteCounts[operation.rawValue], to: MetricCatalogue.storeBytes, "\(operation)")
        }
        set.add(Int64(isReadOnly ? 1 : 0), to: MetricCatalogue.storeReadOnly)
        set.add(Int64(readAheadByteCount), to: MetricCatalogue.tierReadAheadBytes)
        set.add(Int64(damagedReadCount), to: MetricCatalogue.tierDamagedReads)
    }
}

extension TierProgress {
    func add(to set: inout MetricSet, topic: String) {
        set.add(byteCount, to: MetricCatalogue.tierSize, topic)
        set.add(pendingByteCount, to: MetricCatalogue.tierPendingBytes, topic)
        set.add(delayNanoseconds, to: MetricCatalogue.tierUploadDelay)
    }
}
