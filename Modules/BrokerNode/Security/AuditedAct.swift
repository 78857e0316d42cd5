// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Primitives

/// An administrative request between its decoding and its answer, which waits until the audit has it.
final class AuditedAct {
    fileprivate var parts: [AuditedPart] = []
    fileprivate var validateOnly = false
    fileprivate var isRoutine = false
    /// One for each part; nil before the handler has answered.
    private(set) fileprivate var codes: [Int16]?

    /// Takes what the handler answers; what is called later adds what the client may not do.
    func end(with response: some ProtocolResponse) {
        guard codes == nil else { return }
        let found = (response as? any AuditedResponse)?.partCodes ?? []
        // One answer for all, or for what was named twice.
        codes = found.count == parts.count ? found : parts.map { _ in response.firstErrorCode }
    }
}

extension BrokerShard {
    /// For a request that changes the cluster, where the audit is on.
    func auditedAct(_ api: APIKey) -> AuditedAct? { auditing != nil && api.isAudited ? AuditedAct() : nil }

    /// Takes note of what a request asks for: when it is answered a topic may be gone.
    func note(_ request: some ProtocolRequest, in act: AuditedAct) {
        guard let request = request as? any AuditedRequest else {
            preconditionFailure("\(type(of: request)) is no AuditedRequest")
        }
        act.parts = request.auditedParts(in: image)
        (act.validateOnly, act.isRoutine) = (request.validateOnly, request.isRoutine)
    }

    /// Writes down what a request has brought about.
    ///
    /// - Parameter done: The client may be answered.
    func audit(_ act: AuditedAct, of request: RequestContext, then done: @escaping () -> Void) {
        guard !act.validateOnly, let codes = act.codes else { return done() }
        let ended = zip(act.parts, codes).compactMap { part, number -> AuditedEnd? in
            let code = ErrorCode(rawValue: number) ?? .unknownServerError
            // What the client may not do was told when it was refused.
            guard !code.isAuthorizationFailure else { return nil }
            return AuditedEnd(part: part, failure: code == .none ? nil : code.name)
        }
        let events = events(of: ended, by: request.connection.client, action: request.api.name)
        guard act.isRoutine else { return audit(events, then: done) }
        for event in events { audit(event) }
        done()
    }

    /// One event for all parts that ended alike.
    func events(of ended: [AuditedEnd], by client: ClientIdentity, action: String) -> [AuditEvent] {
        let groups = Dictionary(grouping: ended) { $0.failure ?? "" }.sorted { $0.key < $1.key }
        return groups.flatMap { failure, ended in
            stride(from: 0, to: ended.count, by: AuditEvent.resourceCountMax).map { start in
                let parts = ended[start..<min(start + AuditEvent.resourceCountMax, ended.count)].map(\.part)
                return AuditEvent(
                    action, by: client, at: wallClock, on: parts.map(\.resource), failure.isEmpty ? .done : .failed,
                    detail: ([failure] + parts.map(\.detail)).filter { !$0.isEmpty }.joined(separator: "; "))
            }
        }
    }

    func audit(_ events: [AuditEvent], then done: @escaping () -> Void) {
        guard let last = events.last else { return done() }
        for event in events.dropLast() { audit(event) {} }
        // Records are kept in their order.
        audit(last, then: done)
    }
}

/// What became of one part.
struct AuditedEnd: Sendable {
    var part: AuditedPart
    /// Name of the error; nil: it was done.
    var failure: String?
}

extension ErrorCode {
    fileprivate var isAuthorizationFailure: Bool {
        switch self {
        case .topicAuthorizationFailed, .groupAuthorizationFailed, .clusterAuthorizationFailed,
            .transactionalIDAuthorizationFailed:
            true
        default: false
        }
    }
}
