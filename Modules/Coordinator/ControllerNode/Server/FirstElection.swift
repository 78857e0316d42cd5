// SPDX-License-Identifier: Apache-2.0

internal import Consensus
internal import Primitives

/// Keeps a controller with an empty log from standing for election until every initial voter has agreed.
///
/// Only a voter whose own log is empty agrees. So controllers that have lost their disks, and still have the initial
/// voters in their settings, never begin an empty cluster beside one that has the metadata or is down.
/// - SeeAlso: docs/contributing/decisions/0081-metadata-history.md
struct FirstElection {
    /// The latest pre-vote that each voter has granted.
    private var grants: [NodeID: RaftMessage] = [:]

    /// The messages that a controller with an empty log may handle, now that `message` has arrived.
    mutating func admit(_ message: RaftMessage, among voters: VoterSet, at node: NodeID) -> [RaftMessage] {
        guard case .preVoteReply(_, isGranted: true) = message.body, voters[message.from.id] != nil else {
            return [message]
        }
        grants[message.from.id] = message
        let others = voters.voters.map(\.id).filter { $0 != node }
        let all = others.compactMap { grants[$0] }
        return all.count == others.count ? all : []
    }
}
