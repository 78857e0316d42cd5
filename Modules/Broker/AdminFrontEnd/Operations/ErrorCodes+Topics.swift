// SPDX-License-Identifier: Apache-2.0

internal import KafkaFrontEnd
internal import ClusterControl
internal import KafkaProtocol
internal import Primitives
internal import Settings

// Error codes and numbers for topics and their settings. The message for a refusal of the controller is its
// `description`, the same over Kafka's protocol and over RPC.

extension DeleteTopicRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknown(.name): .unknownTopicOrPartition
        case .unknown(.id): .unknownTopicID
        case .duplicate: .invalidRequest
        case .isInternal: .policyViolation
        case .disabled: .topicDeletionDisabled
        }
    }
}

extension CreatePartitionsRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownTopic: .unknownTopicOrPartition
        case .duplicate: .invalidRequest
        case .notMore, .isInternal, .isMirror: .invalidPartitions
        case .tooManyPartitions, .clusterIsFull, .tenantIsFull, .policies, .requestTooLarge:
            .policyViolation
        case .tooFewBrokers: .invalidReplicationFactor
        case .assignmentCount, .invalidAssignment: .invalidReplicaAssignment
        }
    }
}

extension AlterConfigRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unsupportedResource, .duplicateResource, .invalidBrokerID, .unknownBroker: .invalidRequest
        case .unknownTopic: .unknownTopicOrPartition
        case .illegalTopicName: .invalidTopicException
        case .weakensProtection: .clusterAuthorizationFailed
        case .setting, .nullValue, .duplicateConfig, .agreedByAll, .widensMirror, .awaitsFailback: .invalidConfig
        case .otherWay: .invalidConfig
        case .missingName, .invalidGroupID: .invalidRequest
        case .tooManySubscriptions, .tooManyGroups, .policies, .held: .policyViolation
        }
    }
}

extension Result<Done, AdminRefusal> {
    /// The error of one resource in both AlterConfigs APIs. Kafka answers INVALID_REQUEST to what its brokers refuse
    /// before they ask the controller, which includes every invalid broker setting.
    func kafkaError(altering resourceType: Int8) -> (code: Int16, message: String?) {
        let isInvalidRequest =
            switch refusal?.cause as? AlterConfigRefusal {
            case .nullValue?, .duplicateConfig?, .otherWay?: true
            case .setting(.notAList)?: false
            case .setting?: ConfigTarget.Kind(kafkaType: resourceType) == .broker
            default: false
            }
        return isInvalidRequest ? (ErrorCode.invalidRequest.rawValue, refusal?.description) : kafkaError
    }
}

extension DescribeConfigRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unsupportedResource, .invalidBrokerID, .emptyGroupID, .otherBroker, .tooManyResources: .invalidRequest
        case .illegalTopicName: .invalidTopicException
        case .unknownTopic: .unknownTopicOrPartition
        }
    }

    var description: String {
        switch self {
        case .unsupportedResource(let kind): "\(kind) has no settings here; only topics, groups and brokers do"
        case .emptyGroupID: "the id of the group is empty"
        case .tooManyResources: "a request describes at most \(RequestLimits.nameCountMax) groups and subscriptions"
        case .illegalTopicName(let problem): problem.description
        case .unknownTopic(let name): "there is no topic '\(name)'"
        case .invalidBrokerID(let text): "'\(text)' is not a valid broker id"
        case .otherBroker(let id): "ask broker \(id) itself for its settings"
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
        case .group: 8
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

extension AlterTopicRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownTopic: .unknownTopicOrPartition
        case .duplicate: .invalidRequest
        case .configs(let refusal): refusal.kafkaCode
        case .partitions(let refusal): refusal.kafkaCode
        }
    }

    var description: String {
        switch self {
        case .unknownTopic: "there is no such topic"
        case .duplicate: "the request names the topic more than once"
        case .configs(let refusal): refusal.description
        case .partitions(let refusal): refusal.description
        }
    }
}
