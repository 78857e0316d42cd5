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
        let maskedFields: [String]?
        let home: RowWriter.Home
        let isInputCompacted: Bool
        let recordByteCountMax: Int
    }

    private let derived: DerivedTopic
    private let context: DerivedContext
    private let folder: String
    private var prepared: (engine: DerivationEngine, terms: Terms)?
    private var lookups: LookupFiles?
    private var schemaGraces: [Int32: SchemaGrace] = [:]

    init(_ derived: DerivedTopic, in context: DerivedContext, folder: String) {
        self.derived = derived
        self.context = context
        self.folder = folder
    }

    private var source: SourceCluster { context.source }
    private var tools: WorkerTools { context.tools }

    var residentByteCount: Int { get async { await prepared?.engine.residentByteCount ?? 0 } }

    func run(
        on slices: [PartitionSlice], joining versions: [LookupVersion], _ ends: DerivedEnds, _ rights: DerivedRights
    )
        async throws -> DerivedSlice
    {
        let inputs = slices.filter { !$0.batches.isEmpty }.map(input)
        guard !inputs.isEmpty else { return DerivedSlice() }
        let engine = try await engine(
            on: Terms(
                maskedFields: rights.maskedFields, home: ends.input.schemaHome,
                isInputCompacted: ends.input.isCompacted,
                recordByteCountMax: SliceRouting.byteCountMax(in: ends.output)))
        if lookups?.mayStand(for: versions, at: tools.now) != true {
            let files = try await LookupFiles(versions, reusing: lookups, in: folder, tools)
            await engine.setLookups(files.tables)
            lookups = files
        }
        let result = try await run(engine, on: inputs)
        for (index, offset) in result.nextOffsets where result.awaitingSchemas.contains(index) {
            let logEnd = ends.input.partitions[Int(index)].highWatermark
            guard schemaGraces[index, default: SchemaGrace()].miss(at: offset, logEnd: logEnd, at: tools.wallClock),
                let time = try await source.timeOfCopiedSchemas(for: ends.input)
            else { continue }
            schemaGraces[index]?.linkCopiedAll(at: time)
        }
        return result
    }

    func review(_ versions: [LookupVersion]) async { if lookups?.hasEditions(of: versions) == false { await rest() } }

    /// Ends DuckDB, and frees the files of the lookups.
    func rest() async {
        lookups = nil
        await prepared?.engine.setLookups([:])
    }

    private func run(_ engine: DerivationEngine, on inputs: [InputBatches]) async throws -> DerivedSlice {
        do throws(DerivationFault) { return try await engine.run(inputs) } catch {
            let widening = QueryWidening(derived: derived, context: context, duckDB: try makeDuckDB())
            if case .outgrown(let outgrowth) = error { try await widening.follow(outgrowth) }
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
            partition: slice.index, batches: waited.isEmpty ? slice.batches : waited, from: slice.start.offset)
        input.hasWaitedForSchemas = !waited.isEmpty
        return input
    }

    private func engine(on terms: Terms) async throws -> DerivationEngine {
        if let prepared, prepared.terms == terms { return prepared.engine }
        await rest()
        if tools.settings.requiresSQLSandbox, let gap = SQLSandbox.gap {
            throw DerivedTrouble(.obstacle, "The lake worker runs no SQL, because its sandbox lacks \(gap)")
        }
        guard let schemaID = derived.definition.hasSchema ? derived.schemaID : 0 else {
            throw DerivedTrouble(.hold, "Its schema is not registered yet.")
        }
        let topic = derived.definition.input.topic
        var stream = StreamSource(topic: topic, masking: TopicMasking(of: topic, source.brokers.registry))
        stream.maskedFields = terms.maskedFields
        stream.home = terms.home
        stream.declaredTypes = DeclaredTypes(derived.definition.columnTypes ?? [:])
        stream.isCompacted = terms.isInputCompacted
        var limits = DerivationLimits()
        limits.memoryBytes = tools.settings[.derivedMemoryBytes]
        limits.recordByteCountMax = terms.recordByteCountMax
        let duckDB = try makeDuckDB()
        let engine = DerivationEngine(
            try await plan(by: duckDB), source: stream, schemaID: schemaID, duckDB: duckDB, folder: folder,
            limits: limits
        ) { [tools, derived] time in
            let nanoseconds = Int64(time / .nanoseconds(1))
            tools.counters.withLock { $0[derived].cpuNanoseconds += nanoseconds }
        }
        prepared = (engine, terms)
        return engine
    }

    private func plan(by duckDB: DuckDB) async throws -> DerivationPlan {
        let definition = derived.definition
        let analysis = try await definition.analysis(by: duckDB, tools)
        // Records would be written with other types than their schema id says.
        guard analysis.definedColumns == definition.columns else {
            throw DerivedTrouble(
                .query, "The lake worker's DuckDB gives the query other columns. Save the query again.")
        }
        return try definition.plan(for: analysis)
    }
}
