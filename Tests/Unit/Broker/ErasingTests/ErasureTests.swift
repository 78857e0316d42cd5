// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import BrokerPorts
import ClusterControl
import ClusterSecurity
import Erasing
import FakePorts
import Metadata
import ObjectStorage
import Primitives
import Synchronization
import Testing
import WireProtocol

/// A broker with three records of the subject, whose replica can be held up.
final class Store: ErasureHost, ErasurePass, Caller {
    struct State {
        var recordCount: Int64 = 3
        var obstacle: String?
        var storeFault: String?
        var unreadCount: Int64 = 0
        var archive: [String] = []
        var warnings: [String] = []
    }

    let cluster: MemoryCluster
    let state = Mutex(State())
    let bucket: (any ObjectStore)?
    let client = ClientIdentity(.user("officer"), host: "", listener: "")

    init(_ settings: [String: String] = [:], bucket: (any ObjectStore)? = nil) throws {
        (cluster, self.bucket) = (try MemoryCluster(store: bucket.map { _ in "s3://b/" }), bucket)
        cluster.state.withLock { $0.end = Offset(9) }
        try create("orders", settings.merging(["myelin.erasure.subject": "key"]) { $1 })
    }

    func create(_ name: String, _ settings: [String: String] = [:]) throws {
        let configs = settings.map { NewTopic.Config(name: $0.key, value: $0.value) }
        _ = try cluster.run(
            CreateTopics([NewTopic(name: name, partitionCount: 1, replicationFactor: 1, configs: configs)]))[0].get()
    }

    var broker: LocalBroker { cluster.broker }

    func may(_ operation: AccessOperation, topic: String) -> Bool { true }
    func require(_ operation: AccessOperation, topics: [String]) {}

    func watchErasures(_ wake: @escaping @Sendable () -> Void) {
        cluster.state.withLock { $0.published = { if $0.hasOpenErasures { wake() } } }
        wake()
    }

    func currentImage() -> MetadataImage { cluster.snapshot.image }

    func report(_ fact: ReportErasure.Fact, about id: String) -> Bool {
        _ = cluster.run(ReportErasure(id, fact))
        return true
    }

    func passes(of order: ErasureOrder) -> [TopicID: any ErasurePass]? {
        Dictionary(uniqueKeysWithValues: order.scopes.map { ($0.id, self) })
    }
    func topicsWithSchemasThatNameSubjects(of order: ErasureOrder) -> [String]? { [] }
    func renewJournals() -> String? { nil }
    func saveOrders() -> String? { state.withLock { $0.storeFault } }
    func objectStore() -> (any ObjectStore)? { bucket }
    func hasSeenRelay() -> Bool { RelaySwitch.isOnForAnyTopic(in: cluster.snapshot.image) }
    func awaitStoreLease() -> String? { nil }
    func announce(_ notice: String, _ event: AuditEvent) { cluster.state.withLock { $0.audit.append(event) } }
    func warn(_ message: String, limitedBy key: String) { state.withLock { $0.warnings = [message] } }

    func archive(_ id: String, as document: String) -> Bool {
        state.withLock { $0.archive.append(document) }
        return true
    }

    func reasonToWait(for partition: PartitionID) -> String? { state.withLock { $0.obstacle } }
    func eraseTier(of partition: PartitionID) -> ErasureAttempt { ErasureAttempt() }
    func awaitReplacedPieces(of partition: PartitionID) -> String? { nil }
    func eraseStrays() -> ErasureAttempt? { nil }

    func eraseReplica(of partition: PartitionID) -> ErasureAttempt {
        let (erasedCount, unreadCount) = state.withLock { (exchange(&$0.recordCount, with: 0), $0.unreadCount) }
        if erasedCount > 0 { _ = report(.found(SubjectSet([0]), in: partition.topic, isDecoded: false), about: "e") }
        return ErasureAttempt(erasedCount: erasedCount, scannedCount: 6, unreadCount: unreadCount)
    }

    /// Runs the order `e` to its end.
    func erase(_ subjects: String...) async throws -> Admin.ErasureDescription {
        let (eraser, service) = (Eraser(), ErasureService(in: cluster, cluster))
        eraser.start(on: self, cluster)
        _ = try await service.start(
            .with { ($0.id, $0.topic, $0.subjects) = ("e", "orders", subjects.map { SharedBytes($0) }) }, self)
        try await cluster.until { !$0.hasOpenErasures }
        await eraser.stop()
        return try await service.certificate("e", self)
    }
}

@Suite("Erasure", .timeLimit(.minutes(5)))
struct ErasureTests {
    private let place = ErasureRound.Place(.replicas, PartitionID(topic: .zero, index: PartitionIndex(0)))

