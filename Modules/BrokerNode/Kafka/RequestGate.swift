// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import Primitives

/// A request that passes the gate before its handler sees it.
///
/// The generator writes `pass` from the line `needs` in the table of the API, unless that says `by hand`.
protocol GuardedRequest: ProtocolRequest {
    /// Takes out what the client may not do.
    mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response>
}

/// What the gate makes of a request.
enum Passage<Response> {
    case granted
    case refused(ErrorCode)
    /// - Parameters:
    ///   - refused: Answers the entries that were taken out.
    ///   - isOver: No entries are left.
    case partly(refused: Response, isOver: Bool)
}

extension GuardedRequest {
    /// Leaves those entries in a list for which `refusal` has no code.
    mutating func keep<Entry>(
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

/// Says what the client of one request may not do, and tells the audit.
final class RequestGate {
    private let shard: BrokerShard
    private let request: RequestContext
    /// What the client was refused, the beginning of a long list.
    private var refused: [String] = []
    /// What the client may not do is done all the same.
    private var isRehearsal: Bool { shard.authorizer?.policy.isRehearsal ?? false }

    fileprivate init(_ shard: BrokerShard, _ request: RequestContext) { (self.shard, self.request) = (shard, request) }

    /// nil: the client may do `operation` to a resource, or `other` to the cluster.
    func refusal(
        _ operation: AccessOperation, _ kind: ResourceKind, _ name: String, orCluster other: AccessOperation? = nil
    ) -> ErrorCode? {
        if allows(operation, kind, name) { return nil }
        if let other, allows(other, .cluster, ResourcePattern.clusterName) { return nil }
        if refused.count < AuditEvent.resourceCountMax { refused.append("\(kind.word):\(name)") }
        return isRehearsal ? nil : kind.refusalCode
    }

    /// The same for the cluster itself.
    func refusal(_ operation: AccessOperation, or other: AccessOperation? = nil) -> ErrorCode? {
        refusal(operation, .cluster, ResourcePattern.clusterName, orCluster: other)
    }

    /// The same for a topic that may be named by its id. Of an id that is not known the handler says so.
    func refusal(
        _ operation: AccessOperation, topic name: String?, _ id: TopicID, orCluster other: AccessOperation? = nil
    ) -> ErrorCode? {
        var name = name ?? ""
        if name.isEmpty {
            guard let topic = shard.image.topic(id) else { return nil }
            name = topic.name
        }
        return refusal(operation, .topic, name, orCluster: other)
    }

    /// The same for what has settings: those of brokers and of clients' metrics are the cluster's.
    func refusal(_ operation: AccessOperation, configOf type: Int8, _ name: String) -> ErrorCode? {
        switch ConfigTarget.Kind(kafkaType: type) {
        case .topic: refusal(operation, .topic, name)
        case .group: refusal(operation, .group, name)
        case .broker, .brokerLogger, .clientMetrics, .unknown: refusal(operation)
        }
    }

    /// Whoever may write to any topic may do so idempotently (KIP-679).
    func refusalOfIdempotentWrites() -> ErrorCode? {
        shard.authorizer?.allowsAny(request.connection.client, .write, .topic) ?? true
            ? nil : refusal(.idempotentWrite)
    }

    private func allows(_ operation: AccessOperation, _ kind: ResourceKind, _ name: String) -> Bool {
        let connection = request.connection
        let question = AccessDecisions.Question(operation: operation, kind: kind, name: name)
        return connection.decisions.answer(to: question, at: shard.securityGeneration) {
            shard.authorizer?.grants(connection.client, operation, kind, name) ?? true
        }
    }

    /// Tells the audit what was refused, if anything was.
    func tell() {
        guard !refused.isEmpty else { return }
        shard.audit(
            AuditEvent(
                request.api.name, by: request.connection.client, at: shard.wallClock, on: refused,
                isRehearsal ? .waived : .denied))
        refused = []
    }
}

extension BrokerShard {
    /// nil where access is not controlled.
    func gate(for request: RequestContext) -> RequestGate? { authorizer == nil ? nil : RequestGate(self, request) }
}

extension ResourceKind {
    /// The same whether or not there is such a resource.
    var refusalCode: ErrorCode {
        switch self {
        case .topic: .topicAuthorizationFailed
        case .group: .groupAuthorizationFailed
        case .transactionalID: .transactionalIDAuthorizationFailed
        case .cluster, .user: .clusterAuthorizationFailed
        case .delegationToken: .delegationTokenAuthorizationFailed
        }
    }
}

/// What a connection's client may do, as far as it has been asked: until access rules change, that is one look.
struct AccessDecisions {
    struct Question: Hashable {
        let operation: AccessOperation
        let kind: ResourceKind
        let name: String
    }

    private static let countMax = 1_000
    private var generation: UInt64 = 0
    private var answers: [Question: Bool] = [:]

    mutating func answer(to question: Question, at generation: UInt64, by decide: () -> Bool) -> Bool {
        if generation != self.generation { (self.generation, answers) = (generation, [:]) }
        if let known = answers[question] { return known }
        if answers.count >= Self.countMax { answers = [:] }
        let answer = decide()
        answers[question] = answer
        return answer
    }
}
