// SPDX-License-Identifier: Apache-2.0

package import GRDB
internal import Synchronization

/// An SQLite file on which the reads of requests share one snapshot, until the next write.
///
/// A transaction and the switch to the pool's threads cost more than a short read itself. So one further connection
/// keeps its transaction open, and a request reads on it in its own thread. Each read borrows the connection anew, and
/// each write ends the transaction, so that no request sees an old snapshot or keeps the file's log from being reused.
///
/// Jobs use the pool, and so does a request that finds the connection lent. A long read therefore holds at most one of
/// the threads that serve requests.
package final class SnapshotPool: Sendable {
    /// Set while the task serves a request. Each read calls it, and tells whether it has begun a transaction.
    @TaskLocal package static var noteRead: (@Sendable (_ beginsTransaction: Bool) -> Void)?

    private struct Shared {
        /// The first read of a request opens it.
        var connection: DatabaseQueue?
        var isLent = false
        /// Whether a write has been under way since the connection was lent.
        var isOutdated = false
        var writeCount = 0
        var isClosed = false

        /// Only while the connection is not lent.
        mutating func endSnapshot() {
            do {
                try connection?.inDatabase { if $0.isInsideTransaction { try $0.rollback() } }
            } catch {
                connection = nil
            }
            if isClosed { connection = nil }
        }
    }

    private let shared = Mutex(Shared())
    private let pool: DatabasePool

    /// - Parameter prepare: Writes to the file before anybody reads it.
    package init(_ pool: DatabasePool, prepare: (Database) throws -> Void) throws {
        try pool.write(prepare)
        self.pool = pool
    }

    package func close() throws {
        shared.withLock { shared in
            shared.isClosed = true
            if !shared.isLent { shared.endSnapshot() }
        }
        try pool.close()
    }

    /// Runs `body` on a snapshot that has every write which has returned before this call.
    package func read<Value: Sendable>(_ body: @Sendable (Database) throws -> Value) async throws -> Value {
        guard let noteRead = Self.noteRead, let connection = try lend() else {
            Self.noteRead?(true)
            return try await pool.read(body)
        }
        defer { takeBack() }
        try Task.checkCancellation()
        return try connection.inDatabase { database in
            noteRead(!database.isInsideTransaction)
            if !database.isInsideTransaction { try database.beginTransaction(.deferred) }
            return try body(database)
        }
    }

    package func write<Value: Sendable>(_ body: @Sendable (Database) throws -> Value) async throws -> Value {
        shared.withLock { shared in
            (shared.writeCount, shared.isOutdated) = (shared.writeCount + 1, true)
            if !shared.isLent { shared.endSnapshot() }
        }
        defer { shared.withLock { $0.writeCount -= 1 } }
        return try await pool.write(body)
    }

    private func lend() throws -> DatabaseQueue? {
        try shared.withLock { shared in
            guard !shared.isLent, !shared.isClosed else { return nil }
            if shared.connection == nil {
                var configuration = pool.configuration
                (configuration.readonly, configuration.allowsUnsafeTransactions) = (true, true)
                shared.connection = try DatabaseQueue(path: pool.path, configuration: configuration)
            }
            (shared.isLent, shared.isOutdated) = (true, shared.writeCount > 0)
            return shared.connection
        }
    }

    private func takeBack() {
        shared.withLock { shared in
            shared.isLent = false
            if shared.isOutdated || shared.isClosed { shared.endSnapshot() }
        }
    }
}
