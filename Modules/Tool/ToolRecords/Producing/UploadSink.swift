// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives
package import RecordUploads
import Synchronization

/// Sends records through the portal. One request is under way, and the records that arrive meanwhile fill the next.
/// The first request with a failure is the last.
package final class UploadSink: RecordSink {
    /// Sends one body, and never repeats it unless nothing was stored.
    package typealias Post = @Sendable ([UInt8]) async throws -> Upload.Outcome

    private struct Answer: Sendable {
        /// Set if the request has failed as a whole.
        var error: (any Error)?
        var failures: [Int: ClientError] = [:]
        /// The portal gives a span for each partition, which places a record only if it was sent alone.
        var position: RecordPosition?
    }

    private typealias Request = Task<Answer, Never>

    private struct State {
        var tally = ProduceTally()
        var hasFailed = false
        var partitioner = Partitioner()
        var size: TransferSize
        /// The bodies that wait for their turn: at most a full one and the next.
        var bodies: [Upload.Writer] = []
        /// The last three, which include all that have not ended.
        var requests: [Request] = []
    }

    /// The error of the records behind a failure.
    private static let notSent = ClientError(.refused("NOT_SENT"), "an earlier record has failed")

    private let topic: String
    private let partitionCount: Int
    private let post: Post
    private let state: Mutex<State>

    /// - Parameter byteCountMax: Of a body with several records.
    package init(topic: String, partitionCount: Int, byteCountMax: Int, post: @escaping Post) {
        (self.topic, self.partitionCount, self.post) = (topic, partitionCount, post)
        state = Mutex(State(size: TransferSize(upTo: byteCountMax)))
    }

    package var tally: ProduceTally { state.withLock { $0.tally } }

    /// Runs `body`, and waits for every answer after it.
    ///
    /// - Returns: What was stored, also when something failed.
    package func attempt(_ body: (any RecordSink) async throws -> Void) async -> (
        tally: ProduceTally, failure: (any Error)?
    ) {
        await withTaskCancellationHandler {
            var failure: (any Error)?
            do { try await body(self) } catch { failure = error }
            _ = await state.withLock { $0.requests.last }?.value
            return (tally, failure)
        } onCancel: {
            let requests = state.withLock { state in
                state.hasFailed = true
                return state.requests
            }
            for request in requests { request.cancel() }
        }
    }

    package func send(batch: [ProducerRecord]) async throws -> Outcomes {
        try Task.checkCancellation()
        // The portal has a new producer for each request, which would put records without a key into partition 0.
        let keyless = try state.withLock { state in
            guard !state.hasFailed else { throw Self.notSent }
            state.partitioner.turn(topic)
            return state.partitioner.partition(forKey: nil, of: topic, count: partitionCount)
        }
        // Each part has the index of its first record in the batch, and that in the request.
        var parts: [(start: Int, place: Int, request: Request)] = []
        var next = 0
        while next < batch.count {
            let previous = state.withLock { state in
                if state.bodies.isEmpty || !parts.isEmpty { begin(&state) }
                let (body, last) = (state.bodies.count - 1, state.requests.count - 1)
                parts.append((next, state.bodies[body].recordCount, state.requests[last]))
                for var record in batch[next...] {
                    if record.key == nil { record.partition = record.partition ?? keyless }
                    guard state.bodies[body].append(record, within: state.size.byteCount) else { break }
                    next += 1
                }
                return last > 0 ? state.requests[last - 1] : nil
            }
            if next < batch.count { _ = await previous?.value }
        }
        return { [parts] index in
            guard let part = parts.last(where: { $0.start <= index }) else { preconditionFailure("no record \(index)") }
            let answer = await part.request.value
            if let error = answer.error ?? answer.failures[part.place + index - part.start] { throw error }
            return answer.position
        }
    }

    package func append(_ records: [ProducerRecord], to partition: TopicPartition, ifEndsAt end: Offset) {
        preconditionFailure("the portal has no conditional append, so the command refuses --expect-end")
    }

    /// Begins a body, which takes records until the request before it has ended.
    private func begin(_ state: inout State) {
        let previous = state.requests.last
        state.bodies.append(Upload.Writer(continues: previous != nil))
        let request = Task {
            _ = await previous?.value
            return await sendNext()
        }
        state.requests = state.requests.suffix(2) + [request]
    }

    private func sendNext() async -> Answer {
        let (body, hasFailed) = state.withLock { ($0.bodies.removeFirst(), $0.hasFailed) }
        guard !hasFailed else { return Answer(error: Self.notSent) }
        let (start, outcome): (ContinuousClock.Instant, Upload.Outcome)
        do {
            start = .now
            outcome = try await post(body.body)
        } catch {
            state.withLock { $0.hasFailed = true }
            return Answer(error: error)
        }
        var answer = Answer()
        for (record, error) in outcome.failures where (0..<body.recordCount).contains(record) {
            answer.failures[record] = error
        }
        if body.recordCount == 1, let span = outcome.spans.first {
            answer.position = RecordPosition(
                partition: TopicPartition(topic: topic, partition: span.partition), offset: span.first)
        }
        state.withLock { state in
            state.size.note(body.body.count, since: start)
            state.hasFailed = state.hasFailed || !outcome.failures.isEmpty
            state.tally.recordCount += Int64(body.recordCount - answer.failures.count)
            state.tally.byteCount += outcome.byteCount
            for span in outcome.spans { state.tally.add(from: span.first, to: span.last, in: span.partition) }
        }
        return answer
    }
}
