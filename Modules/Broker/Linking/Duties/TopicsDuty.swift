// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// Starts a mirror of each topic that the link selects, and gives the mirrors their topics' partitions and settings.
///
/// It never deletes anything: a mirror outlives its topic at the source.
struct TopicsDuty: LinkDuty {
    static let name = "topics"
    static let intervalMilliseconds: Int64 = 2_000
    /// The topics in one command to the controller.
    private static let batchCount = 200

    /// The topics whose mirrors a comparison would have started.
    private var startable: [SourceTopic] = []

    mutating func run(_ round: inout LinkRound, on host: LinkHost) async throws {
        TopicsPlan.reportUnfollowed(in: &round)
        try await work(&round, on: host)
        for topic in startable {
            round.lags(topic.resource(in: round.link), "topic '\(topic.name)' has no mirror yet")
        }
    }

    private mutating func work(_ round: inout LinkRound, on host: LinkHost) async throws {
        let source = try host.source(of: round.link)
        let found = try await source.topics(named: TopicsPlan.namesToAsk(in: round))
        let plan = TopicsPlan(found, defaults: await host.cluster.metadata().configs, in: &round)
        let switched = plan.switchedNames(in: round)
        let successions = switched.isEmpty ? [:] : try await source.successions(of: switched)
        let settings = try await source.settings(SettingRole.asked, of: plan.sourceNames)
        plan.reportWithheld(settings, in: &round)

        try await Self.alter(plan.growth, in: &round, on: host)
        let mirrors = try await Self.settled(plan.mirrorSettings(by: settings, successions, in: round), on: host)
        for mirror in mirrors { mirror.report(in: &round) }
        let new = plan.newMirrors(in: &round)
        let first = new.map { plan.firstSettings(of: $0, by: settings) }
        let coming = Dictionary(first.map { ($0.name, Protection(settings: $0.wanted)) }) { $1 }
        // The source sends records to a mirror that it believes protected, so it hears of a loss beforehand.
        if case let lowered = mirrors.compactMap({ one in one.loweredProtection.map { (one.name, $0) } }),
            !lowered.isEmpty, round.applies
        {
            var unreported = round
            _ = try await announce(new, coming: coming.merging(lowered) { $1 }, in: &unreported, on: host)
        }
        try await Self.configure(mirrors, in: &round, on: host)
        let allowed = try await announce(new, coming: coming, in: &round, on: host)
        for batch in allowed.batches(of: Self.batchCount) {
            try await start(batch, batch.map { plan.firstSettings(of: $0, by: settings) }, in: &round, on: host)
        }
    }

    /// Tries the settings of mirrors without writing anything, until each has only those that the controller takes.
    ///
    /// It ends, since each attempt rules out one of the few values that a setting can get.
    /// - Parameter attempt: For each of these places in `mirrors`, the refusal or nil.
    /// - Returns: The refusals that no setting is to blame for, by place.
    private static func settle(
        _ mirrors: inout [MirrorSettings],
        attempt: ([(place: Int, mirror: MirrorSettings)]) async throws -> [SettingsObstacle?]
    ) async throws -> [Int: String] {
        var (open, obstacles) = (Array(mirrors.indices), [Int: String]())
        while !open.isEmpty {
            let refusals = try await attempt(open.map { ($0, mirrors[$0]) })
            open = zip(open, refusals).compactMap { place, refusal in
                guard let refusal else { return nil }
                if mirrors[place].refuse(refusal) { return place }
                obstacles[place] = refusal.reason
                return nil
            }
        }
        return obstacles
    }

    /// The mirrors with only those changes that the controller takes.
    private static func settled(_ mirrors: [MirrorSettings], on host: LinkHost) async throws -> [MirrorSettings] {
        var settled = mirrors.filter(\.changes.isEmpty)
        for var batch in mirrors.filter({ !$0.changes.isEmpty }).batches(of: batchCount) {
            // What is still refused then is reported by `alter`.
            _ = try await settle(&batch) { open in
                let command = AlterTopics(topics: open.map(\.mirror.alteration), validateOnly: true, isByLink: true)
                return try await host.cluster.command(command).map { result in
                    if case .failure(let refusal) = result { SettingsObstacle(refusal) } else { nil }
                }
            }
            settled += batch
        }
        return settled
    }

    private static func configure(
        _ settled: [MirrorSettings], in round: inout LinkRound, on host: LinkHost
    ) async throws {
        let changing = settled.filter { !$0.changes.isEmpty }
        guard round.applies else {
            for mirror in changing {
                let alteration = mirror.alteration
                round.lags(
                    mirror.resource(alteration.changes[0].name),
                    "mirror '\(mirror.name)' has yet to get \(alteration.told)")
            }
            return
        }
        let items = TopicsPlan.ownership(of: settled, in: round)
        try await host.own(items.gained, .settings, of: round.link)
        try await host.disown(items.lost, .settings, of: round.link)
        try await alter(changing.map(\.alteration), in: &round, on: host)
    }

