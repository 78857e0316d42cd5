// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import Text
import WireProtocol

/// Follows moves of partitions on the terminal until they are done.
struct MoveWatch {
    /// What is left to do.
    struct Status {
        let left: Int64
        let total: Int64
        let noun: String
        /// The moves in progress.
        let moves: [Admin.PartitionMoveProgress]
        /// Why nothing moves, where that is known.
        var obstacle: String?

        var bytesLeft: Int64 { moves.reduce(0) { $0 + $1.bytesLeft } }

        /// The overall progress from 0 to 1. A move in progress counts by the share that has been copied.
        var fraction: Double {
            let copied = moves.reduce(0.0) { $0 + $1.copiedShare }
            return (Double(total - left) + copied) / Double(max(total, 1))
        }
    }

    private static let interval = Duration.milliseconds(500)
    /// How long to retry, because brokers may restart and leaders may change during a move.
    private static let retryTimeout = Duration.seconds(60)

    let node: NodeSession
    let context: CommandEnvironment
    let label: String

    /// Returns when nothing is left.
    func run(_ status: ([Admin.PartitionMoveProgress]) async throws -> Status) async throws {
        let progress = Progress(label, on: context)
        defer { progress.finish() }
        var estimate = MoveEstimate()
        var lastAnswer = ContinuousClock.now
        while true {
            do {
                let now = try await status(try await node.client.call(Admin.partitionMoveList, .init()).moves)
                lastAnswer = .now
                guard now.left > 0 else { return }
                estimate.observe(left: now.bytesLeft, at: progress.elapsed.nanoseconds)
                // Look for a reason only if there is no progress.
                let absence = try await estimate.bytesPerSecond == nil ? obstacle(to: now.moves) : nil
                let obstacle = now.obstacle ?? absence
                progress.update(
                    now.fraction, (obstacle.map { "\($0); " } ?? "") + sentence(now, estimate))
            } catch let error as RPCError where error.isRetryable && .now - lastAnswer < Self.retryTimeout {
                progress.update(nil, "no answer: \(error.message)")
            }
            try await Task.sleep(for: Self.interval)
        }
    }

    private func obstacle(to moves: [Admin.PartitionMoveProgress]) async throws -> String? {
        let copying = Set(moves.flatMap(\.addingReplicas))
        let fenced = try await node.client.clusterInfo().brokers.filter(\.isFenced).map(\.nodeID)
        return Self.obstacle(absent: copying.intersection(fenced))
    }

    /// Why a move is stuck; nil if no broker is absent.
    ///
    /// - Parameter absent: Brokers that are to get a copy and are not alive.
    static func obstacle(absent: Set<NodeID>) -> String? {
        switch absent.count {
        case 0: nil
        case 1: "waits for broker \(absent.listed), which is not alive"
        default: "waits for brokers \(absent.sorted().listed), which are not alive"
        }
    }

    private func sentence(_ now: Status, _ estimate: MoveEstimate) -> String {
        let count = "\(Wording.grouped(now.total - now.left)) of \(Wording.count(now.total, now.noun))"
        guard now.bytesLeft > 0 else { return count }
        let left = "\(count), \(Wording.bytes(now.bytesLeft)) left"
        guard let rate = estimate.bytesPerSecond, let milliseconds = estimate.millisecondsLeft else { return left }
        return
            "\(left) at \(Wording.bytes(Int64(rate)))/s, about \(Wording.compactDuration(milliseconds: milliseconds))"
    }
}

extension Admin.PartitionMoveProgress {
    /// 0 to 1; 0 where the brokers did not say how much there is.
    fileprivate var copiedShare: Double { byteCount > 0 ? 1 - Double(bytesLeft) / Double(byteCount) : 0 }
}
