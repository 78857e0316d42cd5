// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy

/// Gives a cluster what a derived topic needs. Every step is idempotent, so any portal can finish another one's work.
struct DerivedPreparation {
    let provisioner: Provisioner
    let protection: DerivedProtectionService
    let lakeService: LakeService
    let cluster: ClusterEnvironment

    private var store: TenancyStore { provisioner.store }

    /// - Throws: `ClusterTrouble.delayed`. The row then records the reason, and a job retries.
    func finish(_ id: String) async throws {
        guard let derived = try await store.read({ try $0.find(DerivedTopic.self, id) }), derived.phase == .preparing
        else { return }
        do {
            try await createTopics(of: derived)
            try await protection.protect(derived, in: cluster)
            let schemaID = try await registerSchema(of: derived)
            try await InheritedKeySchemas(cluster: cluster).give(to: derived)
            try await admit(derived)
            if derived.definition.aggregate != nil, let lake = lakeService.access {
                try await store.changeIfNeeded { try $0.derived.offerTable(for: derived, inRegion: lake.region) }
            }
            try await store.change { try $0.derived.confirm(derived, schemaID: schemaID) }
        } catch {
            try Task.checkCancellation()
            let reason = Self.reason(for: error)
            try await store.change { try $0.derived.postpone(derived, because: reason) }
            throw ClusterTrouble.delayed(environment: cluster.name, because: reason)
        }
    }

    private func createTopics(of derived: DerivedTopic) async throws {
        // The team's other applications are shut out before the topic exists.
        if let name = derived.stateTopic,
            let reservation = try await store.read({ try $0.workers.storage(name, in: cluster.name) })
        {
            try await provisioner.settle(reservation)
        }
        for name in derived.writtenTopics {
            let topic = try await store.read { try $0.find(OwnedTopic.self, OwnedTopic.id(cluster.name, name)) }
            guard let topic else { throw TenancyRefusal.notFound("topic", name: name) }
            try await provisioner.settle(topic)
        }
    }

    /// - Returns: Nil for plain JSON.
    private func registerSchema(of derived: DerivedTopic) async throws -> Int32? {
        guard derived.definition.hasSchema else { return nil }
        return try await cluster.schemas.askRegistry(within: .projectSchemas) {
            try await cluster.schemas.registry.register(
                derived.definition.registered, in: RecordPart.value.subject(of: derived.topic))
        }.rawValue
    }

    /// Gives its application the rules for its present sources, and its key.
    private func admit(_ derived: DerivedTopic) async throws {
        guard let (application, password) = try await login(of: derived) else { return }
        try await provisioner.settle(application)
        let scope = AccessScope(environment: cluster.name, user: derived.user)
        if let delay = try await provisioner.settleAccess(scope, in: cluster).delay {
            throw ClusterTrouble.delayed(environment: cluster.name, because: delay)
        }
        try await cluster.applications.give(application.replacementKey, password: password, to: application)
        // A deletion may have removed the keys before this one was set.
        try await store.catchUp()
        if try await login(of: derived) == nil { try await cluster.applications.removeKeys(of: application) }
    }

    private func login(of derived: DerivedTopic) async throws -> (ClientApplication, password: String)? {
        try await store.read { rows in
            guard let password = try rows.derived.password(of: derived) else { return nil }
            return try rows.find(ClientApplication.self, derived.id).map { ($0, password) }
        }
    }

    private static func reason(for error: any Error) -> String {
        switch error {
        case ClusterTrouble.delayed(_, let reason), TenancyRefusal.conflict(_, let reason): reason
        case TenancyRefusal.notFound(let what, let name): "\(what) '\(name)' was deleted"
        default: "\(error)"
        }
    }
}
