// SPDX-License-Identifier: Apache-2.0

internal import COpenSSL
internal import Certificates
internal import Primitives

/// What `TLSSettings` names, read and checked. Myelin's own connections use `context`, and libcurl gets the same
/// contents as text, so no setting is interpreted twice.
@safe package final class TLSFiles: @unchecked Sendable {
    // Proof of @unchecked: nothing changes after init, and OpenSSL counts the sessions of a context atomically.

    /// The `SSL_CTX`, valid as long as this object.
    package let context: OpaquePointer
    package let suites: TLSCipherSuites
    /// PEM text, from a file or inline. Without `authorities`, those of the system are trusted.
    package private(set) var chain, key, authorities: String?
    /// This end's certificate.
    private(set) var certificate: PeerCertificate?
    private(set) var trusted = TrustedAuthorities()
    /// What was loaded, with this end's certificate first.
    private(set) var material: [TLSMaterial] = []

    init(reading settings: TLSSettings) throws(TLSFault) {
        suites = try TLSCipherSuites(settings)
        guard let context = unsafe myelin_tls_context_new(suites.versionMin, suites.versionMax) else {
            preconditionFailure("OpenSSL made no context: \(OpenSSLErrors.take())")
        }
        unsafe self.context = unsafe context
        let isUsable =
            unsafe SSL_CTX_set_ciphersuites(context, suites.current) == 1
            && SSL_CTX_set_cipher_list(context, suites.older) == 1
        precondition(isUsable, "OpenSSL lacks \(suites.current), \(suites.older): \(OpenSSLErrors.take())")
        if let chain = try PEM(settings.certificatePath, or: settings.inline.certificate, "certificate") {
            try prove(by: chain, key: try PEM(settings.keyPath, or: settings.inline.key, "key") ?? chain, settings)
        }
        try trust(settings)
        unsafe ClusterRevocations.enforce(in: context)
        if let path = settings.revocationPath { try revoke(path) }
        trusted = unsafe TrustedAuthorities(in: context)
        material = unsafe TLSMaterial.all(in: context, chain: self.chain, trusted: trusted, settings)
    }

    deinit { unsafe SSL_CTX_free(context) }

    private func prove(by chain: PEM, key: PEM, _ settings: TLSSettings) throws(TLSFault) {
        let (path, keyPath) = (chain.name, key.name)
        (self.chain, self.key) = (chain.text, key.text)
        guard unsafe OpenSSLText.read(chain.text, { unsafe myelin_tls_use_chain(context, $0) }) == 1 else {
            throw .noCertificate(path: path)
        }
        switch unsafe OpenSSLText.read(key.text, { unsafe myelin_tls_use_key(context, $0, settings.keyPassword ?? "") })
        {
        case 0: throw .noKey(path: keyPath)
        case -1: throw .keyOfAnother(keyPath: keyPath, certificatePath: path)
        default: break
        }
        guard let own = unsafe SSL_CTX_get0_certificate(context) else { throw .noCertificate(path: path) }
        certificate = unsafe PeerCertificate(Certificate(sharing: own))
        let (start, end) = unsafe (X509_get0_notBefore(own), X509_get0_notAfter(own))
        guard unsafe X509_cmp_current_time(start) < 0, unsafe X509_cmp_current_time(end) > 0 else {
            throw .notValidNow(
                path: path, from: unsafe OpenSSLText.make { unsafe ASN1_TIME_print($0, start) },
                to: unsafe OpenSSLText.make { unsafe ASN1_TIME_print($0, end) })
        }
    }

    private func trust(_ settings: TLSSettings) throws(TLSFault) {
        defer { ERR_clear_error() }
        guard let authorities = try PEM(settings.trustPath, or: settings.inline.trust, "list of authorities") else {
            // The system's public authorities must not be trusted to identify clients.
            guard settings.clientCertificates == .none else { throw .noAuthority }
            unsafe SSL_CTX_set_default_verify_paths(context)
            return
        }
        guard unsafe OpenSSLText.read(authorities.text, { unsafe myelin_tls_trust(context, $0) }) == 1 else {
            throw .noCertificate(path: authorities.name)
        }
        self.authorities = authorities.text
        let isTrusted = unsafe myelin_tls_trust_intermediates(SSL_CTX_get_cert_store(context)) == 1
        precondition(isTrusted, "OpenSSL has no memory")
    }

    private func revoke(_ path: String) throws(TLSFault) {
        let store = unsafe SSL_CTX_get_cert_store(context)
        guard unsafe OpenSSLText.read(try PEMFile.read(path), { unsafe myelin_tls_add_revocations(store, $0) }) == 1
        else {
            throw .noRevocationList(path: path)
        }
        // Without its own chain, or with the system's authorities, this end does not know all who may sign a list.
        if certificate != nil, authorities != nil, let issuer = issuerOfForeignList {
            throw .foreignRevocationList(path: path, issuer: issuer)
        }
        unsafe myelin_tls_check_revocation(store)
    }

    /// Whether a peer that connects to `host`, a DNS name or a numeric address, finds it in this end's certificate.
    func names(_ host: String) -> Bool {
        defer { ERR_clear_error() }
        guard let own = unsafe SSL_CTX_get0_certificate(context) else { return false }
        guard NumericAddress.canonical(host) == nil else { return unsafe X509_check_ip_asc(own, host, 0) == 1 }
        return unsafe X509_check_host(own, host, 0, UInt32(X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS), nil) == 1
    }

    /// Whether a revocation list contains `certificate`, an `X509`. Thousands of connections call this when
    /// the lists change, so it must be fast.
    func haveRevoked(_ certificate: OpaquePointer) -> Bool {
        let objects = unsafe X509_STORE_get0_objects(SSL_CTX_get_cert_store(context))
        return unsafe (0..<OPENSSL_sk_num(objects)).contains { index in
            let object = unsafe OpaquePointer(OPENSSL_sk_value(objects, index))
            guard let list = unsafe X509_OBJECT_get0_X509_CRL(object) else { return false }
            var entry: OpaquePointer?
            return unsafe X509_NAME_cmp(X509_CRL_get_issuer(list), X509_get_issuer_name(certificate)) == 0
                && X509_CRL_get0_by_cert(list, &entry, certificate) == 1
        }
    }
}

