// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text
import Transport
import Usage

struct StatementCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "statement", abstract: "Shows and corrects monthly chargeback statements.",
        discussion: """
            EXAMPLES:
              myelin statement payments
              myelin statement payments 2027-11 --format focus > payments.csv
              myelin statement all last
            """,
        subcommands: [
            StatementShow.self, StatementList.self, StatementAll.self, StatementOutlook.self, StatementCorrect.self,
            StatementBalance.self,
        ], defaultSubcommand: StatementShow.self)
}

/// Prints a statement as a CSV file instead of a table.
struct ExportOptions: ParsableArguments {
    enum Format: String, CaseIterable, ExpressibleByArgument { case csv, focus }

    @Option(help: "Print every line as CSV: plain, or in the columns of FOCUS 1.2.")
    var format: Format?

    /// Prints the portal's file byte for byte, if the user has asked for one.
    func maybePrint<Answer>(
        _ call: PortalCall<Answer>, of portal: PortalSession, besides output: OutputFormat,
        in context: CommandEnvironment
    ) async throws -> Bool {
        guard let format else { return false }
        guard output == .table else { throw Failure.usage("give --format or --output, not both") }
        let file = try await portal.success(of: call.adding("format", format.rawValue))
        try context.console.write(Array(file.body))
        return true
    }
}

struct StatementShow: ParsableCommand, PortalCommand {
    enum Grouping: String, CaseIterable, ExpressibleByArgument { case application, topic, meter }

    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows a tenant's statement of one month.",
        discussion: """
            EXAMPLES:
              myelin statement show
              myelin statement show payments last --by topic
              myelin statement show payments 2027-11 --format csv > payments.csv
            """, aliases: ["describe"])

    @OptionGroup var tenant: TenantArgument

    @Argument(help: "\(Month.help) Default: this month.")
    var month: Month?

    @Option(help: "Sum the lines up. Default: every line.")
    var by: Grouping?

    @OptionGroup var export: ExportOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        // A single argument may be the month.
        let onlyMonth = month == nil ? tenant.name.flatMap(Month.init(argument:)) : nil
        if onlyMonth == nil, let name = tenant.name, name.first?.isNumber == true {
            throw Failure.usage("'\(name)' is neither a tenant nor a month such as \(Month.current)")
        }
        let tenant = try await portal.tenant(onlyMonth == nil ? tenant.name : nil)
        let call = PortalCall(LedgerEndpoints.statement, tenant, "\(month ?? onlyMonth ?? .current)")
        guard try await !export.maybePrint(call, of: portal, besides: common.output, in: context) else {
            return
        }
        // The ledger calls a topic a product.
        let statement = try await portal.verbatim(call.adding("by", by == .topic ? "product" : by?.rawValue))
        try context.show(StatementReport(statement: statement, grouping: by), as: common.output)
    }
}

struct StatementList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the sums of a tenant's statements, the newest first.",
        discussion: """
            EXAMPLES:
              myelin statement list payments
            """)
    static let endpoint = LedgerEndpoints.bills
    static let format = ListFormat<BillView>("statements", whenEmpty: "there are no statements")

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant.name) }
}

struct StatementAll: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "all", abstract: "Shows all tenants by cost centre. For cost viewers.",
        discussion: """
            EXAMPLES:
              myelin statement all
              myelin statement all last --format focus > myelin.csv
            """)

    @Argument(help: "\(Month.help)")
    var month = Month.current

    @OptionGroup var export: ExportOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(LedgerEndpoints.allStatements, "\(month)")
        guard try await !export.maybePrint(call, of: portal, besides: common.output, in: context) else {
            return
        }
        let all = try await portal.verbatim(call)
        try context.show(all, as: common.output)
    }
}

struct StatementBalance: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "balance", abstract: "Shows the trial balance of a month. For cost viewers.",
        discussion: """
            EXAMPLES:
              myelin statement balance last
            """)
    static let endpoint = LedgerEndpoints.trialBalance

    @Argument(help: "\(Month.help)")
    var month = Month.current

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target("\(month)") }
}

struct StatementCorrect: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "correct", abstract: "Posts a correction to this month. For platform administrators.",
        discussion: """
            EXAMPLES:
              myelin statement correct payments --refund 12.50 --reason 'Our load test'
              myelin statement correct payments --charge 40 --reason Import --for last
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Option(help: ArgumentHelp("Takes this off the statement.", valueName: "amount"))
    var refund: String?

    @Option(help: ArgumentHelp("Adds this to the statement.", valueName: "amount"))
    var charge: String?

    @Option(help: ArgumentHelp("What the statement says about it.", valueName: "text"))
    var reason: String

    @Option(name: .customLong("for"), help: "The month that was wrong: \(Month.help)")
    var month = Month.current

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if (refund == nil) == (charge == nil) { throw ValidationError("Give either --refund or --charge") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let money = try await portal.priceBookToChange().money
        let amount = try money.amount(refund ?? charge ?? "")
        guard amount > 0 else { throw Failure.usage("a correction has to be more than 0") }
        try await portal.perform(PortalCall(LedgerEndpoints.statement, tenant, "\(Month.current)"))
        let signed = refund == nil ? amount : -amount
        let correction = "a \(refund == nil ? "charge" : "refund") of \(money.text(amount)) to \(tenant)"
        let change = PortalChange(
            verb: ("post", "posted"), object: correction,
            consequences: ["Only another correction can undo \(correction)."],
            call: PortalCall(
                LedgerEndpoints.correct, tenant, body: NewCorrection(amount: signed, reason: reason, corrects: month)),
            fields: [
                "tenant": .string(tenant), "amount": .integer(signed), "currency": .string(money.currency),
                "corrects": .string("\(month)"),
            ])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}
