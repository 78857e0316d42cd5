// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Ledger
import PortalAPI
import Text
import Usage

struct PriceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "price", abstract: "Shows the price book, which platform administrators can change.",
        discussion: """
            EXAMPLES:
              myelin price show --output yaml > prices.yaml
              myelin price set -f prices.yaml --from next
              myelin price chargeback on
            """,
        subcommands: [
            PriceShow.self, PriceList.self, PriceSet.self, PriceRemove.self, PricePlan.self, PriceChargeback.self,
            PriceCurrency.self,
        ], defaultSubcommand: PriceShow.self)
}

struct PriceShow: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows the plans and prices of a month.",
        discussion: """
            As YAML or JSON, this is the file that `price set` reads.

            EXAMPLES:
              myelin price show
              myelin price show next --output yaml > prices.yaml
            """, aliases: ["describe"])

    @Argument(help: "\(Month.help)")
    var month = Month.current

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let book = try await portal.call(PortalCall(LedgerEndpoints.prices))
        let plans = book.plans(in: month).map { WrittenPlan($0) }
        try context.show(PriceFile(plans: plans, money: book.money), as: common.output)
    }
}

struct PriceList: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the versions of the prices, the currency and the mode.",
        discussion: """
            EXAMPLES:
              myelin price list
            """)
    static let endpoint = LedgerEndpoints.prices

    @OptionGroup var common: CommonPortalOptions
}

struct PriceSet: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Sets all plans and prices from a month on.",
        discussion: """
            EXAMPLES:
              myelin price set -f prices.yaml --from next --dry-run
              myelin price set -f prices.json --yes
            """)

    @Option(
        name: .shortAndLong, help: "YAML or JSON, as `price show` prints it; - is standard input.", completion: .file())
    var file: String

    @Option(help: ArgumentHelp("First month: \(Month.help)", valueName: "month"))
    var from = Month.current

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let book = try await portal.priceBookToChange()
        try book.check(isOpen: from)
        let prices = try PriceFile(file, for: book, in: context)
        if common.output == .table { try context.show(prices, as: .table) }
        let change = PortalChange(
            verb: ("set", "set"), object: "the prices from \(from) on",
            consequences: ["The prices apply to all usage from the first day of \(from) on."],
            call: PortalCall(LedgerEndpoints.setPrices, "\(from)").adding(
                unchecked: ["plans": .array(prices.plans.map { $0.document(minimum: .integer($0.minimum)) })]),
            fields: ["from": .string("\(from)"), "plans": .strings(prices.plans.map(\.name))])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct PriceRemove: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes the version of the prices that begins in a month.",
        discussion: """
            EXAMPLES:
              myelin price remove 2028-01 --yes
            """, aliases: ["delete"])

    @Argument(help: "\(Month.help)")
    var month: Month

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let book = try await portal.priceBookToChange()
        try book.check(isOpen: month)
        guard book.versions.contains(where: { !$0.isDefault && $0.from == month }) else {
            throw Failure("no prices begin in \(month)", advice: ["See the versions: myelin price list"])
        }
        let change = PortalChange(
            verb: ("remove", "removed"), object: "the prices that begin in \(month)",
            consequences: ["The prices of the month before \(month) stay in force."],
            call: PortalCall(LedgerEndpoints.removePrices, "\(month)"), fields: ["from": .string("\(month)")])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct PricePlan: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan", abstract: "Puts a tenant on a plan from a month on.",
        discussion: """
            EXAMPLES:
              myelin price plan payments gold --from next
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "Name of the plan.")
    var plan: String

    @Option(help: ArgumentHelp("First month: \(Month.help)", valueName: "month"))
    var from = Month.current

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let book = try await portal.priceBookToChange()
        try book.check(isOpen: from)
        let names = book.plans(in: from).map(\.name)
        guard names.contains(plan) else {
            throw Failure("there is no plan '\(plan)' in \(from)", advice: ["Plans: \(names.joined(separator: ", "))"])
        }
        try await portal.perform(PortalCall(TenantEndpoints.tenant, tenant))
        let change = PortalChange(
            verb: ("put", "put"), object: "\(tenant) on plan \(plan) from \(from) on",
            call: PortalCall(LedgerEndpoints.assignPlan, tenant, body: PlanChoice(plan: plan, from: from)),
            fields: ["tenant": .string(tenant), "plan": .string(plan), "from": .string("\(from)")])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct PriceChargeback: ParsableCommand, PortalCommand {
    enum Position: String, CaseIterable, ExpressibleByArgument { case on, off }

    static let configuration = CommandConfiguration(
        commandName: "chargeback", abstract: "Switches between chargeback and showback.",
        discussion: """
            EXAMPLES:
              myelin price chargeback on
              myelin price chargeback off --yes
            """)

    @Argument(help: "Whether tenants are charged.")
    var position: Position

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let book = try await portal.priceBookToChange()
        let mode: BillingMode = position == .on ? .chargeback : .showback
        let change = PortalChange(
            verb: ("switch", "switched"), object: "chargeback \(position)",
            consequences: book.mode == mode ? [] : ["All statements from \(book.firstOpenMonth) on become \(mode)."],
            call: PortalCall(LedgerEndpoints.setBooks, body: PriceBookEdit(mode: mode)),
            fields: ["mode": .string(mode.rawValue)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct PriceCurrency: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "currency", abstract: "Sets the currency, until a month is closed with your own prices.",
        discussion: """
            EXAMPLES:
              myelin price currency EUR
            """)

    @Argument(help: "Three letters of ISO 4217.")
    var code: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        guard Currency(code) != nil else {
            throw ValidationError("'\(code)' is not a valid currency code, such as EUR")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        guard let new = Currency(code) else { return }
        let old = try await portal.priceBookToChange().currency
        let change = PortalChange(
            verb: ("set", "set"), object: "the currency to \(new)",
            consequences: old == new
                ? [] : ["Prices, budgets and corrections are not converted from \(old) to \(new)."],
            call: PortalCall(LedgerEndpoints.setBooks, body: PriceBookEdit(currency: new)),
            fields: ["currency": .string("\(new)")])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}
