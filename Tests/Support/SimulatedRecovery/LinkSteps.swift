// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Metadata
import Primitives
import SimulatedCluster
import WireProtocol

/// What the operator does with the link between the two sites.
final class LinkSteps {
    private static let name = "dr"
    private static let timeoutMilliseconds: Int64 = 10_000

    private let op: Operator
    private var copiesSettings = true
    /// The records that a takeover has left behind on the former source.
    private var stranded: [Model.Entry] = []
    /// What the commands have named since the last takeover began.
    private var losses = Losses()
    /// The groups of the former source that a failback has named. That shows when the clients return there.
    private var displaced: [Model.Reader] = []
    private var wasPlanned = false

    private var apps: Applications { op.apps }
    private var model: Model { op.model }
    private var world: World { op.world }
    private var dice: Dice { op.dice }

    init(_ op: Operator) { self.op = op }

    var steps: [Operator.Step] {
        [
            .init("links", 20, for: Dice.Focus.allCases, if: self.op.phase == .unlinked, link),
            .init("pauses the link", 5, for: [.compaction], if: self.op.phase == .linked, pause),
            drillStep,
            .init("keeps more on the standby", 2, for: [.history], if: self.op.phase == .linked, keepMore),
            .init(
                "promotes", 5, for: [.switches, .history, .compaction, .groups, .access], if: self.op.phase == .linked
            ) { try await self.promote(afterDrill: false) },
            .init("fails over", 6, for: [.switches, .history, .groups], if: self.op.phase == .linked, failOver),
            .init("fails back", 20, for: Dice.Focus.allCases, if: self.op.phase == .takenOver, failBack),
            .init(
                "promotes again", 8, for: [.switches], if: self.op.phase == .takenOver && self.wasPlanned, promoteAgain
            ),
        ]
    }

    var drillStep: Operator.Step {
        .init("drills", 5, for: [.compaction, .groups, .access, .restores, .folders], if: self.op.phase == .linked) {
            try await self.drill()
        }
    }

    func link() async throws {
        copiesSettings = !dice.chance(1, in: dice.focus == .history ? 3 : 10)
        let request = Admin.LinkCreateRequest.with {
            ($0.name, $0.source, $0.topics) = (Self.name, op.primary.site.addresses, ["shop.*"])
            // The simulated brokers have no schema registry.
            $0.omittedParts = ["schemas"] + (copiesSettings ? [] : ["settings"])
        }
        world.tell("links without \(request.omittedParts)")
        try await op.standby.insist(Admin.linkCreate, request)
        (op.phase, op.promisedUntil, op.era) = (.linked, 0, op.era + 1)
        guard dice.focus == .history, dice.chance(2, in: 3) else { return }
        await op.wait(milliseconds: 1_200)
        await op.shortenMirror()
    }

    /// Long enough for compaction to remove tombstones, and for retention to pass the mirror.
    private func pause() async throws {
        try await setPaused(true)
        for round in 0..<(dice.chance(1, in: 2, favoured: .compaction) ? 5 : 1) {
            for topic in apps.topics { try await apps.write(to: topic, overwrite: round == 0) }
            await op.wait(milliseconds: 1_300)
        }
        if dice.chance(1, in: 8) { try await drill() }
        if dice.chance(1, in: 8), op.phase == .linked { try await failOver() }
        guard op.phase == .linked else { return }
        try await setPaused(false)
        op.wantsDrill = dice.chance(1, in: 2)
    }

    private func setPaused(_ isPaused: Bool) async throws(Stall) {
        try await op.standby.insist(Admin.linkAlter, .with { ($0.name, $0.isPaused) = (Self.name, isPaused) })
    }

