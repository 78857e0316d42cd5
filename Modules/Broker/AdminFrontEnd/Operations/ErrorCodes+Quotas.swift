// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import KafkaProtocol
internal import Metadata

extension AlterQuotaRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .emptyEntity, .emptyName, .mixedEntity, .notAnAddress, .notATenant, .unknownKey, .keyNotOfEntity,
            .invalidLimit,
            .duplicateKey:
            .invalidRequest
        case .tooManyEntities: .policyViolation
        }
    }
}

extension QuotaFilterRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownType: .unsupportedVersion
        case .duplicateType, .mixedTypes, .invalidMatch, .missingName: .invalidRequest
        }
    }

    var description: String {
        switch self {
        case .unknownType(let type): "there is no entity type '\(type)'; there are user, client-id and ip"
        case .duplicateType(let type): "\(type.rawValue) is given more than once"
        case .mixedTypes: "an ip stands alone: it cannot be combined with a user or a client-id"
        case .invalidMatch(let number): "match type \(number) is none of 0 (exact), 1 (default) and 2 (any)"
        case .missingName(let type): "an exact match of \(type.rawValue) needs a name"
        }
    }
}

extension AlterPolicyRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .invalidName, .invalidTopics, .noRule, .duplicateRule, .duplicate: .invalidRequest
        case .setting: .invalidConfig
        case .unknown: .resourceNotFound
        case .tooMany: .policyViolation
        }
    }
}

extension AccessRefusal: CodedRefusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .invalidResourceName, .notTheCluster, .operationNotOfKind, .notAnAddress, .invalidName: .invalidRequest
        case .tooManyEntries, .tooManyChanges, .tooManyFilters, .tooManyUsers: .policyViolation
        case .invalidIterations, .malformedCredential: .unacceptableCredential
        case .notScram: .unsupportedSASLMechanism
        case .notOneTopic, .cannotExpire, .invalidLabel: .invalidRequest
        case .otherTopic: .unknownTopicID
        case .tooManyCredentials, .otherSalt, .roleTakesNoGroups:
            .policyViolation
        case .unknownCredential, .unknownLabel: .resourceNotFound
        case .duplicateUser: .duplicateResource
        }
    }
}
