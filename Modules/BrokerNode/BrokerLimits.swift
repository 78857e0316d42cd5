// SPDX-License-Identifier: Apache-2.0

internal import Groups
package import Settings
internal import Transactions

/// Bounds of one shard.
package struct BrokerLimits: Sendable {
    var sessions = FetchSessions.Limits()
    var groups = GroupLimits()
    var transactions = TransactionLimits()
    /// Longest long poll: a client that asks for more is answered empty after this.
    var fetchWaitMillisecondsMax: Int64 = 60_000
    /// Most record bytes in one fetch response, a first batch excepted (`fetch.max.bytes`).
    var fetchByteCountMax = 55 << 20
    /// Longest that records of producers with acks=0 or 1 stay in memory only while nobody waits for them.
    var lazySynchronizeMilliseconds: Int64 = 20
    /// The same with `write.caching`, where nobody ever waits for the disk.
    var cachedSynchronizeMilliseconds: Int64 = 1_000
    /// `telemetry.max.bytes`.
    var telemetryByteCountMax = 1 << 20
    /// Bytes of unanswered requests above which a connection is not read (`myelin.connection.request.bytes.max`).
    var connectionRequestByteCountMax = 16 << 20
    /// A connection that was paused because of its output reads again below this.
    var resumeOutputByteCount = 1 << 20
    /// `replica.lag.time.max.ms`.
    var replicaLagMilliseconds: Int64 = 5_000
    /// How often retention is looked at.
    var retentionCheckMilliseconds: Int64 = 300_000

    package init(_ settings: BrokerSettings, shardCount: Int) {
        sessions.sessionCountMax = max(1, settings[.fetchSessionSlots] / shardCount)
        fetchByteCountMax = settings[.fetchBytesMax]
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