/// PEM text, and the name that errors give it.
private struct PEM {
    let name: String
    let text: String

    /// The inline text if there is one, else the file's; nil if there is neither.
    init?(_ path: String?, or inline: String?, _ noun: String) throws(TLSFault) {
        if let inline {
            (name, text) = ("the inline \(noun)", inline)
        } else if let path {
            (name, text) = (path, try PEMFile.read(path))
        } else {
            return nil
        }
    }
}

/// The suites with forward secrecy and authenticated encryption, the fastest first, by OpenSSL's names.
package struct TLSCipherSuites {
    private static let allOfCurrent = [
        "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256",
    ]
    private static let allOfOlder = [
        "ECDHE-ECDSA-AES128-GCM-SHA256", "ECDHE-RSA-AES128-GCM-SHA256", "ECDHE-ECDSA-AES256-GCM-SHA384",
        "ECDHE-RSA-AES256-GCM-SHA384", "ECDHE-ECDSA-CHACHA20-POLY1305", "ECDHE-RSA-CHACHA20-POLY1305",
    ]

    /// OpenSSL's name of a suite that is given by that name or by IANA's, as Java does. Nil unless Myelin offers it.
    package static func name(of suite: String) -> String? {
        let translated = suite.trimmingPrefix("TLS_").replacing("_WITH_", with: "_").replacing("AES_", with: "AES")
            .replacing("POLY1305_SHA256", with: "POLY1305").replacing("_", with: "-")
        return (allOfCurrent + allOfOlder).first { $0 == suite || $0 == translated }
    }

    /// The suites for TLS 1.3 (`current`) and TLS 1.2 (`older`), joined by colons.
    package let current: String
    package let older: String
    package let versionMin: Int32
    package let versionMax: Int32

    package init(_ settings: TLSSettings) throws(TLSFault) {
        let asked = settings.cipherSuites.compactMap(Self.name)
        for name in settings.cipherSuites where Self.name(of: name) == nil {
            // A list from Java usually allows older suites too, which are left out.
            guard name.contains("_WITH_"), !asked.isEmpty else { throw .unsoundCipherSuite(name) }
        }
        let current = Self.allOfCurrent.filter { asked.isEmpty || asked.contains($0) }
        let older = Self.allOfOlder.filter { asked.isEmpty || asked.contains($0) }
        let speaksCurrent = settings.versions.contains("TLSv1.3") && !current.isEmpty
        let speaksOlder = settings.versions.contains("TLSv1.2") && !older.isEmpty
        guard speaksCurrent || speaksOlder else { throw .noCipherSuite(versions: settings.versions) }
        self.current = current.joined(separator: ":")
        // OpenSSL takes no empty list, even where version 1.2 is not spoken.
        self.older = (older.isEmpty ? Self.allOfOlder : older).joined(separator: ":")
        versionMin = speaksOlder ? TLS1_2_VERSION : TLS1_3_VERSION
        versionMax = speaksCurrent ? TLS1_3_VERSION : TLS1_2_VERSION
    }
}
