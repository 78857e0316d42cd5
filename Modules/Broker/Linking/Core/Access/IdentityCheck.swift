// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import ClusterSecurity
internal import Metadata

/// Names the source's external identities that could not log in here, or would log in as another user.
package struct IdentityCheck {
    private let source: Admin.AcceptedLogins
    private let own: Admin.AcceptedLogins

    package init(source: Admin.AcceptedLogins, own: Admin.AcceptedLogins) {
        self.source = source
        self.own = own
    }

    /// - Parameters:
    ///   - bindings: The source's identities, with the names of their users.
    ///   - areCopied: Whether the link copies the bindings, and so reports the missing ones itself.
    package func report(_ bindings: [ExternalIdentity: String], areCopied: Bool, in round: inout LinkRound) {
        reportReservedNames(in: &round)
        let byIssuer = Dictionary(grouping: bindings.keys) { ExternalIdentity($0.kind, issuer: $0.issuer, subject: "") }
        for (issuer, identities) in byIssuer.sorted(by: { $0.key < $1.key }) {
            let users = Set(identities.compactMap { bindings[$0] }).sorted()
            let others = users.count > 1 ? " and \(users.count - 1) more" : ""
            reportIssuer(of: issuer, usedBy: "user '\(users[0])'\(others)", in: &round)
        }
        guard !areCopied else { return }
        for (identity, user) in bindings.sorted(by: { $0.key < $1.key })
        where round.image.security.identities.user(of: identity) != .user(user) {
            round.lacks(
                "identity:\(user)", "\(identity) logs in as '\(user)' at the source, and not here",
                remedy: "Let the link copy users, or run 'myelin user identity add \(user)'.")
        }
    }

    private func reportIssuer(of identity: ExternalIdentity, usedBy users: String, in round: inout LinkRound) {
        guard !accepts(identity, by: own) else { return }
        let (resource, proofs, remedy) =
            switch identity.kind {
            case .token:
                ("issuer:\(identity.issuer)", "tokens of \(identity.issuer)", "the source's OAuth settings")
            case .certificate:
                (
                    "issuer:\(identity.issuer)", "certificates of \(identity.issuer)",
                    "an SSL listener that trusts this CA"
                )
            case .kerberos: ("mechanism:GSSAPI", "Kerberos tickets", "the mechanism GSSAPI and a keytab")
            }
        let problem = "\(users) cannot log in here with \(proofs)"
        guard accepts(identity, by: source) else {
            return round.notes(resource, problem + ", and the source's Kafka listeners do not take them either")
        }
        round.lacks(resource, problem, remedy: "Give the brokers here \(remedy).")
    }

    private func accepts(_ identity: ExternalIdentity, by logins: Admin.AcceptedLogins) -> Bool {
        switch identity.kind {
        case .token:
            logins.mechanisms.contains(SaslMechanism.oauthBearer.rawValue)
                && logins.issuers.contains { $0.iss == identity.issuer || $0.iss.isEmpty }
        case .certificate:
            // An intermediate CA is in no list. It is trusted wherever all of the source's CAs are.
            logins.asksForCertificates
                && (logins.certificateAuthorities.contains(identity.issuer)
                    || source.certificateAuthorities.allSatisfy(logins.certificateAuthorities.contains))
        case .kerberos: logins.mechanisms.contains(SaslMechanism.gssapi.rawValue)
        }
    }

    private func reportReservedNames(in round: inout LinkRound) {
        guard !source.reservesApplicationNames, source.takesExternalIdentities, own.takesExternalIdentities else {
            return
        }
        round.notes(
            "identity:unbound", "an unbound identity with the name of an application logs in only at the source",
            remedy: "Bind such identities to their applications, and upgrade the source.")
    }
}

extension Admin.AcceptedLogins {
    fileprivate var takesExternalIdentities: Bool {
        asksForCertificates || !issuers.isEmpty || mechanisms.contains(SaslMechanism.gssapi.rawValue)
    }
}
