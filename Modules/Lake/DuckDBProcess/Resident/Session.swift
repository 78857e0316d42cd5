// SPDX-License-Identifier: Apache-2.0

import CSandbox
import Synchronization

/// A confined DuckDB that keeps its tables between statements, and outlives those that fail. It ends with this object.
///
/// Calls must not overlap, and none may follow a fault or an outcome that `endsProcess`.
final class Session: Sendable {
    /// A statement may wait this many times its CPU time for a busy machine.
    private static let patienceFactor = 12

    let memoryBytes: Int
    let threadCount: Int
    private let child: Child
    /// The settings, until the first call has sent them.
    private let preamble: Mutex<String?>
    /// After the last call.
    private let measured = Mutex((processID: Int32(0), cpuTime: Duration.zero, residentByteCount: 0))

    /// - Parameter readable: Files, and folders with a slash at their end.
    init(_ duckDB: DuckDB, readable: [String], memoryBytes: Int, threadCount: Int = 1) throws(DuckDBFault) {
        let settings = try ShellInput.settings(readable: readable, memoryBytes: memoryBytes, threadCount: threadCount)
        // Until the settings are locked, a failure still ends the process.
        preamble = Mutex(settings + ".bail off\n")
        child = try Child(duckDB, readable: readable, memoryBytes: memoryBytes, isQuery: true)
        (self.memoryBytes, self.threadCount) = (memoryBytes, threadCount)
    }

    /// Of the process, since its start.
    var cpuTime: Duration { measured.withLock { $0.cpuTime } }
    /// The memory of the process after the last call.
    var residentByteCount: Int { measured.withLock { $0.residentByteCount } }
    /// False if a process that has run statements has been killed since, as the kernel does when memory runs out.
    var isAlive: Bool { !child.isInterrupted && myelin_sandbox_resident_bytes(measured.withLock { $0.processID }) > 0 }

    /// Makes the running call and all later ones fail as cancelled.
    func interrupt() { child.interrupt() }

    /// Runs the statements up to the first that fails. They may print only lines of JSON.
    ///
    /// - Parameters:
    ///   - cpuTimeMax: The limit is on CPU time, so that a busy machine does not make a statement `tooSlow`.
    ///   - inputByteCount: Of the lines that the statements read. Output of up to twice that size needs no copy.
    func run(_ statements: [String], cpuTimeMax: Duration, inputByteCount: Int = 0, outputBytesMax: Int = 0)
        async throws(DuckDBFault) -> StatementOutcome
    {
        let input = try ShellInput.line(statements)
        // Nil once it is too long. Reading to the end costs less than loading the tables into another process.
        let output = Mutex<[UInt8]?>([])
        output.withLock { $0?.reserveCapacity(min(2 * inputByteCount, outputBytesMax)) }
        let ending: Exchange.Ending
        do {
            let timeout = max(cpuTimeMax * Self.patienceFactor, .seconds(60))
            ending = try await send(input, within: timeout, cpuTimeMax: cpuTimeMax) { part in
                output.withLock { output in
                    if (output?.count ?? 0) + part.count > outputBytesMax { output = nil }
                    output? += part
                }
                return true
            }
        } catch {
            throw error as? DuckDBFault ?? .failed("it ended unexpectedly")
        }
        return switch ending {
        case .done, .abandoned: output.withLock { $0.take() }.map(StatementOutcome.printed) ?? .tooMuchOutput
        case .failed(let failure as Script.Failure): .failed(kind: failure.kind, message: failure.message)
        case .failed, .outOfMemory: .outOfMemory
        case .tooSlow: .tooSlow
        }
    }

    /// - Parameter input: Lines of `ShellInput`. A failure skips only the rest of its line.
    /// - SeeAlso: `Exchange.run`
    func send(
        _ input: String, within timeout: Duration, cpuTimeMax: Duration? = nil,
        read: @escaping @Sendable (ArraySlice<UInt8>) throws -> Bool
    ) async throws -> Exchange.Ending {
        let exchange = Exchange(
            input: (preamble.withLock { $0.take() } ?? "") + input, keepsProcess: true, timeout: timeout,
            cpuTimeMax: cpuTimeMax.map { cpuTime + $0 }, residentBytesMax: memoryBytes)
        return try await exchange.run(in: child, finish: measure, read: read)
    }

    @Sendable private func measure(_ process: Child.Process) {
        measured.withLock {
            $0 = (process.id, process.cpuTime ?? $0.cpuTime, Int(myelin_sandbox_resident_bytes(process.id)))
        }
    }
}
