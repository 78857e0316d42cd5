// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import SimulatedCluster
import WireProtocol

/// What the operator of the scene `erasure` does besides the steps of `recovery`.
final class Privacy {
    static let subjectSetting = "myelin.erasure.subject"
    private static let residencySetting = "myelin.residency"

    private unowned let op: Operator
    private let rules: PrivacyRules
    private let search = Search()
    private var subjects: [String: String] = [:]
    /// The sites that have started from old folders, each with the canaries that it had to be clean of.
    private var restored: [(site: Site, canaries: [Canary])] = []

    private var apps: Applications { op.apps }
    private var world: World { op.world }
    private var dice: Dice { op.dice }
    private var tools: [SiteClient] { [op.primary, op.standby] }
    private var waiting: [Canary] {
        rules.canaries.filter { canary in !canary.isOrdered && apps.topics.contains { $0.name == canary.topic } }
    }

    init(_ op: Operator) { (self.op, rules) = (op, PrivacyRules(op.model, op.world)) }

    var steps: [Operator.Step] {
        let all = Dice.Focus.allCases
        return [
            .init("sets a residency", 3, for: all, setResidency),
            .init(
                "restores dead letters", 2, for: [.restores, .history], if: self.op.phase == .unlinked, restoreLetters),
            .init(
                "erases on a mirror, and copies it anew", 2, for: [.compaction, .history, .nothing],
                if: self.op.phase == .linked && self.apps.movedReaders.isEmpty, copyMirrorAnew),
            .init(
                "starts one broker's old folder", 6, for: [.folders],
                if: self.op.phase != .takenOver && self.apps.movedReaders.isEmpty, startOldBroker),
        ]
    }

    func drawSubject(of topic: String) -> String {
        let subject = dice.pick(["key", "header:\(Canary.header)", "field:\(MarkedValue.field)"])
        subjects[topic] = subject
        return subject
    }

    // MARK: Canaries and orders

    /// Comes before each step, so that the step may find an order in any stage.
    func act() async throws(Stall) {
        // A takeover may have lost every topic.
        if waiting.count < 2, !apps.topics.isEmpty { try await writeCanary() }
        guard dice.chance(1, in: 2), let canary = waiting.first else { return }
        let tool = op.phase == .takenOver && dice.chance(1, in: 2) ? op.standby : op.primary
        if await order(canary, at: tool), dice.chance(1, in: 2) { try await awaitCertificate(of: canary, at: tool) }
    }

    /// The order stays unknown to the standby, which is about to take over.
    func actWhileCutOff() async throws(Stall) {
        guard dice.chance(3, in: 4), let canary = waiting.first else { return }
        if dice.chance(1, in: 2) { try await write(canary) }
        await order(canary, at: op.primary)
    }

    /// A topic of the same name takes an order, which the deleted one misses.
    func actWhileDeleted(_ topic: Applications.Topic) async throws(Stall) {
        guard op.phase == .unlinked, restored.isEmpty, let canary = waiting.first(where: { $0.topic == topic.name })
        else { return }
        try await op.primary.create(topic.name, [Self.subjectSetting: canary.subject])
        if await order(canary, at: op.primary) { try await awaitCertificate(of: canary, at: op.primary) }
        try await op.primary.insist(Admin.topicDelete, .atOnce([topic.name])) { $0.topics[0].error }
    }

    @discardableResult
    private func writeCanary(rejects: Bool? = nil) async throws(Stall) -> Canary {
        let topic = dice.pick(apps.topics)
        let canary = Canary(rules.canaries.count, in: topic.name, subject: subjects[topic.name] ?? "key")
        rules.canaries.append(canary)
        let entries = try await write(canary)
        if rejects ?? dice.chance(1, in: 4), await DeadLetters(op: op).reject(entries) {
            world.tally.reach(.canaryRejected)
        }
        if topic.terms.isTiered, dice.chance(2, in: 3) { _ = await op.flush(topic) }
        return canary
    }

    /// One batch in which the canary's records stand among others.
    ///
    /// - Returns: The canary's.
    @discardableResult
    private func write(_ canary: Canary) async throws(Stall) -> [Model.Entry] {
        guard let topic = apps.topics.first(where: { $0.name == canary.topic }) else { return [] }
        let partition = dice.pick(topic.partitions)
        let (first, count) = (op.model.entries.count, dice.number(in: 1...4))
        // In a compacted topic, the canary takes a key over from the first record, which must not come back.
        let takesKeyOver = topic.isCompacted && canary.key == nil && count > 1
        let entries = (0..<count).map {
            op.model.add(to: partition, key: takesKeyOver && $0 == count - 1 ? first : first + $0)
        }
        let own = entries.filter { $0 === entries.last || dice.chance(1, in: 3) }
        for entry in own { (entry.canary, entry.mayBeGone) = (canary, topic.isCompacted && canary.key != nil) }
        if takesKeyOver { entries[0].mayBeGone = true }
        try await apps.write(entries, to: topic, codec: dice.pick(Codec.allCases))
        world.tell(
            "writes \(entries.map { "\($0.number)@\($0.offset, default: "?")" }) to \(partition); \(canary.name) has \(own.map(\.number))"
        )
        return own
    }

