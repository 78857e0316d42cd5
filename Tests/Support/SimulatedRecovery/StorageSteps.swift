// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import SimulatedCluster
import Simulation
import WireProtocol

/// What the operator does with tiered storage and with data folders.
final class StorageSteps {
    /// The folders of a site, in the order of its machines.
    private struct Backup {
        let site: Site
        let disks: [SimulatedDisk]
        /// When the first folder was copied.
        let time: Nanoseconds
        let era: Int
    }

    private let op: Operator
    private var backup: Backup?

    private var apps: Applications { op.apps }
    private var model: Model { op.model }
    private var world: World { op.world }
    private var dice: Dice { op.dice }
    var tiered: [Applications.Topic] { apps.topics.filter(\.terms.isTiered) }
    private var queues: [Applications.Topic] {
        apps.topics.filter { apps.readers.contains(.queue) && !$0.isTransactional && !$0.isCompacted }
    }
    /// Whether history may be rewritten: no failback is pending, and no group depends on the standby.
    var isSettled: Bool { op.phase != .takenOver && apps.movedReaders.isEmpty }

    init(_ op: Operator) { self.op = op }

    var steps: [Operator.Step] {
        [
            .init("tiers a topic", 3, for: [.folders]) {
                try await self.tier(
                    at: self.op.phase == .linked && self.dice.chance(1, in: 2) ? self.op.standby : self.op.primary)
            },
            .init("flushes and verifies", 1, for: [.restores, .strangers], if: !self.tiered.isEmpty, verify),
            .init("undeletes a topic", 2, for: [.restores], if: !self.tiered.isEmpty && self.isSettled, undelete),
            .init("loses the cluster", 6, for: [.restores], if: !self.tiered.isEmpty, loseCluster),
            .init("works without the store", 3, for: [.groups], if: self.queues.count > 0, loseStore),
            .init(
                "takes a backup", 10, for: [.folders], if: self.backup?.era != self.op.era && self.isSettled, takeBackup
            ),
            .init(
                "starts old folders", 12, for: [.folders], if: self.backup?.era == self.op.era && self.isSettled,
                startOldFolders),
        ]
    }

    private func tier(at tool: SiteClient) async throws {
        let topic = dice.pick(apps.topics)
        guard await op.alter(.topic, topic.name, op.tierSettings(), at: tool) else { return }
        try await apps.adoptTerms(of: topic)
        guard dice.chance(2, in: 3, favoured: .folders) else { return }
        // The local log is freed.
        _ = await op.flush(topic, at: tool)
        await op.wait(milliseconds: 2_500)
        if dice.chance(1, in: 2, favoured: .folders) { try await op.restart(tool.site) }
    }

    private func verify() async throws {
        let topic = dice.pick(tiered)
        guard await op.flush(topic) else { return }
        for partition in topic.partitions {
            let request = Admin.TierVerifyRequest.with { ($0.topic, $0.partition) = (topic.name, partition.partition) }
            guard case .success(let response) = await op.primary.call(Admin.tierVerify, request) else { continue }
            model.expect(response.flaws.allSatisfy { $0.kind == .garbage }, "the store is intact", "\(response.flaws)")
        }
    }

    /// A queue has finished all but its newest jobs, which are local, when the store fails.
    private func loseStore() async throws {
        let topic = dice.pick(queues)
        guard await op.alter(.topic, topic.name, op.tierSettings(), at: op.primary) else { return }
        try await apps.adoptTerms(of: topic)
        try await op.configureQueue()
        try await apps.write(to: topic)
        try await apps.audit()
        for _ in 0..<2 { try await apps.read(topic, by: .queue) }
        guard await op.flush(topic) else { return }
        await op.wait(milliseconds: 2_500)
        let store = op.primary.site.identity.store
        store.isAway = true
        defer { store.isAway = false }
        try await op.restart(op.primary.site)
        // Brokers that all start together cannot tell that from a backup, and withhold topics with a subject.
        await op.privacy?.serveUnchecked(true)
        try await workOnNewestJobs(of: topic)
        await op.privacy?.serveUnchecked(false)
    }

