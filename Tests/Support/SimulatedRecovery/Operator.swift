// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import SimulatedCluster
import WireProtocol

/// Does at random what the tool allows, by the tool's calls, and tells the model what each command has named.
final class Operator {
    /// Something to do, and how likely it is whenever it is possible.
    struct Step {
        let name: StaticString
        let weight: Int
        /// The focuses under which the step is four times as likely. Under the others, most runs leave it out.
        let focuses: [Dice.Focus]
        let isPossible: () -> Bool
        let run: () async throws -> Void

        init(
            _ name: StaticString, _ weight: Int, for focuses: [Dice.Focus],
            if isPossible: @escaping @autoclosure () -> Bool = true,
            _ run: @escaping () async throws -> Void
        ) {
            (self.name, self.weight, self.focuses) = (name, weight, focuses)
            (self.isPossible, self.run) = (isPossible, run)
        }
    }

    enum Phase { case unlinked, linked, takenOver }

    static let day = "86400000"

    unowned let scene: RecoveryScene
    let world: World
    let dice: Dice
    let model: Model
    let apps: Applications
    /// The tool at the site that clients use, and at the other one.
    var (primary, standby): (SiteClient, SiteClient)
    var phase = Phase.unlinked
    /// A passed drill has promised that the standby has all that happened before this time.
    var promisedUntil: Nanoseconds = 0
    /// When the ACLs, and the settings of topics, were last changed.
    var changedAt: (access: Nanoseconds, settings: Nanoseconds) = (0, 0)
    /// The topics whose mirrors keep less by the operator's own choice.
    var shortened: Set<String> = []
    /// The end up to which a flush has said that the primary's store has each partition.
    var flushed: [TopicPartition: Offset] = [:]
    /// Grows whenever the sites change their roles or their topics, after which the operator starts no older folder.
    var era = 0
    /// Whether the next step is a drill, as soon as there is a link.
    var wantsDrill = false
    /// Present in the scene `erasure`.
    private(set) var privacy: Privacy?
    private var topicCount = 0
    private var rules: [Admin.AccessRule] = []

    init(in scene: RecoveryScene, _ first: Site, _ second: Site) {
        (self.scene, world, dice, model) = (scene, scene.world, scene.dice, Model(world: scene.world))
        apps = Applications(at: first, model, scene.tasks, dice)
        (primary, standby) = (SiteClient(of: first, scene.tasks), SiteClient(of: second, scene.tasks))
        if scene.isOfErasure { privacy = Privacy(self) }
    }

    func wait(milliseconds: Int64) async { await scene.tasks.sleep(.milliseconds(milliseconds)) }

    func play() async throws {
        try await calm()
        try await configureQueue()
        for _ in 0..<dice.pick([1, 1, 2]) { try await createTopic() }
        if dice.focus == .groups, dice.chance(1, in: 3) { try await createTopic(named: "billing-store-changelog") }
        for _ in 0..<(dice.focus == .access ? 3 : dice.pick([0, 0, 1])) { try await changeAccess() }
        if dice.focus == .history, dice.chance(1, in: 3) { try await limitBatches(at: standby) }
        let (links, storage) = (LinkSteps(self), StorageSteps(self))
        let copies = CopySteps(op: self, storage: storage)
        let steps = (self.steps + links.steps + storage.steps + copies.steps + (privacy?.steps ?? [])).map {
            (step: $0, factor: $0.focuses.contains(dice.focus) ? 4 : dice.focus == .nothing ? 2 : dice.pick([0, 0, 1]))
        }
        // Retention removes whole segments, so old records must reach the mirror before new ones join them.
        if dice.focus == .history, dice.chance(3, in: 4) { try await links.link() }
        var stepCount = dice.number(in: 4...10)
        while stepCount > 0 || wantsDrill && stepCount > -3 {
            stepCount -= 1
            if apps.topics.isEmpty { try await createTopic() }
            if dice.chance(3, in: 4) { try await apps.act() }
            try await privacy?.act()
            await wait(milliseconds: dice.pick([0, 0, 50, 300, 1_500]))
            let lots = steps.filter { $0.step.isPossible() }.flatMap {
                repeatElement($0.step, count: $0.step.weight * $0.factor)
            }
            guard !lots.isEmpty else { continue }
            let step = phase == .linked && exchange(&wantsDrill, with: false) ? links.drillStep : dice.pick(lots)
            world.note(step.name)
            world.tell("the operator \(step.name); clients are at \(primary.site.name)")
            try await step.run()
            try await privacy?.audit()
        }
        try await privacy?.conclude(with: links)
        try await apps.audit()
        for topic in apps.topics { try await apps.read(topic, by: .queue) }
        guard privacy == nil else { return }
        // No story could go on after these.
        if dice.focus == .switches { try await links.returnWithoutFailback() }
        if dice.focus == .history { try await links.outrunArchive() }
        if dice.focus == .strangers { try await copies.claimForReader() }
    }

