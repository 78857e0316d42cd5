// SPDX-License-Identifier: Apache-2.0

internal import Shard
internal import Telemetry

/// One shard's figures of replication through the object store.
struct RelayNumbers: Sendable {
    private let counters: RelayCounters
    private let isBypassed: Bool

    init(_ relay: ShardRelay) {
        counters = relay.counters
        isBypassed = relay.detour != nil
    }

    func add(to set: inout MetricSet) {
        set.add(Int64(counters.referencedByteCount), to: MetricCatalogue.relayReferencedBytes)
        set.add(Int64(counters.fallbackByteCount), to: MetricCatalogue.relayFallbackBytes)
        set.add(Int64(counters.objectCount), to: MetricCatalogue.relayObjects)
        set.add(Int64(counters.hedgeCount), to: MetricCatalogue.relayHedges)
        set.add(Int64(counters.missCount), to: MetricCatalogue.relayMisses)
        set.add(isBypassed ? 1 : 0, to: MetricCatalogue.relayBypassed)
    }
}
