// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import RecordBatch
import SimulatedCluster
import Transactions
import WireProtocol

/// The clients of the scene `recovery`. They use one site at a time, and hold what they get there against the model.
final class Applications {
    final class Topic {
        let name: String
        let partitions: [TopicPartition]
        var (isCompacted, isTransactional) = (false, false)
        var terms = TopicTerms()
        var createdAt: Nanoseconds = 0

        init(_ name: String, partitionCount: Int32) {
            self.name = name
            partitions = (0..<partitionCount).map { TopicPartition(topic: name, partition: PartitionIndex($0)) }
        }
    }

    static let guest = "guest"
    /// A topic that the link would select, and that nobody has created yet.
    static let futureTopic = "shop.future"

    let model: Model
    private let tasks: TaskScheduler
    private let world: World
    private let dice: Dice
    var topics: [Topic] = []
    /// The groups of this run.
    let readers: [Model.Reader]
    private(set) var client: SiteClient
    private var writers: (plain: Writer, transactional: Writer)
    /// The groups that have moved to the standby ahead of the producers.
    var movedReaders: [Model.Reader: SiteClient] = [:]
    /// Whether the guest is refused, by topic.
    private var refusals: [String: Bool] = [:]
    /// The sites with a rule that allows the future topic. A link may narrow such a rule for the other site, and
    /// the refusal that follows there is nobody's choice.
    var openSites: Set<String> = []

    init(at site: Site, _ model: Model, _ tasks: TaskScheduler, _ dice: Dice) {
        (self.model, self.tasks, self.dice, world) = (model, tasks, dice, site.world)
        readers = Model.Reader.allCases.filter { _ in dice.chance(1, in: 2, favoured: .groups, .folders) }
        client = SiteClient(of: site, tasks)
        writers = Self.writers(at: site, model, tasks)
    }

    private static func writers(at site: Site, _ model: Model, _ tasks: TaskScheduler) -> (Writer, Writer) {
        (
            Writer(SiteClient(of: site, tasks), model),
            Writer(SiteClient(of: site, tasks), model, transactionalID: TransactionalID("shop"))
        )
    }

    /// Starts all clients anew at `site`.
    func move(to site: Site) async throws(Stall) {
        writers.transactional.abandon()
        (client, writers, movedReaders) = (SiteClient(of: site, tasks), Self.writers(at: site, model, tasks), [:])
        guard let topic = topics.first(where: \.isTransactional) else { return }
        try await writers.transactional.restart(near: topic.partitions[0])
    }

    // MARK: Work

    /// A few writes and reads. They may leave a transaction open.
    func act() async throws(Stall) {
        for _ in 0..<dice.number(in: 1...3) where !topics.isEmpty {
            let topic = dice.pick(topics)
            if dice.chance(2, in: 3) { try await write(to: topic) }
            if dice.chance(2, in: 3) { try await read(topic) }
        }
    }

    func newEntries(for topic: Topic, areOld: Bool = false, overwrite: Bool = true) -> [Model.Entry] {
        let partition = dice.pick(topic.partitions)
        return (0..<dice.number(in: 1...3)).map { _ in
            let isShared = topic.isCompacted && overwrite && dice.chance(3, in: 4)
            let entry = model.add(to: partition, key: isShared ? -dice.number(in: 1...3) : model.entries.count)
            (entry.isOld, entry.isTombstone) = (areOld, isShared && dice.chance(2, in: 5))
            return entry
        }
    }

    func write(to topic: Topic, old: Bool = false, inTransactions: Bool = true, overwrite: Bool = true)
        async throws(Stall)
    {
        let isTransactional = inTransactions && topic.isTransactional && !old && dice.chance(3, in: 4)
        for _ in 0..<dice.number(in: 1...(isTransactional ? 3 : 2)) {
            let entries = newEntries(for: topic, areOld: old, overwrite: overwrite)
            try await (isTransactional ? writers.transactional : writers.plain).write(entries)
            world.tell("writes \(entries.map { "\($0.number)@\($0.offset, default: "?")" }) to \(entries[0].partition)")
        }
        if isTransactional, dice.chance(2, in: 3) { try await endTransaction() }
        if writers.transactional.undecided.isEmpty { applyTerms() }
    }

