// SPDX-License-Identifier: Apache-2.0

/// The server's side of one SASL exchange, used by both Kafka's SaslAuthenticate and our RPC.
///
/// The reason for a refusal goes only to the log and the audit. The client always gets the same error.
public struct SaslServer: Sendable {
    /// What the caller must do next.
    public enum Step: Hashable, Sendable {
        /// Send this and wait for the client's answer.
        case challenge([UInt8])
        /// The client is authenticated; send this final message.
        case authenticated(Principal, message: [UInt8])
        /// Verify this token; the result decides whether the client is authenticated.
        case token(String)
        /// - Parameter user: The name that was given, if any.
        case refused(user: String?, SaslRefusal)
    }

    private enum State: Sendable {
        case begun
        case waitingForProof(ScramProof)
        case over
    }

    public let mechanism: SaslMechanism
    private let nonce: String
    private var state = State.begun

    /// - Parameter nonce: Printable text that cannot be guessed and is never used again.
    public init(_ mechanism: SaslMechanism, nonce: String) {
        self.mechanism = mechanism
        self.nonce = nonce
    }

    /// Handles the client's next message.
    ///
    /// - Complexity: Milliseconds for `.plain`, which derives a key from the password; microseconds for the others.
    public mutating func receive(_ message: [UInt8], knowing directory: SecurityImage) -> Step {
        guard let text = String(validating: message, as: UTF8.self) else { return refuse(nil, .malformed) }
        let last = state
        state = .over
        switch (last, mechanism) {
        case (.begun, .scramSHA256), (.begun, .scramSHA512): return beginScram(text, directory)
        case (.waitingForProof(let proof), _): return proof.check(text)
        case (.begun, .plain): return checkPassword(text, directory)
        case (.begun, .oauthBearer): return readToken(text)
        case (.over, _): return refuse(nil, .malformed)
        }
    }

    private func refuse(_ user: String?, _ reason: SaslRefusal) -> Step { .refused(user: user, reason) }

    private mutating func beginScram(_ text: String, _ directory: SecurityImage) -> Step {
        guard let first = ScramProof.First(text) else { return refuse(nil, .malformed) }
        // Compute the decoy for known users too, so that timing does not reveal whether the user exists.
        let decoy = directory.decoy(for: first.user, mechanism)
        let known = directory.credential(of: first.user, mechanism)
        let proof = ScramProof(
            mechanism: mechanism, first: first, nonce: first.nonce + nonce, credential: known ?? decoy,
            isKnown: known != nil)
        state = .waitingForProof(proof)
        return .challenge(Array(proof.challenge.utf8))
    }

    /// Checks a PLAIN message: authorization identity, user and password, separated by zero bytes.
    private func checkPassword(_ text: String, _ directory: SecurityImage) -> Step {
        let parts = text.split(separator: "\0", omittingEmptySubsequences: false).map { String($0) }
        guard parts.count == 3, !parts[1].isEmpty, !parts[2].isEmpty, parts[0].isEmpty || parts[0] == parts[1] else {
            return refuse(parts.count == 3 ? parts[1] : nil, .malformed)
        }
        let user = parts[1]
        let known = directory.credentials(of: user).first
        // Check an unknown user against a decoy, so that it takes as long as a wrong password.
        let mechanism = known?.mechanism ?? SaslMechanism.scram.first(where: directory.shapes.hasSome) ?? .scramSHA256
        let credential = known?.credential ?? directory.decoy(for: user, mechanism)
        let isRight = credential.verifies(password: parts[2], mechanism)
        guard known != nil else { return refuse(user, .unknownUser) }
        return isRight ? .authenticated(.user(user), message: []) : refuse(user, .wrongSecret)
    }

    /// Parses an OAUTHBEARER message: `n,,` and then parts that each end with byte 1, one of them `auth=Bearer TOKEN`.
    private func readToken(_ text: String) -> Step {
        let parts = text.split(separator: "\u{1}", omittingEmptySubsequences: false)
        let prefix = "auth=bearer "
        guard text.hasPrefix("n,"), let bearer = parts.first(where: { $0.prefix(prefix.count).lowercased() == prefix })
        else { return refuse(nil, .malformed) }
        return .token(String(bearer.dropFirst(prefix.count)))
    }
}

/// Why a login failed; for logs, metrics and the audit, never for the client.
public enum SaslRefusal: String, Error, Sendable, CaseIterable {
    case malformed
    case unknownUser = "unknown_user"
    case wrongSecret = "wrong_secret"
    /// The client answered a different challenge than the one it was sent (CVE-2024-56128).
    case wrongNonce = "wrong_nonce"
    /// A client may re-authenticate, but not as a different user.
    case otherUser = "other_user"

    // The remaining cases apply to tokens.
    /// The token is malformed or names no user.
    case invalidToken = "invalid_token"
    case unknownKey = "unknown_key"
    case wrongSignature = "wrong_signature"
    case wrongIssuer = "wrong_issuer"
    case wrongAudience = "wrong_audience"
    case notYetValid = "not_yet_valid"
    case expired
}
