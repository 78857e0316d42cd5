// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MyelinClient
internal import RowStore
internal import Synchronization

/// What all services share while they serve one request: the snapshot of the rows, and the controller's last answer.
///
/// It also counts what the request costs.
package final class RequestScope: Sendable {
    package struct Cost: Sendable {
        /// The reads of rows and of usage. A read that cannot use the shared snapshot begins a transaction.
        package var readCount = 0, transactionCount = 0
        /// The calls to brokers.
        package var callCount = 0
    }

    /// A long request, or a task that outlives its request, has to ask again.
    private static let validity = Duration.seconds(1)

    @TaskLocal static var current: RequestScope?

    private let cost = Mutex(Cost())
    private let confirmed = Mutex<(environment: String, askedAt: Duration, topics: [Admin.TopicOutcome])?>(nil)

    /// Runs `serve` as one request, and returns what it has cost until then.
    package static func serving<Answer>(_ serve: () async throws -> Answer) async rethrows -> (Answer, Cost) {
        let scope = RequestScope()
        let noteCall: @Sendable () -> Void = { scope.cost.withLock { $0.callCount += 1 } }
        let noteRead: @Sendable (Bool) -> Void = { beginsTransaction in
            scope.cost.withLock { cost in
                cost.readCount += 1
                if beginsTransaction { cost.transactionCount += 1 }
            }
        }
        let answer = try await $current.withValue(scope) {
            try await SnapshotPool.$noteRead.withValue(noteRead) {
                try await AdminClient.$noteCall.withValue(noteCall) {
                    try await MyelinClient.$noteCall.withValue(noteCall, operation: serve)
                }
            }
        }
        return (answer, scope.cost.withLock { $0 })
    }

    /// - Parameter askedAt: An uptime.
    func note(_ topics: [Admin.TopicOutcome], in cluster: ClusterEnvironment, askedAt: Duration) {
        confirmed.withLock { $0 = (cluster.name, askedAt, topics) }
    }

    /// The topic as the controller has just described it to this request. No check of a right or a mask relies on it.
    func confirmedTopic(_ name: String, in cluster: ClusterEnvironment) -> Admin.TopicOutcome? {
        guard let last = confirmed.withLock({ $0 }), last.environment == cluster.name,
            cluster.clock.uptime < last.askedAt + Self.validity
        else { return nil }
        return last.topics.first { $0.name == name && $0.error == nil }
    }
}
