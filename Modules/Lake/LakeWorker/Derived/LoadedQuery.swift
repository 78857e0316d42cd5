// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Derivation
internal import DerivedProtection
internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import ServiceSettings
internal import Settings
internal import Synchronization
internal import Tenancy
internal import Text

/// The query of one revision of a derived topic, with its DuckDB and its lookup tables. Calls must not overlap.
actor LoadedQuery: SliceQuery {
    /// What an engine is made for, and what can change without an edit.
    private struct Terms: Equatable {
        let maskedFields: [[String]?]
        let homes: [RowWriter.Home]
        let isInputCompacted: Bool
        let recordByteCountMax: Int

        init(_ ends: DerivedEnds, _ rights: DerivedRights) {
            maskedFields = rights.maskedFields
            homes = ends.inputs.map(\.schemaHome)
            isInputCompacted = ends.input.isCompacted
            recordByteCountMax = SliceRouting.byteCountMax(in: ends.output)
        }
    }

    private struct Engines {
        let terms: Terms
        let records: DerivationEngine
        /// Only an aggregate starts it.
        let groups: GroupProcess
    }

    private let derived: DerivedTopic
    private let context: DerivedContext
    private let registry: any RegistrySource
    private let folder: String
    private var prepared: Engines?
    private var lookups: LookupFiles?
    private var schemaGraces: [Int32: SchemaGrace] = [:]

    init(_ derived: DerivedTopic, in context: DerivedContext, registry: any RegistrySource, folder: String) {
        self.registry = registry
        self.derived = derived
        self.context = context
        self.folder = folder
    }

    private var source: SourceCluster { context.source }
    private var tools: WorkerTools { context.tools }

    var residentByteCount: Int {
        get async {
            guard let prepared else { return 0 }
            return await prepared.records.residentByteCount + prepared.groups.residentByteCount
        }
    }

    func run(
        on slices: [PartitionSlice], joining versions: [LookupVersion], _ ends: DerivedEnds, _ rights: DerivedRights
    )
        async throws -> DerivedSlice
    {
        let inputs = Dictionary(grouping: slices.filter { !$0.batches.isEmpty }.map(input)) {
            InputPartition(index: $0.index).input
        }
        guard !inputs.isEmpty else { return DerivedSlice() }
        let engine = try await engines(on: Terms(ends, rights)).records
        if lookups?.mayStand(for: versions, at: tools.now) != true {
            let files = try await LookupFiles(versions, reusing: lookups, in: folder, tools)
            await engine.setLookups(files.tables)
            lookups = files
        }
        var parts: [DerivedSlice] = []
        for (place, own) in inputs.sorted(by: { $0.key < $1.key }) {
            parts.append(try await run(engine, on: own, ofInput: place))
        }
        let result = parts.dropFirst().reduce(into: parts[0]) { $0.add($1) }
        for (index, offset) in result.nextOffsets where result.awaitingSchemas.contains(index) {
            guard let logEnd = ends.partitions[index]?.highWatermark,
                schemaGraces[index, default: SchemaGrace()].miss(at: offset, logEnd: logEnd, at: tools.wallClock),
                let time = try await source.timeOfCopiedSchemas(for: ends.input(ofPartition: index))
            else { continue }
            schemaGraces[index]?.linkCopiedAll(at: time)
        }
        return result
    }

    func arithmetic(_ ends: DerivedEnds, _ rights: DerivedRights) async throws -> any GroupArithmetic {
        try await engines(on: Terms(ends, rights)).groups
    }

    func review(_ versions: [LookupVersion]) async { if lookups?.hasEditions(of: versions) == false { await rest() } }

    /// Ends DuckDB, and frees the files of the lookups.
    func rest() async {
        lookups = nil
        await prepared?.records.setLookups([:])
        await prepared?.groups.rest()
    }

    private func run(_ engine: DerivationEngine, on inputs: [InputBatches], ofInput place: Int) async throws
        -> DerivedSlice
    {
        do throws(DerivationFault) { return try await engine.run(inputs, ofStream: place) } catch {
            let widening = QueryWidening(derived: derived, context: context, duckDB: try makeDuckDB())
            if case .outgrown(let outgrowth) = error { try await widening.follow(outgrowth, ofInput: place) }
            if case .lookupChanged(let table) = error, let columns = lookups?.tables[table]?.schema {
                try await widening.follow(table, having: columns)
            }
            throw error
        }
    }

    private func makeDuckDB() throws -> DuckDB {
        try DuckDB(setting: tools.settings[.duckDBPath], requiresSandbox: tools.settings.requiresSQLSandbox)
    }

    private func input(of slice: PartitionSlice) -> InputBatches {
        // Records that have had their wait for a schema run apart from those that have not.
        let waitedEnd = schemaGraces[slice.index]?.waitedEnd ?? .zero
        let waited = Array(slice.batches.prefix { $0.header.baseOffset < waitedEnd })
        var input = InputBatches(
            partition: InputPartition(index: slice.index).partition, index: slice.index,
            batches: waited.isEmpty ? slice.batches : waited, from: slice.start.offset)
        input.hasWaitedForSchemas = !waited.isEmpty
        input.recordCountMax = slice.recordCountMax
        return input
    }

    private func engines(on terms: Terms) async throws -> Engines {
        if let prepared, prepared.terms == terms { return prepared }
        await rest()
        if tools.settings.requiresSQLSandbox, let gap = SQLSandbox.gap {
            throw DerivedTrouble(.obstacle, "The lake worker runs no SQL, because its sandbox lacks \(gap)")
        }
        guard let schemaID = derived.definition.hasSchema ? derived.schemaID : 0 else {
            throw DerivedTrouble(.hold, "Its schema is not registered yet.")
        }
        let streams = derived.definition.inputs.enumerated().map { place, input in
            var stream = StreamSource(
                topic: input.topic, masking: TopicMasking(of: input.topic, registry))
            stream.maskedFields = terms.maskedFields[place]
            stream.home = terms.homes[place]
            stream.declaredTypes = DeclaredTypes(derived.definition.columnTypes(ofInput: place))
            stream.isCompacted = terms.isInputCompacted
            return stream
        }
        var limits = DerivationLimits()
        limits.memoryBytes = tools.settings[.derivedMemoryBytes]
        limits.recordByteCountMax = terms.recordByteCountMax
        let duckDB = try makeDuckDB()
        let plan = try await plan(by: duckDB)
        let count: @Sendable (Duration) -> Void = { [tools, derived] time in
            let nanoseconds = Int64(time / .nanoseconds(1))
            tools.counters.withLock { $0[derived].cpuNanoseconds += nanoseconds }
        }
        let engines = Engines(
            terms: terms,
            records: DerivationEngine(
                plan, sources: streams, schemaID: schemaID, duckDB: duckDB, folder: folder, limits: limits,
                countCPUTime: count),
            groups: GroupProcess(
                plan, schemaID: schemaID, duckDB: duckDB, folder: folder, limits: limits, countCPUTime: count))
        prepared = engines
        return engines
    }

    private func plan(by duckDB: DuckDB) async throws -> DerivationPlan {
        let definition = derived.definition
        let analysis = try await definition.analysis(by: duckDB, tools)
        // Records would be written with other types than their schema id says.
        guard analysis.definedColumns == definition.columns else {
            throw DerivedTrouble(
                .query, "The lake worker's DuckDB gives the query other columns. Save the query again.")
        }
        guard analysis.aggregate?.stateTypes == definition.aggregate?.stateTypes else {
            throw DerivedTrouble(
                .query, "The lake worker's DuckDB keeps the query's totals in another form. Save the query again.")
        }
        return try definition.plan(for: analysis)
    }
}
