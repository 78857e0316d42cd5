// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
import Tenancy

/// The portal's current state of the things that the files declare.
package struct KnownState: Sendable {
    struct Tenant: Sendable {
        var facts: TenantView
        var members: [MemberView]
        /// The tenant's applications, by name, and its topics in the selected cluster.
        var applications: [String: ApplicationView]
        var topics: [String]
        /// Those of the selected cluster that are not retired.
        var products: [ProductView] = []
        /// Of its applications in all clusters.
        var applicationNames: [String] = []
        var features: [(stage: DeclaredStage, known: any KnownFeature)] = []
        /// Each brings its application, its output and its other topics.
        var derivedTopics: [DerivedTopicView] = []
        /// The open and granted requests in the selected cluster that it has made.
        var requests: [RequestView] = []

        var impliedApplications: [String] {
            features.flatMap(\.known.impliedApplications) + derivedTopics.map(\.application)
        }

        var declarableTopics: [String] {
            let implied = Set(
                features.flatMap(\.known.impliedTopics) + derivedTopics.flatMap { $0.writtenTopics.dropFirst() })
            return topics.filter { !implied.contains($0) }
        }

        /// Those of the features' things.
        func subjects(at stage: DeclaredStage) -> [String] {
            features.filter { $0.stage == stage }.flatMap(\.known.subjects)
        }
    }

    package var account: Me
    /// The cluster in question.
    package var environment: String
    /// The tenants that the account belongs to, by name.
    var tenants: [String: Tenant] = [:]
    /// What the portal says about creating each of the other declared tenants.
    var newTenants: [String: TenantCheck] = [:]
    /// The topics that the files name, and all those of a tenant whose partitions are limited.
    package var topics: [String: TopicDetails] = [:]
    /// The declared schemas whose subjects have a version.
    var schemas: [DeclaredState.Schema.Subject: Schema] = [:]
    /// The products that the files name, in any cluster.
    var products: [String: ProductView] = [:]
    /// These tenants' requests in this cluster that are open, or granted and still in force, by subject.
    var requests: [String: RequestView] = [:]
    /// How the access rules in the cluster differ from those that the portal wants, by application.
    var rules: [String: ApplicationRulesView] = [:]
    /// These two are known only if the files declare identities. The delegations are by tenant.
    var loginOptions = ClusterLogins(passwords: true)
    var delegations: [String: [DelegationView]] = [:]

    func partitionQuota(of tenant: String) -> Int64? {
        (tenants[tenant]?.facts.quota ?? newTenants[tenant]?.quota)?.partitions
    }
}

extension RequestView {
    /// The subject of the change that asks for it.
    var subject: String {
        if let identity { return identity.external.subject(of: identity.application) }
        if weakening != nil { return "protection of \(topic)" }
        guard let application, let operation else { return "topic \(topic)" }
        return "access of \(application) to \(product.map { "product \($0)" } ?? topic): \(operation)"
    }
}

extension PortalSession {
    /// The most calls that may be in flight at once.
    private static let callCountMax = 16

    /// The cluster of this name; nil means the portal's first.
    func environment(_ name: String?) async throws -> String {
        let names = try await list(AccountEndpoints.environments).map(\.name)
        guard let found = name == nil ? names.first : names.first(where: { $0 == name }) else {
            throw Failure.usage(
                "the portal knows no cluster '\(name ?? "")'", advice: ["There are \(names.joined(separator: ", "))."])
        }
        return found
    }

