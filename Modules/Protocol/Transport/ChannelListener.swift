// SPDX-License-Identifier: Apache-2.0

package import NIOCore
internal import NIOPosix

/// A listener on a thread of its own, for a protocol whose channel handlers another module supplies.
package struct ChannelListener: Sendable {
    /// The client of one connection. Use it only on that connection's event loop.
    package struct Peer {
        /// Numeric address of the client.
        package let host: String
        fileprivate let tls: TLSHandler?

        /// The client's certificate, if it presented one. It is known once the channel is active.
        package var certificate: PeerCertificate? { tls?.certificate }
    }

    /// Where it listens; the real port when 0 was asked for.
    package let address: NetworkAddress
    private let eventLoops: MultiThreadedEventLoopGroup

    /// - Parameters:
    ///   - connectionCountMax: Further connections are closed at once.
    ///   - tls: Nil for plaintext.
    ///   - configure: Adds the protocol's handlers to a new connection. They see plaintext.
    package init(
        at asked: NetworkAddress, connectionCountMax: Int, reserve: DescriptorReserve, tls: TLSContext?,
        configure: @escaping @Sendable (ChannelPipeline.SynchronousOperations, Peer) throws -> Void
    ) async throws(ListenerFault) {
        let reserved = try ReservedPort(asked)
        address = reserved.address
        eventLoops = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        var limits = ConnectionLimits()
        limits.connectionCountMax = connectionCountMax
        limits.connectionCountPerAddressMax = connectionCountMax
        let ledger = ConnectionLedger(limits: limits)
        let bootstrap = ServerBootstrap(group: eventLoops)
            .serverChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(ReserveHandler(keeping: reserve))
                    try channel.pipeline.syncOperations.addHandler(RemoteConnections.Handler())
                    try channel.pipeline.syncOperations.addHandler(AcceptFailureHandler())
                }
            }
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    guard case .admitted = ledger.admit("") else { throw ChannelError.inputClosed }
                    channel.closeFuture.whenComplete { _ in ledger.leave("") }
                    let security = tls.map { TLSHandler($0, role: .server) }
                    if let security { try channel.pipeline.syncOperations.addHandler(security) }
                    let peer = Peer(host: NetworkAddress(channel.remoteAddress)?.host ?? "", tls: security)
                    try configure(channel.pipeline.syncOperations, peer)
                }
            }
        do {
            _ = try await reserved.open(with: bootstrap)
        } catch {
            await shutDown()
            throw ListenerFault(error, at: address)
        }
    }

    /// Stops listening, cuts open connections and ends the thread.
    package func shutDown() async {
        await withCheckedContinuation { done in eventLoops.shutdownGracefully { _ in done.resume() } }
    }
}
