// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Groups
internal import KafkaProtocol
internal import Linking
internal import Metadata
internal import Primitives
internal import Shard
internal import ShareGroups
internal import WireProtocol

/// Looks at a group and writes a link's revision in one turn of its coordinator, so that no client comes between.
struct GroupReviser: Sendable {
    typealias Reply = (Admin.MirroredGroupOutcome) -> Void

    let group: GroupID
    let decide: @Sendable (GroupStanding, MetadataImage) -> GroupRevision

    func revise(on shard: BrokerShard, reply: @escaping Reply) {
        guard let id = shard.groups.coordinatorPartition(of: group) else {
            let revision = decide(GroupStanding(), shard.image)
            let isEmpty = revision.commits.isEmpty && revision.replacements.isEmpty
            return reply(isEmpty ? revision.outcome : refused(.coordinatorNotAvailable))
        }
        shard.ask(shard.shard(of: id), { revise(in: id.index, on: $0, reply: $1) }, then: reply)
    }

    private func revise(
        in index: PartitionIndex, on shard: BrokerShard, isSecondLook: Bool = false, reply: @escaping Reply
    ) {
        guard let driver = shard.groups[index] else { return reply(refused(.notCoordinator)) }
        guard driver.isLoaded else { return reply(refused(.loadInProgress)) }
        let (summary, name) = (driver.coordinator.summary(of: group), ShareGroupID(group.rawValue))
        guard summary?.state != .dead else { return reply(refused(.coordinatorNotAvailable)) }
        var standing = GroupStanding()
        (standing.type, standing.hasMembers) = (summary?.type, summary?.state ?? .empty != .empty)
        standing.isSettled = !driver.coordinator.hasUnsettledOffsets(group)
        standing.committed = Dictionary(uniqueKeysWithValues: driver.coordinator.committedOffsets(of: group) ?? [])
        standing.shares = shard.queues.standings(of: name)
        let revision = decide(standing, shard.image)
        if !revision.rewinds.isEmpty {
            for (place, own, offset) in revision.rewinds { driver.moveBack(own, of: group, in: place, to: offset) }
            // The link then offers the group again, and sees whether the log has taken these commits.
            reply(refused(.loadInProgress))
        } else if !revision.removals.isEmpty {
            guard !isSecondLook else { return reply(refused(.coordinatorNotAvailable)) }
            driver.submit(.deleteOffsets(OffsetDeleteRequest(group: group, partitions: revision.removals))) { answer in
                if case .deleteOffsets(.failure(let refusal)) = answer { return reply(refused(refusal)) }
                // A client may have committed meanwhile, so the commits need another look.
                shard.schedule(afterMilliseconds: 0) {
                    revise(in: index, on: shard, isSecondLook: true) { reply($0.error == nil ? revision.outcome : $0) }
                }
            }
        } else if !revision.commits.isEmpty {
            var request = OffsetCommitRequest(group: group, partitions: revision.commits)
            request.isCopy = true
            driver.submit(.commitOffsets(request)) { answer in
                switch answer {
                case .commitOffsets(.success(let results)):
                    reply(results.compactMap(\.refusal).first.map(refused) ?? revision.outcome)
                case .commitOffsets(.failure(let refusal)): reply(refused(refusal))
                default: preconditionFailure("a commit was answered with \(answer)")
                }
            }
        } else if revision.replacements.isEmpty {
            reply(revision.outcome)
        } else if summary == nil {
            guard !isSecondLook else { return reply(refused(.coordinatorNotAvailable)) }
            driver.submit(.createShareGroup(group)) { answer in
                if case .createShareGroup(let refusal?) = answer, refusal != .groupIsNotEmpty {
                    return reply(refused(refusal))
                }
                // A member may have joined meanwhile. The next look waits until the coordinator has ended this step.
                shard.schedule(afterMilliseconds: 0) { revise(in: index, on: shard, isSecondLook: true, reply: reply) }
            }
        } else {
            shard.queues.submit(.replace(name, revision.replacements), of: name) { result in
                switch result {
                case .success: reply(revision.outcome)
                case .failure(.tooManySharePartitions):
                    let error = RPCError(
                        .refused, "its coordinator has too many share partitions",
                        remedy: "Raise myelin.share.partitions.max.")
                    reply(.with { $0.error = error })
                case .failure: reply(refused(.coordinatorNotAvailable))
                }
            }
        }
    }

    private func refused(_ refusal: GroupRefusal) -> Admin.MirroredGroupOutcome {
        .with { $0.error = RPCError(refusal, group: group.rawValue) }
    }
}
