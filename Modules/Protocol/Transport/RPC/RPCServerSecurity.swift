// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
package import WireProtocol

/// How the callers of an RPC port authenticate.
public struct RPCServerSecurity: Sendable {
    /// nil: plaintext.
    let tls: TLSContext?
    /// Whether TLS and authentication are mandatory. If so, a node must present a certificate of the cluster; if not, a
    /// caller without a certificate is a node if its hello says so.
    let isRequired: Bool
    /// Whether a caller on another machine needs a certificate to be a node, even where TLS is not required.
    public var distrustsRemoteNodes = false
    private let mapping: PrincipalMapping
    /// Gives the bindings of certificates. It is called on a connection's loop, with the index of that loop.
    public var resolver: @Sendable (Int) -> IdentityResolver = { _ in IdentityResolver() }

    /// - Parameter mapping: Maps the names in certificates to principals.
    public init(tls: TLSContext? = nil, isRequired: Bool = false, mapping: PrincipalMapping = .wholeNames) {
        precondition(tls != nil || !isRequired, "TLS is required and there is none")
        self.tls = tls
        self.isRequired = isRequired
        self.mapping = mapping
    }

    /// The caller's identity according to its hello and its certificate.
    ///
    /// - Parameter stranger: The caller as it is known by its address.
    func identity(
        of peer: Hello, _ stranger: ClientIdentity, showing certificate: PeerCertificate?, onLoop index: Int
    ) throws(RPCError) -> ClientIdentity {
        var client = stranger
        guard let certificate else {
            guard !isRequired, let role = ClientIdentity.NodeRole(peer.role) else { return client }
            guard client.isLocal || !distrustsRemoteNodes else {
                throw RPCError(
                    .unauthorized, "this node enforces ACLs, so a \(role) on another machine needs a certificate",
                    remedy: "Set myelin.rpc.tls on both. See docs/guides/security.md.")
            }
            client.node = role
            return client
        }
        client.node = try tls?.role(of: peer, showing: certificate)
        do {
            try resolver(index).identify(&client, by: certificate, mapping: mapping)
        } catch {
            if let obstacle = error.obstacle { throw .uncheckedLogin(obstacle) }
            let (cause, remedy) = error.explanationForCertificate
            throw RPCError(.unauthorized, "the certificate of '\(certificate.name)' \(cause)", remedy: remedy)
        }
        return client
    }

    /// The error for a caller that may not use `method`; nil if this port allows the call.
    func refusal(of method: MethodDescriptor, to client: ClientIdentity) -> RPCError? {
        guard client.node == nil, method.id != Authentication.method.id else { return nil }
        if method.isForNodes, isRequired || distrustsRemoteNodes && !client.isLocal {
            return RPCError(
                .unauthorized, "\(method.name) is for nodes of the cluster, which prove themselves by a certificate")
        }
        guard isRequired, client.proof == .none else { return nil }
        return RPCError(
            .unauthorized, "the node serves only authenticated callers",
            remedy: "Give a user and a password, or a certificate.")
    }
}

extension RPCError {
    /// The answer to a login that may be right, after which a caller tries again.
    package static func uncheckedLogin(_ obstacle: String) -> RPCError {
        RPCError(.unavailable, "the login cannot be checked now: \(obstacle)", remedy: "Try again.")
    }
}

extension TLSContext {
    /// The peer's role in the cluster that this context's certificate names; nil if it is not a node of that cluster.
    ///
    /// - Throws: `.untrusted` if the role in the peer's hello differs from the role in its certificate.
    func role(of peer: Hello, showing certificate: PeerCertificate?) throws(RPCError) -> ClientIdentity.NodeRole? {
        guard let node = certificate?.node, node.cluster == self.certificate?.node?.cluster else { return nil }
        guard node.role == ClientIdentity.NodeRole(peer.role) else {
            throw RPCError(
                .untrusted, "the certificate is that of a \(node.role), and it is shown by a \(peer.role)",
                remedy: "Give each process a certificate of its own: 'myelin certs issue'.")
        }
        return node.role
    }
}

extension ClientIdentity.NodeRole {
    fileprivate init?(_ role: NodeRole) {
        switch role {
        case .broker: self = .broker
        case .controller: self = .controller
        case .portal: self = .portal
        case .client, .unspecified: return nil
        }
    }
}
