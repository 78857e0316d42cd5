// SPDX-License-Identifier: Apache-2.0
// Made by protocol-generator from KafkaProtocol/Tables/: change that, not this.

internal import ClusterSecurity
package import KafkaAdminProtocol
package import KafkaFrontEnd
internal import KafkaProtocol

extension ListGroupsRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> { .granted }
}

extension WriteTxnMarkersRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.clusterAction, or: .alter) { return .refused(code) }
        return .granted
    }
}

extension AlterReplicaLogDirsRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.alter) { return .refused(code) }
        return .granted
    }
}

extension OffsetDeleteRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.delete, .group, groupID) { return .refused(code) }
        return keep(\.topics, version) { gate.refusal(.readMasked, .topic, $0.name) }
    }
}

extension DescribeClusterRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> { .granted }
}

extension DescribeProducersRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        return keep(\.topics, version) { gate.refusal(.read, .topic, $0.name) }
    }
}

extension ListTransactionsRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> { .granted }
}

extension ListConfigResourcesRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.describeConfigs) { return .refused(code) }
        return .granted
    }
}

extension DeleteShareGroupOffsetsRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        if let code = gate.refusal(.delete, .group, groupID) { return .refused(code) }
        return keep(\.topics, version) { gate.refusal(.readMasked, .topic, $0.topicName) }
    }
}
