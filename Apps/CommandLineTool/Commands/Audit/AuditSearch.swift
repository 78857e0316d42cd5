// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import Foundation
import Primitives

struct AuditSearch: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "search", abstract: "Finds records of the audit.",
        discussion: """
            All that is given must fit. Names may be patterns with * and ?.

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

    @Option(help: ArgumentHelp("Not before: an ISO 8601 time, or an age such as 30m or 7d.", valueName: "time"))
    var since: String?

    @Option(help: ArgumentHelp("Before: as in --since.", valueName: "time"))
    var until: String?

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    private static func outcome(_ text: String) throws -> AuditEvent.Outcome {
        guard let outcome = AuditEvent.Outcome(rawValue: text) else {
            throw ValidationError("'\(text)' is not one of done, denied, failed, waived")
        }
        return outcome
    }

    func validate() throws {
        for (name, text) in [("--since", since), ("--until", until)] {
            if let text, StartText.time(text, now: Date.timestamp) == nil {
                throw ValidationError("'\(text)' is not a valid time for \(name)")
            }
        }
    }

    /// A record is written soon after its event, but clocks differ and an outage may delay it.
    private static let delayMilliseconds: Int64 = 86_400_000
    private static let skewMilliseconds: Int64 = 60_000

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let printer = AuditPrinter(output: outputOptions.output, context: context)
        let filter = AuditFilter(self, now: Date.timestamp)
        var count = 0
        try await node.readAudit(
            from: filter.since.map { .time($0.advanced(byMilliseconds: -Self.skewMilliseconds)) } ?? .earliest,
            until: filter.until.map { .time($0.advanced(byMilliseconds: Self.delayMilliseconds)) } ?? .latest,
            { record in
                guard let entry = record.entry, filter.picks(entry) else { return }
                count += 1
                try printer.print(record)
            })
        if count == 0, outputOptions.output == .table { context.console.tell("the audit has no such record") }
    }
}

/// What a search looks for.
struct AuditFilter {
    private let user: NamePattern?
    private let isOfPortal: Bool
    private let resource: NamePattern?
    private let action: String?
    private let outcome: String?
    let since: Timestamp?
    let until: Timestamp?

    fileprivate init(_ search: AuditSearch, now: Timestamp) {
        // Names are stored escaped.
        user = search.user.map { NamePattern(AuditText.escaped($0)) }
        resource = search.resource.map { NamePattern(AuditText.escaped($0)) }
        isOfPortal = search.portal
        action = search.action?.lowercased()
        outcome = search.outcome?.rawValue
        since = search.since.flatMap { StartText.time($0, now: now) }
        until = search.until.flatMap { StartText.time($0, now: now) }
    }

    func picks(_ entry: AuditEntry) -> Bool {
        if isOfPortal, entry.actor.invokedBy == nil { return false }
        if let outcome, entry.outcome != outcome { return false }
        if let since, entry.endTime ?? entry.time < since.rawValue { return false }
        if let until, entry.time >= until.rawValue { return false }
        if let action, !entry.action.lowercased().contains(action) { return false }
        if let resource, !entry.resources.contains(where: { resource.matches($0) }) { return false }
        guard let user else { return true }
        let actor = entry.actor.user
        return user.matches(actor.name) || user.matches("\(actor.type):\(actor.name)")
            || actor.uid.map(user.matches) == true
            || entry.resources.contains { ["user", "account"].contains($0.type) && user.matches($0.name) }
    }
}

extension NamePattern {
    fileprivate func matches(_ resource: AuditEntry.Resource) -> Bool {
        matches(resource.name) || matches("\(resource.type):\(resource.name)")
    }
}
