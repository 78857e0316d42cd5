// SPDX-License-Identifier: Apache-2.0

// The metrics of the tier in the object store. A partition's size and backlog are reported by its leader alone.

extension MetricCatalogue {
    public static let storeRequests = Metric(
        "myelin_store_requests_total", .counter, .one, ["operation", "outcome"],
        help: "Requests to the object store, by how they ended: done, missing, away, slow, full, refused, cancelled.")
    public static let storeRequestDuration = Metric(
        "myelin_store_request_duration_seconds", .histogram, .seconds, ["operation"],
        help: "Time of a request to the object store: put, get, list, delete; watch and renew for its lease.")
    public static let storeBytes = Metric(
        "myelin_store_transferred_bytes_total", .counter, .bytes, ["operation"],
        help: "Bytes that were written to the object store (put) and read from it (get).")
    public static let storeReadOnly = Metric(
        "myelin_store_read_only", .greatestGauge,
        help: "1 while the object store belongs to another cluster, so that this one may only read it.")
    public static let tierSize = Metric(
        "myelin_tier_size_bytes", .gauge, .bytes, ["topic"],
        help: "Bytes in the object store, of the partitions that this broker leads.")
    public static let tierPendingBytes = Metric(
        "myelin_tier_pending_bytes", .gauge, .bytes, ["topic"],
        help: "Bytes of tiered partitions that this broker leads which are not in the object store yet.")
    public static let tierUploadDelay = Metric(
        "myelin_tier_upload_delay_seconds", .greatestGauge, .seconds,
        help: "Longest time for which a partition has had an upload due without catching up; 0 if none has.")
    public static let tierReadAheadBytes = Metric(
        "myelin_tier_read_ahead_bytes", .gauge, .bytes, help: "Memory used for read-ahead from tiered storage.")
    public static let tierDamagedReads = Metric(
        "myelin_tier_damaged_reads_total", .counter,
        help: "Reads of a piece or manifest that was missing or failed its checksum. The log names the object.")
    public static let snapshotAge = Metric(
        "myelin_snapshot_age_seconds", .greatestGauge, .seconds,
        help: "Age of the oldest part of the cluster's last snapshot in the object store. Only the broker that takes "
            + "snapshots reports it.")

    static let tier = [
        snapshotAge,
        storeRequests, storeRequestDuration, storeBytes, storeReadOnly, tierSize, tierPendingBytes, tierUploadDelay,
        tierReadAheadBytes, tierDamagedReads,
    ]
}
