// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
package import PortalService
internal import PostgresProtocol
package import Transport

/// The port on which a portal speaks PostgreSQL's protocol.
///
/// - SeeAlso: docs/reference/sql-tools.md
package struct PostgresListener: FeatureListener {
    /// Room for the connections that are being told why they are refused. Further ones are closed without a word.
    private static let refusedCountMax = 64

    package let name = "sql"
    private let listener: ChannelListener
    private let connections: ConnectionTable

    package var address: NetworkAddress { listener.address }
    package var connectionCount: Int { connections.count }

    package init(at address: NetworkAddress, tls: TLSContext?, service: SelfService, limits: PostgresLimits = .init())
        async throws(ListenerFault)
    {
        let connections = ConnectionTable(limits: limits)
        let login = Login(service: service, connections: connections, limits: limits, offersTLS: tls != nil)
        self.connections = connections
        listener = try await ChannelListener(
            at: address, connectionCountMax: limits.connectionCountMax + limits.loginCountMax + Self.refusedCountMax,
            reserve: .whole, tls: tls
        ) { pipeline, peer in
            let socket = try ClientSocket(pipeline, from: peer.host)
            connections.open(socket) { await login.perform(on: socket, as: $0)?.run() }
        }
    }

    package func shutDown() async {
        await connections.close()
        await listener.shutDown()
    }
}
