// SPDX-License-Identifier: Apache-2.0

/// One end of a connection, as far as it is known.
public struct NetworkAddress: Hashable, Sendable, CustomStringConvertible {
    /// Numeric, without brackets.
    public let host: String
    public let port: Int

    public init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Whether only programs of the same machine get there.
    public var isLoopback: Bool { host.hasPrefix("127.") || host == "::1" || host == "localhost" }

    public var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}