    private var steps: [Step] {
        [
            Step("creates a topic", 1, for: [.access], if: self.apps.topics.count < 3) { try await self.createTopic() },
            Step("trims", 3, for: [.history, .switches], if: self.apps.movedReaders.isEmpty, trim),
            Step("changes a retention", 3, for: [.history], changeRetention),
            Step("changes an ACL", 4, for: [.access], changeAccess),
            Step("changes a group's setting", 1, for: [.groups], configureQueue),
            Step("restarts a site", 1, for: [.groups, .folders]) {
                try await self.restart(self.dice.pick([self.primary, self.standby]).site)
            },
        ]
    }

    // MARK: Machines

    /// Starts what is down, and waits until the sites are healthy.
    func calm(_ sites: [Site]? = nil) async throws(Stall) {
        let (sites, deadline) = (sites ?? [primary.site, standby.site], world.now + 2 * SiteClient.patience)
        while let site = sites.first(where: { !$0.isHealthy }) {
            guard world.now < deadline else { throw Stall(rule: "a cluster becomes healthy", details: site.name) }
            for machine in sites.flatMap(\.machines) { machine.boot() }
            if world.now > deadline - SiteClient.patience { site.acceptLossOfOldFolders() }
            await wait(milliseconds: 100)
        }
    }

    func restart(_ site: Site) async throws(Stall) {
        for machine in site.brokerMachines { machine.kill() }
        try await calm()
    }

