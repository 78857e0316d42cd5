// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// A client's first message, which has a length and no type byte.
package enum OpeningMessage: Hashable, Sendable {
    case sslRequest
    case gssEncryptionRequest
    case cancelRequest(BackendKey)
    case startup(Startup)

    package struct Startup: Hashable, Sendable {
        package var parameters: [String: String] = [:]
        /// The names of the protocol's extensions that the client asks for. This server has none.
        package var extensions: [String] = []
        package let minorVersion: Int

        /// Whether the client has to be told that it gets plain version 3.0.
        package var needsNegotiation: Bool { minorVersion > 0 || !extensions.isEmpty }
    }

    /// PostgreSQL has the same limit.
    private static let byteCountMax = 10_000
    /// Stands in place of the major version in the three requests.
    private static let requestMark: UInt16 = 1234

    /// The number of bytes that follow the first four.
    package static func bodyByteCount(after header: SharedBytes) throws(PostgresError) -> Int {
        let count = Int(header.loadBigEndian(at: 0) as Int32)
        guard (8...byteCountMax).contains(count) else {
            throw .fatal(
                .protocolViolation,
                "this port speaks PostgreSQL's protocol, and the client has sent no startup message",
                hint: "TLS has to begin with an SSLRequest, as it does with sslnegotiation=postgres.")
        }
        return count - 4
    }

    package init(body: SharedBytes) throws(PostgresError) {
        self = try decode(body, named: "startup") { reader in
            switch (try reader.readInteger() as UInt16, try reader.readInteger() as UInt16) {
            case (Self.requestMark, 5678):
                return .cancelRequest(BackendKey(id: try reader.readInt32(), secret: try reader.readInt32()))
            case (Self.requestMark, 5679): return .sslRequest
            case (Self.requestMark, 5680): return .gssEncryptionRequest
            case (3, let minor):
                var startup = Startup(minorVersion: Int(minor))
                while case let name = try reader.readTerminatedText(), !name.isEmpty {
                    let value = try reader.readTerminatedText()
                    if name.hasPrefix("_pq_.") {
                        startup.extensions.append(name)
                    } else {
                        startup.parameters[name] = value
                    }
                }
                return .startup(startup)
            case (let major, let minor):
                throw PostgresError.fatal(
                    .featureNotSupported, "the client asks for protocol \(major).\(minor), and this server speaks 3.0")
            }
        }
    }
}

/// What a CancelRequest has to name.
package struct BackendKey: Hashable, Sendable {
    package let id: Int32
    package let secret: Int32

    package init(id: Int32, secret: Int32) { (self.id, self.secret) = (id, secret) }
}
