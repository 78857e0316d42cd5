// SPDX-License-Identifier: Apache-2.0

/// The principal behind a connection and how it authenticated. Every request carries it.
public struct ClientIdentity: Hashable, Sendable {
    /// How the client authenticated.
    public enum Proof: Hashable, Sendable {
        /// The client did not authenticate, and its principal is `Principal.anonymous`.
        case none
        /// A certificate that a trusted authority signed.
        case certificate
        case sasl(SaslMechanism)
        /// The portal vouches for one of its signed-in accounts. Only audit records have this proof.
        case portal
        /// An HTTP request was signed with the user's `WebhookSecret`.
        case signature
    }

    /// The kind of cluster process that a certificate names.
    public enum NodeRole: String, Sendable, CaseIterable {
        case broker, controller, portal
    }

    public var principal: Principal { didSet { alias = nil } }
    /// The other spelling of a principal that is a certificate's whole name. Rules for either spelling apply.
    public var alias: Principal?
    public var proof: Proof
    /// The credential that the client's password matched; nil for any other proof.
    public var credential: ScramCredential.ID?
    /// The token, certificate or Kerberos ticket that the client logged in with; nil for any other proof.
    public var external: ExternalLogin? { didSet { selectedGroups = nil } }
    var selectedGroups: GroupSelection?
    /// Numeric address of the client.
    public let host: String
    /// Whether the client runs on the node's own machine.
    public var isLocal: Bool
    /// The name of the Kafka listener that the client connected to; `RPC` or `HTTP` for the other ports.
    public var listener: String
    /// The peer's role if it is a process of the cluster; nil for ordinary clients.
    public var node: NodeRole?

    public init(
        _ principal: Principal = .anonymous, by proof: Proof = .none, host: String, listener: String,
        node: NodeRole? = nil
    ) {
        self.principal = principal
        self.proof = proof
        self.host = host
        isLocal = Self.isLoopback(host)
        self.listener = listener
        self.node = node
    }

    /// The identity by which to check the rights of another user, who may be on any machine; nil is the client itself.
    public func standing(for user: String?) -> ClientIdentity {
        guard let user, .user(user) != principal else { return self }
        var other = self
        (other.principal, other.external, other.isLocal) = (.user(user), nil, false)
        return other
    }

    /// Whether only the same machine can have this address or host name.
    public static func isLoopback(_ host: String) -> Bool {
        // A name such as 127.example.com can lead anywhere.
        host.utf8.starts(with: "127.".utf8) && host.utf8.allSatisfy("0123456789.".utf8.contains) || host == "::1"
            || host == "localhost"
    }
}
