// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import ClusterSecurity
internal import Settings
package import Tenancy
internal import WireProtocol

/// The keys and client settings of applications in one cluster.
///
/// Whenever a key ends, the brokers close the connections that logged in with it.
package struct ClusterApplications: ClusterPart {
    let cluster: ClusterEnvironment

    func give(_ key: NewKey, password: String, to application: ClientApplication) async throws {
        let secret = try application.sender?.webhookSecret(password)
        if application.sender != nil {
            try await admin.alterRole(SecurityImage.sendersRole, adding: [application.user])
        }
        guard !key.replacesOthers else {
            try await removePassword(of: application, for: .scramSHA256)
            return try await admin.setPassword(password, of: application.user, for: .scramSHA512, webhookSecret: secret)
        }
        do throws(RPCError) {
            try await admin.addPassword(
                password, labeled: key.label, of: application.user, for: .scramSHA512, webhookSecret: secret)
        } catch {
            guard !error.isRetryable, error.code != .deadlineExceeded else { throw error }
            // The cluster's upgrade is not finalized, or an operator has given the user a second key.
            throw TenancyRefusal.conflict(.upstreamRefused, "cluster '\(cluster.name)' refuses a second key: \(error)")
        }
    }

    /// Replaces the keys of an application as which the portal itself logs in. No row knows of this key.
    package func giveOwnKey(_ password: String, to application: ClientApplication) async throws {
        try await give(application.replacementKey, password: password, to: application)
    }

    func remove(_ key: IssuedKey, of application: ClientApplication) async throws {
        try await cluster.ignoring(.notFound) { () async throws(RPCError) in
            try await admin.removePassword(labeled: key.label, of: application.user, for: .scramSHA512)
        }
    }

    /// Removes every password of the application's user, also those that an operator has set.
    package func removeKeys(of application: ClientApplication) async throws {
        for mechanism in SaslMechanism.scram { try await removePassword(of: application, for: mechanism) }
    }

    private func removePassword(of application: ClientApplication, for mechanism: SaslMechanism) async throws {
        try await cluster.ignoring(.notFound) { () async throws(RPCError) in
            try await admin.removePassword(of: application.user, for: mechanism)
        }
    }
}
