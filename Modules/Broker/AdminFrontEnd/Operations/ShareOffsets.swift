// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Groups
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import ShareGroups

/// The offsets of the share groups that this broker coordinates. Each call works from any shard.
struct ShareOffsets {
    let shard: BrokerShard

    /// Where a group stands in each partition that it has read. A group that does not exist has read none.
    func states(of group: GroupID, reply: @escaping (Result<[PartitionID: ShareState], ErrorCode>) -> Void) {
        onCoordinator(of: group, reply) { shard, _, reply in
            let states = shard.queues.progress(of: ShareGroupID(group.rawValue)).map { ($0.partition, $0.state) }
            reply(.success(Dictionary(uniqueKeysWithValues: states)))
        }
    }

    /// Has a group without members go on at `starts`, creating it if necessary. `reply` gets nil once it is durable.
    func set(_ starts: [PartitionID: Offset], of group: GroupID, reply: @escaping (ErrorCode?) -> Void) {
        set(starts.mapValues { ShareState(end: $0) }, of: group, reply: reply)
    }

    /// The same with whole states.
    func set(_ states: [PartitionID: ShareState], of group: GroupID, reply: @escaping (ErrorCode?) -> Void) {
        shard.groups.ask(group, .createShareGroup(group)) { answer in
            guard case .createShareGroup(let refusal) = answer else {
                preconditionFailure("the creation of a share group was answered with \(answer)")
            }
            if let refusal { return reply(refusal.kafkaCode) }
            let replacements = states.map { id, state in
                ShareStore.Replacement(id, state, leaderEpoch: shard.image.partition(id)?.leaderEpoch ?? .none)
            }
            change(group, by: .replace(ShareGroupID(group.rawValue), replacements), reply: reply)
        }
    }

    /// Has a group without members forget where it stands in `topics`. `reply` gets nil when that is durable.
    func remove(in topics: Set<TopicID>, of group: GroupID, reply: @escaping (ErrorCode?) -> Void) {
        change(group, by: .remove(ShareGroupID(group.rawValue), topics: topics), reply: reply)
    }

    private func change(_ group: GroupID, by request: ShareStore.Request, reply: @escaping (ErrorCode?) -> Void) {
        let done = { (result: Result<Void, ErrorCode>) in
            if case .failure(let code) = result { reply(code) } else { reply(nil) }
        }
        onCoordinator(of: group, done) { shard, coordinator, reply in
            guard let summary = coordinator.coordinator.summary(of: group), summary.type == .share,
                summary.state != .dead
            else { return reply(.failure(.groupIDNotFound)) }
            guard summary.memberCount == 0 else { return reply(.failure(.nonEmptyGroup)) }
            shard.queues.submit(request, of: ShareGroupID(group.rawValue)) { result in
                reply(result.map { _ in }.mapError { $0 == .tooManySharePartitions ? .policyViolation : $0.kafkaCode })
            }
        }
    }

    /// Runs `work` on the shard of the group's coordinator, once that is loaded.
    func onCoordinator<Answer: Sendable>(
        of group: GroupID, _ reply: @escaping (Result<Answer, ErrorCode>) -> Void,
        _ work:
            @escaping @Sendable (BrokerShard, GroupCoordinatorDriver, @escaping (Result<Answer, ErrorCode>) -> Void)
            -> Void
    ) {
        guard let id = shard.groups.coordinatorPartition(of: group) else { return reply(.failure(.notCoordinator)) }
        shard.ask(
            shard.shard(of: id),
            { shard, reply in
                guard let coordinator = shard.groups[id.index] else { return reply(.failure(.notCoordinator)) }
                guard coordinator.isLoaded else { return reply(.failure(.coordinatorLoadInProgress)) }
                work(shard, coordinator, reply)
            }, then: reply)
    }
}
