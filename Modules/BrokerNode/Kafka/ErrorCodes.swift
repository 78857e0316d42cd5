// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import Groups
internal import KafkaProtocol
internal import Primitives
internal import RecordBatch
internal import Settings
internal import StorageEngine

// The only place where refusals and faults become Kafka's error codes. The message for a refusal of the controller is
// its `description`, the same over Kafka's protocol and over RPC.

/// An error code can serve as an error by itself when there are no further details.
extension ErrorCode: Error {}

extension ProduceFailure {
    var kafkaCode: ErrorCode {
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
        case .tenantIsFull: .policyViolation
        case .refused(let refusal): refusal.kafkaCode
        case .storage, .directory: .kafkaStorageError
        case .timedOut: .requestTimedOut
        case .notLeader, .shuttingDown: .notLeaderOrFollower
        // Every client retries this code, and knows that nothing was written.
        case .notEnoughReplicas, .validationUndecided: .notEnoughReplicas
        }
    }

    /// The error message, or nil if the code is enough.
    var message: String? {
        switch self {
        case .invalid(let refusal): refusal.message
        case .invalidRecords(let invalid): invalid.message
        case .validationUndecided(let reason): reason
        case .tenantIsFull(let excess): excess.message
        case .noTransactionalID: "the batch is part of a transaction, and the request names no transactional id"
        case .controlBatch: "only brokers write control batches"
        case .internalTopic: "only the broker writes to this topic"
        case .refused(.endOffsetChanged(let end)): "the partition ends at offset \(end)"
        case .notEnoughReplicas(let inSync, let min):
            "\(inSync) replicas are in sync, and min.insync.replicas asks for \(min): retry when more brokers are back"
        case .directory(.full): "the disk of the broker is full: retry when space has been freed"
        case .directory: "the data folder of the broker takes no writes"
        case .storage(let fault): "the log cannot be written: \(fault)"
        case .invalidAcks: "acks must be -1, 0 or 1"
        default: nil
        }
    }

    /// The invalid records by their index in the batch (KIP-467). Empty if the whole batch is at fault.
    var recordErrors: [(index: Int, reason: String?)] {
        switch self {
        case .invalid(.malformedRecord(_, let index, _)): [(index, message)]
        // Clients show the reason with the record. Only a few get one, to keep the response small.
        case .invalid(.refusedRecords(let indexes, _)): indexes.enumerated().map { ($1, $0 < 3 ? message : nil) }
        case .invalidRecords(let invalid): invalid.entries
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
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownPartition: .unknownTopicOrPartition
        case .unknownTopicID: .unknownTopicID
        case .unauthorized(let code): code
        case .notLeader: .notLeaderOrFollower
        case .offsetNotAvailable: .offsetNotAvailable
        case .fencedLeaderEpoch: .fencedLeaderEpoch
        case .unknownLeaderEpoch: .unknownLeaderEpoch
        case .log(let refusal): refusal.kafkaCode
        }
    }
}

extension ReadRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .offsetOutOfRange: .offsetOutOfRange
        case .disk(let fault) where fault.isTemporary: .requestTimedOut
        case .cold, .damaged, .disk, .closed: .kafkaStorageError
        }
    }
}

extension FetchSessions.Refusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownSession: .fetchSessionIDNotFound
        case .wrongEpoch: .invalidFetchSessionEpoch
        case .topicNamingChanged: .fetchSessionTopicIDError
        }
    }
}

extension GroupRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .loadInProgress: .coordinatorLoadInProgress
        case .notCoordinator: .notCoordinator
        case .coordinatorNotAvailable, .tooManyGroups, .tooManyAppendsInFlight: .coordinatorNotAvailable
        case .invalidGroupID: .invalidGroupID
        case .groupNotFound: .groupIDNotFound
        case .groupIsNotEmpty: .nonEmptyGroup
        case .invalidSessionTimeout: .invalidSessionTimeout
        case .memberIDRequired: .memberIDRequired
        case .unknownMember: .unknownMemberID
        case .fencedInstance: .fencedInstanceID
        case .illegalGeneration: .illegalGeneration
        case .rebalanceInProgress: .rebalanceInProgress
        case .inconsistentProtocol: .inconsistentGroupProtocol
        case .groupIsFull, .tooManyPendingMembers: .groupMaxSizeReached
        case .tooManyProtocols, .groupMetadataTooLarge, .textTooLong: .invalidRequest
        case .offsetMetadataTooLarge: .offsetMetadataTooLarge
        case .commitTooLarge: .invalidCommitOffsetSize
        case .groupSubscribedToTopic: .groupSubscribedToTopic
        case .recordsTooLarge: .unknownServerError
        }
    }
}

