// SPDX-License-Identifier: Apache-2.0
import CSandbox
import Dispatch
import Glibc
import Synchronization

/// A confined DuckDB that starts at once, and then waits for work. It is killed when this object goes.
///
/// The process lives no longer than the thread that starts it, and that thread blocks. So it has one of its own.
final class Child: Sendable {
    /// Only the child's thread uses this.
    struct Process {
        fileprivate(set) var id: Int32
        /// Its input, output and errors; -1 once closed.
        var streams: [pollfd]
        private(set) var status: Int32 = 0

        mutating func close(_ stream: Int) {
            if streams[stream].fd >= 0 { Glibc.close(streams[stream].fd) }
            streams[stream].fd = -1
        }

        /// Sends as much of `input` as the process takes now, and removes that from it.
        ///
        /// - Returns: False if the process reads no more.
        func send(_ input: inout ArraySlice<UInt8>) -> Bool {
            let count = unsafe input.withUnsafeBytes { unsafe write(streams[0].fd, $0.baseAddress, $0.count) }
            guard count >= 0 else { return errno == EAGAIN }
            input = input.dropFirst(count)
            return true
        }

        /// Reads from a stream that is ready, and closes it at its end.
        mutating func receive(from stream: Int, into buffer: inout [UInt8]) -> ArraySlice<UInt8> {
            let count = unsafe read(streams[stream].fd, &buffer, buffer.count)
            if count < 0 ? errno != EINTR : count == 0 { close(stream) }
            return buffer[..<max(0, count)]
        }

        /// Of all its threads since its start; nil once it has ended.
        var cpuTime: Duration? {
            var clock = clockid_t()
            var time = timespec()
            guard id > 0, unsafe clock_getcpuclockid(id, &clock) == 0, unsafe clock_gettime(clock, &time) == 0 else {
                return nil
            }
            return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
        }

        mutating func end() {
            guard id > 0 else { return }
            kill(id, SIGKILL)
            while unsafe waitpid(id, &status, 0) < 0, errno == EINTR {}
            id = 0
            for stream in streams.indices { close(stream) }
        }
    }

    private final class Order: Sendable {
        let start: @Sendable () -> Process
        let work = Mutex<(@Sendable (inout Process) -> Void)?>(nil)
        let arrival = DispatchSemaphore(value: 0)

        init(_ start: @escaping @Sendable () -> Process) { self.start = start }

        func carryOut() {
            var process = start()
            arrival.wait()
            while maybeWork(on: &process) { arrival.wait() }
            process.end()
        }

        private func maybeWork(on process: inout Process) -> Bool {
            guard let next = work.withLock({ $0.take() }) else { return false }
            next(&process)
            return true
        }
    }

    private let order: Order
    private let wasInterrupted = Atomic(false)

    /// - Parameters:
    ///   - readable: Files and folders.
    ///   - writable: One of those files.
    init(_ duckDB: DuckDB, readable: [String], writable: String? = nil, memoryBytes: Int, isQuery: Bool)
        throws(DuckDBFault)
    {
        order = Order {
            let list = { (items: [String]) in items.map { $0 + "\0" }.joined() }
            // DuckDB reserves a stack and an arena for each processor of the machine before it reads a setting.
            let mappedBytesMax =
                2 * min(memoryBytes, Int.max / 4) + (512 + 32 * sysconf(Int32(_SC_NPROCESSORS_CONF))) << 20
            var streams: [Int32] = [-1, -1, -1]
            let id = unsafe myelin_sandbox_start(
                list([duckDB.path, "-no-init", "-batch", "-bail", "-list", "-noheader", "-f"]), list(readable),
                writable ?? "",
                UInt64(mappedBytesMax), isQuery ? 10 : 0, SQLSandbox.layerBits(isRequired: duckDB.requiresSandbox),
                &streams)
            let events = [POLLOUT, POLLIN, POLLIN]
            return Process(id: id, streams: zip(streams, events).map { pollfd(fd: $0, events: Int16($1), revents: 0) })
        }
        let passed = unsafe Unmanaged.passRetained(order)
        var thread = pthread_t()
        let status = unsafe pthread_create(
            &thread, nil,
            { passed in
                if let passed = unsafe passed {
                    unsafe Unmanaged<Order>.fromOpaque(passed).takeRetainedValue().carryOut()
                }
                return nil
            }, passed.toOpaque())
        guard status == 0 else {
            unsafe passed.release()
            throw .couldNotStart(errorText(status))
        }
        pthread_detach(thread)
    }

    deinit { order.arrival.signal() }

    /// Whether the present work and all later work have to end the process.
    var isInterrupted: Bool { wasInterrupted.load(ordering: .relaxed) }

    func interrupt() { wasInterrupted.store(true, ordering: .relaxed) }

    /// Runs `work` on the child's thread. Calls must not overlap.
    func perform<Value: Sendable>(_ work: @escaping @Sendable (inout Process) throws -> Value) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            order.work.withLock { slot in
                precondition(slot == nil, "a child does one piece of work at a time")
                slot = { process in
                    guard process.id > 0 else {
                        return continuation.resume(throwing: DuckDBFault.couldNotStart(errorText(-process.id)))
                    }
                    continuation.resume(with: Result { try work(&process) })
                }
            }
            order.arrival.signal()
        }
    }
}

func errorText(_ number: Int32) -> String { unsafe String(cString: strerror(number)) }
