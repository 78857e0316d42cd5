// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ClusterControl
import ClusterSecurity
import FakePorts
import Metadata
import Primitives
import Restoring
import ShareGroups
import Synchronization
import Testing
import WireProtocol

func credential(_ byte: UInt8) -> ScramCredential {
    ScramCredential(
        salt: Array("made-up salt".utf8), iterations: 4096, storedKey: Array(repeating: byte, count: 32),
        serverKey: Array(repeating: byte, count: 32))
}

private func rule(_ permission: AccessControlEntry.Permission) -> AccessControlEntry {
    AccessControlEntry(permission, .read, on: ResourcePattern(.topic, "orders", .literal), to: .user("ann"), from: "*")
}

extension Site {
    /// A cluster with something of everything. Its partitions end at 100, and `orders` has uploaded up to 80 and 100.
    static func lost(key: [UInt8]? = Site.key) async throws -> Site {
        let site = try Site("lost", in: Bucket(), key: key)
        site.memory.state.withLock { $0.end = Offset(100) }
        let (orders, clicks) = (
            try site.upload("orders", to: 80, 100), try site.create("clicks", ["retention.ms": "5"])
        )
        var order = ErasureOrder(
            id: "e1", scopes: [ErasureScope(name: "orders", id: orders, ends: [Offset(90), Offset(90)])],
            subjectField: "key", subjects: HashedSubjects(key: 7, hashes: [9]))
        order.reference = "ticket 5"
        var progress = ErasureProgress()
        progress.round = 2
        try site.replay(
            .configSet(.brokerDefaults, name: "log.retention.ms", value: "-1"),
            .configSet(.group("jobs"), name: "share.auto.offset.reset", value: "earliest"),
            .producerIDsAllocated(ProducerIDsRecord(broker: NodeID(1), next: ProducerID(5_000))),
            .security(.scramCredentialChanged(user: "ann", .scramSHA256, credential(1))),
            .security(.entryBound(rule(.allow), to: orders)), .security(.entryBound(rule(.deny), to: orders)),
            .security(.entryExpirySet(rule(.allow), AccessExpiry(at: Timestamp(1_800_000_000_000)))),
            .link(.linkSet(Link(name: "east", source: ["east:9092"], topics: ["*"]))),
            .erasure(.orderSet(order)), .erasure(.progressSet(id: "e1", progress)))
        try site.register("string", id: 1, under: "orders-value")
        try site.write("account/ann", "Ann Lee", to: .portal)
        try site.write("account/bob", "Bob Gone", to: .portal)
        try site.write("account/bob", nil, to: .portal)
        let jobs = ShareState(end: Offset(95), runs: [.init(Offset(70)..<Offset(85), failureCount: 2)], logEpoch: .zero)
        try site.place([
            SavedGroup(
                "billing",
                [orders[0]: .committed(Offset(90), metadata: "x"), orders[1]: .committed(Offset(40), metadata: "y")]),
            SavedGroup("jobs", [orders[0]: .shared(jobs)]),
            SavedGroup("stats", [clicks[0]: .committed(Offset(7), metadata: "")]),
        ])
        try await site.snapshot()
        return site
    }

    /// All that a restore gives a cluster, but for what depends on chance and time.
    fileprivate var contents: [String] {
        now.records().compactMap { record in
            switch record {
            case .brokerRegistered, .restoreSet: nil
            default: "\(record)"
            }
        } + values(in: .schemas).reduce(into: []) { if !$0.contains($1) { $0.append($1) } } + values(in: .portal)
            + state.withLock { $0.groups.values.map { "\($0.encoded().array)" }.sorted() }
    }
}

@Suite("the restore of a lost cluster", .timeLimit(.minutes(5)))
struct ClusterRestoreTests {
    @Test("the verdict names every topic that lacks records, however many there are")
    func manyTopics() async throws {
        let lost = try await Site.lost()
        let names = (0...Admin.Check.flawCountMax).map { "plain-\($0)" }
        for name in names { _ = try lost.create(name, [:]) }
        try await lost.snapshot()
        let plan = try await Site("successor", in: lost.bucket).restore(validateOnly: true)
        #expect(Set(plan.verdict.flawNames).isSuperset(of: names.map { "records:\($0)" }))
    }