    /// The standby becomes the archive of a topic, and the source drops its old records.
    private func keepMore() async throws {
        let topic = dice.pick(apps.topics)
        try await makeArchive()
        await op.wait(milliseconds: 2_500)
        guard op.standby.id(of: topic.name) != nil, try await apps.terms(of: topic, by: op.standby).keepsOld else {
            return
        }
        let before = try await op.standby.read(topic.partitions[0]).view.records.map { model.entries[$0.number] }
        let archived = before.filter { $0.isOld && !$0.mayBeGone }.map(\.number)
        try await op.setRetention(of: topic, isShort: true)
        await op.wait(milliseconds: 4_000)
        let after = try await op.standby.read(topic.partitions[0]).view.records.map(\.number)
        model.expect(archived.allSatisfy(after.contains), "a mirror keeps what its own retention keeps", topic.name)
    }

    private func makeArchive() async throws(Stall) {
        try await op.standby.insist(
            Admin.linkAlter, .with { ($0.name, $0.addedMirrorSettings) = (Self.name, ["retention.ms=-1"]) })
    }

    /// The source's retention deletes records before an archive has copied them. Only the archive's readers miss those.
    func outrunArchive() async throws(Stall) {
        guard op.phase == .linked else { return }
        try await makeArchive()
        let partition = TopicPartition(topic: "shop.events", partition: PartitionIndex(0))
        let topic = Admin.NewTopic.with {
            ($0.name, $0.partitionCount, $0.replicationFactor) = (partition.topic, 1, 1)
            $0.configs = [.with { ($0.name, $0.value) = ("retention.ms", Operator.day) }]
        }
        try await op.primary.insist(Admin.topicCreate, .with { $0.topics = [topic] }) { $0.topics[0].error }
        await op.wait(milliseconds: 3_000)
        // What a source deletes before the copy begins is no loss.
        guard let id = op.standby.id(of: partition.topic),
            op.standby.site.image.continuity(of: PartitionID(topic: id, index: partition.partition)).historyEnd != nil
        else { return }
        try await setPaused(true)
        await op.wait(milliseconds: 100)
        let entry = model.add(to: partition, key: 0)
        entry.isOld = true
        try await Writer(op.primary, model).write([entry])
        await op.wait(milliseconds: 2_500)
        try await setPaused(false)
        await op.wait(milliseconds: 1_500)
        let view = try await op.standby.read(partition).view
        var request = takeOverRequest(isPlanned: false)
        request.validateOnly = true
        let known = op.standby.site.image.continuity(of: PartitionID(topic: id, index: partition.partition))
        guard view.records.isEmpty, known.missedOffsetCount > 0,
            case .success(let plan) = await op.standby.call(Admin.linkTakeOver, request)
        else { return }
        (losses, model.suspect) = (Losses(), "a pause")
        losses.add(failover: plan)
        model.expect(view.end == .zero, "a mirror waits at expired offsets", "it ends at \(view.end)")
        model.expect(losses.coverHistory(of: partition.topic), "a gap in an archive is named", "\(losses)")
    }

    // MARK: Drills

    private func drill() async throws {
        try await apps.audit()
        let began = world.now
        let request = Admin.LinkDrillRequest.with { ($0.name, $0.timeoutMilliseconds) = (Self.name, 3_000) }
        guard case .success(let response) = await op.standby.call(Admin.linkDrill, request) else { return }
        world.tell(
            "the drill \(response.hasPassed ? "passes" : "fails"): \(response.checks.flatMap(\.findings).filter { $0.kind != .note }.map(\.problem))"
        )
        guard response.hasPassed else { return try await copyStoppedMirrorsAnew() }
        world.tally.reach(.drillPassed)
        let suspect = exchange(&model.suspect, with: "a passed drill")
        try await apps.compare(op.standby)
        try await apps.checkAccess(by: op.standby, mayDiffer: false)
        for topic in apps.topics where op.standby.id(of: topic.name) != nil {
            let terms = try await apps.terms(of: topic, by: op.standby)
            model.expect(terms.keepsAll(of: topic.terms), "topics keep as much", "\(topic.name): \(terms)")
            let mentionsTier = "\(response)".contains("tier")
            model.expect(
                terms.isTiered || !topic.terms.isTiered || !terms.keepsOld || mentionsTier,
                "no tiered history fills the standby's disks unmentioned", topic.name)
        }
        (model.suspect, op.promisedUntil) = (suspect, began)
        if dice.chance(1, in: 4) { return try await promote(afterDrill: true) }
        let movable = apps.readers.filter { $0 != .queue && apps.movedReaders[$0] == nil }
        guard dice.chance(1, in: 4, favoured: .groups), !movable.isEmpty,
            apps.topics.allSatisfy({ $0.name.hasPrefix("shop.") })
        else { return }
        let reader = dice.pick(movable)
        world.tell("\(reader.rawValue) moves to the standby")
        apps.movedReaders[reader] = SiteClient(of: op.standby.site, op.scene.tasks)
        // It gets ahead of its position at the source, which the next drill compares.
        let topic = dice.pick(apps.topics)
        try await apps.write(to: topic, inTransactions: false)
        await op.wait(milliseconds: 100)
        try await apps.read(topic, by: reader)
        op.wantsDrill = dice.chance(1, in: 2)
    }