    func known(of declared: DeclaredState, in environment: String?) async throws -> KnownState {
        let environment = try await self.environment(environment)
        var known = KnownState(account: try await call(PortalCall(AccountEndpoints.me)), environment: environment)
        let names =
            declared.tenants.map(\.name) + declared.applications.map(\.name.tenant) + declared.topics.map(\.owner)
            + declared.access.map(\.application.tenant)
        let offering = declared.products.map(\.tenant)
        let ofFeatures = declared.features.flatMap(\.items).map(\.tenant)
        let deriving = declared.derivedTopics.map(\.name.tenant)
        let features: [any DeclaredFeature.Type] = declared.features.map { type(of: $0) }
        known.tenants = try await found(names + offering + ofFeatures + deriving) {
            try await tenant($0, in: environment, features: features)
        }
        known.newTenants = try await found(declared.tenants.map(\.name).filter { known.tenants[$0] == nil }) {
            try await call(PortalCall(TenantEndpoints.checkTenant, body: NewTenant(name: $0)))
        }
        let limited = Set(declared.topics.map(\.owner)).filter { known.partitionQuota(of: $0) != nil }
        let topics =
            declared.topics.map(\.name) + declared.access.filter { $0.product == nil }.map(\.topic)
            + limited.flatMap { known.tenants[$0]?.topics ?? [] }
        // The topics come first: when the portal finds one gone, it ends the grants for it.
        known.topics = try await found(topics + declared.applications.compactMap(\.sender?.topic)) {
            try await topic($0, in: environment)
        }
        let schemas = declared.schemas.filter { known.topics[$0.subject.topic] != nil }
        known.schemas = try await self.known(of: schemas, in: environment)
        known.products = try await found(declared.products.map(\.name) + declared.access.compactMap(\.product)) {
            try await find(PortalCall(ProductEndpoints.product, $0))
        }
        for name in known.tenants.keys {
            known.tenants[name]?.requests = try await self.requests(of: name, in: environment)
        }
        let requests = known.tenants.sorted { $0.key < $1.key }.flatMap(\.value.requests)
        // A topic that was approved and deleted may have been asked for again.
        known.requests = Dictionary(requests.map { ($0.subject, $0) }) { $0.state == .open ? $0 : $1 }
        known.rules = try await rules(of: known.tenants.filter { !$1.applications.isEmpty }.keys, in: environment)
        try await addLogins(for: declared, to: &known)
        return known
    }

    private func rules(
        of tenants: some Sequence<String>, in environment: String
    ) async throws -> [String: ApplicationRulesView] {
        let views = try await found(tenants) { tenant -> AccessRulesView? in
            try await find(
                PortalCall(TenantEndpoints.accessRules, tenant, query: ["environment": environment]))
        }
        return Dictionary(views.values.flatMap(\.applications).map { ($0.application, $0) }) { first, _ in first }
    }

    func tenant(_ name: String, in environment: String, features: [any DeclaredFeature.Type]) async throws -> KnownState
        .Tenant?
    {
        guard let facts = try await find(PortalCall(TenantEndpoints.tenant, name)) else { return nil }
        let applications = try await list(ApplicationEndpoints.applications, name)
        let topics = try await list(TopicEndpoints.topics, query: ["tenant": name])
        let products = try await list(ProductEndpoints.products, query: ["tenant": name])
        let query: KeyValuePairs<String, String?> = ["environment": environment]
        var ofFeatures: [(stage: DeclaredStage, known: any KnownFeature)] = []
        for feature in features {
            ofFeatures.append((feature.stage, try await feature.known(of: name, in: environment, at: self)))
        }
        return KnownState.Tenant(
            facts: facts, members: try await list(TenantEndpoints.members, name),
            applications: Dictionary(applications.filter { $0.environment == environment }.map { ($0.name, $0) }) {
                $1
            },
            topics: topics.filter { $0.environment == environment }.map(\.name),
            products: products.filter { $0.environment == environment && $0.state != .retired },
            applicationNames: applications.map(\.name), features: ofFeatures,
            derivedTopics: try await list(DerivedEndpoints.list, name, query: query))
    }

    func requests(of tenant: String, in environment: String) async throws -> [RequestView] {
        try await list(RequestEndpoints.requests, query: ["tenant": tenant])
            .filter { $0.environment == environment && [.open, .approved].contains($0.state) }
    }

    func topic(_ name: String, in environment: String) async throws -> TopicDetails? {
        try await find(PortalCall(TopicEndpoints.topic, name, query: ["environment": environment]))
    }

    /// What `find` finds for each key, some at a time.
    func found<Key: Hashable & Sendable, Found: Sendable>(
        _ keys: some Sequence<Key>, _ find: @escaping @Sendable (Key) async throws -> Found?
    ) async throws -> [Key: Found] {
        try await withThrowingTaskGroup(of: (Key, Found?).self) { group in
            var found: [Key: Found] = [:]
            for (place, key) in Set(keys).enumerated() {
                if place >= Self.callCountMax, let (key, value) = try await group.next() { found[key] = value }
                group.addTask { (key, try await find(key)) }
            }
            for try await (key, value) in group { found[key] = value }
            return found
        }
    }
}
