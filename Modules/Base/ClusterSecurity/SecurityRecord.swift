// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// One durable change to access rules, roles, credentials, safeguards or revocations. Part of the cluster's metadata.
public enum SecurityRecord: Hashable, Sendable {
    case entryAdded(AccessControlEntry)
    case entryRemoved(AccessControlEntry)
    /// Adds the rule if it is missing, and binds it to a topic. The rule is removed when that topic is.
    case entryBound(AccessControlEntry, to: TopicID)
    /// All rules stay, and none is bound any more.
    case entriesUnbound
    /// Sets the end of a rule that exists. After nil, the rule lasts until it is removed.
    case entryExpirySet(AccessControlEntry, AccessExpiry?)
    /// Sets the masks that a full read is confirmed for. After nil, no mask ends the rule.
    case entryMasksConfirmed(AccessControlEntry, ConfirmedMasks?)
    /// All rules stay, and neither a time nor a mask ends any of them.
    case entryExpiriesCleared
    /// Replaces all credentials that the user has for the mechanism. After nil, the user cannot log in with it.
    case scramCredentialChanged(user: String, SaslMechanism, ScramCredential?)
    /// Gives the user a second credential for the mechanism, with the salt and iteration count of the first.
    case scramCredentialAdded(user: String, SaslMechanism, ScramCredential)
    /// Sets the secret for the decoy credentials that make unknown users look like known ones.
    case decoySecretSet([UInt8])
    case roleGranted(String, to: Principal)
    case roleRevoked(String, from: Principal)
    case floorSet(SecurityFloor, of: ClientIdentity.NodeRole)
    case certificateRevoked(RevokedCertificate)
    /// Lets an external identity log in as the user. It replaces an earlier binding of the identity.
    case identityBound(ExternalIdentity, user: String)
    case identityUnbound(ExternalIdentity)
    /// Says whose groups the rules and roles mean that have this `Principal.groupPrefix`.
    case groupProviderSet(GroupProvider?, prefix: String)
}

extension SecurityRecord {
    /// The principal whose rules or roles the record changes.
    package var principal: Principal? {
        switch self {
        case .entryAdded(let entry), .entryRemoved(let entry), .entryBound(let entry, _),
            .entryExpirySet(let entry, _), .entryMasksConfirmed(let entry, _):
            entry.principal
        case .roleGranted(_, let member), .roleRevoked(_, let member): member
        case .entriesUnbound, .entryExpiriesCleared, .scramCredentialChanged, .scramCredentialAdded, .decoySecretSet,
            .floorSet, .certificateRevoked, .identityBound, .identityUnbound, .groupProviderSet:
            nil
        }
    }

    /// The records that leave a user with exactly these credentials for a mechanism; none if there are no credentials.
    package static func setting(
        _ credentials: [ScramCredential], of user: String, _ mechanism: SaslMechanism
    ) -> [SecurityRecord] {
        credentials.prefix(1).map { .scramCredentialChanged(user: user, mechanism, $0) }
            + credentials.dropFirst().map { .scramCredentialAdded(user: user, mechanism, $0) }
    }
}
