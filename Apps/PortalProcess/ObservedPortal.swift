// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Composition
import NodeRuntime
import Portal
import PortalRole
import Telemetry

/// A portal as its admin port sees it.
struct ObservedPortal: ObservedNode {
    let server: PortalServer
    let logins: ClusterLogins
    let dataDirectory: String

    func ailments() async -> [String] { [] }

    func obstacles() async -> [String] { await server.status().obstacle.map { [$0] } ?? [] }

    func trafficObstacles() async -> [String] {
        let status = await server.status()
        return [status.standbyReason, status.obstacle].compactMap(\.self)
    }

    func metricsText(isTrusted: Bool) async -> String {
        let status = await server.status()
        var set = MetricSet.ofProcess(diskMechanism: "none", dataDirectory: dataDirectory)
        set.add(status.obstacle == nil ? 1 : 0, to: MetricCatalogue.portalReady)
        set.add(Int64(status.waitingCount), to: MetricCatalogue.portalWaiting)
        for (environment, count) in status.unattendedTableCounts {
            set.add(Int64(count), to: MetricCatalogue.portalUnattendedTables, environment)
        }
        for (notice, count) in status.failingFlowCounts {
            set.add(Int64(count), to: MetricCatalogue.portalFailingFlows, notice)
        }
        let text = PrometheusText.export([set], of: MetricCatalogue.portal + MetricCatalogue.processAndDisk)
        return isTrusted ? text + server.costMetrics : text
    }

    func authorizer() async throws(LoginFault) -> Authorizer? { try await logins.authorizer() }

    func user(provedBy login: HTTPLogin, of client: ClientIdentity) async throws(LoginFault) -> Principal? {
        try await logins.user(provedBy: login)
    }
}
