// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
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
    /// In the order of the definition's. Only an aggregate has several.
    let inputs: [BoundInput]
    let lookups: QueryTables
    let unspelledNames: UnspelledNames

    var input: BoundInput { inputs[0] }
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
        /// The derived topic that is being edited.
        var present: DerivedTopic?
        /// As in a `DerivedEdit`.
        var keep: String?
        var anonymous: Bool?
    }

    private static let lookupCountMax = 8

    let context: ServiceContext
    @Given var derivedProtection: DerivedProtectionService
    @Given var lakeService: LakeService
    @Given var recordService: RecordService
    @Given var sqlService: SQLService

    /// Runs `use` within the turn that binding has taken, and words DuckDB's faults for the caller.
    ///
    /// - Throws: Also `DerivedRefusal.needsState`, to which the caller adds the way out.
    func binding<Value>(_ request: Request, _ use: (BoundQuery, QuerySlot) async throws -> Value) async throws -> Value
    {
        _ = try await store.read { try $0.tenant(request.tenant, for: request.account, as: .developer) }
        do {
            // Only a lake worker runs the query.
            _ = try lakeService.requireAccess()
            let slot = try await sqlService.slot(in: request.cluster, for: request.account)
            defer { slot.release() }
            return try await use(bind(request, during: slot), slot)
        } catch DerivedRefusal.needsState(let feature) {
            throw DerivedRefusal.needsState(feature)
        } catch {
            throw refusal(for: error, in: request.cluster)
        }
    }

    /// What the names stand for, once the cluster has confirmed the topics' protection.
    ///
    /// - Returns: Also those of the names that mean a current state.
    func sources(_ tables: [TableName], for request: Request) async throws
        -> (named: [TableName: NamedSource], states: Set<TableName>)
    {
        let look: @Sendable (StoredRows) throws -> (named: [TableName: NamedSource], states: Set<TableName>) = { rows in
            var named: [TableName: NamedSource] = [:]
            var states: Set<TableName> = []
            for table in tables {
                let name = table.description
                let isState = try QueriedState.named(name, in: request.cluster.name, rows) != nil
                let source = try rows.derived.source(
                    named: (isState ? QueriedState.baseName(of: name) : nil) ?? name, for: request.tenant,
                    in: request.cluster.name, at: rows.now)
                guard source.right != nil else { throw TableDenied(topic: source.topic) }
                named[table] = source
                if isState { states.insert(table) }
            }
            return (named, states)
        }
        try await recordService.confirm(store.read(look).named.values.map(\.topic.name).sorted(), in: request.cluster)
        return try await store.read(look)
    }

    private func bind(_ request: Request, during slot: QuerySlot) async throws -> BoundQuery {
        let text = String(request.query.trimmingPrefix("\u{feff}"))
        let limits = slot.limits(rowCountMax: 1, byteCountMax: SQLService.answerByteCountMax)
        let query = try await DerivedQuery(parsing: text, by: slot.duckDB, limits: limits)
        let inputCountMax = query.isAggregate ? DerivedAggregate.inputCountMax : 1
        let tooMany = DerivedRefusal.invalid(
            "a derived topic reads one topic, or an aggregate up to \(DerivedAggregate.inputCountMax), and joins at "
                + "most \(Self.lookupCountMax) tables")
        guard query.tables.count <= Self.lookupCountMax + inputCountMax else { throw tooMany }
        for name in query.tables.map(\.description) {
            try await provisioner.catalog(name, in: request.cluster)
            if let base = QueriedState.baseName(of: name) { try await provisioner.catalog(base, in: request.cluster) }
        }
        let (named, states) = try await sources(query.tables, for: request)
        let streams = try Self.ordered(query.streams(isLookup: states.contains), named, for: request)
        guard streams.count <= inputCountMax, states.count <= Self.lookupCountMax else { throw tooMany }
        if query.isAggregate { try await Self.requireAggregates(in: request.cluster) }
        var inputs: [BoundInput] = []
        var schemas: [TableName: IcebergSchema] = [:]
        for (place, stream) in streams.enumerated() {
            guard let streamed = named[stream] else { preconditionFailure("\(stream) is not a table of its query") }
            let input = try await input(streamed, at: place, isAggregated: query.isAggregate, for: request)
            inputs.append(input)
            let saved = request.present?.definition.aggregatedInput(withID: streamed.topic.topicID)
            let columns = try await input.columns(holding: saved?.savedColumns)
            if query.isAggregate { try input.requireEvents(with: columns, namedInSQL: stream.description) }
            schemas[stream] = columns
        }
        let lookups = try await sqlService.states(
            query.tables.filter(states.contains), during: slot, in: request.cluster, for: request.account)
        schemas.merge(lookups.schemas) { $1 }
        schemas = schemas.mapValues(query.valueAliases.hidingColumns)
        let analysis = try await analysis(of: query, streams: streams, schemas: schemas, named, limits)
        let key = request.key?.isEmpty == true ? nil : request.key
        if analysis.selectsAllFields,
            let empty = streams.first(where: { schemas[$0]?.fields.allSatisfy { OwnColumn($0) != nil } == true })
        {
            throw DerivedRefusal.invalid(
                "* means the fields of the records, and the latest ones of \(empty) have none. Send a record first, "
                    + "or select _value")
        }
        func source(_ table: TableName) throws -> DerivedSource {
            guard let topic = named[table]?.topic, let id = topic.topicID, let schema = schemas[table] else {
                throw TenancyRefusal.conflict(.busy, "the topic of '\(table)' is still being created")
            }
            return DerivedSource(table: table.description, topic: topic.name, topicID: id, schema: schema.json.text)
        }
        let registry = inputs[inputs.count - 1].sample.masking.registry ?? RegistryImage()
        let ciphertext = try await WorkLane.run { [schemas] budget in
            let topics = named.mapValues(\.topic.name)
            let found = PassedCiphertext(analysis, schemas: schemas, topics: topics, registry, budget)
            try budget.require()
            return found
        }
        if query.isAggregate { try ciphertext.requireNoneUsed() }
        let present = request.present?.definition
        let format = try format(after: present, reading: inputs, passing: ciphertext)
        let plan = try DerivationPlan(analysis, schemas: schemas, key: key, format: format, present: present?.schema)
        for (place, input) in inputs.enumerated() {
            try input.source.requireExactValues(of: input.evidence, in: plan.reading(stream: place))
        }
        if let column = analysis.columns.first(where: { $0.typeName.contains("TIMESTAMP_NS") }) {
            throw DerivedRefusal.invalid(
                "the output would keep only the microseconds of '\(column.name)'; cast it to TIMESTAMP or VARCHAR")
        }
        let documentation = FieldDocumentation(query: text, analysis, schemas: schemas, tags: ciphertext.tags)
        let schema = try plan.schema(forTopic: request.output, documentation)
        var definition = DerivedDefinition(
            query: text, key: key, input: try source(streams[0]), lookups: try analysis.lookups.map(source),
            columns: analysis.definedColumns, schema: schema ?? "")
        definition.schemaType = format == .avro ? nil : format?.rawValue
        definition.columnTypes = inputs[0].columnTypes
        let further = try zip(streams, inputs).dropFirst().map { stream, input in
            var source = try source(stream)
            source.columnTypes = input.columnTypes
            return source
        }
        definition.furtherInputs = further.isEmpty ? nil : further
        definition.aggregate = try await DerivedAggregate(
            query, analysis, keep: request.keep, anonymous: request.anonymous, after: present?.aggregate)
        definition.starOmitsMetadata = true
        definition.encryption = ciphertext.encryption
        let protection = try await derivedProtection.plan(
            definition, analysis, for: request.output, in: request.cluster)
        return BoundQuery(
            definition: definition, analysis: analysis, protection: protection, plan: plan, inputs: inputs,
            lookups: lookups, unspelledNames: UnspelledNames(in: definition, reading: schemas.values))
    }

    private static func requireAggregates(in cluster: ClusterEnvironment) async throws {
        guard try await !cluster.admin.clusterInfo().supports(.derivedAggregates) else { return }
        let level = MetadataFeature.derivedAggregates.level
        throw TenancyRefusal.conflict(
            .notConfigured, "an aggregate needs metadata level \(level): run 'myelin cluster upgrade --finalize'")
    }

    /// An edit keeps the order of the inputs under any of their names, because positions are stored by that order.
    private static func ordered(_ streams: [TableName], _ named: [TableName: NamedSource], for request: Request)
        throws(DerivedRefusal) -> [TableName]
    {
        var byTopic: [String: TableName] = [:]
        for stream in streams {
            guard let other = byTopic.updateValue(stream, forKey: named[stream]?.topic.name ?? "") else { continue }
            throw .invalid("\(other) and \(stream) are the same topic. Write one of the two names in both places")
        }
        let known = request.present?.definition.inputs.compactMap { byTopic[$0.topic] } ?? []
        return known + streams.filter { !known.contains($0) }
    }

    private func analysis(
        of query: DerivedQuery, streams: [TableName], schemas: [TableName: IcebergSchema],
        _ named: [TableName: NamedSource], _ limits: QueryLimits
    ) async throws -> DerivedAnalysis {
        var tables: [TableName: ColumnRefusals.Table] = [:]
        for (name, source) in named { tables[name] = schemas[name].map { .init(topic: source.topic.name, schema: $0) } }
        try await ColumnRefusals(tables: tables, coversCiphertext: false).require(query.columnCheck, limits: limits)
        do throws(DerivedRefusal) {
            return try await query.analyze(streams: streams, schemas: schemas)
        } catch {
            guard case .invalid(let cause) = error else { throw error }
            for (name, source) in named where source.isMasked || query.isAggregate || !streams.contains(name) {
                let topic = source.topic
                guard let mask = ColumnRefusals.mask(among: topic.maskedFields, missedIn: cause) else { continue }
                let remedy =
                    if query.isAggregate {
                        "an aggregate reads no masked field, even with a full grant. Leave the field out"
                    } else if streams.contains(name) {
                        "the team's grant is a masked one. Leave the field out, or request a full grant for the team"
                    } else {
                        "no lookup table has a masked field. Leave the field out, or take it from the input"
                    }
                throw DerivedRefusal.invalid("'\(mask)' is masked in '\(topic.name)', and \(remedy). \(cause)")
            }
            throw error
        }
    }

    /// An output keeps its format, and a new one gets that of its inputs, or plain JSON if theirs differ.
    ///
    /// - Returns: Nil for plain JSON.
    private func format(
        after present: DerivedDefinition?, reading inputs: [BoundInput], passing ciphertext: PassedCiphertext
    ) throws -> SchemaFormat? {
        // Only the rules of a schema let consumers decrypt, and `PassedCiphertext` makes them for Avro.
        let encrypted = ciphertext.encryption?.columns ?? []
        guard let present else {
            guard encrypted.isEmpty else { return .avro }
            let formats = try inputs.map { input in
                let subject = RecordPart.value.subject(of: input.named.topic.name)
                let latest = input.sample.masking.registry?.versions(of: subject).last
                return try latest?.definition.format ?? input.source.format(of: input.sample.parts)
            }
            return formats.allSatisfy { $0 == formats[0] } ? formats[0] : nil
        }
        guard present.format == .avro || encrypted.isEmpty else {
            throw DerivedRefusal.invalid(
                "'\(encrypted[0])' is encrypted, and nobody could decrypt it in this output's format. Create another "
                    + "derived topic, which then is Avro")
        }
        return present.format
    }

    /// - Parameter place: Among the query's inputs.
    func input(_ named: NamedSource, at place: Int, isAggregated: Bool, for request: Request) async throws
        -> BoundInput
    {
        let topic = named.topic
        let cluster = request.cluster
        let outgrownAt = try await store.read { rows in
            try request.present.flatMap { try rows.derived.status(of: $0).outgrownAt?.within(input: place) }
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
        source.maskedFields = named.isMasked || isAggregated ? topic.maskedFields : nil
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
            if let present = request.present?.definition,
                let input = present.inputs.first(where: { $0.topic == topic.name })
            {
                if try OwnColumn.infersColumns(input.savedColumns) { return .always }
                // Saving a query again must not give its `*` more columns.
                if present.query == request.query { return .never }
            }
            return try rows.lake.table(of: topic)?.infersColumns == true ? .always : .withoutSchema
        }
    }

    func refusal(for error: any Error, in cluster: ClusterEnvironment) -> any Error {
        switch error {
        case let fault as DuckDBFault, DerivedRefusal.unavailable(let fault), DerivationFault.duckDB(let fault):
            sqlService.refusal(for: fault, in: cluster)
        // A lookup may wait for its worker, and clients repeat a request after a 503.
        case TenancyRefusal.conflict(.busy, let cause): ClusterTrouble.unable(environment: cluster.name, because: cause)
        case let fault as DerivationFault where fault.mayPass:
            ClusterTrouble.unable(environment: cluster.name, because: "\(fault)")
        case is DerivedRefusal, is DerivationFault:
            TenancyRefusal.invalid(field: "query", "cannot be run: \(error)", validValue: "")
        default: error
        }
    }
}

extension DerivedSource {
    var savedColumns: IcebergSchema {
        get throws { try IcebergSchema(json: JSONValue(parsing: schema, depthMax: 256)) }
    }
}

extension DerivedDefinition {
    fileprivate func aggregatedInput(withID id: TopicID?) -> DerivedSource? {
        aggregate == nil ? nil : inputs.first { $0.topicID == id }
    }
}
