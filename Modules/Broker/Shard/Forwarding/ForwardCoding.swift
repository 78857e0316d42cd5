// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import KafkaProtocol
package import Primitives
package import WireProtocol

/// A leader's refusal of a forwarded batch, with all that a Produce response says about it.
package struct LeaderRefusal: Sendable {
    let code: ErrorCode
    let message: String?
    let recordErrors: [(index: Int, reason: String?)]
    package let offsets: (base: Offset, logStart: Offset)
}

extension Replicas.ForwardOutcome {
    /// Keeps an outcome within a message. A client fails the other records of the batch too.
    private static let recordErrorCountMax = 100_000

    init(_ result: Result<ProducedBatch, ProduceFailure>) {
        self.init()
        switch result {
        case .success(let batch):
            baseOffset = batch.baseOffset
            logStartOffset = batch.logStartOffset
            if batch.logAppendTime != Timestamp.none { logAppendTime = batch.logAppendTime }
        case .failure(let failure):
            errorCode = failure.kafkaCode.rawValue
            baseOffset = failure.offsets.base
            logStartOffset = failure.offsets.logStart
            message = failure.message
            recordErrors = failure.recordErrors.prefix(Self.recordErrorCountMax).map { index, reason in
                var error = Replicas.ForwardRecordError()
                error.index = Int32(clamping: index)
                error.reason = reason
                return error
            }
        }
    }

    var result: Result<ProducedBatch, ProduceFailure> {
        guard errorCode != 0 else {
            let time = logAppendTime ?? Timestamp.none
            return .success(ProducedBatch(baseOffset: baseOffset, logAppendTime: time, logStartOffset: logStartOffset))
        }
        let refusal = LeaderRefusal(
            code: ErrorCode(rawValue: errorCode) ?? .unknownServerError, message: message,
            recordErrors: recordErrors.map { (Int($0.index), $0.reason) }, offsets: (baseOffset, logStartOffset))
        return .failure(.ofLeader(refusal))
    }
}

extension Replicas.ForwardedProducer {
    private static let certificateProof = "certificate"

    init(_ client: ClientIdentity, _ terms: ProduceTerms, acks: RequiredAcks) {
        self.init(client)
        self.acks = acks.rawValue
        version = terms.version
        transactionalID = terms.transactionalID
        hasTimeQuota = terms.requestRate != nil
    }

    /// Only the identity, which a broker also sends for a reader.
    package init(_ client: ClientIdentity) {
        self.init()
        user = client.principal.name
        alias = client.alias?.name
        groups = client.groups.map(\.name)
        host = client.host
        listener = client.listener
        nodeRole = client.node?.rawValue ?? ""
        if case .sasl(let mechanism) = client.proof { proof = mechanism.rawValue }
        if client.proof == .certificate { proof = Self.certificateProof }
    }

    /// The terms that the producer would have on a connection to the leader.
    package func terms(timeoutMilliseconds: Int64, isImpatient: Bool = false, on shard: BrokerShard) -> ProduceTerms {
        ProduceTerms(
            acks: RequiredAcks(rawValue: acks), timeoutMilliseconds: timeoutMilliseconds, isImpatient: isImpatient,
            transactionalID: transactionalID, version: version, client: shard.authorizer == nil ? nil : client,
            principal: shard.usage == nil ? "" : user)
    }

    package var client: ClientIdentity {
        var client = ClientIdentity(.user(user), host: host, listener: listener, node: .init(rawValue: nodeRole))
        client.alias = alias.map { .user($0) }
        client.groups = groups.map { .group($0) }
        if let mechanism = SaslMechanism(rawValue: proof) { client.proof = .sasl(mechanism) }
        if proof == Self.certificateProof { client.proof = .certificate }
        return client
    }
}
