// SPDX-License-Identifier: Apache-2.0

internal import Consensus
internal import Metadata
public import Primitives
public import WireProtocol

/// Produces the metadata stream for one follower: status items, a snapshot if it is too far behind, and records.
public struct MetadataFeed {
    /// The interval of status items.
    public static let statusMilliseconds: Int64 = 500
    /// The size limit of one item.
    private let byteCountMax: Int

    /// Offset of the first record that the follower lacks.
    private var position: Offset
    private var snapshot: (position: LogPosition, bytes: SharedBytes, sent: Int)?
    private var toldLeader: NodeID?
    private var toldAt: Instant?
    /// The token of the newest history mark that a status has carried.
    private var toldMark: Int64 = 0

    /// - Parameter byteCountMax: The size limit of one item. A record batch is never split to meet it.
    public init(from offset: Offset, byteCountMax: Int = 256 << 10) {
        (position, self.byteCountMax) = (offset, byteCountMax)
    }

    /// The next item, or nil if there is none until the controller notifies its observers or `statusDue` is reached.
    public mutating func next(from controller: QuorumController, at now: Instant) -> Payload? {
        // If a crash lost a term that a follower had seen, the follower would ignore leaders of the previous term.
        guard controller.core.isTermDurable else { return nil }
        if isStatusDue(from: controller, at: now) { return status(of: controller, at: now) }
        if snapshot != nil { return piece() }
        if let entries = controller.recent.entries(from: position, byteCountMax: byteCountMax) {
            guard let last = entries.last else { return nil }
            position = last.end
            let item = Controller.MetadataItem.with {
                ($0.kind, $0.term, $0.nextOffset) = (.records, last.term, last.end)
            }
            return Payload(item, attachments: LogEntries.pieces(of: Array(entries)))
        }
        // A follower that is ahead of this controller's committed offset waits for it to catch up.
        guard position < controller.recent.start, let made = controller.snapshotForFeed() else { return nil }
        snapshot = (made.position, made.bytes, 0)
        return piece()
    }

    /// When the next periodic status item is due.
    public var statusDue: Instant {
        toldAt?.advanced(byMilliseconds: Self.statusMilliseconds) ?? Instant(nanoseconds: .min)
    }

    private func isStatusDue(from controller: QuorumController, at now: Instant) -> Bool {
        now >= statusDue || toldLeader != (controller.leader?.id ?? NodeID.none)
            || toldMark != controller.image.history.position.token
    }

    private mutating func status(of controller: QuorumController, at now: Instant) -> Payload {
        toldAt = now
        toldLeader = controller.leader?.id ?? NodeID.none
        let history = controller.image.history
        var marks = ByteWriter()
        if toldMark != history.position.token { MetadataRecord.historySet(history).encode(into: &marks) }
        toldMark = history.position.token
        return Payload(
            Controller.MetadataItem.with {
                ($0.kind, $0.term, $0.nextOffset) = (.status, controller.term, controller.nextOffset)
                $0.leader = controller.leader.map(Controller.ControllerEndpoint.init)
                $0.clusterID = controller.member.cluster?.text ?? ""
                $0.voters = controller.voters.voters.map(Controller.ControllerEndpoint.init)
            }, attachments: marks.count == 0 ? [] : [marks.shared])
    }

    private mutating func piece() -> Payload? {
        guard var sending = snapshot else { return nil }
        let count = min(byteCountMax, sending.bytes.count - sending.sent)
        let item = Controller.MetadataItem.with {
            ($0.kind, $0.term, $0.nextOffset) = (.snapshotPiece, sending.position.term, sending.position.end)
            ($0.position, $0.byteCount) = (Int64(sending.sent), Int64(sending.bytes.count))
        }
        let bytes = sending.bytes.slice(from: sending.sent, count: count)
        sending.sent += count
        if sending.sent == sending.bytes.count {
            position = sending.position.end
            snapshot = nil
        } else {
            snapshot = sending
        }
        return Payload(item, attachments: [bytes])
    }
}

extension Controller.ControllerEndpoint {
    init(_ voter: Voter) { self.init(voter.id, host: voter.host, port: Int32(voter.port)) }
}
