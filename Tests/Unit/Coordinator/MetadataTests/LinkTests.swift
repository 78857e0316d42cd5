// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Settings
import Testing

private let west = Link(name: "west", source: ["a:9092"], topics: ["t"])
private let remoteID = TopicID(high: 7, low: 8)

/// A cluster whose topic `t` has two partitions. Every command also checks the deltas and the snapshot.
private struct Linked {
    var deciding: Deciding
    let id: TopicID

    /// `t` is a mirror of the link `west`.
    init() throws {
        deciding = try Deciding()
        _ = try deciding.checked(AlterLink("west", [.create(west)])).get()
        let mirror = NewMirror(NewTopic(name: "t", partitionCount: 2), of: "t", id: remoteID)
        id = try deciding.checked(StartMirrors(link: "west", [mirror]))[0].get()
    }

    /// `t` is an ordinary topic.
    init(configs: [String: String]) throws {
        deciding = try Deciding(stores: ["a"])
        id = try deciding.create("t", configs).get().id
    }

    var image: MetadataImage { deciding.image }
    var state: Mirror.State? { image.mirror(id)?.state }
    var partitions: [PartitionID] { image.topic(id)?.partitionIDs ?? [] }
    var cuts: [Int64?] { partitions.map { image.mirrorPartition($0).cut?.offset.rawValue } }

    mutating func report(_ step: MirrorReport.Step, of index: Int, epoch: LeaderEpoch? = nil, generation: Int32? = nil)
        throws
    {
        let partition = partitions[index]
        let report = MirrorReport(
            step, of: partition, in: epoch ?? deciding[partition].leaderEpoch,
            generation: generation ?? image.generation(of: id))
        try deciding.checked(ReportMirrors([report]))
    }

    mutating func takeOver() throws {
        _ = try deciding.checked(TakeOver(link: "west", topics: nil)).get()
        for index in [0, 1] {
            try report(.stopped(Handover(end: Offset(10))), of: index)
            try report(.sealed, of: index)
        }
    }

    /// The successor has both partitions up to offset 40, and has aborted a transaction from 30 on in partition 0.
    @discardableResult
    mutating func supersede(_ step: Supersede.Step, generation: Int32 = 1, attempt: Int64? = nil) throws -> LinkRefusal?
    {
        let open = Handover.Transaction(producer: ProducerID(5), firstOffset: Offset(30))
        let handovers = [Handover(end: Offset(40), aborted: [open]), Handover(end: Offset(40))]
        let successor = Successor(of: id, name: "t", id: remoteID, generation: generation, handovers: handovers)
        var command = Supersede(step, link: west, [successor])
        command.attempt = attempt
        return try deciding.checked(command).refusal
    }

    /// Partition 0 has a tail up to offset 60, and partition 1 has none.
    mutating func saveTails() throws {
        try report(
            .saved(ReplicaAccount(replica: NodeID(1), from: Offset(30), end: Offset(60), recordCount: 22)), of: 0)
        #expect(state == .savingTail && cuts == [nil, nil])
        try report(.saved(ReplicaAccount(replica: NodeID(1), from: Offset(40), end: Offset(40))), of: 1)
    }
}

@Suite("links and mirrors in the metadata")
struct LinkTests {
    @Test("a link's settings and copied items are stored and end with it, and a source stores its copies")
    func storage() throws {
        var deciding = try Deciding()
        _ = try deciding.checked(AlterLink("west", [.create(west), .mirrorSettings(["retention.ms": "5"])])).get()
        _ = try deciding.checked(NoteCopiedItems(CopiedItemsChange(link: "west", .acls, added: [CopiedItem(1)]))).get()
        #expect(deciding.image.link(named: "west")?.mirrorSettings == ["retention.ms": "5"])
        _ = try deciding.checked(AlterLink("west", [.delete])).get()
        #expect(!deciding.image.hasLinks)
        let copy = AnnounceCopies.Copy(of: try deciding.createTopic(NewTopic(name: "t")).id, named: "t")
        _ = try deciding.checked(AnnounceCopies(cluster: "c", link: "l", region: nil, [copy])).get()
        #expect(deciding.image.copies().count == 1)
    }

