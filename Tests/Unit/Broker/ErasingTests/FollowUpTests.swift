// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import BrokerPorts
import ClusterSecurity
import Erasing
import FakePorts
import Metadata
import Primitives
import Synchronization
import Testing
import WireProtocol

private struct LakeWorker: Caller {
    let broker: LocalBroker

    var client: ClientIdentity {
        var identity = ClientIdentity(.user("lake"), host: "", listener: "")
        identity.node = .portal
        return identity
    }

    func may(_ operation: AccessOperation, topic: String) -> Bool { true }
    func require(_ operation: AccessOperation, topics: [String]) {}
}

@Suite("the follow-up of an order in derived topics", .timeLimit(.minutes(5)))
struct FollowUpTests {
    private let store: Store
    private let service: ErasureService
    private let worker: LakeWorker
    private let eraser = Eraser()

    init() async throws {
        store = try Store()
        service = ErasureService(in: store.cluster, store.cluster)
        worker = LakeWorker(broker: store.broker)
        try store.create("sales", ["myelin.copy.of": "derived:orders", "myelin.erasure.subject": "header:who"])
        _ = try await service.orders(.lakeSearch, worker)
        eraser.start(on: store, store.cluster)
        var request = Admin.ErasureStartRequest()
        request.id = "e"
        request.topic = "orders"
        request.subjects = [SharedBytes("ann")]
        _ = try await service.start(request, store)
        try await reach(.awaitingMirrors, "e")
    }

    private func reach(_ stage: ErasureProgress.Stage, _ id: String) async throws {
        try await store.cluster.until { $0.erasure(id)?.progress.stage == stage }
    }

    private func confirm(_ id: String, held: [String] = [], remarks: [String] = []) async throws {
        var request = Admin.ErasureConfirmRequest.lakeSearch
        request.id = id
        request.readsUntaggedRecords = true
        request.erasure.stage = .certified
        request.erasure.topics = ["sales"]
        request.erasure.awaited = held
        request.erasure.limits = remarks
        request.erasure.verdict = Admin.Verdict([Admin.Check("search", compared: 1, of: 1, "lakes")])
        _ = try await service.confirm(request, worker)
    }

    @Test("an output that has not grown needs none")
    func quiet() async throws {
        try await confirm("e", remarks: ["The totals."])
        try await reach(.certified, "e")
        #expect(store.currentImage().erasures().count == 1)
        #expect(store.currentImage().erasure("e")?.progress.certificate.contains("\n  The totals.\n") == true)
        await eraser.stop()
    }

    @Test("an output whose worker waits is erased up to its new end, whatever the timestamps are")
    func held() async throws {
        store.cluster.state.withLock { $0.end = Offset(12) }
        try await confirm("e", held: ["sales"])
        let scopes = try #require(store.currentImage().erasure("e.d")).order.scopes
        #expect(scopes.map(\.knownEnds) == [nil] && scopes[0].ends == [Offset(12)])
        await eraser.stop()
    }

    @Test("the order waits until the output is erased up to its new end, and takes over the gaps")
    func grown() async throws {
        store.cluster.state.withLock { $0.end = Offset(12) }
        store.state.withLock { $0.unreadCount = 1 }
        try await confirm("e")
        try await reach(.awaitingMirrors, "e.d")
        let scopes = try #require(store.currentImage().erasure("e.d")).order.scopes
        #expect(scopes.map(\.name) == ["sales"])
        #expect(scopes[0].knownEnds == [Offset(9)] && scopes[0].ends == [Offset(12)])
        try await confirm("e")
        #expect(try await service.orders(.lakeSearch, worker).awaitingIDs == ["e.d"])

        store.cluster.state.withLock { $0.end = Offset(15) }
        try await confirm("e.d")
        try await reach(.certified, "e.d")
        try await confirm("e")
        try await reach(.certified, "e")
        #expect(store.currentImage().erasure("e")?.progress.gaps.map(\.name) == ["undecoded:sales"])
        await eraser.stop()
    }
}