/// Why the controller did not carry out a command.
typealias ControllerFailure = SubmitRefusal

extension SubmitRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .diskFull, .unavailable: .kafkaStorageError
        case .busy: .throttlingQuotaExceeded
        case .tooLarge: .policyViolation
        case .notController: .notController
        case .outcomeUnknown: .requestTimedOut
        case .unknownCommand: .unsupportedVersion
        case .undecodable: .unknownServerError
        case .illegalVoterChange: .invalidRequest
        }
    }
}

extension CreateTopicRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .illegalName, .collides: .invalidTopicException
        case .exists: .topicAlreadyExists
        case .duplicate, .assignmentWithCounts: .invalidRequest
        case .invalidPartitionCount: .invalidPartitions
        case .tooManyPartitions, .clusterIsFull, .brokerIsFull, .tenantIsFull, .policies: .policyViolation
        case .invalidReplicationFactor, .tooFewBrokers: .invalidReplicationFactor
        case .invalidAssignment: .invalidReplicaAssignment
        case .config, .nullConfig, .duplicateConfig: .invalidConfig
        }
    }
}

extension DeleteTopicRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknown(.name): .unknownTopicOrPartition
        case .unknown(.id): .unknownTopicID
        case .duplicate: .invalidRequest
        case .isAudit: .policyViolation
        }
    }
}

extension CreatePartitionsRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownTopic: .unknownTopicOrPartition
        case .duplicate: .invalidRequest
        case .notMore, .isInternal: .invalidPartitions
        case .tooManyPartitions, .clusterIsFull, .brokerIsFull, .tenantIsFull, .policies: .policyViolation
        case .tooFewBrokers: .invalidReplicationFactor
        case .assignmentCount, .invalidAssignment: .invalidReplicaAssignment
        }
    }
}

extension AlterConfigRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unsupportedResource, .duplicateResource, .invalidBrokerID, .unknownBroker: .invalidRequest
        case .unknownTopic: .unknownTopicOrPartition
        case .illegalTopicName: .invalidTopicException
        case .setting, .nullValue, .duplicateConfig, .agreedByAll: .invalidConfig
        case .missingName: .invalidRequest
        case .tooManySubscriptions, .policies: .policyViolation
        case .levelTooLow: .unsupportedVersion
        }
    }
}

extension DescribeConfigRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unsupportedResource, .invalidBrokerID, .otherBroker: .invalidRequest
        case .illegalTopicName: .invalidTopicException
        case .unknownTopic: .unknownTopicOrPartition
        }
    }

    var message: String {
        switch self {
        case .unsupportedResource(let kind): "\(kind) has no settings here; only topics and brokers do"
        case .illegalTopicName(let problem): problem.description
        case .unknownTopic(let name): "there is no topic '\(name)'"
        case .invalidBrokerID(let text): "'\(text)' is not a valid broker id"
        case .otherBroker(let id): "ask broker \(id) itself for its settings"
        }
    }
}

extension ConfigTarget.Kind {
    init(kafkaType: Int8) {
        switch kafkaType {
        case 2: self = .topic
        case 4: self = .broker
        case 8: self = .brokerLogger
        case 16: self = .clientMetrics
        case 32: self = .group
        default: self = .unknown(kafkaType)
        }
    }
}

extension SettingOrigin {
    /// Kafka's number for where a value comes from.
    var kafkaSource: Int8 {
        switch self {
        case .topic: 1
        case .dynamicBroker: 2
        case .dynamicDefault: 3
        case .flag, .environment, .file: 4
        case .builtIn: 5
        case .subscription: 7
        }
    }
}

extension SettingKind {
    /// Kafka's number for the type of a setting.
    var kafkaType: Int8 {
        switch self {
        case .boolean: 1
        case .string: 2
        case .int: 3
        case .long: 5
        case .double: 6
        case .list: 7
        case .password: 9
        }
    }
}
