// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Metadata
public import Primitives
internal import Settings

public enum IdentityRefusal: Error, Hashable, Sendable, Codable, CustomStringConvertible {
    case invalidUser(String)
    case invalidIdentity(ExternalIdentity.Problem)
    case boundToOther(ExternalIdentity, user: String)
    case tooManyOfUser(String, countMax: Int)
    case tooMany(countMax: Int)

    public var description: String {
        switch self {
        case .invalidUser(let name): "'\(name)' is not a valid name for a user"
        case .invalidIdentity(let problem): problem.description
        case .boundToOther(let identity, let user): "\(identity) is already bound to user '\(user)'"
        case .tooManyOfUser(let user, let countMax): "user '\(user)' can have at most \(countMax) identities"
        case .tooMany(let countMax): "a cluster stores at most \(countMax) identities"
        }
    }
}

/// Binds external identities to users, and ends such bindings. A change that is already in effect succeeds.
public struct AlterIdentities: ControllerCommand {
    public static var name: String { "AlterIdentities" }
    /// Every node keeps all bindings in memory.
    public static let countMax = 100_000

    /// The changes of one user, which are made together or not at all.
    public struct Change: Hashable, Sendable, Codable {
        public var user: String
        public var added: [ExternalIdentity]
        /// An identity that is bound to another user stays.
        public var removed: [ExternalIdentity]

        public init(user: String, adding added: [ExternalIdentity] = [], removing removed: [ExternalIdentity] = []) {
            self.user = user
            self.added = added
            self.removed = removed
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
    public typealias Outcome = [Result<Done, IdentityRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        let outcome = changes.map { change in
            Result { () throws(IdentityRefusal) in
                var trial = draft
                try Self.apply(change, to: &trial)
                draft = trial
                return Done()
            }
        }
        return Decision(outcome, records: validateOnly ? [] : draft.records)
    }

    private static func apply(_ change: Change, to draft: inout Draft) throws(IdentityRefusal) {
        let user = Principal.user(change.user)
        do { try user.checkName() } catch { throw .invalidUser(change.user) }
        for identity in change.removed where draft.image.security.identities.user(of: identity) == user {
            draft.add(.security(.identityUnbound(identity)))
        }
        for typed in change.added {
            let identity: ExternalIdentity
            do { identity = try .init(checking: typed.kind, issuer: typed.issuer, subject: typed.subject) } catch {
                throw .invalidIdentity(error)
            }
            let bindings = draft.image.security.identities
            if let holder = bindings.user(of: identity) {
                guard holder == user else { throw .boundToOther(identity, user: holder.name) }
                continue
            }
            guard bindings.identities(of: user).count < IdentityBindings.countPerUserMax else {
                throw .tooManyOfUser(change.user, countMax: IdentityBindings.countPerUserMax)
            }
            guard bindings.count < countMax else { throw .tooMany(countMax: countMax) }
            draft.add(.security(.identityBound(identity, user: change.user)))
        }
    }
}