    /// Writes one batch of given entries, in a transaction that may stay open if the topic has some.
    func write(_ entries: [Model.Entry], to topic: Topic, codec: Codec) async throws(Stall) {
        let isTransactional = topic.isTransactional && dice.chance(1, in: 2)
        try await (isTransactional ? writers.transactional : writers.plain).write(entries, codec: codec)
        if isTransactional, dice.chance(2, in: 3) { try await endTransaction() }
        if writers.transactional.undecided.isEmpty { applyTerms() }
    }

    /// Writes a transaction whose records fill one piece of 1,024 bytes, and not two.
    func writePieceOfTransaction(to topic: Topic) async throws(Stall) {
        for _ in 0..<2 {
            try await writers.transactional.write(
                (0..<2).map { _ in model.add(to: topic.partitions[0], key: model.entries.count) })
        }
        try await endTransaction(committing: dice.chance(1, in: 2))
    }

    func endTransaction(committing: Bool? = nil) async throws(Stall) {
        let (entries, commits) = (writers.transactional.undecided, committing ?? dice.chance(2, in: 3))
        if !entries.isEmpty { world.tell("\(commits ? "commits" : "aborts") \(entries.map(\.number))") }
        try await writers.transactional.end(committing: commits)
        applyTerms()
    }

    private func applyTerms() { for topic in topics { model.apply(topic.terms, to: topic.name) } }

    func read(_ topic: Topic, by only: Model.Reader? = nil) async throws(Stall) {
        for partition in topic.partitions {
            for reader in readers where only.map({ $0 == reader }) ?? dice.chance(2, in: 3) {
                let client = movedReaders[reader] ?? client
                let member = GroupClient(
                    client: client, model: model, tasks: tasks, view: try await client.read(partition).view)
                world.tell("\(reader.rawValue) reads \(partition) at \(client.site.name)")
                if reader != .queue {
                    try await member.consume(as: reader)
                } else if let id = client.id(of: topic.name) {
                    try await member.work(on: id)
                }
            }
        }
    }

    // MARK: Audits

    /// Holds everything that clients get now against the model, and then takes it as the truth.
    ///
    /// - Returns: The records that were owed, and are lost.
    @discardableResult
    func audit(but excuse: (Topic) -> Model.Excuse = { _ in Model.Excuse() }) async throws(Stall) -> [Model.Entry] {
        try await endTransaction()
        var lost: [Model.Entry] = []
        for topic in topics {
            for partition in topic.partitions {
                let view = try await settledView(of: partition, by: client)
                lost += model.adopt(view, but: excuse(topic))
                if topic.terms.isTiered { try await checkFirstEpoch(in: view) }
                try await checkGroups(in: view, by: client)
            }
        }
        return lost
    }

    /// A consumer that is told a later end skips records, and one that is told an earlier end repeats some.
    private func checkFirstEpoch(in view: Model.View) async throws(Stall) {
        guard let (epoch, end) = view.outline.firstEpoch, let next = view.outline.secondEpochStart else { return }
        let told = try await client.end(of: epoch, in: view.partition)
        // Retention may have moved on since the view was read.
        let start = try await client.start(of: view.partition)
        model.expect(
            end <= told && told <= max(next, start), "a consumer learns where an epoch ends",
            "epoch \(epoch) of \(view.partition) ends at \(end), not \(told)")
    }

    /// Holds a standby against the model.
    func compare(_ standby: SiteClient) async throws(Stall) {
        for topic in topics {
            let exists = standby.id(of: topic.name) != nil
            model.expect(exists || !isNeeded(topic), "no topic is missing", topic.name)
            guard exists else { continue }
            for partition in topic.partitions {
                let view = try await standby.read(partition).view
                model.check(view)
                try await checkGroups(in: view, by: standby)
            }
        }
    }

