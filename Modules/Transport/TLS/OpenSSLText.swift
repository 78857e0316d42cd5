// SPDX-License-Identifier: Apache-2.0

internal import COpenSSL
internal import Primitives

#if canImport(Glibc)
    import Glibc
#endif

/// What went wrong in this thread's last calls of OpenSSL.
enum OpenSSLErrors {
    /// Returns the oldest error, which caused the others, and clears OpenSSL's error queue.
    static func take() -> String {
        let code = ERR_peek_error()
        ERR_clear_error()
        // OpenSSL reports a wrong version number when the peer sends something other than TLS.
        if ERR_GET_LIB(code) == ERR_LIB_SSL, ERR_GET_REASON(code) == SSL_R_WRONG_VERSION_NUMBER {
            return "the other end does not use TLS"
        }
        guard let reason = unsafe ERR_reason_error_string(code) else { return "error \(code)" }
        return unsafe String(cString: reason)
    }
}

enum OpenSSLText {
    /// What `print` writes.
    static func make(_ print: (OpaquePointer) -> Int32) -> String {
        guard let target = unsafe BIO_new(BIO_s_mem()) else { preconditionFailure("OpenSSL has no memory") }
        defer { unsafe BIO_free(target) }
        _ = unsafe print(target)
        var bytes: [UInt8] = []
        while true {
            let part = unsafe [UInt8](unsafeUninitializedCapacity: 256) { buffer, count in
                unsafe count = max(0, Int(BIO_read(target, buffer.baseAddress, Int32(buffer.count))))
            }
            if part.isEmpty { return String(decoding: bytes, as: UTF8.self) }
            bytes += part
        }
    }
}

extension PeerCertificate {
    /// - Parameter certificate: An `X509`, used during the call only.
    init(_ certificate: OpaquePointer) {
        name = unsafe OpenSSLText.make { unsafe myelin_tls_print_name($0, X509_get_subject_name(certificate)) }
        issuer = unsafe OpenSSLText.make { unsafe myelin_tls_print_name($0, X509_get_issuer_name(certificate)) }
        serialNumber = unsafe OpenSSLText.make { unsafe i2a_ASN1_INTEGER($0, X509_get0_serialNumber(certificate)) }
        endsAt = unsafe Self.time(X509_get0_notAfter(certificate))
        node = unsafe Self.addresses(in: certificate).lazy.compactMap { NodeName(uri: $0) }.first
    }

    private static func time(_ text: UnsafePointer<ASN1_TIME>?) -> Timestamp {
        var parts = unsafe tm()
        guard unsafe ASN1_TIME_to_tm(text, &parts) == 1 else { return Timestamp(0) }
        return unsafe Timestamp(Int64(timegm(&parts)) * 1_000)
    }

    /// The URIs among its alternative names.
    private static func addresses(in certificate: OpaquePointer) -> [String] {
        guard let found = unsafe X509_get_ext_d2i(certificate, NID_subject_alt_name, nil, nil) else { return [] }
        let names = OpaquePointer(found)
        defer { unsafe GENERAL_NAMES_free(names) }
        return unsafe (0..<OPENSSL_sk_num(names)).compactMap { index in
            // Proof: OpenSSL made the stack of GENERAL_NAMEs, and the type says which part of the union is there.
            let name = unsafe OPENSSL_sk_value(names, index).assumingMemoryBound(to: GENERAL_NAME.self)
            guard unsafe name.pointee.type == GEN_URI, let text = unsafe name.pointee.d.uniformResourceIdentifier else {
                return nil
            }
            let bytes = unsafe UnsafeBufferPointer(
                start: ASN1_STRING_get0_data(text), count: Int(ASN1_STRING_length(text)))
            return unsafe String(decoding: bytes, as: UTF8.self)
        }
    }
}