    private func workOnNewestJobs(of topic: Applications.Topic) async throws {
        let entries = apps.newEntries(for: topic)
        guard try await Writer(op.primary, model).write(entries) else { return }
        model.apply(topic.terms, to: topic.name)
        let partition = entries[0].partition
        guard let id = op.primary.id(of: topic.name),
            model.entries.filter({ $0.partition == partition && $0.fate == .committed }).dropLast(entries.count)
                .allSatisfy({
                    if case .done? = $0.progress[.queue] { true } else { false }
                })
        else { return }
        model.suspect = "an outage of the store"
        let view = Model.View(partition: partition, records: entries.map { ($0.number, $0.offset ?? .zero) })
        try await GroupClient(client: op.primary, model: model, tasks: op.scene.tasks, view: view).work(on: id)
    }

    // MARK: Restores

    private func undelete() async throws {
        let topic = dice.pick(tiered)
        try await apps.endTransaction()
        if dice.chance(2, in: 3) { _ = await op.flush(topic) }
        let left = try await deleteAndRestore(topic)
        try await apps.move(to: op.primary.site)
        model.suspect = "an undelete"
        try await apps.audit { Model.Excuse(left: $0 === topic ? left : []) }
        try await apps.checkAccess(mayDiffer: true)
    }

    private func deleteAndRestore(_ topic: Applications.Topic) async throws(Stall) -> [Range<Offset>] {
        try await op.primary.insist(Admin.topicDelete, .atOnce([topic.name])) { $0.topics[0].error }
        (op.promisedUntil, op.era) = (0, op.era + 1)
        await op.wait(milliseconds: dice.pick([20, 1_000]))
        try await op.privacy?.actWhileDeleted(topic)
        return try await restore(topic)
    }

    /// - Returns: The offsets that the command says it has restored.
    private func restore(_ topic: Applications.Topic) async throws(Stall) -> [Range<Offset>] {
        let response = try await op.primary.insist(Admin.topicRestore, .with { $0.name = topic.name })
        world.tell(
            "restores \(topic.name): \(response.partitions.map { $0.startOffset..<$0.endOffset }) \(response.warnings)")
        world.tally.reach(.topicRestored)
        let left = response.partitions.map { $0.startOffset..<$0.endOffset }
        // Groups lose their offsets with the topic.
        model.mayRepeat(topic.name, since: 0)
        await op.wait(milliseconds: 20)
        checkPromises(about: topic, left)
        return left
    }

    private func checkPromises(about topic: Applications.Topic, _ left: [Range<Offset>]) {
        model.expect(left.isEmpty || left.count == topic.partitions.count, "topics keep their partitions", topic.name)
        for (place, partition) in topic.partitions.enumerated() {
            let (end, promised) = (left.dropFirst(place).first?.upperBound ?? .zero, op.flushed[partition] ?? .zero)
            model.expect(
                end >= promised, "the store has what a flush has promised", "\(partition): \(end) of \(promised)")
        }
    }

    /// Both sites lose their folders. The primary comes back from its store, and gets a new standby.
    private func loseCluster() async throws {
        if !apps.readers.isEmpty, dice.chance(1, in: 3) { return try await loseClusterTwice() }
        if dice.chance(3, in: 4) {
            try await op.claimStore(at: op.primary)
            _ = await op.primary.call(Admin.clusterSnapshot, .init())
            if dice.chance(1, in: 2) { try await apps.act() }
        }
        for topic in tiered { try await apps.write(to: topic) }
        let torn = tiered.first { $0.isTransactional && dice.chance(1, in: 2) }
        if let torn {
            // Only full pieces are uploaded, so the store lacks the transaction's marker.
            let settings = ["myelin.tier.piece.bytes": "1024", "myelin.tier.upload.interval.ms": "60000"]
            await op.alter(.topic, torn.name, settings, at: op.primary)
            try await apps.endTransaction()
            _ = await op.flush(torn)
            // It begins a segment, where the leader knows its backlog to the byte.
            await op.wait(milliseconds: 1_100)
            try await apps.writePieceOfTransaction(to: torn)
        }
        if dice.chance(1, in: 3) {
            // Its groups have read more than the store has.
            for topic in apps.topics { try await apps.read(topic) }
            _ = await op.primary.call(Admin.clusterSnapshot, .init())
        }
        if dice.chance(3, in: 4) { try await apps.endTransaction() }
        if torn == nil, dice.chance(1, in: 3) {
            for topic in tiered { _ = await op.flush(topic) }
        } else {
            await op.wait(milliseconds: 600)
        }
        try await replaceSites(restoringCluster: dice.chance(2, in: 3))
    }

