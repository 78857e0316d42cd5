// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
package import KafkaProtocol
internal import Metadata
package import Primitives
internal import Shard

/// An admin request in progress. Its response waits until the audit has recorded it.
final class AuditedAct {
    private var parts: [AuditedPart] = []
    private var validateOnly = false
    private var isRoutine = false
    /// The error code of each part, or nil until the handler has answered.
    private var codes: [Int16]?

    /// Nil unless auditing is on and the API changes the cluster.
    static func begin(_ api: APIKey, on shard: BrokerShard) -> AuditedAct? {
        shard.auditing != nil && api.isAudited ? AuditedAct() : nil
    }

    /// Records the handler's response. Later calls, whose response also has the unauthorized entries, are ignored.
    func end(with response: some ProtocolResponse) {
        guard codes == nil else { return }
        let found = (response as? any AuditedResponse)?.partCodes ?? []
        // If the response has no code for each part, as with duplicates, its first error applies to all.
        codes = found.count == parts.count ? found : parts.map { _ in response.firstErrorCode }
    }

    /// Records what a request asks for now, because a topic may be gone by the time it is answered.
    func note(_ request: some ProtocolRequest, in image: MetadataImage) {
        guard let request = request as? any AuditedRequest else {
            preconditionFailure("\(type(of: request)) is not an AuditedRequest")
        }
        parts = request.auditedParts(in: image)
        (validateOnly, isRoutine) = (request.validateOnly, request.isRoutine)
    }

    /// Whether the broker must refuse the request, because it could not keep its record. It audits the refusal.
    func isRefused(_ request: RequestContext, on shard: BrokerShard) -> Bool {
        guard let obstacle = shard.auditing?.obstacle, !validateOnly, !isRoutine, !request.api.isRepair else {
            return false
        }
        shard.audit(
            AuditEvent(
                request.api.name, by: request.connection.client, at: shard.wallClock, on: parts.map(\.resource),
                .failed, detail: obstacle))
        return true
    }

    /// Audits the outcome of a request.
    ///
    /// - Parameter done: Called when the client may be answered.
    func audit(_ request: RequestContext, on shard: BrokerShard, then done: @escaping () -> Void) {
        guard !validateOnly, let codes else { return done() }
        let ended = zip(parts, codes).compactMap { part, number -> AuditedEnd? in
            let code = ErrorCode(rawValue: number) ?? .unknownServerError
            // Authorization failures were already audited when they were refused.
            guard !code.isAuthorizationFailure else { return nil }
            return AuditedEnd(part: part, failure: code == .none ? nil : code.name)
        }
        let events = ended.events(by: request.connection.client, action: request.api.name, at: shard.wallClock)
        guard isRoutine else { return shard.audit(events, then: done) }
        for event in events { shard.audit(event) }
        done()
    }
}

extension [AuditedEnd] {
    /// Builds the audit events, combining the parts that had the same outcome.
    package func events(by client: ClientIdentity, action: String, at time: Timestamp) -> [AuditEvent] {
        let groups = Dictionary(grouping: self) { $0.failure ?? "" }.sorted { $0.key < $1.key }
        return groups.flatMap { failure, ended in
            stride(from: 0, to: ended.count, by: AuditEvent.resourceCountMax).map { start in
                let parts = ended[start..<Swift.min(start + AuditEvent.resourceCountMax, ended.count)].map(\.part)
                return AuditEvent(
                    action, by: client, at: time, on: parts.map(\.resource), failure.isEmpty ? .done : .failed,
                    detail: ([failure] + parts.map(\.detail)).filter { !$0.isEmpty }.joined(separator: "; "))
            }
        }
    }
}

/// The outcome of one part of a request.
package struct AuditedEnd: Sendable {
    var part: AuditedPart
    /// The name of the error, or nil on success.
    var failure: String?

    package init(part: AuditedPart, failure: String? = nil) { (self.part, self.failure) = (part, failure) }
}

extension ErrorCode {
    package var isAuthorizationFailure: Bool {
        switch self {
        case .topicAuthorizationFailed, .groupAuthorizationFailed, .clusterAuthorizationFailed,
            .transactionalIDAuthorizationFailed:
            true
        default: false
        }
    }
}
