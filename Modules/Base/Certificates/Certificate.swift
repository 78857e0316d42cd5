// SPDX-License-Identifier: Apache-2.0

internal import COpenSSL
internal import Glibc
public import Primitives

/// An X.509 certificate (RFC 5280). Reading one does not verify its signature.
@safe public final class Certificate: @unchecked Sendable {
    // Proof of @unchecked: nothing changes a signed certificate, and OpenSSL locks what it caches in one.

    /// Valid as long as this object.
    let x509: OpaquePointer?

    init(owning x509: OpaquePointer?) { unsafe self.x509 = x509 }

    /// - Parameter x509: An `X509` that the caller keeps, and may free at any time after the call.
    package convenience init(sharing x509: OpaquePointer) {
        unsafe X509_up_ref(x509)
        unsafe self.init(owning: x509)
    }

    deinit { unsafe X509_free(x509) }

    /// The certificates in `pem`, in their order. Keys and other blocks are skipped.
    public static func all(in pem: String) throws(CertificateFault) -> [Certificate] {
        unsafe try OpenSSLText.read(pem) { source throws(CertificateFault) in
            var certificates: [Certificate] = []
            while let x509 = unsafe PEM_read_bio_X509(source, nil, OpenSSLText.noPassword, nil) {
                certificates.append(unsafe Certificate(owning: x509))
            }
            // This is how OpenSSL reports the end of the text.
            try check(ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE)
            return certificates
        }
    }

    public var pem: String { unsafe OpenSSLText.make { unsafe PEM_write_bio_X509($0, x509) } }

    public var subject: DistinguishedName { unsafe DistinguishedName(copying: X509_get_subject_name(x509)) }
    public var issuer: DistinguishedName { unsafe DistinguishedName(copying: X509_get_issuer_name(x509)) }

    /// In hexadecimal digits, as `openssl x509` prints it.
    public var serialNumber: String {
        unsafe OpenSSLText.make { unsafe i2a_ASN1_INTEGER($0, X509_get0_serialNumber(x509)) }
    }

    public var startsAt: Timestamp { unsafe Self.time(X509_get0_notBefore(x509)) }
    public var endsAt: Timestamp { unsafe Self.time(X509_get0_notAfter(x509)) }

    /// Whether its holder may sign certificates.
    public var isAuthority: Bool { unsafe X509_get_extension_flags(x509) & UInt32(EXFLAG_CA) != 0 }

    /// Whether its extended key usage names TLS servers.
    public var isForServers: Bool {
        unsafe X509_get_extension_flags(x509) & UInt32(EXFLAG_XKUSAGE) != 0
            && X509_get_extended_key_usage(x509) & UInt32(XKU_SSL_SERVER) != 0
    }

    public var alternativeNames: [AlternativeName] {
        guard let names = unsafe OpaquePointer(X509_get_ext_d2i(x509, NID_subject_alt_name, nil, nil)) else {
            return []
        }
        defer { unsafe GENERAL_NAMES_free(names) }
        return unsafe (0..<OPENSSL_sk_num(names)).compactMap { index in
            // Proof: this extension is a stack of GENERAL_NAMEs.
            unsafe AlternativeName(OPENSSL_sk_value(names, index).load(as: GENERAL_NAME.self))
        }
    }

    static func time(_ text: UnsafePointer<ASN1_TIME>?) -> Timestamp {
        var parts = unsafe tm()
        guard unsafe ASN1_TIME_to_tm(text, &parts) == 1 else { return Timestamp(0) }
        return unsafe Timestamp(Int64(timegm(&parts)) * 1_000)
    }
}
