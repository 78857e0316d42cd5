// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import Primitives

// Error codes and messages for changes to the cluster itself: leaders, replicas, brokers and features.

extension ElectLeaderRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownPartition: .unknownTopicOrPartition
        case .notNeeded: .electionNotNeeded
        case .preferredNotAvailable: .preferredLeaderNotAvailable
        case .noReplicaLives: .eligibleLeadersNotAvailable
        }
    }

    var message: String {
        switch self {
        case .unknownPartition: "there is no such partition"
        case .notNeeded: "it has the leader that it should have"
        case .preferredNotAvailable(let broker): "broker \(broker), its preferred leader, is fenced or not in sync"
        case .noReplicaLives: "none of its replicas is on a live broker"
        }
    }
}

extension ReassignmentRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownPartition: .unknownTopicOrPartition
        case .duplicate: .invalidRequest
        case .invalidAssignment, .losesInSyncReplicas: .invalidReplicaAssignment
        case .replicationFactor: .invalidReplicationFactor
        case .notUnderWay: .noReassignmentInProgress
        case .brokerIsFull: .policyViolation
        }
    }

    var message: String {
        switch self {
        case .unknownPartition: "there is no such partition"
        case .duplicate: "the request names the partition more than once"
        case .invalidAssignment(let problem): problem.description
        case .replicationFactor(let current, let asked):
            "it has \(current) replicas, \(asked) are asked for, and the request may not change that number"
        case .notUnderWay: "no move of it is under way"
        case .losesInSyncReplicas: "every replica that has all acknowledged records would leave"
        case .brokerIsFull(let shortage): shortage.description
        }
    }
}

extension DrainBrokerRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownBroker: .brokerIDNotRegistered
        case .tooFewBrokers: .invalidReplicationFactor
        case .levelTooLow: .invalidUpdateVersion
        }
    }

    var message: String {
        switch self {
        case .unknownBroker(let id): "broker \(id) is not registered"
        case .tooFewBrokers(let replicationFactor, let brokerCount):
            "replication factor \(replicationFactor) of the broker's partitions needs as many brokers,"
                + " and \(brokerCount) would be left"
        case .levelTooLow(let level, let needed):
            "the feature myelin.metadata is at level \(level), and draining needs level \(needed)"
        }
    }

    var remedy: String {
        switch self {
        case .unknownBroker: "'myelin cluster brokers' lists the registered brokers."
        case .tooFewBrokers: "Add a broker first, or give the topics fewer replicas with 'myelin partition move'."
        case .levelTooLow: "Raise it with 'myelin cluster upgrade --finalize'."
        }
    }
}

extension UnregisterBrokerRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownBroker: .brokerIDNotRegistered
        case .hasReplicas: .policyViolation
        }
    }

    var message: String {
        switch self {
        case .unknownBroker(let id): "broker \(id) is not registered"
        case .hasReplicas(let topic): "the broker still stores replicas, for example of topic '\(topic)'"
        }
    }

    var remedy: String {
        switch self {
        case .unknownBroker: "'myelin cluster brokers' lists the registered brokers."
        case .hasReplicas: "Drain it first: 'myelin cluster drain'."
        }
    }
}

extension UpdateFeatureRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownFeature, .duplicate, .required: .invalidRequest
        case .unsupportedLevel, .unsupportedByBroker, .unsupportedByController, .downgrade, .factsInUse,
            .unsafeDowngrade:
            .invalidUpdateVersion
        }
    }

    var message: String {
        switch self {
        case .unknownFeature(let name): "there is no feature '\(name)'"
        case .unsupportedLevel(let level, let supported):
            "level \(level) is not among \(supported.levelMin) to \(supported.levelMax), which the controller supports"
        case .unsupportedByBroker(let id): "broker \(id) does not support the level: upgrade or unregister it first"
        case .unsupportedByController(let id):
            "controller \(id) does not support the level, or is unreachable: upgrade, start or remove it first"
        case .downgrade(let current): "it is at level \(current), and the request does not allow a downgrade"
        case .factsInUse(let current):
            "it stays at level \(current): the metadata holds facts, such as a second broker, that the lower level lacks"
        case .unsafeDowngrade: "unsafe downgrades are not supported"
        case .duplicate: "the request names the feature more than once"
        case .required: "the feature cannot be turned off"
        }
    }
}
