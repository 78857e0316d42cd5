// SPDX-License-Identifier: Apache-2.0

import Crypto
import Foundation
import SwiftASN1
import X509

/// Signs certificates for nodes and clients.
struct CertificateAuthority {
    /// The authority's own certificate, then those of the authorities above it.
    let certificates: [Certificate]
    let key: Certificate.PrivateKey

    var certificate: Certificate { certificates[0] }

    /// Makes an authority that signs its own certificate.
    init(name: String, days: Int, at now: Date) throws {
        let subject = try DistinguishedName { CommonName(name) }
        try self.init(subject, Certificate.PrivateKey(P256.Signing.PrivateKey()), days, now)
    }

    /// - Precondition: `certificates` is not empty, and `key` is that of the first.
    init(certificates: [Certificate], key: Certificate.PrivateKey) {
        precondition(!certificates.isEmpty, "an authority has a certificate")
        self.certificates = certificates
        self.key = key
    }

    private init(_ subject: DistinguishedName, _ key: Certificate.PrivateKey, _ days: Int, _ now: Date) throws {
        let certificate = try Certificate(
            version: .v3, serialNumber: Certificate.SerialNumber(), publicKey: key.publicKey,
            notValidBefore: now.beforeSlowClocks, notValidAfter: now.adding(days: days), issuer: subject,
            subject: subject,
            extensions: Certificate.Extensions {
                Critical(BasicConstraints.isCertificateAuthority(maxPathLength: 0))
                Critical(KeyUsage(keyCertSign: true, cRLSign: true))
                SubjectKeyIdentifier(hash: key.publicKey)
            }, issuerPrivateKey: key)
        self.init(certificates: [certificate], key: key)
    }

    /// The same authority with a new validity period. Certificates that it signed stay valid, because its name and key
    /// are unchanged.
    func renewed(days: Int, at now: Date) throws -> CertificateAuthority {
        try CertificateAuthority(certificate.subject, key, days, now)
    }

    /// Makes a key and signs its certificate, which ends no later than the authority's own.
    ///
    /// - Returns: PEM of certificate, chain and key, as `ssl.keystore.location` wants it.
    func issue(to holder: CertificateHolder, days: Int, at now: Date) throws -> String {
        let key = Certificate.PrivateKey(P256.Signing.PrivateKey())
        let purposes: [ExtendedKeyUsage.Usage] = holder.node == nil ? [.clientAuth] : [.serverAuth, .clientAuth]
        let names = holder.alternativeNames
        let own = try Certificate(
            version: .v3, serialNumber: Certificate.SerialNumber(), publicKey: key.publicKey,
            notValidBefore: max(now.beforeSlowClocks, certificate.notValidBefore),
            notValidAfter: min(now.adding(days: days), certificate.notValidAfter), issuer: certificate.subject,
            subject: DistinguishedName { CommonName(holder.name) },
            extensions: Certificate.Extensions {
                Critical(BasicConstraints.notCertificateAuthority)
                Critical(KeyUsage(digitalSignature: true))
                try ExtendedKeyUsage(purposes)
                SubjectKeyIdentifier(hash: key.publicKey)
                AuthorityKeyIdentifier(
                    keyIdentifier: try certificate.extensions.subjectKeyIdentifier?.keyIdentifier)
                if !names.isEmpty { SubjectAlternativeNames(names) }
            }, issuerPrivateKey: self.key)
        // The self-signed root is left out: the peer either has it already or does not trust the chain.
        let chain = [own] + certificates.filter { $0.issuer != $0.subject }
        return try chain.pem + key.serializeAsPEM().pemString + "\n"
    }
}

extension [Certificate] {
    var pem: String {
        get throws { try map { try $0.serializeAsPEM().pemString + "\n" }.joined() }
    }
}

extension Date {
    /// Five minutes earlier, so that a new certificate is valid at once on nodes whose clocks are behind.
    fileprivate var beforeSlowClocks: Date { addingTimeInterval(-300) }

    fileprivate func adding(days: Int) -> Date { addingTimeInterval(86_400 * Double(days)) }
}
