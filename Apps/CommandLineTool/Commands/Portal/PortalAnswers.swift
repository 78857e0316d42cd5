// SPDX-License-Identifier: Apache-2.0

// What the portal's API answers with, as far as this tool uses it.

struct PortalAccount: Decodable, Sendable {
    struct Membership: Decodable, Sendable { let tenant, role: String }

    var email: String
    var isPlatformAdmin: Bool
    var tenants: [Membership]
}

struct PortalTenant: Decodable, Sendable {
    var name: String
    var contact = ""
    var costCentre = ""
    var createdBy = ""
}

/// A member's role in a tenant. Each role includes the rights of those before it.
enum TenantRole: String, CaseIterable, Comparable, Sendable {
    case viewer, developer, admin

    static func < (left: Self, right: Self) -> Bool { left.rank < right.rank }
    private var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
}

struct PortalMember: Decodable, Sendable {
    var email, role: String
}

struct PortalApplication: Decodable, Sendable {
    /// `tenant.name`.
    var name: String
    var tenant, environment, state, createdBy: String
    var keyedAt: String?
}

/// An application's identity and client settings, which the portal returns only once.
struct PortalKey: Decodable, Sendable {
    var name, principal: String
    var clientConfig: ClientSettings
}

struct PortalTopic: Decodable, Sendable {
    struct Live: Decodable, Sendable {
        var partitions: Int
        /// The settings that differ from the cluster's defaults.
        var settings: [String: String]
    }

    var name: String
    /// The owning tenant; empty if there is none.
    var tenant: String
    var description, classification: String
    var maskedFields: [String]?
    var environment, state: String
    /// nil in lists, and while the cluster does not answer.
    var live: Live?
}

struct PortalRequest: Decodable, Sendable {
    var id, environment, state, topic: String
    /// nil in a request for a topic.
    var application, operation, expires: String?
    var violations: [String]?
    var tenant, purpose, createdBy, createdAt: String
    var awaitsMe: Bool
    var decidedBy, decidedAt, reason: String?
}

struct PortalRequestState: Decodable, Sendable {
    var request, state: String
}

struct PortalEnvironment: Decodable, Sendable { var name: String }
