// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import Primitives

/// The open connections of one loop. Each connection stores its index, so removal takes constant time.
struct ConnectionTable {
    static let noPosition = -1
    private(set) var all: [FrameConnection] = []
    fileprivate var isSwept = false

    fileprivate mutating func add(_ connection: FrameConnection) {
        precondition(connection.position == Self.noPosition, "connection \(connection.id) opened twice")
        connection.position = all.count
        all.append(connection)
    }

    mutating func remove(_ connection: FrameConnection) {
        let position = connection.position
        precondition(position >= 0 && all[position] === connection, "connection \(connection.id) is not at \(position)")
        all.swapAt(position, all.count - 1)
        all[position].position = position
        all.removeLast()
        connection.position = Self.noPosition
    }
}

extension ShardLoop {
    /// The interval between checks for idle and stalled connections, and so the precision of their deadlines.
    static let sweepMilliseconds: Int64 = 250

    func add(_ connection: FrameConnection) {
        connections.add(connection)
        guard !connections.isSwept else { return }
        coarseNow = now
        scheduleSweep()
    }

    /// Looks for connections past a deadline, until the loop has no connection.
    private func scheduleSweep() {
        connections.isSwept = !connections.all.isEmpty
        guard connections.isSwept else { return }
        schedule(afterMilliseconds: Self.sweepMilliseconds) { [self] in
            coarseNow = now
            reviewOverdraft()
            for connection in connections.all { connection.checkDeadlines(at: coarseNow) }
            scheduleSweep()
        }
    }

    /// Cuts every connection, then calls `done`.
    func abortConnections(_ done: @escaping @Sendable () -> Void) {
        for connection in connections.all { connection.abort() }
        // The aborts are already queued on the loop, so this runs after them.
        eventLoop.execute { done() }
    }
}
