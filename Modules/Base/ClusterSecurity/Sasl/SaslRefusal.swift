// SPDX-License-Identifier: Apache-2.0

/// Why a login failed; for logs, metrics and the audit, never for the client.
public enum SaslRefusal: String, Error, Sendable, CaseIterable {
    case malformed
    case unknownUser = "unknown_user"
    case wrongSecret = "wrong_secret"
    /// The client answered a different challenge than the one it was sent (CVE-2024-56128).
    case wrongNonce = "wrong_nonce"
    /// A client may re-authenticate, but not as a different user.
    case otherUser = "other_user"
    /// The broker would refuse the login by metadata that may be out of date.
    case metadataUnavailable = "metadata_unavailable"

    // These apply to Kerberos tickets, as do `unknownKey`, `notYetValid` and `expired`.
    case invalidTicket = "invalid_ticket"
    case replayedTicket = "replayed_ticket"
    case clockSkew = "clock_skew"
    /// The broker cannot read its keytab or write its replay cache.
    case kerberosUnavailable = "kerberos_unavailable"

    // The remaining cases apply to tokens.
    /// The token is malformed or names no user.
    case invalidToken = "invalid_token"
    case unknownKey = "unknown_key"
    /// The node lacks the token's key, and cannot ask the issuer for it.
    case keysUnavailable = "keys_unavailable"
    case wrongSignature = "wrong_signature"
    case wrongIssuer = "wrong_issuer"
    case wrongAudience = "wrong_audience"
    case notYetValid = "not_yet_valid"
    case expired

    // These apply to all external identities.
    /// The identity has no user name of its own, and is not bound to a user.
    case unboundIdentity = "unbound_identity"
    /// The identity is not bound, and has the name of an application of the portal.
    case reservedName = "reserved_name"
    /// The certificate's URI name is bound only for CAs that are not in its chain.
    case boundToOtherCA = "bound_to_other_ca"

    /// Why the node cannot check the login now, as the client may be told; nil if the login is wrong.
    ///
    /// Clients give up on a wrong login, so every port answers these in a way that makes them try again.
    public var obstacle: String? {
        switch self {
        case .metadataUnavailable: "the broker does not have its cluster's current metadata"
        case .kerberosUnavailable: "the broker cannot use its Kerberos files"
        case .keysUnavailable: "the keys of the token's issuer cannot be read"
        default: nil
        }
    }

    public var isTemporary: Bool { obstacle != nil }

    /// This refusal, unless newer metadata could overturn it.
    public func given(currentMetadata isCurrent: Bool) -> SaslRefusal {
        switch self {
        case .unknownUser, .wrongSecret, .otherUser, .unboundIdentity, .reservedName, .boundToOtherCA:
            isCurrent ? self : .metadataUnavailable
        default: self
        }
    }
}
