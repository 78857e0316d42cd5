// SPDX-License-Identifier: Apache-2.0

import Composition
import ControllerNode
import NodeRuntime
import Portal
import Settings
import Transport

/// Answers operators and their tools over HTTP as a broker does: `/metrics`, `/healthz` and `/readyz`.
struct PortalEndpoint: Sendable {
    private let listener: HTTPListener

    static func start(for server: PortalServer, _ settings: BrokerSettings) async throws -> PortalEndpoint {
        let listener = try await HTTPListener.bind(
            host: server.address.host, port: settings[.adminPort], tls: try .ofAdminPort(settings)
        ) { request in
            await request.read(["/metrics", "/healthz", "/readyz"]) { await answer(request, server) }
        }
        return PortalEndpoint(listener: listener)
    }

    func shutDown() async { await listener.shutDown() }

    private static func answer(_ request: HTTPRequest, _ server: PortalServer) async -> HTTPResponse {
        guard request.path != "/healthz" else { return .state("healthy") }
        let status = await server.status()
        guard request.path == "/metrics" else { return .state("ready", unless: [status.obstacle]) }
        return NodeText.metrics(
            NodeText.metric(
                "myelin_portal_ready", "gauge", "1 while the portal can read its rows.",
                [("", status.obstacle == nil ? "1" : "0")])
                + NodeText.metric(
                    "myelin_portal_waiting", "gauge",
                    "Things that were decided and that their clusters do not have yet.",
                    [("", "\(status.waitingCount)")])
                + server.costMetrics + NodeText.processMetrics(diskMechanism: "none"))
    }
}
