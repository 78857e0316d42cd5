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
    /// The credential that the client has proved; nil until then, and for a token.
    public private(set) var credential: ScramCredential.ID?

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
        case (.waitingForProof(let proof), _): return finishScram(text, proof)
        case (.begun, .plain): return checkPassword(text, directory)
        case (.begun, .oauthBearer): return readToken(text)
        // `KerberosAcceptor` handles GSSAPI, because it needs the system's library.
        case (.over, _), (.begun, .gssapi): return refuse(nil, .malformed)
        }
    }

    private func refuse(_ user: String?, _ reason: SaslRefusal) -> Step { .refused(user: user, reason) }

    private mutating func beginScram(_ text: String, _ directory: SecurityImage) -> Step {
        guard let first = ScramProof.First(text) else { return refuse(nil, .malformed) }
        let proof = ScramProof(
            mechanism: mechanism, first: first, nonce: first.nonce + nonce,
            candidates: ScramCandidates(of: first.user, mechanism, in: directory))
        state = .waitingForProof(proof)
        return .challenge(Array(proof.challenge.utf8))
    }

    private mutating func finishScram(_ text: String, _ proof: ScramProof) -> Step {
        do throws(SaslRefusal) {
            let (proved, message) = try proof.check(text)
            credential = proved.id
            return .authenticated(.user(proof.first.user), message: message)
        } catch {
            return refuse(proof.first.user, error)
        }
    }

    /// Checks a PLAIN message: authorization identity, user and password, separated by zero bytes.
    private mutating func checkPassword(_ text: String, _ directory: SecurityImage) -> Step {
        let parts = text.split(separator: "\0", omittingEmptySubsequences: false).map { String($0) }
        guard parts.count == 3, !parts[1].isEmpty, !parts[2].isEmpty, parts[0].isEmpty || parts[0] == parts[1] else {
            return refuse(parts.count == 3 ? parts[1] : nil, .malformed)
        }
        let user = parts[1]
        let mechanism =
            directory.credentials(of: user).first?.mechanism
            ?? SaslMechanism.scram.first(where: directory.shapes.hasSome) ?? .scramSHA256
        let candidates = ScramCandidates(of: user, mechanism, in: directory)
        let given = ScramCredential(
            password: parts[2], salt: candidates.salt, iterations: candidates.iterations, mechanism)
        do throws(SaslRefusal) {
            credential = try candidates.match { _ in given.storedKey }.id
            return .authenticated(.user(user), message: [])
        } catch {
            return refuse(user, error)
        }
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
