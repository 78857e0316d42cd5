// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Settings
import Testing

/// Three brokers, a partition on the first two, and an order for it.
private struct Erasing {
    var world: Deciding
    let partition: PartitionID

    init(mirroredBy link: String? = nil) throws {
        world = try Deciding(brokers: [(1, nil), (2, nil), (3, nil)])
        partition = try world.partition([1, 2], topic: "t")
        if let link { try announce([.init(of: partition.topic, named: "m")], by: link) }
        _ = try place("e").get()
    }

    var progress: ErasureProgress { world.image.erasure("e")?.progress ?? ErasureProgress() }

    mutating func announce(_ copies: [AnnounceCopies.Copy], by link: String) throws {
        _ = try world.run(AnnounceCopies(cluster: "there", link: link, region: nil, copies)).get()
    }

    mutating func place(_ id: String, topic: String = "t") throws -> OrderErasure.Outcome {
        let scope = ErasureScope(name: topic, id: partition.topic, ends: [Offset(9)])
        let subjects = HashedSubjects(key: .max, hashes: [2, 1, 3], decodes: true)
        return try world.run(
            OrderErasure(ErasureOrder(id: id, scopes: [scope], subjectField: "key", subjects: subjects)))
    }

    /// Each broker pays all that it owes, and the image survives a snapshot.
    mutating func work(_ brokers: Int32..., finding count: Int64 = 0, on id: String = "e") throws {
        for broker in brokers.map({ NodeID($0) }) {
            let erasure = try #require(world.image.erasure(id))
            var work = ErasureWork(by: broker, round: erasure.progress.round)
            work.visits = (erasure.debts(in: world.image)[broker]?.replicas ?? []).map {
                .init(.replicas, $0, erasedCount: count, scannedCount: 5)
            }
            work.isSwept = true
            // The answer is lost, and the broker reports again.
            for _ in 0..<2 { try world.run(ReportErasure(id, .worked(work))) }
        }
        let snapshot = MetadataSnapshot(image: world.image, nextOffset: .zero, term: Term(1))
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()) == snapshot)
    }
}

@Suite("orders of erasure")
struct ErasureTests {
    @Test("an order needs a second round that finds nothing, and loses its hashes with the certificate")
    func rounds() throws {
        var erasing = try Erasing()
        try erasing.work(1, 2, 3, finding: 4)
        try erasing.work(1, finding: 1)
        try erasing.work(2, 3)
        #expect(erasing.progress.stage == .running && erasing.progress.round == 3)
        try erasing.world.run(ReportErasure("e", .recorded(certificate: "too early")))
        try erasing.work(1, 2, 3)
        let replicas = erasing.progress.places.filter { $0.kind == .replicas }
        #expect(erasing.progress.stage == .recording)
        #expect(replicas.map(\.erasedCount) == [5, 4] && replicas.map(\.scannedCount) == [5, 5])
        try erasing.world.run(ReportErasure("e", .recorded(certificate: "text")))
        #expect(erasing.progress.certificate == "text" && !erasing.world.image.hasOpenErasures)
        #expect(erasing.world.image.erasure("e")?.order.subjects == nil)
    }

    @Test("erased keys call for another round, are bounded, and go with the certificate")
    func erasedKeys() throws {
        var erasing = try Erasing()
        func report(_ hashes: Range<Int>, at offset: Int64) throws {
            let keys = hashes.map { ErasedKey(UInt128($0), in: erasing.partition.index, at: Offset(offset)) }
            try erasing.world.run(ReportErasure("e", .foundKeys(keys, in: erasing.partition.topic)))
        }
        try erasing.work(1, 2, 3)
        try report(0..<2, at: 5)
        try report(1..<2, at: 3)
        try erasing.work(1, 2, 3)
        #expect(erasing.progress.stage == .running && erasing.progress.round == 3)
        #expect(erasing.world.image.erasure("e")?.order.scopes[0].erasedKeys?.map(\.offset) == [Offset(5), Offset(5)])
        try report(0..<ErasedKey.countMax + 1, at: 6)
        #expect(erasing.world.image.erasure("e")?.order.erasedKeyCount == ErasedKey.countMax)
        for _ in 0..<2 { try erasing.work(1, 2, 3) }
        try erasing.world.run(ReportErasure("e", .recorded(certificate: "text")))
        #expect(erasing.progress.gaps.contains { $0.name == "keys" })
        #expect(erasing.world.image.erasure("e")?.order.erasedKeyCount == 0)
    }