    @Test("everything comes back under its ids, and the verdict names what does not")
    func whole() async throws {
        let lost = try await Site.lost()
        let site = try Site("successor", in: lost.bucket)
        try site.write("milestone/started", "new", to: .portal)
        let plan = try await site.restore(validateOnly: true)
        #expect(!site.now.hasWorkload && site.now.restore == nil)
        let restored = try await site.restore()
        #expect(restored == plan && restored.sourceClusterID == "lost")
        #expect(
            restored.verdict.flawNames == [
                "records:clicks", "records:orders", "group:billing", "group:jobs", "group:stats",
            ])
        #expect(restored.topics.map(\.endOffsets) == [[0], [80, 100]])

        let (image, orders) = (site.now, try #require(lost.now.topic(named: "orders")).id)
        #expect(lost.now.topicsByName().allSatisfy { image.topic($0.id)?.name == $0.name })
        #expect(
            image.tierPointer(of: orders[1])?.end == Offset(100)
                && image.ownConfigs(of: "clicks") == ["retention.ms": "5"])
        #expect(image.partition(orders[0])?.leaderEpoch == LeaderEpoch(RestoreTopic.epochGap))
        #expect(image.security == lost.now.security && image.configEntries(of: .group("jobs")).count == 1)
        #expect(image.producerIDs.next > ProducerID(1 << 32) && image.link(named: "east")?.state == .paused)
        #expect(site.values(in: .portal) == ["Ann Lee"] && !image.isRestoring)
        #expect(site.values(in: .schemas) == lost.values(in: .schemas) + [#"{"id":1000001}"#])
    }

    @Test("a standby's snapshot is named, because its offsets lag behind its time")
    func standby() async throws {
        let lost = try await Site.lost()
        let orders = try #require(lost.now.topic(named: "orders")).id
        let source = TopicID(high: 9, low: 9)
        let mirror = Mirror(
            topic: orders, link: "east", sourceTopic: "orders", sourceID: source, generation: 0, state: .mirroring)
        try lost.replay(.link(.mirrorSet(mirror)))
        try await lost.memory.sleep(milliseconds: 10)
        try await lost.snapshot()
        let plan = try await Site("successor", in: lost.bucket).restore(validateOnly: true)
        #expect(plan.verdict.flawNames.contains("standby:east"))
    }

    @Test("no group is left beyond the end of a log, and a queue keeps its unfinished jobs")
    func groups() async throws {
        let lost = try await Site.lost()
        try await lost.memory.sleep(milliseconds: 10)
        let orders = try lost.upload("orders", to: 80, 100, 30)
        let site = try Site("successor", in: lost.bucket)
        try await site.restore()
        let groups = site.state.withLock { $0.groups }
        #expect(
            groups["billing"]?.positions == [
                orders[0]: .committed(Offset(80), metadata: ""), orders[1]: .committed(Offset(40), metadata: "y"),
                orders[2]: .committed(.zero, metadata: ""),
            ])
        let jobs = ShareState(end: Offset(80), runs: [.init(Offset(70)..<Offset(80), failureCount: 2)])
        #expect(groups["jobs"]?.positions[orders[0]] == .shared(jobs))
        #expect(groups["stats"]?.positions.values.first == .committed(.zero, metadata: ""))
    }

    @Test("an open erasure runs again from its first round, and spares the offsets that new records get")
    func erasure() async throws {
        let site = try Site("successor", in: try await Site.lost().bucket)
        try await site.restore()
        let erasure = try #require(site.now.openErasures().first)
        #expect(erasure.progress.round == 1 && erasure.order.subjects?.hashes == [9])
        #expect(erasure.order.scopes[0].ends == [Offset(80), Offset(90)] && site.now.topic(named: "__erasures") != nil)
    }

    @Test("after an interruption at any write the cluster is closed, and a second run gives the same cluster")
    func interrupted() async throws {
        let lost = try await Site.lost()
        let model = try Site("successor", in: lost.bucket)
        try await model.restore()
        let writeCount = Int.max - model.state.withLock { $0.writesUntilFault }
        #expect(writeCount > 8)
        for write in 1..<writeCount {
            let site = try Site("successor", in: lost.bucket)
            site.state.withLock { $0.writesUntilFault = write }
            #expect(await refusal { try await site.restore() }.contains("killed"))
            #expect(site.now.isRestoring)
            #expect(await refusal { try await site.snapshot() }.contains("has not finished"))
            try await site.restore()
            // `__erasures` is new, and so has a random id.
            let isDrawn = { (line: String) in line.contains("__erasures") || line.hasPrefix("partitionCreated") }
            #expect(site.contents.filter { !isDrawn($0) } == model.contents.filter { !isDrawn($0) }, "write \(write)")
        }
    }

    @Test("a restore that cannot finish names the way out, and another empty cluster gets everything")
    func abandoned() async throws {
        let lost = try await Site.lost()
        let site = try Site("successor", in: lost.bucket)
        site.state.withLock { $0.writesUntilFault = 6 }
        #expect(await refusal { try await site.restore() }.contains("cannot be aborted"))
        let next = try Site("third", in: lost.bucket)
        #expect(try await next.restore().topics.map(\.endOffsets) == [[0], [80, 100]])
        #expect(next.now.security == lost.now.security)
    }

    @Test("a cluster with a topic or a schema is refused, and so is one whose rival runs")
    func refusals() async throws {
        let bucket = try await Site.lost().bucket
        let sites = try (0..<3).map { try Site("successor-\($0)", in: bucket) }
        try sites[0].create("early")
        try sites[1].register("int", id: 1, under: "early")
        sites[2].state.withLock { $0.isOtherOwnerAlive = true }
        for (site, reason) in zip(sites, ["topic 'early'", "schemas", "alive"]) {
            #expect(await refusal { try await site.restore() }.contains(reason))
        }
        #expect(
            await refusal { try await Site("alone", in: Bucket()).restore() }.contains("nothing of another cluster"))
    }

    @Test("revocations come back, and a secure cluster goes into a weaker one only with consent")
    func security() async throws {
        let lost = try await Site.lost()
        let revoked = RevokedCertificate(
            CertificateID(issuer: "CN=ca", serialNumber: "0A"), subject: "CN=eve", revokedAt: Timestamp(5))
        try lost.replay(
            .security(.certificateRevoked(revoked)), .security(.floorSet(SecurityFloor(required: [.acls]), of: .broker))
        )
        try await lost.snapshot()
        let (secure, open) = (try Site("secure", in: lost.bucket), try Site("open", in: lost.bucket))
        var broker = secure.now.brokers()[0]
        broker.features.append(FeatureRange(name: "myelin.safeguard.acls", levelMin: 1, levelMax: 1))
        try secure.replay(.brokerRegistered(broker))
        #expect(try await secure.restore(validateOnly: true).unaccepted.isEmpty)
        #expect(await refusal { try await open.restore() }.contains("--accept safeguard:acls"))
        try await open.restore(accepting: "safeguard:acls")
        #expect(open.now.security.revokedCertificates() == [revoked] && !open.now.security.requiresSafeguards)
    }

    @Test("bindings come back, except for an identity that the new cluster has bound")
    func identities() async throws {
        let (app, caller) = (ExternalIdentity(.kerberos, subject: "a@A"), ExternalIdentity(.kerberos, subject: "b@A"))
        let lost = try await Site.lost()
        try lost.replay(.security(.identityBound(app, user: "app")), .security(.identityBound(caller, user: "old")))
        try await lost.snapshot()
        let site = try Site("successor", in: lost.bucket)
        try site.replay(.security(.identityBound(caller, user: "new")))
        try await site.restore()
        #expect([app, caller].map(site.now.security.identities.user) == [.user("app"), .user("new")])
    }

    @Test("a group's deny comes back without the group's issuer only with consent")
    func groupsWithoutIssuer() async throws {
        let lost = try await Site.lost()
        let deny = AccessControlEntry(.deny, .read, on: ResourcePattern(.topic, "orders"), to: .group("entra::interns"))
        let provider = GroupProvider(issuer: "https://entra", keysURL: "https://entra/keys")
        try lost.replay(.security(.entryAdded(deny)), .security(.groupProviderSet(provider, prefix: "entra::")))
        try await lost.snapshot()
        let site = try Site("successor", in: lost.bucket)
        #expect(await refusal { try await site.restore() }.contains("--accept issuers"))
        try await site.restore(accepting: "issuers")
        #expect(site.now.security.contains(deny) && site.now.security.groupProviders["entra::"] == provider)
    }

    @Test("the new cluster's administrator keeps the password, and its portal's accounts go only with consent")
    func occupants() async throws {
        let site = try Site("successor", in: try await Site.lost().bucket)
        try site.replay(.security(.scramCredentialChanged(user: "ann", .scramSHA256, credential(2))))
        try site.write("account/early", "Early Bird", to: .portal)
        #expect(await refusal { try await site.restore() }.contains("--accept portal:accounts"))
        let verdict = try await site.restore(accepting: "portal:accounts").verdict
        #expect(verdict.flawNames.contains("user:ann") && verdict["portal"]?.result == .passed)
        #expect(site.now.security.credential(of: "ann", .scramSHA256) == credential(2))
        #expect(site.values(in: .portal) == ["Ann Lee"])
    }

    @Test(
        "without the key it refuses, and with consent leaves the secrets in the store",
        arguments: [nil, Site.key.reversed()])
    func locked(key: [UInt8]?) async throws {
        let site = try Site("successor", in: try await Site.lost().bucket, key: key)
        let unaccepted = ["erasure:e1", "secrets:credentials", "secrets:portal", "unsigned:lost"]
        #expect(try await site.restore(validateOnly: true).unaccepted == unaccepted)
        let guess = await refusal { try await site.restore(accepting: "secrets:*", "erasure:e1") }
        #expect(guess.contains("--accept secrets:credentials --accept secrets:portal"))
        #expect(site.now.restore == nil)
        try await site.restore(accepting: "secrets:credentials", "secrets:portal", "erasure:e1", "unsigned:lost")
        #expect(site.now.security.userCount == 0 && site.now.security.entryCount == 2 && !site.now.hasErasures)
        try await site.snapshot()
        #expect(site.now.restore == nil && site.bucket.names.contains { $0.hasPrefix("snapshots/lost/") })
    }

    @Test("many losses of a kind have one name, which does not cover a further one")
    func manyLosses() async throws {
        let lost = try Site("lost", in: Bucket())
        for number in 0..<12 { try lost.upload("t\(number)", to: 1) }
        try await lost.snapshot()
        let site = try Site("successor", in: lost.bucket)
        lost.bucket.folders.withLock { $0 = $0.filter { $0.key.name == "t0" } }
        let seen = try #require(try await site.restore(validateOnly: true).unaccepted.first)
        #expect(seen.hasPrefix("set:topic:11:"))
        #expect(try await site.restore(accepting: seen, validateOnly: true).unaccepted.isEmpty)
        lost.bucket.folders.withLock { $0 = [:] }
        let text = await refusal { try await site.restore(accepting: seen) }
        #expect(text.contains("topic 't0' is left out") && text.contains("--accept set:topic:12:"))
    }

    @Test(
        "secrets that were never saved are named, and a missing signature needs consent if there is a key",
        arguments: [nil, Site.key])
    func keyless(key: [UInt8]?) async throws {
        let site = try Site("successor", in: try await Site.lost(key: nil).bucket, key: key)
        let plan = try await site.restore(validateOnly: true)
        #expect(plan.unaccepted == (key == nil ? ["erasure:e1"] : ["erasure:e1", "unsigned:lost"]))
        #expect(plan.verdict["snapshot"]?.notes.map(\.name) == (key == nil ? ["unsigned:lost"] : []))
        #expect(plan.verdict["portal"]?.flaws.map(\.name) == ["secrets:portal"])
    }

    @Test("the lost cluster's snapshots go once the new one has its own")
    func succession() async throws {
        let site = try Site("successor", in: try await Site.lost().bucket)
        try site.replay(.storeOwnershipSet(StoreOwnership()))
        try await site.snapshot()
        try await site.restore()
        #expect(site.bucket.names.contains { $0.hasPrefix("snapshots/lost/") })
        try await site.snapshot()
        #expect(site.now.restore == nil && site.bucket.names.allSatisfy { $0.hasPrefix("snapshots/successor/") })
        #expect(try await Site("third", in: site.bucket).restore().topics.count == 2)
    }

    @Test("topics of after the snapshot come back, deleted ones stay deleted, and a namesake inherits only denials")
    func later() async throws {
        let lost = try await Site.lost()
        try lost.upload("gone", to: 5)
        _ = lost.memory.run(DeleteTopics([.name("gone")]))
        try await lost.snapshot()
        _ = lost.memory.run(DeleteTopics([.name("orders")]))
        try await lost.memory.sleep(milliseconds: 10)
        try lost.upload("orders", to: 60, 60)
        try lost.upload("fresh", to: 3)
        let site = try Site("successor", in: lost.bucket)
        let restored = try await site.restore()
        #expect(
            restored.topics.map(\.name) == ["clicks", "fresh", "orders"]
                && restored.verdict.flawNames.contains("renewed:orders"))
        #expect(site.now.retiredTiers().map(\.folder.name) == ["gone"] && site.now.security.entries() == [rule(.deny)])
        let orders = try #require(site.now.topic(named: "orders")).id
        #expect(site.state.withLock { $0.groups["billing"]?.positions[orders[1]] } == .committed(.zero, metadata: ""))
        #expect(site.now.openErasures().first?.order.scopes[0].id == orders)
    }

    @Test("a folder from just before the snapshot does not replace the topic that has its name and later records")
    func abandonedFolder() async throws {
        let lost = try await Site.lost()
        let abandoned = try #require(lost.bucket.folders.withLock { $0.values.first })
        lost.bucket.folders.withLock { $0[TierFolder(name: "orders", id: TopicID(high: 7, low: 7))] = abandoned }
        try await lost.memory.sleep(milliseconds: 10)
        try lost.upload("orders", to: 90, 100)
        try await lost.snapshot()
        let restored = try await Site("successor", in: lost.bucket).restore()
        #expect(restored.topics.first { $0.name == "orders" }?.endOffsets == [90, 100])
    }

    @Test("other defaults delete nothing that the lost cluster would have kept")
    func retention() async throws {
        let lost = try await Site.lost()
        try lost.replay(.configRemoved(.brokerDefaults, name: "log.retention.ms"))
        try await lost.snapshot()
        let site = try Site("successor", in: lost.bucket)
        try site.replay(.configSet(.brokerDefaults, name: "log.retention.ms", value: "1000"))
        let restored = try await site.restore()
        #expect(site.now.ownConfigs(of: "orders")["retention.ms"] == "604800000")
        #expect(restored.verdict["retention"]?.notes.map(\.name) == ["retention:orders"])
    }

    @Test("a store without a snapshot gives its topics, keeps all their records, and reserves schema ids")
    func withoutSnapshot() async throws {
        let lost = try Site("lost", in: Bucket())
        try lost.upload("orders", to: 10)
        let site = try Site("successor", in: lost.bucket)
        let verdict = try await site.restore().verdict
        #expect(verdict["records"]?.result == .unknown && verdict["records"]?.evidence.contains("offsets") == true)
        #expect(["groups", "access", "schemas", "users"].allSatisfy { verdict[$0]?.result == .unknown })
        #expect(site.now.ownConfigs(of: "orders")["retention.ms"] == "-1")
        #expect(site.values(in: .schemas) == [#"{"id":1000000}"#])
    }

    @Test("a topic that the snapshot lacks gets all its partitions, also if the first has uploaded nothing")
    func emptyFirstPartition() async throws {
        let lost = try Site("lost", in: Bucket())
        try lost.upload("orders", to: 10, 20)
        lost.bucket.folders.withLock { $0 = $0.mapValues { [PartitionRemains(), $0[1]] } }
        #expect(try await Site("successor", in: lost.bucket).restore().topics.map(\.endOffsets) == [[0, 20]])
    }

    @Test("an older snapshot, or a topic without its manifest, needs consent")
    func damage() async throws {
        let lost = try await Site.lost()
        try await lost.snapshot()
        let newest = try #require(lost.bucket.names.last { $0.hasSuffix(".index") })
        lost.bucket.objects.withLock { $0[newest] = SharedBytes("torn") }
        lost.bucket.folders.withLock { $0 = [:] }
        let site = try Site("successor", in: lost.bucket)
        #expect(try await site.restore(validateOnly: true).unaccepted == ["snapshot:lost", "topic:orders"])
        #expect(try await site.restore(accepting: "snapshot:lost", "topic:orders").topics.map(\.name) == ["clicks"])
        #expect(site.now.security.entryCount == 0)
    }
}
