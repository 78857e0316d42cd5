// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DerivedProtection
internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import MaskedReading
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text
internal import Transport

/// A query that is bound to the columns which its team may read.
struct BoundQuery: Sendable {
    let definition: DerivedDefinition
    let analysis: DerivedAnalysis
    let protection: DerivedProtectionService.Plan
    let plan: DerivationPlan
    let input: BoundInput
    let lookups: QueryTables
    let unspelledNames: UnspelledNames
}

struct BoundInput: Sendable {
    let named: NamedSource
    let live: LiveTopic
    let sample: InputSample
    let source: StreamSource
    /// The types that its table declares.
    let columnTypes: [String: String]?
}

/// Finds out what a query reads and gives, for a preview, a new derived topic or an edit.
struct DerivedPlanner: SubjectService {
    struct Request: Sendable {
        let query: String
        let key: String?
        let tenant: String
        /// The topic after which the schema is named.
        let output: String
        let cluster: ClusterEnvironment
        let account: Account
    }

    private static let lookupCountMax = 8

    let context: ServiceContext
    @Given var derivedProtection: DerivedProtectionService
    @Given var lakeService: LakeService
    @Given var recordService: RecordService
    @Given var sqlService: SQLService

    func bind(_ request: Request) async throws -> BoundQuery { try await binding(request) { bound, _ in bound } }

    /// Runs `use` within the turn that binding has taken, and words DuckDB's faults for the caller.
    func binding<Value>(_ request: Request, _ use: (BoundQuery, QuerySlot) async throws -> Value) async throws -> Value
    {
        _ = try await store.read { try $0.tenant(request.tenant, for: request.account, as: .developer) }
        do {
            // Only a lake worker runs the query.
            _ = try lakeService.requireAccess()
            let slot = try await sqlService.slot(in: request.cluster, for: request.account)
            defer { slot.release() }
            return try await use(bind(request, during: slot), slot)
        } catch {
            throw refusal(for: error, in: request.cluster)
        }
    }

    /// What the names stand for, once the cluster has confirmed the topics' protection.
    func sources(_ tables: [TableName], for request: Request) async throws -> [TableName: NamedSource] {
        let look: @Sendable (StoredRows) throws -> [NamedSource] = { rows in
            try tables.map { table in
                let name = table.description
                let isState = try QueriedState.named(name, in: request.cluster.name, rows) != nil
                let source = try rows.derived.source(
                    named: (isState ? QueriedState.baseName(of: name) : nil) ?? name, for: request.tenant,
                    in: request.cluster.name, at: rows.now)
                guard source.right != nil else { throw TableDenied(topic: source.topic) }
                return source
            }
        }
        try await recordService.confirm(store.read(look).map(\.topic.name), in: request.cluster)
        return Dictionary(uniqueKeysWithValues: zip(tables, try await store.read(look)))
    }

