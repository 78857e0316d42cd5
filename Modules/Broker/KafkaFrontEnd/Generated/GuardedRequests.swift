// SPDX-License-Identifier: Apache-2.0
// Made by protocol-generator from KafkaProtocol/Tables/: change that, not this.

internal import ClusterSecurity
package import KafkaProtocol

extension ListOffsetsRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        return keep(\.topics, version) { gate.refusal(.describe, .topic, $0.name) }
    }
}

extension OffsetCommitRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.read, .group, groupID) { return .refused(code) }
        return keep(\.topics, version) { gate.refusal(.readMasked, topic: $0.name, $0.topicID) }
    }
}

extension OffsetFetchRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if version <= 7, let code = gate.refusal(.describe, .group, groupID) { return .refused(code) }
        return keep(\.groups, version) { gate.refusal(.describe, .group, $0.groupID) }
    }
}

extension JoinGroupRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.read, .group, groupID) { return .refused(code) }
        return .granted
    }
}

extension HeartbeatRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.read, .group, groupID) { return .refused(code) }
        return .granted
    }
}

extension LeaveGroupRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.read, .group, groupID) { return .refused(code) }
        return .granted
    }
}

extension SyncGroupRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.read, .group, groupID) { return .refused(code) }
        return .granted
    }
}

extension SaslHandshakeRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> { .granted }
}

extension ApiVersionsRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> { .granted }
}

extension OffsetForLeaderEpochRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        return keep(\.topics, version) { gate.refusal(.describe, .topic, $0.topic, orCluster: .clusterAction) }
    }
}

extension AddPartitionsToTxnRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if version >= 4, let code = gate.refusal(.clusterAction) { return .refused(code) }
        if version <= 3, let code = gate.refusal(.write, .transactionalID, v3AndBelowTransactionalID) {
            return .refused(code)
        }
        return keep(\.v3AndBelowTopics, version) { gate.refusal(.write, .topic, $0.name) }
    }
}

extension AddOffsetsToTxnRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.write, .transactionalID, transactionalID) { return .refused(code) }
        if let code = gate.refusal(.read, .group, groupID) { return .refused(code) }
        return .granted
    }
}

extension EndTxnRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.write, .transactionalID, transactionalID) { return .refused(code) }
        return .granted
    }
}

extension TxnOffsetCommitRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.write, .transactionalID, transactionalID) { return .refused(code) }
        if let code = gate.refusal(.read, .group, groupID) { return .refused(code) }
        return keep(\.topics, version) { gate.refusal(.readMasked, .topic, $0.name) }
    }
}

extension SaslAuthenticateRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> { .granted }
}

extension ConsumerGroupHeartbeatRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.read, .group, groupID) { return .refused(code) }
        return .granted
    }
}

extension GetTelemetrySubscriptionsRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> { .granted }
}

extension PushTelemetryRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> { .granted }
}

extension ShareGroupHeartbeatRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.read, .group, groupID) { return .refused(code) }
        return .granted
    }
}
