// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import Groups
package import KafkaProtocol
internal import Primitives

// Error codes for the refusals that producers and consumers meet outside their partitions.

extension GroupRefusal {
    package var kafkaCode: ErrorCode {
        switch self {
        case .loadInProgress: .coordinatorLoadInProgress
        case .notCoordinator: .notCoordinator
        case .coordinatorNotAvailable, .tooManyGroups, .tooManyAppendsInFlight: .coordinatorNotAvailable
        case .invalidGroupID: .invalidGroupID
        case .groupNotFound, .otherGroupType, .upgradeIsDisabled, .customAssignor: .groupIDNotFound
        case .groupIsNotEmpty: .nonEmptyGroup
        case .invalidSessionTimeout: .invalidSessionTimeout
        case .memberIDRequired: .memberIDRequired
        case .unknownMember: .unknownMemberID
        case .fencedInstance: .fencedInstanceID
        case .illegalGeneration: .illegalGeneration
        case .rebalanceInProgress: .rebalanceInProgress
        case .inconsistentProtocol: .inconsistentGroupProtocol
        case .groupIsFull, .tooManyPendingMembers: .groupMaxSizeReached
        case .tooManyProtocols, .groupMetadataTooLarge, .textTooLong, .invalidHeartbeat: .invalidRequest
        case .fencedEpoch: .fencedMemberEpoch
        case .staleEpoch: .staleMemberEpoch
        case .unreleasedInstance: .unreleasedInstanceID
        case .unsupportedAssignor: .unsupportedAssignor
        case .invalidPattern, .patternTooLarge: .invalidRegularExpression
        case .offsetMetadataTooLarge: .offsetMetadataTooLarge
        case .commitTooLarge: .invalidCommitOffsetSize
        case .topicWasDeleted: .unknownTopicOrPartition
        case .groupSubscribedToTopic: .groupSubscribedToTopic
        case .recordsTooLarge: .unknownServerError
        }
    }
}

extension SubmitRefusal {
    package var kafkaCode: ErrorCode {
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
    package var kafkaCode: ErrorCode {
        switch self {
        case .illegalName, .collides, .caseTwin: .invalidTopicException
        case .exists: .topicAlreadyExists
        case .duplicate, .assignmentWithCounts: .invalidRequest
        case .invalidPartitionCount: .invalidPartitions
        case .tooManyPartitions, .clusterIsFull, .tenantIsFull, .policies, .requestTooLarge:
            .policyViolation
        case .invalidReplicationFactor, .tooFewBrokers: .invalidReplicationFactor
        case .invalidAssignment: .invalidReplicaAssignment
        case .config, .nullConfig, .duplicateConfig: .invalidConfig
        }
    }
}

extension ConfigTarget.Kind {
    package init(kafkaType: Int8) {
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
