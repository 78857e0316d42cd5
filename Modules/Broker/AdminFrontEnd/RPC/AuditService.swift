// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import Primitives
internal import Settings
internal import Shard
internal import Transport
internal import WireProtocol

/// Writes the audit events of RPC calls, and those that a portal reports.
struct AuditService: RPCSubject {
    /// What an operator may need to make `__audit` writable again, or to recover from a disaster or a leaked key.
    private static let repairs: Set<MethodID> = [
        Admin.configAlter.id, Admin.topicAlter.id, Admin.topicDelete.id, Admin.topicTrim.id, Admin.partitionMove.id,
        Admin.leaderElect.id, Admin.balance.id, Admin.brokerDrain.id, Admin.brokerStop.id, Admin.brokerUnregister.id,
        Admin.voterChange.id, Admin.linkTakeOver.id, Admin.linkSupersede.id, Admin.linkFailback.id,
        Admin.clusterRestore.id, Admin.tierClaim.id, Admin.certificateRevoke.id,
    ]

    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.auditAppend, .nothing) { try await auditAppend($0, from: $1.client) }
    }

    /// Records what people did in the portal. Not even a super user may call it, or an administrator could put an
    /// action on somebody else's record.
    func auditAppend(
        _ request: Admin.AuditAppendRequest, from client: ClientIdentity
    ) async throws -> Admin.AuditAppendResponse {
        guard client.node == .portal else {
            let refusal = RPCError(.unauthorized, "only a portal of this cluster may write to the audit log")
            await auditRefusal(of: Admin.auditAppend.descriptor, client, refusal)
            throw refusal
        }
        let countMax = Admin.AuditAppendRequest.actionCountMax
        guard request.actions.count <= countMax else {
            throw RPCError(.invalidRequest, "a request can have at most \(countMax) actions", remedy: "Send several.")
        }
        guard node.identity.settings.isAudited else { return Admin.AuditAppendResponse() }
        let (now, obstacle) = await node.ask { $1(($0.wallClock, $0.auditing?.obstacle)) }
        // The portal keeps the actions in its own spool.
        if let obstacle { throw RPCError(.unavailable, obstacle) }
        let events = try request.actions.flatMap { try $0.events(reportedBy: client, at: now) }
        await node.ask { shard, reply in
            // Anybody can cause refusals, so they are tallied like the broker's own.
            for event in events where event.outcome != .done { shard.audit(event) }
            shard.audit(events.filter { $0.outcome == .done }) { reply(()) }
        }
        return .with { $0.isAudited = true }
    }

    /// Refuses a change whose record the broker could not keep, and audits the refusal.
    func refusal(of method: MethodDescriptor, _ request: any Message, by client: ClientIdentity) async -> RPCError? {
        guard client.node != .broker, !Self.repairs.contains(method.id),
            (request as? any AuditedCall)?.validateOnly != true
        else { return nil }
        return await node.ask { shard, reply in
            guard let obstacle = shard.auditing?.obstacle else { return reply(nil) }
            shard.audit(AuditEvent(method.name, by: client, at: shard.wallClock, .failed, detail: obstacle))
            reply(RPCError(.refused, obstacle))
        }
    }

    /// Audits the permissions that a client lacks while the ACLs are not enforced.
    func auditWaiver(of method: MethodDescriptor, _ client: ClientIdentity, _ needs: [AccessNeed]) async {
        guard !needs.isEmpty else { return }
        let resources = needs.resources
        await node.ask { $1($0.audit(AuditEvent(method.name, by: client, at: $0.wallClock, on: resources, .waived))) }
    }

    /// Audits the refusal of a read-only method. A refused change is audited elsewhere, together with its details.
    func auditRefusal(
        of method: MethodDescriptor, _ client: ClientIdentity, _ refusal: RPCError, lacking needs: [AccessNeed] = []
    ) async {
        let resources = needs.resources
        await node.ask { shard, reply in
            shard.audit(
                AuditEvent(
                    method.name, by: client, at: shard.wallClock, on: resources, .denied, detail: refusal.message),
                missing: needs.first?.operation)
            reply(())
        }
    }

    /// Audits the outcome of a call. The caller may be answered when this returns.
    func audit(_ change: RPCChange) async {
        // A call that another broker forwarded was audited there.
        guard change.client.node != .broker else { return }
        guard let request = change.request as? any AuditedCall else {
            preconditionFailure("\(type(of: change.request)) is not an AuditedCall")
        }
        let parts = request.auditedParts
        if case .failure(let error) = change.result, error.code == .unauthorized {
            return await node.ask { shard, reply in
                let resources = parts.prefix(AuditEvent.resourceCountMax).map(\.resource)
                shard.audit(
                    AuditEvent(
                        change.method.name, by: change.client, at: shard.wallClock, on: resources, .denied,
                        detail: error.message))
                reply(())
            }
        }
        guard !request.validateOnly || (request as? Admin.ConfigAlterRequest)?.precedesChange == true else { return }
        let errors: [RPCError?]
        switch change.result {
        case .success(let response):
            let found = Self.errors(in: response)
            errors =
                found.count == parts.count
                ? found : Array(repeating: found.lazy.compactMap(\.self).first, count: parts.count)
        case .failure(let error): errors = parts.map { _ in error }
        }
        let ended = zip(parts, errors).filter { $1 != nil || !request.validateOnly }.map { part, error in
            AuditedEnd(part: part, failure: error.map { $0.reason.isEmpty ? "\($0.code)" : $0.reason })
        }
        guard !ended.isEmpty else { return }
        await node.ask { shard, reply in
            shard.audit(ended.events(by: change.client, action: change.method.name, at: shard.wallClock)) { reply(()) }
        }
    }

    /// The error of each part, or an empty array if the response has no result per part.
    private static func errors(in response: any Message) -> [RPCError?] {
        switch response {
        case let response as Admin.TopicCreateResponse: response.topics.map(\.error)
        case let response as Admin.TopicAlterResponse: response.topics.map(\.error)
        case let response as Admin.TopicDeleteResponse: response.topics.map(\.error)
        case let response as Admin.TopicTrimResponse: response.partitions.map(\.error)
        case let response as Admin.PartitionMoveResponse: response.moves.map(\.error)
        case let response as Admin.LeaderElectResponse: response.partitions.map(\.error)
        case let response as Admin.GroupOffsetResetResponse: response.partitions.map(\.error)
        case let response as Admin.GroupDeleteResponse: response.groups.map(\.error)
        case let response as Admin.ConfigAlterResponse: response.resources.map(\.error)
        case let response as Admin.TransactionAbortResponse: response.transactions.map(\.error)
        default: []
        }
    }
}