    /// - Returns: Whether the site has taken the order.
    @discardableResult
    private func order(_ canary: Canary, at tool: SiteClient) async -> Bool {
        canary.isOrdered = true
        canary.hasStranger = PrivacyRules.mayBeUnknown(
            canary.topic, tool.site, (tool === op.primary ? op.standby : op.primary).site)
        for entry in op.model.entries where entry.canary === canary { entry.mayBeGone = true }
        let request = Admin.ErasureStartRequest.with {
            ($0.id, $0.topic, $0.subjects) = (canary.orderID, canary.topic, [SharedBytes(canary.name)])
        }
        let result = await tool.call(Admin.erasureStart, request)
        world.tell("erases \(canary.name) by \(canary.subject) at \(tool.site.name): \(result.map(\.erasure.topics))")
        return (try? result.get()) != nil
    }

    /// A mirror may hold the certificate back for good.
    private func awaitCertificate(of canary: Canary, at tool: SiteClient) async throws(Stall) {
        try await awaitPasses(at: tool.site)
        for _ in 0..<40 where tool.site.image.erasure(canary.orderID)?.progress.stage != .certified {
            await op.wait(milliseconds: 100)
        }
        readCertificates()
    }

    /// - Returns: False if an order still runs because a mirror cannot go on, which the status says.
    @discardableResult
    private func awaitPasses(at site: Site) async throws(Stall) -> Bool {
        var running: [Erasure] { site.image.openErasures().filter { $0.progress.stage == .running } }
        // A broker takes one order after the other, so the time counts from the last change of a round.
        var (start, rounds) = (world.now, running.map(\.progress.round))
        while let erasure = running.first {
            if exchange(&rounds, with: running.map(\.progress.round)) != rounds { start = world.now }
            let obstacles = running.flatMap(\.progress.accounts).compactMap(\.obstacle)
            if world.now > start + .seconds(2), obstacles.contains(where: { $0.contains("has not fetched") }) {
                return false
            }
            guard world.now < start + 2 * SiteClient.patience else {
                throw Stall(rule: "a pass ends", details: "\(erasure.order.id) at \(site.name): \(obstacles)")
            }
            await op.wait(milliseconds: 100)
        }
        return true
    }

    private func readCertificates() { rules.readCertificates(of: tools.map(\.site)) }

    // MARK: Audits

    /// No answer may have a canary at any time, and no file or object once the orders that were placed again are through.
    func audit() async throws(Stall) {
        for (site, canaries) in exchange(&restored, with: []) { try await repeatOrders(of: canaries, at: site) }
        readCertificates()
        // A failover or a restore may go back to the settings from before.
        rules.bindings.removeAll {
            op.primary.site.image.configValue(Self.residencySetting, of: .topic($0.topic)) == nil
        }
        let obliged = tools.filter { tool in rules.canaries.contains { $0.cleanSites.contains(tool.site.key) } }
        for tool in obliged { rules.checkErasures(in: await search.answers(by: tool), of: tool.site) }
        for site in tools.map(\.site) where !rules.bindings.isEmpty || obliged.contains(where: { $0.site === site }) {
            var holders = search.files(of: site) + search.objects(of: site)
            rules.checkResidencies(in: holders, of: site)
            if site.image.openErasures().contains(where: {
                $0.progress.stage == .running && $0.order.id != $0.order.rootID
            }) {
                guard try await awaitPasses(at: site) else { continue }
                holders = search.files(of: site) + search.objects(of: site)
            }
            rules.checkErasures(in: holders, of: site)
        }
    }

    /// From now on both clusters answer for every certificate of either.
    func auditFailback(after losses: Losses) async throws(Stall) {
        readCertificates()
        let sites = tools.map(\.site)
        for canary in rules.canaries where sites.count(where: { canary.cleanSites.contains($0.key) }) == 1 {
            if losses.coverErasure(canary.orderID) {
                canary.cleanSites = []
            } else if !PrivacyRules.areStrangers(canary.topic, sites[0], sites[1]) {
                canary.cleanSites.formUnion(sites.map(\.key))
                world.tally.reach(.failbackAfterErasure)
            }
        }
        let suspect = exchange(&op.model.suspect, with: "failback")
        try await audit()
        op.model.suspect = suspect
    }

