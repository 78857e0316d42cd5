// SPDX-License-Identifier: Apache-2.0

/// Where other nodes and the myelin tool reach a node by RPC.
public struct RPCEndpoint: Hashable, Sendable, Codable {
    public var host: String
    public var port: UInt16

    public init(host: String, port: UInt16) {
        self.host = host
        self.port = port
    }
}
