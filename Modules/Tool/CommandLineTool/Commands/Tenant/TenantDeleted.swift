// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct TenantDeleted: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "deleted", abstract: "Lists the deleted tenants that you can bring back by creating them.",
        discussion: """
            EXAMPLES:
              myelin tenant deleted
            """)

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let tenants = try await portal.list(TenantEndpoints.deletedTenants)
        try context.show(DeletedTenantReport(tenants: tenants), as: common.output)
    }
}

private struct DeletedTenantReport: Report {
    let tenants: [DeletedTenantView]

    var document: JSONValue {
        [
            "tenants": .array(
                tenants.map {
                    ["name": .string($0.name), "deletedBy": .string($0.deletedBy), "admins": .strings($0.admins)]
                })
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !tenants.isEmpty else { return ["there is no deleted tenant that you can bring back"] }
        var table = Table([.text("TENANT"), .text("DELETED BY"), .text("ADMINISTRATORS")])
        for tenant in tenants {
            table.add([Cell(tenant.name), Cell(tenant.deletedBy), Cell(tenant.admins.joined(separator: ", "))])
        }
        return table.lines(on: terminal)
    }
}

struct TenantFree: DeleteCommand {
    static let configuration = CommandConfiguration(
        commandName: "free", abstract: "Lets anybody have the name of a deleted tenant.",
        discussion: """
            Only platform administrators may do this. It deletes the groups and schemas that the tenant has left, and \
            the tenant can no longer be brought back.

            EXAMPLES:
              myelin tenant free payments --dry-run
              myelin tenant free payments --yes
            """)
    static let endpoint = TenantEndpoints.freeName
    static let lookup = TenantEndpoints.deletedTenant
    static let verb = "free"

    @Argument(help: "Name of the deleted tenant.")
    var name: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(name) }
    var subject: String { "the name \(name)" }
    var loss: String { "This deletes the groups and schemas that tenant \(name) has left, in every environment." }
}
