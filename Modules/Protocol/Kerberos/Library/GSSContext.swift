// SPDX-License-Identifier: Apache-2.0

internal import CKerberos
internal import ClusterSecurity

/// Owns the library's state of one login, on either side.
@safe final class GSSContext: MessageProtection, @unchecked Sendable {
    // Proof of @unchecked: a context belongs to one exchange, whose steps follow each other.

    private var handle: gss_ctx_id_t?

    deinit {
        var minor: OM_uint32 = 0
        if unsafe handle != nil { unsafe gss_delete_sec_context(&minor, &handle, nil) }
    }

    /// Verifies a client's ticket, which needs no KDC.
    ///
    /// - Returns: The client's principal, the principal that the ticket is for, the token for a client that asked for
    ///   mutual authentication, and how long the library would still accept the ticket.
    func accept(
        _ token: [UInt8], with credentials: GSSCredentials
    ) throws(KerberosFault) -> (client: String, server: String, reply: [UInt8], lifetimeSeconds: UInt32) {
        guard !token.isEmpty else { throw KerberosFault(.malformed, "the first message has no ticket") }
        // The tag of RFC 2743, 3.1. Without it, the library reports only an unspecified failure.
        guard token[0] == 0x60 else { throw KerberosFault(.invalidTicket, "the first message is not a GSSAPI token") }
        let (client, server) = (GSSName(), GSSName())
        let (reply, isComplete) = unsafe try GSSBuffer.transform(token) { minor, input, output in
            unsafe gss_accept_sec_context(
                &minor, &handle, credentials.handle, input, nil, &client.handle, nil, output, nil, nil, nil)
        }
        guard isComplete else { throw KerberosFault(.invalidTicket, "the token does not complete the context") }
        var lifetimeSeconds: OM_uint32 = 0
        try KerberosFault.check {
            unsafe gss_inquire_context(&$0, handle, nil, &server.handle, &lifetimeSeconds, nil, nil, nil, nil)
        }
        return (try client.text(), try server.text(), reply, lifetimeSeconds)
    }

    /// Makes the client's first token, and asks the KDC unless the cache has a ticket for `server`.
    func begin(to server: GSSName, with credentials: GSSCredentials) throws(KerberosFault) -> [UInt8] {
        unsafe try GSSBuffer.transform([]) { minor, _, output in
            unsafe myelin_gss_initiate(&minor, credentials.handle, &handle, server.handle, nil, output)
        }.bytes
    }

    /// Verifies the server's reply to `begin`.
    func finish(_ reply: [UInt8], of server: GSSName, with credentials: GSSCredentials) throws(KerberosFault) {
        let (_, isComplete) = unsafe try GSSBuffer.transform(reply) { minor, input, output in
            unsafe myelin_gss_initiate(&minor, credentials.handle, &handle, server.handle, input, output)
        }
        guard isComplete else { throw KerberosFault(.malformed, "the reply does not complete the context") }
    }

    func wrap(_ message: [UInt8]) throws(KerberosFault) -> [UInt8] {
        unsafe try GSSBuffer.transform(message) { unsafe gss_wrap(&$0, handle, 0, 0, $1, nil, $2) }.bytes
    }

    func unwrap(_ token: [UInt8]) throws(KerberosFault) -> [UInt8] {
        unsafe try GSSBuffer.transform(token) { unsafe gss_unwrap(&$0, handle, $1, $2, nil, nil) }.bytes
    }
}
