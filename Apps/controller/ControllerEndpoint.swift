// SPDX-License-Identifier: Apache-2.0

import Composition
import ControllerNode
import NodeRuntime
import Settings
import Transport

/// Answers operators and their tools over HTTP as a broker does: `/metrics`, `/healthz` and `/readyz`.
struct ControllerEndpoint: Sendable {
    private let listener: HTTPListener

    /// Where it listens; the real port when 0 was asked for.
    var address: NetworkAddress { listener.address }

    static func start(for server: ControllerServer, _ settings: BrokerSettings) async throws -> ControllerEndpoint {
        let listener = try await HTTPListener.bind(
            host: server.address.host, port: settings[.adminPort], tls: try .ofAdminPort(settings)
        ) { request in
            await request.read(["/metrics", "/healthz", "/readyz"]) { await answer(request, server) }
        }
        return ControllerEndpoint(listener: listener)
    }

    /// Stops listening and cuts open connections.
    func shutDown() async { await listener.shutDown() }

    private static func answer(_ request: HTTPRequest, _ server: ControllerServer) async -> HTTPResponse {
        let status = await server.status
        switch request.path {
        case "/metrics":
            let text = ControllerMetrics(
                status: status, isReady: await server.isReady, diskMechanism: server.diskMechanism
            ).text
            return NodeText.metrics(text)
        case "/healthz":
            return .state(
                "healthy", unless: status.failure == nil ? [] : ["the controller is out of service: see its log"])
        default:
            return .state("ready", unless: [await server.obstacle])
        }
    }
}
