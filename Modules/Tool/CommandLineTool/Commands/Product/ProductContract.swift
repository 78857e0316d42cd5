// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import HTTPCalls
import PortalAPI
import Transport

extension ContractFormat: ExpressibleByArgument {}

struct ProductExport: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Writes a product's contract as ODCS 3.1 or AsyncAPI 3.0.",
        discussion: """
            It is built from the current schemas, SLOs and prices.

            EXAMPLES:
              myelin product export payments.sales > sales.odcs.yaml
              myelin product export payments.sales --format asyncapi
            """)

    @Argument(help: "The product, as TENANT.NAME.")
    var product: String

    @Option(help: "The standard.")
    var format = ContractFormat.odcs

    @OptionGroup var portalOptions: PortalOptions
    @OptionGroup var connection: ConnectionOptions

    func run(in context: CommandEnvironment) async throws {
        let portal = try portalOptions.session(connection, in: context)
        let call = PortalCall(ContractEndpoints.contract, product, query: ["format": format.rawValue])
        try context.console.write(try await portal.success(of: call).body)
    }
}

struct ProductImport: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Creates or changes a product and its topics from an ODCS file.",
        discussion: """
            It shows the plan, and asks. What the file leaves open stays as it is, and no topic is deleted.

            EXAMPLES:
              myelin product import sales.odcs.yaml --dry-run
              myelin product import sales.odcs.yaml --tenant payments --yes
            """)

    @Argument(help: "A contract in YAML or JSON, or - for standard input.", completion: .file())
    var file: String

    @Option(help: "The tenant that gets the product. Default: the one that the file names.", completion: .tenants)
    var tenant: String?

    @Flag(
        name: [.customLong("share-restricted"), .long],
        help: "Confirm that the product's readers get a confidential or personal topic that the file adds.")
    var sharesRestricted = false

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let contract = try TextFile(file, in: context)
        var plan = try await send(contract, to: ContractEndpoints.planImport, at: portal)
        if plan.warnings.contains(MaskWarning.text) { context.warnOfRenamings() }
        if !confirmation.validateOnly, !plan.changes.isEmpty {
            try context.confirm(plan.lines(on: context.terminal), "Continue?", unless: confirmation.yes)
            plan = try await send(contract, to: ContractEndpoints.importContract, at: portal)
        }
        try context.show(plan, as: common.output)
    }

    private func send(
        _ contract: TextFile, to endpoint: Endpoint<ContractImport, ContractPlanView>, at portal: PortalSession
    ) async throws
        -> Verbatim<ContractPlanView>
    {
        let body = ContractImport(
            contract: contract.text + "\n", tenant: tenant, sharesRestricted: sharesRestricted ? true : nil)
        let call = PortalCall(endpoint, query: environment.query, body: body)
        return try await portal.call(call, as: Verbatim<ContractPlanView>.self) { problem in
            if problem.field == "contract", let rule = problem.rule {
                // Editors and pipelines link `file:line`.
                return .usage("\(contract.name):\(" \(rule)".trimmingPrefix(" line "))")
            }
            guard tenant == nil, problem.code == .notFound, problem.resource == "tenant" else { return nil }
            return .usage(
                "you are not a member of the tenant that \(contract.name) names",
                advice: ["To import it into a tenant of yours, add --tenant NAME"])
        }
    }
}

extension ContractPlanView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        // The command prints this one on standard error.
        let warnings = warnings.filter { $0 != MaskWarning.text }
        return .sections(
            changes.isEmpty
                ? ["\(product) \(warnings.isEmpty ? "is as the file says" : "stays as it is")".printable]
                : changes.map(\.printable),
            warnings.map { TextStyle.warning.applied(to: $0.printable, on: terminal) }, notes.map(\.printable))
    }
}