    @Test("a broker that is away holds the order back, even without a replica, until it is unregistered")
    func away() throws {
        var erasing = try Erasing()
        try erasing.world.fence(3)
        try erasing.work(1, 2)
        #expect(erasing.progress.round == 1)
        try erasing.world.image.replay(.brokerUnregistered(NodeID(3), epoch: erasing.world.epoch(of: 3)))
        #expect(erasing.world.image.erasure("e")?.canAdvance(in: erasing.world.image) == true)
        try erasing.world.run(ReportErasure("e", .clusterChanged))
        #expect(erasing.progress.round == 2)
    }

    @Test("with a lake, an order waits for a search or for the deletion of the setting", arguments: [false, true])
    func lake(isSearched: Bool) throws {
        var erasing = try Erasing()
        try erasing.world.image.replay(.configSet(.brokerDefaults, name: LakeSetting.name, value: "lost"))
        #expect(erasing.world.image.erasure("e")?.awaitsLakeSearch(in: erasing.world.image) == false)
        try erasing.work(1, 2, 3, 1, 2, 3)
        #expect(erasing.progress.stage == .awaitingMirrors && !erasing.progress.isJudged)
        if isSearched {
            let search = ErasureProgress.Confirmation(
                cluster: "iceberg-tables", link: "lake", id: "", certificateHash: "")
            try erasing.world.run(ReportErasure("e", .confirmed(search, places: [], limits: [])))
        } else {
            try erasing.world.image.replay(.configRemoved(.brokerDefaults, name: LakeSetting.name))
            try erasing.world.run(ReportErasure("e", .clusterChanged))
        }
        #expect(erasing.progress.stage == .recording && erasing.progress.gaps.isEmpty)
    }

    @Test("an order names a sink without waiting for it, also a deleted one", arguments: [false, true])
    func sink(isDeleted: Bool) throws {
        var erasing = try Erasing()
        let copy = AnnounceCopies.Copy(of: erasing.partition.topic, named: "web.out")
        for copies in isDeleted ? [[copy], []] : [[copy]] {
            _ = try erasing.world.run(AnnounceCopies(cluster: "connect-sinks", link: "web.out", region: nil, copies))
                .get()
        }
        try erasing.work(1, 2, 3, 1, 2, 3)
        #expect(erasing.progress.stage == .recording)
        #expect(erasing.progress.gaps.map(\.name) == ["sink:web.out"])
    }

    @Test("a broker that gets a replica after its report owes that one too")
    func newReplica() throws {
        var erasing = try Erasing()
        try erasing.work(3, 1)
        let move = Reassignment(
            PartitionReference(topic: "t", index: PartitionIndex(0)), to: [1, 2, 3].map { NodeID($0) })
        try erasing.world.run(AlterPartitionReassignments([move]))
        try erasing.work(2)
        #expect(erasing.progress.round == 1)
        try erasing.work(3)
        #expect(erasing.progress.round == 2)
    }

