// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import Groups
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

/// A group as its coordinator describes it.
struct GroupFacts: Sendable {
    let group: GroupID
    /// `.groupNotFound` for a group that is not there.
    let refusal: GroupRefusal?
    let state: GroupState
    let type: GroupType
    /// Nil for a classic group.
    let modern: ModernDescription?
    let protocolType: String
    let protocolName: String
    let generation: GenerationID
    let members: [MemberMetadata]
    let principals: [MemberID: [String]]
    let blockers: Set<MemberID>

    init(_ description: Groups.GroupDescription) {
        group = description.group
        refusal = description.refusal
        state = description.state
        (type, modern) = (description.type, description.modern)
        protocolType = description.protocolType
        protocolName = description.protocolName
        generation = description.generation
        (members, principals) = (description.members, description.principals)
        blockers = description.blockers
    }

    /// The description of a group in a cluster that has no `__consumer_offsets` yet.
    init(missing id: GroupID) {
        group = id
        refusal = .groupNotFound
        state = .dead
        (type, modern) = (.classic, nil)
        protocolType = ""
        protocolName = ""
        generation = .none
        (members, principals) = ([], [:])
        blockers = []
    }
}

/// Lists, describes and deletes groups, through their coordinators.
struct GroupService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.groupList, .nothing) { request, access in
            var response = try await groupList(request) { access.keepListed(&$0, \.groupID) }
            if !access.allows(.cluster(.describe)) { response.leftOutCount = 0 }
            return response
        }
        methods.on(Admin.groupDescribe) { request, access in
            var response = try await groupDescribe(request)
            for (place, group) in response.groups.enumerated()
            where !group.configs.isEmpty && !access.allows(AccessNeed(.describeConfigs, .group, group.groupID)) {
                response.groups[place].configs = []
            }
            // Kafka's port hides these topics too, except in the opaque assignments of a classic group.
            for place in response.groups.indices where response.groups[place].groupType != "classic" {
                for member in response.groups[place].members.indices {
                    access.hideTopics(of: &response.groups[place].members[member])
                }
            }
            return response
        }
        methods.on(Admin.groupDelete) { request, _ in try await groupDelete(request) }
    }

    func groupList(
        _ request: Admin.GroupListRequest, hide: (inout [Admin.GroupSummary]) -> Void = { _ in }
    ) async throws -> Admin.GroupListResponse {
        try check(request.states, among: GroupState.allCases.map(\.rawValue), "state")
        try check(request.types, among: ["classic", "consumer", "share"], "type")
        try RequestLimits.check(prefixes: request.prefixes)
        let census = GroupCensus(ListRequest(states: request.states, types: request.types), prefixes: request.prefixes)
        let pager = GroupPager(node: node, method: Admin.groupList, census: census) { $0.map(summary) }
        return try await pager.answer(request, hide: hide)
    }

    private func summary(of group: GroupCensus.Entry) -> Admin.GroupSummary {
        .with {
            $0.groupID = group.listed.group.rawValue
            $0.state = group.listed.state.rawValue
            $0.groupType = group.listed.type.rawValue
            $0.protocolType = group.listed.protocolType
            $0.memberCount = Int32(group.memberCount)
            $0.coordinatorID = node.identity.id
        }
    }

    func groupDescribe(_ request: Admin.GroupDescribeRequest) async throws -> Admin.GroupDescribeResponse {
        try RequestLimits.requireSome(request.groupIDs, "group")
        try RequestLimits.checkRepeats(request.groupIDs, "group")
        let groups = try await node.ofCoordinators(
            request.groupIDs, Admin.groupDescribe, localOnly: request.localOnly,
            { ids in .with { ($0.groupIDs, $0.localOnly) = (ids, true) } }, \.groups
        ) { ids in
            await descriptionsHere(ids.map { GroupID($0) })
        } failed: { id, error in
            .with { ($0.groupID, $0.error) = (id, error) }
        }
        return .with { $0.groups = groups }
    }

    private func descriptionsHere(_ ids: [GroupID]) async -> [Admin.GroupDescription] {
        let descriptions = await describe(ids)
        let image = await node.image()
        return descriptions.map { group in
            .with {
                $0.groupID = group.group.rawValue
                if let refusal = group.refusal {
                    $0.error = RPCError(refusal, group: group.group.rawValue)
                    return
                }
                $0.state = group.state.rawValue
                $0.groupType = group.type.rawValue
                $0.protocolType = group.protocolType
                $0.protocolName = group.protocolName
                $0.coordinatorID = node.identity.id
                $0.generation = group.generation.rawValue
                $0.assignmentEpoch = group.modern?.assignmentEpoch.rawValue
                $0.members = group.shownMembers
                $0.configs = image.configEntries(of: .group($0.groupID)).map { name, value in
                    .with { ($0.name, $0.value, $0.origin) = (name, value, .group) }
                }
            }
        }
    }

    func groupDelete(_ request: Admin.GroupDeleteRequest) async throws -> Admin.GroupDeleteResponse {
        try RequestLimits.requireSome(request.groupIDs, "group")
        let validateOnly = request.validateOnly
        let groups = try await node.ofCoordinators(
            request.groupIDs, Admin.groupDelete, localOnly: request.localOnly,
            { ids in .with { ($0.groupIDs, $0.validateOnly, $0.localOnly) = (ids, validateOnly, true) } }, \.groups
        ) { ids in
            await deletionsHere(ids.map { GroupID($0) }, validateOnly: validateOnly)
        } failed: { id, error in
            .with { ($0.groupID, $0.error) = (id, error) }
        }
        return .with { $0.groups = groups }
    }

    private func deletionsHere(_ ids: [GroupID], validateOnly: Bool) async -> [Admin.GroupOutcome] {
        let refusals = validateOnly ? await deletionRefusals(ids) : await delete(ids)
        return zip(ids, refusals).map { id, refusal in
            .with {
                $0.groupID = id.rawValue
                $0.error = refusal.map { RPCError($0, group: id.rawValue) }
            }
        }
    }

    /// What `delete` would answer.
    private func deletionRefusals(_ ids: [GroupID]) async -> [GroupRefusal?] {
        await describe(ids).map { $0.refusal ?? ($0.members.isEmpty ? nil : .groupIsNotEmpty) }
    }

    private func delete(_ ids: [GroupID]) async -> [GroupRefusal?] {
        await node.ask { shard, reply in
            guard CoordinatedGroups(shard: shard).hasOffsetsTopic else { return reply(ids.map { _ in .groupNotFound }) }
            CoordinatedGroups(shard: shard).delete(ids) { reply($0.map(\.refusal)) }
        }
    }

    private func check(_ words: [String], among known: [String], _ noun: String) throws(RPCError) {
        for word in words where !known.contains(where: { $0.lowercased() == word.lowercased() }) {
            throw RPCError(
                .invalidRequest, "'\(word)' is not a valid group \(noun)",
                remedy: "Use \(known.joined(separator: ", ")).")
        }
    }

    func ensureOffsetsTopic() async throws(RPCError) {
        let isThere = await node.ask { $1(CoordinatedGroups(shard: $0).hasOffsetsTopic) }
        guard !isThere else { return }
        if case .failure(let refusal) = try await node.command(EnsureInternalTopic(.consumerOffsets)) {
            throw RPCError(refusal)
        }
    }
}

