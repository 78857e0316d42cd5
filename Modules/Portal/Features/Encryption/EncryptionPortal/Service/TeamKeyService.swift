// SPDX-License-Identifier: Apache-2.0

internal import EncryptionModel
internal import PortalService
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy

/// The KEKs whose names have a team's prefix.
struct TeamKeyService: SubjectService {
    let context: ServiceContext

    func keys(of tenant: String, in environment: String?, for account: Account) async throws -> [TeamKey] {
        let schemas = try await schemas(in: environment, for: account, as: .viewer, of: tenant)
        return try await schemas.askRegistry(within: .question) {
            let names = try await schemas.registry.kekNames().filter { $0.hasPrefix("\(tenant).") }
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
        let (registry, kek) = (schemas.registry, try new.kek(of: tenant))
        do {
            return TeamKey(
                try await schemas.askRegistry(within: .call) { try await registry.create(kek) }, subjects: [])
        } catch let refusal as RegistryRefusal where refusal.status == 409 {
            guard let known = try await registry.kek(named: kek.name), known.kmsType == kek.kmsType,
                known.kmsKeyID == kek.kmsKeyID
            else {
                throw TenancyRefusal.conflict(
                    .wrongState,
                    "the name '\(kek.name)' is taken, and a key's ID never changes. Register the right ID under another "
                        + "name, and choose that key for the topics")
            }
            return TeamKey(known, subjects: try await registry.dekSubjects(of: kek.name))
        } catch let refusal as RegistryRefusal where refusal.status == 422 {
            throw TenancyRefusal.conflict(.upstreamRefused, refusal.message)
        }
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
