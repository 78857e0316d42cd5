// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import Primitives
internal import Shard
package import Telemetry
internal import Transport

/// The metrics of a broker. Each file of this folder has the table of one subject.
package enum BrokerMetrics {
    typealias Table = [ExportedMetric<BrokerScrape>]

    /// In the order of the export and the manual.
    static let table = Table(
        [
            requests, quotas, clients, records, logs, repair, cleanup, replication, transactions, groups, node,
            httpProduce, httpRead, queues, erasure, tier, relay, links,
            ProcessMetrics.all.map { $0.within(\BrokerScrape.process) },
        ].joined())

    package static var all: [Metric] { table.map(\.metric) }

    private static let node: Table = [
        Metric(
            "myelin_metadata_log_end_offset", .greatestGauge, help: "Offset that the next metadata record gets."
        ).reading(each: \.shards) { $0.imageOffset.rawValue },
        Metric(
            "myelin_shard_rounds_total", .counter, .one, ["shard"], help: "Rounds of work that a shard has ended."
        ).reading(each: \.shards, labels: \.labels) { $0.transport.roundCount },
        Metric(
            "myelin_shard_mailbox_backlog", .gauge, .one, ["shard"], help: "Items that wait in a shard's mailbox now."
        ).reading(each: \.shards, labels: \.labels) { $0.backlog },
        Metric(
            "myelin_scrape_unanswered_shards", .gauge,
            help:
                "Shards that did not answer this scrape in time: older numbers stand for theirs, and lags are missing."
        ).reading { $0.unansweredShardCount },
        .foldedSeries,
        Metric(
            "myelin_log_lines_suppressed_total", .counter,
            help: "Log lines left out because their like was written within a second."
        ).reading { $0.suppressedLogLineCount },
    ]
}

extension ShardNumbers {
    var labels: [String] { [String(index)] }
}

extension PartitionNumbers {
    var labels: [String] { [topic, String(index.rawValue)] }
}
