// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient

/// Lets asynchronous work run one piece at a time, in the order of arrival. The callers bound how many wait, and each
/// piece has a deadline.
package actor Turn {
    private let turns = Turns()

    package init() {}

    package func run<Value: Sendable>(_ work: @Sendable () async throws -> Value) async throws -> Value {
        await turns.begin()
        defer { turns.end() }
        try Task.checkCancellation()
        return try await work()
    }
}