    /// The first heir restores only the topics, and gives other records the offsets that the snapshot's groups have passed.
    private func loseClusterTwice() async throws {
        try await op.claimStore(at: op.primary)
        try await apps.endTransaction()
        for topic in tiered { _ = await op.flush(topic) }
        for topic in tiered {
            try await apps.write(to: topic, inTransactions: false)
            for reader in apps.readers { try await apps.read(topic, by: reader) }
        }
        _ = await op.primary.call(Admin.clusterSnapshot, .init())
        try await replaceSites(restoringCluster: false)
        for topic in tiered {
            try await apps.write(to: topic, inTransactions: false)
            _ = await op.flush(topic)
        }
        try await replaceSites(restoringCluster: true)
    }

    private func replaceSites(restoringCluster: Bool) async throws {
        // What a group has read on the standby is lost with that site.
        for reader in apps.movedReaders.keys {
            for topic in apps.topics { model.mayRepeat(topic.name, since: 0, only: reader) }
        }
        let (primary, standby) = op.scene.replace(op.primary.site, op.standby.site)
        (op.primary, op.standby) = (SiteClient(of: primary, op.scene.tasks), SiteClient(of: standby, op.scene.tasks))
        (op.phase, op.shortened, op.era) = (.unlinked, [], op.era + 1)
        try await op.calm()
        model.suspect = "a restore"
        let (left, since) = try await restoringCluster ? restoreCluster() : (restoreTopics(), 0)
        if primary.identity.inheritedID != nil, dice.chance(1, in: 2) { try await discardEarlierLives() }
        for topic in apps.topics where left[topic.name] == nil {
            checkPromises(about: topic, [])
            model.expect(topic.createdAt >= since, "no topic is missing", topic.name)
        }
        apps.topics.removeAll { left[$0.name] == nil }
        if op.changedAt.settings >= since { try await op.configureQueue() }
        try await apps.move(to: primary)
        // Without a snapshot the settings are unknown, and with them how long compaction has to wait.
        try await apps.audit { Model.Excuse(left: left[$0.name] ?? [], coversOverwritten: since == 0) }
        for topic in apps.topics { try await apps.adoptTerms(of: topic, mayKeepLess: op.changedAt.settings >= since) }
        try await apps.checkAccess(mayDiffer: op.changedAt.access >= since)
        op.changedAt = (world.now, world.now)
        op.wantsDrill = dice.chance(2, in: 3)
    }

    private func restoreTopics() async throws(Stall) -> [String: [Range<Offset>]] {
        let listed = try await op.primary.insist(Admin.restorableList, .with { $0.includesLost = true }).topics
        var left: [String: [Range<Offset>]] = [:]
        for topic in tiered where listed.contains(where: { $0.name == topic.name }) {
            left[topic.name] = try await restore(topic)
        }
        // Only a restore claims the store by itself.
        if left.isEmpty { try await op.claimStore(at: op.primary) }
        return left
    }