    @Test("the bounds of a repetition survive a snapshot")
    func bounds() throws {
        var erasing = try Erasing()
        var order = try #require(erasing.world.image.erasure("e")).order
        (order.id, order.rootTime, order.scopes[0].knownEnds) = ("e.1", Timestamp(7), [Offset(3)])
        order.scopes[0].source = .init(TopicID(high: 1, low: 2), sharesOffsets: true)
        order.scopes.append(ErasureScope(name: "copy", id: TopicID(high: 3, low: 4), ends: [Offset(1)]))
        order.scopes[1].knownEnds = []
        try erasing.world.image.replay(.erasure(.orderSet(order)))
        let snapshot = MetadataSnapshot(image: erasing.world.image, nextOffset: .zero, term: Term(1))
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()).image.erasure("e.1")?.order == order)
        #expect(order.scopes.map(\.needsTimestamps) == [true, true] && order.cutoff == Timestamp(7))
    }

    @Test("an order names a mirror that was withdrawn before it, until that is fed again or deleted", arguments: 0...2)
    func formerMirror(ending: Int) throws {
        var erasing = try Erasing(mirroredBy: "dr")
        try erasing.announce([], by: "dr")
        if ending == 1 { try erasing.announce([.init(of: erasing.partition.topic, named: "m")], by: "other") }
        var deletion = AnnounceCopies(cluster: "there", link: "dr", region: nil, [])
        deletion.areDeleted = ending == 2
        _ = try erasing.world.run(deletion).get()
        _ = try erasing.place("later").get()
        try erasing.work(1, 2, 3, 1, 2, 3, on: "later")
        let progress = try #require(erasing.world.image.erasure("later")).progress
        #expect(progress.stage == (ending == 1 ? .awaitingMirrors : .recording))
        #expect(progress.gaps.map(\.name) == (ending == 0 ? ["mirror:there/m"] : []))
        #expect(erasing.world.image.formerCopies().count == (ending == 0 ? 1 : 0))
    }

    @Test(
        "a topic that is made again inherits the mirrors of its name, unless they are deleted",
        arguments: [false, true])
    func recreated(areDeleted: Bool) throws {
        var erasing = try Erasing(mirroredBy: "dr")
        _ = try erasing.world.run(DeleteTopics([.name("t")]))
        let snapshot = MetadataSnapshot(image: erasing.world.image, nextOffset: .zero, term: Term(1))
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()) == snapshot)
        var announcement = AnnounceCopies(cluster: "there", link: "dr", region: nil, [])
        announcement.areDeleted = areDeleted
        _ = try erasing.world.run(announcement).get()
        let heir = try erasing.world.partition([1, 2], topic: "t").topic
        let scope = ErasureScope(name: "t", id: heir, ends: [Offset(9)])
        let subjects = HashedSubjects(key: .max, hashes: [1], decodes: true)
        let order = ErasureOrder(id: "later", scopes: [scope], subjectField: "key", subjects: subjects)
        _ = try erasing.world.run(OrderErasure(order)).get()
        let gaps = try #require(erasing.world.image.erasure("later")).gaps(in: erasing.world.image)
        #expect(gaps.map(\.name) == (areDeleted ? [] : ["mirror:there/m"]))
    }

    @Test("the mirror of a deleted topic keeps the subject that only the topic had", arguments: [false, true])
    func subjectOfDeleted(wasWithdrawn: Bool) throws {
        var erasing = try Erasing()
        var copy = AnnounceCopies.Copy(of: erasing.partition.topic, named: "m")
        copy.protection = Protection()
        try erasing.announce([copy], by: "dr")
        if wasWithdrawn { try erasing.announce([], by: "dr") }
        try erasing.world.image.replay(.configSet(.topic("t"), name: Protection.subjectName, value: "key"))
        for _ in 0..<2 {
            _ = try erasing.world.run(DeleteTopics([.name("t")]))
            #expect(erasing.world.image.formerCopies().map(\.protection?.isAboutPeople) == [true])
            _ = try erasing.world.partition([1, 2], topic: "t")
        }
    }

    @Test("an order waits for its mirror, and names one that has left without erasing", arguments: [true, false])
    func mirrors(confirms: Bool) throws {
        var erasing = try Erasing(mirroredBy: "dr")
        try erasing.work(1, 2, 3, 1, 2, 3)
        #expect(erasing.progress.stage == .awaitingMirrors)
        if confirms {
            let confirmation = ErasureProgress.Confirmation(
                cluster: "there", link: "dr", id: "e.dr", certificateHash: "0")
            let place = ErasedPlace(.replicas, of: "m", on: NodeID(1), in: "there")
            try erasing.world.run(ReportErasure("e", .confirmed(confirmation, places: [place], limits: ["A disk."])))
        } else {
            try erasing.announce([], by: "dr")
            try erasing.world.run(ReportErasure("e", .clusterChanged))
        }
        #expect(erasing.progress.stage == .recording)
        let expected = confirms ? "In cluster there: A disk." : "The topic m in cluster there"
        #expect(erasing.progress.limits.first?.hasPrefix(expected) == true, "\(erasing.progress.limits)")
        #expect(erasing.progress.gaps.map(\.name) == (confirms ? [] : ["mirror:there/m"]))
    }

    @Test("whom the brokers and a mirror have found outlasts the rounds and the hashes")
    func findings() throws {
        var erasing = try Erasing(mirroredBy: "dr")
        for index in [0, 2, 7] {
            try erasing.world.run(
                ReportErasure("e", .found(SubjectSet([index]), in: erasing.partition.topic, isDecoded: false)))
            try erasing.work(1, 2, 3, finding: index == 7 ? 0 : 1)
        }
        let confirmation = ErasureProgress.Confirmation(cluster: "there", link: "dr", id: "e.dr", certificateHash: "0")
        let place = ErasedPlace(.replicas, of: "m", on: NodeID(1), in: "there")
        try erasing.world.run(
            ReportErasure("e", .confirmed(confirmation, places: [place], limits: [], evidence: sampleEvidence)))
        try erasing.world.run(ReportErasure("e", .recorded(certificate: "text")))
        #expect(erasing.progress.findings.map { $0.subjects.indexes } == [[0, 2], [1]])
        #expect(erasing.progress.gaps == sampleEvidence.gaps && erasing.world.image.erasure("e")?.decodes == true)
    }

    @Test("an id places one order, open orders have a limit, and so do the certified ones that are kept")
    func limits() throws {
        var erasing = try Erasing()
        #expect(try erasing.place("e").refusal == nil && erasing.place("e", topic: "u").refusal == .idTaken("e"))
        for number in 1..<OrderErasure.openCountMax { _ = try erasing.place("open \(number)").get() }
        #expect(try erasing.place("more").refusal == .tooManyOpen(countMax: OrderErasure.openCountMax))

        erasing = try Erasing()
        var (order, progress) = (try #require(erasing.world.image.erasure("e")).order, ErasureProgress())
        progress.stage = .certified
        for number in 0..<ReportErasure.certifiedCountMax {
            (order.id, order.orderedAt) = ("old \(number)", Timestamp(Int64(number - 1_000)))
            try erasing.world.image.replay(.erasure(.orderSet(order)))
            try erasing.world.image.replay(.erasure(.progressSet(id: order.id, progress)))
        }
        try erasing.work(1, 2, 3, 1, 2, 3)
        try erasing.world.run(ReportErasure("e", .recorded(certificate: "text")))
        let ids = erasing.world.image.erasures().map(\.order.id)
        #expect(ids.count == ReportErasure.certifiedCountMax && ids.first == "old 1" && ids.last == "e")
    }
}

