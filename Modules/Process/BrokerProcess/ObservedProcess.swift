// SPDX-License-Identifier: Apache-2.0

import BrokerNode
import ClusterSecurity
import Composition
import NodeRuntime
import Synchronization

/// A broker as its admin port sees it, with the metrics of the server beside it.
final class ObservedProcess: ObservedNode {
    let broker: ObservedBroker
    /// It starts after the admin port.
    let companion = Mutex<(any Server)?>(nil)
    /// What the process still has to do before it is healthy. Container engines ask only for the health.
    let preparation: Mutex<String?>

    init(_ broker: ObservedBroker, preparation: String?) {
        self.broker = broker
        self.preparation = Mutex(preparation)
    }

    private var pending: [String] { preparation.withLock { $0.map { [$0] } ?? [] } }

    func ailments() async -> [String] { await broker.ailments() + pending }
    func obstacles() async -> [String] { await broker.obstacles() + pending }
    func syncObstacles() async -> [String] { await broker.syncObstacles() }
    func authorizer() async throws(LoginFault) -> Authorizer? { try await broker.authorizer() }

    func metricsText(isTrusted: Bool) async -> String {
        let more = await companion.withLock { $0 }?.metricsText() ?? ""
        return await broker.metricsText(isTrusted: isTrusted) + more
    }

    func user(provedBy login: HTTPLogin, of client: ClientIdentity) async throws(LoginFault) -> ClientIdentity? {
        try await broker.user(provedBy: login, of: client)
    }
}
