// SPDX-License-Identifier: Apache-2.0

internal import Groups
package import Settings
package import StorageEngine
internal import Transactions

/// The limits of one shard.
package struct BrokerLimits: Sendable {
    var groups = GroupLimits()
    var transactions = TransactionLimits()
    /// Its `burstByteCount` is for all shards together.
    package var journal: JournalLimits
    /// How many neighbouring partitions of a topic share a shard. See `ShardMap`.
    package var partitionRunLength = 16
    /// The longest long poll. A fetch that asks to wait longer gets an empty response after this time.
    package var fetchWaitMillisecondsMax: Int64 = 60_000
    /// Most record bytes in one fetch response, a first batch excepted (`fetch.max.bytes`).
    package var fetchByteCountMax = 55 << 20
    /// The journal's memory that all shards together keep for consumers: a quarter of `queued.max.request.bytes`.
    var tailByteCountMax = 32 << 20
    /// The write buffers of all shards together may take as much again.
    var bufferedByteCountMax: Int { tailByteCountMax }
    /// A shard buffers small writes after this many without a pause. Fewer take too little time to be worth the memory.
    package var busyWriteCount = 2_000
    /// With `write.caching`, only a round that writes this many partitions uses buffers. Fewer write their own files.
    package var crowdedRoundCount = 4
    /// The longest that records produced with acks=0 or 1 stay unsynchronized while no request waits for them.
    var lazySynchronizeMilliseconds: Int64 = 20
    /// The same limit for topics with `write.caching`, where no request ever waits for the disk.
    var cachedSynchronizeMilliseconds: Int64 = 1_000
    package var telemetryByteCountMax = 1 << 20
    /// Bytes of unanswered requests above which a connection is not read (`myelin.connection.request.bytes.max`).
    package var connectionRequestByteCountMax = 16 << 20
    /// A connection that was paused because of its output reads again below this.
    package var resumeOutputByteCount = 1 << 20
    /// The most partitions that begin a segment before the shard pauses them. Each takes as long as dozens of appends.
    package var rollCountMax = 4
    /// The most partitions that one `SlicedWork` handles in a turn. Opening that many logs takes some ten milliseconds.
    package var sliceStepCountMax = 128
    /// How long batches avoid the object store when a `RelayBreaker` first opens.
    package var relayRestMillisecondsMin: Int64 = 5_000
    /// The shortest request timeout with which a producer without idempotence waits for the object store. It is
    /// Sarama's default, and other clients have longer ones.
    package var patientTimeoutMillisecondsMin: Int64 = 10_000
    /// The same for a tenant's user. The portal's settings make librdkafka retry after 2 s, while it still states 30 s.
    package var tenantPatientTimeoutMillisecondsMin: Int64 = 60_000
    /// Whether a blocking synchronize on the shard's loop traps.
    package var guardsLoop = false
    /// `replica.lag.time.max.ms`.
    var replicaLagMilliseconds: Int64 = 5_000
    /// The interval between retention checks.
    var retentionCheckMilliseconds: Int64 = 300_000

    /// The default and maximum of `myelin.journal.bytes`. An operator who has lowered it wants no larger journal.
    private static let journalByteCountMax = 256 << 20

    package init(_ settings: BrokerSettings) {
        journal = JournalLimits(byteCount: Int64(settings[.journalBytes]))
        if settings[.journalBytes] == Self.journalByteCountMax {
            journal.burstByteCount = Int64(settings[.journalBurstBytes])
        }
        #if DEBUG
            guardsLoop = true
        #endif
        fetchByteCountMax = settings[.fetchBytesMax]
        if case let queued = settings[.queuedRequestBytesMax], queued > 0 { tailByteCountMax = queued / 4 }
        telemetryByteCountMax = settings[.telemetryBytesMax]
        connectionRequestByteCountMax = settings[.connectionRequestBytesMax]
        replicaLagMilliseconds = Int64(settings[.replicaLagMillisecondsMax])
        retentionCheckMilliseconds = Int64(settings[.retentionCheckIntervalMilliseconds])
        groups.sessionTimeoutMillisecondsMin = Int32(clamping: settings[.groupSessionTimeoutMillisecondsMin])
        groups.sessionTimeoutMillisecondsMax = Int32(clamping: settings[.groupSessionTimeoutMillisecondsMax])
        groups.initialRebalanceDelayMilliseconds = Int32(clamping: settings[.groupInitialRebalanceDelayMilliseconds])
        groups.memberCountMax = min(settings[.groupSizeMax], groups.memberCountMax)
        groups.offsetMetadataLengthMax = settings[.offsetMetadataBytesMax]
        groups.offsetsRetentionMilliseconds = Int64(settings[.offsetsRetentionMinutes]) * 60_000
        groups.retentionCheckIntervalMilliseconds = Int64(settings[.offsetsRetentionCheckIntervalMilliseconds])
        transactions.timeoutMillisecondsMax = Int32(clamping: settings[.transactionTimeoutMillisecondsMax])
        transactions.expirationMilliseconds = Int64(settings[.transactionalIDExpirationMilliseconds])
        transactions.expirationCheckMilliseconds = Int64(
            settings[.transactionalIDExpirationCheckIntervalMilliseconds])
    }
}
