// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import HTTPCalls
import Transport

struct DerivedPreviewCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "preview", abstract: "Runs a query on the latest records of its input, and creates nothing.",
        discussion: """
            EXAMPLES:
              myelin derived preview 'SELECT id FROM shop.orders WHERE cents > 10000'
              myelin derived preview --file large-orders.sql --tenant reports
            """)

    @OptionGroup var source: QueryArgument

    @Option(help: ArgumentHelp("The column that becomes the key. Default: the input's key.", valueName: "column"))
    var key: String?

    @Option(help: "The tenant with whose grants it reads. Default: your only one.", completion: .tenants)
    var tenant: String?

    @Option(help: ArgumentHelp("The most rows, up to 1000.", valueName: "count"))
    var max = 20

    @Flag(help: "As for 'myelin derived create'.")
    var anonymous = false

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let trial = DerivedTrial(
            query: try source.text(in: context), key: key, limit: max, anonymous: anonymous ? true : nil)
        let call = PortalCall(
            DerivedEndpoints.preview, try await portal.tenant(tenant), query: environment.query, body: trial)
        try context.show(DerivedPreviewReport(try await portal.success(of: call).body), as: common.output)
    }
}

struct DerivedCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Keeps a query running, and writes its rows to a new topic.",
        discussion: """
            The query starts at the earliest record of its input. With GROUP BY, the new
            topic has the latest row of each group, and the command waits about ten
            seconds for the first totals.

            EXAMPLES:
              myelin derived create shop.refunds 'SELECT id FROM shop.orders WHERE refund'
              myelin derived create shop.large-orders --file large-orders.sql --key id
              myelin derived create shop.daily-sales --file daily-sales.sql --keep 30d
            """)

    @OptionGroup var derived: DerivedArgument
    @OptionGroup var source: QueryArgument

    @Option(help: ArgumentHelp("The column that becomes the key. Default: the input's key.", valueName: "column"))
    var key: String?

    @Option(
        help: ArgumentHelp(
            "Delete a group this long after its period has ended. Default: forever.", valueName: "duration")
    )
    var keep: String?

    @Flag(help: "Declare that the totals are about no person, so that erasures leave them.")
    var anonymous = false

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let wish = NewDerivedTopic(
            name: derived.name.name,
            DerivedEdit(query: try source.text(in: context), key: key, keep: keep, anonymous: anonymous ? true : nil))
        guard !validateOnly else {
            // The check would take an existing name for an edit.
            guard try await portal.find(derived.call(DerivedEndpoints.show)) == nil else {
                throw Failure("derived topic '\(derived.name)' exists already")
            }
            return try context.show(try await portal.verbatim(derived.check(wish)), as: common.output)
        }
        let call = PortalCall(
            DerivedEndpoints.create, derived.name.tenant, query: derived.environment.query, body: wish)
        var created = try await portal.verbatim(call)
        let warnings = created.warnings
        // The next command of a script may read the totals.
        let deadline = ContinuousClock.now + .seconds(10)
        while created.aggregate != nil, [.starting, .held].contains(created.state), .now < deadline {
            try await Task.sleep(for: .milliseconds(100))
            guard let now = try? await portal.verbatim(derived.call(DerivedEndpoints.show)) else { break }
            created = now
        }
        try context.show(created, as: common.output)
        for line in warnings.filter({ !created.warnings.contains($0) }).asWarnings { context.console.tell(line) }
    }
}

struct DerivedEditCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "edit", abstract: "Replaces the query of a derived topic, from the next record on.",
        discussion: """
            An aggregate changes the rows of all its groups. It reads its input again, unless
            only HAVING or the expressions around its aggregates change.

            EXAMPLES:
              myelin derived edit shop.large-orders --file large-orders.sql --dry-run
              myelin derived edit shop.large-orders --file large-orders.sql
            """, aliases: ["alter"])

    @OptionGroup var derived: DerivedArgument
    @OptionGroup var source: QueryArgument

    @Option(help: ArgumentHelp("The key column, or '' for the input's key. Default: as before.", valueName: "column"))
    var key: String?

    @Option(help: ArgumentHelp("When groups expire, or forever. Default: as before.", valueName: "duration"))
    var keep: String?

    @Flag(inversion: .prefixedNo, help: "Whether the totals are about no person. Default: as before.")
    var anonymous: Bool?

    @Option(help: ArgumentHelp("Accept the loss that a refusal has named.", valueName: "name"))
    var acceptLoss: String?

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let query = try source.text(in: context)
        let earlier = try await portal.call(derived.call(DerivedEndpoints.show))
        let edit = DerivedEdit(
            query: query, key: key == "" ? nil : key ?? earlier.key, keep: keep, anonymous: anonymous,
            acceptLoss: acceptLoss)
        guard !validateOnly else {
            let check = derived.check(NewDerivedTopic(name: earlier.name, edit))
            return try context.show(try await portal.verbatim(check), as: common.output)
        }
        let call = derived.call(DerivedEndpoints.edit, body: edit)
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}

extension DerivedArgument {
    fileprivate func check(_ wish: NewDerivedTopic) -> PortalCall<DerivedCheck> {
        PortalCall(DerivedEndpoints.check, name.tenant, query: environment.query, body: wish)
    }
}
