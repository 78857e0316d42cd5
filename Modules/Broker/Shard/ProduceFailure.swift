// SPDX-License-Identifier: Apache-2.0

internal import Groups
package import KafkaProtocol
package import Metadata
package import Primitives
package import RecordBatch
package import StorageEngine

/// Why records that a client, or the broker itself, wanted to append were not acknowledged.
package enum ProduceFailure: Error, Sendable {
    case unknownPartition
    case unknownTopicID
    case unauthorized(ErrorCode)
    case invalidAcks
    /// The bytes are not exactly one well-formed batch.
    case malformed(DecodeError)
    case invalid(BatchRefusal)
    /// Records fail the topic's schema validation. Nothing was written.
    case invalidRecords(InvalidRecords)
    /// Why schema validation could not finish. Nothing was written, and the producer should try again.
    case validationUndecided(String)
    /// Why the topic may not hold dead letters of the topics that the records name. Nothing was written.
    case unprotectedLetters(String)
    /// The batch is transactional, but the request has no transactional id.
    case noTransactionalID
    /// Only brokers write control batches.
    case controlBatch
    /// The transaction coordinator refused the first batch of a transaction, or a coordinator is not ready. The code is
    /// one that the client's request version knows.
    case coordinator(ErrorCode)
    /// The topic is internal, and only brokers write to it.
    case internalTopic
    /// The topic is a mirror, or its mirror has taken over from it.
    case readOnly(Mirror.State)
    /// Another broker leads the partition, or it has no leader.
    case notLeader
    /// The client asked for `acks=all`, and too few replicas are in sync. Nothing was written.
    case notEnoughReplicas(inSync: Int, min: Int)
    /// The topic's tenant is over its storage quota. Nothing was written.
    case tenantIsFull(StorageExcess)
    case refused(AppendRefusal)
    case storage(LogFault)
    /// The data folder takes no writes: it is full, or a synchronize failed.
    case directory(DirectoryHealth)
    /// The partition was deleted while the records waited.
    case partitionGone
    /// Too many batches wait to be forwarded. Nothing was written.
    case entranceIsFull
    /// The leader has refused a batch that this broker forwarded.
    indirect case ofLeader(LeaderRefusal)
    case timedOut
    case shuttingDown
}

extension ProduceFailure {
    /// This failure as it is reported to a coordinator.
    var appendFailure: AppendFailure {
        switch self {
        case .timedOut: .timedOut
        case .unknownPartition, .unknownTopicID, .partitionGone, .notLeader, .shuttingDown, .ofLeader: .leadershipLost
        case .notEnoughReplicas, .validationUndecided, .entranceIsFull: .notEnoughReplicas
        case .invalid, .malformed, .invalidAcks, .unauthorized, .noTransactionalID, .controlBatch, .coordinator,
            .internalTopic, .invalidRecords, .unprotectedLetters, .tenantIsFull, .readOnly:
            .recordsTooLarge
        case .refused, .storage, .directory: .storageFailed
        }
    }
}

/// Whether the data folder takes writes, as one shard knows it.
package enum DirectoryHealth: Sendable, Equatable {
    case healthy
    /// Appends are refused until space is back; reads, deletions and administration go on.
    case full
    /// A synchronize failed: nothing is written until the process starts again.
    case failed
}

extension DirectoryHealth {
    init(_ health: LogDirectory.Health) {
        switch health {
        case .healthy: self = .healthy
        case .full: self = .full
        case .failed: self = .failed
        }
    }
}