    /// Deletes the mirrors that cannot go on, as the status advises. The link then copies their topics again.
    private func copyStoppedMirrorsAnew() async throws(Stall) {
        let mirrors = try await op.standby.insist(Admin.linkStatus, .init()).links.flatMap(\.mirrors)
        let stopped = mirrors.filter { !["unreachable", "leaderless", nil].contains($0.trouble?.cause) }.map(\.topic)
        guard !stopped.isEmpty, apps.movedReaders.isEmpty else { return }
        world.tell("deletes the mirrors \(stopped)")
        try await op.standby.insist(Admin.topicDelete, .atOnce(stopped))
        (op.promisedUntil, op.era) = (0, op.era + 1)
        await op.wait(milliseconds: 2_500)
    }

    // MARK: Takeovers

    private func takeOverRequest(isPlanned: Bool) -> Admin.LinkTakeOverRequest {
        .with { ($0.link, $0.isPlanned, $0.timeoutMilliseconds) = (Self.name, isPlanned, Self.timeoutMilliseconds) }
    }

    /// Shows the plan and then runs the command, as the tool does.
    ///
    /// - Parameter planned: Called between the two.
    private func takeOver(
        _ request: Admin.LinkTakeOverRequest, at tool: SiteClient, planned: () -> Void = {}
    ) async throws(Stall) -> RPCError? {
        var dryRun = request
        dryRun.validateOnly = true
        var request = request
        switch await tool.call(Admin.linkTakeOver, dryRun) {
        case .success(let plan) where request.isPlanned: request.accepted = consider(plan)
        case .success(let plan): losses.add(failover: plan)
        case .failure(let error): return error
        }
        planned()
        switch try await op.run(Admin.linkTakeOver, request, at: tool) {
        case .success(let response) where request.isPlanned: losses.add(planned: response)
        case .success(let response): losses.add(failover: response)
        case .failure(let error): return error
        }
        return nil
    }

    /// - Returns: The losses that the operator accepts: all of the plan, or none.
    private func consider(_ plan: Admin.LinkSwitchResponse) -> [String] {
        guard !plan.unaccepted.isEmpty else { return [] }
        let accepts = dice.chance(1, in: 2)
        world.tell("\(accepts ? "accepts" : "does not accept") \(plan.unaccepted): \(plan.warnings)")
        if accepts { losses.add(planned: plan) } else { losses.decline(plan) }
        if accepts { world.tally.reach(.lossAccepted) }
        return accepts ? plan.unaccepted : []
    }

    private func states(at tool: SiteClient) async throws(Stall) -> [Admin.MirrorState] {
        try await tool.insist(Admin.linkStatus, .with { $0.skipsProgress = true }).links.flatMap(\.mirrors).map(\.state)
    }

