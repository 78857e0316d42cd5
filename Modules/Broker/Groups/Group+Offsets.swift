// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension Group {
    /// Commits offsets, if the member is allowed to commit for the current generation.
    ///
    /// - Parameter producer: The producer whose transaction includes the commit, if any.
    mutating func commit(
        _ request: OffsetCommitRequest, in producer: (id: ProducerID, epoch: ProducerEpoch)? = nil,
        for token: RequestToken, _ context: inout StepContext
    ) {
        do throws(GroupRefusal) {
            try validateCommit(request, isTransactional: producer != nil, in: context.cluster)
            try context.checkRoomForAppend()
        } catch {
            return context.reply(token, .commitOffsets(.failure(error)))
        }
        if state == .stable || state == .preparingRebalance {
            restartSession(of: request.member.memberID, &context)
        }
        let expiresAt = request.retentionMilliseconds.map { context.wall.advanced(byMilliseconds: $0) } ?? .none
        var records: [GroupRecord] = []
        let void = voidPartitions(in: request, context.cluster)
        let results = request.partitions.map { partition in
            guard !void.contains(partition.partition) else {
                return PartitionResult(partition: partition.partition, refusal: .topicWasDeleted)
            }
            let metadata = partition.metadata ?? ""
            let limit = context.limits.offsetMetadataLengthMax
            guard metadata.utf16.count <= limit, metadata.utf8.count <= textByteCountMax else {
                return PartitionResult(
                    partition: partition.partition, refusal: .offsetMetadataTooLarge(limit: limit))
            }
            var committed = CommittedOffset(
                offset: partition.offset, leaderEpoch: partition.leaderEpoch, metadata: metadata,
                committedAt: context.wall, expiresAt: expiresAt, topicID: partition.topicID)
            if let cutEpoch = context.cluster.cutEpoch(ofMirror: partition.partition) {
                let earlier = offsets[partition.partition]?.mirrorMark
                let copied = request.isCopy ? partition.offset : earlier?.cutEpoch == cutEpoch ? earlier?.copied : nil
                committed.mirrorMark = MirrorMark(cutEpoch: cutEpoch, copied: copied, isCopy: request.isCopy)
                // No version of the record has both a mark and an expiry.
                committed.expiresAt = .none
            }
            records.append(.offsetCommitted(id, partition.partition, committed))
            return PartitionResult(partition: partition.partition, refusal: nil)
        }
        guard !records.isEmpty else { return context.reply(token, .commitOffsets(.success(results))) }
        guard let producer else { return send(records, then: .commitReply(token, results), &context) }
        noteSent(records, in: producer.id)
        context.append(records, in: producer.id, producer.epoch, then: .commitReply(token, results))
    }

    /// Replaces a commit, unless the group has made or is making a later one.
    mutating func moveBack(
        _ committed: CommittedOffset, in partition: TopicPartition, to offset: Offset, _ context: inout StepContext
    ) {
        guard state != .dead, offsets[partition] == committed, !offsets.isInFlight(partition),
            !pendingOffsets.contains(partition), (try? context.checkRoomForAppend()) != nil
        else { return }
        var moved = committed
        (moved.offset, moved.leaderEpoch) = (offset, .none)
        send([.offsetCommitted(id, partition, moved)], then: .nothing, &context)
    }

    private func validateCommit(_ request: OffsetCommitRequest, isTransactional: Bool, in cluster: any ClusterView)
        throws(GroupRefusal)
    {
        guard state != .dead else { throw .coordinatorNotAvailable }
        if let modern { return try modern.validateCommit(request, isTransactional: isTransactional, in: cluster) }
        // A client that is not a member, such as an admin tool, may commit while the group is empty.
        if request.generation < .zero, state == .empty { return }
        // Before KIP-447, a transactional commit carried no member or generation.
        if isTransactional, !request.namesMember { return }
        guard request.namesMember else { throw .unknownMember }
        try validate(request.member)
        guard request.generation == generation else { throw .illegalGeneration(current: generation) }
        // The member knows the new generation but not its assignment yet, so it cannot have consumed anything in it.
        guard state != .completingRebalance || isTransactional else { throw .rebalanceInProgress }
    }

    /// The partitions whose offsets the member may have from a deleted topic. Clients commit by name, so such an offset
    /// would make the group skip records of a new topic with that name.
    private func voidPartitions(in request: OffsetCommitRequest, _ cluster: any ClusterView) -> Set<TopicPartition> {
        let named = request.partitions.lazy.map(\.partition)
        guard let member = modern?.members[request.member.memberID] else {
            return deletedTopics.isEmpty ? [] : Set(named.filter { deletedTopics.contains($0.topic) })
        }
        // A holding has only the id of its topic. While one is of a deleted topic, no other name can be trusted.
        let held = member.progress.holdings.map(\.partition)
        guard Set(held.map(\.topic)).contains(where: { cluster.topic($0) == nil }) else { return [] }
        let existing = cluster.byTopic(held.sorted()).flatMap { topic in
            topic.partitions.map { TopicPartition(topic: topic.name, partition: $0) }
        }
        return Set(named).subtracting(existing)
    }

    func fetch(_ request: OffsetFetchRequest) -> [FetchedOffsets.Partition] {
        let isVisible = state != .dead
        guard let partitions = request.partitions else {
            guard isVisible else { return [] }
            return offsets.committed.map { partition, committed in
                fetched(partition, committed, requiresStable: request.requiresStable)
            }
        }
        return partitions.map { wanted in
            var committed = isVisible ? offsets[wanted.partition] : nil
            if let known = committed?.topicID, known != .zero, wanted.topicID != .zero, known != wanted.topicID {
                committed = nil
            }
            return fetched(wanted.partition, committed, requiresStable: request.requiresStable)
        }
    }

    private func fetched(
        _ partition: TopicPartition, _ committed: CommittedOffset?, requiresStable: Bool
    ) -> FetchedOffsets.Partition {
        guard requiresStable, !pendingOffsets.isEmpty,
            pendingOffsets.contains(partition, after: offsets.order(of: partition) ?? .min)
        else {
            return FetchedOffsets.Partition(partition: partition, committed: committed)
        }
        return FetchedOffsets.Partition(partition: partition, committed: nil, isUnstable: true)
    }

    mutating func deleteOffsets(_ request: OffsetDeleteRequest, for token: RequestToken, _ context: inout StepContext) {
        do throws(GroupRefusal) {
            try validateOffsetDelete()
            try context.checkRoomForAppend()
        } catch {
            return context.reply(token, .deleteOffsets(.failure(error)))
        }
        var records: [GroupRecord] = []
        let results = request.partitions.map { partition in
            guard !isSubscribed(to: partition.topic) else {
                return PartitionResult(partition: partition, refusal: .groupSubscribedToTopic)
            }
            if offsets.mayContain(partition) { records.append(.offsetRemoved(id, partition)) }
            return PartitionResult(partition: partition, refusal: nil)
        }
        guard !records.isEmpty else { return context.reply(token, .deleteOffsets(.success(results))) }
        send(records, then: .deleteOffsetsReply(token, results), &context)
    }

    private func validateOffsetDelete() throws(GroupRefusal) {
        guard type != .share else { throw .groupNotFound }
        switch state {
        case .dead: throw .groupNotFound
        case .empty: break
        case .preparingRebalance, .completingRebalance, .stable:
            // The coordinator knows the members' subscriptions only for the consumer protocol.
            guard usesConsumerProtocol else { throw .groupIsNotEmpty }
        }
    }

    private mutating func send(_ records: [GroupRecord], then continuation: Continuation, _ context: inout StepContext)
    {
        noteSent(records)
        context.append(records, then: continuation)
    }

    /// Records that these records of the group are being appended.
    mutating func noteSent(_ records: [GroupRecord], in producer: ProducerID? = nil) {
        mayBeInLog = true
        for record in records {
            switch record {
            case .offsetCommitted(_, let partition, _) where producer != nil:
                if let producer { pendingOffsets.sent(partition, in: producer) }
            case .offsetCommitted(_, let partition, _), .offsetRemoved(_, let partition): offsets.sent(partition)
            case .groupChanged, .groupRemoved, .modern: break
            }
        }
    }

    // MARK: Expiry

    /// The offsets whose retention has passed at `wall`, sorted, and whether the group has no others (KIP-211).
    func expiredOffsets(at wall: Timestamp, _ limits: GroupLimits) -> (expired: [TopicPartition], none: Bool) {
        guard !offsets.isEmpty else { return ([], pendingOffsets.isEmpty) }
        guard let start = retentionStart else { return ([], false) }
        var expired: [TopicPartition] = []
        var leavesNone = pendingOffsets.isEmpty
        for partition in offsets.partitions {
            guard !isSubscribed(to: partition.topic), !offsets.isInFlight(partition),
                !pendingOffsets.contains(partition),
                let committed = offsets[partition],
                isExpired(committed, since: start(committed), at: wall, limits)
            else {
                leavesNone = false
                continue
            }
            expired.append(partition)
        }
        return (expired, leavesNone)
    }

    /// Gives the time from which an offset's retention counts; nil while no offset of the group may expire.
    private var retentionStart: ((CommittedOffset) -> Timestamp)? {
        if let emptiedAt = modern?.header.emptiedAt { return { max(emptiedAt, $0.committedAt) } }
        guard protocolType != nil else { return { $0.committedAt } }
        switch state {
        case .empty:
            let emptySince = stateChangedAt
            // A client that is not a member may commit after the group became empty.
            return { emptySince == .none ? $0.committedAt : max(emptySince, $0.committedAt) }
        case .stable where usesConsumerProtocol && subscribedTopics != nil:
            return { $0.committedAt }
        case .stable, .preparingRebalance, .completingRebalance, .dead:
            return nil
        }
    }

    private func isExpired(
        _ committed: CommittedOffset, since start: Timestamp, at wall: Timestamp, _ limits: GroupLimits
    ) -> Bool {
        if committed.expiresAt != .none { return wall >= committed.expiresAt }
        return wall >= start.advanced(byMilliseconds: limits.offsetsRetentionMilliseconds)
    }
}
