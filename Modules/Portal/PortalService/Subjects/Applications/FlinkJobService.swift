// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import Derivation
internal import DuckDBProcess
internal import FlinkSQL
internal import Iceberg
internal import LakeRows
internal import MaskedReading
package import PortalAPI
internal import Primitives
internal import RecordBatch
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
    @Given var sqlService: SQLService
    @Given var topicService: TopicService

    /// Each costs a sample of its records.
    private static let topicCountMax = 20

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
        let (plan, inputs, topics) = try await bind(
            text, like: job.query == nil ? derived : nil, tenant, cluster, account)
        let settings = FlinkSettings(
            user: user, clientConfig: try await applicationService.clientConfig(of: user, in: cluster),
            isShaded: job.shaded ?? false)
        let empty = FlinkScript(settings, registryURL: await cluster.schemas.registryURL())
        let query: FlinkQuery
        do {
            query = try FlinkQuery(plan, reading: inputs, into: output, in: empty)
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

    private func bind(
        _ text: String, like derived: DerivedTopic?, _ tenant: String, _ cluster: ClusterEnvironment, _ account: Account
    ) async throws -> (BoundPlan, [TableName: FlinkInput], [OwnedTopic]) {
        do {
            let slot = try await sqlService.slot(in: cluster, for: account)
            defer { slot.release() }
            let limits = { slot.limits(rowCountMax: 1, byteCountMax: SQLService.answerByteCountMax) }
            let query = try await Query(
                checking: String(text.trimmingPrefix("\u{feff}")), in: QuerySession(slot.duckDB), limits: limits())
            guard query.tables.count <= Self.topicCountMax else {
                throw DuckDBFault.refused("a script reads at most \(Self.topicCountMax) topics")
            }
            for name in query.tables.map(\.description) {
                for name in [name, QueriedState.baseName(of: name)].compactMap(\.self) {
                    try await provisioner.catalog(name, in: cluster)
                }
            }
            let request = DerivedPlanner.Request(
                query: text, key: nil, tenant: tenant, output: "", cluster: cluster, account: account)
            let (named, states) = try await planner.sources(query.tables, for: request)
            var inputs: [TableName: FlinkInput] = [:]
            for (table, source) in named {
                let saved = derived?.definition.sources.first { $0.table == table.description }
                inputs[table] = try await input(
                    source.topic, isState: states.contains(table), savedAs: saved, in: cluster, for: account)
            }
            let tables = inputs.mapValues { ColumnRefusals.Table(topic: $0.topic, schema: $0.columns) }
            try await ColumnRefusals(tables: tables, coversCiphertext: true).require(
                query.columnCheck, limits: limits())
            let plan = try await query.bind(to: inputs.mapValues(\.columns), limits: limits())
            return (plan, inputs, Set(named.values.map(\.topic)).sorted { $0.name < $1.name })
        } catch let denial as TableDenied {
            let topic = denial.topic.name
            throw TenancyRefusal.forbidden(
                needs: "a grant of team \(tenant) to read '\(topic)'. Ask for it: "
                    + "myelin request access APPLICATION \(topic) --purpose TEXT")
        } catch let fault as DuckDBFault {
            throw sqlService.refusal(for: fault, in: cluster)
        } catch let fault as DerivationFault {
            guard fault.mayPass else { throw Self.invalid("query", "cannot be run: \(fault)") }
            throw ClusterTrouble.unable(environment: cluster.name, because: "\(fault)")
        }
    }

    /// The columns lack the masked fields, because a mask could not follow a field through Flink into the output.
    ///
    /// - Parameter saved: Has the types to which a derived topic has widened, which the latest records may not show.
    private func input(
        _ topic: OwnedTopic, isState: Bool, savedAs saved: DerivedSource?, in cluster: ClusterEnvironment,
        for account: Account
    ) async throws -> FlinkInput {
        let (live, sample) = try await ScanWorker.searching.admitting(in: cluster) {
            try await cluster.within(.trial) {
                try await (
                    cluster.topics.describe(topic.name, readers: false),
                    InputSample(of: topic, outgrownAt: nil, in: cluster)
                )
            }
        }
        // Compaction would decide which versions Flink counts, and retention which keys it knows.
        let policy = live.settings["cleanup.policy"] ?? ""
        guard isState ? policy == "compact" : !policy.contains("compact") else {
            throw Self.invalid(
                "query",
                isState
                    ? "has no script for Flink: a current state needs cleanup.policy=compact in '\(topic.name)'"
                    : "has no script for Flink: the rows of '\(topic.name)' change. Add _current to its name")
        }
        var source = StreamSource(topic: topic.name, masking: sample.masking)
        source.maskedFields = topic.maskedFields.isEmpty ? nil : topic.maskedFields
        source.home.context = live.settings[TopicSetting.schemaContext.name].map {
            SchemaScope(topic: topic.name, contextSetting: $0).context
        }
        source.declaredTypes = DeclaredTypes(try await store.read { try $0.lake.table(of: topic)?.columnTypes ?? [:] })
        var columns = try await source.columns(sampling: sample.parts)
        if let saved, topic.maskedFields.isEmpty {
            columns = try IcebergSchema(json: JSONValue(parsing: saved.schema, depthMax: 256))
        }
        var input = FlinkInput(topic: topic.name, columns: columns)
        input.schema = try await recordService.writingSchemas(of: topic, for: account)[.value]?.schema
        (input.declaredTypes, input.isCurrentState) = (source.declaredTypes, isState)
        input.isMasked = !topic.maskedFields.isEmpty
        for record in try sample.parts.flatMap({ try $0.firstRecords() }) {
            input.sample.add(key: record.key?.array, value: record.value?.array)
        }
        return input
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
