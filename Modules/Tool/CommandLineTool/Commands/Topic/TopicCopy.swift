// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import PortalAPI
import Primitives
import Text
import ToolRecords

struct TopicCopy: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "copy", abstract: "Copies a selection of records to another topic.",
        discussion: """
            Copies committed records byte for byte, with their keys, headers and times. The target inherits the masks, \
            the residency and the erasures of the source. Checks and counts all records first, and asks; without a \
            terminal it needs --yes. Works through the portal.

            EXAMPLES:
              myelin topic copy shop.orders shop.orders-test --from 2h --dry-run
              myelin topic copy shop.orders shop.orders-test --field 'customer.city = Rome' --max 100 --yes
              myelin topic copy shop.orders shop.orders-test --partitions 2 --from 1200 --until 1300
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Argument(help: "The topic that gets the records.", completion: .topics)
    var target: String

    @Option(
        parsing: .unconditional, help: ArgumentHelp("Where to begin: \(StartText.help)", valueName: "start"),
        transform: explained { try StartText.read($0, now: Date.timestamp) })
    var from: RecordPlace?

    @Option(
        parsing: .unconditional, help: ArgumentHelp("Where to end, exclusive: an offset or a time.", valueName: "end"),
        transform: explained { try StartText.read($0, now: Date.timestamp) })
    var until: RecordPlace?

    @Option(help: ArgumentHelp("Only these, for example 0,2-5.", valueName: "set"))
    var partitions: PartitionSet?

    @OptionGroup var conditions: RecordConditions

    @Option(name: [.customShort("n"), .long], help: ArgumentHelp("Stop after so many records.", valueName: "count"))
    var max: Int64?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let plan = try await copy(from: nil, isDryRun: true, portal, context)
        guard !confirmation.validateOnly, plan.count > 0 else {
            return try context.show(CopyReport(plan, to: target), as: common.output)
        }
        try context.confirm(
            ["This copies \(Wording.count(plan.count, "record")) from \(topic.name) to \(target).".printable]
                + plan.effects.map(\.printable), "Copy them?", unless: confirmation.yes)
        let done = try await copy(from: plan.start, isDryRun: false, portal, context)
        try context.show(CopyReport(done, to: target), as: common.output)
    }

    /// Asks for one step after the other.
    ///
    /// - Returns: The first answer, with the count of the last.
    private func copy(from start: String?, isDryRun: Bool, _ portal: PortalSession, _ context: CommandEnvironment)
        async throws -> CopiedRecords
    {
        var (wish, query) = try selection()
        (wish.position, wish.dryRun) = (start, isDryRun)
        var total: CopiedRecords?
        while true {
            let call = query.reduce(conditions.added(to: topic.call(RecordEndpoints.copy, body: wish))) {
                $0.adding($1.0, $1.1)
            }
            let step: CopiedRecords
            do {
                step = try await portal.call(call)
            } catch {
                if !isDryRun {
                    let count = Wording.count(total?.count ?? 0, "record")
                    context.console.tell(
                        "the copy is incomplete: the portal had confirmed \(count) before its last step")
                }
                throw error
            }
            var sum = total ?? step
            (sum.count, sum.isComplete, sum.next) = (step.count, step.isComplete, step.next)
            guard let next = step.next else { return sum }
            (total, wish.position) = (sum, next)
        }
    }

    private func selection() throws -> (NewCopy, [(String, String)]) {
        var (wish, query) = (NewCopy(target: target), [(String, String)]())
        (wish.max, wish.partitions) = (max, partitions?.partitions.map(\.rawValue))
        if let only = wish.partitions?.first, wish.partitions?.count == 1 { query.append(("partition", "\(only)")) }
        switch from ?? .earliest {
        case .earliest: break
        case .latest: throw Failure.usage("--from latest selects no records")
        case .offset(let offset): query.append(("offset", "\(offset.rawValue)"))
        case .countFromEnd(let count): wish.last = count
        case .time(let time): query.append(("from", TimeText.format(time)))
        }
        switch until ?? .latest {
        case .latest: break
        case .earliest, .countFromEnd: throw Failure.usage("--until takes an offset, a time or latest")
        case .offset(let offset): wish.untilOffset = offset.rawValue
        case .time(let time): query.append(("to", TimeText.format(time.advanced(byMilliseconds: -1))))
        }
        return (wish, query)
    }
}

private struct CopyReport: Report {
    let copied: CopiedRecords
    let target: String

    init(_ copied: CopiedRecords, to target: String) { (self.copied, self.target) = (copied, target) }

    var document: JSONValue {
        [
            "target": .string(target), "dryRun": .boolean(copied.dryRun), "count": .integer(copied.count),
            "effects": .array(copied.count == 0 ? [] : copied.effects.map { .string($0) }),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard copied.count > 0 else { return ["no committed record matches, so nothing is copied"] }
        let summary = "\(copied.dryRun ? "would copy" : "copied") \(Wording.count(copied.count, "record")) to \(target)"
        return ([summary] + copied.effects).map(\.printable)
    }
}
