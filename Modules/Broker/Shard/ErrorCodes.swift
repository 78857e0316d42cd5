// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
internal import Metadata
package import Primitives
internal import RecordBatch
internal import StorageEngine

// Kafka's error codes for failed appends and reads. Brokers also use them to tell each other about transactions.

/// An error code can serve as an error by itself when there are no further details.
extension ErrorCode: Error {}

extension ProduceFailure {
    package var kafkaCode: ErrorCode {
        switch self {
        case .unknownPartition, .partitionGone: .unknownTopicOrPartition
        case .unknownTopicID: .unknownTopicID
        case .unauthorized(let code): code
        case .invalidAcks: .invalidRequiredAcks
        case .malformed: .corruptMessage
        case .invalid(let refusal): refusal.kafkaCode
        case .noTransactionalID: .transactionalIDAuthorizationFailed
        case .controlBatch, .invalidRecords: .invalidRecord
        case .coordinator(let code): code
        case .internalTopic: .invalidTopicException
        // A takeover ends within seconds, and every client retries this code.
        case .readOnly(.takingOver): .notEnoughReplicas
        case .tenantIsFull, .readOnly, .unprotectedLetters: .policyViolation
        case .refused(let refusal): refusal.kafkaCode
        case .storage, .directory: .kafkaStorageError
        case .timedOut: .requestTimedOut
        case .notLeader, .shuttingDown: .notLeaderOrFollower
        // Every client retries this code, and knows that nothing was written.
        case .notEnoughReplicas, .validationUndecided, .entranceIsFull: .notEnoughReplicas
        case .ofLeader(let refusal): refusal.code
        }
    }

    /// The error message, or nil if the code is enough.
    package var message: String? {
        switch self {
        case .invalid(let refusal): refusal.message
        case .invalidRecords(let invalid): invalid.message
        case .validationUndecided(let reason), .unprotectedLetters(let reason): reason
        case .tenantIsFull(let excess): excess.message
        case .readOnly(.mirroring): "the topic is a mirror: write to its source, or promote it"
        case .readOnly(.takingOver): "the topic is taking over from its source"
        case .readOnly: "the topic's mirror in another cluster has taken over: write to that cluster"
        case .noTransactionalID: "the batch is part of a transaction, and the request names no transactional id"
        case .controlBatch: "only brokers write control batches"
        case .internalTopic: "only the broker writes to this topic"
        case .refused(.endOffsetChanged(let end)): "the partition ends at offset \(end)"
        case .refused(.tooManyProducers):
            "the broker has no room for another idempotent producer: reuse producers, or raise myelin.producer.states.max"
        case .refused(.mayRepeatEvictedBatch):
            "the partition has forgotten idle producers for lack of room, and cannot tell whether it has stored records "
                + "with such old timestamps already: look for them, and make applications reuse their producers"
        case .notEnoughReplicas(let inSync, let min):
            "\(inSync) replicas are in sync, and min.insync.replicas asks for \(min): retry when more brokers are back"
        case .directory(.full): "the disk of the broker is full: retry when space has been freed"
        case .directory: "the data folder of the broker takes no writes"
        case .storage(let fault): "the log cannot be written: \(fault)"
        case .entranceIsFull: "too many records wait to be forwarded to leaders in other zones"
        case .ofLeader(let refusal): refusal.message
        case .invalidAcks: "acks must be -1, 0 or 1"
        default: nil
        }
    }

    /// The offsets of the response. They are -1 unless the client needs them to go on.
    package var offsets: (base: Offset, logStart: Offset) {
        switch self {
        // The Java producer keeps retrying the batch until it learns the log start offset.
        case .refused(.unknownProducer(_, _, let logStart)): (Offset(-1), logStart)
        case .refused(.endOffsetChanged(let end)): (end, Offset(-1))
        case .ofLeader(let refusal): refusal.offsets
        default: (Offset(-1), Offset(-1))
        }
    }

