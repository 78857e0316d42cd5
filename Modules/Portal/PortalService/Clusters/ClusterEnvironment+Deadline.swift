// SPDX-License-Identifier: Apache-2.0

package import AdminClient
internal import PortalAPI

extension ClusterEnvironment {
    /// A healthy cluster gets `deadline`, and one that is known to be unwell does not hold a page up.
    func ifHealthy(_ deadline: Deadline) -> Deadline { health.state == .healthy ? deadline : .unwellCluster }

    /// Runs `ask`, and cancels it at the deadline. For work that can go on without the cluster's answer.
    @discardableResult
    package func within<Value: Sendable>(
        _ deadline: Deadline, _ ask: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await firstToEnd(ask) {
            try await self.clock.sleep(for: self.clock.duration(of: deadline))
            throw ClusterTrouble.unable(environment: self.name, because: "it does not answer")
        }
    }

    /// Calls the cluster for a page, which must not wait long for one that is down.
    package func ask<Value: Sendable>(
        within deadline: Deadline = .question, _ call: @escaping @Sendable (AdminClient) async throws -> Value
    ) async throws -> Value {
        try requireAnswers()
        return try await within(deadline) { try await call(self.admin) }
    }

    /// Throws at once if no broker answered at the last look, where a call would first wait for its deadline.
    func requireAnswers() throws {
        guard health.answers else {
            throw ClusterTrouble.unable(environment: name, because: "none of its brokers answers")
        }
    }
}

/// The result of `work`, unless `limit` ends first. The other one is cancelled.
///
/// A task group would wait for the cancelled one, and a client that is opening a connection does not stop for that.
package func firstToEnd<Value: Sendable>(
    _ work: @escaping @Sendable () async throws -> Value, _ limit: @escaping @Sendable () async throws -> Value
) async throws -> Value {
    let (results, continuation) = AsyncThrowingStream.makeStream(of: Value.self)
    let tasks = [work, limit].map { run in
        Task {
            do { continuation.yield(try await run()) } catch { continuation.finish(throwing: error) }
        }
    }
    defer { for task in tasks { task.cancel() } }
    for try await result in results { return result }
    throw CancellationError()
}
