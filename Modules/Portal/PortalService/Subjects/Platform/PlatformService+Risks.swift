// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import Ledger
internal import Metering
package import PortalAPI
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Settings
package import Tenancy
internal import Usage
internal import WireProtocol

// Overviews of a whole cluster, for platform administrators. Each is nil until a recent survey has ended.

extension PlatformService {
    package func risks(in name: String?, within deadline: Deadline? = nil, for account: Account) async throws
        -> Surveyed<RiskReport>?
    {
        try account.checkIsPlatformAdmin()
        let environment = try environment(name)
        try environment.requireAnswers()
        return try await environment.survey(\.risks, within: deadline) { try await findRisks(in: environment) }
    }

    /// The topics that were used this month, the most important first.
    package func importantTopics(
        in name: String?, by order: ImportantTopic.Order, within deadline: Deadline? = nil, for account: Account
    ) async throws -> Surveyed<[ImportantTopic]>? {
        try account.checkIsPlatformAdmin()
        let environment = try environment(name)
        let found = try await environment.survey(\.use, within: deadline) {
            ImportantTopic.rankings(of: try await useOfTopics(in: environment.name))
        }
        return found.map { Surveyed(value: $0.value[order] ?? [], at: $0.at) }
    }

    /// The applications and roles whose access rules differ from the portal's rows or were repaired, sorted by name.
    package func accessDrift(in name: String?, within deadline: Deadline? = nil, for account: Account) async throws
        -> Surveyed<[ApplicationRulesView]>?
    {
        try account.checkIsPlatformAdmin()
        let environment = try environment(name)
        try environment.requireAnswers()
        return try await environment.survey(\.drift, within: deadline) { try await findDrift(in: environment) }
    }

    private func findRisks(in environment: ClusterEnvironment) async throws -> RiskReport {
        let partitions = Dictionary(grouping: try await environment.admin.partitions(), by: \.topic)
        let (topics, rule) = try await store.read {
            (try $0.page(OwnedTopic.self, atMost: .max), try $0.regions.personalDataRule())
        }
        var report = RiskReport()
        let tested = try await environment.admin.testPolicies()
        if tested.violationCount > tested.violations.count {
            report.gaps.append("Only \(tested.violations.count) of \(tested.violationCount) broken rules are listed.")
        }
        var subjects: Set<SubjectName>?
        do {
            subjects = try await environment.within(.question) {
                try await environment.schemas.hasRegistry() ? Set(environment.schemas.registry.subjects()) : []
            }
        } catch {
            report.gaps.append("Schemas were not checked: \(error).")
        }
        let (violations, health) = (Dictionary(grouping: tested.violations, by: \.topic), environment.health)
        var risks: [RiskView] = []
        for topic in topics where topic.environment == environment.name {
            guard let partitions = partitions[topic.name] else { continue }
            var facts = TopicFacts(topic.name, of: topic.tenant, partitions: partitions)
            facts.impairment = health.impairment(of: topic.name)
            // An administrator has approved an exception knowingly.
            if topic.exception == nil { facts.violations = violations[topic.name]?.map(\.message) ?? [] }
            if let breach = rule?.breach(by: topic) { facts.violations.append(breach) }
            if topic.isSensitive, topic.state == .ready,
                !topic.missingInCluster.isEmpty
            {
                facts.violations.append("the brokers lack a part of the protection that the catalogue shows")
            }
            facts.lacksSchema =
                topic.isWorkerStorage != true && subjects?.contains(RecordPart.value.subject(of: topic.name)) == false
            risks += facts.risks
        }
        report.byKind = Dictionary(grouping: risks, by: \.kind)
        return report
    }

    private func useOfTopics(in environment: String) async throws -> [ImportantTopic] {
        let tariff = try await ledgerService.tariff(of: clock.today.month)
        let flows = try await usageService.summedFlows(in: tariff.month.days)
        // What a team is credited when others read its topic is no cost of that topic.
        var costs: [String: Int64] = [:]
        let items = try await store.read { try $0.billing.chargedItems(of: flows, under: tariff) }
        for item in items.values.joined() where item.environment == environment {
            costs[item.topic, default: 0].addClamping(item.amount)
        }
        let byTopic = Dictionary(grouping: flows.filter { $0.environment == environment }, by: \.flow.topic)
        return try await store.read { [costs] rows in
            try byTopic.compactMap { name, flows in
                try rows.find(OwnedTopic.self, OwnedTopic.id(environment, name)).map {
                    ImportantTopic($0, flows, cost: costs[name] ?? 0, in: tariff.currency)
                }
            }
        }
    }

    private func findDrift(in environment: ClusterEnvironment) async throws -> [ApplicationRulesView] {
        let name = environment.name
        let drift = try await provisioner.drift(in: AccessScope(environment: name), of: environment)
        let stored = try await store.read { try $0.page(AccessRepair.self, atMost: .max) }
        let prefix = ClientApplication.id(name, "")
        var views = ApplicationRulesView.byName(in: drift)
        for repair in stored where repair.id.hasPrefix(prefix) {
            let user = String(repair.id.dropFirst(prefix.count))
            let view = views[user]
            views[user] = ApplicationRulesView(
                application: user, missing: view?.missing ?? [], surplus: view?.surplus ?? [], extra: view?.extra ?? [],
                lastRepair: AccessRepairView(repair))
        }
        return views.values.sorted { $0.application < $1.application }
    }
}

extension ImportantTopic {
    /// Ties go by traffic and then by name, because sorting keeps the order of equal elements.
    fileprivate static func rankings(of topics: [Self]) -> [Order: [Self]] {
        func ranked(_ topics: [Self], by order: Order) -> [Self] {
            topics.sorted { $0.weight(order) > $1.weight(order) }
        }
        let byTraffic = ranked(topics.sorted { $0.topic < $1.topic }, by: .traffic)
        return Dictionary(uniqueKeysWithValues: Order.allCases.map { ($0, ranked(byTraffic, by: $0)) })
    }

    private func weight(_ order: Order) -> Int64 {
        switch order {
        case .readers: Int64(readerCount)
        case .traffic: writtenBytes.clampedPlus(readBytes)
        case .cost: cost
        }
    }
}
