// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import Groups
package import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import Transactions

/// The key type of the request. Type 2, share groups, is not supported.
private enum CoordinatorKind: Int8 {
    case group = 0
    case transaction = 1

    var topic: InternalTopic {
        switch self {
        case .group: .consumerOffsets
        case .transaction: .transactionState
        }
    }

    var resource: ResourceKind {
        switch self {
        case .group: .group
        case .transaction: .transactionalID
        }
    }

    func partition(of key: String, count: Int32) -> PartitionIndex {
        switch self {
        case .group: OffsetsTopic.partition(of: GroupID(key), count: count)
        case .transaction: TransactionStateTopic.partition(of: TransactionalID(key), count: count)
        }
    }
}

extension FindCoordinatorRequest: GuardedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        guard let kind = CoordinatorKind(rawValue: keyType) else { return .granted }
        if kind == .group { gate.noteSearchForGroup() }
        if version <= 3 { return gate.refusal(.describe, kind.resource, key).map { .refused($0) } ?? .granted }
        return keep(\.coordinatorKeys, version) { gate.refusal(.describe, kind.resource, $0) }
    }
}

struct FindCoordinatorHandler {
    let shard: BrokerShard

    func handle(_ request: FindCoordinatorRequest, _ context: RequestContext) {
        guard let kind = CoordinatorKind(rawValue: request.keyType) else {
            return refuseCoordinator(.invalidRequest, request, context)
        }
        guard shard.image.topic(named: kind.topic.name) == nil else { return answerCoordinator(kind, request, context) }
        shard.command(EnsureInternalTopic(kind.topic)) { result in
            guard case .success(.success) = result else {
                return refuseCoordinator(.coordinatorNotAvailable, request, context)
            }
            answerCoordinator(kind, request, context)
        }
    }

    private func answerCoordinator(
        _ kind: CoordinatorKind, _ request: FindCoordinatorRequest, _ context: RequestContext
    ) {
        guard let topic = shard.image.topic(named: kind.topic.name) else {
            return refuseCoordinator(.coordinatorNotAvailable, request, context)
        }
        let brokers = context.connection.liveBrokers()
        let found = keys(of: request, context).map { key -> FindCoordinatorResponse.Coordinator in
            var coordinator = FindCoordinatorResponse.Coordinator()
            coordinator.key = key
            let index = kind.partition(of: key, count: Int32(topic.partitions.count))
            let leader = topic.partitions[Int(index.rawValue)].leader
            guard let broker = brokers.first(where: { $0.id == leader }) else {
                coordinator.errorCode = ErrorCode.coordinatorNotAvailable.rawValue
                coordinator.nodeID = -1
                coordinator.port = -1
                return coordinator
            }
            coordinator.nodeID = broker.id.rawValue
            coordinator.host = broker.host
            coordinator.port = broker.port
            return coordinator
        }
        respondCoordinators(found, context)
    }

    private func refuseCoordinator(_ code: ErrorCode, _ request: FindCoordinatorRequest, _ context: RequestContext) {
        let refused = keys(of: request, context).map { key -> FindCoordinatorResponse.Coordinator in
            var coordinator = FindCoordinatorResponse.Coordinator()
            coordinator.key = key
            coordinator.errorCode = code.rawValue
            coordinator.nodeID = -1
            coordinator.port = -1
            return coordinator
        }
        respondCoordinators(refused, context)
    }

    /// Version 4 asks for several keys at once (KIP-699).
    private func keys(of request: FindCoordinatorRequest, _ context: RequestContext) -> [String] {
        context.version >= 4 ? request.coordinatorKeys.uniqued { $0 } : [request.key]
    }

    private func respondCoordinators(_ found: [FindCoordinatorResponse.Coordinator], _ context: RequestContext) {
        var response = FindCoordinatorResponse()
        guard context.version < 4, let only = found.first else {
            response.coordinators = found
            return context.respond(response)
        }
        response.errorCode = only.errorCode
        response.nodeID = only.nodeID
        response.host = only.host
        response.port = only.port
        if context.version >= 1 { response.errorMessage = nil }
        context.respond(response)
    }
}
