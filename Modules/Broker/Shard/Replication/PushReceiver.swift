// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Metadata
internal import Primitives
internal import Replication
internal import Transport
package import WireProtocol

/// The stream under a `PushReceiver`: an RPC call, or the simulator's network.
package protocol PushStream: AnyObject {
    /// Sends an answer. `done` is called once: with nil when the answer has been sent, or with the error.
    func send(_ reply: Payload, done: @escaping (RPCError?) -> Void)
    /// Returns the flow-control credit of a frame to the leader.
    func taken(_ cost: Int)
    func fail(_ error: RPCError)
}

/// The follower's end of one `Replicas.push` stream. It receives frames and sends an answer to each.
///
/// A frame's credit goes back to the leader only after its answer has been sent, which bounds the memory that a leader
/// can make this broker hold.
package final class PushReceiver {
    /// The interval between checks of whether this broker is registered.
    private static let greetingMilliseconds: Int64 = 20

    private let stream: any PushStream
    private let shard: BrokerShard
    private var waiting: Deque<(reply: Payload, cost: Int)> = []
    private var isSending = false
    private var isLooping = false
    private var isOver = false

    package init(_ stream: any PushStream, on shard: BrokerShard) {
        self.stream = stream
        self.shard = shard
    }

    /// Handles the request that opened the stream.
    package func begin(_ request: Payload) {
        let opening: Replicas.PushRequest
        do throws(DecodeError) {
            opening = try request.decoded()
        } catch {
            return stream.fail(RPCError(.invalidRequest, "the PushRequest does not decode: \(error)"))
        }
        guard opening.recipient == shard.node.id else {
            return stream.fail(
                RPCError(
                    .invalidRequest, "this is broker \(shard.node.id), not broker \(opening.recipient)",
                    remedy: "Two brokers advertise one address: correct myelin.rpc.port or the advertised host."))
        }
        greet()
    }

    /// Sends this broker's epoch to the leader as soon as the broker is registered. The leader includes the epoch when
    /// it proposes this broker for an in-sync set, and the controller would keep refusing a stale one.
    private func greet() {
        guard !isOver else { return }
        guard shard.isRegistered else {
            shard.schedule(afterMilliseconds: Self.greetingMilliseconds) { [self] in greet() }
            return
        }
        answer([], cost: 0)
    }

    /// Handles a frame from the leader.
    package func received(_ frame: Payload, cost: Int) {
        do throws(DecodeError) {
            let (appends, misses) = try ReceivedAppend.decode(frame, on: shard)
            if !misses.isEmpty { shard.relay.counters.missCount += UInt64(misses.count) }
            shard.follow(appends) { [self] answers in answer(misses.isEmpty ? answers : answers + misses, cost: cost) }
        } catch {
            stream.fail(RPCError(.invalidRequest, "a frame does not decode: \(error)"))
        }
    }

    /// Notes that the leader has gone away.
    package func abandoned() { isOver = true }

    // MARK: Answering

    private func answer(_ answers: [ReplicaAnswer], cost: Int) {
        guard !isOver else { return }
        let reply = Replicas.AppendFrameReply(answers, brokerEpoch: shard.brokerEpoch.rawValue)
        waiting.append((Payload(reply), cost))
        sendNext()
    }

    private func sendNext() {
        // Loop instead of recursing when a send completes at once: thousands of answers would overflow the stack.
        guard !isLooping else { return }
        isLooping = true
        defer { isLooping = false }
        while !isSending, !isOver, let (reply, cost) = waiting.first {
            isSending = true
            stream.send(reply) { [self] error in
                isSending = false
                guard error == nil else { return isOver = true }
                waiting.removeFirst()
                if cost > 0 { stream.taken(cost) }
                sendNext()
            }
        }
    }
}
