// SPDX-License-Identifier: Apache-2.0

internal import COpenSSL
internal import Certificates
internal import NIOCore
internal import Primitives

/// One end of a TLS connection. It works on memory buffers, never blocks and has no socket.
@safe final class TLSSession {
    enum Step {
        case done
        /// More must come from the socket first.
        case wantsInput
        /// The peer has said that it sends no more.
        case ended
    }

    /// The largest TLS record payload, and the room allowed for each record's overhead or a control message.
    static let recordByteCount = 16 << 10
    private static let overheadByteCount = 256

    /// The files that were current when the session began.
    let files: TLSFiles
    private let session: OpaquePointer
    /// What OpenSSL reads and writes; it points at memory during a call only.
    private let memory: UnsafeMutablePointer<myelin_tls_memory>
    /// Bytes from the socket that OpenSSL has not consumed yet.
    var input = ByteBuffer()
    /// Encrypted bytes to send to the socket.
    var output = ByteBuffer()

    init(_ files: TLSFiles, role: TLSRole, settings: TLSSettings) {
        let memory = UnsafeMutablePointer<myelin_tls_memory>.allocate(capacity: 1)
        unsafe memory.initialize(to: myelin_tls_memory())
        guard let session = unsafe SSL_new(files.context), unsafe myelin_tls_attach(session, memory) == 1 else {
            preconditionFailure("OpenSSL made no session: \(OpenSSLErrors.take())")
        }
        self.files = files
        unsafe (self.session, self.memory) = unsafe (session, memory)
        switch role {
        case .server:
            let mode =
                switch settings.clientCertificates {
                case .none: SSL_VERIFY_NONE
                case .requested: SSL_VERIFY_PEER
                case .required: SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT
                }
            unsafe SSL_set_verify(session, mode, nil)
            unsafe SSL_set_accept_state(session)
        case .client(let serverName):
            unsafe SSL_set_verify(session, SSL_VERIFY_PEER, nil)
            expect(serverName)
            if !settings.checksServerName { acceptAnyName() }
            unsafe SSL_set_connect_state(session)
        }
    }

    deinit {
        unsafe SSL_free(session)
        unsafe memory.deallocate()
    }

