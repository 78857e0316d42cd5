// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
package import PortalAPI
internal import Primitives
internal import SchemaRegistry
package import Tenancy

/// Writes scripts for Flink from an application's rights and the topics' schemas, which it infers for plain JSON.
package struct FlinkService: SubjectService {
    private struct NamedTopic: Sendable {
        let topic: OwnedTopic
        let table: FlinkScript.Table
    }

    package let context: ServiceContext
    @Given var applicationService: ApplicationService
    @Given var inferenceService: InferenceService
    @Given var recordService: RecordService

    /// Each costs calls to the registry.
    private static let topicCountMax = 20
    private static let queryBytesMax = 64 << 10
    private static let latenessDayCountMax: Int64 = 999

    /// - Parameter host: The address of the client, for the audit log.
    package func script(for job: FlinkJob, of application: ClientApplication, by account: Account, from host: String)
        async throws -> FlinkFile
    {
        try Self.check(job, application)
        let lateness = try Self.latenessMilliseconds(of: job)
        let cluster = try environment(application.environment)
        let readable = try await readableTopics(of: application)
        let names = job.query.map(FlinkScript.names)
        let inputs = try Self.inputs(of: job, named: names?.all, among: readable)
        let output = try await output(
            of: job, among: readable.filter { $0.topic.tenant == application.tenant }, account)
        let tables = inputs.map(\.table.fullName) + [output?.fullName].compactMap(\.self)
        guard Set(tables).count == tables.count else {
            throw Self.invalid("into", "and the inputs need different names in SQL: \(tables.joined(separator: ", "))")
        }

        let login = try await applicationService.clientConfig(of: application.user, in: cluster)
        var script = FlinkScript(
            FlinkSettings(user: application.user, clientConfig: login, isShaded: job.shaded ?? false),
            registryURL: await cluster.schemas.registryURL(), latenessMilliseconds: lateness)
        var bare: [String] = []
        for input in inputs {
            let schema = try await schema(of: input.topic, for: account, from: host)
            script.read(input.table, schema: schema)
            guard schema == nil else { continue }
            bare.append(
                "\(input.table.fullName) has its values only as _value, because it has no schema, and no recent JSON "
                    + "object that you may read.")
        }
        if let query = job.query { script.run(query, into: output, key: job.key ?? []) }

        let missing = (names?.ofTables ?? []).subtracting(tables).sorted().prefix(Self.topicCountMax).map {
            "The script has no table \($0). It can have only topics that \(application.user) may read."
        }
        let personal = inputs.filter { $0.topic.classification == .personal }.map {
            "Erasures in \($0.topic.name) do not reach Flink's state and checkpoints. They reach the output only if it "
                + "names that topic in myelin.copy.of."
        }
        return FlinkFile(text: script.text, warnings: missing + bare + script.warnings + personal)
    }

    private func schema(of topic: OwnedTopic, for account: Account, from host: String) async throws -> ParsedSchema? {
        if let latest = try await recordService.writingSchemas(of: topic, for: account)[.value] { return latest.schema }
        do {
            let inferred = try await inferenceService.inferredSchema(
                of: topic.name, in: topic.environment, for: account, from: host)
            return try ParsedSchema(.json, SchemaSource(inferred.text))
        } catch TenancyRefusal.conflict(.wrongState, _), TenancyRefusal.forbidden {
            return nil
        }
    }

    private static func latenessMilliseconds(of job: FlinkJob) throws(TenancyRefusal) -> Int64? {
        func refusal(_ reason: String) -> TenancyRefusal { .invalid(field: "lateness", reason, validValue: "30s") }
        guard let text = job.lateness else {
            guard job.query.map(FlinkScript.hasWindow) == true else { return nil }
            throw refusal(
                "is needed for a window, because Flink drops the records that arrive after it has closed. To drop "
                    + "none, group by FLOOR(_timestamp TO MINUTE) instead, and give the output a key")
        }
        let milliseconds: Int64
        do { milliseconds = try DurationText.read(text) } catch { throw refusal("\(error)") }
        guard (0...latenessDayCountMax * 86_400_000).contains(milliseconds) else {
            throw refusal("has to be from 0 to \(latenessDayCountMax) days")
        }
        return milliseconds
    }

    private static func check(_ job: FlinkJob, _ application: ClientApplication) throws(TenancyRefusal) {
        guard application.hasTeamRights else {
            throw .conflict(.wrongState, "'\(application.user)' cannot run Flink; create one with the program flink")
        }
        if job.query?.utf8.count ?? 0 > queryBytesMax { throw invalid("query", "has more than \(queryBytesMax) bytes") }
        if job.into != nil, job.query?.allSatisfy(\.isWhitespace) != false { throw invalid("into", "needs a query") }
        if job.into == nil, job.key?.isEmpty == false { throw invalid("key", "needs an output topic") }
    }

    private func readableTopics(of application: ClientApplication) async throws -> [NamedTopic] {
        let grants = try await applicationService.grants(of: application).filter { $0.operation == .read }
        return try await store.read { rows in
            let own = try rows.all(OwnedTopic.self, where: "tenant", is: application.tenant)
                .filter { $0.environment == application.environment }
            let granted = try Set(grants.map(\.topic)).subtracting(own.map(\.name)).compactMap {
                try rows.find(OwnedTopic.self, OwnedTopic.id(application.environment, $0))
            }
            let topics = (own + granted).filter { $0.state != .removing }
            return try topics.sorted { $0.name < $1.name }.map { topic in
                let (database, name) =
                    try rows.lake.table(of: topic).map { ($0.namespace, $0.name) } ?? LakeName.standard(for: topic)
                return NamedTopic(topic: topic, table: .init(topic: topic.name, database: database, name: name))
            }
        }
    }

    private static func inputs(
        of job: FlinkJob, named names: Set<String>?, among readable: [NamedTopic]
    ) throws(TenancyRefusal) -> [NamedTopic] {
        let asked = Set(job.topics ?? [])
        if let unknown = asked.subtracting(readable.map(\.topic.name)).min() {
            throw invalid("topics", "has '\(unknown.prefix(249))', which the application may not read")
        }
        let inputs = readable.filter {
            asked.isEmpty ? names?.contains($0.table.fullName) ?? true : asked.contains($0.topic.name)
        }
        guard inputs.count <= topicCountMax else { throw invalid("query", "has to name 1 to \(topicCountMax) topics") }
        return inputs
    }

    private func output(of job: FlinkJob, among own: [NamedTopic], _ account: Account) async throws -> FlinkScript
        .Table?
    {
        guard let name = job.into else { return nil }
        guard let output = own.first(where: { $0.topic.name == name }) else {
            throw Self.invalid("into", "has to be the full name of an existing topic of the application's team")
        }
        guard try await recordService.writingSchemas(of: output.topic, for: account).isEmpty else {
            throw Self.invalid("into", "has a schema, but the script writes plain JSON; choose a topic without one")
        }
        return output.table
    }

    private static func invalid(_ field: String, _ reason: String) -> TenancyRefusal {
        .invalid(field: field, reason, validValue: "")
    }
}