    /// Ends with the failback that a takeover calls for, and with the certificates that are still open.
    func conclude(with links: LinkSteps) async throws {
        if op.phase == .linked, dice.focus == .switches || dice.focus == .compaction { try await links.failOver() }
        if op.phase == .takenOver {
            try await act()
            try await links.failBack()
        }
        for canary in rules.canaries where canary.isOrdered && canary.certificates.isEmpty {
            guard let tool = tools.first(where: { $0.site.image.erasure(canary.orderID) != nil }) else { continue }
            try await awaitCertificate(of: canary, at: tool)
        }
        try await audit()
    }

    // MARK: Records that come back

    /// A certificate names backups, so the site answers for nothing until it has its orders again.
    func willStartOldFolders(of site: Site) async throws(Stall) {
        if let canary = waiting.first, site === op.primary.site, await order(canary, at: op.primary) {
            try await awaitCertificate(of: canary, at: op.primary)
        }
        readCertificates()
        let forgotten = rules.canaries.filter { $0.cleanSites.contains(site.key) }
        // The operator exports the orders only where no snapshot has them.
        if site.image.storeOwnership == nil { try await export(forgotten, at: site) }
        for canary in forgotten { canary.cleanSites.remove(site.key) }
        restored.append((site, forgotten))
        site.identity.store.isAway = !forgotten.isEmpty && rules.canaries.count.isMultiple(of: 2)
    }

    /// However long the store is away, a site that knows of it serves no canary whose order it has forgotten.
    func didStartOldFolders(of site: Site) async {
        guard site.identity.store.isAway else { return }
        defer { site.identity.store.isAway = false }
        guard site.image.storeOwnership != nil, let tool = tools.first(where: { $0.site === site }),
            let forgotten = restored.last?.canaries
        else { return }
        world.tell("\(site.name) has started without its store")
        await op.wait(milliseconds: 11_000)
        for canary in forgotten { canary.cleanSites.insert(site.key) }
        rules.checkErasures(in: await search.answers(by: tool), of: site)
        for canary in forgotten { canary.cleanSites.remove(site.key) }
    }

    func serveUnchecked(_ isOn: Bool) async {
        await op.alter(.broker, "", ["myelin.erasure.serve.unchecked": "\(isOn)"], at: op.primary)
    }

    private func export(_ canaries: [Canary], at site: Site) async throws(Stall) {
        guard let tool = tools.first(where: { $0.site === site }), let id = tool.id(of: InternalTopic.erasures.name)
        else { return }
        var next: Offset? = .zero
        while let offset = next { next = try await export(canaries, from: offset, of: id, by: tool) }
    }

    /// - Returns: Where to go on; nil at the end.
    private func export(_ canaries: [Canary], from offset: Offset, of id: TopicID, by tool: SiteClient)
        async throws(Stall) -> Offset?
    {
        let fetch = FetchRequest(InternalTopic.erasures.firstPartition, from: offset, byteCountMax: 1 << 20)
        let response = try await tool.insist(fetch, version: 12, at: .leader(InternalTopic.erasures.firstPartition)) {
            $0.responses.first?.partitions.first?.errorCode
        }
        guard case .inline(let bytes) = response.responses[0].partitions[0].records else { return nil }
        var (batches, next) = (Batches(bytes), offset)
        do {
            while let batch = try batches.next() {
                next = batch.header.nextOffset
                var records = try Records(batch, using: Decompressor())
                for record in try records.remaining() {
                    let root = ErasureOrder.rootID(of: String(decoding: record.key?.array ?? [], as: UTF8.self))
                    guard let canary = canaries.first(where: { $0.orderID == root }), canary.export == nil else {
                        continue
                    }
                    canary.export = String(decoding: record.value?.array ?? [], as: UTF8.self)
                }
            }
        } catch { throw Stall(rule: "readers get whole batches", details: "\(id) of \(tool.site.name): \(error)") }
        return next > offset && next.rawValue < response.responses[0].partitions[0].highWatermark ? next : nil
    }

    private func repeatOrders(of canaries: [Canary], at site: Site) async throws(Stall) {
        guard let tool = tools.first(where: { $0.site === site }), !canaries.isEmpty else { return }
        // The keeper of snapshots has a turn every five seconds.
        await op.wait(milliseconds: 6_000)
        for canary in canaries {
            if let order = canary.export.take() { _ = await tool.call(Admin.erasureRepeat, .with { $0.order = order }) }
            canary.cleanSites.insert(site.key)
        }
    }

