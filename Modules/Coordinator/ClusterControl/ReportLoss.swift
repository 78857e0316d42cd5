// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

public enum ReportLossRefusal: Error, Hashable, Sendable, Codable {
    /// No unclean election began this epoch.
    case unknownLoss
    /// The account's end offset is before its start offset.
    case impossibleAccount
}

/// Adds one broker's knowledge to a loss manifest. Known facts change nothing, so a report may be repeated.
public struct ReportLoss: ControllerCommand {
    public static var name: String { "ReportLoss" }

    public enum Fact: Hashable, Sendable, Codable {
        /// From a leader: where the log ended when the epoch began, and the highest high watermark it knows.
        case began(logEnd: Offset, highWatermark: Offset?)
        /// From a replica, before it truncates its log.
        case held(ReplicaAccount)
        /// From a group coordinator: the groups that had committed offsets in the lost range.
        case committed([TouchedGroup], leftOutCount: Int32)
        /// From an elected replica, before it writes: see `LossManifest.undecidedEnd`. It needs no unclean election.
        case lacksOutcomes(end: Offset)
    }

    public var partition: PartitionID
    public var leaderEpoch: LeaderEpoch
    public var fact: Fact

    public init(partition: PartitionID, leaderEpoch: LeaderEpoch, fact: Fact) {
        self.partition = partition
        self.leaderEpoch = leaderEpoch
        self.fact = fact
    }

    public typealias Outcome = Result<LossManifest, ReportLossRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        let known = state.image.losses(of: partition).first { $0.leaderEpoch == leaderEpoch }
        guard var manifest = known ?? newManifest(on: state) else { return Decision(.failure(.unknownLoss)) }
        switch fact {
        case .began(let logEnd, let highWatermark):
            manifest.logEnd = manifest.logEnd ?? logEnd
            if let mark = highWatermark { manifest.highWatermark = max(manifest.highWatermark ?? mark, mark) }
        case .held(let account):
            guard account.from <= account.end else { return Decision(.failure(.impossibleAccount)) }
            manifest.add(account)
        case .committed(let groups, let leftOutCount): manifest.add(groups, leftOutCount: leftOutCount)
        case .lacksOutcomes(let end): manifest.undecidedEnd = end
        }
        return Decision(.success(manifest), records: manifest == known ? [] : [.lossRecorded(manifest)])
    }

    /// A replica that has lost its disk can be elected cleanly, as the only one is.
    private func newManifest(on state: ControllerState) -> LossManifest? {
        guard case .lacksOutcomes = fact, let current = state.image.partition(partition),
            current.leaderEpoch == leaderEpoch, current.leader != .none
        else { return nil }
        var manifest = LossManifest(
            partition: partition, leaderEpoch: leaderEpoch, electedLeader: current.leader, lastKnownLeader: .none,
            inSyncReplicas: [], eligibleLeaderReplicas: [], time: state.time)
        manifest.cause = LossManifest.Cause.lostMarkers
        return manifest
    }
}