    /// The invalid records by their index in the batch (KIP-467). Empty if the whole batch is at fault.
    package var recordErrors: [(index: Int, reason: String?)] {
        switch self {
        case .invalid(.malformedRecord(_, let index, _)): [(index, message)]
        // Clients show the reason with the record. Only a few get one, to keep the response small.
        case .invalid(.refusedRecords(let indexes, _)): indexes.enumerated().map { ($1, $0 < 3 ? message : nil) }
        case .invalidRecords(let invalid): invalid.entries
        case .ofLeader(let refusal): refusal.recordErrors
        default: []
        }
    }
}

extension BatchRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .tooLarge, .undecompressible(.tooLarge): .messageTooLarge
        case .malformed, .checksumMismatch, .undecompressible: .corruptMessage
        case .unsupportedMagic: .unsupportedForMessageFormat
        case .unknownCodec: .unsupportedCompressionType
        case .reservedAttributes, .timestampTypeSetByProducer, .recordCountMismatch, .inconsistentProducer,
            .malformedRecord, .trailingBytes, .refusedRecords(_, .missingKey):
            .invalidRecord
        case .refusedRecords(_, .timestampOutOfRange): .invalidTimestamp
        }
    }

    var message: String {
        switch self {
        case .tooLarge(let byteCount, let limit):
            "the batch has \(byteCount) bytes and the topic takes \(limit): raise max.message.bytes or send less"
        case .undecompressible(.tooLarge(_, let byteCount, let limit)):
            "the batch of \(byteCount) bytes expands to more than \(limit): send fewer records at once"
        case .refusedRecords(let indexes, let first):
            indexes.count == 1 ? first.message : "several records are refused; \(first.message)"
        default: "invalid batch: \(self)"
        }
    }
}

extension RecordRefusal {
    fileprivate var message: String {
        switch self {
        case .missingKey(let index): "record \(index) has no key, and the topic is compacted"
        case .timestampOutOfRange(let index, let time, let earliest, let latest):
            "record \(index) has time \(time), and the topic takes \(earliest) to \(latest)"
        }
    }
}

extension AppendRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .failed, .closed: .kafkaStorageError
        case .outOfOrderSequence: .outOfOrderSequenceNumber
        case .unknownProducer: .unknownProducerID
        // Every client retries this code with the same sequence, and knows that nothing was written.
        case .tooManyProducers: .notEnoughReplicas
        // No client retries this code, and the producer stays usable.
        case .mayRepeatEvictedBatch: .invalidTimestamp
        case .invalidProducerEpoch: .invalidProducerEpoch
        case .transactionIsOpen: .invalidTxnState
        case .transactionCoordinatorFenced: .transactionCoordinatorFenced
        case .endOffsetChanged: .endOffsetChanged
        case .batchTooLarge: .recordListTooLarge
        case .staleLeaderEpoch: .notLeaderOrFollower
        }
    }
}

extension ReadFailure {
    package var kafkaCode: ErrorCode {
        switch self {
        case .unknownPartition: .unknownTopicOrPartition
        case .unknownTopicID: .unknownTopicID
        case .unauthorized(let code): code
        case .notLeader: .notLeaderOrFollower
        // Every client retries this code. Java's consumer throws for most other retriable ones.
        case .offsetNotAvailable, .notMasked: .offsetNotAvailable
        case .fencedLeaderEpoch: .fencedLeaderEpoch
        case .unknownLeaderEpoch: .unknownLeaderEpoch
        case .log(let refusal): refusal.kafkaCode
        }
    }
}

extension RecordReadFailure {
    package var kafkaCode: ErrorCode {
        switch self {
        case .notLeader, .draining: .notLeaderOrFollower
        case .log(let refusal): refusal.kafkaCode
        case .unreadable: .kafkaStorageError
        case .storeIsSlow: .requestTimedOut
        }
    }
}

extension ReadRefusal {
    package var kafkaCode: ErrorCode {
        switch self {
        case .offsetOutOfRange: .offsetOutOfRange
        case .disk(let fault) where fault.isTemporary: .requestTimedOut
        case .cold, .damaged, .disk, .closed: .kafkaStorageError
        }
    }
}
