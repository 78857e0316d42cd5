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
        let own = PortalStatus.metrics.families(of: await server.status())
        let text = PrometheusText.export(own + ProcessMetrics.families(dataDirectory: dataDirectory))
        return isTrusted ? text + server.costMetrics : text
    }

    func authorizer() async throws(LoginFault) -> Authorizer? { try await logins.authorizer() }

    func user(provedBy login: HTTPLogin, of client: ClientIdentity) async throws(LoginFault) -> ClientIdentity? {
        try await logins.user(provedBy: login).map { login.proving($0, of: client) }
    }
}
