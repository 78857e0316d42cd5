// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Metadata
public import Primitives
internal import Settings

/// Sets or removes one of a user's two credentials for a mechanism, and leaves the other one as it is.
public struct RotateScramCredential: ControllerCommand {
    public static var name: String { "RotateScramCredential" }

    public var user: String
    public var mechanism: SaslMechanism
    /// Selects the credential; nil selects the one without a label.
    public var label: String?
    /// nil removes the credential.
    public var credential: ScramCredential?
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(
        user: String, _ mechanism: SaslMechanism, label: String?, _ credential: ScramCredential?,
        validateOnly: Bool = false
    ) {
        self.user = user
        self.mechanism = mechanism
        self.label = label
        self.credential = credential
        self.validateOnly = validateOnly
    }

    public typealias Outcome = Result<Done, AccessRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        let outcome = Result { () throws(AccessRefusal) in
            draft.setCredentials(try credentials(after: state.image), of: user, mechanism)
            return Done()
        }
        return Decision(outcome, records: validateOnly ? [] : draft.records)
    }

    /// The credentials that the user is left with.
    private func credentials(after image: MetadataImage) throws(AccessRefusal) -> [ScramCredential] {
        var added = credential
        added?.label = label
        try AlterScramCredentials.Change(user: user, mechanism, added).check(on: image)
        let present = image.security.credentials(of: user, mechanism)
        let kept = present.filter { $0.label != label }
        guard let added else {
            guard kept.count < present.count else { throw .unknownLabel(label ?? "", user: user) }
            return kept
        }
        guard let other = kept.first else { return [added] }
        guard kept.count < ScramCredential.countMax else { throw .tooManyCredentials(user: user) }
        guard added.salt == other.salt, added.iterations == other.iterations else { throw .otherSalt(user: user) }
        return [other, added]
    }
}