    private func time(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

    @Test("an order is certified only when its replica has caught up and a second round has found nothing")
    func certificate() async throws {
        let (store, eraser) = (try Store(), Eraser())
        let service = ErasureService(in: store.cluster, store.cluster)
        store.state.withLock { $0.obstacle = "orders-0 is behind" }
        eraser.start(on: store, store.cluster)
        _ = try await service.start(
            .with { ($0.id, $0.topic, $0.subjects) = ("e", "orders", [SharedBytes("ann@example.com")]) }, store)

        try await store.cluster.until { _ in store.state.withLock { !$0.warnings.isEmpty } }
        #expect(store.state.withLock { $0.warnings } == ["erasure e is held up: orders-0 is behind"])
        #expect(store.state.withLock { $0.recordCount } == 0)
        await #expect(throws: RPCError.self) { try await service.certificate("e", store) }

        store.state.withLock { ($0.obstacle, $0.storeFault) = (nil, "the store is away") }
        try await store.cluster.until { _ in store.state.withLock { $0.warnings[0].hasSuffix("the store is away") } }
        await #expect(throws: RPCError.self) { try await service.certificate("e", store) }

        store.state.withLock { $0.storeFault = nil }
        try await store.cluster.until { !$0.hasOpenErasures }
        await eraser.stop()
        let certified = try await service.certificate("e", store)
        #expect(certified.certificate.contains("orders: below offset 9"))
        #expect(certified.certificate.contains("replicas of orders on broker 1: 3 erased, 6 others scanned"))
        #expect(certified.certificate.contains("when scan 2 had found no record"))
        #expect(store.cluster.state.withLock { $0.audit.map(\.detail) } == ["sha256 \(certified.certificateHash)"])
        let archived = try #require(store.state.withLock { $0.archive.last })
        #expect(try ErasureDocument.order(in: archived).id == "e" && !archived.contains("ann@"))
    }

    @Test("an order reaches the topics that hold copies, and no other")
    func scopes() throws {
        let store = try Store(["myelin.schema.dead.letter.topic": "letters"])
        for name in ["letters", "letters.unmirrored", "orders.unmirrored", "other", "_archive.1"] {
            try store.create(name)
        }
        let image = store.cluster.snapshot.image
        let scopes = [ErasureScope(name: "orders", id: .zero, ends: [])].withCopies(in: image)
        #expect(scopes.map(\.name) == ["orders", "letters", "orders.unmirrored", "letters.unmirrored"])
        let origins = ["orders", "orders.unmirrored"]
        #expect(scopes.map(\.lettersOf) == [[], origins, [], origins])
    }

    @Test("recorded copies are reached under their own subject, and no archive of unknown origin is")
    func copies() throws {
        let store = try Store()
        try store.create("joined", ["myelin.copy.of": "derived:orders", "myelin.erasure.subject": "field:card"])
        try store.create("failed", ["myelin.copy.of": "dead-letters:joined"])
        try store.create("shared", ["myelin.copy.of": "dead-letters:orders,dead-letters:other"])
        for name in ["shared.unmirrored", "_archive.old"] { try store.create(name) }
        let scopes = [ErasureScope(name: "orders", id: .zero, ends: [])].withCopies(in: store.cluster.snapshot.image)
        #expect(scopes.map(\.name) == ["orders", "joined", "shared", "failed", "shared.unmirrored"])
        #expect(
            scopes.map(\.lettersOf.isEmpty) == [true, true, false, true, false]
                && scopes[1].subjectField == "field:card")
    }

    @Test("what failed attempts have erased counts in the visit, which is reported within five seconds")
    func attempts() {
        var round = ErasureRound(1, of: NodeID(1), at: time(0))
        #expect(round.note(ErasureAttempt(erasedCount: 2, obstacle: "full"), at: place) == "full")
        #expect(!round.isReportDue(at: time(9)))
        #expect(round.note(ErasureAttempt(erasedCount: 1, scannedCount: 7), at: place) == nil)
        #expect(round.work.visits.map { [$0.erasedCount, $0.scannedCount] } == [[3, 7]])
        #expect(!round.isReportDue(at: time(4)) && round.isReportDue(at: time(5)))
        round.reported(at: time(5))
        #expect(round.work.visits.isEmpty)
    }

    @Test("the pause grows with an obstacle's age up to a bound, and begins again after progress")
    func pauses() {
        var round = ErasureRound(1, of: NodeID(1), at: time(0))
        let steps: [(at: Int64, isHeldUp: Bool, retry: Int64, warns: Bool)] = [
            (0, true, 0, false), (40, true, 50, false), (400, true, 430, true), (500, false, 430, false),
            (600, true, 600, false),
        ]
        for step in steps {
            let warns = round.pause(isHeldUp: step.isHeldUp, at: time(step.at))
            #expect(warns == step.warns && round.retryAt == time(step.retry))
        }
    }
}
