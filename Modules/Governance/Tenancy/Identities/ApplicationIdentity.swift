// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Primitives

/// An external identity that logs in as an application.
public struct ApplicationIdentity: ProvisionedRow {
    public static let kind = "identity"

    public var environment, tenant: String
    /// The application's user name, `tenant.name`.
    public var application: String
    /// Tells the application from a later one of its name.
    var applicationCreatedAt: Timestamp
    /// Counts the application's identities from 1. It is 0 while the identity waits for an approval.
    public internal(set) var number = 0
    public let external: ExternalIdentity
    /// Finds the identity in all environments, and in any letter case.
    let claim: String
    /// Where the application's clients get their tokens. It only goes into their settings.
    public var tokenURL: String?
    /// The person or the team's token that has asked for it.
    public var boundBy: String
    public var boundAt: Timestamp
    /// The platform administrator who has allowed it; nil if a delegation has.
    public var approvedBy: String?
    /// When the portal found that the cluster no longer has the binding; nil while it has.
    public internal(set) var suspendedAt: Timestamp?
    public var state = ProvisioningState.requested
    public var trouble: ProvisioningTrouble?

    /// The id does not name the application, so an identity can have only one binding in a cluster.
    public var id: String { Self.id(environment, external) }
    /// For people: `the token 'billing' of https://login.example.org`.
    public var text: String { "the \(external)" }

    /// Why it cannot log in although it is bound in the portal, as a clause.
    public var obstacle: String? {
        guard suspendedAt != nil else { return trouble?.reason }
        return "it is suspended, because its binding was removed from the cluster or lost, until a platform "
            + "administrator adds the identity again"
    }

    public static func id(_ environment: String, _ external: ExternalIdentity) -> String {
        "\(environment)/\(external.digest)"
    }

    func belongs(to owner: ClientApplication) -> Bool {
        environment == owner.environment && application == owner.user && applicationCreatedAt == owner.createdAt
    }
}

/// An identity that has been checked against what its cluster accepts, and is to be bound.
public struct NewIdentity: Hashable, Sendable {
    public let external: ExternalIdentity
    public let tokenURL: String?
    /// For the platform's administrators, if they have to decide.
    public var purpose = ""

    public init(_ external: ExternalIdentity, tokenURL: String? = nil) {
        self.external = external
        self.tokenURL = tokenURL
    }
}

/// What has come of asking for an identity.
public struct IdentityOutcome: Codable, Sendable {
    public let application: ClientApplication
    public let identity: ApplicationIdentity
    /// The id of the open request; nil if the identity is bound.
    public let request: String?
}

extension ExternalIdentity {
    /// Fits into a row's id and a URL, whatever characters the names have.
    var digest: String { String(fingerprint(of: "\(kind.rawValue)\n\(issuer)\n\(subject)".utf8).prefix(32)) }

    /// Brokers compare exactly, but directories such as Active Directory ignore letter case. So no two teams may have
    /// names that differ only in that.
    var folded: ExternalIdentity { ExternalIdentity(kind, issuer: issuer.lowercased(), subject: subject.lowercased()) }
}

extension ApprovalRequest {
    /// Nil unless the request is for an identity.
    public var identity: ApplicationIdentity? {
        guard case .identity(let identity) = subject else { return nil }
        return identity
    }
}
