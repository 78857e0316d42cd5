// SPDX-License-Identifier: Apache-2.0

package enum PlatformEndpoints {
    package static let health = Endpoint<NoContent, List<HealthView>>(
        .get, "health", "Whether each environment is healthy", .account)
    package static let cluster = Endpoint<NoContent, ClusterView>(
        .get, "cluster", "Brokers, controllers and what the doctor finds", .platformAdmin, query: [.environment])
    package static let clusterHistory = Endpoint<NoContent, ClusterFigures>(
        .get, "cluster/history", "Throughput, latency, partitions, disks and lag over time", .platformAdmin,
        query: [.environment, .historyPeriod])
    package static let risks = Endpoint<NoContent, List<RiskView>>(
        .get, "risks", "What may go wrong with topics", .platformAdmin, query: [.environment, .riskKind] + .paging)
    package static let importantTopics = Endpoint<NoContent, List<ImportantTopic>>(
        .get, "important-topics", "The topics that were used most this month", .platformAdmin,
        query: [.environment, .importance] + .paging)
    package static let policies = Endpoint<NoContent, List<PolicyView>>(
        .get, "policies", "What topics must be like", .account, query: [.environment] + .paging)
    package static let setPolicy = Endpoint<PolicyEdit, NoContent>(
        .put, "policies/{policy}", "Add or replace a policy", .platformAdmin, query: [.environment])
    package static let removePolicy = Endpoint<NoContent, NoContent>(
        .delete, "policies/{policy}", "Remove a policy", .platformAdmin, query: [.environment])
    package static let accessDrift = Endpoint<NoContent, List<ApplicationRulesView>>(
        .get, "access-drift", "The applications whose ACLs differ or were repaired", .platformAdmin,
        query: [.environment] + .paging)
    package static let audit = Endpoint<NoContent, List<AuditRecordView>>(
        .get, "audit", "Search the audit log, the newest first; a page may be empty and still have a next one",
        .privacy, query: .audit + .paging)
}

extension Parameter {
    package static let riskKind = Parameter("kind", RiskView.Kind.self, meaning: "Only risks of this kind")
    package static let historyPeriod = Parameter("period", HistoryPeriod.self, meaning: "How far back; absent: 1h")
    package static let importance = Parameter(
        "by", ImportantTopic.Order.self, meaning: "The order; absent: readers")
}

extension [Parameter] {
    package static let audit: [Parameter] = [
        .environment,
        Parameter(name: "user", meaning: "An address, a user or an `accountID`; `*` and `?` match any text"),
        Parameter(name: "resource", meaning: "Such as `orders`, `topic:orders` or `group:*`"),
        Parameter(name: "action", meaning: "A part of the action's name"),
        Parameter(name: "outcome", meaning: "`done`, `denied`, `failed` or `waived`"),
        Parameter(name: "source", meaning: "`portal`: only what people did in the portal"),
        Parameter(name: "since", meaning: "The first day or time, or an age such as 2h"),
        Parameter(name: "until", meaning: "The last day or time, written as `since`"),
    ]
}
