// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import Primitives
internal import Shard
internal import StorageEngine
internal import Telemetry

extension BrokerMetrics {
    static let logs: Table = [
        Metric("myelin_topics", .greatestGauge, help: "Topics of the cluster.").reading(each: \.shards) {
            $0.topicCount
        },
        Metric(
            "myelin_partitions", .gauge, .one, ["state"],
            help: "Partitions of this node: online, failed (until a restart), unopened."
        ).readingSeries(each: \.shards) { shard, series in
            let failedCount = shard.partitions.count { $0.isFailed }
            series.add(shard.partitions.count - failedCount, "online")
            series.add(failedCount, "failed")
            series.add(shard.metrics.unopened.count, "unopened")
        },
        Metric(
            "myelin_log_size_bytes", .gauge, .bytes, ["topic", "partition"], seriesCountMax: 5_000,
            help: "Size of the log of a partition, reserved space not counted."
        ).reading(each: \.partitions, labels: \.labels) { $0.byteCount },
        Metric(
            "myelin_log_start_offset", .gauge, .one, ["topic", "partition"], seriesCountMax: 5_000,
            help: "Offset of the oldest record of a partition."
        ).reading(each: \.partitions, labels: \.labels) { $0.logStartOffset.rawValue },
        Metric(
            "myelin_log_end_offset", .gauge, .one, ["topic", "partition"], seriesCountMax: 5_000,
            help: "Offset that the next record of a partition gets."
        ).reading(each: \.partitions, labels: \.labels) { $0.logEndOffset.rawValue },
        Metric(
            "myelin_log_directory_state", .greatestGauge, .one, ["directory", "state"],
            help: "1 for the state a log directory is in (online, full, offline), 0 for the others."
        ).readingSeries { scrape, series in
            for shard in scrape.shards {
                for state in [DirectoryHealth.healthy, .full, .failed] {
                    series.add(state == shard.directory ? 1 : 0, scrape.dataDirectory, state.label)
                }
            }
        },
        // All shards use the same file system.
        ProcessMetrics.freeSpace.metric.readingSeries { scrape, series in
            if let byteCount = scrape.shards.first?.freeByteCount { series.add(byteCount, scrape.dataDirectory) }
        },
        Metric(
            "myelin_log_directory_stray_bytes", .gauge, .bytes, ["directory"],
            help: "Bytes in folders that belong to no partition any more (.stray) and wait for an operator."
        ).readingSeries { scrape, series in
            for shard in scrape.shards where shard.index == 0 { series.add(shard.strayByteCount, scrape.dataDirectory) }
        },
        Metric(
            "myelin_producer_states", .gauge,
            help: "Idempotent producers that the broker remembers, counted once in each replica that they wrote to."
        ).reading(each: \.shards) { $0.producers.count },
        Metric(
            "myelin_producer_evictions_total", .counter, .one, ["producer"],
            help: "Producer states dropped at a limit: idle for 15 minutes, or mirrored from another cluster."
        ).readingSeries(each: \.shards) { shard, series in
            series.add(shard.producers.pressure.evictedCount, "idle")
            series.add(shard.producers.mirroredCount, "mirrored")
        },
        Metric(
            "myelin_producer_refusals_total", .counter,
            help: "Batches of new idempotent producers that were refused, because active ones fill the broker's limit."
        ).reading(each: \.shards) { $0.producers.pressure.refusedCount },
        Metric(
            "myelin_disk_sync_duration_seconds", .histogram, .seconds,
            help: "Time of one fdatasync or journal write, and with _count how many."
        ).readingSeries(each: \.shards) { shard, series in
            series.add(histogram: shard.metrics.syncs.latency[0])
        },
        Metric(
            "myelin_journal_writes_total", .counter,
            help: "Durable writes of the journals. Each stands in for the syncs of one or more partitions."
        ).reading(each: \.shards) { $0.metrics.syncs.journalWriteCount },
        Metric(
            "myelin_journal_waits_total", .counter,
            help: "Writes of the journals that waited for segments to catch up. The disk then limits the producers."
        ).reading(each: \.shards) { $0.metrics.syncs.journalWaitCount },
        Metric(
            "myelin_disk_sync_failures_total", .counter,
            help: "Syncs that failed; each takes its log directory offline."
        ).reading(each: \.shards) { $0.metrics.syncs.failureCount },
        Metric(
            "myelin_log_read_failures_total", .counter, help: "Reads of partition logs that the disk failed."
        ).reading(each: \.shards) { $0.metrics.reads.failureCount },
        Metric(
            "myelin_log_appended_bytes_total", .counter, .bytes, ["shard"],
            help: "Bytes written to logs, internal topics included."
        ).reading(each: \.shards, labels: \.labels) { shard in
            shard.partitions.reduce(shard.metrics.replicas.departedByteCount) { $0 + $1.appendedByteCount }
        },
        Metric(
            "myelin_log_appended_records_total", .counter, .one, ["shard"],
            help: "Records written to logs, internal topics included."
        ).reading(each: \.shards, labels: \.labels) { shard in
            shard.partitions.reduce(shard.metrics.replicas.departedRecordCount) { $0 + $1.appendedRecordCount }
        },
        Metric(
            "myelin_log_read_bytes_total", .counter, .bytes, ["source"],
            help:
                "Bytes read from logs for fetches: cached (page cache, copied), sendfile (page cache, uncopied), cold (from disk)."
        ).readingSeries(each: \.shards) { shard, series in
            series.add(shard.metrics.reads.cachedByteCount, "cached")
            series.add(shard.metrics.reads.sendfileByteCount, "sendfile")
            series.add(shard.metrics.reads.coldByteCount, "cold")
        },
        Metric(
            "myelin_recovery_duration_seconds", .gauge, .seconds,
            help: "Time that opening the logs took at the last start."
        ).reading(each: \.shards) { $0.metrics.replicas.recoveryNanoseconds },
        Metric(
            "myelin_recovery_scanned_bytes", .gauge, .bytes,
            help: "Bytes of logs that opening them had to read through since the start."
        ).reading(each: \.shards) { $0.metrics.replicas.recoveredByteCount },
        Metric(
            "myelin_recovery_cut_bytes", .gauge, .bytes, help: "Torn bytes cut from the ends of logs since the start."
        ).reading(each: \.shards) { $0.metrics.replicas.cutByteCount },
    ]
}

extension DirectoryHealth {
    var label: String {
        switch self {
        case .healthy: "online"
        case .full: "full"
        case .failed: "offline"
        }
    }
}
