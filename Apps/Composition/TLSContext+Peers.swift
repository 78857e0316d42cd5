// SPDX-License-Identifier: Apache-2.0

import COpenSSL
import Transport

/// What a peer will say of this end's certificate. OpenSSL judges, with the flags of a real handshake.
extension TLSContext {
    /// Why a peer with the same authorities and revocation lists would refuse the certificate; nil if it would not.
    func refusal(asServer: Bool) -> String? {
        let check = X509_STORE_CTX_new()
        defer {
            X509_STORE_CTX_free(check)
            ERR_clear_error()
        }
        return withExtendedLifetime(files) { files in
            let context = files.context
            var chain: OpaquePointer?
            let isPrepared =
                SSL_CTX_ctrl(context, SSL_CTRL_GET_CHAIN_CERTS, 0, &chain) == 1
                && X509_STORE_CTX_init(
                    check, SSL_CTX_get_cert_store(context), SSL_CTX_get0_certificate(context), chain) == 1
                && X509_STORE_CTX_set_default(check, asServer ? "ssl_server" : "ssl_client") == 1
            precondition(isPrepared, "OpenSSL has no memory")
            X509_VERIFY_PARAM_set1(X509_STORE_CTX_get0_param(check), SSL_CTX_get0_param(context))
            guard X509_verify_cert(check) != 1 else { return nil }
            return String(cString: X509_verify_cert_error_string(Int(X509_STORE_CTX_get_error(check))))
        }
    }
}
