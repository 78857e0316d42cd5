// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import Groups
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard

/// Why a ConsumerGroupHeartbeat or ShareGroupHeartbeat was refused. Clients show the message to their users.
struct HeartbeatRefusal: Error {
    let code: ErrorCode
    let message: String?
}

struct GroupHeartbeatHandler {
    let shard: BrokerShard

    /// Checks what the coordinator cannot check, and submits the heartbeat in the client's name.
    func submit(
        _ heartbeat: ModernHeartbeat, _ context: RequestContext,
        then reply: @escaping (Result<HeartbeatAnswer, HeartbeatRefusal>) -> Void
    ) {
        if let topics = heartbeat.topics, let gate = context.gate(on: shard) {
            let refused = topics.filter { gate.refusal(.describe, .topic, $0) != nil }
            gate.tell()
            if let topic = refused.first {
                let message = "the client may not describe topic '\(topic)'"
                return reply(.failure(HeartbeatRefusal(code: .topicAuthorizationFailed, message: message)))
            }
        }
        var heartbeat = heartbeat
        heartbeat.clientID = context.clientID ?? ""
        heartbeat.clientHost = "/\(context.connection.client.host)"
        heartbeat.principals = context.connection.client.principals
        shard.groups.ask(heartbeat.group, .modernHeartbeat(heartbeat)) { answer in
            guard case .modernHeartbeat(let result) = answer else {
                preconditionFailure("a heartbeat was answered with \(answer)")
            }
            reply(result.mapError { HeartbeatRefusal(code: $0.kafkaCode, message: $0.message) })
        }
    }
}

extension [PartitionID] {
    /// Groups sorted partitions by topic.
    var byTopic: [(id: TopicID, partitions: [Int32])] {
        var topics: [(id: TopicID, partitions: [Int32])] = []
        for partition in self {
            if topics.last?.id != partition.topic { topics.append((partition.topic, [])) }
            topics[topics.count - 1].partitions.append(partition.index.rawValue)
        }
        return topics
    }
}

extension GroupRefusal {
    /// Nil where the error code says enough.
    fileprivate var message: String? {
        switch self {
        case .invalidHeartbeat(let defect): defect.message
        case .groupIsFull(let capacity): "the group already has \(capacity) members, which is the limit"
        case .tooManyGroups(let capacity): "the coordinator already has \(capacity) groups, which is the limit"
        case .groupMetadataTooLarge(let limit): "the subscription exceeds the limit of \(limit.rawValue) bytes"
        case .fencedEpoch(let current): "the member's epoch is \(current): give up all partitions and join again"
        case .unreleasedInstance: "another member has this group.instance.id and has not left"
        case .unsupportedAssignor(let supported):
            "the assignor is not supported: use \(supported.map(\.rawValue).joined(separator: " or "))"
        case .invalidPattern(let reason): reason
        case .patternTooLarge: "the regular expression is too large: shorten it, or subscribe to topics by name"
        case .otherGroupType(.classic): "the group id belongs to a classic group"
        case .otherGroupType(let type): "the group id belongs to a \(type.rawValue) group"
        case .upgradeIsDisabled: "the group has classic members, and group.consumer.migration.policy forbids an upgrade"
        case .customAssignor: "the group has classic members with an assignor of their own: stop them first"
        default: nil
        }
    }
}

extension HeartbeatDefect {
    fileprivate var message: String {
        switch self {
        case .noGroupID: "the group id is empty"
        case .noMemberID: "the member id is empty"
        case .emptyInstanceID: "the instance id is empty"
        case .emptyRackID: "the rack id is empty"
        case .invalidEpoch: "the member epoch is invalid"
        case .staticLeaveWithoutInstanceID: "a member that leaves with epoch -2 must send its instance id"
        case .joinWithoutSubscription: "a joining member must send its subscription"
        case .joinWithoutRebalanceTimeout: "a joining member must send its rebalance timeout"
        case .joinWithPartitions: "a joining member must send an empty list of partitions"
        }
    }
}
