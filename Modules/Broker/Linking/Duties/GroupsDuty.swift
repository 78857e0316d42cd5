// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Groups
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import WireProtocol

/// Gives the groups here the offsets, share states and settings that they have at the source.
///
/// It reads the positions, then the ends of the source's partitions, and writes the positions only when every mirror is
/// stable up to those ends. Whatever a consumer wrote before it committed is thus here before its offset is, so after a
/// failover no pipeline skips an input whose output was lost.
struct GroupsDuty: LinkDuty {
    static let name = "groups"
    static let intervalMilliseconds: Int64 = 1_000
    /// How long offsets may wait for the mirrors, or a comparison for the offsets, before that is a finding.
    static let patienceMilliseconds: Int64 = 10_000

    /// Positions that wait for the mirrors. Newer ones do not replace them: under constant traffic the mirrors would
    /// never reach the newest ends.
    private struct Snapshot {
        let source: SourceGroups
        let topics: [FollowedTopic]
        /// The source's groups, and those that only this cluster has and the link must change.
        let groups: [Admin.MirroredGroup]
        /// Those of them that the coordinators are told.
        let news: [Admin.MirroredGroup]
        let repairs: Bool
        var ends: MirrorEnds
        let readAt: Instant
    }

    private var pending: Snapshot?
    private var copied = CopiedOffsets()
    private var survey: GroupSurvey?
    /// The link's mirrors with their generations, as of the last round.
    private var generations: [TopicID: Int32] = [:]

    mutating func run(_ round: inout LinkRound, on host: LinkHost) async throws {
        guard round.link.parts.contains(.groups) else {
            self = GroupsDuty()
            if round.isOnDemand { try await LinkOffsetsService(host).rewind(in: &round) }
            return try await Self.findQueues(in: &round, on: host)
        }
        guard round.applies else { return try await compare(&round, on: host) }
        let mirrors = Dictionary(uniqueKeysWithValues: round.mirrors.map { ($0.topic.id, $0.tie.generation) })
        // Nothing that was read before a takeover is true after the failback.
        if generations.contains(where: { mirrors[$0.key] != $0.value }) { self = GroupsDuty() }
        // A failback leaves groups that only a comparison of all groups finds.
        if mirrors.contains(where: { $0.value > 0 && generations[$0.key] == nil }) { copied.repairedAt = nil }
        generations = mirrors
        guard !mirrors.isEmpty else { return }
        var snapshot = try await snapshot(in: round, on: host)
        if round.isOnDemand
            || survey.map({ host.runtime.now.milliseconds(since: $0.takenAt) >= GroupSurvey.intervalMilliseconds })
                ?? true
        {
            survey = try await GroupSurvey(of: snapshot.source, in: &round, on: host)
        }
        let milliseconds = round.isOnDemand ? Self.patienceMilliseconds : Self.intervalMilliseconds / 2
        let isReached = try await snapshot.ends.wait(for: .lastStableOffset, milliseconds: milliseconds, on: host)
        if isReached {
            pending = nil
            let outcomes = try await LinkOffsetsService(host).copy(
                snapshot.news, in: snapshot.topics.map(\.mirror.name), of: round.link, comparesOnly: false,
                findsRemovals: snapshot.repairs
            )
            let created = copied.settle(Array(zip(snapshot.news, outcomes)), of: snapshot.groups, in: &round)
            await host.record("OffsetCommit", created, in: &round)
            if snapshot.repairs { copied.repairedAt = host.runtime.now }
        } else {
            // The older snapshot is reached sooner, so a caller's new one does not replace it.
            pending = round.isOnDemand ? pending ?? snapshot : snapshot
            if host.runtime.now.milliseconds(since: snapshot.readAt) >= Self.patienceMilliseconds {
                snapshot.ends.reportHeldBack(in: &round)
            }
        }
        GroupInventory.check(snapshot.source, in: &round)
        copied.report(in: &round)
        survey?.report(of: snapshot.source, in: &round)
    }