extension [AccessNeed] {
    /// As one audit event names them.
    fileprivate var resources: [String] { prefix(AuditEvent.resourceCountMax).map { "\($0.kind.word):\($0.name)" } }
}

extension Admin.AuditedAction {
    /// One event, or several if the action has more resources than an event holds.
    fileprivate func events(reportedBy portal: ClientIdentity, at now: Timestamp) throws(RPCError) -> [AuditEvent] {
        guard let outcome = outcome.isEmpty ? .done : AuditEvent.Outcome(rawValue: outcome) else {
            throw RPCError(.invalidRequest, "'\(outcome)' is not an outcome", remedy: "Use done, denied or failed.")
        }
        let client = ClientIdentity(
            .user(person), by: personID.isEmpty ? .none : .portal, host: host, listener: "PORTAL")
        return stride(from: 0, to: max(1, resources.count), by: AuditEvent.resourceCountMax).map { start in
            var event = AuditEvent(
                action, by: client, at: time == 0 ? now : Timestamp(time),
                on: Array(resources[start...].prefix(AuditEvent.resourceCountMax)), outcome, detail: detail)
            // Without TLS between the nodes, a portal has no name.
            event.reporter = portal.proof == .none ? .user("portal") : portal.principal
            event.accountID = personID.isEmpty ? nil : personID
            return event
        }
    }
}
