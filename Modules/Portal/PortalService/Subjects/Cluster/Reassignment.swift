// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Primitives

/// The replicas that are moving, and how far they have come since the portal last saw none move.
package struct Reassignment: Sendable {
    package struct Move: Sendable {
        package let topic: String
        package let partition: Int
        package let adding, removing: [Int]
        package let byteCount: Int64
        /// Nil if a broker has not said how far it is.
        package let copiedByteCount: Int64?

        fileprivate var name: String { "\(topic):\(partition)" }
    }

    /// Brokers copy in bursts, and the time left should not jump with them.
    private static let smoothingSeconds = 30.0

    /// Ascending by topic and partition.
    package let moves: [Move]
    /// What the moves that have since ended had to copy. The brokers no longer list those moves.
    private let endedByteCount: Int64
    private let seenAt: Duration
    /// Nil until two listings can be compared.
    package private(set) var bytesPerSecond: Double?

    package init(_ list: Admin.PartitionMoveListResponse, after earlier: Reassignment?, at uptime: Duration) {
        let silent = Set(list.unreachable.map(\.nodeID))
        moves = list.moves.map { move in
            let isKnown = silent.isDisjoint(with: move.replicas + move.removingReplicas)
            return Move(
                topic: move.topic, partition: Int(move.partition.rawValue),
                adding: move.addingReplicas.map { Int($0.rawValue) },
                removing: move.removingReplicas.map { Int($0.rawValue) }, byteCount: move.byteCount,
                copiedByteCount: isKnown ? max(0, move.byteCount - move.bytesLeft) : nil)
        }
        seenAt = uptime
        guard let earlier, !earlier.moves.isEmpty, !moves.isEmpty else {
            endedByteCount = 0
            return
        }
        let names = Set(moves.map(\.name))
        endedByteCount = earlier.moves.reduce(earlier.endedByteCount) {
            names.contains($1.name) ? $0 : $0 + $1.byteCount
        }
        guard let before = earlier.copiedByteCount, let now = copiedByteCount, uptime > earlier.seenAt else { return }
        let seconds = (uptime - earlier.seenAt) / .seconds(1)
        let rate = Double(max(0, now - before)) / seconds
        let weight = min(1, seconds / Self.smoothingSeconds)
        bytesPerSecond = earlier.bytesPerSecond.map { $0 + (rate - $0) * weight } ?? rate
    }

    package var byteCount: Int64 { moves.reduce(endedByteCount) { $0 + $1.byteCount } }

    package var copiedByteCount: Int64? {
        let known = moves.compactMap(\.copiedByteCount)
        return known.count == moves.count ? known.reduce(endedByteCount, +) : nil
    }
}
