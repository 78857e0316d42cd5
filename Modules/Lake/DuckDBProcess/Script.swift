// SPDX-License-Identifier: Apache-2.0
import CSandbox
import Glibc
import Synchronization
import Text

/// Statements for one run of DuckDB's shell, and all that the run may use.
struct Script: Sendable {
    /// What DuckDB said when a statement failed. The message may quote rows.
    struct Failure: Error {
        let kind: String
        let message: String
        var location: QuerySource.Location?

        /// For the author of a query. DuckDB indents with tabs, which a terminal would get as escapes.
        var text: String { "\(kind) Error: \(String(message.prefix(1_000)).replacing("\n\t", with: "\n  "))" }
    }

    /// Unlike `/dev/stdout`, this cannot be removed, as DuckDB removes the target of a COPY that fails.
    private static let standardOutput = "/proc/self/fd/1"

    var statements: [String]
    /// A last SELECT, which may have any number of rows. The shell keeps in memory all that it prints for one of
    /// `statements`, so DuckDB writes these lines with COPY. The run then has one thread, since DuckDB would keep the
    /// rows of further threads in memory until it is their turn.
    var streamed: String?
    var readable: [String] = []
    /// The one of those files that the run may write.
    var writable: String?
    var memoryBytes: Int
    var threadCount = 1
    var timeoutMilliseconds: Int
    /// A person's query runs at a low priority, and is killed at `memoryBytes`, since DuckDB counts only its buffers.
    var isQuery = false
    /// The run ends early, as if its reader had had enough, when it has printed more.
    var outputBytesMax = Int.max
    /// Whether it begins with the statements of a `QueryPlan`, whose line has a limit of its own.
    var printsPlan = false
    /// Ends the run like `outputBytesMax`, and bounds its reader's memory where that one does not.
    var lineBytesMax = Int.max
    /// After this many lines, the reader gets all that have arrived in one call, with the line breaks between them.
    var singleLineCount = Int.max

    /// Runs the statements, and passes each line that they print to `read` until that returns false.
    ///
    /// - Parameter started: A child that has the rights of this script, and has done no work.
    /// - Returns: Whether all lines were read.
    /// - Throws: `DuckDBFault`, `Failure`, or what `read` throws.
    @discardableResult
    func run(by duckDB: DuckDB, in started: Child? = nil, read: @escaping @Sendable ([UInt8]) throws -> Bool)
        async throws -> Bool
    {
        let input = Array(try input().utf8)
        let child =
            try started
            ?? Child(
                duckDB, readable: readable, writable: writable, memoryBytes: memoryBytes,
                isQuery: isQuery)
        let isCancelled = Atomic(false)
        return try await withTaskCancellationHandler {
            try await child.perform { try follow(&$0, input, { isCancelled.load(ordering: .relaxed) }, read) }
        } onCancel: {
            isCancelled.store(true, ordering: .relaxed)
        }
    }

    /// The lines that the statements print, as JSON.
    func values(by duckDB: DuckDB) async throws -> [JSONValue] {
        let values = Mutex<[JSONValue]>([])
        let isWhole = try await run(by: duckDB) { line in
            let value = try JSONValue(parsing: line, depthMax: 200)
            values.withLock { $0.append(value) }
            return true
        }
        guard isWhole else { throw DuckDBFault.outOfMemory }
        return values.withLock { $0 }
    }

    func input() throws(DuckDBFault) -> String {
        let paths = (readable + (streamed == nil ? [] : [Self.standardOutput])).map(SQL.literal).joined(separator: ",")
        let target = "'\(Self.standardOutput)' (FORMAT csv,HEADER false,QUOTE '',ESCAPE '',USE_TMP_FILE false)"
        let statements = statements + (streamed.map { ["COPY (\($0)) TO \(target)"] } ?? [])
        // A run that writes a file streams the left side of each join, whatever DuckDB estimates.
        let optimizers = writable == nil ? "" : "join_order,build_side_probe_side,common_subplan"
        let threadCount = streamed == nil ? threadCount : 1
        let settings = [
            "disabled_optimizers='\(optimizers)'",
            "errors_as_json=true", "autoinstall_known_extensions=false", "autoload_known_extensions=false",
            "allow_persistent_secrets=false", "enable_logging=false", "temp_directory=''", "TimeZone='UTC'",
            "enable_external_file_cache=false", "threads=\(threadCount)", "memory_limit='\(memoryBytes / 5 * 4)B'",
            "preserve_insertion_order=\(writable == nil)", "allowed_paths=[\(paths)]", "enable_external_access=false",
            "allowed_configs=[\(printsPlan ? "'disabled_optimizers'" : "")]",
        ].map { "SET " + $0 }
        // The shell takes a line that begins with a dot as a command, so no name or path may start a line of its own.
        let lines = { (statements: [String]) in statements.map { $0 + ";\n" }.joined() }
        guard !(settings + statements).contains(where: SQL.hasControlCharacter) else {
            throw .failed("a name or path has a control character")
        }
        // This locks the settings, and switches off the shell's own commands for files and programs.
        return lines(settings) + ".safe_mode\n" + lines(statements)
    }

