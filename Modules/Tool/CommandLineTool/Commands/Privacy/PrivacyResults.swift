// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ArgumentParser
import HTTPCalls
import PortalAPI
import Primitives
import Tenancy
import Text
import Transport

struct PrivacyList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the privacy requests with their deadlines, the newest first.",
        discussion: """
            EXAMPLES:
              myelin privacy list
              myelin privacy list --state incomplete
            """)
    static let endpoint = PrivacyEndpoints.list
    static let format = ListFormat<PrivacyItem>(
        "requests", whenEmpty: "no privacy requests",
        columns: ["REQUEST", "KIND", "PEOPLE", "FOUND", "STATE", "DUE", "REFERENCE"]
    ) {
        [
            $0.id, $0.kind.rawValue, "\($0.subjectCount)", $0.foundCount.map { "\($0)" } ?? "-", $0.standing,
            $0.due.text.prefix(10) + ($0.isOverdue ? " (overdue)" : ""), $0.reference,
        ]
    }

    @Option(help: "Only those that are running, incomplete, done or closed.")
    var state: String?

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(query: ["state": state]) }
}

struct PrivacyShow: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows a request with its verdict, and what it has found in each topic.",
        discussion: """
            EXAMPLES:
              myelin privacy show 3f9c2a7be0d1 --wait
            """, aliases: ["describe"])

    @Argument(help: "The request, as 'privacy list' shows it.")
    var id: String

    @Flag(help: "Return only once the request has finished, and fail if it is incomplete.")
    var wait = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await portal.show(privacyRequest: id, waiting: wait, as: common.output, in: context)
    }
}

struct PrivacyReport: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Prints the certificate or report of a request that has finished.",
        discussion: """
            The audit log has the SHA-256 of exactly this output.

            EXAMPLES:
              myelin privacy report 3f9c2a7be0d1 > certificate.txt
            """)
    static let endpoint = PrivacyEndpoints.report

    @Argument(help: "The request, as 'privacy list' shows it.")
    var id: String

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(id) }
}

struct PrivacyDownload: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "download", abstract: "Saves the records of an export as JSON lines, unmasked.",
        discussion: """
            Only you can read the file. Each download is audited.

            EXAMPLES:
              myelin privacy download 3f9c2a7be0d1 --to records.jsonl
            """)

    /// The file is held in memory, so that an export that breaks off leaves no file.
    private static let byteCountMax = 1 << 30
    private static let milliseconds: Int64 = 3_600_000

    @Argument(help: "The request, as 'privacy list' shows it.")
    var id: String

    @Option(name: .customLong("to"), help: ArgumentHelp("The file to write.", valueName: "file"), completion: .file())
    var path: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var portal = portal
        (portal.client.milliseconds, portal.client.bodyByteCountMax) = (Self.milliseconds, Self.byteCountMax)
        let lines = try await portal.success(of: PortalCall(PrivacyEndpoints.export, id)).body
        try WholeFile.write(String(decoding: lines, as: UTF8.self), to: path)
        let count = Int64(lines.count { $0 == UInt8(ascii: "\n") })
        let document: JSONValue = ["path": .string(path), "lineCount": .integer(count)]
        try context.show(Sentence("wrote \(Wording.count(count, "line")) to \(path)", document), as: common.output)
    }
}

