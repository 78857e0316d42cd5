// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import CommunityModel
import PortalAPI
import Primitives
import Text
import Usage

struct AdoptionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adoption", abstract: "Shows the adoption of streaming in the organisation and each tenant.",
        discussion: """
            EXAMPLES:
              myelin adoption
              myelin adoption facts owned-topics
            """,
        subcommands: [AdoptionShow.self, AdoptionFactList.self, AdoptionSetGoal.self, AdoptionRemoveGoal.self],
        defaultSubcommand: AdoptionShow.self)
}

struct AdoptionShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows the stages, the figures, the goals and the readiness.",
        discussion: """
            EXAMPLES:
              myelin adoption show --output json
            """, aliases: ["describe"])
    static let endpoint = AdoptionEndpoints.adoption

    @OptionGroup var common: CommonPortalOptions
}

struct AdoptionFactList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "facts", abstract: "Lists the facts behind a figure or a readiness check.",
        discussion: """
            EXAMPLES:
              myelin adoption facts links
              myelin adoption facts validated-topics
            """)

    @Argument(help: "A figure or a check, as myelin adoption names them.")
    var name: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let name = name.lowercased()
        let facts =
            AdoptionFigure(rawValue: name) == nil ? AdoptionEndpoints.factsOfCheck : AdoptionEndpoints.factsOfFigure
        let listing = Listing<EvidenceView>(
            name: "facts", rows: try await portal.verbatimList(facts, name), whenEmpty: "no facts that you may see")
        try context.show(listing, as: common.output)
    }
}

struct AdoptionSetGoal: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "set-goal", abstract: "Binds a goal to a figure. For the platform's administrators.",
        discussion: """
            EXAMPLES:
              myelin adoption set-goal links 20 --by 2030-06-30
              myelin adoption set-goal first-record 4h --by 2030-06-30 --purpose "A first record on the first day"
            """)

    @Argument(help: "The figure, as myelin adoption names it.", transform: AdoptionFigure.init(typed:))
    var figure: AdoptionFigure

    @Argument(help: "A number, a percentage, an amount of money or a time such as 4h, as the figure needs.")
    var target: String

    @Option(
        help: ArgumentHelp("The day by which the target should be reached.", valueName: "date"),
        transform: explained { Day(try Moment(reading: $0).timestamp) })
    var by: Day

    @Option(help: "Why it matters.")
    var purpose: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let number: Int64? =
            switch figure.unit {
            case .money: try await portal.money().amount(target)
            case .seconds: (try? SecondsArgument(reading: target)).map { $0.milliseconds / 1_000 }
            case .count, .percent, .stage, .bytes: Int64(target.filter { $0 != "%" && !$0.isWhitespace })
            }
        guard let number else {
            if figure.unit == .seconds, let refusal = DurationText.ambiguity(of: target) {
                throw Failure.usage("'\(target)' \(refusal)")
            }
            throw Failure.usage(
                "'\(target)' is not \(figure.unit == .seconds ? "a time such as 4h" : "a whole number")")
        }
        let body = NewGoal(target: number, by: by, purpose: purpose)
        let goal = try await portal.verbatim(PortalCall(AdoptionEndpoints.setGoal, figure.rawValue, body: body))
        try context.show(
            Sentence("set the goal of \(figure.rawValue): \(goal.state.rawValue)", goal.document),
            as: common.output)
    }
}

struct AdoptionRemoveGoal: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove-goal", abstract: "Removes the goal of a figure. For the platform's administrators.",
        discussion: """
            EXAMPLES:
              myelin adoption remove-goal links
            """)

    @Argument(help: "The figure, as myelin adoption names it.", transform: AdoptionFigure.init(typed:))
    var figure: AdoptionFigure

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await PortalChange(
            verb: ("remove", "removed"), object: "the goal of \(figure.rawValue)",
            call: PortalCall(AdoptionEndpoints.deleteGoal, figure.rawValue),
            fields: ["figure": .string(figure.rawValue)]
        ).perform(confirmation, at: portal, as: common.output, in: context)
    }
}

extension AdoptionFigure {
    fileprivate init(typed text: String) throws {
        guard let figure = Self(rawValue: text.lowercased()) else {
            throw ValidationError("it has to be one of \(Self.allCases.map(\.rawValue).joined(separator: ", "))")
        }
        self = figure
    }
}
