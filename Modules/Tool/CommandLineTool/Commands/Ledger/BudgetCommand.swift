// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Ledger
import PortalAPI
import Text
import Usage

struct BudgetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "budget", abstract: "Shows and sets a tenant's monthly budget.",
        discussion: """
            EXAMPLES:
              myelin budget show payments
              myelin budget set payments 120.50
            """,
        subcommands: [BudgetShow.self, BudgetSet.self, BudgetRemove.self], defaultSubcommand: BudgetShow.self)
}

struct BudgetShow: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows a tenant's budget, its cost so far and the forecast for the month.",
        discussion: """
            EXAMPLES:
              myelin budget show
              myelin budget show payments --output json
            """, aliases: ["describe"])

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try context.show(try await portal.budget(of: portal.tenant(tenant.name)), as: common.output)
    }
}

struct BudgetSet: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Sets a tenant's budget for every month.",
        discussion: """
            Options that you leave out keep their values.

            EXAMPLES:
              myelin budget set payments 120
              myelin budget set payments 120,50 --warn-at 90 --slow-to 1MiB
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "In the currency of the price book: 120, 120.50 or 120,50.")
    var amount: String

    @Option(
        help: ArgumentHelp("Share of the budget at which the tenant is warned; at first 80.", valueName: "percent"),
        transform: { text in
            guard let percent = Int(text.filter { $0 != "%" && !$0.isWhitespace }), (1...100).contains(percent) else {
                throw ValidationError("it has to be a whole number from 1 to 100")
            }
            return percent
        })
    var warnAt: Int?

    @Option(
        help: ArgumentHelp(
            "Bytes per second that the tenant is throttled to while it is over budget.", valueName: "size"))
    var slowTo: SizeArgument?

    @Flag(help: "Only tell the tenant that it is over budget; undoes --slow-to.")
    var neverSlow = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if neverSlow, slowTo != nil { throw ValidationError("Give --slow-to or --never-slow, not both") }
        if let slowTo, slowTo.byteCount < 1024 { throw ValidationError("--slow-to has to be at least 1KiB") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let old = try await portal.budget(of: tenant).value
        let amount = try old.money.amount(amount)
        guard amount > 0 else {
            throw Failure.usage("a budget has to be more than 0", advice: ["To have none: myelin budget remove"])
        }
        let rate = neverSlow ? nil : slowTo.map { Int64($0.byteCount) } ?? old.slowToBytesPerSecond
        let budget = NewBudget(amount: amount, warningPercent: warnAt ?? old.warningPercent, slowToBytesPerSecond: rate)
        var change = PortalChange(
            verb: ("set", "set"), object: "the budget of \(tenant) to \(old.money.text(amount)) a month",
            call: PortalCall(UsageEndpoints.setBudget, tenant, body: budget),
            fields: ["tenant": .string(tenant), "amount": .integer(amount), "currency": .string("\(old.currency)")])
        if let rate, old.spent > amount, !old.isSlowed {
            change.consequences = [
                "Tenant \(tenant) has spent \(old.money.text(old.spent)) already, "
                    + "so this throttles it to \(Wording.bytes(rate))/s at once."
            ]
        }
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct BudgetRemove: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes a tenant's budget.",
        discussion: """
            EXAMPLES:
              myelin budget remove payments --yes
            """, aliases: ["delete"])

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let old = try await portal.budget(of: tenant).value
        guard let amount = old.amount else {
            return try context.show(
                Sentence("\(tenant) has no budget", ["tenant": .string(tenant), "changed": false]),
                as: common.output)
        }
        let change = PortalChange(
            verb: ("remove", "removed"), object: "the budget of \(tenant)",
            consequences: ["Tenant \(tenant) is no longer warned or throttled at \(old.money.text(amount))."],
            call: PortalCall(UsageEndpoints.removeBudget, tenant), fields: ["tenant": .string(tenant)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

extension PortalSession {
    fileprivate func budget(of tenant: String) async throws -> Verbatim<BudgetView> {
        try await verbatim(PortalCall(UsageEndpoints.budget, tenant))
    }
}

extension BudgetView: Tabular, Priced {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("tenant", Cell(tenant))
        facts.add("month", "\(month)")
        facts.add("budget", Cell(amount.map(money.text) ?? "none"))
        facts.add("spent", Cell(money.text(spent)))
        facts.add("forecast", Cell(observed.full(money.text(forecast)), forecast > amount ?? .max ? .warning : .plain))
        if let state, let warningPercent {
            let style: TextStyle = state == .within ? .good : state == .warning ? .warning : .bad
            facts.add("state", Cell(isSlowed ? "\(state), and throttled" : state.rawValue, style))
            facts.add("warning", "at \(warningPercent) %")
            facts.add(
                "if exceeded",
                Cell(slowToBytesPerSecond.map { "throttled to \(Wording.bytes($0))/s" } ?? "only notified")
            )
        }
        return facts.lines(on: terminal)
    }
}