struct PrivacyAudit: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit", abstract: "Searches the audit log through the portal, the newest first.",
        discussion: """
            Unlike 'audit search', it needs no right in the cluster.

            EXAMPLES:
              myelin privacy audit --resource 'privacy*:3f9c2a7be0d1'
              myelin privacy audit --user ann@example.com --since 2027-03-01
            """)

    @Option(help: ArgumentHelp("Who did it, or whom it was about.", valueName: "name"))
    var user: String?

    @Option(help: ArgumentHelp("What it was about: orders, topic:orders, group:*.", valueName: "name"))
    var resource: String?

    @Option(help: ArgumentHelp("A part of the action's name.", valueName: "text"))
    var action: String?

    @Option(help: ArgumentHelp("The first day or time, or an age such as 2h.", valueName: "time"))
    var since: String?

    @Option(help: "How many at most.")
    var limit = 50

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var (records, cursor) = ([AuditRecordView](), String?.none)
        repeat {
            let query: KeyValuePairs<String, String?> = [
                "user": user, "resource": resource, "action": action, "since": since, "cursor": cursor,
                "environment": environment.environment, "limit": "\(min(500, limit - records.count))",
            ]
            let page = try await portal.call(PortalCall(PlatformEndpoints.audit, query: query))
            (records, cursor) = (records + page.items, page.next)
        } while cursor != nil && records.count < limit
        let list = try BodyList(
            "records", records, columns: ["TIME", "WHO", "WHAT", "OUTCOME", "ABOUT"], empty: "no record fits"
        ) { [$0.time.text, $0.user, $0.action, $0.outcome, $0.resources.joined(separator: ", ")] }
        try context.show(list, as: common.output)
    }
}

extension PortalSession {
    /// The wait has no deadline, because a request may take hours. It goes on if the tool is interrupted.
    func show(
        privacyRequest id: String, waiting: Bool, of given: GivenSubjects = GivenSubjects(), as format: OutputFormat,
        in context: CommandEnvironment
    ) async throws {
        var request = try await verbatim(PortalCall(PrivacyEndpoints.request, id))
        var told: Set<String> = []
        while waiting, request.state == .running {
            try await Task.sleep(for: .milliseconds(500))
            request = try await verbatim(PortalCall(PrivacyEndpoints.request, id))
            for line in request.progress?.awaited ?? [] where told.insert(line).inserted {
                context.console.note(line.printable)
            }
        }
        let places = try await verbatimList(PrivacyEndpoints.places, id)
        try context.show(PrivacyRequestReport(request: request, places: places), as: format)
        given.tell(notFound: request.notFound, in: context)
        guard waiting, request.state != .done else { return }
        throw Failure(
            "privacy request \(id) is \(request.state)",
            advice: request.state == .incomplete ? ["Do what its verdict says; then: myelin privacy repeat \(id)"] : [])
    }
}

private struct PrivacyRequestReport: Report {
    /// Those that there is something to tell about come first.
    private static let placeCountMax = 50

    let request: Verbatim<PrivacyItem>
    let places: [Verbatim<PrivacyPlaceItem>]

    var document: JSONValue { request.document.adding(["places": .array(places.map(\.document))]) }

    func lines(on terminal: Terminal) -> [String] {
        let item = request.value
        let head =
            "privacy request \(item.id) to \(item.kind) \(item.people): \(item.standing), due \(item.due.text.prefix(10))"
        let table = Table(
            [.text("ENVIRONMENT"), .text("TOPIC"), .text("HOW"), .text("RESULT")],
            places.prefix(Self.placeCountMax).map(\.value).map {
                [Cell($0.environment), Cell($0.topic), Cell($0.method), Cell($0.summary)]
            })
        let more = Int64(places.count - Self.placeCountMax)
        let next =
            item.state == .running
            ? ["Follow it: myelin privacy show \(item.id) --wait"]
            : ["The \(item.isCertified ? "certificate" : "report"): myelin privacy report \(item.id)"]
                + (item.exportEndsAt == nil ? [] : ["The records: myelin privacy download \(item.id) --to FILE"])
        return .sections(
            ([head, item.summary].compactMap(\.self) + (item.progress?.awaited ?? [])).map(\.printable),
            table.section(on: terminal) + (more > 0 ? ["and \(Wording.count(more, "more topic"))"] : []),
            item.verdict?.verdict.lines(on: terminal) ?? [], next)
    }
}

extension PrivacyItem {
    var people: String { Wording.count(subjectCount, "person", plural: "people") }
    fileprivate var standing: String { isCertified ? "certified" : state.rawValue }
}

extension PrivacyReportView: Tabular {
    /// The lines of the text, so that a file of the output has the report's hash.
    func lines(on terminal: Terminal) -> [String] {
        text.dropLast().split(separator: "\n", omittingEmptySubsequences: false).map { String($0).printable }
    }
}