    private func promote(afterDrill: Bool, mayReverse: Bool = true) async throws {
        var request = takeOverRequest(isPlanned: true)
        request.reverse = mayReverse && dice.chance(2, in: 3)
        losses = Losses()
        // A topic that a failback has left out is writable already.
        let writableCount = try await states(at: op.standby).count { $0 == .writable }
        let consumes = !afterDrill && !world.has(.kill) && dice.chance(1, in: 6, favoured: .groups)
        var isWorking = !consumes && dice.chance(1, in: 3)
        if isWorking {
            op.scene.tasks.start { [self] in
                for _ in 0..<3 { try? await apps.write(to: dice.pick(apps.topics)) }
                isWorking = false
            }
        }
        let error = try await takeOver(request, at: op.standby) {
            guard consumes else { return }
            isWorking = true
            op.scene.tasks.start { [self] in
                try? await consumeUntilClosed()
                isWorking = false
            }
        }
        while isWorking { await op.wait(milliseconds: 100) }
        world.tell("promote\(request.reverse ? " --reverse" : ""): \(error, default: "done"); \(losses)")
        if let error, try await states(at: op.standby).count(where: { $0 == .writable }) <= writableCount {
            if afterDrill, !request.reverse, !world.has(.kill) {
                world.report("a promotion succeeds after a passed drill", "\(error)")
            }
            // A promotion that was cut short can leave the source closed.
            if try await states(at: op.primary).contains(.superseded) { try await failOver() }
            return
        }
        world.tally.reach(.promotionAudited)
        try await moveClients(after: "promote", since: .max)
        wasPlanned = true
        if request.reverse, error == nil { try await auditFormerSource() }
    }

    /// A group follows its topic while a promotion begins. What it has committed while the source was open must count.
    private func consumeUntilClosed() async throws(Stall) {
        guard apps.readers.contains(.assigner), apps.movedReaders[.assigner] == nil,
            let topic = apps.topics.first(where: { $0.name.hasPrefix("shop.") }), let id = op.primary.id(of: topic.name)
        else { return }
        let source = op.primary.site
        var isOpen: Bool { source.image.mirror(id)?.state ?? .writable == .writable }
        for _ in 0..<8 where isOpen {
            try await apps.write(to: topic, inTransactions: false)
            guard isOpen else { return }
            let began = world.now
            try await apps.read(topic, by: .assigner)
            if !isOpen { model.mayRepeat(topic.name, since: began, only: .assigner) }
        }
    }

    func failOver() async throws {
        let (source, target) = (op.primary.site, op.standby.site)
        if dice.chance(2, in: 3, favoured: .history, .switches) {
            world.tell("the sites are cut off from each other")
            let (here, there) = (source.machines.map(\.address), target.machines.map(\.address))
            source.network.cut(here, there)
            source.network.cut(there, here)
            for _ in 0..<dice.pick([1, 2]) { try await apps.act() }
            try await op.privacy?.actWhileCutOff()
            if dice.chance(1, in: 2, favoured: .history) { for topic in apps.topics { _ = await op.flush(topic) } }
        }
        defer { source.network.heal() }
        losses = Losses()
        let error = try await takeOver(takeOverRequest(isPlanned: false), at: op.standby)
        world.tell("failover: \(error, default: "done"); \(losses)")
        if let error {
            guard try await !states(at: op.standby).isEmpty else { return }
            throw Stall(rule: "a failover never refuses", details: "\(error)")
        }
        world.tally.reach(.failoverAudited)
        try await moveClients(after: "failover", since: op.promisedUntil)
        wasPlanned = false
    }

