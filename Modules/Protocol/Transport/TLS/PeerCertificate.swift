// SPDX-License-Identifier: Apache-2.0

package import Certificates
public import ClusterSecurity
public import Primitives

/// The details of a peer's certificate, which a trusted authority has signed.
public struct PeerCertificate: Hashable, Sendable {
    public let subject: CertificateName
    /// The cluster and role that the certificate names; nil for a client.
    public let node: NodeName?
    /// In hexadecimal digits, as `openssl x509` prints it.
    public let serialNumber: String
    /// Name of the authority that signed it.
    public let issuer: String
    public let endsAt: Timestamp
    /// Its URI names, such as a SPIFFE id.
    let uris: [String]
    /// The names of the CAs in its verified chain, the nearest first. It is empty for this end's own certificate.
    let authorities: [String]

    /// The subject as messages show it: `CN=orders,OU=shop,O=Example`.
    public var name: String { subject.openssl }
}

extension PeerCertificate {
    init(_ certificate: Certificate, authorities: [String] = []) {
        let name = certificate.subject
        let uris = certificate.alternativeNames.compactMap { if case .uri(let uri) = $0 { uri } else { nil } }
        self.init(
            subject: CertificateName(openssl: name.description, kafka: name.javaDescription),
            node: NodeName(certificate), serialNumber: certificate.serialNumber,
            issuer: certificate.issuer.description, endsAt: certificate.endsAt, uris: uris, authorities: authorities)
    }
}

extension IdentityResolver {
    /// Makes `client` the user of a certificate: by a binding for a CA of its chain, else by the mapping rules.
    ///
    /// The nearest CA wins, and for each CA a URI name wins over the subject. No binding applies to a node.
    public func identify(
        _ client: inout ClientIdentity, by certificate: PeerCertificate, mapping: PrincipalMapping
    ) throws(SaslRefusal) {
        let hasName = mapping.identify(&client, by: certificate.subject)
        guard certificate.node == nil else {
            if hasName { return } else { throw .unboundIdentity }
        }
        // A URI that looks like a subject must not use the binding of that subject.
        let names = certificate.uris.filter { ExternalIdentity(.certificate, subject: $0).hasURI } + [certificate.name]
        let all = certificate.authorities.flatMap { issuer in
            names.map { ExternalIdentity(.certificate, issuer: issuer, subject: $0) }
        }
        let shown = ExternalIdentity(.certificate, issuer: certificate.issuer, subject: names[0])
        do {
            try resolve(&client, by: ExternalLogin(shown, candidates: all), hasName: hasName)
            client.proof = .certificate
        } catch {
            client.proof = .none
            throw error
        }
    }
}

extension SaslRefusal {
    /// Why `IdentityResolver` has refused a certificate, as the rest of a sentence about it, and what to do.
    public var explanationForCertificate: (cause: String, remedy: String) {
        switch self {
        case .reservedName:
            (
                "has the name of an application",
                "Bind the certificate to the application. See docs/guides/identities.md."
            )
        case .boundToOtherCA:
            (
                "has a URI name that is bound only for CAs outside its chain",
                "Bind it for the root CA that the brokers trust. See docs/guides/identities.md."
            )
        default: ("names no user", "ssl.principal.mapping.rules of the node says which names do.")
        }
    }
}

/// A process of a cluster, named by a certificate with the URI `myelin://CLUSTER/ROLE`.
public struct NodeName: Hashable, Sendable {
    /// A name that the operator chose.
    public let cluster: String
    public let role: ClientIdentity.NodeRole

    public init(cluster: String, role: ClientIdentity.NodeRole) {
        self.cluster = cluster
        self.role = role
    }

    /// - Returns: nil for another URI.
    public init?(uri: String) {
        let scheme = "myelin://"
        guard uri.hasPrefix(scheme) else { return nil }
        let parts = uri.dropFirst(scheme.count).split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[0].isEmpty, let role = ClientIdentity.NodeRole(rawValue: String(parts[1]))
        else { return nil }
        self.init(cluster: String(parts[0]), role: role)
    }

    /// - Returns: nil for the certificate of a client.
    package init?(_ certificate: Certificate) {
        for case .uri(let uri) in certificate.alternativeNames {
            guard let node = NodeName(uri: uri) else { continue }
            self = node
            return
        }
        return nil
    }
}
