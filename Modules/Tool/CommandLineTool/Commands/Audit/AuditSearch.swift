// SPDX-License-Identifier: Apache-2.0

import AdminClient
import ArgumentParser
import ClusterSecurity
import Foundation
import Primitives

struct AuditSearch: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "search", abstract: "Searches the audit log.",
        discussion: """
            All filters must match. Names may be patterns with * and ?.

            EXAMPLES:
              myelin audit search --resource topic:orders --action delete     Who deleted it?
              myelin audit search --resource orders --outcome denied          Who tried to get at it?
              myelin audit search --user ann --since 7d
              myelin audit search --portal --user ann@example.com             What did she do in the portal?
              myelin audit search --action login --outcome failed --since 2026-03-01 --output json
            """)

    @Option(help: ArgumentHelp("Who did it, or whom it was about.", valueName: "name"))
    var user: String?

    @Flag(help: "Only what people did in the portal.")
    var portal = false

    @Option(help: ArgumentHelp("What it was about: orders, topic:orders, group:*.", valueName: "name"))
    var resource: String?

    @Option(help: ArgumentHelp("A part of the action's name: delete, CreateTopics, login.", valueName: "text"))
    var action: String?

    @Option(help: "done, denied, failed or waived.", transform: Self.outcome)
    var outcome: AuditEvent.Outcome?

    @Option(
        help: ArgumentHelp("Not before: an ISO 8601 time, or an age such as 30m or 7d.", valueName: "time"),
        transform: explained { try Timestamp(reading: $0) })
    var since: Timestamp?

    @Option(
        help: ArgumentHelp("Before: as in --since.", valueName: "time"),
        transform: explained { try Timestamp(reading: $0) })
    var until: Timestamp?

    @OptionGroup var common: CommonOptions

    private static func outcome(_ text: String) throws -> AuditEvent.Outcome {
        guard let outcome = AuditEvent.Outcome(rawValue: text) else {
            throw ValidationError("'\(text)' is not one of done, denied, failed, waived")
        }
        return outcome
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let printer = AuditPrinter(output: common.output, context: context)
        let filter = AuditFilter(
            user: user, isOfPortal: portal, resource: resource, action: action, outcome: outcome?.rawValue,
            since: since,
            until: until)
        var count = 0
        try await node.readAudit(
            from: filter.writtenSince.map { .time($0) } ?? .earliest,
            until: filter.writtenUntil.map { .time($0) } ?? .latest,
            { record in
                guard let entry = record.entry, filter.picks(entry) else { return }
                count += 1
                try printer.print(record)
            })
        if count == 0, common.output == .table { context.console.tell("the audit log has no such record") }
    }
}
