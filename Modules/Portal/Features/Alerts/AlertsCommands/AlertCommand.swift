// SPDX-License-Identifier: Apache-2.0

import AlertsModel
package import ArgumentParser
import CommandLineTool
import PortalAPI
import Text

package let alertCommands: [any ParsableCommand.Type] = [AlertCommand.self]

struct AlertCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "alert", abstract: "Manages a tenant's alerts on lag, silence, refusals and dead letters.",
        discussion: """
            EXAMPLES:
              myelin alert create shop.billing-lag --measure lag --target shop.billing --threshold 10m
              myelin alert list shop
            """,
        subcommands: [AlertList.self, AlertShow.self, AlertCreate.self, AlertEditCommand.self, AlertDelete.self],
        defaultSubcommand: AlertList.self)
}

/// Which rule, and in which cluster.
struct AlertArgument: ParsableArguments, EndpointTarget {
    @Argument(
        help: ArgumentHelp("Name of the rule, as TENANT.NAME.", valueName: "rule"),
        transform: { text in
            guard let name = ApplicationName(text) else {
                throw ValidationError("write it with its tenant, as shop.billing-lag")
            }
            return name
        })
    var name: ApplicationName

    @OptionGroup var environment: EnvironmentOptions

    var names: [String] { [name.tenant, name.name] }
    var query: KeyValuePairs<String, String?> { environment.query }
}

struct AlertOptions: ParsableArguments {
    private static let measures = AlertMeasure.allCases.map(\.rawValue).joined(separator: ", ")

    @Option(
        help: "One of \(measures).",
        transform: { word in
            guard let measure = AlertMeasure(rawValue: word.lowercased()) else {
                throw ValidationError("it has to be one of \(measures)")
            }
            return measure
        })
    var measure: AlertMeasure?

    @Option(help: ArgumentHelp("The consumer group, topic, application or dead-letter topic.", valueName: "name"))
    var target: String?

    @Option(help: "The rule fires above it: a duration such as 10m for lag and silence, and otherwise a count.")
    var threshold: String?

    @Option(help: "For how long the measure has to stay above the threshold, such as 5m.")
    var duration: String?

    @Option(help: ArgumentHelp("Tell only this webhook of the tenant, and not its people.", valueName: "name"))
    var webhook: String?

    var edit: AlertEdit {
        AlertEdit(measure: measure, target: target, threshold: threshold, duration: duration, webhook: webhook)
    }
}

struct AlertList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists a tenant's alert rules with their states.",
        discussion: """
            EXAMPLES:
              myelin alert list
              myelin alert list shop --output json
            """)
    static let endpoint = AlertEndpoints.list
    static let format = ListFormat<AlertView>(
        "alerts", whenEmpty: "{name} has no alert rule; see: myelin alert create --help")

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant.name, query: environment.query) }
}

struct AlertShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows an alert rule with its state and the present value.",
        discussion: """
            EXAMPLES:
              myelin alert show shop.billing-lag
              myelin alert show shop.billing-lag --output json
            """, aliases: ["describe"])
    static let endpoint = AlertEndpoints.show

    @OptionGroup var target: AlertArgument
    @OptionGroup var common: CommonPortalOptions
}

struct AlertCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Creates a rule that tells when a measure stays above a threshold.",
        discussion: """
            The default thresholds are 5m for lag, 10000 for lag-records, 15m for silence, and 0 for refusals and \
            dead-letters.

            EXAMPLES:
              myelin alert create shop.billing-lag --measure lag --target shop.billing --threshold 10m --duration 5m
              myelin alert create shop.no-sales --measure silence --target shop.sales --webhook on-call
            """)

    @OptionGroup var rule: AlertArgument
    @OptionGroup var terms: AlertOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws { _ = try body }

    private var body: NewAlert {
        get throws {
            guard let measure = terms.measure, let target = terms.target else {
                throw ValidationError("give --measure and --target")
            }
            return NewAlert(name: rule.name.name, measure: measure, target: target, terms.edit)
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(AlertEndpoints.create, rule.name.tenant, query: rule.query, body: try body)
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}

struct AlertEditCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "edit", abstract: "Changes an alert rule.",
        discussion: """
            With --webhook '', the rule tells the tenant's people again.

            EXAMPLES:
              myelin alert edit shop.billing-lag --threshold 30m
              myelin alert edit shop.billing-lag --webhook on-call
            """)

    @OptionGroup var rule: AlertArgument
    @OptionGroup var terms: AlertOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if terms.measure == nil,
            [terms.target, terms.threshold, terms.duration, terms.webhook].allSatisfy({ $0 == nil })
        {
            throw ValidationError("give what is to change, such as --threshold")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try context.show(try await portal.verbatim(rule.call(AlertEndpoints.edit, body: terms.edit)), as: common.output)
    }
}

struct AlertDelete: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes an alert rule.",
        discussion: """
            EXAMPLES:
              myelin alert delete shop.billing-lag
              myelin alert delete shop.billing-lag --yes
            """, aliases: ["remove"])

    @OptionGroup var rule: AlertArgument
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let destruction = Destruction(
            verb: "delete", subject: "alert rule \(rule.name)", name: "\(rule.name)",
            loss: "Alert rule \(rule.name) tells nobody any more.", existing: rule.call(AlertEndpoints.show),
            call: rule.call(AlertEndpoints.delete))
        try await destruction.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

extension AlertView: TableRow, Tabular {
    static var columns: [Column] {
        [
            .text("RULE"), .text("STATE"), .text("MEASURE"), .text("TARGET"), .text("THRESHOLD"), .text("NOW"),
            .text("PROBLEM"),
        ]
    }

    var cells: [Cell] {
        [
            Cell(fullName), stateCell, Cell(measure.rawValue), Cell(target), Cell(threshold),
            Cell(value.map(measure.words) ?? "-"), Cell(problem ?? ""),
        ]
    }

    private var stateCell: Cell { Cell(state.rawValue, state == .ok ? .good : .warning) }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("rule", Cell(fullName))
        facts.add("state", stateCell)
        facts.add(given: [
            "since": firingSince?.text, "problem": problem, "now": value.map(measure.words), "fires when": condition,
            "duration": duration, "tells": webhook.map { "webhook \($0)" } ?? "the people of \(tenant)",
        ])
        return facts.lines(on: terminal)
    }
}
