// SPDX-License-Identifier: Apache-2.0

// Replication through the object store.
extension MetricCatalogue {
    public static let relayReferencedBytes = Metric(
        "myelin_relay_referenced_bytes_total", .counter, .bytes,
        help: "Record bytes that followers got through the object store, counted by the leader for each follower.")
    public static let relayFallbackBytes = Metric(
        "myelin_relay_fallback_bytes_total", .counter, .bytes,
        help: "Record bytes of topics with myelin.replication.via=store that went over the network to in-sync "
            + "followers in other racks. Transaction markers always do.")
    public static let relayObjects = Metric(
        "myelin_relay_objects_total", .counter, help: "Objects that this broker has uploaded for replication.")
    public static let relayHedges = Metric(
        "myelin_relay_hedges_total", .counter,
        help: "Uploads and downloads for replication that were sent again, because they were slow or had failed.")
    public static let relayMisses = Metric(
        "myelin_relay_misses_total", .counter,
        help: "Appends that this follower refused because their object had left its memory. If this grows, raise "
            + "myelin.replication.store.buffer.bytes.")
    public static let relayBypassed = Metric(
        "myelin_relay_bypassed", .gauge,
        help: "1 while this broker sends records over the network that should go through the object store.")

    static let relay = [
        relayReferencedBytes, relayFallbackBytes, relayObjects, relayHedges, relayMisses, relayBypassed,
    ]
}
