// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import Groups
internal import Primitives
internal import Shard
internal import ShareGroups
internal import WireProtocol

/// How far groups are behind their partitions.
struct LagService: RPCSubject {
    /// The most offsets that are looked up at a time, since each can read a batch from the log.
    private static let lagQuestionCountMax = 256

    let node: NodeHandle

    private var groupService: GroupService { GroupService(node: node) }

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.groupLag) { request, access in
            var response = try await groupLag(request) { access.keepDescribable(&$0, .group, \.groupID) }
            guard access.authorizer != nil else { return response }
            access.keepDescribable(&response.groups, .group, \.groupID)
            if !access.allows(.cluster(.describe)) { response.leftOutCount = 0 }
            for place in response.groups.indices where response.groups[place].error == nil {
                let count = response.groups[place].partitions.count
                access.keepDescribable(&response.groups[place].partitions, .topic) { $0.topic }
                access.keepDescribable(&response.groups[place].obstacles, .topic, \.topic)
                if response.groups[place].partitions.count < count { response.groups[place].sumUp() }
            }
            return response
        }
    }

    func groupLag(
        _ request: Admin.GroupLagRequest, hide: (inout [Admin.GroupLag]) -> Void = { _ in }
    ) async throws -> Admin.GroupLagResponse {
        try RequestLimits.checkRepeats(request.groupIDs, "group")
        let topics = Set(request.topics)
        guard !request.groupIDs.isEmpty else {
            let census = GroupCensus(readersOf: request.memberlessCountMax == nil ? [] : topics)
            let pager = GroupPager(node: node, method: Admin.groupLag, census: census) {
                try await lags(of: $0.map(\.listed.group), topics)
            }
            return try await pager.answer(request) { groups in
                // These have expired since the census.
                groups.removeAll { $0.error?.code == .notFound }
                hide(&groups)
            }
        }
        let groups = try await node.ofCoordinators(
            request.groupIDs, Admin.groupLag, localOnly: request.localOnly,
            { ids in .with { ($0.groupIDs, $0.topics, $0.localOnly) = (ids, request.topics, true) } }, \.groups
        ) { ids in
            try await lags(of: ids.map { GroupID($0) }, topics)
        } failed: { id, error in
            .with { ($0.groupID, $0.error) = (id, error) }
        }
        return .with { $0.groups = groups }
    }

    /// The lag of groups that this broker coordinates.
    private func lags(of ids: [GroupID], _ topics: Set<String>) async throws(RPCError) -> [Admin.GroupLag] {
        let descriptions = await groupService.describe(ids)
        let lags = try await lags(of: descriptions.filter { $0.refusal == nil }, topics: topics)
        var next = lags.makeIterator()
        return descriptions.compactMap { description in
            guard let refusal = description.refusal else { return next.next() }
            return .with {
                $0.groupID = description.group.rawValue
                $0.error = RPCError(refusal, group: $0.groupID)
            }
        }
    }

    /// Asks the leaders for all groups at once, and only once for an offset at which several groups stand.
    ///
    /// - Parameter topics: The topics to include, or empty for all.
    private func lags(of groups: [GroupFacts], topics: Set<String>) async throws(RPCError) -> [Admin.GroupLag] {
        guard !groups.isEmpty else { return [] }
        let partitions = try await partitions(of: groups).map { ofGroup in
            ofGroup.filter { topics.isEmpty || topics.contains($0.partition.topic) }
        }
        var places: [PartitionQuestion: Int] = [:]
        var questions: [PartitionQuestion] = []
        let asked = partitions.map { ofGroup in
            ofGroup.map { each in
                let question = PartitionQuestion(
                    topic: each.partition.topic, partition: each.partition.partition, offset: each.progress?.offset)
                let place = places[question] ?? questions.count
                if places.updateValue(place, forKey: question) == nil { questions.append(question) }
                return (partition: each, place: place)
            }
        }
        var answers: [Result<PartitionAnswer, RPCError>] = []
        for start in stride(from: 0, to: questions.count, by: Self.lagQuestionCountMax) {
            answers += await LookupService(node: node).look(
                up: Array(questions[start...].prefix(Self.lagQuestionCountMax)))
        }
        let now = await node.ask { $1($0.wallClock) }
        let obstacles: GroupObstacles = await node.ask { $1(GroupObstacles($0)) }
        return zip(groups, asked).map { group, asked in
            .with {
                $0.groupID = group.group.rawValue
                ($0.state, $0.groupType) = (group.state.rawValue, group.type.rawValue)
                $0.partitions = asked.map { lag($0.partition, answers[$0.place], at: now) }
                $0.obstacles = obstacles.of(group)
                $0.sumUp()
            }
        }
    }

    private func partitions(of groups: [GroupFacts]) async throws(RPCError) -> [[GroupPartition]] {
        let consumers = groups.filter { $0.type != .share }.map(\.group)
        var offsets = (consumers.isEmpty ? [] : await groupService.committedOffsets(consumers)).makeIterator()
        let image = await node.image()
        var partitions: [[GroupPartition]] = []
        for group in groups {
            let progress: [TopicPartition: GroupProgress]
            if group.type != .share, let fetched = offsets.next() {
                if let refusal = fetched.refusal { throw RPCError(refusal, group: group.group.rawValue) }
                let committed = fetched.partitions.compactMap { each in each.committed.map { (each.partition, $0) } }
                progress = GroupProgress.all(committed: committed, in: image)
            } else {
                progress = try await groupService.shareProgress(of: group.group)
            }
            partitions.append(group.partitions(progress: progress, in: image))
        }
        return partitions
    }

    private func lag(
        _ asked: GroupPartition, _ answer: Result<PartitionAnswer, RPCError>, at now: Timestamp
    ) -> Admin.PartitionLag {
        .with {
            $0.topic = asked.partition.topic
            $0.partition = asked.partition.partition
            $0.committedOffset = asked.progress?.offset
            $0.inFlightCount = asked.progress?.share?.inFlightCount
            $0.memberID = asked.member?.memberID.rawValue ?? ""
            $0.clientID = asked.member?.clientID ?? ""
            $0.clientHost = asked.member?.clientHost ?? ""
            switch answer {
            case .failure(let error): $0.error = error
            case .success(let found):
                $0.logStartOffset = found.logStartOffset
                $0.highWatermark = found.highWatermark
                guard let committed = asked.progress?.offset else { return }
                let lag = found.lag(after: committed, found.unread)
                    .withoutFinished(in: asked.progress?.share, below: found.highWatermark)
                $0.recordLag = lag.recordCount
                $0.timeLagMilliseconds = lag.time.milliseconds(at: now)
            }
        }
    }
}
