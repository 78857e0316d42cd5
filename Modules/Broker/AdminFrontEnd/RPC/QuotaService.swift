// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import Governance
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

/// The quotas of clients and tenants.
struct QuotaService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.quotaList) { request, _ in try await quotaList(request) }
        methods.on(Admin.quotaAlter) { request, _ in try await quotaAlter(request) }
        methods.on(Admin.quotaReport, .cluster(.clusterAction)) { request, _ in quotaReport(request) }
    }

    func quotaList(_ request: Admin.QuotaListRequest) async throws -> Admin.QuotaListResponse {
        try RequestLimits.checkRepeats(request.parts.map(\.type), "part")
        let image = await node.image()
        let standings = node.identity.tenants.standings(in: image)
        func row(_ entity: QuotaEntity, _ limits: [(key: QuotaKey, limit: Double)]) -> Admin.QuotaInfo {
            .with {
                $0.entity = entity.parts
                $0.limits = limits.map { key, limit in
                    let used = entity.tenant.flatMap { standings[TenantQuotaID(key, of: $0)]?.used }
                    return .with { ($0.key, $0.limit, $0.used) = (key.rawValue, limit, used?.rounded()) }
                }
            }
        }
        return try await Pager.answer(request) { next in
            let last = try next.after.map { try QuotaEntity($0.entity) }
            let rest = image.quotas { entity in (last.map { $0 < entity } ?? true) && next.selects(entity.parts) }
            return .with { $0.fill(from: rest.lazy.map(row)) }
        }
    }

    func quotaReport(_ request: Admin.QuotaReportRequest) -> Admin.QuotaReportResponse {
        node.identity.tenants.receive(request.report, from: NodeID(request.brokerID))
        return Admin.QuotaReportResponse()
    }

    func quotaAlter(_ request: Admin.QuotaAlterRequest) async throws -> Admin.QuotaAlterResponse {
        try RequestLimits.requireSome(request.changes, "quota")
        let entity = try QuotaEntity(request.entity)
        let changes = request.changes.map { AlterClientQuotas.Change($0.key, limit: $0.limit) }
        let alteration = AlterClientQuotas.Alteration(entity, changes)
        let outcomes = try await node.command(AlterClientQuotas([alteration], validateOnly: request.validateOnly))
        if case .failure(let refusal)? = outcomes.first {
            throw RPCError(refusal)
        }
        return Admin.QuotaAlterResponse()
    }
}

extension QuotaEntity {
    /// The type of entity that our RPC has besides Kafka's.
    private static let tenantType = "tenant"

    init(_ parts: [Admin.QuotaEntityPart]) throws(RPCError) {
        do throws(QuotaFilterRefusal) {
            try self.init(kafkaParts: parts.filter { $0.type != Self.tenantType }.map { ($0.type, $0.name) })
        } catch {
            throw RPCError(kafka: .invalidRequest, error.description)
        }
        for part in parts where part.type == Self.tenantType {
            guard tenant == nil, let name = part.name else {
                throw RPCError(kafka: .invalidRequest, "name exactly one tenant: there is no default for tenants")
            }
            tenant = name
        }
    }

    fileprivate var parts: [Admin.QuotaEntityPart] {
        if let tenant { return [.with { ($0.type, $0.name) = (Self.tenantType, tenant) }] }
        return kafkaParts.map { type, name in .with { ($0.type, $0.name) = (type.rawValue, name) } }
    }
}
