// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterSecurity
internal import Erasing
internal import KafkaFrontEnd
internal import Metadata
internal import WireProtocol

extension ErasureService: RPCSubject {
    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.erasureStart, .each(.delete, .topic) { [$0.topic] }) { request, access in
            try await Self.respond { try await start(request, access) }
        }
        // The order may be any tenant's, and the caller could have written its hashes.
        methods.on(Admin.erasureRepeat, .cluster(.alter)) { request, access in
            try await Self.respond { try await self.repeat(request, access) }
        }
        methods.on(Admin.erasureList, .each(.describe, .topic, \.topics)) { request, access in
            _ = try await cluster.imageOfMember()
            return try await list(request, access)
        }
        methods.on(Admin.erasureCertificate, .nothing) { request, access in
            try await Self.respond { try await certificate(request.id, access) }
        }
        methods.on(Admin.erasureOrders, .nothing) { request, access in
            _ = try await cluster.imageOfMember()
            return try await orders(request, access)
        }
        methods.on(Admin.erasureConfirm, .nothing) { try await confirm($0, $1) }
    }

    private static func respond(
        with body: () async throws -> Admin.ErasureDescription
    ) async throws -> Admin.ErasureResponse {
        do {
            let description = try await body()
            return .with { $0.erasure = description }
        } catch ErasureTopicRefusal.unknown(let name, let image) {
            throw RPCError.unknownTopic(name, in: image)
        } catch ErasureTopicRefusal.isInternal(let name) {
            throw RPCError.internalTopic(name)
        }
    }
}

// MARK: Audit

extension Admin.ErasureStartRequest: AuditedCall {
    var auditedParts: [AuditedPart] { [AuditedPart("topic:\(topic)", "subjects: \(subjectCount)")] }
}

extension Admin.ErasureRepeatRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        guard let earlier = try? ErasureDocument.order(in: order) else { return [AuditedPart("erasure:unreadable")] }
        return [AuditedPart("topic:\(topic.isEmpty ? earlier.topic : topic)", "order \(earlier.id)")]
    }
}

extension Admin.ErasureConfirmRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        [AuditedPart("erasure:\(id)", "link \(link) of cluster \(clusterID), sha256 \(erasure.certificateHash)")]
    }
}