    /// - Returns: The offsets that the command says it has restored, and the time as of which all else is.
    private func restoreCluster() async throws(Stall) -> ([String: [Range<Offset>]], since: Nanoseconds) {
        var request = Admin.ClusterRestoreRequest.with { $0.validateOnly = true }
        guard case .success(let plan) = await op.primary.call(Admin.clusterRestore, request) else {
            return (try await restoreTopics(), 0)
        }
        if op.primary.site.identity.inheritedID != nil, !plan.parts.isEmpty { try await useStore(before: plan) }
        (request.validateOnly, request.accepted) = (false, plan.unaccepted)
        request.sourceClusterID = plan.sourceLife
        let response: Admin.ClusterRestoreResponse
        switch try await op.run(Admin.clusterRestore, request, at: op.primary) {
        // A crash has taken the answer of a restore that was complete.
        case .success(let answer): response = answer.wasRestored ? plan : answer
        case .failure where world.has(.kill) && plan.topics.allSatisfy({ op.primary.id(of: $0.name) != nil }):
            response = plan
        case .failure(let error): throw Stall(rule: "a cluster's restore ends", details: "\(error)")
        }
        let flaws = response.verdict.checks.flatMap(\.flaws).map(\.name)
        let age = response.parts.map { op.primary.wallClock.rawValue - $0.time.rawValue + 1 }.max()
        let wasStandby = flaws.contains { $0.hasPrefix("standby:") }
        let since = wasStandby ? 0 : age.map { max(0, world.now - .milliseconds($0)) } ?? 0
        world.tell(
            "restores the cluster as of \(since / .milliseconds(1)) ms: \(flaws) \(response.topics.map { ($0.name, $0.startOffsets, $0.endOffsets) })"
        )
        world.tally.reach(.clusterRestored)
        var left: [String: [Range<Offset>]] = [:]
        for topic in apps.topics {
            guard let restored = response.topics.first(where: { $0.name == topic.name }) else { continue }
            let ranges = zip(restored.startOffsets, restored.endOffsets).map { Offset($0)..<Offset($1) }
            left[topic.name] = ranges.isEmpty ? topic.partitions.map { _ in .zero ..< .zero } : ranges
            checkPromises(about: topic, ranges)
            model.mayRepeat(topic.name, since: flaws.contains("renewed:\(topic.name)") ? 0 : since)
        }
        for reader in apps.readers where flaws.contains("group:\(reader.rawValue)") {
            for topic in apps.topics { model.mayRepeat(topic.name, since: 0, only: reader) }
        }
        if flaws.contains(where: { $0.hasPrefix("renewed:") }) { op.changedAt.access = world.now }
        // Their other end is gone.
        for link in try await op.primary.insist(Admin.linkStatus, .with { $0.skipsProgress = true }).links {
            try await op.primary.insist(Admin.linkDelete, .with { $0.name = link.name })
        }
        return (left, since)
    }

    /// The operator lets the rebuilt cluster own the store and replace its own snapshots, and only then restores it.
    private func useStore(before plan: Admin.ClusterRestoreResponse) async throws(Stall) {
        try await op.claimStore(at: op.primary)
        for _ in 0..<4 { _ = await op.primary.call(Admin.clusterSnapshot, .init()) }
        let lives = try await op.primary.insist(Admin.clusterLives, .with { $0.validateOnly = true }).lives
        let kept = lives.first { $0.name == plan.sourceLife && !$0.isCurrent }?.snapshotAt ?? .none
        world.tell("finds the lives \(lives.map(\.name))")
        model.expect(plan.parts.allSatisfy { $0.time <= kept }, "an earlier life keeps its snapshots", "\(lives)")
    }

    /// Discards what the restores have left of earlier lives. The audits then show whether this one has lost anything.
    private func discardEarlierLives() async throws(Stall) {
        _ = await op.primary.call(Admin.clusterSnapshot, .init())
        let lives = try await op.primary.insist(Admin.clusterLives, .with { $0.validateOnly = true }).lives
        for life in lives where !life.isCurrent {
            let answer = await op.primary.call(Admin.clusterLives, .with { $0.discarded = life.name })
            world.tell("discards the life \(life.name): \(answer)")
        }
    }

    // MARK: Backups

    /// The folders of several brokers are copied at different moments.
    private func takeBackup() async throws {
        let site = op.phase == .linked && dice.chance(1, in: 5) ? op.standby.site : op.primary.site
        if site.ids.count > 1 { try await apps.audit() }
        let time = world.now
        var disks: [SimulatedDisk] = []
        for machine in site.machines {
            disks.append(machine.snapshot())
            guard disks.count < site.ids.count else { continue }
            let topic = dice.pick(apps.topics)
            try await apps.write(to: topic, inTransactions: false)
            try await apps.read(topic)
        }
        backup = Backup(site: site, disks: disks, time: time, era: op.era)
        world.tell("has a backup of \(site.name)")
        // The tier is then a single commit ahead, which looks like a failed one.
        if dice.chance(1, in: 2) { try await startOldFolders() }
    }

