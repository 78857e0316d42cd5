// SPDX-License-Identifier: Apache-2.0

internal import COpenSSL
package import Certificates
internal import ClusterSecurity

/// The CAs of a truststore, and the names by which bindings of certificates refer to CAs.
///
/// - SeeAlso: docs/contributing/decisions/0078-external-identities.md
package struct TrustedAuthorities {
    let certificates: [Certificate]
    /// The issuers of `certificates`, by their subjects.
    private let issuers: [String: [String]]

    package init(_ certificates: [Certificate] = []) {
        self.certificates = certificates
        issuers = Dictionary(
            certificates.map { ($0.subject.description, [$0.issuer.description]) }, uniquingKeysWith: +)
    }

    /// - Parameter context: An `SSL_CTX`. The system's authorities are left out.
    init(in context: OpaquePointer) {
        let objects = unsafe X509_STORE_get0_objects(SSL_CTX_get_cert_store(context))
        self.init(
            unsafe (0..<OPENSSL_sk_num(objects)).compactMap { index in
                let x509 = unsafe X509_OBJECT_get0_X509(OpaquePointer(OPENSSL_sk_value(objects, index)))
                return unsafe x509.map { unsafe Certificate(sharing: $0) }
            })
    }

    /// The names of the CAs that vouch for a peer, with its direct issuer first.
    ///
    /// Any CA can give an intermediate the name of a trusted CA. Neither that intermediate nor those below it count.
    ///
    /// - Parameter chain: A verified chain, from the peer's certificate to the trusted one.
    package func names(in chain: [Certificate]) -> [String] {
        guard let root = chain.last else { return [] }
        guard chain.count > 1 else { return [root.issuer.description] }
        var names = root.trustDomain.map { [$0] } ?? []
        for authority in chain.dropFirst().reversed() {
            let subject = authority.subject.description
            guard issuers[subject]?.contains(authority.issuer.description) ?? true else { break }
            names.append(subject)
        }
        return names.reversed()
    }

    /// The name to propose for bindings, which outlasts renewals; nil if another trusted CA has issued this one.
    package func rootName(of certificate: Certificate) -> String? {
        let (subject, issuer) = (certificate.subject.description, certificate.issuer.description)
        guard subject == issuer || issuers[issuer] == nil else { return nil }
        // SPIRE makes a new CA every day, and puts its serial number into the subject.
        return subject.contains("serialNumber=") ? certificate.trustDomain ?? subject : subject
    }
}

extension Certificate {
    /// The id of the SPIFFE trust domain whose CA this is.
    fileprivate var trustDomain: String? {
        for case .uri(let uri) in alternativeNames where ExternalIdentity.isTrustDomain(uri) { return uri }
        return nil
    }
}
