// SPDX-License-Identifier: Apache-2.0

import Dispatch
import Foundation
import Logging
import Telemetry
package import Transport

/// A running server that a process can stop.
package protocol Server: Sendable {
    /// Stops in an order that lets work in progress finish.
    func stop() async

    /// What a server that runs beside a broker adds to the broker's `/metrics`.
    func metricsText() async -> String
}

extension Server {
    package func metricsText() async -> String { "" }
}

/// What a starting server tells its process.
package struct ServerReports: Sendable {
    /// Call this if clients are served before the start has ended.
    package let serving: @Sendable () -> Void
    /// Call this after the start, if the server cannot continue.
    package let failed: @Sendable (any Error) -> Void
}

/// The life of a server process: it starts, is ready, is asked to stop, stops in order.
package struct ServerProcess {
    /// How long a stop waits for a cancelled start that has served clients.
    private static let cancelledStartDuration = Duration.seconds(20)

    private let log: ProcessLog
    private let group: ShardLoopGroup

    /// - Parameters:
    ///   - threadCount: The number of shard loops that the server gets.
    ///   - credentials: The credentials for its outgoing RPC connections.
    package init(log: ProcessLog, threadCount: Int, credentials: RPCCredentials) {
        FreedMemory.keep()
        DescriptorLimit.raise()
        Self.growDescriptorTable()
        // Other users of the machine must not be able to read the server's files.
        umask(0o077)
        self.log = log
        group = ShardLoopGroup(count: threadCount, credentials: credentials)
    }

    /// The kernel doubles the table when it is full, and stops the thread that opens a file for about 10 ms to do so.
    private static func growDescriptorTable() {
        let last = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, Int32(min(DescriptorLimit.current, 32_768) - 1))
        if last >= 0 { close(last) }
    }

    private enum Event<Running: Server> {
        case serving
        case started(Running)
        case failed(any Error)
        case asked(_ signal: String)
    }

    /// Serves until SIGTERM or SIGINT, or until the server cannot continue.
    ///
    /// A signal that arrives while `start` is still waiting, for controllers say, ends the process at once. If clients
    /// have been served by then, it cancels `start`, so that the server stops in order.
    /// - Parameter start: Returns when every listener answers. If it throws, it has stopped what it had started.
    package func run<Running: Server>(
        _ start: @escaping @Sendable (ShardLoopGroup, ServerReports) async throws -> Running
    ) async throws {
        let (events, happened) = AsyncStream.makeStream(of: Event<Running>.self)
        let signals = Self.onStopSignal { happened.yield(.asked($0)) }
        let reports = ServerReports(serving: { happened.yield(.serving) }, failed: { happened.yield(.failed($0)) })
        let starting = Task { [group] in
            do { happened.yield(.started(try await start(group, reports))) } catch { reports.failed(error) }
        }
        let looking = Task { await FreedMemory.returnRegularly() }
        let reporting = Task { [logger = log.logger] in await Self.logRefusedConnections(to: logger) }
        defer {
            looking.cancel()
            reporting.cancel()
            starting.cancel()
            withExtendedLifetime(signals) {}
        }
        var (running, isServing, stopSignal): (Running?, Bool, String?) = (nil, false, nil)
        for await event in events {
            switch event {
            case .serving: isServing = true
            case .started(let server):
                if let stopSignal { return await stop(server, after: stopSignal) }
                running = server
                ServiceManager.tellReady()
            case .failed(let error):
                if let running { await running.stop() }
                await group.shutDown()
                guard stopSignal != nil else { throw error }
                return log.logger.info("stopped")
            case .asked(let signal):
                if let running { return await stop(running, after: signal) }
                log.logger.info("\(signal): stopping before the start was through")
                guard isServing else { return }
                stopSignal = signal
                starting.cancel()
                Task {
                    try await Task.sleep(for: Self.cancelledStartDuration)
                    happened.finish()
                }
            }
        }
    }

    /// Writes at most one line in five seconds, until the task is cancelled.
    private static func logRefusedConnections(to logger: Logger) async {
        var loggedCount = 0
        while (try? await Task.sleep(for: .seconds(5))) != nil {
            let count = DescriptorReserve.refusedCount - loggedCount
            guard count > 0 else { continue }
            loggedCount += count
            logger.warning(
                "connections were refused near the limit of open files",
                metadata: ["count": "\(count)", "limit": "\(DescriptorLimit.current)"])
        }
    }

    private func stop(_ server: some Server, after signal: String) async {
        log.logger.info("\(signal): stopping")
        ServiceManager.tellStopping()
        await server.stop()
        await group.shutDown()
        log.logger.info("stopped")
    }

    /// Calls `body` with the name of each signal that asks to stop, as long as the result is kept.
    private static func onStopSignal(_ body: @escaping @Sendable (String) -> Void) -> [any DispatchSourceSignal] {
        [(SIGTERM, "SIGTERM"), (SIGINT, "SIGINT")].map { number, name in
            signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
            source.setEventHandler { body(name) }
            source.resume()
            return source
        }
    }
}