    /// - Parameter since: From when on the standby may lack changes without naming them.
    private func moveClients(after command: String, since: Nanoseconds) async throws(Stall) {
        model.suspect = command
        let mirrors = try await op.standby.insist(Admin.linkStatus, .with { $0.skipsProgress = true }).links.flatMap(
            \.mirrors)
        let missing = apps.topics.filter { topic in
            !mirrors.contains { $0.topic == topic.name && [.takingOver, .writable].contains($0.state) }
        }
        for topic in missing where apps.isNeeded(topic) {
            let isNamed =
                losses.coverAbsence(of: topic.name) || !topic.name.hasPrefix("shop.") && losses.cover(.subscriber)
            model.expect(isNamed || since != .max, "no topic is missing", topic.name)
        }
        apps.topics.removeAll { topic in missing.contains { $0 === topic } }
        swap(&op.primary, &op.standby)
        try await apps.move(to: op.primary.site)
        let named = apps.readers.filter(losses.cover) + exchange(&displaced, with: [])
        for reader in apps.readers {
            // A failover can name only the groups that the standby has heard of.
            let mayRepeat = try await apps.isUnknown(reader) || losses.coverRepeats(of: reader)
            for topic in apps.topics {
                if mayRepeat { model.mayRepeat(topic.name, since: since, only: reader) }
                if named.contains(reader) { model.excuse(reader, in: topic.name) }
            }
        }
        // A failover does not ask the source, and need not tell the operator what the operator has chosen.
        let isChosen = { [self] (topic: Applications.Topic) in
            since != .max && (!copiesSettings || op.shortened.contains(topic.name))
        }
        stranded = try await apps.audit { topic in
            Model.Excuse(
                since: since, coversHistory: isChosen(topic) || losses.coverHistory(of: topic.name),
                coversOverwritten: isChosen(topic) || losses.coverCompaction(of: topic.name),
                coversAll: losses.coverRecords(of: topic.name))
        }
        for topic in apps.topics {
            let isNamed = losses.coverSettings(of: topic.name, "retention.ms") || losses.coverCompaction(of: topic.name)
            try await apps.adoptTerms(
                of: topic, mayKeepLess: isNamed || isChosen(topic) || op.changedAt.settings >= since)
        }
        try await apps.checkAccess(mayDiffer: op.changedAt.access >= since || losses.coverAccess)
        // The operator gives the queue its settings again, unless they are known to have followed.
        if since == 0 || named.contains(.queue) { try await op.configureQueue() }
        for topic in apps.topics where named.contains(.queue) || dice.chance(1, in: 2) {
            try await apps.read(topic, by: .queue)
        }
        (op.phase, op.promisedUntil, op.shortened, op.flushed, op.era) = (.takenOver, 0, [], [:], op.era + 1)
    }

    private func promoteAgain() async throws {
        losses = Losses()
        _ = try await takeOver(takeOverRequest(isPlanned: true), at: op.primary)
        model.suspect = "a second promote"
        try await apps.audit()
    }

    /// Opens the former source again after a promotion, writes to it, and repeats the promotion.
    func returnWithoutFailback() async throws {
        if op.phase == .linked { try await promote(afterDrill: false, mayReverse: false) }
        guard op.phase == .takenOver, wasPlanned, let topic = apps.topics.first else { return }
        losses = Losses()
        guard case .success = await op.standby.call(Admin.linkDelete, .with { $0.name = Self.name }) else { return }
        guard try await Writer(op.standby, model).write(apps.newEntries(for: topic)) else { return }
        guard try await takeOver(takeOverRequest(isPlanned: true), at: op.primary) == nil else { return }
        model.suspect = "a second promote"
        try await apps.audit { Model.Excuse(coversAll: losses.coverRecords(of: $0.name)) }
    }

    // MARK: Failback

