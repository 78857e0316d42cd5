// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import WireProtocol

extension BrokerShard {
    /// How often an unanswered call checks whether its broker has been replaced.
    private static let leaderCheckMilliseconds: Int64 = 250

    /// Calls the broker that leads `partitions`. The call fails before its deadline if that broker is fenced or demoted
    /// and has lost them all, because it may never answer, and the caller can ask the new leaders.
    func call<Request, Response>(
        _ leader: NodeID, leading partitions: [PartitionID], _ method: UnaryMethod<Request, Response>,
        _ request: Request, withinMilliseconds milliseconds: Int64, reply: @escaping (Response?) -> Void
    ) {
        guard let peerCalls, let endpoint = image.broker(leader)?.rpc else { return reply(nil) }
        var waiting: ((Response?) -> Void)? = reply
        var timer: TimerID?
        func checkLater() {
            timer = schedule(afterMilliseconds: Self.leaderCheckMilliseconds) { [self] in
                timer = nil
                if isReplaced(leader, in: partitions) { waiting.take()?(nil) } else { checkLater() }
            }
        }
        checkLater()
        peerCalls.call(leader, at: endpoint, method, request, withinMilliseconds: milliseconds) { [weak self] result in
            if let timer { self?.cancel(timer) }
            waiting.take()?(try? result.get())
        }
    }

    private func isReplaced(_ leader: NodeID, in partitions: [PartitionID]) -> Bool {
        (image.broker(leader)?.isFenced != false || image.isFaulty(leader))
            && partitions.allSatisfy { image.partition($0)?.leader != leader }
    }
}
