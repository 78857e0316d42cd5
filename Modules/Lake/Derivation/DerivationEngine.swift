// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
internal import LakeRows
internal import Primitives

/// Applies the query of a derived topic to slices of its input: batches go in, and records and failures come out.
///
/// It remembers no offset, so a caller may drop a result and pass the same batches again.
package actor DerivationEngine {
    /// If more records in a row each cost a process, the query is at fault, and not they.
    private static let costlyCountMax = 2

    private let plan: DerivationPlan
    private let source: StreamSource
    private let schemaID: Int32
    private let limits: DerivationLimits
    private let writer: StreamWriter
    private let outgrowths: OutgrowthSearch
    private let exactness: ExactnessNeeds
    private let lookupFault: DerivationFault?
    private let process: QueryProcess
    private var search = FailureSearch()
    /// The records that have cost a process since the query last succeeded.
    private var costlyCount = 0
    /// The partition with which the next slice begins. Partitions take turns when slices are cut.
    private var firstPartition = 0
    private var isRunning = false

    /// - Parameters:
    ///   - schemaID: The id under which the plan's schema is registered. Plain JSON has no use for it.
    ///   - folder: Chooses the disk for unnamed files.
    ///   - countCPUTime: Gets the CPU time of each call to DuckDB, also when the slice fails.
    package init(
        _ plan: DerivationPlan, source: StreamSource, schemaID: Int32, duckDB: DuckDB, folder: String,
        limits: DerivationLimits, countCPUTime: @escaping @Sendable (Duration) -> Void = { _ in }
    ) {
        self.plan = plan
        self.source = source
        self.schemaID = schemaID
        self.limits = limits
        let writer = source.writer(of: plan.writtenColumns)
        writer.valuePlaces = plan.valuePlaces
        self.writer = writer
        outgrowths = OutgrowthSearch(for: plan, reading: source)
        exactness = ExactnessNeeds(of: plan)
        lookupFault = ExactnessNeeds.unmet(inLookupsOf: plan)
        process = QueryProcess(plan.query, duckDB: duckDB, folder: folder, limits: limits, countCPUTime: countCPUTime)
    }

    /// The memory that DuckDB keeps between slices.
    package var residentByteCount: Int { get async { await process.residentByteCount } }

    /// Replaces all lookups. It ends DuckDB, so that no memory keeps an earlier row.
    package func setLookups(_ tables: [TableName: LocalTable]) async { await process.setLookups(tables) }

    /// Ends DuckDB until the next slice.
    package func rest() async { await process.end() }

    /// Calls must not overlap.
    ///
    /// - Parameter inputs: At most one for each partition.
    package func run(_ inputs: [InputBatches]) async throws(DerivationFault) -> DerivedSlice {
        precondition(!isRunning, "an engine runs one slice at a time")
        if let lookupFault { throw lookupFault }
        isRunning = true
        defer { isRunning = false }
        let input = try await read(inputs)
        var output = SliceOutput(of: input, plan, limits)
        if source.isCompacted, !plan.readsTombstones { output.passDeletions() }
        let turnEnd = ContinuousClock.now + limits.turn
        while !output.open.isEmpty, !output.isFull {
            let numbers = output.open.prefix(search.runLength)
            try await attempt(numbers, lines: input.lines[numbers], into: &output)
            if ContinuousClock.now >= turnEnd { break }
        }
        if search.isUnderWay, let suspect = output.open.first {
            firstPartition = Int(input.records[suspect].partition)
        } else if let last = input.records[..<output.open.lowerBound].last {
            firstPartition = Int(last.partition) + 1
        }
        return output.finished()
    }

    private func read(_ inputs: [InputBatches]) async throws(DerivationFault) -> SliceInput {
        let sorted = inputs.sorted { $0.partition < $1.partition }
        let inTurn = sorted.filter { $0.partition >= firstPartition } + sorted.filter { $0.partition < firstPartition }
        try await source.refresh()
        while true {
            let input = try SliceInput(inTurn, by: writer, source.masking, limits)
            guard try await source.maybeResolve() else { return try fitting(input, of: inTurn) }
        }
    }

    /// Ends the slice before a record that needs other columns. It is a fault once its partition has reached it.
    private func fitting(_ input: SliceInput, of batches: [InputBatches]) throws(DerivationFault) -> SliceInput {
        let found = [exactness.firstUnmet(in: input), try outgrowths.first(in: input, written: writer.schema)]
        guard let (number, outgrowth) = found.compactMap(\.self).min(by: { $0.0 < $1.0 }) else { return input }
        guard !input.parts.contains(where: { $0.numbers.lowerBound == number }) else { throw .outgrown(outgrowth) }
        var shorter = limits
        shorter.inputCountMax = number
        return try SliceInput(batches, by: writer, source.masking, shorter)
    }

    /// Runs the query once. If that fails for several records, they all stay open.
    private func attempt(_ numbers: Range<Int>, lines: SharedBytes, into output: inout SliceOutput)
        async throws(DerivationFault)
    {
        let isSingle = numbers.count == 1
        let outcome = lines.isEmpty ? .printed([]) : try await process.run(on: lines, isVerdict: isSingle)
        if case .printed(var text) = outcome {
            let unmatched = UnmatchedRecords(takingFrom: &text, of: plan.query.analysis)
            let rows = try encode(text, of: numbers, among: output.input.records)
            if output.maybeAdd(rows, of: numbers, unmatched) {
                if !lines.isEmpty { costlyCount = 0 }
                return search.notePassed(numbers.count)
            }
        }
        search.noteFailed(numbers.count)
        guard isSingle else { return }
        if outcome.endsProcess {
            guard costlyCount < Self.costlyCountMax else { throw .tooCostly }
            costlyCount += 1
        }
        let failure = describe(outcome, ofLine: lines)
        output.failNext(error: failure.error, reason: failure.reason)
    }

    private func encode(_ text: [UInt8], of numbers: Range<Int>, among records: [InputRecord]) throws(DerivationFault)
        -> EncodedRows
    {
        do { return try RowEncoder.encode(text, of: plan, numbers: numbers, among: records, schemaID: schemaID) } catch
        {
            throw .duckDB(.failed("its rows do not have the query's columns"))
        }
    }

    private func describe(_ outcome: StatementOutcome, ofLine line: SharedBytes) -> (error: String, reason: String) {
        switch outcome {
        case .failed(let kind, let message):
            let analysis = plan.query.analysis
            let reason =
                analysis.lookups.isEmpty
                ? ErrorText.shortened(message)
                : ErrorText.withoutLookups(message, query: analysis.tracedText, line: line)
            return (ErrorText.name(ofKind: kind), reason)
        case .printed, .tooMuchOutput:
            let most = "\(limits.outputCountMax) rows or \(limits.outputByteCountMax) bytes"
            return ("TooMuchOutput", "The query makes more than \(most) of this record.")
        case .tooSlow: return ("TooSlow", "The query needs more than \(limits.cpuTimeMax) of CPU time for this record.")
        case .outOfMemory:
            return ("OutOfMemory", "The query needs more than \(limits.memoryBytes >> 20) MiB for this record.")
        }
    }
}
