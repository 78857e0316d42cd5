// SPDX-License-Identifier: Apache-2.0
import CSandbox
import Glibc
import Synchronization

/// Sends statements to DuckDB's shell, and passes on what it prints until it has run them or has reached a limit.
struct Exchange: Sendable {
    enum Ending: Sendable {
        case done
        /// The process waits for further statements. The error is a `Script.Failure` or `DuckDBFault.outOfMemory`.
        case failed(any Error)
        /// With these, the process has ended.
        case abandoned, tooSlow, outOfMemory
    }

    /// A shell that stays prints this after the statements. No line of JSON ends like it.
    private static let endMark = Array(".\n".utf8)
    private static let bufferByteCount = 1 << 16
    /// About as long as the shell takes to fill its pipe.
    private static let fillingMicroseconds: UInt32 = 100

    /// Whole lines.
    var input: String
    /// Whether the process stays for another exchange.
    var keepsProcess: Bool
    var timeout: Duration
    /// Of the process, since its start.
    var cpuTimeMax: Duration?
    /// The process is killed at this size, since DuckDB counts only its buffers.
    var residentBytesMax: Int?

    /// - Parameters:
    ///   - finish: Sees the process last, even if that is to end.
    ///   - read: Gets the output in parts, and returns false to abandon the process.
    /// - Throws: `DuckDBFault`, `Script.Failure`, or what `read` throws. The process has then ended.
    func run(
        in child: Child, finish: @escaping @Sendable (Child.Process) -> Void = { _ in },
        read: @escaping @Sendable (ArraySlice<UInt8>) throws -> Bool
    ) async throws -> Ending {
        try await withTaskCancellationHandler {
            try await child.perform { process in
                var keepsProcess = false
                defer {
                    finish(process)
                    if !keepsProcess { process.end() }
                }
                let ending = try follow(&process, isCancelled: { child.isInterrupted }, read)
                switch ending {
                case .done, .failed: keepsProcess = self.keepsProcess
                case .abandoned, .tooSlow, .outOfMemory: break
                }
                return ending
            }
        } onCancel: {
            child.interrupt()
        }
    }

    private func follow(
        _ process: inout Child.Process, isCancelled: () -> Bool, _ read: (ArraySlice<UInt8>) throws -> Bool
    ) throws -> Ending {
        var nextCheck = ContinuousClock.now
        let deadline = nextCheck + timeout
        var input = Array((keepsProcess ? input + ".print .\n" : input).utf8)[...]
        var buffer = [UInt8](repeating: 0, count: Self.bufferByteCount)
        var errors: [UInt8] = []
        // The end of the output, while it may be the mark or its beginning.
        var held: [UInt8] = []
        var byteCount = 0
        while process.streams[1].fd >= 0 || process.streams[2].fd >= 0 {
            if case let now = ContinuousClock.now, now >= nextCheck {
                nextCheck = now + .milliseconds(10)
                if isCancelled() { throw DuckDBFault.cancelled }
                if let cpuTimeMax, process.cpuTime ?? .zero > cpuTimeMax { return .tooSlow }
                if let residentBytesMax, myelin_sandbox_resident_bytes(process.id) > residentBytesMax {
                    return .outOfMemory
                }
                if now >= deadline { throw DuckDBFault.timedOut }
            }
            // The shell writes an error before the mark, so after the mark one look without waiting finds all of it.
            let hasMark = held == Self.endMark
            process.streams[0].events = input.isEmpty ? 0 : Int16(POLLOUT)
            let readyCount = unsafe poll(&process.streams, 3, hasMark ? 0 : 20)
            if readyCount == 0, hasMark {
                // With this status, a shell that stops at errors would have ended.
                return errors.isEmpty ? .done : .failed(Script.failure(status: 1 << 8, errors: errors))
            }
            guard readyCount > 0 else { continue }
            if process.streams[0].revents != 0, !process.send(&input) || input.isEmpty && !keepsProcess {
                process.close(0)
            }
            if process.streams[1].revents != 0 {
                var part = process.receive(from: 1, into: &buffer)
                let isShort = part.count < Self.bufferByteCount
                byteCount += part.count
                if keepsProcess {
                    if !held.isEmpty { part = (held + part)[...] }
                    held = part.suffix(2) == Self.endMark[...] ? Self.endMark : part.last == 46 ? [46] : []
                    part = part.dropLast(held.count)
                }
                guard try read(part) else { return .abandoned }
                // The shell writes 4 KiB at a time. Letting the pipe fill spares two context switches for each write.
                if byteCount > Self.bufferByteCount, isShort, held.isEmpty { usleep(Self.fillingMicroseconds) }
            }
            if process.streams[2].revents != 0 {
                errors += process.receive(from: 2, into: &buffer).prefix(Self.bufferByteCount - errors.count)
            }
        }
        process.end()
        guard process.status == 0, !keepsProcess else { throw Script.failure(status: process.status, errors: errors) }
        return .done
    }
}
