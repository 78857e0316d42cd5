// SPDX-License-Identifier: Apache-2.0

internal import COpenSSL

/// AES-256-GCM of the system's OpenSSL: it encrypts a message, and detects any change to it or to its context.
public struct AuthenticatedCipher: Sendable {
    public static let keyByteCount = 32
    public static let nonceByteCount = 12
    private static let tagByteCount = 16

    private let key: [UInt8]

    public init(key: [UInt8]) {
        precondition(key.count == Self.keyByteCount, "a key of \(key.count) bytes")
        self.key = key
    }

    /// Returns the nonce, the encrypted message and the tag.
    ///
    /// - Parameters:
    ///   - context: Not encrypted and not returned, but `decrypt` needs the same.
    ///   - nonce: Random. Two messages with the same key and nonce reveal each other.
    public func encrypt(_ message: [UInt8], context: [UInt8], nonce: [UInt8]) -> [UInt8] {
        precondition(nonce.count == Self.nonceByteCount, "a nonce of \(nonce.count) bytes")
        var tag = [UInt8](repeating: 0, count: Self.tagByteCount)
        guard let encrypted = run(encrypting: true, message, context, nonce, &tag) else {
            preconditionFailure("OpenSSL does not encrypt \(message.count) bytes with AES-256-GCM")
        }
        return nonce + encrypted + tag
    }

    /// Returns nil if the key or the context is another, or the bytes have changed.
    public func decrypt(_ bytes: [UInt8], context: [UInt8]) -> [UInt8]? {
        guard bytes.count >= Self.nonceByteCount + Self.tagByteCount else { return nil }
        var tag = Array(bytes.suffix(Self.tagByteCount))
        let encrypted = Array(bytes[Self.nonceByteCount..<bytes.count - Self.tagByteCount])
        return run(encrypting: false, encrypted, context, Array(bytes.prefix(Self.nonceByteCount)), &tag)
    }

    private func run(
        encrypting: Bool, _ input: [UInt8], _ context: [UInt8], _ nonce: [UInt8], _ tag: inout [UInt8]
    ) -> [UInt8]? {
        let state = unsafe EVP_CIPHER_CTX_new()
        defer {
            unsafe EVP_CIPHER_CTX_free(state)
            ERR_clear_error()
        }
        var output = [UInt8](repeating: 0, count: input.count)
        // GCM is a stream cipher, so its last step writes nothing.
        var (count, rest): (Int32, UInt8) = (0, 0)
        let tagCount = Int32(Self.tagByteCount)
        guard unsafe EVP_CipherInit_ex(state, EVP_aes_256_gcm(), nil, key, nonce, encrypting ? 1 : 0) == 1,
            unsafe EVP_CipherUpdate(state, nil, &count, context, Int32(context.count)) == 1,
            unsafe EVP_CipherUpdate(state, &output, &count, input, Int32(input.count)) == 1,
            unsafe encrypting || EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_AEAD_SET_TAG, tagCount, &tag) == 1,
            unsafe EVP_CipherFinal_ex(state, &rest, &count) == 1,
            unsafe !encrypting || EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_AEAD_GET_TAG, tagCount, &tag) == 1
        else { return nil }
        return output
    }
}
