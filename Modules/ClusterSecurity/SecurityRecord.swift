// SPDX-License-Identifier: Apache-2.0

/// One durable change to access rules, roles or credentials. Part of the cluster's metadata.
public enum SecurityRecord: Hashable, Sendable {
    case entryAdded(AccessControlEntry)
    case entryRemoved(AccessControlEntry)
    /// A nil credential removes it, so that the user can no longer log in with this mechanism.
    case scramCredentialChanged(user: String, SaslMechanism, ScramCredential?)
    /// Sets the secret for the decoy credentials that make unknown users look like known ones.
    case decoySecretSet([UInt8])
    case roleGranted(String, to: Principal)
    case roleRevoked(String, from: Principal)
}
