// SPDX-License-Identifier: Apache-2.0

public import AdminFrontEnd
internal import ControllerNode
internal import NodeRuntime
internal import Shard
internal import Telemetry
public import Transport

/// Answers operators and their tools over HTTP: `/metrics`, `/healthz` and `/readyz`.
public final class AdminEndpoint: Sendable {
    private let listener: HTTPListener

    private init(listener: HTTPListener) { self.listener = listener }

    /// The listening address. If port 0 was configured, this has the port that was bound.
    public var address: NetworkAddress { listener.address }

    /// Listens on `host` and `port`, on a thread of its own. Port 0 picks a free port.
    ///
    /// - Parameter process: The facts about the process that the metrics include.
    /// - Throws: `ListenerFault`, `StartFailure.tls`.
    public static func start(
        for node: BrokerNode, host: String, port: Int, process: ProcessFacts = ProcessFacts()
    ) async throws -> AdminEndpoint {
        let tls: TLSContext?
        do throws(TLSFault) {
            tls = try .ofAdminPort(node.identity.settings)
        } catch {
            throw StartFailure.tls(listener: "admin", error)
        }
        let isGuarded = tls != nil
        let listener = try await HTTPListener.bind(host: host, port: port, tls: tls) { request in
            await request.read(["/metrics", "/healthz", "/readyz"]) {
                if isGuarded, request.path == "/metrics", let refusal = await node.refusal(of: request) {
                    return refusal
                }
                return await answer(request, node, process)
            }
        }
        return AdminEndpoint(listener: listener)
    }

    /// Stops listening and cuts open connections.
    public func shutDown() async { await listener.shutDown() }

    private static func answer(
        _ request: HTTPRequest, _ node: BrokerNode, _ process: ProcessFacts
    ) async -> HTTPResponse {
        switch request.path {
        case "/metrics":
            let text = await node.metricsText(of: process)
            return HTTPResponse(status: 200, contentType: PrometheusText.contentType, body: Array(text.utf8))
        case "/healthz":
            return .state("healthy", unless: await node.health().unansweredShards.map(unanswered))
        default:
            let readiness = await node.readiness()
            return .state("ready", unless: readiness.obstacles.map { $0.text } + [readiness.absence?.description])
        }
    }

    fileprivate static func unanswered(_ shard: Int) -> String { "shard \(shard) does not answer" }
}

extension BrokerNode {
    /// Every metric of `MetricCatalogue`, in the Prometheus text format 0.0.4.
    ///
    /// It takes at most five seconds. A shard that does not answer in time is reported with its previous values, and
    /// counted in `myelin_scrape_unanswered_shards`.
    /// - Parameter process: The facts about the process that the metrics include.
    public func metricsText(of process: ProcessFacts = ProcessFacts()) async -> String {
        PrometheusText.export([await observer.metrics(of: process)])
    }

    /// Like `metricsText(of:)`, with a custom timeout.
    package func metricsText(withinMilliseconds milliseconds: Int64) async -> String {
        PrometheusText.export([
            await observer.metrics(of: ProcessFacts(), withinMilliseconds: milliseconds)
        ])
    }
}

extension NodeReadiness.Obstacle {
    /// One sentence without its full stop.
    fileprivate var text: String {
        switch self {
        case .stopping: "the node is stopping"
        case .shardUnanswered(let shard): AdminEndpoint.unanswered(shard)
        case .partitionUnavailable(let name): "partition \(name) is not available"
        case .dataFolderTakesNoWrites(let reason): "the data folder takes no writes: \(reason)"
        }
    }
}
