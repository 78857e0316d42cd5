// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import Text

/// A SCRAM exchange between the server's challenge and the client's proof (RFC 5802, section 5).
struct ScramProof: Sendable {
    /// The client's first message.
    struct First: Sendable {
        let user: String
        let nonce: String
        /// The message without its leading flags. It is part of the signed text.
        let bare: String
        let flags: String

        private static let nonceByteCountMax = 256

        /// - Returns: nil if the message is malformed, requires channel binding (which is not supported), or asks to
        ///   act as a different user.
        init?(_ text: String) {
            let parts = text.utf8.split(separator: UInt8(ascii: ","), maxSplits: 2, omittingEmptySubsequences: false)
                .map { Substring($0) }
            guard parts.count == 3, ["n", "y"].contains(parts[0]), let message = ScramMessage(parts[2]) else {
                return nil
            }
            guard let user = message[0, "n"].flatMap(ScramMessage.userName), !user.isEmpty,
                let nonce = message[1, "r"], !nonce.isEmpty, nonce.utf8.count <= Self.nonceByteCountMax,
                parts[1].isEmpty || parts[1] == "a=" + ScramMessage.escaped(user)
            else { return nil }
            self.user = user
            self.nonce = nonce
            bare = String(parts[2])
            flags = "\(parts[0]),\(parts[1]),"
        }
    }

    let mechanism: SaslMechanism
    let first: First
    /// The client's nonce followed by the server's.
    let nonce: String
    let credential: ScramCredential
    let isKnown: Bool

    var challenge: String { "r=\(nonce),s=\(Base64.encode(credential.salt)),i=\(credential.iterations)" }

    func check(_ text: String) -> SaslServer.Step {
        func refuse(_ reason: SaslRefusal) -> SaslServer.Step { .refused(user: first.user, reason) }
        // The proof is the last attribute and signs everything before it.
        guard let comma = text.utf8.lastIndex(of: UInt8(ascii: ",")), let message = ScramMessage(text[..<comma]),
            let binding = message[0, "c"], let nonce = message[1, "r"],
            let proof = ScramMessage(text[text.utf8.index(after: comma)...])?[0, "p"].flatMap(Base64.decodeCanonical),
            proof.count == mechanism.keyByteCount, binding == Base64.encode(Array(first.flags.utf8))
        else { return refuse(.malformed) }
        // librdkafka before 2.6.1 prepends its own nonce a second time.
        guard [self.nonce, first.nonce + self.nonce].contains(nonce) else { return refuse(.wrongNonce) }
        let signed = "\(first.bare),\(challenge),\(text[..<comma])"
        let signature = mechanism.authenticationCode(signed, key: credential.storedKey)
        let clientKey = zip(proof, signature).map { $0 ^ $1 }
        let isRight = constantTimeEqual(mechanism.hash(clientKey), credential.storedKey)
        guard isKnown else { return refuse(.unknownUser) }
        guard isRight else { return refuse(.wrongSecret) }
        let answer = Base64.encode(mechanism.authenticationCode(signed, key: credential.serverKey))
        return .authenticated(.user(first.user), message: Array("v=\(answer)".utf8))
    }
}
