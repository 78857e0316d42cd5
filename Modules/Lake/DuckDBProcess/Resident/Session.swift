// SPDX-License-Identifier: Apache-2.0

import CSandbox
import Glibc
import Synchronization

/// A confined DuckDB that keeps its tables between statements, and outlives those that fail. It ends with this object.
///
/// Calls must not overlap, and none may follow a fault or an outcome that `endsProcess`.
final class Session: Sendable {
    /// The shell prints this after each call's statements. No line of JSON ends like it.
    private static let endMark = Array(".\n".utf8)
    private static let errorByteCountMax = 1 << 16
    /// A statement may wait this many times its CPU time for a busy machine.
    private static let patienceFactor = 12
    /// About as long as the shell takes to fill its pipe.
    private static let fillingMicroseconds: UInt32 = 100

    private let child: Child
    private let memoryBytes: Int
    /// The settings, until the first call has sent them.
    private let preamble: Mutex<String?>
    private let usedTime = Mutex(Duration.zero)
    private let keptByteCount = Atomic(0)

    init(_ duckDB: DuckDB, readable: [String], memoryBytes: Int) throws(DuckDBFault) {
        let settings = Script(statements: [], readable: readable, memoryBytes: memoryBytes, timeoutMilliseconds: 0)
        // Until the settings are locked, a failure still ends the process.
        preamble = Mutex(try settings.input() + ".bail off\n")
        child = try Child(duckDB, readable: readable, memoryBytes: memoryBytes, isQuery: true)
        self.memoryBytes = memoryBytes
    }

    /// Of the process, since its start.
    var cpuTime: Duration { usedTime.withLock { $0 } }
    /// The memory of the process after the last call.
    var residentByteCount: Int { keptByteCount.load(ordering: .relaxed) }

    /// Runs the statements up to the first that fails. They may print only lines of JSON.
    ///
    /// - Parameter cpuTimeMax: The limit is on CPU time, so that a busy machine does not make a statement `tooSlow`.
    func run(_ statements: [String], cpuTimeMax: Duration, outputBytesMax: Int = 0)
        async throws(DuckDBFault) -> StatementOutcome
    {
        let line = statements.joined(separator: ";")
        guard !SQL.hasControlCharacter(line) else { throw .failed("a name or path has a control character") }
        let input = Array("\(preamble.withLock { $0.take() } ?? "")\(line);\n.print .\n".utf8)
        let isCancelled = Atomic(false)
        do {
            return try await withTaskCancellationHandler {
                try await child.perform(keepsProcess: true) { process in
                    try self.follow(&process, input[...], cpuTimeMax, outputBytesMax) {
                        isCancelled.load(ordering: .relaxed)
                    }
                }
            } onCancel: {
                isCancelled.store(true, ordering: .relaxed)
            }
        } catch {
            throw error as? DuckDBFault ?? .failed("it ended unexpectedly")
        }
    }

    private func follow(
        _ process: inout Child.Process, _ input: ArraySlice<UInt8>, _ cpuTimeMax: Duration, _ outputBytesMax: Int,
        isCancelled: () -> Bool
    ) throws -> StatementOutcome {
        let deadline = ContinuousClock.now + max(cpuTimeMax * Self.patienceFactor, .seconds(60))
        let cpuDeadline = cpuTime + cpuTimeMax
        var input = input
        var output: [UInt8] = []
        output.reserveCapacity(outputBytesMax)
        var errors: [UInt8] = []
        var isOverflowing = false
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        var nextCheck = ContinuousClock.now
        defer {
            noteTime(of: process)
            keptByteCount.store(Int(myelin_sandbox_resident_bytes(process.id)), ordering: .relaxed)
        }
        while process.streams[1].fd >= 0 || process.streams[2].fd >= 0 {
            if case let now = ContinuousClock.now, now >= nextCheck {
                nextCheck = now + .milliseconds(10)
                noteTime(of: process)
                if isCancelled() { throw DuckDBFault.cancelled }
                if cpuTime > cpuDeadline { return .tooSlow }
                if myelin_sandbox_resident_bytes(process.id) > memoryBytes { return .outOfMemory }
                if now >= deadline { throw DuckDBFault.timedOut }
            }
            // The shell writes an error before the mark, so after the mark one look without waiting finds all of it.
            let hasMark = output.suffix(Self.endMark.count) == Self.endMark[...]
            process.streams[0].events = input.isEmpty ? 0 : Int16(POLLOUT)
            let readyCount = unsafe poll(&process.streams, 3, hasMark ? 0 : 20)
            if readyCount == 0, hasMark {
                guard errors.isEmpty else { return Self.outcome(ofErrors: errors) }
                output.removeLast(Self.endMark.count)
                return isOverflowing ? .tooMuchOutput : .printed(output)
            }
            guard readyCount > 0 else { continue }
            if process.streams[0].revents != 0, !process.send(&input) { process.close(0) }
            if process.streams[1].revents != 0 {
                let received = process.receive(from: 1, into: &buffer)
                output += received
                // The shell writes 4 KiB at a time. Letting the pipe fill spares two context switches for each write.
                if output.count > buffer.count, received.count < buffer.count { usleep(Self.fillingMicroseconds) }
            }
            if process.streams[2].revents != 0 {
                errors += process.receive(from: 2, into: &buffer).prefix(Self.errorByteCountMax - errors.count)
            }
            // Reading to the end costs less than loading the tables into another process.
            if output.count - Self.endMark.count > outputBytesMax {
                isOverflowing = true
                output.removeFirst(output.count - Self.endMark.count)
            }
        }
        process.end()
        throw Script.failure(status: process.status, errors: errors)
    }

    private func noteTime(of process: Child.Process) {
        if let time = process.cpuTime { usedTime.withLock { $0 = time } }
    }

    private static func outcome(ofErrors errors: [UInt8]) -> StatementOutcome {
        // With this status, a shell that stops at errors would have ended.
        guard let failure = Script.failure(status: 1 << 8, errors: errors) as? Script.Failure else {
            return .outOfMemory
        }
        return .failed(kind: failure.kind, message: failure.message)
    }
}