    private func bind(_ request: Request, during slot: QuerySlot) async throws -> BoundQuery {
        let text = String(request.query.trimmingPrefix("\u{feff}"))
        let limits = slot.limits(rowCountMax: 1, byteCountMax: SQLService.answerByteCountMax)
        let query = try await DerivedQuery(parsing: text, by: slot.duckDB, limits: limits)
        guard query.tables.count <= Self.lookupCountMax + 1 else {
            throw DerivedRefusal.invalid("a derived topic reads one topic and at most \(Self.lookupCountMax) tables")
        }
        for name in query.tables.map(\.description) {
            try await provisioner.catalog(name, in: request.cluster)
            if let base = QueriedState.baseName(of: name) { try await provisioner.catalog(base, in: request.cluster) }
        }
        let named = try await sources(query.tables, for: request)
        let states = try await store.read { [tables = query.tables] rows in
            try tables.filter { try QueriedState.named($0.description, in: request.cluster.name, rows) != nil }
        }
        let stream = try query.streams(isLookup: states.contains)[0]
        guard let streamed = named[stream] else { preconditionFailure("\(stream) is not a table of its query") }
        let input = try await input(streamed, for: request)
        var schemas = [stream: try await input.source.columns(sampling: input.sample.outgrown + input.sample.parts)]
        let lookups = try await sqlService.states(
            query.tables.filter { $0 != stream }, during: slot, in: request.cluster, for: request.account)
        schemas.merge(lookups.schemas) { $1 }
        schemas = schemas.mapValues(query.valueAliases.hidingColumns)
        let analysis = try await analysis(of: query, stream: stream, schemas: schemas, named, limits)
        let key = request.key?.isEmpty == true ? nil : request.key
        if analysis.selectsAllFields, schemas[stream]?.fields.allSatisfy({ OwnColumn($0) != nil }) == true {
            throw DerivedRefusal.invalid(
                "* means the fields of the records, and the latest ones of \(stream) have none. Send a record first, "
                    + "or select _value")
        }
        func source(_ table: TableName) throws -> DerivedSource {
            guard let topic = named[table]?.topic, let id = topic.topicID, let schema = schemas[table] else {
                throw TenancyRefusal.conflict(.busy, "the topic of '\(table)' is still being created")
            }
            return DerivedSource(table: table.description, topic: topic.name, topicID: id, schema: schema.json.text)
        }
        let registry = input.sample.masking.registry ?? RegistryImage()
        let ciphertext = try await WorkLane.run { [schemas] budget in
            let topics = named.mapValues(\.topic.name)
            let found = PassedCiphertext(analysis, schemas: schemas, topics: topics, registry, budget)
            try budget.require()
            return found
        }
        let present = try await store.read { try $0.derived.writer(of: request.output, in: request.cluster.name) }
        let format = try format(after: present?.definition, reading: input, passing: ciphertext)
        let plan = try DerivationPlan(
            analysis, schemas: schemas, key: key, format: format, present: present?.definition.schema)
        try input.source.requireExactValues(of: input.sample.outgrown + input.sample.parts, in: plan)
        if let column = analysis.columns.first(where: { $0.typeName.contains("TIMESTAMP_NS") }) {
            throw DerivedRefusal.invalid(
                "the output would keep only the microseconds of '\(column.name)'; cast it to TIMESTAMP or VARCHAR")
        }
        let documentation = FieldDocumentation(query: text, analysis, schemas: schemas, tags: ciphertext.tags)
        let schema = try plan.schema(forTopic: request.output, documentation)
        var definition = DerivedDefinition(
            query: text, key: key, input: try source(stream), lookups: try analysis.lookups.map(source),
            columns: analysis.definedColumns, schema: schema ?? "")
        definition.schemaType = format == .avro ? nil : format?.rawValue
        definition.columnTypes = input.columnTypes
        definition.starOmitsMetadata = true
        definition.encryption = ciphertext.encryption
        let protection = try await derivedProtection.plan(
            definition, analysis, for: request.output, in: request.cluster)
        return BoundQuery(
            definition: definition, analysis: analysis, protection: protection, plan: plan, input: input,
            lookups: lookups, unspelledNames: UnspelledNames(in: definition, reading: schemas.values))
    }

    private func analysis(
        of query: DerivedQuery, stream: TableName, schemas: [TableName: IcebergSchema],
        _ named: [TableName: NamedSource], _ limits: QueryLimits
    ) async throws -> DerivedAnalysis {
        var tables: [TableName: ColumnRefusals.Table] = [:]
        for (name, source) in named { tables[name] = schemas[name].map { .init(topic: source.topic.name, schema: $0) } }
        try await ColumnRefusals(tables: tables, coversCiphertext: false).require(query.columnCheck, limits: limits)
        do throws(DerivedRefusal) {
            return try await query.analyze(streams: [stream], schemas: schemas)
        } catch {
            guard case .invalid(let cause) = error else { throw error }
            for (name, source) in named where source.isMasked || name != stream {
                let topic = source.topic
                guard let mask = ColumnRefusals.mask(among: topic.maskedFields, missedIn: cause) else { continue }
                let remedy =
                    name == stream
                    ? "the team's grant is a masked one. Leave the field out, or request a full grant for the team"
                    : "no lookup table has a masked field. Leave the field out, or take it from the input"
                throw DerivedRefusal.invalid("'\(mask)' is masked in '\(topic.name)', and \(remedy). \(cause)")
            }
            throw error
        }
    }