    private func follow(
        _ process: inout Child.Process, _ input: [UInt8], _ isCancelled: () -> Bool, _ read: ([UInt8]) throws -> Bool
    ) throws -> Bool {
        let deadline = ContinuousClock.now + .milliseconds(timeoutMilliseconds)
        var (input, line, errors) = (input[...], [UInt8](), [UInt8]())
        var isInPlan = printsPlan
        var callCount = 0
        var room = isInPlan ? QueryPlan.byteCountMax : outputBytesMax
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while process.streams.contains(where: { $0.fd >= 0 }) {
            if isCancelled() { throw DuckDBFault.cancelled }
            if ContinuousClock.now >= deadline { throw DuckDBFault.timedOut }
            if isQuery, myelin_sandbox_resident_bytes(process.id) > memoryBytes { throw DuckDBFault.outOfMemory }
            guard unsafe poll(&process.streams, 3, 20) > 0 else { continue }
            if process.streams[0].revents != 0, !process.send(&input) || input.isEmpty { process.close(0) }
            for index in 1...2 where process.streams[index].revents != 0 {
                var rest = process.receive(from: index, into: &buffer)
                if index == 2 {
                    errors += rest.prefix(buffer.count - errors.count)
                    continue
                }
                while let end = callCount < singleLineCount ? rest.indexOfNewline : rest.newlines.last {
                    callCount += 1
                    room -= line.count + end + 1 - rest.startIndex
                    guard room >= 0, try read(line + rest[..<end]) else { return false }
                    if exchange(&isInPlan, with: false) { room = outputBytesMax }
                    (line, rest) = ([], rest[(end + 1)...])
                }
                line += rest
                guard line.count <= min(room, lineBytesMax) else { return false }
            }
        }
        process.end()
        guard process.status == 0 else { throw Self.failure(status: process.status, errors: errors) }
        return true
    }

    static func failure(status: Int32, errors: [UInt8]) -> any Error {
        let lines = errors.split(separator: 10)
        let said = lines.lazy.compactMap { try? JSONValue(parsing: $0.drop { $0 != UInt8(ascii: "{") }) }.first
        if let kind = said?["exception_type"]?.stringValue, let message = said?["exception_message"]?.stringValue {
            let isMemory = kind == "Out of Memory" || message.hasSuffix("bad_alloc")
            let failure = Failure(kind: kind, message: message, location: QuerySource.Location(said))
            return isMemory ? DuckDBFault.outOfMemory : failure
        }
        return switch status {
        // Only the kernel kills it, when memory runs out.
        case SIGKILL: DuckDBFault.outOfMemory
        case MYELIN_SANDBOX_UNCONFINED << 8: DuckDBFault.couldNotStart("its sandbox could not be set up")
        case 127 << 8: DuckDBFault.couldNotStart("its location must name its own executable, not a script")
        // 128 marks a core dump.
        case SIGILL, SIGILL | 128:
            DuckDBFault.failed("it ended at an illegal instruction; on x86-64 it needs a CPU with AVX2")
        case ..<256: DuckDBFault.failed("it ended by signal \(status & 127)")
        default: Failure(kind: "Unknown", message: String(decoding: errors.prefix(500), as: UTF8.self))
        }
    }
}

extension ArraySlice<UInt8> {
    /// By the C library, because this module is not optimized.
    var indexOfNewline: Int? {
        unsafe withUnsafeBytes { bytes in
            guard let first = bytes.baseAddress, let found = unsafe memchr(first, 10, bytes.count) else { return nil }
            return unsafe startIndex + first.distance(to: UnsafeRawPointer(found))
        }
    }

    /// How many line breaks it has, and the index of the last one.
    var newlines: (count: Int, last: Int?) {
        unsafe withUnsafeBytes { bytes in
            guard let first = bytes.baseAddress else { return (0, nil) }
            let end = bytes.count
            var (count, next) = (0, 0)
            while let found = unsafe memchr(first + next, 10, end - next) {
                count += 1
                next = unsafe UnsafeRawPointer(found) - first + 1
            }
            return (count, count == 0 ? nil : startIndex + next - 1)
        }
    }
}
