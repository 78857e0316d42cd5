// SPDX-License-Identifier: Apache-2.0
import CSandbox
import Glibc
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

    var statements: [String]
    var readable: [String] = []
    /// The one of those files that the run may write.
    var writable: String?
    var memoryBytes: Int
    var timeoutMilliseconds: Int
    /// A person's query runs at a low priority, and is killed at `memoryBytes`.
    var isQuery = false
    /// The run ends early, as if its reader had had enough, when it has printed more.
    var outputBytesMax = Int.max

    /// Runs the statements, and passes each line that they print to `read` until that returns false.
    ///
    /// - Throws: `DuckDBFault`, `Failure`, or what `read` throws.
    func run(by duckDB: DuckDB, read: @escaping @Sendable ([UInt8]) throws -> Bool) async throws {
        try await run(by: duckDB, into: LineReader(byteCountMax: outputBytesMax, read: read))
    }

    /// The lines that the statements print, as JSON.
    func values(by duckDB: DuckDB) async throws -> [JSONValue] {
        try await LineReader.values(byteCountMax: outputBytesMax) { try await run(by: duckDB, into: $0) }
    }

    private func run(by duckDB: DuckDB, into reader: LineReader) async throws {
        let settings = try ShellInput.settings(
            readable: readable, writesFile: writable != nil, memoryBytes: memoryBytes, threadCount: 1)
        let exchange = Exchange(
            input: settings + (try ShellInput.lines(statements)), keepsProcess: false,
            timeout: .milliseconds(timeoutMilliseconds), residentBytesMax: isQuery ? memoryBytes : nil)
        let child = try Child(
            duckDB, readable: readable, writable: writable, memoryBytes: memoryBytes, isQuery: isQuery)
        if case .outOfMemory = try await exchange.run(in: child, read: reader.add) { throw DuckDBFault.outOfMemory }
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
