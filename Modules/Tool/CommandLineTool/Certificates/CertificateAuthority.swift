// SPDX-License-Identifier: Apache-2.0

package import Certificates
package import Foundation
import Primitives

/// Signs certificates for nodes and clients.
package struct CertificateAuthority {
    /// The authority's own certificate, then those of the authorities above it, and other trusted roots.
    let certificates: [Certificate]
    let key: PrivateKey

    package var certificate: Certificate { certificates[0] }

    /// Makes an authority that signs its own certificate.
    package init(name: String, days: Int, at now: Date) throws {
        try self.init(DistinguishedName(commonName: name), PrivateKey(), days, now)
    }

    /// - Precondition: `certificates` is not empty, and `key` is that of the first.
    package init(certificates: [Certificate], key: PrivateKey) {
        precondition(!certificates.isEmpty, "an authority has a certificate")
        self.certificates = certificates
        self.key = key
    }

    private init(_ subject: DistinguishedName, _ key: PrivateKey, _ days: Int, _ now: Date) throws {
        let certificate = try Certificate(
            for: key, subject: subject, purpose: .authority, startsAt: now.beforeSlowClocks,
            endsAt: now.adding(days: days), issuer: nil)
        self.init(certificates: [certificate], key: key)
    }

    /// The same authority with a new validity period. Certificates that it signed stay valid, because its name and key
    /// are unchanged.
    func renewed(days: Int, at now: Date) throws -> CertificateAuthority {
        let own = try CertificateAuthority(certificate.subject, key, days, now).certificate
        return CertificateAuthority(certificates: [own] + certificates.dropFirst(), key: key)
    }

    /// Makes a key and signs its certificate, which ends no later than the authority's own.
    ///
    /// - Returns: PEM of certificate, chain and key, as `ssl.keystore.location` wants it.
    package func issue(to holder: CertificateHolder, days: Int, at now: Date) throws -> String {
        let key = try PrivateKey()
        let own = try Certificate(
            for: key, subject: DistinguishedName(commonName: holder.name), alternativeNames: holder.alternativeNames,
            purpose: holder.alternativeNames.isEmpty ? .client : .serverAndClient,
            startsAt: max(now.beforeSlowClocks, certificate.startsAt),
            endsAt: min(now.adding(days: days), certificate.endsAt), issuer: (certificate, self.key))
        // The self-signed root is left out: the peer either has it already or does not trust the chain.
        let chain = [own] + certificates.filter { $0.issuer != $0.subject }
        return chain.pem + key.pem
    }
}

extension [Certificate] {
    var pem: String { map(\.pem).joined() }
}

extension Date {
    /// Five minutes earlier, so that what the authority signs is valid at once on nodes whose clocks are behind.
    var beforeSlowClocks: Timestamp { addingTimeInterval(-300).timestamp }

    fileprivate func adding(days: Int) -> Timestamp { addingTimeInterval(86_400 * Double(days)).timestamp }
}
