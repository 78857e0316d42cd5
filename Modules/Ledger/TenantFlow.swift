// SPDX-License-Identifier: Apache-2.0

public import Tenancy
public import Usage

/// A flow with the tenants at its two ends.
public struct TenantFlow: Hashable, Sendable {
    public var environment: String
    public var flow: Flow
    /// The tenant that owns the topic; empty if none does.
    public var owner: String
    /// The tenant whose application the user is; empty for any other user, and for storage.
    public var user: String

    public init(environment: String, flow: Flow, owner: String, user: String) {
        self.environment = environment
        self.flow = flow
        self.owner = owner
        self.user = user
    }

    /// A tenant pays for the traffic of its applications. The topic's owner pays for storage, and for the traffic of
    /// users that belong to no tenant. Empty if there is nobody to pay.
    public var payer: String { user.isEmpty ? owner : user }
    /// The application's name with its tenant's prefix; empty if the user is not an application.
    public var application: String { user.isEmpty ? "" : flow.principal }
}

extension Rows {
    /// The tenant that a name such as `payments.orders` belongs to by its prefix; empty if there is none. A deleted
    /// tenant counts while it has a `Payer` row.
    public func tenant(prefixing name: String) throws -> String {
        let prefix = String(name.prefix { $0 != "." })
        guard prefix.count < name.count else { return "" }
        return try find(Tenant.self, prefix) != nil || find(Payer.self, prefix) != nil ? prefix : ""
    }

    /// The tenant that owns a topic, which may have been deleted since; empty if none does.
    public func owner(ofTopic name: String, in environment: String) throws -> String {
        let catalogued = try find(OwnedTopic.self, OwnedTopic.id(environment, name))?.tenant ?? ""
        return try catalogued.isEmpty ? tenant(prefixing: name) : catalogued
    }

    /// Finds the tenants of each flow.
    public func attributed(_ flows: [Flow], in environment: String) throws -> [TenantFlow] {
        var (owners, users): ([String: String], [String: String]) = ([:], [:])
        return try flows.map { flow in
            let owner = try owners[flow.topic] ?? owner(ofTopic: flow.topic, in: environment)
            let user = try users[flow.principal] ?? tenant(prefixing: flow.principal)
            (owners[flow.topic], users[flow.principal]) = (owner, user)
            return TenantFlow(environment: environment, flow: flow, owner: owner, user: user)
        }
    }
}
