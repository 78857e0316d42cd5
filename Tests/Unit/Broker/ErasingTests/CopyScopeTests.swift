// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import BrokerPorts
import ClusterControl
import Erasing
import FakePorts
import Metadata
import Primitives
import Synchronization
import Testing
import WireProtocol

private let (edges, subject) = ("myelin.copy.of", "myelin.erasure.subject")
private let letters = "myelin.schema.dead.letter.topic"

@Suite("how an order reads the copies of its topic", .timeLimit(.minutes(5)))
struct CopyScopeTests {
    private func order(in store: Store) -> ErasureOrder {
        let scopes = [ErasureScope(name: "orders", id: .zero, ends: [Offset(9)])].withCopies(
            in: store.cluster.snapshot.image)
        return ErasureOrder(id: "e", scopes: scopes, subjectField: "key", subjects: HashedSubjects(key: 1, hashes: [2]))
    }

    private func readings(in store: Store) -> [String] {
        let order = order(in: store)
        return order.scopes.map { ([$0.name] + order.subjectFields(of: $0) + $0.lettersOf).joined(separator: " ") }
    }

    private func gaps(of order: ErasureOrder, in store: Store) -> [String] {
        Erasure(order).gaps(in: store.cluster.snapshot.image).map(\.name).filter { $0 != "decoding" }
    }

    @Test("a derived topic and its copies are read by its own subject alone, and by none if it has none")
    func derived() throws {
        let store = try Store()
        try store.create("dead")
        try store.create("joined", [edges: "derived:orders", subject: "field:card", letters: "dead"])
        try store.create("sums", [edges: "derived:orders"])
        try store.create("sums.unmirrored")
        let expected = ["orders key", "joined field:card", "sums", "dead field:card joined", "sums.unmirrored"]
        #expect(readings(in: store) == expected)
        let exported = try #require(ErasureDocument(order(in: store)))
        #expect(exported.text.contains(#""isDerived":true"#))
    }

    @Test("a topic whose headers name the origin gets its masks but not its subject, and loses only those letters")
    func headers() throws {
        let store = try Store()
        try store.create("people", [subject: "key", "myelin.masked.fields": "card"])
        try store.create("mixed", [edges: "headers:orders,headers:people"])
        try store.create("own", [edges: "headers:orders"])
        let image = store.cluster.snapshot.image
        #expect(["myelin.masked.fields", subject].map { image.configValue($0, of: .topic("mixed")) } == ["card", nil])
        #expect(readings(in: store) == ["orders key", "mixed key orders", "own key orders"])
    }

    @Test("the records of a derived topic without a subject are a gap, and a repetition takes its new subject")
    func withoutSubject() throws {
        let store = try Store()
        try store.create("sums", [edges: "derived:orders"])
        var erasure = Erasure(order(in: store))
        erasure.order.subjects = HashedSubjects(key: 1, hashes: [2], decodes: true)
        var place = ErasedPlace(.replicas, of: "sums", on: NodeID(1))
        place.unreadCount = 3
        erasure.progress.places = [place]
        #expect(erasure.gaps(in: store.cluster.snapshot.image).map(\.name) == ["subject:sums"])
        let change = AlterConfigs.Change(.set, name: subject, value: "header:who")
        _ = store.cluster.run(AlterConfigs([(ConfigTarget(.topic, name: "sums"), [change])]))
        let again = erasure.order.scopes.withCopies(in: store.cluster.snapshot.image)
        #expect(erasure.order.subjectFields(of: again[1]) == ["header:who"])
    }

    @Test("letters that name people elsewhere than the others of their topic stay, and are a gap")
    func sharedLetters() throws {
        let store = try Store([letters: "dead"])
        try store.create("dead")
        try store.create("alike", [edges: "derived:orders", subject: "key", letters: "dead"])
        #expect(readings(in: store).contains("dead key alike orders") && gaps(of: order(in: store), in: store) == [])
        try store.create("joined", [edges: "derived:orders", subject: "field:card", letters: "dead"])
        #expect(readings(in: store).contains("dead key alike orders"))
        #expect(gaps(of: order(in: store), in: store) == ["letters:dead/joined"])
    }

    @Test(
        "a topic that was restored under another name reaches its older copies, and names letters that may be another topic's"
    )
    func formerName() throws {
        let store = try Store([edges: "archive:old"])
        try store.create("dead", [edges: "dead-letters:old,dead-letters:other"])
        try store.create("joined", [edges: "derived:old", subject: "field:card"])
        #expect(readings(in: store) == ["orders key", "dead key old orders", "joined field:card"])
        try store.create("old")
        try store.create("theirs", [edges: "derived:old", subject: "key"])
        #expect(readings(in: store) == ["orders key", "dead key orders", "joined field:card"])
        #expect(gaps(of: order(in: store), in: store) == ["former:old"])
    }

    @Test("an order that has spared a topic's letters is found although the metadata has dropped it")
    func sparedLetters() async throws {
        let store = try Store()
        let service = ErasureService(in: store.cluster, store.cluster)
        let old = try #require(ErasureDocument(order(in: store))).text
        store.cluster.state.withLock { $0.archivedErasures = [old] }
        try store.create("dead", [edges: "dead-letters:orders"])
        let eraser = Eraser()
        eraser.start(on: store, store.cluster)
        for number in 0..<ReportErasure.certifiedCountMax {
            _ = try await service.start(
                .with { ($0.id, $0.topic, $0.subjects) = ("n\(number)", "orders", [SharedBytes("ann")]) }, store)
            try await store.cluster.until { !$0.hasOpenErasures }
        }
        await eraser.stop()
        let answer = try await service.list(.with { ($0.topics, $0.lettersTopic) = (["orders"], "dead") }, store)
        #expect(answer.isForLetters && answer.erasures.map(\.id) == ["e"])

        // An order that has reached the letters spares them if it could not decode one, until a repetition can.
        func document(_ id: String, unread: [String]?) throws -> String {
            var reaching = order(in: store)
            (reaching.id, reaching.subjects) = (id, HashedSubjects(key: 1, hashes: [2], decodes: true))
            reaching.scopes[1].ends = [Offset(9)]
            var document = try #require(ErasureDocument(reaching))
            document.unreadTopics = unread
            return document.text
        }
        let undecoded = try document("u", unread: ["dead"])
        let cases: [([String], [String])] = [
            ([undecoded], ["u"]), ([try document("u", unread: nil)], ["u"]),
            ([try document("u", unread: ["orders"])], []), ([undecoded, try document("u.1", unread: [])], []),
        ]
        for (archived, expected) in cases {
            store.cluster.state.withLock { $0.archivedErasures = archived }
            let found = try await service.list(.with { ($0.topics, $0.lettersTopic) = (["orders"], "dead") }, store)
            #expect(found.erasures.map(\.id) == expected)
        }
    }
}
