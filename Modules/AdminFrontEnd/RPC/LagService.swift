// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Groups
internal import Primitives
internal import Shard
internal import WireProtocol

extension AdminService {
    func groupLag(_ request: Admin.GroupLagRequest) async throws -> Admin.GroupLagResponse {
        let topics = Set(request.topics)
        guard !request.groupIDs.isEmpty else {
            let groups = try await ofEveryBroker(
                Admin.groupLag, .with { ($0.topics, $0.localOnly) = (request.topics, true) },
                localOnly: request.localOnly, \.groups
            ) { [self] in try await lags(of: try await listedGroups().map(\.group), topics) }
            return .with { $0.groups = groups.items.sorted { $0.groupID < $1.groupID } }
        }
        let groups = try await ofCoordinators(
            request.groupIDs, Admin.groupLag, localOnly: request.localOnly,
            { ids in .with { ($0.groupIDs, $0.topics, $0.localOnly) = (ids, request.topics, true) } }, \.groups
        ) { [self] ids in
            try await lags(of: ids.map { GroupID($0) }, topics)
        } failed: { id, error in
            .with { ($0.groupID, $0.error) = (id, error) }
        }
        return .with { $0.groups = groups }
    }

    /// The lag of groups that this broker coordinates.
    private func lags(of ids: [GroupID], _ topics: Set<String>) async throws(RPCError) -> [Admin.GroupLag] {
        let descriptions = await describe(ids)
        let known = await knownGroups(ifMissingIn: descriptions)
        var lags: [Admin.GroupLag] = []
        for description in descriptions {
            guard let refusal = description.refusal else {
                lags.append(try await lag(of: description, topics: topics))
                continue
            }
            lags.append(
                .with {
                    $0.groupID = description.group.rawValue
                    $0.error = RPCError(refusal, group: $0.groupID, known: known)
                })
        }
        return lags
    }

    /// - Parameter topics: The topics to include, or empty for all.
    func lag(of group: GroupFacts, topics: Set<String>) async throws(RPCError) -> Admin.GroupLag {
        let partitions = try await partitions(of: group).filter {
            topics.isEmpty || topics.contains($0.partition.topic)
        }
        let answers = await look(
            up: partitions.map {
                PartitionQuestion(
                    topic: $0.partition.topic, partition: $0.partition.partition, offset: $0.committed?.offset)
            })
        let now = await ask { $1($0.wallClock) }
        return .with {
            $0.groupID = group.group.rawValue
            $0.state = group.state.rawValue
            $0.partitions = zip(partitions, answers).map { lag($0, $1, at: now) }
            $0.sumUp()
        }
    }

    private func partitions(of group: GroupFacts) async throws(RPCError) -> [GroupPartition] {
        let fetched = await committedOffsets([group.group])
        if let refusal = fetched.first?.refusal { throw RPCError(refusal, group: group.group.rawValue) }
        var committed: [TopicPartition: CommittedOffset] = [:]
        for partition in fetched.first?.partitions ?? [] { committed[partition.partition] = partition.committed }
        return group.partitions(committed: committed, in: await image())
    }

    private func lag(
        _ asked: GroupPartition, _ answer: Result<PartitionAnswer, RPCError>, at now: Timestamp
    ) -> Admin.PartitionLag {
        .with {
            $0.topic = asked.partition.topic
            $0.partition = asked.partition.partition
            $0.committedOffset = asked.committed?.offset
            $0.memberID = asked.member?.memberID.rawValue ?? ""
            $0.clientID = asked.member?.clientID ?? ""
            $0.clientHost = asked.member?.clientHost ?? ""
            switch answer {
            case .failure(let error): $0.error = error
            case .success(let found):
                $0.logStartOffset = found.logStartOffset
                $0.highWatermark = found.highWatermark
                guard let committed = asked.committed?.offset else { return }
                let lag = found.lag(after: committed, found.unread(after: committed))
                $0.recordLag = lag.recordCount
                $0.timeLagMilliseconds = lag.time.milliseconds(at: now)
            }
        }
    }
}
