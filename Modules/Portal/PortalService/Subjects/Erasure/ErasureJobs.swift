// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import PortalAPI
internal import Primitives
internal import Synchronization
internal import Tenancy
internal import WireProtocol

/// The progress of open orders, for pages to read without asking the cluster.
final class ErasureMemory: Sendable {
    /// By id.
    typealias Orders = [String: Admin.ErasureDescription]

    private let byEnvironment = Mutex<[String: Orders]>([:])

    func orders<Value: Sendable>(in environment: ClusterEnvironment, _ body: (inout Orders) -> Value) -> Value {
        byEnvironment.withLock { body(&$0[environment.name, default: [:]]) }
    }
}

extension Job {
    /// Follows the open orders and keeps their certificates. It also records the orders that operators and links have
    /// placed, and those whose portal died before it could.
    package static let erasures = Job("erasures", seconds: 1, in: .eachEnvironment, needs: .account) {
        worker, environment in
        var watch = ErasureWatch(worker: worker, environment: environment)
        return { _ in
            try await watch.round()
            return .zero
        }
    }
    .woken(by: [.rows, .cluster])
}

private struct ErasureWatch {
    /// How often the cluster lists all its orders. In between it is asked only for those that are known to be open.
    private static let listInterval = Duration.seconds(15)
    /// An order that the cluster does not name for this long is gone, and not just unknown to one broker.
    private static let lossPatience = Duration.seconds(60)

    let worker: PortalWorker
    let environment: ClusterEnvironment
    private var nextList = Duration.zero
    private var missingSince: [String: Duration] = [:]

    init(worker: PortalWorker, environment: ClusterEnvironment) {
        self.worker = worker
        self.environment = environment
    }

    mutating func round() async throws {
        let (name, now) = (environment.name, worker.clock.uptime)
        let open = try await worker.store.read {
            try $0.all(Erasure.self, matching: ["environment": name, "state": "open"], atMost: .max)
        }
        let listsAll = nextList <= now
        if !open.isEmpty { worker.alarm?.pollAgain() }
        if !listsAll { worker.alarm?.wake(at: nextList) }
        guard environment.health.answers, listsAll || !open.isEmpty else { return }
        if listsAll { nextList = now + Self.listInterval }
        guard let orders = try await list(listsAll ? [] : open.map(\.order)) else {
            worker.alarm?.pollAgain()
            return
        }
        let memory = worker.service.erasure.memory
        let current = Dictionary(orders.map { ($0.id, $0) }) { $1 }
        memory.orders(in: environment) { $0.merge(current) { $1 } }
        let unsettled = try await worker.store.read { rows in
            try orders.filter { try rows.find(Erasure.self, Erasure.id(name, $0.id))?.state != .certified }
        }
        if !unsettled.isEmpty { worker.alarm?.pollAgain() }
        for order in unsettled { try await record(order) }
        let settled = Set(current.keys).subtracting(unsettled.map(\.id))
        memory.orders(in: environment) { orders in orders = orders.filter { !settled.contains($0.key) } }

        let earlier = missingSince
        missingSince = Dictionary(open.filter { current[$0.order] == nil }.map { ($0.order, earlier[$0.order] ?? now) })
        { $1 }
        for (order, since) in missingSince where since + Self.lossPatience <= now {
            try await worker.store.change { try $0.erasures.lose(erasure: Erasure.id(name, order)) }
            memory.orders(in: environment) { $0[order] = nil }
        }
    }

    /// Nil if the cluster does not answer, which the job that watches its health reports.
    private func list(_ ids: [String]) async throws -> [Admin.ErasureDescription]? {
        do throws(RPCError) {
            return try await environment.admin.erasures(ids)
        } catch {
            guard [.unavailable, .deadlineExceeded].contains(error.code) else { throw error }
            return nil
        }
    }

    private func record(_ order: Admin.ErasureDescription) async throws {
        let (erasure, query) = (
            Erasure(order, in: environment.name), worker.service.context.pageQuery(for: environment)
        )
        try await worker.service.context.record(order, in: environment)
        guard order.isCertified else { return }
        let certified = try await environment.admin.erasureCertificate(order.id)
        let certificate = try ErasureCertificate(certified, id: erasure.id)
        let sinks = certified.verdict.checks.compactMap { SinkErasure.sink(ofCheck: $0.name) }
        let remedies = VerdictView(certified.verdict).remedies
        try await worker.store.change {
            try $0.sinks.request(erasure, of: sinks, query: query)
            try $0.erasures.certify(
                certificate, hash: certified.certificateHash, result: VerdictResult(certified.verdict.result).rawValue,
                erasedRecordCount: certified.erasedRecordCount,
                at: certified.certifiedAt ?? $0.now, query: query, remedies: remedies)
        }
    }
}

extension ServiceContext {
    /// Gives an order that a cluster has listed its row, unless it has one.
    func record(_ order: Admin.ErasureDescription, in environment: ClusterEnvironment) async throws {
        let (erasure, query) = (Erasure(order, in: environment.name), pageQuery(for: environment))
        try await provisioner.catalog(order.topic, in: environment)
        try await provisioner.store.changeIfNeeded { try $0.erasures.note(erasure, query: query) }
    }
}

extension VerdictView {
    /// Those of the checks that have not passed, as sentences and each once.
    fileprivate var remedies: [String] {
        var sentences: [String] = []
        for check in checks where check.result != .passed && !check.remedy.isEmpty {
            let sentence = check.remedy.asSentence
            if !sentences.contains(sentence) { sentences.append(sentence) }
        }
        return sentences
    }
}

extension ErasureCertificate {
    fileprivate init(_ order: Admin.ErasureDescription, id: String) throws {
        self.init(id: id, text: order.certificate, limits: order.limits)
        verdict = try VerdictView(order.verdict).stored()
        guard order.tracksSubjects else { return }
        let found = Dictionary(order.findings.map { ([$0.clusterID, $0.topic], $0.found) }) { $1 }
        let counts = Dictionary(grouping: order.places) { [$0.clusterID, $0.topic] }.mapValues {
            $0.clampedSum(\.erasedRecordCount)
        }
        let all = order.topics.map { ["", $0] } + order.places.map { [$0.clusterID, $0.topic] } + found.keys
        reached = Set(all).filter { !$0[1].isEmpty }.sorted { $0.lexicographicallyPrecedes($1) }.map {
            Reach($0[1], inCluster: $0[0], found: found[$0] ?? SubjectSet(), erasedCount: counts[$0] ?? 0)
        }
    }
}
