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
    private let schemaID: Int32
    private let limits: DerivationLimits
    /// One for each stream.
    private let readers: [StreamReader]
    private let lookupFault: DerivationFault?
    private let process: QueryProcess
    /// The records that have cost a process since the query last succeeded.
    private var costlyCount = 0
    private var isRunning = false

    /// - Parameters:
    ///   - sources: One for each stream of the plan.
    ///   - schemaID: The id under which the plan's schema is registered. Plain JSON has no use for it.
    ///   - folder: Chooses the disk for unnamed files.
    ///   - countCPUTime: Gets the CPU time of each call to DuckDB, also when the slice fails.
    package init(
        _ plan: DerivationPlan, sources: [StreamSource], schemaID: Int32, duckDB: DuckDB, folder: String,
        limits: DerivationLimits, countCPUTime: @escaping @Sendable (Duration) -> Void = { _ in }
    ) {
        self.plan = plan
        self.schemaID = schemaID
        var limits = limits
        // Each record may have a group of its own, and a slice keeps the states of its groups in memory.
        if let aggregate = plan.query.analysis.aggregate {
            limits.inputByteCountMax /= 2
            if aggregate.hasSketch { limits.inputCountMax /= 10 }
        }
        self.limits = limits
        readers = sources.enumerated().map { StreamReader(plan.reading(stream: $0), source: $1, limits: limits) }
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
    /// - Parameter inputs: At most one for each partition of the stream with this index.
    package func run(_ inputs: [InputBatches], ofStream index: Int = 0) async throws(DerivationFault) -> DerivedSlice {
        precondition(!isRunning, "an engine runs one slice at a time")
        if let lookupFault { throw lookupFault }
        isRunning = true
        defer { isRunning = false }
        let reader = readers[index]
        let input = try await reader.read(inputs)
        var output = SliceOutput(of: input, plan, limits)
        if reader.source.isCompacted, !reader.plan.readsTombstones { output.passDeletions() }
        let turnEnd = ContinuousClock.now + limits.turn
        while !output.open.isEmpty, !output.isFull {
            try await attempt(output.open.prefix(reader.search.runLength), by: reader, into: &output)
            if ContinuousClock.now >= turnEnd { break }
        }
        if reader.search.isUnderWay, let suspect = output.open.first {
            reader.firstPartition = Int(input.records[suspect].partition)
        } else if let last = input.records[..<output.open.lowerBound].last {
            reader.firstPartition = Int(last.partition) + 1
        }
        return output.finished()
    }

    /// Runs the query once. If that fails for several records, they all stay open.
    private func attempt(_ numbers: Range<Int>, by reader: StreamReader, into output: inout SliceOutput)
        async throws(DerivationFault)
    {
        let isSingle = numbers.count == 1
        let stream = reader.plan.query.analysis.stream
        let all = output.input.lines
        let lines = all[numbers]
        var (outcome, unmatched) = try await run(on: lines, of: stream, isVerdict: isSingle)
        let isAggregate = plan.query.analysis.aggregate != nil
        // A dead letter must not count, and some of its rows may have had a match.
        if isAggregate, !unmatched.numbers.isEmpty {
            let matched = numbers.filter { !unmatched.numbers.contains($0) }.map { all[$0..<$0 + 1] }
            outcome = try await run(on: SharedBytes(joining: matched), of: stream, isVerdict: isSingle).0
        }
        if case .printed(let text) = outcome {
            var isAdded = true
            if isAggregate {
                output.add(groups: text, of: numbers, unmatched)
            } else {
                let rows = try encode(text, of: numbers, among: output.input.records)
                isAdded = output.maybeAdd(rows, of: numbers, unmatched)
            }
            if isAdded {
                if !lines.isEmpty { costlyCount = 0 }
                return reader.search.notePassed(numbers.count)
            }
        }
        reader.search.noteFailed(numbers.count)
        guard isSingle else { return }
        if outcome.endsProcess {
            guard costlyCount < Self.costlyCountMax else { throw .tooCostly }
            costlyCount += 1
        }
        let failure = describe(outcome, ofLine: lines)
        output.failNext(error: failure.error, reason: failure.reason)
    }

    /// What the query prints comes without the line of the unmatched records.
    private func run(on lines: SharedBytes, of stream: TableName, isVerdict: Bool) async throws(DerivationFault)
        -> (StatementOutcome, UnmatchedRecords)
    {
        var outcome = lines.isEmpty ? .printed([]) : try await process.run(on: lines, of: stream, isVerdict: isVerdict)
        var text: [UInt8] = []
        if case .printed(let printed) = outcome { text = printed }
        let unmatched = UnmatchedRecords(takingFrom: &text, of: plan.query.analysis)
        if case .printed = outcome { outcome = .printed(text) }
        return (outcome, unmatched)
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
