// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import NIOPosix
internal import WireProtocol

extension ShardLoop {
    /// Finds out whether the process that answered at an address has ended, by opening a connection that says nothing.
    ///
    /// - Parameter done: Called on the loop if the machine there says that nobody listens. A process that hangs, and a machine that
    ///   is gone or cut off, say nothing; then it is not called.
    public func probeListener(
        at address: NetworkAddress, withinMilliseconds milliseconds: Int64 = 1_000,
        ifNobodyListens done: @escaping () -> Void
    ) {
        preconditionCurrent()
        ClientBootstrap(group: eventLoop)
            .resolver(NameResolver(address.host, .shared, on: eventLoop))
            .connectTimeout(.milliseconds(milliseconds))
            .connect(host: address.host, port: address.port)
            .assumeIsolated()
            .whenComplete { result in
                switch result {
                case .success(let channel): channel.close(promise: nil)
                case .failure(let error):
                    if RPCError.isRefusal(error) { done() }
                }
            }
    }
}
