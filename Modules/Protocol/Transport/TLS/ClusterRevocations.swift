// SPDX-License-Identifier: Apache-2.0

internal import COpenSSL
internal import Certificates
public import ClusterSecurity
internal import Synchronization

/// The certificates that this process's cluster has revoked.
///
/// The list belongs to the process and not to a `TLSContext`, so that no listener or client can be made without it.
public enum ClusterRevocations {
    private static let revoked = Mutex<Set<CertificateID>>([])

    /// Handshakes with these certificates fail from now on, and their open connections end within two seconds.
    public static func add(_ certificates: some Sequence<CertificateID>) {
        let added = Set(certificates)
        revoked.withLock { $0.formUnion(added) }
    }

    /// It only grows, so another count means another list.
    static var count: Int { revoked.withLock { $0.count } }

    /// Whether any certificate of `chain`, a stack of `X509`, is revoked.
    static func containAny(of chain: OpaquePointer?) -> Bool {
        let revoked = revoked.withLock { $0 }
        guard !revoked.isEmpty, let chain = unsafe chain else { return false }
        return unsafe (0..<OPENSSL_sk_num(chain)).contains { index in
            revoked.contains(unsafe CertificateID(Certificate(sharing: OpaquePointer(OPENSSL_sk_value(chain, index)))))
        }
    }

    /// Makes the handshakes of an `SSL_CTX` fail with the alert that a revocation list would cause.
    static func enforce(in context: OpaquePointer) {
        unsafe SSL_CTX_set_cert_verify_callback(
            context,
            { check, _ in
                guard unsafe X509_verify_cert(check) == 1 else { return 0 }
                guard unsafe ClusterRevocations.containAny(of: X509_STORE_CTX_get0_chain(check)) else { return 1 }
                unsafe X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REVOKED)
                return 0
            }, nil)
    }
}

extension CertificateID {
    init(_ certificate: Certificate) {
        self.init(issuer: certificate.issuer.description, serialNumber: certificate.serialNumber)
    }
}
