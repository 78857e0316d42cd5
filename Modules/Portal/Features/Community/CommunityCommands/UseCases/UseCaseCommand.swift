// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import CommunityModel
import Ledger
import PortalAPI
import Tenancy
import Text
import Usage

struct UseCaseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "use-case", abstract: "Manages use cases, with expected value and observed cost.",
        discussion: """
            EXAMPLES:
              myelin use-case create payments.card-fraud --protect 250000 --effort medium
              myelin use-case list
            """,
        subcommands: [
            UseCaseList.self, UseCaseDescribe.self, UseCaseCreate.self, UseCaseUpdate.self, UseCaseDelete.self,
            UseCaseConfirm.self, UseCaseUnconfirm.self, UseCaseMove.self,
        ])
}

struct UseCaseList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists running use cases by value, and ideas by value for their effort.",
        discussion: """
            EXAMPLES:
              myelin use-case list
              myelin use-case list --stage idea
            """)
    static let endpoint = UseCaseEndpoints.useCases
    static let format = ListFormat<UseCaseView>(
        "useCases", whenEmpty: "no use cases; describe one: myelin use-case create TENANT.NAME")

    @Option(help: "Only those of this tenant.", completion: .tenants)
    var tenant: String?

    @Option(help: "Only those at this stage: idea, pilot, production, critical or ended.")
    var stage: String?

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(query: ["tenant": tenant, "stage": stage]) }
}

struct UseCaseDescribe: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe", abstract: "Shows a use case, the products that it reads and its cost.",
        discussion: """
            EXAMPLES:
              myelin use-case describe payments.card-fraud
            """, aliases: ["show"])
    static let endpoint = UseCaseEndpoints.useCase

    @Argument(help: "Its name: TENANT.NAME.")
    var name: String

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(name) }
}

struct UseCaseCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Describes a new use case. It is an idea unless you name a stage.",
        discussion: """
            EXAMPLES:
              myelin use-case create payments.card-fraud --protect 250000 --effort medium
              myelin use-case create receipts --stage pilot --applications billing,mailer
            """)

    @Argument(help: "TENANT.NAME, or only NAME if you belong to one tenant.")
    var name: String

    @OptionGroup var options: UseCaseOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let tenant = try await portal.tenant(name.firstIndex(of: ".").map { String(name[..<$0]) })
        let body = NewUseCase(name: name, try await options.edit(at: portal))
        let call = PortalCall(UseCaseEndpoints.createUseCase, tenant, body: body).adding(unchecked: options.words)
        let useCase = try await portal.verbatim(call)
        try context.show(Sentence("created use case \(useCase.name)", useCase.document), as: common.output)
    }
}

struct UseCaseUpdate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "update", abstract: "Changes a use case. Options that you leave out keep their values.",
        discussion: """
            EXAMPLES:
              myelin use-case update payments.card-fraud --stage production --applications scorer
            """)

    @Argument(help: "Its name: TENANT.NAME.")
    var name: String

    @OptionGroup var options: UseCaseOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let body = UseCaseChange(try await options.edit(at: portal))
        let call = PortalCall(UseCaseEndpoints.updateUseCase, name, body: body).adding(unchecked: options.words)
        let useCase = try await portal.verbatim(call)
        try context.show(Sentence("updated use case \(useCase.name)", useCase.document), as: common.output)
    }
}

struct UseCaseDelete: DeleteCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes a use case. Its applications and their data stay.",
        discussion: """
            EXAMPLES:
              myelin use-case delete payments.card-fraud --yes
            """, aliases: ["remove"])
    static let endpoint = UseCaseEndpoints.deleteUseCase
    static let lookup = UseCaseEndpoints.useCase

    @Argument(help: "Its name: TENANT.NAME.")
    var name: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(name) }
    var subject: String { "use case \(name)" }
    var loss: String { "Use case \(name) leaves the portfolio, with its description and its value." }
}

extension UseCaseView: Tabular, TableRow, Priced {
    static var columns: [Column] {
        [.text("NAME"), .text("STAGE"), .number("HOPE/YEAR"), .number("COST/YEAR"), .text("EFFORT"), .text("READS")]
    }

    var cells: [Cell] {
        [
            Cell(name), stageCell,
            Cell(value.map { money.text($0.amountPerYear) + (confirmation == nil ? ", unconfirmed" : "") } ?? "-"),
            Cell(costPerYear.flatMap { observed?.brief(money.text($0)) } ?? "-"), Cell(effort?.rawValue ?? "-"),
            Cell(products?.joined(separator: ", ") ?? ""),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        func names(_ names: [String]) -> Cell { Cell(names.isEmpty ? "none" : names.joined(separator: ", ")) }
        var facts = Facts()
        facts.add("name", Cell(name))
        if !description.isEmpty { facts.add("description", Cell(description)) }
        facts.add("stage", stageCell)
        if let value {
            facts.add("hope", "to \(value.kind.rawValue) \(money.text(value.amountPerYear)) a year")
            facts.add("confirmed", Cell(confirmation.map { "by \($0.by) at \($0.at.text)" } ?? "no"))
        }
        if let cost, let costPerYear, let observed {
            facts.add("cost", "\(money.text(cost)) in \(observed.length)")
            facts.add("cost a year", Cell(observed.full(money.text(costPerYear))))
        }
        if let effort { facts.add("effort", Cell(effort.rawValue)) }
        facts.add("applications", names(applications))
        facts.add("products", names(products ?? []))
        facts.add("last traffic", Cell(lastUsed?.description ?? "none in 30 days"))
        return facts.lines(on: terminal)
    }

    private var stageCell: Cell {
        if let rank { return Cell("idea, rank \(rank)") }
        return stage.isRunning && hasTraffic == false
            ? Cell("\(stage.rawValue), no traffic", .warning) : Cell(stage.rawValue)
    }
}
