// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct TenantRules: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "rules",
        abstract: "Compares the ACLs of a tenant's applications with those that the portal derives.",
        discussion: """
            The portals repair missing and surplus ACLs within seconds. Extra ACLs are an operator's, and stay.

            EXAMPLES:
              myelin tenant rules payments
              myelin tenant rules payments --repair
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var name: String

    @Flag(help: "Repairs the ACLs first.")
    var repair = false

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let endpoint = repair ? TenantEndpoints.repairAccessRules : TenantEndpoints.accessRules
        let rules = try await portal.call(PortalCall(endpoint, name, query: environment.query))
        try context.show(TenantRulesReport(rules), as: common.output)
    }
}

private struct TenantRulesReport: Report {
    private let findings: [(state: String, rule: String)]

    init(_ view: AccessRulesView) {
        findings = view.applications.flatMap { application in
            let lists: KeyValuePairs<String, [String]> = [
                "missing": application.missing, "surplus": application.surplus, "extra": application.extra,
                "unsupported": application.unsupported, "last-added": application.lastRepair?.added ?? [],
                "last-removed": application.lastRepair?.removed ?? [],
            ]
            return lists.flatMap { state, rules in rules.map { (state, $0) } }
        }
    }

    var document: JSONValue {
        ["rules": .array(findings.map { ["state": .string($0.state), "rule": .string($0.rule)] })]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !findings.isEmpty else { return ["the cluster has exactly the ACLs that the portal derives"] }
        var table = Table([.text("STATE"), .text("RULE")])
        for finding in findings { table.add([Cell(finding.state), Cell(finding.rule)]) }
        return table.lines(on: terminal)
    }
}
