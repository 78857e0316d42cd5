// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import FlinkSQL
package import PortalAPI
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Settings
package import Tenancy
internal import Text

/// The way out for a query that a derived topic cannot run: a script for Flink, with its application and its output.
package struct FlinkJobService: SubjectService {
    package let context: ServiceContext
    @Given var applicationService: ApplicationService
    @Given var planner: DerivedPlanner
    @Given var recordService: RecordService
    @Given var topicService: TopicService

    /// Creates nothing unless the query can be translated. It can be repeated, and then issues no further key.
    package func prepare(_ job: NewFlinkJob, of tenant: String, in environment: String?, by account: Account)
        async throws -> PreparedFlinkJob
    {
        let cluster = try self.environment(environment)
        let derived = try await store.read { rows in
            try rows.tenant(tenant, for: account, as: .developer)
            return try rows.derived.named(job.name, of: tenant, in: cluster.name)
        }
        guard let text = job.query ?? derived?.definition.query else {
            throw Self.invalid("query", "is needed, because team \(tenant) has no derived topic of that name")
        }
        let name = derived.map { "\($0.name)-flink" } ?? String(job.name.trimmingPrefix("\(tenant)."))
        let user = "\(tenant).\(name)"
        let output = job.into ?? user
        let request = DerivedPlanner.Request(
            query: text, key: nil, tenant: tenant, output: output, cluster: cluster, account: account,
            present: job.query == nil ? derived : nil)
        let settings = FlinkSettings(
            user: user, clientConfig: try await applicationService.clientConfig(of: user, in: cluster),
            isShaded: job.shaded ?? false)
        let empty = FlinkScript(settings, registryURL: await cluster.schemas.registryURL())
        let (query, topics): (FlinkQuery, [OwnedTopic])
        do {
            (query, topics) = try await FlinkPlanner(planner: planner).translate(request, in: empty)
        } catch let refusal as FlinkRefusal {
            throw Self.invalid("query", "has no script for Flink: \(refusal)")
        }

        let present = try await store.read {
            try $0.find(ClientApplication.self, ClientApplication.id(cluster.name, user))
        }
        guard present?.hasTeamRights != false else {
            throw TenancyRefusal.conflict(
                .wrongState, "the application '\(user)' cannot run Flink; choose another name")
        }
        var warnings = query.script.warnings
        warnings += try await requireOutput(
            output, isChosen: job.into != nil, isCompacted: query.isUpdating, from: topics, tenant, cluster, account)
        var script = query.script.text
        var granted: Set<String> = []
        if let present {
            granted = Set(
                try await applicationService.grants(of: present).filter { $0.operation == .read }.map(\.topic))
        } else {
            let key = try await applicationService.create(name, of: tenant, in: cluster.name, as: .flink, by: account)
            script = FlinkFile.adding(password: key.clientConfig["sasl.password"] ?? "", of: user, to: script)
        }
        warnings += topics.filter { $0.tenant != tenant && !granted.contains($0.name) }.map {
            "The job cannot read \($0.name) until its owner approves: myelin request access \(user) \($0.name) --purpose TEXT"
        }
        warnings += topics.filter { $0.classification == .personal }.map {
            "Erasures in \($0.name) do not reach Flink's state and checkpoints. They reach \(output) once it has a "
                + "myelin.erasure.subject."
        }
        if job.query == nil {
            warnings.append(
                "The job starts again with the records that its topics still have. It lacks the derived topic's --key and --keep."
            )
        }
        return PreparedFlinkJob(text: script, warnings: warnings, application: user, topic: output)
    }

    /// Creates the output as a copy of the inputs, so that it inherits their protection, or checks the one that exists.
    ///
    /// - Returns: Warnings.
    private func requireOutput(
        _ name: String, isChosen: Bool, isCompacted: Bool, from inputs: [OwnedTopic], _ tenant: String,
        _ cluster: ClusterEnvironment, _ account: Account
    ) async throws -> [String] {
        let field = isChosen ? "into" : "name"
        let origins = inputs.map { CopyOrigin(.derived, of: $0.name) }
        let policy = isCompacted ? "compact" : "delete"
        guard name.hasPrefix("\(tenant).") else { throw Self.invalid(field, "has to begin with '\(tenant).'") }
        guard let topic = try await store.read({ try $0.find(OwnedTopic.self, OwnedTopic.id(cluster.name, name)) })
        else {
            var plan = TopicPlan(name: name)
            plan.description = "The result of a job in Flink"
            plan.settings = ["cleanup.policy": policy, CopyOrigin.settingName: CopyOrigin.text(of: origins)]
            guard case .asked = try await topicService.create(plan, of: tenant, in: cluster.name, by: account) else {
                return []
            }
            return ["The job cannot write until a platform administrator has approved the topic \(name)."]
        }
        let hasWriter = try await store.read { try $0.derived.writer(of: name, in: cluster.name) != nil }
        guard topic.tenant == tenant, !hasWriter, !inputs.contains(where: { $0.name == name }),
            isChosen || origins.allSatisfy(topic.origins.contains)
        else { throw Self.invalid(field, "is that of the topic '\(name)', which has other records; choose another") }
        guard try await recordService.writingSchemas(of: topic, for: account).isEmpty,
            try await cluster.topics.describe(name, readers: false).settings["cleanup.policy"] == policy
        else {
            throw Self.invalid(
                field, "needs a topic with cleanup.policy=\(policy) and no schema, which '\(name)' is not")
        }
        return origins.filter { !topic.origins.contains($0) }.map {
            "\(name) inherits the protection of \($0.topic) only if its \(CopyOrigin.settingName) has \($0)."
        }
    }

    private static func invalid(_ field: String, _ reason: String) -> TenancyRefusal {
        .invalid(field: field, reason, validValue: "")
    }
}
