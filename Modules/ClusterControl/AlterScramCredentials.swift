// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Metadata
public import Primitives

/// Sets and removes users' SCRAM credentials (KIP-554).
public struct AlterScramCredentials: ControllerCommand {
    public static var name: String { "AlterScramCredentials" }
    /// The maximum number of users with credentials.
    public static let userCountMax = 100_000

    public struct Change: Hashable, Sendable, Codable {
        public var user: String
        public var mechanism: SaslMechanism
        /// nil removes the credential.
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
                if let first = change.credential, draft.image.security.userCount == 0 {
                    draft.add(.security(.decoySecretSet(first.decoySecret)))
                }
                draft.add(.security(.scramCredentialChanged(user: change.user, change.mechanism, change.credential)))
                return Done()
            }
        }
        return Decision(outcome, records: validateOnly ? [] : draft.records)
    }
}

extension AlterScramCredentials.Change {
    private static let saltByteCounts = 8...256

    fileprivate func check(on image: MetadataImage) throws(AccessRefusal) {
        guard image.allowsSecurity else { throw .levelTooLow(of: image) }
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
            self != .anonymous
        else { throw .invalidName(name) }
    }
}