    /// Runs a command. In some runs a node crashes meanwhile; if the command then fails, the operator repeats it.
    func run<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request, at tool: SiteClient
    ) async throws(Stall) -> Result<Response, RPCError> {
        guard world.has(.kill), world.streams.process.chance(1, in: 2) else { return await tool.call(method, request) }
        let machine = world.streams.process.pick(primary.site.machines + standby.site.machines)
        let crashAt =
            world.now + world.streams.process.span(0, .milliseconds(world.streams.process.pick([20, 200, 1_500])))
        world.after(crashAt - world.now) { [world] in
            world.tell("\(machine.address) crashes")
            world.tally[.kill] += 1
            machine.kill()
            world.after(world.streams.process.span(0, .seconds(1))) { machine.boot() }
        }
        let result = await tool.call(method, request)
        await scene.tasks.sleep(max(0, crashAt + 1 - world.now))
        try await calm()
        guard case .failure = result else { return result }
        return await tool.call(method, request)
    }

    // MARK: Topics, settings and ACLs

    func tierSettings() -> [String: String] {
        [
            "remote.storage.enable": "true",
            "local.retention.bytes": dice.chance(1, in: 5, favoured: .restores) ? "8000" : "1",
            "myelin.tier.piece.bytes": dice.pick(["1024", "1024", "1024", "32768"]),
            "myelin.tier.upload.interval.ms": dice.pick(["500", "60000", "60000"]),
        ]
    }

    func createTopic(named name: String? = nil) async throws(Stall) {
        topicCount += 1
        let topic = Applications.Topic(name ?? "shop.t\(topicCount)", partitionCount: dice.pick([1, 1, 1, 2]))
        (topic.isCompacted, topic.isTransactional) = (
            dice.focus != .history && dice.chance(1, in: 4, favoured: .compaction),
            dice.chance(1, in: 3, favoured: .restores)
        )
        var settings = dice.chance(1, in: 3, favoured: .history, .restores, .strangers, .folders) ? tierSettings() : [:]
        if topic.isCompacted {
            settings["cleanup.policy"] = "compact"
            settings["delete.retention.ms"] = dice.pick(["1000", "1000", Self.day])
        }
        if dice.chance(1, in: 3) { (settings["retention.ms"], settings["max.message.bytes"]) = ("-1", "5000000") }
        if let privacy { settings[Privacy.subjectSetting] = privacy.drawSubject(of: topic.name) }
        let new = Admin.NewTopic.with {
            ($0.name, $0.partitionCount) = (topic.name, Int32(topic.partitions.count))
            $0.replicationFactor = dice.chance(1, in: 4, favoured: .folders) ? 1 : Int16(primary.site.ids.count)
            $0.configs = settings.sorted { $0.key < $1.key }.map { name, value in
                .with { ($0.name, $0.value) = (name, value) }
            }
        }
        world.tell("creates \(topic.name) with \(settings.sorted { $0.key < $1.key }.map { "\($0)=\($1)" })")
        try await primary.insist(Admin.topicCreate, .with { $0.topics = [new] }) { $0.topics[0].error }
        era += 1
        promisedUntil = 0
        await wait(milliseconds: 20)
        topic.createdAt = world.now
        apps.topics.append(topic)
        try await apps.adoptTerms(of: topic)
        try await apps.checkAccess(mayDiffer: true)
        changedAt = (world.now, world.now)
        if dice.chance(1, in: 3, favoured: .history, .compaction) {
            try await apps.write(to: topic, old: !topic.isCompacted)
        }
    }

    @discardableResult
    func alter(
        _ type: Admin.ConfigResourceType, _ name: String, _ settings: [String: String], at tool: SiteClient
    ) async -> Bool {
        let alteration = Admin.ConfigResourceAlteration.with {
            $0.resource = .with { ($0.type, $0.name) = (type, name) }
            $0.alterations = settings.sorted { $0.key < $1.key }.map { name, value in
                .with { ($0.name, $0.operation, $0.value) = (name, .set, value) }
            }
        }
        let result = await tool.call(Admin.configAlter, .with { $0.resources = [alteration] })
        world.tell("sets \(settings.sorted { $0.key < $1.key }.map { "\($0)=\($1)" }) on \(name) at \(tool.site.name)")
        await wait(milliseconds: 20)
        return (try? result.get()).map { $0.resources[0].error == nil } ?? false
    }

    /// Either start lets a queue without progress begin with the oldest job.
    func configureQueue() async throws(Stall) {
        guard apps.readers.contains(.queue) else { return }
        let settings = [
            "share.auto.offset.reset": dice.pick(["earliest", "by_duration:P365D"]),
            "share.isolation.level": "read_committed", "share.delivery.count.limit": "10",
        ]
        guard await alter(.group, Model.Reader.queue.rawValue, settings, at: primary) else {
            throw Stall(rule: "a group takes its settings", details: primary.site.name)
        }
    }

    /// A policy that refuses a setting of the first topic.
    private func limitBatches(at tool: SiteClient) async throws(Stall) {
        let policy = Admin.TopicPolicy.with {
            ($0.name, $0.topics) = ("sizes", "shop.t1")
            $0.rules = [.with { ($0.subject, $0.constraint) = ("max.message.bytes", "..2000000") }]
        }
        try await tool.insist(Admin.policyAlter, .with { $0.policies = [policy] })
    }

    func shortenMirror() async {
        let topic = dice.pick(apps.topics)
        if await alter(.topic, topic.name, ["retention.ms": Self.day], at: standby) { shortened.insert(topic.name) }
        await wait(milliseconds: dice.pick([0, 2_500, 2_500]))
    }

    private func changeRetention() async throws(Stall) {
        if phase == .linked, apps.movedReaders.isEmpty, dice.chance(2, in: 3) { return await shortenMirror() }
        try await setRetention(of: dice.pick(apps.topics), isShort: dice.chance(2, in: 3))
    }

    func setRetention(of topic: Applications.Topic, isShort: Bool) async throws(Stall) {
        await alter(.topic, topic.name, ["retention.ms": isShort ? Self.day : "-1"], at: primary)
        changedAt.settings = world.now
        try await apps.adoptTerms(of: topic)
        // The choice holds for both sites.
        if isShort { for entry in model.entries(of: topic.name) where entry.isOld { entry.mayBeGone = true } }
    }

    private func changeAccess() async throws(Stall) {
        var request = Admin.AccessAlterRequest()
        if !rules.isEmpty, dice.chance(1, in: 4) {
            request.removed = [rules.remove(at: world.streams.workload.index(below: rules.count))]
        } else {
            let name = dice.pick(["*", "*", "shop.", "shop.", "s", dice.pick(apps.topics).name])
            request.added = [
                .with {
                    ($0.resourceType, $0.resourceName) = ("topic", name)
                    $0.patternType = name == "shop." || name == "s" ? "prefixed" : "literal"
                    ($0.principal, $0.host, $0.operation) = (
                        "User:" + dice.pick([Applications.guest, "*"]), "*", "all"
                    )
                    $0.permission =
                        rules.contains { $0.permission == "allow" } && dice.chance(2, in: 3) ? "deny" : "allow"
                }
            ]
            rules += request.added
            if request.added[0].permission == "allow", name == "*" || name == "s" {
                apps.openSites.insert(primary.site.name)
            }
        }
        try await alterAccess(request)
    }

    /// Removes all rules that deny, or else all that allow, in the form that a link may have given them.
    func reverseAccess() async throws(Stall) {
        let listed = try await primary.insist(Admin.accessList, .init()).rules
        let permission = listed.contains { $0.permission == "deny" } ? "deny" : "allow"
        guard !listed.isEmpty else { return }
        rules.removeAll { $0.permission == permission }
        try await alterAccess(.with { $0.removed = listed.filter { $0.permission == permission } })
    }

    private func alterAccess(_ request: Admin.AccessAlterRequest) async throws(Stall) {
        world.tell("adds \(request.added) and removes \(request.removed)")
        try await primary.insist(Admin.accessAlter, request)
        await wait(milliseconds: 20)
        changedAt.access = world.now
        try await apps.checkAccess(mayDiffer: true)
    }

    private func trim() async throws(Stall) {
        guard let topic = apps.topics.filter({ !$0.isCompacted }).randomElement(using: &world.streams.workload) else {
            return
        }
        try await apps.audit()
        let partition = dice.pick(topic.partitions)
        let entries = model.entries.filter { $0.partition == partition && $0.fate != .void && $0.fate != .removed }
        let offsets = entries.filter { $0.fate == .committed }.compactMap(\.offset)
        guard !offsets.isEmpty else { return }
        let before = dice.pick(offsets) + 1
        world.tell("trims \(partition) before \(before)")
        let trim = Admin.PartitionTrim.with {
            ($0.topic, $0.partition, $0.beforeOffset) = (topic.name, partition.partition, before)
        }
        try await primary.insist(Admin.topicTrim, .with { $0.partitions = [trim] }) { $0.partitions[0].error }
        let trimmed = entries.filter { $0.offset ?? before < before }
        for entry in trimmed { entry.trimmedAt = primary.site.name }
        for entry in trimmed where entry.fate != .committed { entry.mayBeGone = true }
        model.set(trimmed.filter { $0.fate == .committed }, .removed)
        // The followers learn of the new start.
        await wait(milliseconds: primary.site.ids.count > 1 ? 1_000 : 0)
    }
}
