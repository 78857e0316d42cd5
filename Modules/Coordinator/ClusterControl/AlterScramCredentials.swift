// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Metadata
public import Primitives
internal import Settings

/// Sets and removes users' SCRAM credentials (KIP-554).
public struct AlterScramCredentials: ControllerCommand {
    public static var name: String { "AlterScramCredentials" }
    /// The maximum number of users with credentials.
    public static let userCountMax = 100_000

    public struct Change: Hashable, Sendable, Codable {
        public var user: String
        public var mechanism: SaslMechanism
        /// Replaces all credentials that the user has for the mechanism; nil removes them.
        public var credential: ScramCredential?

        public init(user: String, _ mechanism: SaslMechanism, _ credential: ScramCredential?) {
            self.user = user
            self.mechanism = mechanism
            self.credential = credential
        }
    }

    public var changes: [Change]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(_ changes: [Change], validateOnly: Bool = false) {
        self.changes = changes
        self.validateOnly = validateOnly
    }

    /// The results, in request order.
    public typealias Outcome = [Result<Done, AccessRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        let counts = Dictionary(changes.map { ([$0.user, $0.mechanism.rawValue], 1) }, uniquingKeysWith: +)
        let outcome = changes.map { change in
            Result { () throws(AccessRefusal) in
                guard counts[[change.user, change.mechanism.rawValue]] == 1 else { throw .duplicateUser(change.user) }
                try change.check(on: draft.image)
                draft.setCredentials(change.credential.map { [$0] } ?? [], of: change.user, change.mechanism)
                return Done()
            }
        }
        return Decision(outcome, records: validateOnly ? [] : draft.records)
    }
}

extension Draft {
    /// Leaves a user with exactly these credentials for a mechanism.
    mutating func setCredentials(_ credentials: [ScramCredential], of user: String, _ mechanism: SaslMechanism) {
        guard let first = credentials.first else {
            return add(.security(.scramCredentialChanged(user: user, mechanism, nil)))
        }
        if image.security.userCount == 0 { add(.security(.decoySecretSet(first.decoySecret))) }
        for record in SecurityRecord.setting(credentials, of: user, mechanism) { add(.security(record)) }
    }
}

extension AlterScramCredentials.Change {
    /// Kafka takes a salt of any length, and the tests of its clients use very short ones.
    static let saltByteCounts = 1...256
    private static let labelByteCountMax = 64

    func check(on image: MetadataImage) throws(AccessRefusal) {
        guard SaslMechanism.scram.contains(mechanism) else { throw .notScram(mechanism) }
        let known = image.security.credential(of: user, mechanism)
        guard let credential else {
            guard known != nil else { throw .unknownCredential(user: user) }
            return
        }
        try Principal.user(user).checkName()
        let iterations = ScramCredential.iterationsMin...ScramCredential.iterationsMax
        guard iterations.contains(credential.iterations) else { throw .invalidIterations(credential.iterations) }
        guard Self.saltByteCounts.contains(credential.salt.count),
            credential.storedKey.count == mechanism.keyByteCount, credential.serverKey.count == mechanism.keyByteCount
        else { throw .malformedCredential }
        if let secret = credential.webhookSecret {
            guard WebhookSecret.keyByteCounts.contains(secret.key.count) else { throw .malformedCredential }
        }
        guard credential.label?.utf8.count ?? 0 <= Self.labelByteCountMax else {
            throw .invalidLabel(byteCountMax: Self.labelByteCountMax)
        }
        guard known != nil || image.security.userCount < AlterScramCredentials.userCountMax else {
            throw .tooManyUsers(countMax: AlterScramCredentials.userCountMax)
        }
    }
}

extension Principal {
    /// Refuses the wildcard and anonymous principals, and names with characters that could forge a log line.
    func checkName() throws(AccessRefusal) {
        let isPlain = name.unicodeScalars.allSatisfy {
            !$0.properties.isDefaultIgnorableCodePoint && $0.value >= 0x20 && $0.value != 0x7f
        }
        guard !name.isEmpty, name.utf8.count <= AccessControlEntry.nameByteCountMax, isPlain, self != .everybody,
            self != .anonymous, !isUnknownGroups
        else { throw .invalidName(name) }
    }
}
