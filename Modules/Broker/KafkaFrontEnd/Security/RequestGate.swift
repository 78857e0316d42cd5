// SPDX-License-Identifier: Apache-2.0

package import ClusterControl
package import ClusterSecurity
package import KafkaProtocol
internal import Metadata
package import Primitives
internal import Shard

/// A request that is authorized before its handler sees it.
///
/// The generator writes `pass` from the `needs` line in the API's table, unless that line says `by hand`.
package protocol GuardedRequest: ProtocolRequest {
    /// Checks access, and removes the entries that the client is not authorized for.
    mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response>
}

/// The result of authorizing a request.
package enum Passage<Response> {
    case granted
    case refused(ErrorCode)
    /// - Parameters:
    ///   - refused: The response for the entries that were removed.
    ///   - isOver: Whether no entries are left.
    case partly(refused: Response, isOver: Bool)
}

/// How a client may read a topic.
enum Reading {
    case full
    /// Its records must go through `Masking`.
    case masked
    case refused(ErrorCode)
}

extension GuardedRequest {
    /// Keeps the entries of `list` for which `refusal` returns nil.
    package mutating func keep<Entry>(
        _ list: WritableKeyPath<Self, [Entry]>, _ version: Int16, refusal: (Entry) -> ErrorCode?
    ) -> Passage<Response> {
        let entries = self[keyPath: list]
        let codes = entries.map(refusal)
        let refusals = Set(codes.compactMap(\.self)).sorted { $0.rawValue < $1.rawValue }
        guard !refusals.isEmpty else { return .granted }
        var answer = Response()
        for code in refusals {
            self[keyPath: list] = entries.keeping(codes.map { $0 == code })
            answer.add(self.refusal(code, version: version))
        }
        self[keyPath: list] = entries.keeping(codes.map { $0 == nil })
        return .partly(refused: answer, isOver: self[keyPath: list].isEmpty)
    }
}