    @Test("a topic notes the settings that clients change after its takeover, until it is a mirror again")
    func changedSettings() throws {
        var linked = try Linked()
        func set(_ name: String, isByLink: Bool = false) throws {
            let change = AlterTopics.Alteration(
                name: "t", changes: [.init(.set, name: name, value: "5")], totalCount: nil)
            _ = try linked.deciding.checked(AlterTopics(topics: [change], validateOnly: false, isByLink: isByLink))[0]
                .get()
        }
        try set("retention.ms")
        try linked.takeOver()
        try set("retention.bytes", isByLink: true)
        try set("segment.ms")
        try linked.supersede(.stopWrites, generation: 2)
        try linked.supersede(.resumeWrites, generation: 2)
        #expect(linked.image.mirror(linked.id)?.changedSettings == ["segment.ms"])
        try linked.supersede(.failBack, generation: 2)
        #expect(linked.image.mirror(linked.id)?.changedSettings == nil)
    }

    @Test("a link changes wholly or not at all")
    func changes() throws {
        var linked = try Linked()
        let before = linked.image
        let cases: [(AlterLink, LinkRefusal?)] = [
            (AlterLink("west", [.create(west)]), .exists("west")),
            (AlterLink("east", [.state(.paused)]), .unknown("east")),
            (AlterLink("west", [.state(.paused), .source(["no port"])]), .invalidSource(["no port"])),
            (AlterLink("west", [.addTopics(["a b"])]), .invalidTopics("a b")),
            (AlterLink("west", [.delete]), .hasMirrors(["t"])),
            (AlterLink("west", [.state(.paused)], validateOnly: true), nil),
        ]
        for (command, refusal) in cases { #expect(try linked.deciding.run(command).refusal == refusal) }
        #expect(linked.image == before)

        let link = try linked.deciding.checked(AlterLink("west", [.addTopics(["p.*"]), .removeTopics(["p.x", "t"])]))
            .get()
        #expect(["p.a", "p.x", "t"].map(link.selects) == [true, false, false])
        let delta = MetadataDelta(from: before, to: linked.image)
        #expect(delta.links == ["west"] && delta.mirrors.isEmpty && linked.state == .mirroring)
    }

    @Test("starting a mirror can be repeated, takes no other topic's name, and needs an active link")
    func starting() throws {
        var linked = try Linked()
        try linked.deciding.createTopic(NewTopic(name: "own"))
        let mirrors = [("t", "t"), ("t", "other"), ("own", "own"), ("new", "new"), ("new", "new")].map {
            NewMirror(NewTopic(name: $0), of: $1, id: remoteID)
        }
        let outcome = try linked.deciding.checked(StartMirrors(link: "west", mirrors))
        #expect(try outcome[0].get() == linked.id)
        #expect(
            outcome.map(\.refusal) == [nil, .topicIsTaken("t"), .topicIsTaken("own"), nil, .topic("new", .duplicate)])
        try linked.deciding.checked(DeleteTopics([.name("new")]))
        #expect(linked.image.mirrors(of: "west").map(\.topic) == [linked.id])
        _ = try linked.deciding.run(AlterLink("west", [.state(.paused)])).get()
        #expect(
            try linked.deciding.run(StartMirrors(link: "west", mirrors))[3].refusal == .isNotActive("west", .paused))
    }

    @Test("a mirror that parts from its source gives up the generation that it has learned")
    func parting() throws {
        var linked = try Linked()
        try linked.deciding.checked(RaiseGenerations([linked.id: 3]))
        #expect(linked.image.generation(of: linked.id) == 3)
        _ = try linked.deciding.checked(TakeOver(link: "west", topics: nil, supersedes: false)).get()
        #expect(linked.state == .takingOver && linked.image.generation(of: linked.id) == 0)
    }

    @Test("a takeover ends when every partition has its handover and then its seal")
    func takeover() throws {
        var linked = try Linked()
        for _ in 1...2 {
            _ = try linked.deciding.checked(TakeOver(link: "west", topics: nil, sourceGenerations: [linked.id: 4]))
                .get()
        }
        #expect(linked.image.generation(of: linked.id) == 5 && linked.image.link(named: "west")?.state == .idle)
        let before = linked.image
        try linked.report(.sealed, of: 0)
        try linked.report(.stopped(Handover(end: Offset(1))), of: 0, epoch: LeaderEpoch(9))
        try linked.report(.stopped(Handover(end: Offset(1))), of: 0, generation: 4)
        #expect(linked.image == before)

        try linked.report(.stopped(Handover(end: Offset(7))), of: 0)
        try linked.report(.stopped(Handover(end: Offset(9))), of: 0)
        try linked.report(.sealed, of: 0)
        #expect(
            linked.image.mirrorPartition(linked.partitions[0])
                == .init(handover: Handover(end: Offset(7)), isSealed: true))
        #expect(linked.state == .takingOver && MetadataDelta(from: before, to: linked.image).mirrors == [linked.id])
        try linked.takeOver()
        #expect(linked.state == .writable)
        _ = try linked.deciding.checked(AlterLink("west", [.delete])).get()
        #expect(!linked.image.hasLinks && linked.image.topic(linked.id) != nil)
    }

    @Test("a deleted link leaves its doubt about schema ids on the topic and its copies", arguments: [true, false])
    func foreignIDs(areSame: Bool) throws {
        var linked = try Linked()
        let mark = TopicSetting.hasForeignSchemaIDs.name
        _ = try linked.deciding.create("early", [CopyOrigin.settingName: "dead-letters:t"]).get()
        let note = CopiedItemsChange(link: "west", .schemas, added: areSame ? [LinkedSchemaIDs.same] : [])
        _ = try linked.deciding.checked(NoteCopiedItems(note)).get()
        try linked.takeOver()
        _ = try linked.deciding.checked(AlterLink("west", [.delete])).get()
        _ = try linked.deciding.create("late", [CopyOrigin.settingName: "archive:early"]).get()
        #expect(["t", "early", "late"].allSatisfy { LinkedSchemaIDs.isMarkedForeign($0, in: linked.image) != areSame })
        var clearing = AlterConfigs([(ConfigTarget(.topic, name: "t"), [.init(.set, name: mark, value: "false")])])
        clearing.mayWeaken = false
        #expect(try (linked.deciding.checked(clearing)[0].refusal == nil) == areSame)
    }

    @Test("only a higher generation supersedes a topic, and a promotion that is given up leaves an ordinary one")
    func superseding() throws {
        var source = try Linked(configs: [:])
        #expect(try source.supersede(.stopWrites) == nil)
        #expect(source.state == .superseded && source.image.link(named: "west")?.state == .idle)
        #expect(try source.supersede(.resumeWrites) == nil && source.state == nil)

        var target = try Linked()
        #expect(try target.supersede(.stopWrites) == .wrongState(topic: "t", .mirroring))
        try target.takeOver()
        #expect(try target.supersede(.failBack) == .staleGeneration(topic: "t", own: 1, other: 1))
        #expect(try target.supersede(.stopWrites, generation: 2) == nil)
        #expect(try target.supersede(.resumeWrites, generation: 2) == nil)
        #expect(target.state == .writable && target.image.generation(of: target.id) == 1)
    }

    @Test(
        "a topic takes writes again only when every promotion that has closed it has given up",
        arguments: [[1, 2], [2, 1]] as [[Int64]])
    func overlappingPromotions(order: [Int64]) throws {
        var source = try Linked(configs: [:])
        for attempt: Int64 in [1, 2, 1] { try source.supersede(.stopWrites, attempt: attempt) }
        for attempt in [order[0], order[0], 3, nil] { try source.supersede(.resumeWrites, attempt: attempt) }
        #expect(source.state == .superseded && source.image.mirror(source.id)?.attempts == [order[1]])
        try source.supersede(.resumeWrites, attempt: order[1])
        #expect(source.state == nil)
    }

    @Test("a failback cuts at the stable offsets in new epochs, once all tails are saved, and names what it has cut")
    func failback() throws {
        var linked = try Linked(configs: [:])
        try linked.supersede(.failBack)
        try linked.saveTails()
        #expect(linked.state == .mirroring && linked.image.link(named: "west")?.state == .active)
        #expect(linked.cuts == [30, 40])
        for id in linked.partitions {
            #expect(linked.image.mirrorPartition(id).cut?.epoch == LeaderEpoch(1))
            #expect(linked.deciding[id].leaderEpoch == LeaderEpoch(1))
        }
        let loss = try #require(linked.image.losses().first)
        #expect(linked.image.losses().count == 1 && loss.partition == linked.partitions[0])
        #expect(loss.cause == .failback && loss.isComplete && loss.lost == Offset(30)..<Offset(60))

        let done = linked.image
        #expect(try linked.supersede(.failBack) == nil && linked.image == done)
    }

    @Test("a compacted partition with a tail is copied anew")
    func compacted() throws {
        var linked = try Linked(configs: ["cleanup.policy": "compact"])
        try linked.supersede(.failBack)
        try linked.saveTails()
        #expect(linked.cuts == [0, 40])
    }

    @Test(
        "a failback ends a tier where it cuts the log, and keeps its folder",
        arguments: [(30, "delete", 30), (55, "delete", 30), (20, "compact", 0)] as [(Int64, String, Int64)])
    func shortened(end: Int64, policy: String, cut: Int64) throws {
        let configs = ["remote.storage.enable": "true", "cleanup.policy": policy]
        var linked = try Linked(configs: configs)
        var commit = try linked.deciding.firstCommit()
        (commit.pointer.start, commit.pointer.end) = (Offset(10), Offset(end))
        try linked.deciding.run(CommitTier(broker: NodeID(1), commits: [commit]))
        try linked.supersede(.failBack)
        try linked.saveTails()
        #expect(linked.cuts == [cut, 40] && !linked.image.hasRetiredTiers)
        let pointer = try #require(linked.image.tierPointer(of: commit.partition))
        #expect(pointer.start == Offset(min(10, cut)) && pointer.end == Offset(cut))
        #expect(pointer.sequence == commit.pointer.sequence && pointer.epoch == commit.pointer.epoch)
        let markersEnds = linked.partitions.map { linked.image.continuity(of: $0).markersEnd }
        #expect(markersEnds == [cut > 0 ? Offset(40) : nil, nil])
    }

    @Test(
        "a failback cuts by the cleanup policy that the topic had when it was superseded",
        arguments: [("compact", "delete", 0), ("delete", "compact", 30)] as [(String, String, Int64)])
    func changedDefault(before: String, after: String, cut: Int64) throws {
        var linked = try Linked(configs: [:])
        for policy in [before, after] {
            let change = AlterConfigs.Change(.set, name: "log.cleanup.policy", value: policy)
            _ = try linked.deciding.run(AlterConfigs([(ConfigTarget(.broker, name: ""), [change])]))[0].get()
            try linked.supersede(.stopWrites)
        }
        try linked.supersede(.failBack)
        try linked.saveTails()
        let id = linked.partitions[0]
        // `checked` also encodes and decodes these fields.
        let changes: [Continuity.Change] = [.endsIn(LeaderEpoch(3)), .sourceBegins(at: .zero, isEarlier: true)]
        try linked.deciding.checked(NoteContinuity([.init(changes, of: id, in: linked.deciding[id].leaderEpoch)]))
        #expect(linked.cuts == [cut, 40] && linked.image.mirror(linked.id)?.wasCompacted == nil)
        #expect(linked.image.continuity(of: id).sourceEpoch == LeaderEpoch(3))
    }

    @Test("a partition that is copied anew remembers the offsets that it has dropped without saving them")
    func recopied() throws {
        var linked = try Linked(configs: ["cleanup.policy": "compact"])
        var handover = Handover(end: Offset(40))
        handover.start = Offset(25)
        let successor = Successor(
            of: linked.id, name: "t", id: remoteID, generation: 1, handovers: [handover, handover])
        _ = try linked.deciding.checked(Supersede(.failBack, link: west, [successor])).get()
        try linked.saveTails()
        #expect(linked.partitions.map { linked.image.continuity(of: $0).recopied } == [Offset(25)..<Offset(40), nil])
    }

    @Test("a partition that is copied anew names the history that its successor lacks")
    func history() throws {
        let linked = try Linked(configs: ["cleanup.policy": "compact"])
        var handover = Handover(end: Offset(40))
        handover.start = Offset(25)
        let cuts = FailbackCut.cuts(
            of: try #require(linked.image.topic(linked.id)), after: [handover, handover], in: linked.image,
            EffectiveConfigs(settings: linked.deciding.settings, image: linked.image, node: .none)
        ) { Offset($0.index.rawValue == 0 ? 41 : 40) }
        #expect(cuts.map(\.copiesAnew) == [true, false] && cuts[0].savesHistory)
        #expect(cuts.map { $0.history(from: Offset(5)) } == [Offset(5)..<Offset(25), nil])
        #expect(cuts[0].history(from: Offset(25)) == nil)
    }

    @Test(
        "only the present leader of a mirror changes its continuity, which ends with the mirror")
    func continuity() throws {
        var linked = try Linked()
        let (id, skip) = (linked.partitions[0], Continuity.Skip(Offset(3)..<Offset(8), isTrim: false))
        let changes: [Continuity.Change] = [.skips(skip), .mayMissDeletes(from: Offset(9))]
        try linked.deciding.checked(NoteContinuity([.init(changes, of: id, in: LeaderEpoch(7))]))
        #expect(linked.image.continuity(of: id) == Continuity())
        let note = NoteContinuity([.init(changes, of: id, in: linked.deciding[id].leaderEpoch)])
        for _ in 1...2 { try linked.deciding.checked(note) }
        #expect(linked.image.continuity(of: id).missedOffsetCount == 5)
        #expect(linked.image.continuity(of: id).awaitsOperator)

        try linked.deciding.checked(AcceptMirrorGaps(missedDeletes: [linked.id], skips: []))
        let accepted = linked.image.continuity(of: id)
        #expect(!accepted.awaitsOperator && accepted.missedDeletesStart == Offset(9) && accepted.skips == [skip])
        #expect(linked.image.continuity(of: linked.partitions[1]) == Continuity())
        #expect([3, 8].map { accepted.unacceptedSkip(at: Offset($0)) } == [skip.offsets, nil])
        try linked.deciding.checked(AcceptMirrorGaps(missedDeletes: [], skips: [linked.id]))
        var resumed = linked.image.continuity(of: id)
        #expect(resumed.skips.isEmpty && resumed.gap(from: Offset(3), to: Offset(8)) == nil)
        // More has expired while the operator was deciding.
        let rest = try #require(resumed.gap(from: Offset(3), to: Offset(10)))
        resumed.apply(.skips(Continuity.Skip(rest, isTrim: false)))
        #expect(resumed.missedOffsetCount == 2 && resumed.unacceptedSkip(at: Offset(3)) == nil)
        try linked.deciding.checked(DeleteTopics([.name("t")]))
        #expect(linked.image.continuity(of: id) == Continuity())
    }

    @Test("kept and unverified history is forgotten only when the mirror's start has passed it")
    func keptHistory() {
        var continuity = Continuity()
        for change in [.cannotVerify(below: Offset(5)), .keepsHistory(below: Offset(8))] as [Continuity.Change] {
            continuity.apply(change)
        }
        let left: [[Int64?]] = [4, 5, 8].map { (start: Int64) in
            continuity.apply(.begins(at: Offset(start)))
            return [continuity.unverifiedEnd?.rawValue, continuity.historyEnd?.rawValue]
        }
        #expect(left == [[5, 8], [nil, 8], [nil, 0]])
    }

    @Test("a retention that an operator has given a mirror is not the source's")
    func ownRetention() throws {
        var linked = try Linked()
        let link = try #require(linked.image.mirror(linked.id)).link
        #expect(linked.image.copiesRetention(to: "t", by: link))
        let change = AlterTopics.Alteration(
            name: "t", changes: [.init(.set, name: "retention.ms", value: "-1")], totalCount: nil)
        try linked.deciding.checked(AlterTopics(topics: [change], validateOnly: false))
        #expect(!linked.image.copiesRetention(to: "t", by: link))
    }

    @Test("a topic keeps its cleanup policy from being superseded until its tail is saved")
    func policyBeforeFailback() throws {
        var linked = try Linked()
        try linked.takeOver()
        let change = AlterTopics.Alteration(
            name: "t", changes: [.init(.set, name: "cleanup.policy", value: "compact")], totalCount: nil)
        for step in [.stopWrites, .failBack] as [Supersede.Step] {
            try linked.supersede(step, generation: 2)
            let results = try linked.deciding.run(AlterTopics(topics: [change], validateOnly: false))
            #expect(results[0].refusal == .configs(.awaitsFailback))
        }
    }

    @Test("beyond their bound, skips are joined or trims forgotten, but no missed offset is")
    func skips() {
        var continuity = Continuity()
        let ranges = (Int64(0)..<30).map { Offset(10 * $0)..<Offset(10 * $0 + 5) }
        for (place, range) in ranges.enumerated() {
            continuity.apply(.skips(.init(range, isTrim: place % 2 == 1)))
            #expect(continuity.hasSkipped(range) && continuity.skips.count <= Continuity.skipCountMax)
        }
        #expect(stride(from: 0, to: 30, by: 2).allSatisfy { continuity.hasSkipped(ranges[$0]) })
    }

    @Test("a start that retention can explain is not taken for a trim")
    func cleanupTerms() throws {
        func terms(_ policy: String, _ milliseconds: Int, _ bytes: Int = -1) throws -> CleanupTerms {
            let values = ["cleanup.policy": policy, "retention.ms": "\(milliseconds)", "retention.bytes": "\(bytes)"]
            return try #require(CleanupTerms { values[$0] })
        }
        let (day, now) = (86_400_000, Timestamp(1_700_000_000_000))
        let times = [now, now.advanced(byMilliseconds: -86_300_000), .none]
        #expect(try times.map { try terms("compact, delete", day).mayHaveExpired($0, at: now) } == [false, true, true])
        #expect(try !terms("delete", -1).mayHaveExpired(.none, at: now))
        #expect(try terms("delete", -1, 1 << 30).mayHaveExpired(now, at: now))
        #expect(try terms("compact", 1).outlasts(terms("delete", day)))
        #expect(try terms("delete", 1).outlasts(terms("delete", day, 5)))
        #expect(try !terms("delete", day).outlasts(terms("delete", day)))
        #expect(CleanupTerms { _ in nil } == nil)
    }

    @Test("the successor lacks the batches after its end, and those of the transactions that it has aborted")
    func handover() {
        let handover = Handover(end: Offset(40), aborted: [.init(producer: ProducerID(5), firstOffset: Offset(30))])
        let batches: [(Int64, Int64?)] = [(29, 5), (30, 5), (35, 6), (39, nil), (40, nil)]
        let included = batches.map { handover.includes(batchAt: Offset($0), of: $1.map { ProducerID($0) }) }
        #expect(included == [true, false, true, true, false])
    }
}
