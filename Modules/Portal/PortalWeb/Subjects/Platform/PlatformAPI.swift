// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import PortalService
internal import Tenancy

struct PlatformAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(PlatformEndpoints.health) { call in
            OK(List(items: service.platform.health.map(HealthView.init)))
        }
        .offered(on: ClusterPath.overview, by: "cluster health")
        Route(PlatformEndpoints.cluster) {
            OK(try await service.clusters.describe($0.query(.environment), within: .pagePart, for: $0.account))
        }
        .offered(on: ClusterPath.overview, by: "cluster brokers", "cluster controllers", "doctor")
        Route(PlatformEndpoints.clusterHistory) { call in
            let period = try call.choice(HistoryPeriod.self, .historyPeriod) ?? .hour
            return OK(try service.clusters.figures(in: call.query(.environment), over: period, for: call.account))
        }
        .offered(on: ClusterPath.overview, gap: "The history is for charts, and the tool shows only the present.")
        Route(PlatformEndpoints.risks) { call in
            let report = try Self.finished(
                await service.platform.risks(in: call.query(.environment), within: .call, for: call.account))
            let kind = try call.choice(RiskView.Kind.self, .riskKind)
            return OK(List(try call.page(of: report.risks(of: kind))) { $0 })
        }
        .offered(on: PlatformPath.risks, by: "risks")
        Route(PlatformEndpoints.importantTopics) { call in
            let order = try call.choice(ImportantTopic.Order.self, .importance) ?? .readers
            let topics = try await service.platform.importantTopics(
                in: call.query(.environment), by: order, within: .call, for: call.account)
            return OK(List(try call.page(of: Self.finished(topics))) { $0 })
        }
        .offered(on: PlatformPath.risks, by: "ranking")
        Route(PlatformEndpoints.policies) { call in
            OK(List(try call.page(of: await service.platform.policies(in: call.query(.environment)))) { $0 })
        }
        .offered(on: PlatformPath.policies, by: "policy list")
        Route(PlatformEndpoints.setPolicy) { call, edit in
            try await service.platform.setPolicy(
                call.path("policy"), to: edit, in: call.query(.environment), by: call.account)
            return Done()
        }
        .offered(on: PlatformPath.newPolicy, PlatformPath.editPolicy(":policy"), by: "policy set")
        Route(PlatformEndpoints.removePolicy) { call in
            try await service.platform.removePolicy(call.path("policy"), in: call.query(.environment), by: call.account)
            return Done()
        }
        .offered(on: PlatformPath.removePolicy(":policy"), by: "policy remove")
        Route(PlatformEndpoints.accessDrift) { call in
            let drift = try await service.platform.accessDrift(
                in: call.query(.environment), within: .call, for: call.account)
            return OK(List(try call.page(of: Self.finished(drift))) { $0 })
        }
        .offered(on: PlatformPath.accessRules, by: "tenant rules")
        Route(PlatformEndpoints.audit, use: audit)
            .offered(on: PlatformPath.auditLog, by: "audit search", "privacy audit")
    }

    private func audit(_ call: Call) async throws -> OK<List<AuditRecordView>> {
        // An offset of the log may be larger than other cursors.
        let page = try await service.platform.auditRecords(
            AuditQuery { ["since", "until"].contains($0) ? call.time(named: $0) : call.query(named: $0) },
            in: call.query(.environment),
            before: call.number(.cursor, in: 0...Int.max), atMost: call.number(.limit, in: 1...500) ?? 50,
            for: call.account)
        guard let page else {
            throw TenancyRefusal.conflict(.notConfigured, "the cluster keeps no audit log: set myelin.audit.enable")
        }
        return OK(List(page) { $0 })
    }

    private static func finished<Value>(_ survey: Surveyed<Value>?) throws -> Value {
        guard let survey else {
            throw Problem(.serviceUnavailable, "the portal is still looking: ask again", headers: ["retry-after": "2"])
        }
        return survey.value
    }
}
