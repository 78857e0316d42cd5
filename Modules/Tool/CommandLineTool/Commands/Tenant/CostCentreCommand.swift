// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct CostCentreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cost-centre", abstract: "Manages the list from which tenants choose their cost centre.",
        discussion: """
            While the list has no open cost centre, tenants name theirs as free text.

            EXAMPLES:
              myelin cost-centre set CC-100 --name Sales
              myelin cost-centre list
            """,
        subcommands: [CostCentreList.self, CostCentreSet.self, CostCentreDelete.self])
}

struct CostCentreList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the cost centres.",
        discussion: """
            EXAMPLES:
              myelin cost-centre list
            """)
    static let endpoint = TenantEndpoints.costCentres
    static let format = ListFormat<CostCentreView>(
        "costCentres", whenEmpty: "no cost centres; add one: myelin cost-centre set CODE",
        columns: ["CODE", "NAME", "STATE"]
    ) { [$0.code, $0.name, $0.state.rawValue] }

    @OptionGroup var common: CommonPortalOptions
}

struct CostCentreSet: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Adds, renames, closes or opens a cost centre.",
        discussion: """
            For the platform's administrators. Tenants keep a closed cost centre, and no other can choose it.

            EXAMPLES:
              myelin cost-centre set CC-100 --name Sales
              myelin cost-centre set CC-100 --state closed
            """)

    @Argument(help: "Its code, in any letter case.")
    var code: String

    @Option(help: "What people know it as.")
    var name: String?

    @Option(help: "open or closed. A new one is open.")
    var state: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(TenantEndpoints.setCostCentre, code, body: CostCentreEdit(name: name, state: nil))
        let centre = try await portal.call(call.adding(unchecked: ["state": .optional(state)]))
        let document: JSONValue = [
            "code": .string(centre.code), "name": .string(centre.name), "state": .string(centre.state.rawValue),
        ]
        try context.show(
            Sentence("cost centre \(centre.code) is \(centre.state.rawValue)", document), as: common.output)
    }
}

struct CostCentreDelete: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Takes a cost centre off the list. Tenants keep it as free text.",
        discussion: """
            EXAMPLES:
              myelin cost-centre delete CC-100
            """, aliases: ["remove"])

    @Argument(help: "Its code, in any letter case.")
    var code: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await PortalChange(
            verb: ("delete", "deleted"), object: "cost centre \(code)",
            call: PortalCall(TenantEndpoints.deleteCostCentre, code),
            fields: ["code": .string(code)]
        ).perform(confirmation, at: portal, as: common.output, in: context)
    }
}