    /// The controller knows the order, and the broker's folder does not.
    private func startOldBroker() async throws(Stall) {
        let (tool, site) = (op.primary, op.primary.site)
        let canary = try await writeCanary()
        try await apps.audit()
        // Nothing but the order may be missing from the folder.
        await op.wait(milliseconds: 1_500)
        let disk = site.brokerMachines[0].snapshot()
        guard await order(canary, at: tool) else { return }
        try await awaitCertificate(of: canary, at: tool)
        if site.image.topic(named: InternalTopic.erasures.name)?.partitions[0].replicas.count == 1 {
            try await export(rules.canaries, at: site)
        }
        site.replaceFolders(with: [disk])
        (op.promisedUntil, op.era, op.model.suspect) = (0, op.era + 1, "an old folder")
        try await op.calm()
        rules.checkErasures(in: await search.answers(by: tool), of: site)
        // The only replica of `__erasures` was in that folder.
        for canary in rules.canaries {
            if let order = canary.export.take() { _ = await tool.call(Admin.erasureRepeat, .with { $0.order = order }) }
        }
        if site.image.storeOwnership != nil { try await op.claimStore(at: tool) }
        await op.wait(milliseconds: 2_500)
        try await apps.move(to: site)
    }

    private func copyMirrorAnew() async throws(Stall) {
        let canary = try await writeCanary(rejects: false)
        await op.wait(milliseconds: 2_500)
        // The certificate of a mirror excludes what it has yet to fetch.
        let own = op.model.entries.filter { $0.canary === canary }.map(\.number)
        guard await search.answers(by: op.standby).contains(where: { $0.numbers.isSuperset(of: own) }),
            await order(canary, at: op.standby)
        else { return }
        try await awaitCertificate(of: canary, at: op.standby)
        try await op.standby.insist(Admin.topicDelete, .atOnce([canary.topic]))
        (op.promisedUntil, op.era, op.model.suspect) = (0, op.era + 1, "a new mirror")
        await op.wait(milliseconds: 2_500)
    }

    /// The dead letters are deleted while the order runs, and come back under their name or another.
    private func restoreLetters() async throws(Stall) {
        let canary = try await writeCanary(rejects: true)
        let letters = Applications.Topic(DeadLetters.topic, partitionCount: 1)
        guard op.primary.id(of: letters.name) != nil,
            await op.alter(.topic, letters.name, op.tierSettings(), at: op.primary),
            await op.flush(letters)
        else { return }
        try await op.primary.insist(Admin.topicDelete, .atOnce([letters.name])) { $0.topics[0].error }
        (op.era, op.model.suspect) = (op.era + 1, "a restore of dead letters")
        if await order(canary, at: op.primary) { try await awaitCertificate(of: canary, at: op.primary) }
        let name = dice.pick(["", "letters-\(rules.canaries.count)"])
        try await op.primary.insist(Admin.topicRestore, .with { ($0.name, $0.newName) = (letters.name, name) })
        await op.wait(milliseconds: 20)
    }

    // MARK: Residency

    private func setResidency() async throws(Stall) {
        let topic = dice.pick(apps.topics)
        if op.phase == .linked, dice.chance(1, in: 2) {
            await op.alter(.topic, topic.name, op.tierSettings(), at: op.standby)
            await op.wait(milliseconds: dice.pick([0, 2_500]))
        }
        guard await op.alter(.topic, topic.name, [Self.residencySetting: PrivacyRules.residency], at: op.primary) else {
            return world.tally.reach(.residencyRefused)
        }
        world.tally.reach(.residencyAccepted)
        rules.bindings.append(.init(topic: topic.name, firstNumber: op.model.entries.count))
        (op.changedAt.settings, op.model.suspect) = (world.now, "a residency")
        try await apps.write(to: topic)
        await op.wait(milliseconds: 300)
        for tool in tools where tool.id(of: topic.name) != nil { _ = await op.flush(topic, at: tool) }
    }
}

extension SiteClient {
    /// Creates a topic of one partition on all brokers.
    func create(_ name: String, _ settings: [String: String]) async throws(Stall) {
        let new = Admin.NewTopic.with {
            ($0.name, $0.partitionCount, $0.replicationFactor) = (name, 1, Int16(site.ids.count))
            $0.configs = settings.sorted { $0.key < $1.key }.map { name, value in
                .with { ($0.name, $0.value) = (name, value) }
            }
        }
        try await insist(Admin.topicCreate, .with { $0.topics = [new] }) { $0.topics[0].error }
    }
}
