// SPDX-License-Identifier: Apache-2.0

internal import COpenSSL
internal import Certificates
package import ClusterSecurity
package import Primitives

/// A certificate or a revocation list that the process has loaded.
package struct TLSMaterial: Hashable, Sendable {
    package enum Kind: String, Sendable {
        /// One that this end shows, or an intermediate that it sends along.
        case certificate
        /// One that this end trusts.
        case authority
        case revocations
    }

    package let kind: Kind
    /// The path, or a name such as `the inline certificate`.
    package let file: String
    /// For a revocation list, its issuer.
    package let subject: String
    /// For a revocation list, its next update.
    package let endsAt: Timestamp
    /// Nil for a revocation list.
    package let id: CertificateID?
    /// For an authority at which chains end, the name that bindings of certificates should use.
    package private(set) var rootName: String?
    /// Why the process does not use what the files hold today; set on one item of a context.
    package var refusal: String?
    /// The hosts at which peers reach the process, and which this certificate does not name.
    package var missingHosts: [String] = []

    /// A file with more authorities is a public bundle. It always has some that end soon, and no peer uses those.
    private static let authorityCountMax = 20

    init(_ kind: Kind, in file: String, _ subject: String, endsAt: Timestamp, id: CertificateID? = nil) {
        (self.kind, self.file, self.subject, self.endsAt, self.id) = (kind, file, subject, endsAt, id)
    }

    /// What an `SSL_CTX` holds, with this end's certificate first. The system's authorities are left out.
    ///
    /// - Parameter chain: The PEM text of this end's certificates.
    static func all(in context: OpaquePointer, chain: String?, trusted: TrustedAuthorities, _ settings: TLSSettings)
        -> [TLSMaterial]
    {
        defer { ERR_clear_error() }
        let own = chain.flatMap { try? Certificate.all(in: $0) } ?? []
        var authorities = trusted.certificates
        var lists: [RevocationListValidity] = []
        let objects = unsafe X509_STORE_get0_objects(SSL_CTX_get_cert_store(context))
        for index in unsafe 0..<OPENSSL_sk_num(objects) {
            let object = unsafe OpaquePointer(OPENSSL_sk_value(objects, index))
            if let list = unsafe X509_OBJECT_get0_X509_CRL(object),
                let validity = unsafe RevocationListValidity(of: list)
            {
                lists.append(validity)
            }
        }
        if authorities.count > authorityCountMax {
            let issuers = Set(own.map(\.issuer.description))
            authorities.removeAll { !issuers.contains($0.subject.description) }
        }
        func items(_ kind: Kind, _ certificates: [Certificate], in file: String?) -> [TLSMaterial] {
            guard let file else { return [] }
            return certificates.map {
                var item = TLSMaterial(kind, in: file, $0.subject.description, endsAt: $0.endsAt, id: CertificateID($0))
                if kind == .authority { item.rootName = trusted.rootName(of: $0) }
                return item
            }
        }
        let ownFile = settings.inline.certificate == nil ? settings.certificatePath : inlineCertificate
        let trustFile = settings.inline.trust == nil ? settings.trustPath : inlineAuthorities
        let revocations = lists.map {
            TLSMaterial(.revocations, in: settings.revocationPath ?? "", $0.issuer, endsAt: $0.nextUpdate)
        }
        return items(.certificate, own, in: ownFile) + items(.authority, authorities, in: trustFile) + revocations
    }

    /// What stands in `file` for material that a setting holds as text.
    private static let inlineCertificate = "the inline certificate"
    private static let inlineAuthorities = "the inline list of authorities"

    var isInline: Bool { file == Self.inlineCertificate || file == Self.inlineAuthorities }
}
