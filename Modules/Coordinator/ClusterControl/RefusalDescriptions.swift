// SPDX-License-Identifier: Apache-2.0

internal import Governance
internal import Metadata
internal import Primitives
internal import Settings

// One line for the user. It omits the name of the resource, which every response already shows beside it.

extension AssignmentProblem: CustomStringConvertible {
    public var description: String {
        switch self {
        case .partitionsNotConsecutive(let first, let count):
            "partitions must be \(first) to \(first + count - 1), each once"
        case .noBroker(let partition): "partition \(partition) has no broker"
        case .brokerTwice(let partition, let broker): "partition \(partition) names broker \(broker) twice"
        case .unknownBroker(let partition, let broker):
            "partition \(partition) names broker \(broker), which is unknown"
        case .unequalReplicationFactor(let partition, let expected, let found):
            "partition \(partition) has \(found) replicas, the others have \(expected)"
        case .noLiveBroker(let partition): "none of the brokers chosen for partition \(partition) is live"
        }
    }
}

extension CreateTopicRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .illegalName(let problem): problem.description
        case .exists(let id): "the topic exists, with id \(id)"
        case .collides(let other): "the name differs from topic '\(other)' only in '.' and '_'"
        case .caseTwin(let other):
            "the name differs from topic '\(other)' only in letter case, and myelin.topic.case.twins.enable is false"
        case .duplicate: "the request names the topic more than once"
        case .invalidPartitionCount(let count): "\(count) partitions: give at least 1, or -1 for num.partitions"
        case .tooManyPartitions(let count, let limit):
            "\(count) partitions: a topic has at most \(limit) (myelin.topic.partitions.max)"
        case .clusterIsFull(let count, let limit):
            "the cluster would have \(count) partitions, the limit is \(limit) (myelin.cluster.partitions.max)"
        case .invalidReplicationFactor(let factor):
            "replication factor \(factor): give at least 1, or -1 for default.replication.factor"
        case .tenantIsFull(let excess): excess.description
        case .requestTooLarge: PlacementBudget.refusal
        case .tooFewBrokers(let factor, let count):
            "replication factor \(factor) needs as many brokers, and the number of live brokers is \(count)"
        case .assignmentWithCounts: "give either an assignment or counts of partitions and replicas"
        case .invalidAssignment(let problem): "the assignment is invalid: \(problem)"
        case .config(let error): error.description
        case .nullConfig(let name): "\(name) has no value"
        case .duplicateConfig(let name): "\(name) is given more than once"
        case .policies(let violations): violations.sentence
        }
    }
}

extension DeleteTopicRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknown(.name(let name)): "there is no topic '\(name)'"
        case .unknown(.id(let id)): "there is no topic with id \(id)"
        case .duplicate: "the request names the topic more than once"
        case .isInternal:
            "the topic is internal: the cluster needs its records. Only the topics of the portal and the schema "
                + "registry can be deleted, if the controllers have myelin.delete.service.topics.enable=true"
        case .disabled: "topic deletion is disabled: a broker or the controller has delete.topic.enable=false"
        }
    }
}

extension CreatePartitionsRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownTopic(let name): "there is no topic '\(name)'"
        case .duplicate: "the request names the topic more than once"
        case .isMirror: "the topic is a mirror: add the partitions at its source, and they follow"
        case .isInternal: "the topic is internal: the number of its partitions cannot change"
        case .notMore(let current, let asked):
            "the topic has \(current) partitions and \(asked) were requested: partitions can only be added"
        case .tooManyPartitions(let count, let limit):
            "\(count) partitions: a topic has at most \(limit) (myelin.topic.partitions.max)"
        case .clusterIsFull(let count, let limit):
            "the cluster would have \(count) partitions, the limit is \(limit) (myelin.cluster.partitions.max)"
        case .tenantIsFull(let excess): excess.description
        case .requestTooLarge: PlacementBudget.refusal
        case .tooFewBrokers(let factor, let count):
            "replication factor \(factor) needs as many brokers, and the number of live brokers is \(count)"
        case .assignmentCount(let expected, let found): "\(found) assignments for \(expected) new partitions"
        case .invalidAssignment(let problem): "the assignment is invalid: \(problem)"
        case .policies(let violations): violations.sentence
        }
    }
}

extension AlterConfigRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unsupportedResource(.brokerLogger):
            "the level of the logger 'root' can only be set, and only with IncrementalAlterConfigs"
        case .otherWay(let name, let advice): "\(name) cannot be changed on a running broker. \(advice)"
        case .unsupportedResource(.unknown(let number)): "resource type \(number) is not supported"
        case .unsupportedResource: "the resource type is not supported"
        case .unknownTopic(let name): "there is no topic '\(name)'"
        case .illegalTopicName(let problem): problem.description
        case .invalidBrokerID(let name): "'\(name)' is not a valid broker id"
        case .unknownBroker(let id): "there is no broker \(id)"
        case .setting(let error): error.description
        case .nullValue(let name): "\(name) has no value"
        case .duplicateResource: "the request names the resource more than once"
        case .duplicateConfig(let name): "\(name) is changed more than once"
        case .awaitsFailback:
            "the topic is superseded, and its failback depends on cleanup.policy: change that after 'myelin link failback'"
        case .weakensProtection(let lost): "removing \(lost) needs Alter on the cluster"
        case .held(let lost):
            "Kafka's admin API cannot remove \(lost), which the portal or Myelin itself holds: change the topic in the "
                + "portal, or in an emergency with 'myelin topic alter'"
        case .widensMirror(let residency):
            "the topic is a mirror, and stays in \(residency): change myelin.residency at the source of its link"
        case .agreedByAll(let name):
            "\(name) is one value for all brokers: change it for all of them (broker \"\"); it cannot be removed"
        case .missingName: "a subscription to client metrics needs a name"
        case .tooManySubscriptions(let countMax):
            "there are \(countMax) client metrics subscriptions, which is the limit"
        case .invalidGroupID(let byteCountMax): "the id of a group with settings has 1 to \(byteCountMax) bytes"
        case .tooManyGroups(let countMax, let namespace):
            "\(countMax) groups\(namespace.map { " that begin with '\($0).'" } ?? "") have settings, which is the "
                + "limit: remove the settings of groups that are gone"
        case .policies(let violations): violations.sentence
        }
    }
}
