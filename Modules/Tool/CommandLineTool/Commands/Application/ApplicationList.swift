// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct ApplicationList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists applications of one tenant, or of all that you belong to.",
        discussion: """
            EXAMPLES:
              myelin app list
              myelin app list payments --output json
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String?

    @Flag(help: "For a platform administrator: those of all tenants.")
    var all = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var applications: [ApplicationView] =
            all && tenant == nil ? try await portal.list(ApplicationEndpoints.findApplications) : []
        let mine = tenant == nil && !all ? try await portal.list(TenantEndpoints.tenants).map(\.name) : []
        for tenant in tenant.map({ [$0] }) ?? mine {
            applications += try await portal.list(ApplicationEndpoints.applications, tenant)
        }
        try context.show(ApplicationListReport(applications: applications), as: common.output)
    }
}

private struct ApplicationListReport: Report {
    let applications: [ApplicationView]

    var document: JSONValue {
        [
            "applications": .array(
                applications.map {
                    [
                        "name": .string($0.name), "tenant": .string($0.tenant), "environment": .string($0.environment),
                        "state": .string($0.state.rawValue), "createdBy": .string($0.createdBy),
                        "keyedAt": .optional($0.keyedAt?.text), "program": .string($0.program.rawValue),
                        "sendsTo": .optional($0.sendsTo), "signature": .optional($0.signature?.rawValue),
                    ]
                })
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !applications.isEmpty else { return ["no applications; make one: myelin app create TENANT.NAME"] }
        var table = Table([
            .text("APPLICATION"), .text("CLUSTER"), .text("KEY SINCE"), .text("CREATED BY"), .text("PROGRAM"),
        ])
        for application in applications {
            let hasIdentity = application.identities?.contains { $0.number != nil } == true
            let key = application.keyedAt?.text ?? (hasIdentity ? "has an identity" : "no key")
            table.add([
                Cell(application.name), Cell(application.environment),
                Cell(application.state == .ready ? key : application.state.rawValue),
                Cell(application.createdBy),
                Cell(application.sendsTo.map { "sends to \($0)" } ?? application.program.rawValue),
            ])
        }
        return table.lines(on: terminal)
    }
}
