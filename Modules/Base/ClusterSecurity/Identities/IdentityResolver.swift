// SPDX-License-Identifier: Apache-2.0

/// Decides which user a token, a certificate or a Kerberos ticket logs in as. Every port asks it.
///
/// `SecurityImage.hasEnded(loginOf:)` tells when its decision no longer holds.
public struct IdentityResolver: Sendable {
    private let authorizer: Authorizer
    private let isCurrent: Bool

    /// - Parameters:
    ///   - policy: Nil if the cluster allows everything. Bindings still apply, for quotas and bills.
    ///   - isCurrent: False if `image` may lack bindings that the cluster has.
    public init(_ policy: AccessPolicy? = nil, _ image: SecurityImage = SecurityImage(), isCurrent: Bool = true) {
        authorizer = Authorizer(policy ?? AccessPolicy(), image)
        self.isCurrent = isCurrent
    }

    /// Makes `client` the user that its identity is bound to, or else leaves it the name that it has.
    ///
    /// - Parameters:
    ///   - client: It has its unbound name, if `hasName`. After a refusal it has `proof`, for the audit log.
    ///   - hasName: Whether the identity has a user name of its own. If not, it can log in only if it is bound.
    public func resolve(_ client: inout ClientIdentity, by proof: ExternalLogin, hasName: Bool) throws(SaslRefusal) {
        client.external = nil
        // No binding may take the cluster away from its operators.
        if hasName, authorizer.isAdministrator(client) {
            client.external = ExternalLogin(proof.identity, groups: proof.groups, candidates: [])
            return
        }
        if let (identity, user) = authorizer.image.identities.first(among: proof.candidates) {
            client.principal = user
            client.external = ExternalLogin(identity, binding: user, groups: proof.groups, candidates: proof.candidates)
            return
        }
        let unbound = ExternalLogin(proof.identity, groups: proof.groups, candidates: proof.candidates)
        client.external = unbound
        let refusal = hasName ? authorizer.image.refusal(ofUnbound: unbound, as: client.principal) : .unboundIdentity
        if let refusal { throw refusal.given(currentMetadata: isCurrent) }
    }
}
