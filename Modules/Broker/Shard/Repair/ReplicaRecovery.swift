// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Replication

/// Whether a replica may lack acknowledged records, and how far it has got in recovering them from its leader.
struct ReplicaRecovery {
    /// Whether this replica must check with the others before it leads. A crash, or a change to the files while the
    /// broker was down, may have lost acknowledged records.
    var mustAskPeers = false { didSet { if !mustAskPeers { lostEnd = nil } } }
    /// What the witness says that this replica had, if the log lacked it when it was opened.
    var lostEnd: CommittedEnd?
    /// The end of the lost records that an unclean election of this replica has given up, for its loss manifest.
    var forgone: (election: LeaderEpoch, end: Offset)?
    /// The end of a loss that the operator of a standalone node has accepted, until the replica leads.
    var acceptedEnd: Offset?
    /// The leader's log end when it compared logs. Everything that earlier leaders acknowledged lies below it. The
    /// epoch never goes back.
    private var comparison = (epoch: LeaderEpoch.none, end: Offset.zero)
    /// Once this replica safely holds everything below this offset, it has recovered whatever it lost. It holds only
    /// while the log is a prefix of the leader's.
    private var end: Offset?
    /// The last epoch in which an unclean election chose this replica.
    private var uncleanEpoch = LeaderEpoch.none
    /// The last epoch in which this replica was elected and then emptied its log to copy a peer's.
    var emptiedEpoch = LeaderEpoch.none

    mutating func lose(_ end: CommittedEnd) { (mustAskPeers, lostEnd) = (true, end) }

    /// Whether an operator has accepted this log by an unclean election, and it has not been emptied since.
    func isAccepted(in epoch: LeaderEpoch) -> Bool { uncleanEpoch == epoch && emptiedEpoch < epoch }

    /// How far the log of the leader that has sent `header` is known to reach.
    func leadersEnd(_ header: AppendHeader) -> Offset {
        max(header.leaderEpoch == comparison.epoch ? comparison.end : .zero, header.highWatermark)
    }

    /// An unclean election does not compare logs, so another live replica may have more records. They are asked once.
    mutating func electedUncleanly(in epoch: LeaderEpoch) {
        if uncleanEpoch < epoch { (mustAskPeers, uncleanEpoch) = (true, epoch) }
    }

    /// Records the leader's log end from the comparison that starts each epoch. The high watermark is not enough,
    /// because a new leader may not know yet what is committed.
    mutating func noteComparison(_ header: AppendHeader) {
        guard header.order == .compare, header.leaderEpoch >= comparison.epoch else { return }
        let known = header.leaderEpoch == comparison.epoch ? comparison.end : .zero
        comparison = (header.leaderEpoch, max(known, header.previous.offset))
    }

    /// Notes that the log is a prefix of the leader's.
    mutating func agreed(with header: AppendHeader, safeOffset: Offset) {
        guard mustAskPeers, header.leaderEpoch == comparison.epoch else { return }
        end = max(comparison.end, header.highWatermark)
        reached(safeOffset)
    }

    mutating func reached(_ safeOffset: Offset) {
        if let end, safeOffset >= end { (mustAskPeers, self.end) = (false, nil) }
    }

    /// Notes that the log has dropped records.
    ///
    /// - Parameter mayBeAcknowledged: Whether they must be recovered before this replica leads.
    mutating func discarded(mayBeAcknowledged: Bool) {
        end = nil
        if mayBeAcknowledged { mustAskPeers = true }
    }
}
