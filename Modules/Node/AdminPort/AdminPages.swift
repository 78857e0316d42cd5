// SPDX-License-Identifier: Apache-2.0

internal import HTTPRouting
package import NodeRuntime
package import Settings
internal import Telemetry
internal import Text
package import Transport

/// Answers the requests of an admin port.
package struct AdminPages: Sendable {
    private enum Page: String, CaseIterable {
        case metrics = "/metrics"
        case health = "/healthz"
        case readiness = "/readyz"
        case sync = "/syncz"
        case activity = "/activez"
    }

    /// OPTIONS gets the same status as GET, because load balancers use it for health checks.
    private static let methods = ["GET", "HEAD", "OPTIONS"]
    private static let routes = RouteTable(Page.allCases.flatMap { page in methods.map { ($0, page.rawValue, page) } })

    private let node: any ObservedNode
    private let access: MetricsAccess

    /// - Parameter host: The address that the port listens on.
    package init(of node: some ObservedNode, host: String, _ settings: BrokerSettings) {
        self.node = node
        access = MetricsAccess(to: node, host: host, settings)
    }

    package func answer(_ request: HTTPRequest) async -> HTTPResponse {
        let segments = request.path.split(separator: "/", omittingEmptySubsequences: false).dropFirst()
        var response: HTTPResponse
        do throws(RouteMiss) {
            response = await read(try await Self.routes.match(request.method, segments.map(String.init)).route, request)
        } catch {
            guard error == .wrongMethod else {
                let pages = Page.allCases.map(\.rawValue).joined(separator: ", ")
                return HTTPResponse(status: 404, text: "not found; the pages are \(pages)\n")
            }
            response = HTTPResponse(status: 405, text: "\(request.method) is not allowed: these pages are read-only\n")
        }
        if !["GET", "HEAD"].contains(request.method) {
            response.headers["allow"] = Self.methods.joined(separator: ", ")
        }
        return response
    }

    private func read(_ page: Page, _ request: HTTPRequest) async -> HTTPResponse {
        switch page {
        case .health: return HTTPResponse(state: "healthy", unless: await node.ailments())
        case .readiness: return HTTPResponse(state: "ready", unless: await node.obstacles())
        case .sync:
            let obstacles = await node.obstacles()
            return HTTPResponse(state: "inSync", unless: obstacles.isEmpty ? await node.syncObstacles() : obstacles)
        case .activity: return HTTPResponse(state: "active", unless: await node.trafficObstacles())
        case .metrics:
            do throws(MetricsRefusal) {
                let text = try await access.metricsText(for: request)
                return HTTPResponse(status: 200, contentType: PrometheusText.contentType, body: Array(text.utf8))
            } catch {
                return HTTPResponse(error)
            }
        }
    }
}

extension HTTPResponse {
    /// - Parameter reasons: Why the node is not in that state.
    fileprivate init(state: String, unless reasons: [String]) {
        let list = JSONValue.array(reasons.map(JSONValue.string)).text
        let body = "{\"\(state)\":\(reasons.isEmpty),\"reasons\":\(list)}\n"
        self.init(status: reasons.isEmpty ? 200 : 503, contentType: "application/json", body: Array(body.utf8))
    }

    fileprivate init(_ refusal: MetricsRefusal) {
        switch refusal {
        case .unproved:
            self.init(status: 401, text: "a certificate, or a user and a password are needed\n")
            headers["www-authenticate"] = "Basic realm=\"myelin\", charset=\"UTF-8\""
        case .denied(let principal): self.init(status: 403, text: "\(principal) may not describe the cluster\n")
        case .unchecked(let fault): self.init(status: 503, text: "the login cannot be checked now: \(fault)\n")
        }
    }
}