    /// An output keeps its format, and a new one gets that of its input.
    ///
    /// - Returns: Nil for plain JSON.
    private func format(
        after present: DerivedDefinition?, reading input: BoundInput, passing ciphertext: PassedCiphertext
    ) throws -> SchemaFormat? {
        // Only the rules of a schema let consumers decrypt, and `PassedCiphertext` makes them for Avro.
        let encrypted = ciphertext.encryption?.columns ?? []
        guard let present else {
            guard encrypted.isEmpty else { return .avro }
            let subject = RecordPart.value.subject(of: input.named.topic.name)
            let latest = input.sample.masking.registry?.versions(of: subject).last
            return try latest?.definition.format ?? input.source.format(of: input.sample.parts)
        }
        guard present.format == .avro || encrypted.isEmpty else {
            throw DerivedRefusal.invalid(
                "'\(encrypted[0])' is encrypted, and nobody could decrypt it in this output's format. Create another "
                    + "derived topic, which then is Avro")
        }
        return present.format
    }

    private func input(_ named: NamedSource, for request: Request) async throws -> BoundInput {
        let topic = named.topic
        let cluster = request.cluster
        let outgrownAt = try await store.read { rows in
            try rows.derived.writer(of: request.output, in: cluster.name).flatMap {
                try rows.derived.status(of: $0).outgrownAt
            }
        }
        let (live, sample) = try await ScanWorker.searching.admitting(in: cluster) {
            try await cluster.within(.trial) {
                try await (
                    cluster.topics.describe(topic.name, readers: false),
                    InputSample(of: topic, outgrownAt: outgrownAt, in: cluster)
                )
            }
        }
        var source = StreamSource(topic: topic.name, masking: sample.masking)
        source.maskedFields = named.isMasked ? topic.maskedFields : nil
        source.home.context = live.settings[TopicSetting.schemaContext.name].map {
            SchemaScope(topic: topic.name, contextSetting: $0).context
        }
        source.home.holdsCopies = try await store.read { try !topic.origins.isEmpty || $0.regions.mirror(topic) != nil }
        source.home.keyFormat = KeyFormat(setting: live.settings[KeyFormat.settingName])
        source.home.origins = topic.origins.map(\.topic)
        source.inference = try await inference(for: topic, request)
        let columnTypes = try await store.read { try $0.lake.table(of: topic)?.columnTypes }
        source.declaredTypes = DeclaredTypes(columnTypes ?? [:])
        return BoundInput(named: named, live: live, sample: sample, source: source, columnTypes: columnTypes)
    }

    /// A query sees inferred columns if the topic's table has them, and keeps them after the topic has got a schema.
    private func inference(for topic: OwnedTopic, _ request: Request) async throws -> StreamWriter.Inference {
        try await store.read { rows in
            let present = try rows.derived.writer(of: request.output, in: topic.environment)?.definition
            if let present, present.input.topic == topic.name {
                let schema = try IcebergSchema(json: JSONValue(parsing: present.input.schema, depthMax: 256))
                if OwnColumn.infersColumns(schema) { return .always }
                // Saving a query again must not give its `*` more columns.
                if present.query == request.query { return .never }
            }
            return try rows.lake.table(of: topic)?.infersColumns == true ? .always : .withoutSchema
        }
    }

    private func refusal(for error: any Error, in cluster: ClusterEnvironment) -> any Error {
        switch error {
        case let fault as DuckDBFault, DerivedRefusal.unavailable(let fault), DerivationFault.duckDB(let fault):
            sqlService.refusal(for: fault, in: cluster)
        // A lookup may wait for its worker, and clients repeat a request after a 503.
        case TenancyRefusal.conflict(.busy, let cause): ClusterTrouble.unable(environment: cluster.name, because: cause)
        case DerivedRefusal.needsState: TenancyRefusal.conflict(.needsState, "\(error)")
        case let fault as DerivationFault where fault.mayPass:
            ClusterTrouble.unable(environment: cluster.name, because: "\(fault)")
        case is DerivedRefusal, is DerivationFault:
            TenancyRefusal.invalid(field: "query", "cannot be run: \(error)", validValue: "")
        default: error
        }
    }
}