    private static func alter(
        _ alterations: [AlterTopics.Alteration], in round: inout LinkRound, on host: LinkHost
    ) async throws {
        for batch in alterations.batches(of: batchCount) {
            let command = AlterTopics(topics: batch, validateOnly: !round.applies, isByLink: true)
            var done: [LinkChange] = []
            for (alteration, result) in zip(batch, try await host.cluster.command(command)) {
                let resource = "topic:\(alteration.name)"
                switch result {
                case .success where round.applies: done.append(LinkChange(resource, alteration.told))
                case .success: round.lags(resource, "mirror '\(alteration.name)' has yet to get \(alteration.told)")
                case .failure(let refusal):
                    round.lacks(resource, "mirror '\(alteration.name)' cannot get \(alteration.told): \(refusal)")
                }
            }
            await host.record("TopicAlter", done, in: &round)
        }
    }

    /// Tells a Myelin source of all the link's mirrors, also of those that are about to start.
    ///
    /// It runs in every round, so the source also learns of a mirror that was deleted.
    /// - Parameter wanted: The selected topics that have no mirror yet, and whose names are free here.
    /// - Returns: Those that may start.
    private func announce(
        _ wanted: [SourceTopic], coming: [String: Protection], in round: inout LinkRound, on host: LinkHost
    ) async throws -> [SourceTopic] {
        let source = try host.source(of: round.link)
        guard try await source.isMyelin() else { return wanted }
        let announcement = CopyAnnouncement(of: wanted, in: round)
        let request = announcement.request(from: host.broker, in: round, await host.cluster.image(), coming: coming)
        return announcement.allowed(by: try await source.call(Admin.copyAnnounce, request), in: &round)
    }

    private mutating func start(
        _ topics: [SourceTopic], _ settings: [MirrorSettings], in round: inout LinkRound, on host: LinkHost
    ) async throws {
        var settings = settings
        let obstacles = try await Self.settle(&settings) { [round] open in
            let mirrors = open.map { topics[$0.place].newMirror(with: $0.mirror.wanted, in: round) }
            return try await host.cluster.command(StartMirrors(link: round.link.name, mirrors, validateOnly: true)).map
            {
                if case .failure(let refusal) = $0 { SettingsObstacle(refusal) } else { nil }
            }
        }
        var ready: [(topic: SourceTopic, settings: MirrorSettings)] = []
        for (place, topic) in topics.enumerated() {
            if let obstacle = obstacles[place] {
                round.lacks(
                    topic.resource(in: round.link), "topic '\(settings[place].name)' cannot be created: \(obstacle)")
                continue
            }
            settings[place].report(in: &round)
            ready.append((topic, settings[place]))
        }
        guard round.applies, !ready.isEmpty else {
            startable += ready.map(\.topic)
            return
        }
        try await host.own(ready.flatMap(\.settings.fingerprints), .settings, of: round.link)
        let source = try host.source(of: round.link)
        let known = try await source.isMyelin() ? source.successions(of: ready.map(\.topic.name)) : [:]
        var command = StartMirrors(link: round.link.name, ready.map { $0.newMirror(with: $1.wanted, in: round) })
        for (place, new) in command.mirrors.enumerated() where known[new.sourceTopic]?.id == new.sourceID {
            command.mirrors[place].generation = known[new.sourceTopic]?.generation
        }
        command.mirrors = try await ErasurePeer(source, of: round.link, on: host).addingOrders(
            to: command.mirrors, in: &round)
        try await AccessDuty.reserve(for: &command.mirrors, in: &round, on: host)
        let names = Set(command.mirrors.map(\.sourceTopic))
        var started: [LinkChange] = []
        for (topic, result) in zip(
            ready.map(\.topic).filter { names.contains($0.name) }, try await host.cluster.command(command))
        {
            if case .failure(let refusal) = result {
                round.lacks(topic.resource(in: round.link), "\(refusal)")
                continue
            }
            started.append(LinkChange(topic.resource(in: round.link)))
        }
        await host.record("MirrorStart", started, in: &round)
    }

    /// The mirrors that a link would start, and what keeps others from starting.
    ///
    /// It changes nothing, and the link need not be stored yet.
    static func plannedMirrors(
        of link: Link, on host: LinkHost
    ) async throws -> (topics: [Admin.LinkedTopic], findings: [Admin.LinkFinding]) {
        var duty = TopicsDuty()
        var round = LinkRound(
            of: TopicsDuty.name, link, .compare, isOnDemand: true, image: await host.cluster.image())
        try await duty.work(&round, on: host)
        let topics = duty.startable.sorted { $0.name < $1.name }.map { topic in
            Admin.LinkedTopic.with {
                ($0.topic, $0.sourceTopic) = (link.mirrorName(of: topic.name), topic.name)
                $0.partitionCount = topic.partitionCount
            }
        }
        return (topics, round.report(at: host.runtime.wallClock).findings)
    }
}
