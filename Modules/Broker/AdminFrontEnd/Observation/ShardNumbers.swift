// SPDX-License-Identifier: Apache-2.0

internal import Groups
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import StorageEngine
internal import Transactions
internal import Transport

/// All numbers of one shard, as of about the same moment.
struct ShardNumbers: Sendable {
    let index: Int
    let metrics: ShardMetrics
    let requests: RequestMetrics
    let repairs: RepairCounters
    let transport: TransportCounters
    let backlog: Int
    let fetchSessionCount: Int
    let mutedConnectionCount: Int
    let shareSessionCount: Int
    let queues: QueueNumbers
    let masking: MaskingNumbers
    let topicCount: Int
    let imageOffset: Offset
    let directory: DirectoryHealth
    /// Nil if the file system does not report it.
    let freeByteCount: Int64?
    /// The size of the stray folders. Only the controller's shard counts them.
    let strayByteCount: Int64
    let replication: ReplicationCounters
    let relay: RelayCounters
    let isRelayBypassed: Bool
    /// In bytes per second. Only the controller's shard reports it.
    let moveRate: Int?
    /// Present on the shard that looks after compaction.
    let cleaner: CleanerNumbers?
    let tenants: [TenantNumbers]
    let links: LinkNumbers
    let producers: ProducerBudget.Numbers
    /// The broker's budget. Only the controller's shard reports it.
    let responses: ResponseBudget?
    let roomWaitCount: UInt64
    var partitions: [PartitionNumbers] = []
    var groups: [GroupNumbers] = []
    var transactions: [TransactionNumbers] = []
}

/// The metrics of the log cleaner.
struct CleanerNumbers: Sendable {
    let counts: CleanerCounts
    let uncleanable: [UncleanablePartition]
}

extension ShardSet {
    /// Partitions looked at in one turn of a loop.
    private static let partitionsPerTurn = 500

    /// Gathers all metrics of one shard over several turns of its loop, so that a scrape does not hold it up.
    func numbers(of index: Int, by deadline: ContinuousClock.Instant) async -> ShardNumbers? {
        let loop = loops[index]
        let first = await value(of: index, by: deadline) { shard in
            (ShardNumbers(shard, loop), Array(shard.partitions.keys), Array(shard.groups.drivers.keys))
        }
        guard case (var numbers, var partitions, let groups)? = first else { return nil }
        while !partitions.isEmpty {
            let turn = Array(partitions.prefix(Self.partitionsPerTurn))
            partitions.removeFirst(turn.count)
            let found = await value(of: index, by: deadline) { shard in
                turn.compactMap { id in
                    shard.partitions[id].map {
                        PartitionNumbers($0, PartitionStatus(of: $0, on: shard), at: shard.wallClock)
                    }
                }
            }
            guard let found else { return nil }
            numbers.partitions += found
        }
        for group in groups {
            let found = await value(of: index, by: deadline) { shard in
                shard.groups[group].map { GroupNumbers($0.coordinator) }
            }
            guard let found else { return nil }
            if let found { numbers.groups.append(found) }
        }
        let transactions = await value(of: index, by: deadline) { shard in
            shard.transactions.drivers.values.map { TransactionNumbers($0, at: shard.wallClock) }
        }
        guard let transactions else { return nil }
        numbers.transactions = transactions
        return numbers
    }
}

extension ShardNumbers {
    fileprivate init(_ shard: BrokerShard, _ loop: ShardLoop) {
        let kafka = KafkaService.of(shard)
        self.init(
            index: shard.index, metrics: shard.metrics, requests: kafka.metrics, repairs: shard.repairer.metrics,
            transport: loop.counters, backlog: loop.mailboxBacklog.count, fetchSessionCount: kafka.fetchSessionCount,
            mutedConnectionCount: kafka.mutedConnectionCount, shareSessionCount: kafka.shareSessionCount,
            queues: shard.queues.numbers, masking: shard.masking.numbers, topicCount: shard.image.topicCount,
            imageOffset: shard.imageOffset,
            directory: shard.directory, freeByteCount: try? shard.disk.freeByteCount(),
            strayByteCount: shard.dataDirectory.strays.values.reduce(0, +), replication: shard.replicator.metrics,
            relay: shard.relay.counters, isRelayBypassed: shard.relay.detour != nil,
            moveRate: shard.index == BrokerShard.controllerShard ? shard.configs.settings.moveRate : nil,
            cleaner: (shard.duties?.cleaner).map {
                CleanerNumbers(counts: $0.counts, uncleanable: $0.schedule.uncleanable)
            },
            tenants: TenantNumbers.all(on: shard), links: LinkNumbers(shard),
            producers: shard.resources.producers.numbers,
            responses: shard.index == BrokerShard.controllerShard ? shard.node.responses : nil,
            roomWaitCount: shard.resources.roomQueue.waitCount)
    }
}