    /// Has the server's certificate checked for the host name, or for the address where the name is one.
    private func expect(_ serverName: String) {
        if unsafe X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session), serverName) == 1 { return }
        ERR_clear_error()
        unsafe SSL_set_hostflags(session, UInt32(X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS))
        let isSet =
            unsafe SSL_set1_host(session, serverName) == 1
            && myelin_tls_set_server_name(session, serverName) == 1
        precondition(isSet, "no host name: \(serverName)")
    }

    /// Undoes the check of `expect`. The server still learns the name, by which it may choose its certificate.
    private func acceptAnyName() {
        unsafe SSL_set1_host(session, nil)
        unsafe X509_VERIFY_PARAM_set1_ip(SSL_get0_param(session), nil, 0)
    }

    // MARK: Bytes

    /// Goes on with the handshake.
    func shakeHands() throws(TLSFault) -> Step {
        try call(outputByteCount: Self.recordByteCount) { unsafe SSL_do_handshake(session) }
    }

    /// Whether `read` has anything to work on.
    var hasInput: Bool { unsafe input.readableBytes > 0 || SSL_pending(session) > 0 }

    /// An upper bound on the bytes that can be read now.
    var readableByteCount: Int {
        unsafe input.readableBytes + (myelin_tls_holds_record(session) == 1 ? Self.recordByteCount : 0)
    }

    /// Decrypts as many bytes as fit into `target`. Any step may come with new bytes.
    ///
    /// - Returns: `.done` if `target` is full.
    func read(into target: UnsafeMutableRawBufferPointer) throws(TLSFault) -> (step: Step, byteCount: Int) {
        let start = unsafe target.baseAddress?.assumingMemoryBound(to: UInt8.self)
        var count = 0
        let step = try call(outputByteCount: Self.overheadByteCount) {
            unsafe myelin_tls_read(session, start, target.count, &count)
        }
        return (step, count)
    }

    /// Encrypts `bytes`; at most some MiB, so that the room for them is bounded.
    func write(_ bytes: UnsafeRawBufferPointer) throws(TLSFault) {
        guard bytes.count > 0 else { return }
        let recordCount = bytes.count / Self.recordByteCount + 2
        let roomByteCount = bytes.count + recordCount * Self.overheadByteCount
        let step = try call(outputByteCount: roomByteCount) {
            var count = 0
            return unsafe SSL_write_ex(session, bytes.baseAddress, bytes.count, &count)
        }
        // OpenSSL encrypts nothing while it waits for the rest of a handshake message, which a peer can start any time.
        guard step == .done else { throw .peer("the peer left a handshake message unfinished") }
    }

    /// Frees OpenSSL's two record buffers of 16 KiB unless they are in use, so that an idle connection stays small.
    func freeBuffers() { unsafe myelin_tls_free_buffers(session) }

    /// Tells the peer that nothing more comes.
    func end() {
        ERR_clear_error()
        _ = lend(outputByteCount: Self.overheadByteCount) { unsafe SSL_shutdown(session) }
        ERR_clear_error()
    }

    private func call(outputByteCount: Int, _ body: () -> Int32) throws(TLSFault) -> Step {
        while true {
            // An error that other code left on this thread would make `SSL_get_error` report a failure.
            ERR_clear_error()
            let result = lend(outputByteCount: outputByteCount, body)
            switch unsafe SSL_get_error(session, result) {
            case SSL_ERROR_NONE: return .done
            case SSL_ERROR_WANT_READ: return .wantsInput
            case SSL_ERROR_ZERO_RETURN: return .ended
            // The output buffer is full. Repeating the call with more room continues where it stopped.
            case SSL_ERROR_WANT_WRITE: continue
            default: throw .peer(reason)
            }
        }
    }

    /// Lends OpenSSL the input, and room for output, while `body` calls it.
    private func lend(outputByteCount: Int, _ body: () -> Int32) -> Int32 {
        var result: Int32 = 0
        unsafe input.readWithUnsafeReadableBytes { source in
            unsafe output.writeWithUnsafeMutableBytes(minimumWritableBytes: outputByteCount) { target in
                unsafe memory.pointee = myelin_tls_memory(
                    input: source.baseAddress?.assumingMemoryBound(to: UInt8.self), input_count: source.count,
                    output: target.baseAddress?.assumingMemoryBound(to: UInt8.self), output_count: target.count)
                result = body()
                return unsafe target.count - memory.pointee.output_count
            }
            return unsafe source.count - memory.pointee.input_count
        }
        return result
    }

    /// Why the last call failed.
    private var reason: String {
        let verdict = unsafe Int32(truncatingIfNeeded: SSL_get_verify_result(session))
        guard verdict == X509_V_OK else {
            ERR_clear_error()
            return unsafe String(cString: X509_verify_cert_error_string(Int(verdict)))
        }
        return OpenSSLErrors.take()
    }

    // MARK: The peer

    /// Known after the handshake; nil when the peer showed none.
    var peerCertificate: PeerCertificate? {
        guard let certificate = unsafe SSL_get0_peer_certificate(session) else { return nil }
        return unsafe PeerCertificate(
            Certificate(sharing: certificate), authorities: files.trusted.names(in: peerChain))
    }

    /// When the first certificate of the peer's chain expires; nil when the peer showed none.
    var peerChainEnd: Timestamp? { peerChain.map(\.endsAt).min() }

    /// From the peer's certificate to the trusted one; empty when the peer showed none.
    private var peerChain: [Certificate] {
        guard let chain = unsafe SSL_get0_verified_chain(session) else { return [] }
        return unsafe (0..<OPENSSL_sk_num(chain)).map { index in
            unsafe Certificate(sharing: OpaquePointer(OPENSSL_sk_value(chain, index)))
        }
    }

    var isRevokedByCluster: Bool { unsafe ClusterRevocations.containAny(of: SSL_get0_verified_chain(session)) }

    /// Whether the peer's certificate, or one of an authority above it, is on a revocation list of `files`.
    func isRevoked(by files: TLSFiles) -> Bool {
        guard let chain = unsafe SSL_get0_verified_chain(session) else { return false }
        return unsafe (0..<OPENSSL_sk_num(chain)).contains { index in
            unsafe files.haveRevoked(OpaquePointer(OPENSSL_sk_value(chain, index)))
        }
    }
}