/// Authorizes the operations of one request, and reports refusals to the audit.
package final class RequestGate {
    private let shard: BrokerShard
    private let request: RequestContext
    /// The refused resources, up to the number that an audit event holds.
    private var refused: [String] = []
    /// The first of them that the client has named or knows, for the list of clients.
    private var shown: (resource: String, operation: AccessOperation)?
    /// Whether refusals are only audited and not enforced.
    private var isAuditOnly: Bool { shard.authorizer?.policy.isRehearsal ?? false }

    package var isGuest: Bool { shard.authorizer?.isGuest(request.connection.client) == true }

    fileprivate init(_ shard: BrokerShard, _ request: RequestContext) { (self.shard, self.request) = (shard, request) }

    /// The error code, or nil if the client may do `operation` on the resource or `other` on the cluster.
    package func refusal(
        _ operation: AccessOperation, _ kind: ResourceKind, _ name: String, orCluster other: AccessOperation? = nil
    ) -> ErrorCode? {
        if allows(operation, kind, name) { return nil }
        if let other, allows(other, .cluster, ResourcePattern.clusterName) { return nil }
        if refused.count < AuditEvent.resourceCountMax { refused.append("\(kind.word):\(name)") }
        shown = shown ?? ("\(kind.word):\(name)", operation)
        return isAuditOnly ? nil : kind.refusalCode
    }

    /// Authorizes an operation on the cluster.
    package func refusal(_ operation: AccessOperation, or other: AccessOperation? = nil) -> ErrorCode? {
        refusal(operation, .cluster, ResourcePattern.clusterName, orCluster: other)
    }

    /// Authorizes an operation on a topic given by name or id. The id of a topic that is hidden from the client gets
    /// the same refusal as an unknown id.
    package func refusal(
        _ operation: AccessOperation, topic name: String?, _ id: TopicID, orCluster other: AccessOperation? = nil
    ) -> ErrorCode? {
        if let name, !name.isEmpty { return refusal(operation, .topic, name, orCluster: other) }
        guard id != .zero else { return nil }
        // An unknown id must not pass: the controller may know the topic already, and would act unchecked.
        guard let topic = shard.image.topic(id) else { return .unknownTopicID }
        let earlier = shown
        guard let code = refusal(operation, .topic, topic.name, orCluster: other) else { return nil }
        // A client that has just lost its access knows of the topic, and should learn why it fails.
        let isKnown =
            allows(.describe, .topic, topic.name) || request.connection.decisions.hasAllowed(topic: topic.name)
        if !isKnown { shown = earlier }
        return isKnown ? code : .unknownTopicID
    }

    /// Authorizes an operation on a topic that must exist. As in Kafka, a client that may describe a missing topic
    /// learns that it is missing.
    package func refusal(
        _ operation: AccessOperation, existing topic: TopicReference, orCluster other: AccessOperation?
    ) -> ErrorCode? {
        switch topic {
        case .id(let id): return refusal(operation, topic: nil, id, orCluster: other)
        case .name(let name):
            guard let code = refusal(operation, .topic, name, orCluster: other) else { return nil }
            return shard.image.topic(named: name) == nil && allows(.describe, .topic, name)
                ? .unknownTopicOrPartition : code
        }
    }

    /// Authorizes a fetch of the topic's records. Every path that sends records to a client asks this.
    func reading(of topic: FetchTopic) -> Reading {
        let (name, id): (String?, TopicID?) =
            switch topic {
            case .name(let name): (name, nil)
            case .id(let id): (shard.image.topic(id)?.name, id)
            }
        if let name, allows(.read, .topic, name) { return .full }
        // A mirror of masked records would pass for a standby.
        let isLink = request.clientID?.hasPrefix(Link.clientIDPrefix) == true
        let needed: AccessOperation = isLink ? .read : .readMasked
        let code = if let id { refusal(needed, topic: nil, id) } else { refusal(needed, .topic, name ?? "") }
        if let code { return .refused(code) }
        // Only a rehearsal lets a client without any grant come here, and it does not widen a masked grant.
        guard let name, allows(.readMasked, .topic, name) else { return .full }
        return isLink ? .refused(.topicAuthorizationFailed) : .masked
    }

    /// A client that may write to any topic may also write idempotently (KIP-679).
    func refusalOfIdempotentWrites() -> ErrorCode? {
        shard.authorizer?.allowsAny(request.connection.client, .write, .topic) ?? true
            ? nil : refusal(.idempotentWrite)
    }

    package func allows(_ operation: AccessOperation, _ kind: ResourceKind, _ name: String) -> Bool {
        let connection = request.connection
        let question = AccessDecisions.Question(operation: operation, kind: kind, name: .init(name))
        return connection.decisions.answer(to: question, at: KafkaService.of(shard).securityGeneration) {
            shard.authorizer?.grants(connection.client, operation, kind, name) ?? true
        }
    }

    func noteSearchForGroup() { request.connection.hasSoughtGroup = true }

    /// Tells the audit and the list of clients what was refused, if anything was.
    ///
    /// - Parameter purpose: Why the client seems to describe a topic.
    func tell(purpose: AccessOperation = .describe) {
        guard !refused.isEmpty else { return }
        var event = AuditEvent(
            request.api.name, by: request.connection.client, at: shard.wallClock, on: refused,
            isAuditOnly ? .waived : .denied)
        shard.auditUnlisted(event)
        refused = []
        guard let (resource, operation) = shown.take() else { return }
        event.resources = [resource]
        shard.clients.note(event, request.label, missing: operation == .describe ? purpose : operation)
    }
}

extension RequestContext {
    /// The gate for this request, or nil if access control is off.
    func gate(on shard: BrokerShard) -> RequestGate? { shard.authorizer == nil ? nil : RequestGate(shard, self) }
}

extension ResourceKind {
    /// The error code for a refusal. It does not reveal whether the resource exists.
    package var refusalCode: ErrorCode {
        switch self {
        case .topic: .topicAuthorizationFailed
        case .group: .groupAuthorizationFailed
        case .transactionalID: .transactionalIDAuthorizationFailed
        case .cluster, .user: .clusterAuthorizationFailed
        case .delegationToken: .delegationTokenAuthorizationFailed
        }
    }
}
