// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Primitives
package import Tenancy
internal import WireProtocol

/// The consumer groups of one cluster.
package struct ClusterGroups: ClusterPart {
    let cluster: ClusterEnvironment
    let memory: GroupMemory

    /// The most groups in one call to the cluster.
    private static let groupBatchCount = 100

    /// The most groups without members that one broker reports as readers of a topic, for a page or an audit.
    static let readerCountMax: Int32 = 500

    /// Reads the groups with members and the most active others into `memory`.
    func readAll() async throws {
        do {
            let list = try await admin.groupList(memberlessCountMax: Admin.watchedGroupCountMax)
            // The workers of Kafka Connect form a group too, but it reads no topic.
            let listed = list.groups.filter { $0.protocolType != "connect" }.map(\.groupID)
            await memory.noteListing(Set(listed), leftOutCount: list.leftOutCount)
            // The list lacks the groups of a broker that is down. Asking by name tells those from deleted ones.
            let names = Set(listed + (await memory.names)).sorted()
            for start in stride(from: 0, to: names.count, by: Self.groupBatchCount) {
                try await read(groups: Array(names[start...].prefix(Self.groupBatchCount)))
            }
        } catch {
            await memory.noteSilence(of: memory.names)
            throw error
        }
    }

    /// Reads all groups again if the cluster answers and they fit into one call. More are left to the job.
    func readAllIfFew() async {
        guard health.answers, await memory.count <= Self.groupBatchCount else { return }
        try? await cluster.within(.pagePart) { try await readAll() }
    }

    /// The group as it was seen last, without a question to the cluster.
    package func lastSeen(_ name: String) async -> GroupStatus? { await memory.group(name) }

    /// The group as it is now, or else as it was seen last; nil if there is no such group.
    package func describe(_ name: String) async throws -> GroupStatus? {
        let known = await memory.group(name)
        do {
            try cluster.requireAnswers()
            try await cluster.within(.pagePart) { if let error = try await read(groups: [name]) { throw error } }
        } catch {
            guard known != nil else { throw error }
            await memory.noteSilence(of: [name])
        }
        return await memory.group(name)
    }

    /// Those of some groups that the cluster does not have. That the memory lacks a group proves nothing, since its
    /// broker may have been down since the portal started.
    func missing(among names: Set<String>) async throws -> [String] {
        let unknown = names.subtracting(await memory.names).sorted()
        var missing: [String] = []
        for start in stride(from: 0, to: unknown.count, by: Self.groupBatchCount) {
            let found = try await admin.describeGroups(Array(unknown[start...].prefix(Self.groupBatchCount)))
            missing += found.filter { $0.error?.code == .notFound }.map(\.groupID)
        }
        return missing
    }

    /// The latest readings of some groups, and the names that the cluster does not have. A group is in neither while
    /// its broker does not answer. Only the groups that the job leaves out cost calls, and a hundred share each.
    package func lastSeen(_ names: Set<String>) async -> (groups: [String: GroupStatus], missing: Set<String>) {
        var gone: Set<String> = []
        if health.answers, !names.isEmpty,
            let absent = try? await cluster.within(.call, { try await missing(among: names) })
        {
            gone = Set(absent)
            let others = names.subtracting(await memory.names + absent).sorted()
            try? await cluster.within(.call) {
                for start in stride(from: 0, to: others.count, by: Self.groupBatchCount) {
                    try await read(groups: Array(others[start...].prefix(Self.groupBatchCount)))
                }
            }
        }
        var groups: [String: GroupStatus] = [:]
        for name in names { groups[name] = await memory.group(name) }
        return (groups, gone)
    }

    /// - Returns: Why a group could not be read; nil if each was read or does not exist.
    @discardableResult
    private func read(groups names: [String]) async throws -> RPCError? {
        let now = clock.now
        let descriptions = try await admin.describeGroups(names)
        var (readings, gone, silent): ([GroupStatus], [String], [String]) = ([], [], [])
        var trouble: RPCError?
        for (description, lag) in zip(descriptions, try await admin.groupLag(names)) {
            switch description.error ?? lag.error {
            case nil: readings.append(GroupStatus(description, lag, in: cluster.name, at: now))
            case let error? where error.code == .notFound: gone.append(description.groupID)
            case let error?:
                silent.append(description.groupID)
                trouble = error
            }
        }
        await memory.note(readings)
        await memory.forget(gone)
        await memory.noteSilence(of: silent)
        return trouble
    }
}

extension GroupStatus {
    fileprivate init(_ group: Admin.GroupDescription, _ lag: Admin.GroupLag, in environment: String, at now: Timestamp)
    {
        let members = group.members.map { member -> Member in
            let assignment = member.assignment.map { ($0.topic, $0.partitions.map(\.rawValue)) }
            var seen = Member(
                id: member.memberID, clientID: member.clientID, host: String(member.clientHost.trimmingPrefix("/")),
                assignment: Dictionary(assignment, uniquingKeysWith: +))
            seen.isClassic = member.isClassic
            seen.blocksRebalance = member.blocksRebalance
            return seen
        }
        let topics = Dictionary(grouping: lag.partitions, by: \.topic).map { TopicLag($0, $1.map(PartitionLag.init)) }
        self.init(
            group.groupID, in: environment, state: group.state, members: members,
            topics: topics.sorted { $0.name < $1.name }, at: now)
        kind = Kind(rawValue: group.groupType) ?? .classic
        for config in group.configs { settings[config.name] = config.value }
        for obstacle in lag.obstacles { obstacles[obstacle.topic] = "\(obstacle.reason). \(obstacle.remedy)" }
    }
}

extension Offset {
    /// A client may commit any number. A negative one counts as 0, so that the distance of two commits cannot overflow.
    var asPosition: Offset { Swift.max(self, .zero) }
}

extension PartitionLag {
    fileprivate init(_ lag: Admin.PartitionLag) {
        self.init(
            lag.partition.rawValue, committed: lag.committedOffset?.asPosition.rawValue,
            end: lag.error == nil ? lag.highWatermark.rawValue : nil, lag: lag.recordLag,
            lagMilliseconds: lag.timeLagMilliseconds)
        (start, inFlightCount) = (lag.logStartOffset.rawValue, lag.inFlightCount)
    }
}
