// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import KafkaProtocol
internal import NodeRuntime
internal import Primitives
internal import Shard
package import ShareGroups

/// An error of a share request or of one of its partitions, as the client is told it.
struct ShareFailure: Error {
    let code: ErrorCode
    let message: String?

    /// Metadata gives a client with a zone the entrances, but only leaders have the locks of a queue.
    static let namesZone = ShareFailure(
        .invalidRequest, "a share consumer of a topic with myelin.replication.via=store must have no zone= in client.id"
    )

    init(_ code: ErrorCode, _ message: String? = nil) {
        self.code = code
        self.message = message
    }

    init(_ refusal: ShareRefusal) { (code, message) = (refusal.kafkaCode, refusal.message) }

    /// Refuses a member that takes this broker for the leader. It joined before its topic began to use the store.
    static func ofEntrance(to id: PartitionID, _ context: RequestContext) -> ShareFailure? {
        guard context.entrances?.leader(behind: id) != nil else { return nil }
        // Java's client shows its user only the error code.
        context.connection.shard.logger.warning(
            "share consumer '\(context.clientID ?? "")' is refused, because its client id names a zone",
            limitedBy: "share consumer with zone")
        return namesZone
    }

    /// Why a client cannot read a partition as a queue, or nil if it can try.
    static func ofReading(_ id: PartitionID, _ reading: Reading?, on shard: BrokerShard) -> ShareFailure? {
        if case .refused(let code)? = reading { return ShareFailure(code) }
        switch shard.resolve(id.topic, id.index.rawValue) {
        case .known: return nil
        case .unknownTopicID: return ShareFailure(.unknownTopicID)
        case .unknownPartition, .refused: return ShareFailure(.unknownTopicOrPartition)
        }
    }
}

extension ShareRefusal {
    package var kafkaCode: ErrorCode {
        switch self {
        case .unavailable: .coordinatorNotAvailable
        case .notLeader: .notLeaderOrFollower
        // Java's client gives up on every other code that would fit.
        case .groupNotFound, .tooManySharePartitions: .unknownServerError
        case .fenced, .notLocked, .renewalIsOff: .invalidRecordState
        case .malformedAcknowledgement, .sessionTooLarge, .acknowledgesTooEarly: .invalidRequest
        case .timedOut: .requestTimedOut
        case .sessionNotFound: .shareSessionNotFound
        case .wrongSessionEpoch: .invalidShareSessionEpoch
        case .tooManySessions: .shareSessionLimitReached
        }
    }

    /// The error message, or nil if the code is enough.
    package var message: String? {
        switch self {
        case .unavailable, .notLeader, .sessionNotFound, .wrongSessionEpoch: nil
        case .fenced: "the locks have ended, because the partition has another leader or the offsets were altered"
        case .groupNotFound: "no share group has this name"
        case .tooManySharePartitions: "the broker has as many share partitions as myelin.share.partitions.max allows"
        case .notLocked: "the member holds no lock on one of the records, which may have been delivered to another"
        case .malformedAcknowledgement: "acknowledgements must ascend, and have one known type or one for each offset"
        case .renewalIsOff: "the group has share.renew.acknowledge.enable=false"
        case .timedOut: "the group's coordinator did not store the acknowledgements in time, but may still do so"
        case .tooManySessions: "the broker has as many share sessions as group.share.max.share.sessions allows"
        case .sessionTooLarge: "a share session may name \(ShareSession.partitionCountMax) partitions"
        case .acknowledgesTooEarly: "the request that opens a share session cannot acknowledge records"
        }
    }
}
