// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity

/// A host and a port.
public struct NetworkAddress: Hashable, Sendable, CustomStringConvertible {
    /// A host name or numeric address, without brackets.
    public let host: String
    public let port: Int

    public init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Whether the address is reachable only from the same machine.
    public var isLoopback: Bool { ClientIdentity.isLoopback(host) }

    public var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}
