// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import EncryptionModel
internal import PortalService
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Settings
internal import Tenancy

/// The KEKs whose names have a team's prefix.
struct TeamKeyService: SubjectService {
    let context: ServiceContext

    func keys(of tenant: String, in environment: String?, for account: Account) async throws -> [TeamKey] {
        let schemas = try await schemas(in: environment, for: account, as: .viewer, of: tenant)
        return try await schemas.askRegistry(within: .question) {
            let names = try await schemas.registry.kekNames().filter { KEKName($0).team == tenant }
            return try await names.mapConcurrently { name -> TeamKey? in
                guard let kek = try await schemas.registry.kek(named: name) else { return nil }
                return TeamKey(kek, subjects: try await schemas.registry.dekSubjects(of: name))
            }
            .compactMap(\.self)
        }
    }

    /// Registering the same key again changes nothing.
    func register(_ new: NewTeamKey, of tenant: String, in environment: String?, by account: Account) async throws
        -> TeamKey
    {
        let schemas = try await schemas(in: environment, for: account, as: .developer, of: tenant)
        var kek = try new.kek(of: tenant)
        let (registry, name) = (schemas.registry, KEKName(kek.name))
        if let known = try await schemas.askRegistry(within: .call, { try await registry.kek(name) }) {
            guard known.isSameKey(as: kek) else { throw Self.taken(known.name) }
            return TeamKey(known, subjects: try await registry.dekSubjects(of: known.name))
        }
        // The previous release knows a key's team only by a dot.
        if try await !self.environment(environment).admin.clusterInfo().supports(.keyChanges) { kek.name = name.dotted }
        do {
            return TeamKey(
                try await schemas.askRegistry(within: .call) { [kek] in try await registry.create(kek) }, subjects: [])
        } catch let refusal as RegistryRefusal where refusal.status == 409 {
            throw Self.taken(kek.name)
        } catch let refusal as RegistryRefusal where refusal.status == 422 {
            throw TenancyRefusal.conflict(.upstreamRefused, refusal.message)
        }
    }

    private static func taken(_ name: String) -> TenancyRefusal {
        .conflict(
            .wrongState,
            "the name '\(name)' is taken, and a key's ID never changes. Register the right ID under another name, and "
                + "choose that key for the topics")
    }

    private func schemas(in name: String?, for account: Account, as role: TenantRole, of tenant: String) async throws
        -> ClusterSchemas
    {
        let cluster = try environment(name)
        let team = try await store.read { try $0.tenant(tenant, for: account, as: role) }
        guard team.holdsName(in: cluster.name) else {
            throw TenancyRefusal.conflict(
                .wrongState, "tenant '\(tenant)' does not own its prefix in '\(cluster.name)'")
        }
        return cluster.schemas
    }
}

extension TeamKey {
    fileprivate init(_ kek: KeyEncryptionKey, subjects: [SubjectName]) {
        self.init(name: kek.name, kmsType: kek.kmsType, kmsKeyId: kek.kmsKeyID, subjects: subjects.map(\.rawValue))
    }
}

extension RegistryClient {
    /// Under the first spelling by which producers find it.
    func kek(_ name: KEKName) async throws -> KeyEncryptionKey? {
        for spelling in name.spellings {
            if let kek = try await kek(named: spelling) { return kek }
        }
        return nil
    }
}
