// SPDX-License-Identifier: Apache-2.0

/// What clients do in the scene `brokers` besides producing and consuming. Each run draws which of them it has.
package enum Workload: String, CaseIterable, Sendable {
    case transactions
    case groups
    case compaction
    case trimming
    case queues
    case tier
}

/// Something that a workload is meant to reach. A batch of runs that hardly reaches it proves nothing about it.
package enum Milestone: String, CaseIterable, Sendable {
    case segmentCompacted = "segments compacted"
    case transactionCommitted = "brokers: transactions committed"
    case abortedBatchSkipped = "brokers: aborted batches skipped"
    case offsetsCommitted = "brokers: offset commits"
    case oldGenerationRefused = "brokers: stale commits refused"
    case compactedBatchRead = "brokers: compacted batches read"
    case logTrimmed = "brokers: logs trimmed"
    case recordRedelivered = "brokers: records delivered again"
    case deadLetterRead = "brokers: dead letters read"
    case manifestCommitted = "tier: manifests committed"
    case localLogFreed = "tier: local logs freed"
    case tierRead = "tier: fetches below the local start"
    case abortedReadFromTier = "tier: aborted batches skipped"
    case tierCompacted = "tier: compactions"
    case tierTrimmed = "tier: starts moved"
    case garbageCollected = "tier: uncommitted objects deleted"
    case tierSwitched = "tier: switched on or off"
    case uncleanLeaderBehindTier = "tier: leaders elected behind it"
    case promoted = "links: promotions"
    case failedOver = "links: failovers"
    case sourceTransactionAborted = "links: open transactions aborted"
    case producerIDReused = "links: producer ids used by both"
    case tailSaved = "links: tails saved and cut"
    case copiedAnew = "links: logs copied anew"
    case divergenceNoticed = "links: other histories refused"
    case drillPassed = "recovery: drills passed"
    case promotionAudited = "recovery: promotions"
    case failoverAudited = "recovery: failovers"
    case failbackAudited = "recovery: failbacks"
    case topicRestored = "recovery: topics restored"
    case clusterRestored = "recovery: clusters restored"
    case lossAccepted = "recovery: losses accepted"
    case strangerOnStore = "recovery: strangers on a store"
    case oldFoldersStarted = "recovery: old folders started"
    case erasureCertified = "erasure: certificates"
    case erasureRepeated = "erasure: orders placed again"
    case failbackAfterErasure = "erasure: failbacks that owe one"
    case canaryRejected = "erasure: dead letters of canaries"
    case residencyAccepted = "erasure: residencies accepted"
    case residencyRefused = "erasure: residencies refused"

    /// How often a virtual hour of all scenes must reach it, far below what batches reach.
    package var floorPerHour: Int {
        switch self {
        case .segmentCompacted, .compactedBatchRead: 20
        case .offsetsCommitted, .recordRedelivered, .deadLetterRead: 10
        case .transactionCommitted, .logTrimmed: 2
        case .abortedBatchSkipped, .oldGenerationRefused: 1
        case .manifestCommitted, .localLogFreed, .tierRead: 10
        case .abortedReadFromTier, .tierCompacted, .tierTrimmed, .garbageCollected, .tierSwitched: 1
        // One tiered run in ten reaches it, which is too few for a floor.
        case .uncleanLeaderBehindTier: 0
        case .failedOver, .producerIDReused, .tailSaved: 1
        // A batch has only a few runs of `links`.
        case .promoted, .sourceTransactionAborted, .copiedAnew, .divergenceNoticed: 0
        // These scenes run only when they are named.
        case .drillPassed, .promotionAudited, .failoverAudited, .failbackAudited, .topicRestored, .strangerOnStore,
            .oldFoldersStarted, .clusterRestored, .lossAccepted, .erasureCertified, .erasureRepeated,
            .failbackAfterErasure, .canaryRejected, .residencyAccepted, .residencyRefused:
            0
        }
    }
}
