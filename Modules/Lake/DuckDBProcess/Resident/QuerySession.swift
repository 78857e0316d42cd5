// SPDX-License-Identifier: Apache-2.0
import Primitives
import Synchronization

/// A DuckDB for one query after another, of which no table, row or setting remains for the next.
///
/// The sandbox fixes a process's files at its start. So the session starts a process when it first needs one, and
/// replaces it when a query needs further files. A process can open what this session's queries have been given, and
/// nothing else. Only `revoke` may overlap with another call.
/// - SeeAlso: docs/contributing/decisions/0094-sql-sessions.md
public final class QuerySession: Sendable {
    /// It does not keep the file, so a later file with the same path never passes for it.
    private struct Copy {
        weak var file: UnnamedFile?
    }

    private struct State {
        var process: Session?
        /// Folders with a slash at their end, and files that are in none. The last used are first, as in `copies`.
        var paths: [String] = []
        var copies: [Copy] = []
        /// For the lines of tables that are in no file.
        var scratchFiles: [UnnamedFile] = []
        var filledScratchCount = 0
        var timeZone: String?
        var isRevoked = false
        var startCount = 0

        /// The numbers of the variables, by the expressions that they stand for.
        var variables: [String: Int] = [:]
        /// Those that the process has, and those that the next statements need.
        var setVariables: Set<String> = [], neededVariables: Set<String> = []

        mutating func endProcess() { (process, setVariables) = (nil, []) }
    }

    /// What a new process gets of its predecessor's files, beside those that its query needs.
    private static let keptPathCountMax = 64, keptCopyCountMax = 256
    private static let variableCountMax = 128
    private static let restingBytesMax = 128 << 20

    private let duckDB: DuckDB
    private let scratchFolder: String?
    private let state = Mutex(State())

    /// - Parameter scratchFolder: Chooses the disk for the lines of tables; nil if no query will read a table.
    public init(_ duckDB: DuckDB, scratchFolder: String? = nil) {
        (self.duckDB, self.scratchFolder) = (duckDB, scratchFolder)
    }

    /// That of the next queries, as DuckDB calls it; nil for UTC.
    public var timeZone: String? {
        get { state.withLock { $0.timeZone } }
        set { state.withLock { $0.timeZone = newValue } }
    }

    /// How many processes it has started.
    package var startCount: Int { state.withLock { $0.startCount } }
    public var isRevoked: Bool { state.withLock { $0.isRevoked } }

    /// Ends the process for good. The running call and all later ones fail as cancelled.
    public func revoke() {
        state.withLock { state in
            state.process?.interrupt()
            state = State(isRevoked: true)
        }
    }

    /// Ends a process that has died, keeps too much memory, or keeps a file that its owner has freed. Call it between
    /// queries.
    public func endProcessIfUnfit() {
        state.withLock { state in
            guard let process = state.process else { return }
            // What it keeps counts towards the limit of its next query.
            let isFit =
                process.residentByteCount <= min(Self.restingBytesMax, process.memoryBytes / 4) && process.isAlive
                && state.copies.allSatisfy { $0.file != nil }
            if !isFit { state.endProcess() }
        }
    }

    /// The next statements start another process.
    package func endProcess() { state.withLock { $0.endProcess() } }

    /// Lets the next statements read the tables. The caller has to keep the tables until those have run.
    ///
    /// - Returns: The paths of the tables' `openLines`, which stay there until `eraseLines`.
    func open(_ tables: [TableName: LocalTable]) throws(DuckDBFault) -> [TableName: String] {
        let (paths, copies) = (Set(tables.values.flatMap(Self.paths)), tables.values.flatMap(\.copies))
        let lines = tables.compactMapValues(\.openLines)
        let scratchFiles = try state.withLock { state throws(DuckDBFault) in
            guard !state.isRevoked else { throw .cancelled }
            if state.variables.count > Self.variableCountMax {
                state.endProcess()
                (state.variables, state.neededVariables) = ([:], [])
            }
            let wanted = Set(copies.map(ObjectIdentifier.init))
            let known = state.copies.compactMap(\.file)
            let isCovered =
                paths.isSubset(of: state.paths) && wanted.isSubset(of: known.map(ObjectIdentifier.init))
                && lines.count <= state.scratchFiles.count
            if !isCovered {
                state.endProcess()
                state.paths = Array(paths) + state.paths.filter { !paths.contains($0) }.prefix(Self.keptPathCountMax)
                let kept = known.filter { !wanted.contains(ObjectIdentifier($0)) }.prefix(Self.keptCopyCountMax)
                state.copies = (copies + kept).map { Copy(file: $0) }
                // A table that has no lines now may have some for the next query.
                while let scratchFolder, state.scratchFiles.count < tables.count {
                    state.scratchFiles.append(try UnnamedFile(in: scratchFolder))
                }
            }
            precondition(lines.count <= state.scratchFiles.count, "a session without a folder takes no lines")
            state.filledScratchCount = lines.count
            return state.scratchFiles
        }
        var linesPaths: [TableName: String] = [:]
        for ((name, bytes), file) in zip(lines, scratchFiles) {
            try file.replace(with: bytes)
            linesPaths[name] = file.path
        }
        return linesPaths
    }

