// SPDX-License-Identifier: Apache-2.0

internal import KafkaRouting
internal import Primitives

/// The time at which the client gives up an operation.
struct Deadline: Sendable {
    private let instant: ContinuousClock.Instant

    init(afterMilliseconds milliseconds: Int64) { instant = .now + .milliseconds(milliseconds) }

    var hasPassed: Bool { .now >= instant }

    /// 0 once the deadline has passed.
    var remainingMilliseconds: Int64 {
        let left = instant - .now
        return max(0, left.components.seconds * 1000 + left.components.attoseconds / 1_000_000_000_000_000)
    }
}

/// Retries `body` until it succeeds, throws a non-retriable error, or the deadline passes.
///
/// - Parameters:
///   - isolation: The caller's isolation, so that `body` can access the caller's state.
///   - afterFailure: Called before each retry.
func retrying<Value>(
    _ what: String, until deadline: Deadline, isolation: isolated (any Actor)? = #isolation,
    afterFailure: (ClientError) async -> Void = { _ in },
    _ body: () async throws(ClientError) -> Value
) async throws(ClientError) -> Value {
    var backoff = Backoff.kafkaRequests
    while true {
        do throws(ClientError) {
            return try await body()
        } catch {
            guard error.isRetriable else { throw error }
            let wait = backoff.nextMilliseconds(chance: .random(in: 0..<1))
            guard deadline.remainingMilliseconds > wait, !Task.isCancelled else {
                throw ClientError.timedOut(what, after: error)
            }
            await afterFailure(error)
            try? await Task.sleep(for: .milliseconds(wait))
        }
    }
}
