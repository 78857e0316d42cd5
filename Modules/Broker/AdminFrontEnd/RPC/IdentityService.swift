// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import Linking
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import WireProtocol

/// Binds external identities to users. `AccessService` lists them with their users.
struct IdentityService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.identityAlter, .cluster(.alter)) { request, access in try await alter(request, by: access) }
    }

    private func alter(
        _ request: Admin.IdentityAlterRequest, by access: ClientAccess
    ) async throws(RPCError) -> Admin.IdentityAlterResponse {
        let change = AlterIdentities.Change(
            user: request.user, adding: try request.added.map(Self.checked),
            removing: try request.removed.map(Self.checked))
        guard !change.added.isEmpty || !change.removed.isEmpty else {
            throw RPCError(.invalidRequest, "the request names no identity", remedy: "Name at least one.")
        }
        if !change.added.isEmpty { try await checkPrivileges(of: change, by: access) }
        let command = AlterIdentities([change], validateOnly: request.validateOnly)
        let outcome = try await node.command(command)
        for case .failure(let refusal) in outcome { throw RPCError(.refused, refusal.description) }
        return Admin.IdentityAlterResponse()
    }

    /// A binding must neither take an administrator's login away, nor give more rights than its maker has. A portal
    /// acts for teams, so it counts as having none.
    private func checkPrivileges(of change: AlterIdentities.Change, by access: ClientAccess) async throws(RPCError) {
        let settings = node.identity.settings
        let security = await node.image().security
        let administrators = Administrators(in: security, by: settings.accessPolicy)
        for identity in change.added {
            guard let own = settings.unboundUser(of: identity), administrators.include(own) else { continue }
            throw RPCError(.refused, "\(identity) administers the cluster as \(own), so it cannot be bound")
        }
        let user = Principal.user(change.user)
        guard administrators.include(user), access.client.node == .portal || !access.isUnlimited else { return }
        throw RPCError(
            .refused, "\(user) administers the cluster, so only a super user can bind an identity to it",
            remedy: "Run 'myelin user identity add' as a super user.")
    }

    private static func checked(_ identity: Admin.Identity) throws(RPCError) -> ExternalIdentity {
        guard let kind = ExternalIdentity.Kind(rawValue: identity.kind) else {
            throw RPCError(
                .invalidRequest, "'\(identity.kind)' is not a kind of identity",
                remedy: "Use one of \(ExternalIdentity.Kind.allCases.map(\.rawValue).joined(separator: ", ")).")
        }
        do {
            return try ExternalIdentity(checking: kind, issuer: identity.issuer, subject: identity.subject)
        } catch {
            throw RPCError(.invalidRequest, error.description)
        }
    }
}
