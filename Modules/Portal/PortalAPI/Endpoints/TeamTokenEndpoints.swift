// SPDX-License-Identifier: Apache-2.0

package enum TeamTokenEndpoints {
    package static let list = Endpoint<NoContent, List<TeamTokenView>>(
        .get, "tenants/{tenant}/tokens", "The tokens of a tenant", .admin, query: .paging)
    package static let create = Endpoint<NewTeamToken, CreatedTeamToken>(
        .post(retry: .atMostOnce), "tenants/{tenant}/tokens", "Create a token for a tenant's pipeline or dashboard",
        .admin)
    package static let rotate = Endpoint<TeamTokenRotation, CreatedTeamToken>(
        .post(retry: .atMostOnce), "tenants/{tenant}/tokens/{token}/secret",
        "Give a tenant's token a new secret, which also restarts one that has stopped", .admin)
    package static let revoke = Endpoint<NoContent, NoContent>(
        .delete, "tenants/{tenant}/tokens/{token}", "Revoke a tenant's token, by its name", .admin)
}
