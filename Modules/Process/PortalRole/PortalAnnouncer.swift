// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Composition
import Foundation
package import NodeRuntime
import Primitives
package import Settings
package import Transport
import WireProtocol

/// Sends the report of a portal or a lake worker to every broker, for `version`, `doctor` and an upgrade.
package actor PortalAnnouncer {
    package enum Kind: Equatable, Sendable {
        case portal(exposures: [String])
        case lakeWorker
    }

    private static let interval = Duration.seconds(2)
    /// Short, because a portal that stops waits this long for a broker that hangs.
    private static let callMilliseconds: Int64 = 1_000

    private let node: any ObservedNode
    private let kind: Kind
    private let port: Int
    private let settings: BrokerSettings
    private let dataDirectory: String
    private let missingSandboxLayers: [String]
    private let loop: ShardLoop
    private let id: NodeID
    private let host: String
    private let startedAt: Timestamp
    private let named: [NetworkAddress]
    private var clients: [NetworkAddress: RPCClient] = [:]
    private var rounds: Task<Void, Never>?

    /// - Parameter cluster: RPC addresses of some brokers, which tell of the others.
    package init(
        of node: any ObservedNode, _ kind: Kind, port: Int, cluster: String, _ settings: BrokerSettings,
        dataDirectory: String, missingSandboxLayers: [String], on loop: ShardLoop
    ) {
        self.node = node
        self.kind = kind
        self.port = port
        self.settings = settings
        self.dataDirectory = dataDirectory
        self.missingSandboxLayers = missingSandboxLayers
        self.loop = loop
        id = NodeID(Int32(clamping: settings[.nodeID]))
        host = settings[.rpcAdvertisedHost] ?? ProcessInfo.processInfo.hostName
        startedAt = loop.wallClock
        named = cluster.split(separator: ",").compactMap { NetworkAddress(parsing: String($0)) }
    }

    package func start() {
        rounds = Task {
            var learned: [NetworkAddress] = []
            repeat {
                var report = self.report
                report.obstacle = await node.obstacles().joined(separator: "; ")
                guard !Task.isCancelled else { return }
                await connect(to: Set(named + learned))
                learned = await send(report) ?? learned
            } while (try? await Task.sleep(for: Self.interval)) != nil
        }
    }

    /// Tells the brokers to forget the portal, which they would otherwise take for lost.
    package func stop() async {
        rounds?.cancel()
        var last = report
        last.isLeaving = true
        _ = await send(last)
        await connect(to: [])
    }

    private var report: Admin.NodeReport {
        var report = Admin.NodeReport(
            .portal, id, version: Version.build, commit: Version.commit, startedAt: startedAt, now: loop.wallClock)
        report.host = host
        report.port = Int32(port)
        report.isLakeWorker = kind == .lakeWorker
        if case .portal(let exposures) = kind { report.exposures = exposures }
        var health = Admin.NodeHealth(of: .portal, settings, dataDirectory: dataDirectory)
        // Without a lake there is no SQL.
        if !health.store.isEmpty { health.missingSandboxLayers = missingSandboxLayers }
        report.health = health
        return report
    }

    private func connect(to addresses: Set<NetworkAddress>) async {
        let former = clients
        clients = [:]
        for address in addresses {
            clients[address] = former[address] ?? RPCClient(address: address, hello: .portal, loop: loop)
        }
        for (address, client) in former where !addresses.contains(address) { await client.close() }
    }

    /// - Returns: The addresses of the brokers; nil if none has answered.
    private func send(_ report: Admin.NodeReport) async -> [NetworkAddress]? {
        var request = Admin.PortalAnnounceRequest()
        if report.isLakeWorker { request.lakeWorker = report } else { request.report = report }
        let calls = clients.values.map {
            $0.open(Admin.portalAnnounce, request, deadlineMilliseconds: Self.callMilliseconds)
        }
        var brokers: [Admin.Endpoint] = []
        // The portal's readiness tells of a cluster that does not answer, and the doctor of a portal that is silent.
        for call in calls { brokers += (try? await call.response())?.brokers ?? [] }
        return brokers.isEmpty ? nil : Array(Set(brokers.map { NetworkAddress(host: $0.host, port: Int($0.port)) }))
    }
}
