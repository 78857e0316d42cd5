// SPDX-License-Identifier: Apache-2.0

/// The bounds of the SQL port. docs/reference/sql-tools.md lists them.
package struct PostgresLimits: Sendable {
    package var connectionCountMax = 256
    package var accountConnectionCountMax = 64
    /// Connections that have not logged in yet, in all and from one address.
    package var loginCountMax = 128
    package var addressLoginCountMax = 64

    package var messageByteCountMax = 1 << 20
    /// Leaves room for a JWT with many groups.
    package var passwordByteCountMax = 64 << 10
    /// pgJDBC keeps up to 256 statements with 5 MiB of text.
    package var statementCountMax = 1_000
    package var portalCountMax = 16
    /// The names, texts and values of one connection's statements and portals.
    package var heldByteCountMax = 8 << 20

    /// From the first byte to the password, with the TLS handshake.
    package var loginTime = Duration.seconds(10)
    /// Connection pools replace their connections after half an hour, or check them before use.
    package var idleTime = Duration.seconds(3_600)
    /// For the rest of a message that has begun, and for the client to take a part of a result.
    package var stallTime = Duration.seconds(120)

    package init() {}
}
