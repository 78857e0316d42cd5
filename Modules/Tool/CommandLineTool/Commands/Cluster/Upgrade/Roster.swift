// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import WireProtocol

/// Clients for all brokers of a cluster, so that another broker can answer while one restarts.
actor Roster {
    private static let callMilliseconds: Int64 = 5_000
    private static let pause = Duration.milliseconds(500)

    private var clients: [AdminClient]
    private let first: AdminClient

    /// - Parameters:
    ///   - first: The client that is asked first. It is left open at the end.
    ///   - address: Supplies the credentials for all other clients.
    init(_ first: AdminClient, _ info: Admin.ClusterInfoResponse, at address: NodeAddress) throws(RPCError) {
        var clients = [first]
        for broker in info.brokers {
            for endpoint in broker.endpoints where endpoint.listenerName == "RPC" {
                let host = endpoint.host.contains(":") ? "[\(endpoint.host)]" : endpoint.host
                clients.append(
                    try address.client(
                        of: "\(host):\(endpoint.port)", deadlineMilliseconds: Self.callMilliseconds))
            }
        }
        self.first = first
        self.clients = clients
    }

    func close() async {
        for client in clients where client !== first { await client.close() }
    }

    /// Asks the brokers in turn until one answers. A broker that does not answer moves to the end of the list.
    ///
    /// - Throws: The last error, if no broker answers before `deadline`.
    func ask<Answer: Sendable>(
        until deadline: ContinuousClock.Instant, _ question: @Sendable (AdminClient) async throws -> Answer
    ) async throws -> Answer {
        var tries = 0
        while true {
            do {
                return try await question(clients[0])
            } catch let error as RPCError where error.isRetryable || error.code == .deadlineExceeded {
                guard ContinuousClock.now < deadline else { throw error }
                clients.append(clients.removeFirst())
                tries += 1
                if tries % clients.count == 0 { try await Task.sleep(for: Self.pause) }
            }
        }
    }
}
