// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives
internal import Shard

/// The Metadata requests of one shard that describe many partitions. They are answered in short turns, so that a crowd
/// of them holds up no other request.
///
/// A connection has at most one request here. That one also waits until the client has read its earlier responses, or
/// is disconnected for not reading.
final class MetadataQueue {
    /// A response with more partitions takes about as long as a round of other work.
    static let partitionCountMin = 1_000
    /// The length of a turn, and of the pause in which the loop reads its sockets.
    private static let turnMilliseconds: Int64 = 1
    /// The pause if all requests wait for their clients.
    private static let blockedMilliseconds: Int64 = 20

    private unowned let shard: BrokerShard
    private var waiting = Deque<(context: RequestContext, answer: () -> Void)>()
    private var isScheduled = false

    init(shard: BrokerShard) { self.shard = shard }

    func add(_ context: RequestContext, answer: @escaping () -> Void) {
        context.connection.whenInTurn(context.slot) { [self] in
            waiting.append((context, answer))
            schedule(afterMilliseconds: Self.turnMilliseconds)
        }
    }

    func abandon() { waiting = [] }

    private func schedule(afterMilliseconds milliseconds: Int64) {
        guard !isScheduled, !waiting.isEmpty else { return }
        isScheduled = true
        shard.schedule(afterMilliseconds: milliseconds) { [self] in
            let hasAnswered = takeTurn()
            isScheduled = false
            schedule(afterMilliseconds: hasAnswered ? Self.turnMilliseconds : Self.blockedMilliseconds)
        }
    }

    /// - Returns: Whether any request was answered.
    private func takeTurn() -> Bool {
        let end = shard.now.advanced(byMilliseconds: Self.turnMilliseconds)
        var hasAnswered = false
        for _ in 0..<waiting.count {
            let (context, answer) = waiting.removeFirst()
            guard let stream = context.connection.stream else { continue }
            guard stream.pendingOutputByteCount < shard.limits.resumeOutputByteCount else {
                waiting.append((context, answer))
                continue
            }
            let start = shard.now
            answer()
            let now = shard.now
            context.rates?.request?.use(Double(now.nanoseconds - start.nanoseconds), at: now)
            hasAnswered = true
            if now >= end { break }
        }
        return hasAnswered
    }
}