let sampleOrder: ErasureOrder = {
    let scope = ErasureScope(name: "dead", id: topicID, ends: [Offset(0), Offset(300)], lettersOf: ["payments"])
    var order = ErasureOrder(
        id: "3f.dr", scopes: [scope], subjectField: "header:person",
        subjects: HashedSubjects(key: .max, hashes: [1 << 100]))
    (order.reference, order.orderedBy, order.orderedAt) = ("DPO-7", "link dr", Timestamp(1_700_000_000_000))
    order.origin = .init(link: "dr", id: "3f")
    return order
}()

let sampleProgress: ErasureProgress = {
    var (progress, account) = (ErasureProgress(), ErasureProgress.Account(of: NodeID(2)))
    account.replicas = Set([0, 1].map { PartitionID(topic: topicID, index: PartitionIndex($0)) })
    (account.tiers, account.isSwept, account.obstacle) = (account.replicas, true, "waits")
    var place = ErasedPlace(.tier, of: "m", on: .none, in: "there")
    (place.erasedCount, place.scannedCount) = (3, 400)
    (progress.stage, progress.round, progress.hasFound, progress.accounts) = (.recording, 2, true, [account])
    progress.copies = [TopicCopy(topic: topicID, cluster: "there", link: "dr", region: nil, name: "m")]
    progress.confirmations = [.init(cluster: "there", link: "dr", id: "3f.dr", certificateHash: "ab")]
    (progress.places, progress.limits) = ([place], ["Backups."])
    (progress.finishedAt, progress.certificate) = (Timestamp(1_700_000_001_000), "text")
    return progress
}()

private let sampleEvidence = ErasureEvidence(
    findings: [ErasureFinding(SubjectSet([1, 9]), in: "m", of: "there")],
    gaps: [ErasureGap(.remains, "versions:m", "old versions", remedy: "Wait.")])

let decodingOrder: ErasureOrder = {
    var order = sampleOrder
    (order.subjects, order.scopes[0].subjectField) = (
        HashedSubjects(key: 1, hashes: [3, 2], decodes: true), "field:card"
    )
    return order
}()

let orderWithDigests: ErasureOrder = {
    var order = decodingOrder
    order.subjects = HashedSubjects(key: 1, hashes: [3, 2], decodes: true, digestHashes: [5, 4])
    return order
}()

let judgedProgress: ErasureProgress = {
    var progress = sampleProgress
    (progress.findings, progress.gaps) = (sampleEvidence.findings, sampleEvidence.gaps)
    (progress.hasDecoded, progress.hasDecodedMatch, progress.isJudged) = (true, true, true)
    (progress.deletedVersionCount, progress.places[0].unreadCount) = (0, 5)
    return progress
}()
