// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol
internal import Synchronization

/// The connections of one listener, with their bounds and the work that a CancelRequest can stop.
final class ConnectionTable: Sendable {
    private struct Entry {
        let socket: ClientSocket
        let secret: Int32
        /// Nil before the login.
        var account: String?
        var task: Task<Void, Never>?
        var work: Task<Void, any Error>?
    }

    private struct State {
        var entries: [Int32: Entry] = [:]
        var isClosed = false
    }

    private let limits: PostgresLimits
    private let state = Mutex(State())

    init(limits: PostgresLimits) { self.limits = limits }

    /// Those that have logged in.
    var count: Int { state.withLock { $0.entries.values.count { $0.account != nil } } }

    /// Runs `serve` in a task of its own, and closes the socket afterwards.
    func open(_ socket: ClientSocket, serve: @escaping @Sendable (BackendKey) async -> Void) {
        let key: BackendKey? = state.withLock { state in
            guard !state.isClosed else { return nil }
            var id: Int32
            repeat { id = .random(in: 1 ... .max) } while state.entries[id] != nil
            let key = BackendKey(id: id, secret: .random(in: .min ... .max))
            let task = Task {
                await serve(key)
                socket.close()
                self.state.withLock { $0.entries[key.id] = nil }
            }
            state.entries[id] = Entry(socket: socket, secret: key.secret, task: task)
            return key
        }
        guard let key else { return socket.close() }
        socket.whenClosed { self.cancelWork(of: key) }
    }

    /// - Throws: If there are too many connections that have not logged in.
    func admitLogin(from host: String) throws(PostgresError) {
        let hosts = state.withLock { $0.entries.values.filter { $0.account == nil }.map(\.socket.host) }
        if hosts.count > limits.loginCountMax || hosts.count(where: { $0 == host }) > limits.addressLoginCountMax {
            throw .fatal(.tooManyConnections, "too many clients are logging in at this moment: try again")
        }
    }

    func admit(_ key: BackendKey, as account: String) throws(PostgresError) {
        try state.withLock { state throws(PostgresError) in
            let accounts = state.entries.values.compactMap(\.account)
            let hint = "Close some connections, or make the connection pool smaller."
            guard accounts.count(where: { $0 == account }) < limits.accountConnectionCountMax else {
                let message = "\(account) has \(limits.accountConnectionCountMax) connections to this portal already"
                throw .fatal(.tooManyConnections, message, hint: hint)
            }
            guard accounts.count < limits.connectionCountMax else {
                throw .fatal(
                    .tooManyConnections, "the portal has \(accounts.count) SQL connections already", hint: hint)
            }
            state.entries[key.id]?.account = account
        }
    }

    /// Runs `body` in a task that `cancelWork` and the end of the connection cancel.
    func work(for key: BackendKey, _ body: @escaping @Sendable () async throws -> Void) async throws {
        let work = try state.withLock { state in
            guard state.entries[key.id]?.socket.isClosed == false else { throw ClientSocket.Fault.closed }
            let work = Task { try await body() }
            state.entries[key.id]?.work = work
            return work
        }
        defer { state.withLock { $0.entries[key.id]?.work = nil } }
        do {
            try await work.value
        } catch let error where work.isCancelled && !(error is ClientSocket.Fault) {
            if let error = error as? PostgresError, error.isFatal { throw error }
            throw PostgresError(.queryCanceled, "the statement was cancelled at the client's request")
        }
    }

    /// Does nothing for a wrong key.
    func cancelWork(of key: BackendKey) {
        state.withLock { $0.entries[key.id].flatMap { $0.secret == key.secret ? $0.work : nil } }?.cancel()
    }

    /// Returns when all connections have ended.
    func close() async {
        let entries = state.withLock { state in
            state.isClosed = true
            return Array(state.entries.values)
        }
        for entry in entries {
            entry.socket.close()
            entry.task?.cancel()
        }
        for entry in entries { await entry.task?.value }
    }
}
