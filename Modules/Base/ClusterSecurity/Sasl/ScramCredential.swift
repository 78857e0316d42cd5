// SPDX-License-Identifier: Apache-2.0

internal import Cryptography

/// The stored form of a password: enough to verify it, but not enough to log in with (RFC 5802, section 3).
public struct ScramCredential: Hashable, Sendable, Codable {
    /// Tells one password of a user from the earlier and later ones. It derives from a secret, so it must not leave
    /// the process.
    public struct ID: Hashable, Sendable {
        fileprivate let bits: UInt64
    }

    public var salt: [UInt8]
    public var iterations: Int32
    public var storedKey: [UInt8]
    public var serverKey: [UInt8]
    /// The name by which an administrator tells the two passwords of a user apart.
    public var label: String?
    /// Lets a signed HTTP request stand for this password. It is kept here so that it is copied and ended with it.
    public var webhookSecret: WebhookSecret?

    /// The minimum iteration count, as in Kafka.
    public static let iterationsMin: Int32 = 4_096
    /// More iterations would let any client that knows a user name keep a processor busy.
    public static let iterationsMax: Int32 = 16_384
    public static let saltByteCount = 24
    /// A user can have two passwords for a mechanism, so that its clients can change over one by one. The challenge
    /// names only one salt and iteration count, so the two share them.
    public static let countMax = 2

    public init(salt: [UInt8], iterations: Int32, storedKey: [UInt8], serverKey: [UInt8]) {
        self.salt = salt
        self.iterations = iterations
        self.storedKey = storedKey
        self.serverKey = serverKey
    }

    /// Derives the credential from a password. Takes milliseconds, by design.
    ///
    /// - Parameter salt: Random bytes.
    /// - Precondition: `mechanism` is one of `SaslMechanism.scram`.
    public init(password: String, salt: [UInt8], iterations: Int32 = iterationsMin, _ mechanism: SaslMechanism) {
        self.init(
            saltedPassword: mechanism.saltedPassword(password, salt: salt, iterations: iterations), salt: salt,
            iterations: iterations, mechanism)
    }

    /// Kafka's clients derive the salted password themselves and send that (AlterUserScramCredentials).
    public init(saltedPassword: [UInt8], salt: [UInt8], iterations: Int32, _ mechanism: SaslMechanism) {
        let clientKey = mechanism.authenticationCode("Client Key", key: saltedPassword)
        self.init(
            salt: salt, iterations: iterations, storedKey: mechanism.hash(clientKey),
            serverKey: mechanism.authenticationCode("Server Key", key: saltedPassword))
    }

    /// The secret for decoy credentials in a cluster whose first user has this credential. The controllers' random
    /// generator is unsuitable, because it also produces publicly visible ids.
    public var decoySecret: [UInt8] { HashFunction.sha256.hash(storedKey + serverKey) }

    public var id: ID { ID(bits: storedKey.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }) }
}

extension SaslMechanism {
    /// The output size of the mechanism's hash function.
    public var keyByteCount: Int { hashFunction.byteCount }

    private var hashFunction: HashFunction { self == .scramSHA512 ? .sha512 : .sha256 }

    func hash(_ bytes: [UInt8]) -> [UInt8] { hashFunction.hash(bytes) }

    func authenticationCode(_ text: String, key: [UInt8]) -> [UInt8] {
        hashFunction.authenticationCode(of: Array(text.utf8), key: key)
    }

    func saltedPassword(_ password: String, salt: [UInt8], iterations: Int32) -> [UInt8] {
        precondition(Self.scram.contains(self), "\(rawValue) has no salted password")
        return hashFunction.derivedKey(from: password, salt: salt, iterations: iterations)
    }
}
