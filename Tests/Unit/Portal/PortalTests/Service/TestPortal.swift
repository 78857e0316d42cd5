// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Foundation
import Logging
import ObjectStorage
import Portal
import PortalService
import PortalWeb
import Primitives
import Synchronization
import RowStore
import ServiceSettings
import Settings
import Tenancy
import TestNode
import Transport
import WireProtocol

/// A portal's service on a real node. Its jobs run only when the test says so, and the test can move its clock.
final class TestPortal: Sendable {
    private final class Shift: Sendable {
        let seconds = Atomic<Int64>(0)
    }

    let node: AdminNode
    let service: SelfService
    /// Decides and writes rows, and does nothing in the cluster.
    let store: TenancyStore
    private let shift: Shift
    private let work: Task<Void, Never>

    var worker: PortalWorker { PortalWorker(service: service) }

    /// Runs `body` with a new node and portal, and the platform's administrator.
    ///
    /// - Parameters:
    ///   - jobs: Those that the scheduler runs meanwhile.
    ///   - lake: The settings of a portal that has a lake.
    static func with(
        running jobs: [Job] = [], webhookHosts: [String] = [], lake: [String: String]? = nil,
        _ body: (TestPortal, Account) async throws -> Void
    ) async throws {
        let settings = [
            "authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS",
            "myelin.usage.interval.ms": "100",
        ]
        try await AdminNode.with(settings) { node in
            try await TestPortal(on: node, in: "portal", running: jobs, webhookHosts: webhookHosts, lake: lake).closing
            { portal in
                let root = try await portal.store.change {
                    try $0.accounts.register(name: "Ann", email: "ann@pay.example", passwordHash: nil, admins: [])
                }
                try await body(portal, root)
            }
        }
    }

    init(
        on node: AdminNode, in folder: String, running jobs: [Job] = [], webhookHosts: [String] = [],
        lake: [String: String]? = nil
    ) async throws {
        let (system, shift) = (PortalClock.system, Shift())
        var clock = PortalClock(
            now: { system.now.advanced(byMilliseconds: shift.seconds.load(ordering: .relaxed) * 1_000) },
            uptime: { system.uptime + .seconds(shift.seconds.load(ordering: .relaxed)) },
            sleep: { try await system.sleep(for: $0) })
        clock.deadlineFactor = 20
        let (folder, logger) = ("\(node.folder)/\(folder)", Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        let environment = try ClusterEnvironment(
            EnvironmentSettings(name: "production", bootstrap: node.address), dataDirectory: folder, clock: clock)
        let store = try await TenancyStore(
            TableSettings(portalIndexPath: folder + "/index.sqlite"), features: Feature.all.map(\.rules),
            in: environment, logger: logger)
        let access = try lake.map {
            LakeAccess(
                location: .folder(folder + "/lake"), store: FolderStore(at: folder + "/lake"),
                settings: try BrokerSettings(SettingLayers(file: $0), table: .node), dataDirectory: folder)
        }
        let service = try SelfService(
            store: store, environments: [environment], signInRules: SignInRules(), registration: .open,
            passwords: PasswordWorker(logRounds: 4), messenger: Messenger(webhookHosts: webhookHosts, clock: clock),
            lake: access, features: Feature.all.map(\.services), logger: logger)
        (self.node, self.shift, self.store, self.service) = (node, shift, store, service)
        work = Task { await PortalWorker(service: service).run(jobs) }
    }

    func closing(after body: (TestPortal) async throws -> Void) async throws {
        let result: Result<Void, any Error>
        do { result = .success(try await body(self)) } catch { result = .failure(error) }
        work.cancel()
        await work.value
        await store.close()
        await service.environments[0].close()
        try result.get()
    }

    func pass(seconds: Int64) { shift.seconds.add(seconds, ordering: .relaxed) }

    /// Returns when the day has two more minutes. A test of usage or bills begins with this.
    func avoidMidnight() async throws {
        while service.clock.now.rawValue % 86_400_000 > 86_280_000 { try await Task.sleep(for: .seconds(1)) }
    }

    /// Runs one round of each job.
    func run(_ jobs: Job...) async throws {
        for job in jobs { try await worker.rounds(of: job)() }
    }

    /// Applies the pending rows, which a worker first leaves to their writer for two seconds.
    func provision() async throws {
        let round = worker.rounds(of: .provisioning(Subject.all.flatMap(\.provisionedRows)))
        try await round()
        pass(seconds: 2)
        try await round()
    }

    func rows<R: Tenancy.Row>(_ type: R.Type) async throws -> [R] {
        try await store.read { try $0.page(type, atMost: 100) }
    }

    /// The names in the cluster's access rules for an application.
    func resources(of application: String) async throws -> Set<String> {
        let rules = try await node.client.accessRules(.with { $0.principal = "User:\(application)" }).rules
        return Set(rules.map(\.resourceName))
    }

    func topics() async throws -> [String] { try await node.client.topics().map(\.name) }

    /// Stores the tenants `pay` and `web`, the topic `pay.orders` and the application `web.shop`.
    func decideOnShop(by root: Account) async throws {
        try await store.change { draft in
            for name in ["pay", "web"] { _ = try draft.tenants.create(name, by: root) }
        }
        try await store.change { draft in
            _ = try draft.applications.create("shop", of: "web", in: "production", by: root)
            var plan = TopicPlan(name: "orders")
            plan.partitionCount = 3
            _ = try draft.topics.create(plan, of: "pay", in: "production", by: root)
        }
    }
}