    /// Stands for a constant expression in the statements of the next `run`.
    ///
    /// DuckDB binds the list of a table's columns three times for a query, which takes longer than a small query does.
    /// As a variable, it is bound once for each process.
    func variable(for constant: String) -> String {
        state.withLock { state in
            let number = state.variables[constant] ?? state.variables.count
            state.variables[constant] = number
            state.neededVariables.insert(constant)
            return "getvariable('v\(number)')"
        }
    }

    func eraseLines() {
        state.withLock { state in
            do {
                // `replace` says why the file does not become empty.
                for file in state.scratchFiles.prefix(exchange(&state.filledScratchCount, with: 0)) {
                    try file.replace(with: SharedBytes([UInt8(ascii: "\n")]))
                }
            } catch {
                state.endProcess()
                state.scratchFiles = []
            }
        }
    }

    /// Runs the statements, up to the first that fails, in a transaction that is rolled back.
    ///
    /// - Parameters:
    ///   - streamed: A last SELECT of any number of lines. It runs even after a failure, so it has to depend on the
    ///     statements.
    ///   - restoration: Resets what the statements may have set, since settings are in no transaction.
    /// - Throws: `DuckDBFault`, `Script.Failure`, or what the reader throws.
    func run(
        _ statements: [String], streaming streamed: String? = nil, restoring restoration: [String] = [],
        limits: QueryLimits, into reader: LineReader
    )
        async throws
    {
        let (process, inherited) = try process(for: limits)
        defer { withExtendedLifetime(inherited) {} }
        let unset = state.withLock { state in
            let needed = exchange(&state.neededVariables, with: []).subtracting(state.setVariables)
            return needed.compactMap { constant in state.variables[constant].map { (number: $0, constant: constant) } }
        }
        var statements = unset.map { "SET VARIABLE v\($0.number)=\($0.constant)" } + statements
        var restoration = restoration
        if let timeZone {
            statements.insert("SET TimeZone=\(SQL.literal(timeZone))", at: 0)
            restoration.append("SET TimeZone='UTC'")
        }
        // COPY would overtake what the shell has printed on the same line.
        let lines = [["BEGIN"], statements, streamed.map { [ShellInput.streaming($0)] }, ["ROLLBACK"] + restoration]
        try await send(
            lines.compactMap(\.self).map(ShellInput.line).joined(), to: process, limits: limits, into: reader)
        state.withLock { if $0.process === process { $0.setVariables.formUnion(unset.map(\.constant)) } }
    }

    /// - Parameter input: Lines of `ShellInput`.
    private func send(_ input: String, to process: Session, limits: QueryLimits, into reader: LineReader) async throws {
        var isUsable = false
        defer { if !isUsable { endProcess() } }
        switch try await process.send(input, within: .milliseconds(limits.timeoutMilliseconds), read: reader.add) {
        case .done: isUsable = true
        case .abandoned: break
        case .tooSlow: throw DuckDBFault.timedOut
        case .outOfMemory: throw DuckDBFault.outOfMemory
        case .failed(let error):
            // A folder that has been replaced stays hidden from this process.
            if let failure = error as? Script.Failure, failure.kind != "IO" {
                isUsable = !StatementOutcome.failed(kind: failure.kind, message: failure.message).endsProcess
            }
            throw error
        }
    }

    /// - Returns: Also the files that a new process inherits. Their paths must not pass to others before it has them.
    private func process(for limits: QueryLimits) throws(DuckDBFault) -> (Session, inherited: [UnnamedFile]) {
        try state.withLock { state throws(DuckDBFault) in
            guard !state.isRevoked else { throw .cancelled }
            if let process = state.process, process.memoryBytes == limits.memoryBytes,
                process.threadCount == limits.threadCount
            {
                return (process, [])
            }
            state.endProcess()
            let copies = state.copies.compactMap(\.file)
            state.copies = copies.map { Copy(file: $0) }
            let inherited = copies + state.scratchFiles
            let process = try Session(
                duckDB, readable: state.paths + inherited.map(\.path), memoryBytes: limits.memoryBytes,
                threadCount: limits.threadCount)
            state.process = process
            state.startCount += 1
            return (process, inherited)
        }
    }

    /// The table's files that have names, or their folder. The sandbox cannot grant a folder that does not exist yet.
    private static func paths(of table: LocalTable) -> Set<String> {
        let named = Set(table.files).subtracting(table.copies.map(\.path))
        guard let folder = table.folder else { return named }
        return Set(named.map { $0.hasPrefix(folder) ? folder : $0 })
    }
}
