// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import PortalService
internal import Tenancy

struct PlatformAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] {
        [
            Route(.get, "health", "Whether each environment is healthy", .account, use: health)
                .offered(on: PlatformPath.admin, by: "cluster health"),
            Route(
                .get, "cluster", "Brokers, controllers and what the doctor finds", .platformAdmin, query: [.environment]
            ) { OK(try await service.platform.cluster($0.query(.environment), within: .pagePart, for: $0.account)) }
            .offered(on: PlatformPath.admin, by: "cluster brokers", "cluster controllers", "doctor"),
            Route(
                .get, "risks", "What may go wrong with topics", .platformAdmin,
                query: [.environment, .riskKind] + .paging,
                use: risks
            ).offered(on: PlatformPath.risks, by: "risks"),
            Route(
                .get, "important-topics", "The topics that were used most this month", .platformAdmin,
                query: [.environment, .importance] + .paging, use: importantTopics
            ).offered(on: PlatformPath.risks, by: "ranking"),
            Route(
                .get, "policies", "What topics must be like", .account, query: [.environment] + .paging, use: policies
            )
            .offered(on: PlatformPath.policies, by: "policy list"),
            Route(
                .put, "policies/{policy}", "Add or replace a policy", .platformAdmin, query: [.environment],
                use: setPolicy
            )
            .offered(on: PlatformPath.newPolicy, PlatformPath.editPolicy(":policy"), by: "policy set"),
            Route(
                .delete, "policies/{policy}", "Remove a policy", .platformAdmin, query: [.environment],
                use: removePolicy
            )
            .offered(on: PlatformPath.removePolicy(":policy"), by: "policy remove"),
            Route(
                .get, "access-drift", "The applications whose ACLs differ or were repaired", .platformAdmin,
                query: [.environment] + .paging, use: accessDrift
            ).offered(on: PlatformPath.accessRules, by: "tenant rules"),
            Route(
                .get, "audit", "Search the audit log, the newest first; a page may be empty and still have a next one",
                .privacy, query: .audit + .paging, use: audit
            ).offered(on: PlatformPath.auditLog, by: "audit search", "privacy audit"),
        ]
    }

    private func health(_ call: Call) async throws -> OK<List<HealthView>> {
        OK(List(items: service.platform.health.map(HealthView.init)))
    }

    private func risks(_ call: Call) async throws -> OK<List<RiskView>> {
        let report = try Self.finished(
            await service.platform.risks(in: call.query(.environment), within: .call, for: call.account))
        let kind = try call.choice(RiskView.Kind.self, .riskKind)
        return OK(List(try call.page(of: report.risks(of: kind))) { $0 })
    }

    private func importantTopics(_ call: Call) async throws -> OK<List<ImportantTopic>> {
        let order = try call.choice(ImportantTopic.Order.self, .importance) ?? .readers
        let topics = try await service.platform.importantTopics(
            in: call.query(.environment), by: order, within: .call, for: call.account)
        return OK(List(try call.page(of: Self.finished(topics))) { $0 })
    }

    private func policies(_ call: Call) async throws -> OK<List<PolicyView>> {
        OK(List(try call.page(of: await service.platform.policies(in: call.query(.environment)))) { $0 })
    }

    private func setPolicy(_ call: Call, _ edit: PolicyEdit) async throws -> Done {
        try await service.platform.setPolicy(
            call.path("policy"), to: edit, in: call.query(.environment), by: call.account)
        return Done()
    }

    private func removePolicy(_ call: Call) async throws -> Done {
        try await service.platform.removePolicy(call.path("policy"), in: call.query(.environment), by: call.account)
        return Done()
    }

    private func accessDrift(_ call: Call) async throws -> OK<List<ApplicationRulesView>> {
        let drift = try await service.platform.accessDrift(
            in: call.query(.environment), within: .call, for: call.account)
        return OK(List(try call.page(of: Self.finished(drift))) { $0 })
    }

    private func audit(_ call: Call) async throws -> OK<List<AuditRecordView>> {
        // An offset of the log may be larger than other cursors.
        let page = try await service.platform.auditRecords(
            AuditQuery { call.query(Parameter(name: $0, meaning: "")) }, in: call.query(.environment),
            before: call.number(.cursor, in: 0...Int.max), atMost: call.number(.limit, in: 1...500) ?? 50,
            for: call.account)
        guard let page else { throw TenancyRefusal.conflict("the cluster keeps no audit log: set myelin.audit.enable") }
        return OK(List(page) { $0 })
    }

    private static func finished<Value>(_ survey: Surveyed<Value>?) throws -> Value {
        guard let survey else {
            throw Problem(.serviceUnavailable, "the portal is still looking: ask again", headers: ["retry-after": "2"])
        }
        return survey.value
    }
}

extension Parameter {
    fileprivate static let riskKind = Parameter("kind", RiskView.Kind.self, meaning: "Only risks of this kind")
    fileprivate static let importance = Parameter(
        "by", ImportantTopic.Order.self, meaning: "The order; absent: readers")
}

extension [Parameter] {
    fileprivate static let audit: [Parameter] = [
        .environment,
        Parameter(name: "user", meaning: "An address, a user or an `accountID`; `*` and `?` match any text"),
        Parameter(name: "resource", meaning: "Such as `orders`, `topic:orders` or `group:*`"),
        Parameter(name: "action", meaning: "A part of the action's name"),
        Parameter(name: "outcome", meaning: "`done`, `denied`, `failed` or `waived`"),
        Parameter(name: "source", meaning: "`portal`: only what people did in the portal"),
        Parameter(name: "since", meaning: "The first day or time, in ISO 8601"),
        Parameter(name: "until", meaning: "The last day or time, in ISO 8601"),
    ]
}
