// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Primitives

/// Keeps a query's DuckDB running while it is needed, and tells failures of the query from those of its records.
actor QueryProcess {
    private let query: ResidentQuery.Definition
    private let duckDB: DuckDB
    private let folder: String
    private let limits: DerivationLimits
    private let countCPUTime: @Sendable (Duration) -> Void
    private var lookups: [TableName: LocalTable] = [:]
    private var resident: ResidentQuery?

    init(
        _ query: ResidentQuery.Definition, duckDB: DuckDB, folder: String, limits: DerivationLimits,
        countCPUTime: @escaping @Sendable (Duration) -> Void
    ) {
        self.query = query
        self.duckDB = duckDB
        self.folder = folder
        self.limits = limits
        self.countCPUTime = countCPUTime
    }

    var residentByteCount: Int { resident?.residentByteCount ?? 0 }

    func setLookups(_ tables: [TableName: LocalTable]) {
        lookups = tables
        end()
    }

    func end() { resident = nil }

    /// - Parameter isVerdict: Whether a failure makes a dead letter.
    func run(on lines: SharedBytes, of stream: TableName, isVerdict: Bool) async throws(DerivationFault)
        -> StatementOutcome
    {
        do {
            if let resident {
                let outcome = try await run(on: lines, of: stream, in: resident)
                // Memory that earlier slices have left behind must not count against a record.
                guard isVerdict, case .outOfMemory = outcome else { return outcome }
            }
            return try await run(on: lines, of: stream, in: start())
        } catch {
            end()
            throw error
        }
    }

    private func start() async throws(DerivationFault) -> ResidentQuery {
        let started: ResidentQuery
        do {
            started = try ResidentQuery(
                query, lookups: lookups, by: duckDB, in: folder, memoryBytes: limits.memoryBytes)
        } catch { throw .duckDB(error) }
        // It is kept before it loads, so that lookups which arrive in the meantime end it.
        resident = started
        for table in query.analysis.streams + query.analysis.lookups {
            switch try await call(started, { () async throws(DuckDBFault) in try await started.load(table) }) {
            case .printed: break
            case .failed("Binder", _), .failed("Conversion", _), .failed("Mismatch Type", _):
                throw .lookupChanged(table)
            case .failed, .tooMuchOutput: throw .duckDB(.failed("\(table) could not be loaded"))
            case .outOfMemory, .tooSlow: throw .lookupsTooLarge
            }
        }
        switch try await run(on: .empty, of: query.analysis.stream, in: started) {
        case .printed: return started
        case .failed(_, let message):
            throw .queryFails(ErrorText.withoutLookups(message, query: query.analysis.tracedText, line: .empty))
        case .outOfMemory, .tooSlow, .tooMuchOutput: throw .tooCostly
        }
    }

    private func run(on lines: SharedBytes, of stream: TableName, in resident: ResidentQuery)
        async throws(DerivationFault)
        -> StatementOutcome
    {
        try await call(resident) { [limits] () async throws(DuckDBFault) in
            // One row more than the limit shows that there are too many.
            try await resident.run(
                on: lines, of: stream, cpuTimeMax: limits.cpuTimeMax, rowCountMax: limits.outputCountMax + 1,
                outputBytesMax: limits.outputByteCountMax)
        }
    }

    private func call(_ resident: ResidentQuery, _ work: @Sendable () async throws(DuckDBFault) -> StatementOutcome)
        async throws(DerivationFault) -> StatementOutcome
    {
        let before = resident.cpuTime
        defer { countCPUTime(resident.cpuTime - before) }
        let outcome: StatementOutcome
        do { outcome = try await work() } catch { throw .duckDB(error) }
        if case .failed("IO", _) = outcome { throw .duckDB(.failed("a local file could not be read")) }
        if outcome.endsProcess { end() }
        return outcome
    }
}
