// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity

/// The server's side of a GSSAPI exchange (RFC 4752, 3.2), once the client's ticket is verified.
///
/// The client is not logged in before the last step, in which it proves that it has the ticket's session key.
public struct AcceptedTicket: Sendable {
    private enum State {
        /// The client has got the proof of the server, and answers with an empty message.
        case replied
        case offered
        case over
    }

    /// The client's principal, with its realm.
    public let principal: String
    /// Nil if no rule maps the principal.
    public let user: String?
    /// From the ticket's verification to its end, with the clock skew that Kerberos allows.
    public let lifetimeMilliseconds: Int64
    /// What to send to the client; nil once it is authenticated.
    public private(set) var challenge: [UInt8]?
    private let protection: any MessageProtection
    private var state: State

    /// - Parameter reply: Empty unless the client asked for mutual authentication, as librdkafka does and Java does
    ///   not.
    package init(
        principal: String, user: String?, lifetimeMilliseconds: Int64, reply: [UInt8], protection: any MessageProtection
    ) throws(KerberosFault) {
        self.principal = principal
        self.user = user
        self.lifetimeMilliseconds = lifetimeMilliseconds
        self.protection = protection
        state = reply.isEmpty ? .offered : .replied
        challenge = reply.isEmpty ? try SecurityLayer.offer(by: protection) : reply
    }

    /// Handles the client's answer to `challenge`. It only computes, for microseconds.
    public mutating func receive(_ message: [UInt8]) throws(KerberosFault) {
        switch exchange(&state, with: .over) {
        case .replied where message.isEmpty:
            challenge = try SecurityLayer.offer(by: protection)
            state = .offered
        case .offered:
            try SecurityLayer.check(message, by: protection)
            challenge = nil
        case .replied, .over: throw KerberosFault(.malformed, "the client's message is out of turn")
        }
    }
}
