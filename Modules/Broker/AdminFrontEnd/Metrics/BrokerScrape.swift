// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Erasing
internal import KafkaFrontEnd
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Shard

/// The snapshot from which a broker's metrics are read.
struct BrokerScrape: Sendable {
    let now: Timestamp
    let uptime: Instant
    let dataDirectory: String
    /// A shard that did not answer in time has its previous numbers here.
    let shards: [ShardNumbers]
    /// Sorted, so that every scrape keeps the same series if some have to be folded together.
    let partitions: [PartitionNumbers]
    let unansweredShardCount: Int
    /// Nil if the controller's shard did not answer in time.
    let image: MetadataImage?
    let lag: LagNumbers
    let clients: ClientMetricsBoard.State
    let http: (produce: HTTPCounts, read: HTTPCounts)
    let scrub: ScrubNumbers
    let eraser: Eraser
    /// The last results of the links that this broker keeps.
    let linkDuties: [String: [Admin.LinkDutyReport]]
    /// The time of the cluster's last snapshot, on the broker that takes them.
    let snapshotTime: Timestamp?
    let certificates: [(listener: String, endsAt: Timestamp)]
    let suppressedLogLineCount: Int64
    let process: ProcessMetrics

    /// The age of `time` in nanoseconds, and 0 for a time in the future.
    func age(of time: Timestamp) -> Int64 { max(0, now.rawValue.clampedMinus(time.rawValue)).clampedTimes(1_000_000) }
}