// MARK: Asking the coordinators

extension GroupService {
    /// One description for each id, in order.
    func describe(_ ids: [GroupID]) async -> [GroupFacts] {
        await node.ask { shard, reply in
            guard CoordinatedGroups(shard: shard).hasOffsetsTopic else {
                return reply(ids.map { GroupFacts(missing: $0) })
            }
            shard.groups.askEach(
                ids, { .describe($0) },
                { reply in
                    guard case .describe(let found) = reply else {
                        preconditionFailure("a describe was answered with \(reply)")
                    }
                    return found.map { GroupFacts($0) }
                }, then: reply)
        }
    }

    /// Committed offsets of each group, sorted by partition; in the order of `ids`.
    func committedOffsets(_ ids: [GroupID]) async -> [FetchedOffsets] {
        await node.ask { shard, reply in
            shard.groups.askEach(
                ids, { .fetchOffsets($0.map { OffsetFetchRequest(group: $0, partitions: nil) }) },
                { reply in
                    guard case .fetchOffsets(let found) = reply else {
                        preconditionFailure("a fetch of offsets was answered with \(reply)")
                    }
                    return found
                }, then: reply)
        }
    }
}

extension ClientAccess {
    fileprivate func hideTopics(of member: inout Admin.GroupMember) {
        keepDescribable(&member.assignment, .topic, \.topic)
        keepDescribable(&member.targetAssignment, .topic, \.topic)
        keepDescribable(&member.subscribedTopics, .topic, \.self)
    }
}
