// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import KafkaProtocol

// Error codes and remedies for changes to the cluster itself: leaders, replicas, brokers and features.

extension ElectLeaderRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownPartition: .unknownTopicOrPartition
        case .notNeeded: .electionNotNeeded
        case .preferredNotAvailable: .preferredLeaderNotAvailable
        case .noReplicaLives: .eligibleLeadersNotAvailable
        }
    }
}

extension ReassignmentRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownPartition: .unknownTopicOrPartition
        case .duplicate: .invalidRequest
        case .invalidAssignment, .losesInSyncReplicas: .invalidReplicaAssignment
        case .replicationFactor: .invalidReplicationFactor
        case .notUnderWay: .noReassignmentInProgress
        }
    }
}

extension DrainBrokerRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownBroker: .brokerIDNotRegistered
        case .tooFewBrokers: .invalidReplicationFactor
        }
    }

    var remedy: String {
        switch self {
        case .unknownBroker: "'myelin cluster brokers' lists the registered brokers."
        case .tooFewBrokers: "Add a broker first, or give the topics fewer replicas with 'myelin partition move'."
        }
    }
}

extension UnregisterBrokerRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownBroker: .brokerIDNotRegistered
        case .hasReplicas: .policyViolation
        }
    }

    var remedy: String {
        switch self {
        case .unknownBroker: "'myelin cluster brokers' lists the registered brokers."
        case .hasReplicas: "Drain it first: 'myelin cluster drain'."
        }
    }
}

extension UpdateFeatureRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownFeature, .duplicate, .required: .invalidRequest
        case .unsupportedLevel, .unsupportedByBroker, .unsupportedByController, .downgrade, .factsInUse,
            .unsafeDowngrade, .implied:
            .invalidUpdateVersion
        }
    }
}