    /// Whether a link has to mind the topic: it selects it, or a group reads it along with a topic that it selects.
    func isNeeded(_ topic: Topic) -> Bool {
        func isRead(_ topic: Topic, by reader: Model.Reader) -> Bool {
            model.entries(of: topic.name).contains { if case .done? = $0.progress[reader] { true } else { false } }
        }
        return topic.name.hasPrefix("shop.")
            || isRead(topic, by: .subscriber) && topics.contains { $0 !== topic && isRead($0, by: .subscriber) }
    }

    /// Whether the site that clients use may have no progress of the group.
    func isUnknown(_ reader: Model.Reader) async throws(Stall) -> Bool {
        guard reader != .queue else { return true }
        for partition in topics.flatMap(\.partitions) {
            if try await client.position(of: reader.rawValue, in: partition) > .zero { return false }
        }
        return true
    }

    private func checkGroups(in view: Model.View, by client: SiteClient) async throws(Stall) {
        for reader in readers where reader != .queue && (movedReaders[reader] ?? client).site === client.site {
            model.check(try await client.position(of: reader.rawValue, in: view.partition), of: reader, in: view)
        }
    }

    /// Waits for the markers of the transactions that have ended.
    func settledView(of partition: TopicPartition, by client: SiteClient) async throws(Stall) -> Model.View {
        let deadline = world.now + SiteClient.patience
        var pause = Nanoseconds.milliseconds(20)
        while world.now < deadline {
            let (view, isHeldBack) = try await client.read(partition)
            world.tell("\(client.site.name) shows \(view.records.map { "\($0.number)@\($0.offset)" }) of \(partition)")
            guard isHeldBack else { return view }
            await tasks.sleep(pause)
            pause *= 2
        }
        throw Stall(rule: "no transaction stays open", details: "\(partition) of \(client.site.name)")
    }

    /// Asks what the guest may read, and compares that with what it was last told at the site that clients use.
    func checkAccess(by other: SiteClient? = nil, mayDiffer: Bool) async throws(Stall) {
        for name in topics.map(\.name).filter({ $0.hasPrefix("shop.") }) + [Self.futureTopic] {
            let isRefused = try await (other ?? client).refuses(Self.guest, name)
            let site = (other ?? client).site.name
            let isOwnRule = name == Self.futureTopic && openSites.contains(site)
            if name == Self.futureTopic, other == nil, !isRefused { openSites.insert(site) }
            if let wasRefused = refusals[name], !mayDiffer, !isOwnRule {
                model.expect(isRefused || !wasRefused, "a denied user stays denied", name)
                // A rule for every topic cannot be copied as such, because the standby may have topics of its own.
                model.expect(
                    !isRefused || wasRefused || name == Self.futureTopic, "an allowed user stays allowed", name)
            }
            if other == nil { refusals[name] = isRefused }
        }
    }

    /// Takes the settings that are in effect now as the operator's choice.
    func adoptTerms(of topic: Topic, mayKeepLess: Bool = true) async throws(Stall) {
        let terms = try await terms(of: topic, by: client)
        model.expect(mayKeepLess || terms.keepsAll(of: topic.terms), "topics keep as much", "\(topic.name): \(terms)")
        topic.terms = terms
        model.apply(terms, to: topic.name)
    }

    func terms(of topic: Topic, by client: SiteClient) async throws(Stall) -> TopicTerms {
        let request = Admin.ConfigDescribeRequest.with {
            $0.resources = [.with { ($0.type, $0.name) = (.topic, topic.name) }]
            $0.names = ["cleanup.policy", "retention.ms", "min.compaction.lag.ms", "remote.storage.enable"]
        }
        let entries = try await client.insist(Admin.configDescribe, request) { $0.resources[0].error }.resources[0]
            .entries
        func value(_ name: String) -> String { entries.first { $0.name == name }?.value ?? "" }
        return TopicTerms(
            keepsOld: !value("cleanup.policy").contains("delete") || value("retention.ms") == "-1",
            keepsOverwritten: !value("cleanup.policy").contains("compact") || value("min.compaction.lag.ms") != "0",
            isTiered: value("remote.storage.enable") == "true")
    }
}
