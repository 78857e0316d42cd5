// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct ObjectiveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "objective", abstract: "Shows and sets a topic's SLOs for completeness and freshness.",
        discussion: """
            EXAMPLES:
              myelin objective set payments.orders --complete 99.99
              myelin objective show payments.orders
            """,
        subcommands: [ObjectiveShow.self, ObjectiveSet.self], defaultSubcommand: ObjectiveShow.self)
}

struct ObjectiveShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows a topic's SLOs, and what is left of their error budgets.",
        discussion: """
            EXAMPLES:
              myelin objective show payments.orders
            """, aliases: ["describe"])
    static let endpoint = CompletenessEndpoints.objectives

    @OptionGroup var target: PortalTopicArgument
    @OptionGroup var common: CommonPortalOptions
}

struct ObjectiveSet: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Sets or removes a topic's SLOs.",
        discussion: """
            An SLO that you do not name stays as it is. One that you name is replaced whole, and its error budget \
            starts again unless only the percentage changes.

            EXAMPLES:
              myelin objective set payments.orders --complete 99.99
              myelin objective set payments.orders --fresh 99 --lag 5m --silence 1h
              myelin objective set payments.orders --fresh none
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: ArgumentHelp("Share of records that are neither lost nor missed, or none.", valueName: "percent"))
    var complete: String?

    @Option(help: ArgumentHelp("Share of minutes within --lag and --silence, or none.", valueName: "percent"))
    var fresh: String?

    @Option(help: ArgumentHelp("Greatest age of an unread record.", valueName: "duration"))
    var lag: DurationArgument?

    @Option(help: ArgumentHelp("Longest time without a write.", valueName: "duration"))
    var silence: DurationArgument?

    @Option(help: "The consumer group that counts. Default: every group.")
    var group: String?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if complete == nil, fresh == nil { throw ValidationError("Nothing to set: give --complete or --fresh") }
        for percent in [complete, fresh].compactMap({ $0 }) where !Self.isNone(percent) {
            let number = Double(percent.replacing(",", with: ".").filter { $0 != "%" && !$0.isWhitespace })
            if !(0...100).contains(number ?? -1) { throw ValidationError("'\(percent)' is not a valid percentage") }
        }
        let limits = [lag, silence].compactMap { $0?.milliseconds }
        if limits.isEmpty == (fresh.map { !Self.isNone($0) } ?? false) {
            throw ValidationError("--fresh PERCENT goes together with --lag, --silence or both")
        }
        if !limits.allSatisfy({ $0 > 0 && $0.isMultiple(of: 60_000) }) {
            throw ValidationError("--lag and --silence have to be whole minutes")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let old = try await portal.call(topic.call(CompletenessEndpoints.objectives))
        var new = NewObjectives(
            completeness: old.completeness.map { .init(percent: $0.percent, group: $0.group) },
            freshness: old.freshness.map {
                .init(
                    percent: $0.percent, group: $0.group, lagMinutes: $0.lagMinutes, silenceMinutes: $0.silenceMinutes)
            })
        if let complete { new.completeness = Self.isNone(complete) ? nil : .init(percent: complete, group: group) }
        if let fresh {
            let (lag, silence) = (lag.map { $0.milliseconds / 60_000 }, silence.map { $0.milliseconds / 60_000 })
            new.freshness =
                Self.isNone(fresh) ? nil : .init(percent: fresh, group: group, lagMinutes: lag, silenceMinutes: silence)
        }
        let removed =
            (old.completeness != nil && new.completeness == nil ? ["completeness"] : [])
            + (old.freshness != nil && new.freshness == nil ? ["freshness"] : [])
        let change = PortalChange(
            verb: ("set", "set"), object: "the SLOs of \(topic.name)",
            consequences: removed.map { "This removes the SLO for \($0) and the history of its error budget." },
            call: topic.call(CompletenessEndpoints.setObjectives, body: new),
            fields: ["topic": .string(topic.name)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }

    private static func isNone(_ percent: String) -> Bool { percent.lowercased() == "none" }
}

extension ObjectivesStatus: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let complete = completeness.map {
            Facts(
                objective: "completeness", counting: "record", percent: $0.percent, group: $0.group, budget: $0.budget)
        }
        let fresh = freshness.map {
            Facts(
                objective: "freshness", counting: "minute", percent: $0.percent, group: $0.group,
                limits: ["lag": $0.lagMinutes, "silence": $0.silenceMinutes], budget: $0.budget)
        }
        let lines: [String] = .sections(complete?.lines(on: terminal) ?? [], fresh?.lines(on: terminal) ?? [])
        return lines.isEmpty ? ["the topic has no SLOs"] : lines
    }
}

extension Facts {
    /// - Parameter limits: In minutes.
    fileprivate init(
        objective: String, counting noun: String, percent: String, group: String?,
        limits: KeyValuePairs<String, Int64?> = [:], budget: ObjectivesStatus.BudgetFigures
    ) {
        self.init()
        add(objective, "\(percent) % of the \(noun)s, for \(group ?? "every group")")
        for case (let name, let minutes?) in limits { add(name, "at most \(Wording.count(minutes, "minute"))") }
        add("achieved", "\(budget.achievedPercent) % since \(budget.since.text)")
        let left = "\(Wording.grouped(budget.remaining)) of \(Wording.count(budget.allowed, noun)) left"
        add("error budget", budget.isUsedUp ? Cell("used up", .bad) : Cell(left))
    }
}
