// SPDX-License-Identifier: Apache-2.0

internal import Synchronization

/// Lets asynchronous work run one piece at a time, in the order of arrival. The callers bound how many wait, and each
/// piece has a deadline.
package final class Turn: Sendable {
    /// Nil while nobody has the turn.
    private let waiting = Mutex<[CheckedContinuation<Void, Never>]?>(nil)

    package init() {}

    package func run<Value>(_ work: () async throws -> Value) async throws -> Value {
        await withCheckedContinuation { continuation in
            waiting.withLock { waiting in
                guard waiting == nil else {
                    waiting?.append(continuation)
                    return
                }
                waiting = []
                continuation.resume()
            }
        }
        defer {
            waiting.withLock { if $0?.isEmpty == false { $0?.removeFirst().resume() } else { $0 = nil } }
        }
        try Task.checkCancellation()
        return try await work()
    }
}
