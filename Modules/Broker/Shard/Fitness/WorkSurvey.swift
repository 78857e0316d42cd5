// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Primitives

/// What the real work of a broker's shards shows of its journal and its followers.
struct WorkSurvey: Sendable {
    /// How long the journal's small writes take; nil if there were none lately.
    private(set) var journalMilliseconds: Int64?
    /// The followers that owe an answer, and have sent none since the last survey.
    private(set) var silentFollowers: Set<NodeID> = []
    /// Those of them that have been dropped from an in-sync set.
    private(set) var droppedFollowers: Set<NodeID> = []

    /// Surveys one shard. Each call is one check of its followers' silence.
    init(checking shard: BrokerShard) {
        journalMilliseconds = shard.synchronizer.journalTimes.medianMilliseconds(at: shard.now)
        for follower in shard.replicator.brokers.values {
            follower.silence.check()
            guard shard.image.isActive(follower.id) else { continue }
            if follower.silence.isSilent { silentFollowers.insert(follower.id) }
            if follower.silence.isLost { droppedFollowers.insert(follower.id) }
        }
    }

    init(combining shards: [WorkSurvey]) {
        // The shards share a volume, so one that is slower than another has waited for its CPU.
        journalMilliseconds = shards.compactMap(\.journalMilliseconds).min()
        silentFollowers = Set(shards.flatMap(\.silentFollowers))
        droppedFollowers = Set(shards.flatMap(\.droppedFollowers))
    }
}