    func failBack() async throws {
        let tool = dice.pick([op.primary, op.primary, op.standby])
        var request = Admin.LinkFailbackRequest.with {
            ($0.link, $0.timeoutMilliseconds, $0.validateOnly) = (Self.name, Self.timeoutMilliseconds, true)
        }
        // The former source knows the link only once it has been told of the takeover.
        guard case .success(let plan) = await tool.call(Admin.linkFailback, request) else { return }
        losses = Losses()
        (request.validateOnly, request.accepted) = (false, consider(plan))
        var result = try await op.run(Admin.linkFailback, request, at: tool)
        // The passes of an erasure can outlast the command, or leave it too little time for the cut. And a broker that
        // has just started withholds personal data for up to ten seconds. One that has crashed while the sites were cut
        // off has left dead connections.
        let advice =
            op.privacy != nil
            ? ["myelin erase status", "continues in the background", "has just started"]
            : world.has(.kill) ? ["has just started"] : []
        for _ in 0..<6 {
            guard case .failure(let error) = result, advice.contains(where: error.remedy.contains) else { break }
            if error.remedy.contains("has just started") { await op.scene.tasks.sleep(.seconds(2)) }
            result = await tool.call(Admin.linkFailback, request)
        }
        world.tell("failback: \(result.map(\.topics)); \(losses)")
        switch result {
        // No topic had taken over, so there is no link back.
        case .success(let response)
        where response.topics.isEmpty
            && (op.standby.site.image.link(named: Self.name) == nil || !response.recreatedTopics.isEmpty):
            return
        case .success(let response):
            losses.add(planned: response)
            stranded.removeAll { response.recreatedTopics.contains($0.partition.topic) }
        case .failure(let error) where error.message.contains("not accepted"): return
        case .failure(let error): throw Stall(rule: "a failback ends", details: "\(error)")
        }
        model.suspect = "failback"
        displaced = apps.readers.filter(losses.cover)
        try await auditFormerSource()
    }

    /// The former source is the standby now. It has to keep what only it had, and to show nothing that clients must not get.
    private func auditFormerSource() async throws(Stall) {
        (op.phase, op.era) = (.linked, op.era + 1)
        world.tally.reach(.failbackAudited)
        try await op.privacy?.auditFailback(after: losses)
        // Settings follow, and retention runs.
        await op.wait(milliseconds: 3_500)
        var kept: [Int] = []
        for topic in op.standby.site.image.topicsByName() where topic.name.contains(".unmirrored") {
            let view = try await op.standby.read(TopicPartition(topic: topic.name, partition: PartitionIndex(0))).view
            for (number, _) in view.records {
                model.expect(model.entries[number].fate != .void, "no aborted record is saved", "record \(number)")
            }
            kept += view.records.map(\.number)
        }
        for partition in apps.topics.flatMap(\.partitions) where op.standby.id(of: partition.topic) != nil {
            let view = try await op.standby.read(partition).view
            world.tell(
                "\(op.standby.site.name) shows \(view.records.map { "\($0.number)@\($0.offset)" }) of \(partition)")
            // It cannot tell its successor's trim from retention, and keeps those records. The next plan names them.
            var own = view
            own.records.removeAll { model.entries[$0.number].trimmedAt == op.primary.site.name }
            model.checkShown(in: own)
            // No commit of the successor replaces such a position.
            for reader in apps.readers where reader != .queue && !displaced.contains(reader) {
                guard try await op.primary.position(of: reader.rawValue, in: partition) == .zero else { continue }
                model.check(try await op.standby.position(of: reader.rawValue, in: partition), of: reader, in: view)
            }
            kept += view.records.map(\.number)
        }
        for entry in exchange(&stranded, with: []) where !entry.mayBeGone && !kept.contains(entry.number) {
            model.expect(
                losses.coverFormerHistory(of: entry.partition.topic),
                "the former source keeps the \(entry.isOld ? "old " : "")records that only it had",
                "record \(entry.number) at \(entry.offset, default: "?") of \(entry.partition)")
        }
        // The former source keeps its own rules, which the link does not remove.
        guard dice.focus == .access, dice.chance(3, in: 4) else { return }
        try await op.reverseAccess()
        op.wantsDrill = true
    }
}

extension Admin.LinkSwitchResponse {
    /// The topics that a failback has left as they are.
    fileprivate var recreatedTopics: [String] {
        verdict.checks.flatMap(\.flaws).filter { $0.name.hasPrefix("topic:") }
            .map { String($0.name.dropFirst("topic:".count)) }
    }
}