    private func startOldFolders() async throws {
        guard let backup = backup.take() else { return }
        for topic in apps.topics { try await apps.write(to: topic, inTransactions: false) }
        if op.phase == .linked, dice.chance(2, in: 3) { try await tier(at: op.standby) }
        if dice.chance(3, in: 4) { for topic in tiered { _ = await op.flush(topic) } }
        try await op.privacy?.willStartOldFolders(of: backup.site)
        backup.site.replaceFolders(with: backup.disks)
        (op.promisedUntil, op.era) = (0, op.era + 1)
        try await op.calm()
        await op.privacy?.didStartOldFolders(of: backup.site)
        world.tally.reach(.oldFoldersStarted)
        guard backup.site === op.primary.site else { return try await mendStandby() }
        model.suspect = "old folders"
        try await op.claimStore(at: op.primary)
        try await apps.move(to: backup.site)
        try await op.configureQueue()
        var left: [String: [Range<Offset>]] = [:]
        for topic in apps.topics {
            model.mayRepeat(topic.name, since: backup.time)
            topic.terms = try await apps.terms(of: topic, by: op.primary)
            if topic.terms.isTiered { left[topic.name] = try await catchUpWithTier(of: topic) }
        }
        op.flushed = [:]
        try await moveStrandedGroups()
        try await apps.audit { Model.Excuse(since: backup.time, left: left[$0.name] ?? []) }
        op.changedAt = (world.now, world.now)
        for topic in apps.topics { try await apps.adoptTerms(of: topic) }
        try await apps.checkAccess(mayDiffer: true)
        // Other records get the offsets that the mirror has.
        for topic in apps.topics { for _ in 0..<4 { try await apps.write(to: topic) } }
        op.wantsDrill = true
    }

    /// The runbook's step for a tier that may have moved on beyond what the cluster knows.
    ///
    /// - Returns: The offsets that a restore has stated; none if a flush has shown that none is needed.
    func catchUpWithTier(of topic: Applications.Topic) async throws(Stall) -> [Range<Offset>] {
        let (promised, isFlushed) = (op.flushed, await op.flush(topic))
        let ends = exchange(&op.flushed, with: promised)
        guard isFlushed, dice.chance(3, in: 4) else { return try await deleteAndRestore(topic) }
        checkPromises(about: topic, topic.partitions.map { .zero..<(ends[$0] ?? .zero) })
        return []
    }

    /// The link copies a mirror anew whose tier has moved on.
    private func mendStandby() async throws(Stall) {
        try await op.claimStore(at: op.standby)
        for topic in apps.topics where op.standby.id(of: topic.name) != nil {
            guard try await apps.terms(of: topic, by: op.standby).isTiered, await !op.flush(topic, at: op.standby)
            else { continue }
            try await op.standby.insist(Admin.topicDelete, .atOnce([topic.name]))
        }
    }

    /// Moves the groups that the doctor names to the ends of the logs.
    private func moveStrandedGroups() async throws(Stall) {
        let findings = try await op.primary.insist(Admin.doctor, .with { $0.checks = ["stranded-groups"] }).findings
        world.tell("the doctor finds \(findings.map(\.summary))")
        for reader in apps.readers
        where reader != .queue && findings.contains(where: { $0.subject == "group \(reader.rawValue)" }) {
            for partition in apps.topics.flatMap(\.partitions) {
                let view = try await op.primary.read(partition).view
                guard try await op.primary.position(of: reader.rawValue, in: partition) > view.end else { continue }
                try await GroupClient(client: op.primary, model: model, tasks: op.scene.tasks, view: view).commit(
                    view.end, as: reader)
            }
        }
    }
}

extension Operator {
    /// Returns once the site owns its store, which it may do already.
    func claimStore(at tool: SiteClient) async throws(Stall) { try await tool.insist(Admin.tierClaim, .init()) }

    /// - Returns: Whether the store has all that is stable.
    func flush(_ topic: Applications.Topic, at tool: SiteClient? = nil) async -> Bool {
        let tool = tool ?? primary
        guard case .success(let response) = await tool.call(Admin.tierFlush, .with { $0.topic = topic.name }) else {
            return false
        }
        world.tell(
            "flushes \(topic.name) at \(tool.site.name): \(response.partitions.map { "\($0.endOffset) \($0.error, default: "")" })"
        )
        for (partition, state) in zip(topic.partitions, response.partitions)
        where tool === primary && state.error == nil {
            flushed[partition] = state.endOffset
        }
        return response.partitions.allSatisfy { $0.error == nil && $0.endOffset >= $0.stableOffset ?? Offset(.max) }
    }
}