    private func snapshot(in round: LinkRound, on host: LinkHost) async throws -> Snapshot {
        if let pending, !round.isOnDemand {
            // A mirror whose topic is gone would never reach its end.
            let followed = Set(try await Self.followed(in: round, on: host).map(\.mirror.id))
            if pending.topics.allSatisfy({ followed.contains($0.mirror.id) }) { return pending }
        }
        let (source, topics) = try await Self.read(in: round, on: host)
        let repairs = round.isOnDemand || copied.isRepairDue(at: host.runtime.now) || copied.missesPositions(in: source)
        let groups = source.messages + (repairs ? try await Self.strays(from: source, in: topics, round, host) : [])
        let news = repairs ? groups : copied.news(among: groups)
        let ends = try await MirrorEnds(of: news.isEmpty ? [] : topics, at: host.source(of: round.link))
        return Snapshot(
            source: source, topics: topics, groups: groups, news: news, repairs: repairs, ends: ends,
            readAt: host.runtime.now)
    }

    /// The source's positions, without those in topics that it has deleted or created anew.
    static func read(
        in round: LinkRound, on host: LinkHost
    ) async throws -> (groups: SourceGroups, topics: [FollowedTopic]) {
        let names = Dictionary(round.mirrors.map { ($0.tie.sourceTopic, $0.topic.name) }) { first, _ in first }
        guard !names.isEmpty else { return (SourceGroups(), []) }
        let source = try host.source(of: round.link)
        var groups = try await source.groups(mirrorNames: names, readsOffsets: true)
        groups.cut(at: try await source.ends(of: Set(groups.epochs.values.flatMap(\.values))))
        // Only a look after the offsets proves that they are not those of a new topic with an old name.
        let topics = try await followed(in: round, on: host)
        if topics.count < names.count { groups.keep(topics: Set(topics.map(\.mirror.name))) }
        return (groups, topics)
    }

    /// The groups here whose positions the link has to remove or cut, although the source has sent none.
    static func strays(
        from source: SourceGroups, in topics: [FollowedTopic], _ round: LinkRound, _ host: LinkHost
    ) async throws -> [Admin.MirroredGroup] {
        guard !topics.isEmpty else { return [] }
        let known = Set(source.ids).union(source.groupFaults.keys)
        let types = await host.groups.types()
        let others = types.keys.filter { !known.contains($0) }.sorted().map { id in
            Admin.MirroredGroup.with { $0.groupID = id.rawValue }
        }
        let outcomes = try await LinkOffsetsService(host).copy(
            others, in: topics.map(\.mirror.name), of: round.link, comparesOnly: true)
        let asked = Set(topics.map(\.source.name))
        var strays: [Admin.MirroredGroup] = []
        for (var group, outcome) in zip(others, outcomes) {
            if outcome.orphanCount > 0 {
                // A listing misses a group whose coordinator is moving, so only that coordinator can say it is gone.
                let names = try? await host.source(of: round.link).topics(
                    of: group.id, isShare: types[group.id] == .share)
                group.isShare = names?.isDisjoint(with: asked) == true
            }
            if group.isShare || outcome.otherCount > 0 { strays.append(group) }
        }
        return strays
    }

    private static func findQueues(in round: inout LinkRound, on host: LinkHost) async throws {
        round.leavesOut(
            "the link does not replicate them",
            remedy: "Add them with 'myelin link alter \(round.link.name) --with groups'.")
        let names = Dictionary(round.mirrors.map { ($0.tie.sourceTopic, $0.topic.name) }) { first, _ in first }
        guard !names.isEmpty else { return }
        var groups = try await host.source(of: round.link).groups(mirrorNames: names, readsOffsets: false)
        // A source that cannot list groups has no share groups.
        groups.listingFaults.removeAll { $0.kind == .unsupported }
        GroupInventory.checkUncopied(groups, in: &round)
    }

    private static func followed(in round: LinkRound, on host: LinkHost) async throws -> [FollowedTopic] {
        let found = try await host.sourceTopics(of: round)
        // That topic may hold a pipeline's output, so no offset is safe without its end.
        if let fault = found.faults.min(by: { $0.key < $1.key }) { throw fault.value }
        return round.followed(among: found)
    }
}
