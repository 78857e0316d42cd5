// SPDX-License-Identifier: Apache-2.0

package import PortalAPI

package enum AlertEndpoints {
    private static let listPath = "tenants/{tenant}/alerts"
    private static let path = "\(listPath)/{alert}"

    package static let list = Endpoint<NoContent, List<AlertView>>(
        .get, listPath, "The alert rules of a tenant", .viewer, query: [.environment] + .paging)
    package static let show = Endpoint<NoContent, AlertView>(
        .get, path, "One alert rule with its state", .viewer, query: [.environment])
    package static let create = Endpoint<NewAlert, AlertView>(
        .post(retry: .resumed), listPath, "Create an alert rule", .developer, query: [.environment])
    package static let edit = Endpoint<AlertEdit, AlertView>(
        .patch(retry: .resumed), path, "Change an alert rule", .developer, query: [.environment])
    package static let delete = Endpoint<NoContent, NoContent>(
        .delete, path, "Delete an alert rule", .developer, query: [.environment])

    package static let forTeamTokens = [
        list.operation, show.operation, create.operation, edit.operation, delete.operation,
    ]
}
