// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Tenancy
import Text

extension RetirementItem: TableRow {
    var isUnderWay: Bool { Retirement.Step.watched.contains(step) }

    static let columns: [Column] = [.text("TOPIC"), .text("ENVIRONMENT"), .text("STEP"), .number("UNTIL")]
    var cells: [Cell] { [Cell(topic), Cell(environment), Cell(step.rawValue), Cell(stepEnds?.text ?? "-")] }

    /// - Throws: `Failure` unless the topic is on its way to deletion.
    static func underWay(_ latest: RetirementItem?, of topic: String) throws -> RetirementItem {
        guard let latest, latest.isUnderWay else {
            throw Failure("\(topic) is not being retired", advice: latest.map { [$0.summary] } ?? [])
        }
        return latest
    }
}

extension LatestRetirement: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        guard let retirement else { return ["the topic is not being retired"] }
        var facts = Facts()
        facts.add("step", Cell(retirement.step.rawValue))
        facts.add("since", Cell(retirement.stepBegan.text))
        if let end = retirement.stepEnds, retirement.step != .kept { facts.add("until", Cell(end.text)) }
        if let archive = retirement.archive, let count = retirement.archivedRecords {
            facts.add("archive", "\(archive), \(Wording.count(count, "record"))")
        }
        if let trouble = retirement.trouble { facts.add("trouble", Cell(trouble, .bad)) }
        return .sections([retirement.summary.printable], facts.lines(on: terminal))
    }
}

/// A command that moves a topic's retirement.
protocol RetirementChange: PortalCommand {
    var topic: PortalTopicArgument { get }
    var confirmation: ConfirmationOptions { get }
    /// The options that take a duration.
    var periods: KeyValuePairs<String, WholeSeconds?> { get }
    /// - Parameter history: The topic's retirements, the newest first.
    /// - Throws: `Failure` if the change cannot follow them.
    func change(after history: [RetirementItem]) throws -> PortalChange
}

extension RetirementChange {
    var periods: KeyValuePairs<String, WholeSeconds?> { [:] }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        for case (let flag, let period?) in periods { context.tell(flag, lasts: period.milliseconds) }
        let latest = try await portal.call(topic.call(RetirementEndpoints.retirement))
        // An earlier topic of the same name may have left an archive.
        let history = try await portal.list(RetirementEndpoints.retirements).filter {
            $0.topic == topic.name && $0.environment == latest.retirement?.environment
        }
        try await change(after: history)
            .perform(confirmation, at: portal, as: common.output, in: context)
    }

    func change(
        _ verb: (present: String, past: String), _ object: String, _ call: any PortalRequest, warning: String? = nil
    ) -> PortalChange {
        PortalChange(
            verb: verb, object: object, consequences: warning.map { [$0] } ?? [], call: call,
            fields: ["topic": .string(topic.name)])
    }
}
