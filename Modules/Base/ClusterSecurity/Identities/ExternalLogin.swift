// SPDX-License-Identifier: Apache-2.0

/// What a client proved when it logged in with an external identity.
///
/// It is an immutable class because every request copies its `ClientIdentity`, which thus grows by only one pointer.
public final class ExternalLogin: Hashable, Sendable {
    public let identity: ExternalIdentity
    /// The user that the identity was bound to at the login, or nil if it was not bound.
    public let binding: Principal?
    /// The groups that the token names.
    public let groups: [Principal]
    /// The identities whose bindings apply to this login, in order of precedence. A certificate can have several.
    let candidates: [ExternalIdentity]

    /// - Parameter candidates: Nil stands for `identity` alone.
    public init(
        _ identity: ExternalIdentity, binding: Principal? = nil, groups: [Principal] = [],
        candidates: [ExternalIdentity]? = nil
    ) {
        self.identity = identity
        self.binding = binding
        self.groups = groups
        self.candidates = candidates ?? [identity]
    }

    public static func == (left: ExternalLogin, right: ExternalLogin) -> Bool {
        left === right
            || left.identity == right.identity && left.binding == right.binding && left.groups == right.groups
                && left.candidates == right.candidates
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(identity) }
}
