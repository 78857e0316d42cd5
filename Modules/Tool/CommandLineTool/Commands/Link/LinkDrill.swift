// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct LinkDrill: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "drill", abstract: "Runs a disaster recovery drill, without affecting clients.",
        discussion: """
            Compares records, group offsets, ACLs and schemas with the source, and connects to the standby's \
            listeners as a client of the source would. Exits with 1 if the standby lacks \
            something, or if a check cannot be made. The link keeps the result, for 'myelin link status', the metrics \
            and the doctor.

            EXAMPLES:
              myelin link drill east
              myelin link drill east --timeout 5m --output json > drill.json
            """)

    @Argument(help: "The link.", completion: .links)
    var name: String

    @Option(
        help: ArgumentHelp(
            "How long the mirrors may take to reach the ends that the source has now.", valueName: "duration"))
    var timeout = SecondsArgument(seconds: Admin.LinkDrillRequest.timeoutMillisecondsDefault / 1_000)

    @Flag(name: .customLong("dry-run"), help: "Do not keep the result.")
    var validateOnly = false

    @OptionGroup var common: CommonOptions

    func validate() throws {
        let limit = Admin.LinkDrillRequest.timeoutMillisecondsMax
        guard (1...limit).contains(timeout.milliseconds) else {
            throw ValidationError("--timeout must be above 0 and at most \(limit / 60_000)m")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let drill = try await node.client.call(
            Admin.linkDrill,
            .with { ($0.name, $0.timeoutMilliseconds, $0.validateOnly) = (name, timeout.milliseconds, validateOnly) })
        let report = DrillReport(name: name, drill: drill, isKept: !validateOnly)
        try context.show(SuggestingReport(report, node.connection), as: common.output)
        if !drill.hasPassed { throw UnhealthyResult() }
    }
}

private struct DrillReport: Report {
    let name: String
    let drill: Admin.LinkDrillResponse
    let isKept: Bool

    var document: JSONValue {
        [
            "name": .string(name), "hasPassed": .boolean(drill.hasPassed), "time": .time(drill.time),
            "durationMilliseconds": .integer(drill.durationMilliseconds), "isKept": .boolean(isKept),
            "checks": .array(drill.checks.map(\.document)), "verdict": drill.verdict.document,
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        let outcome = drill.hasPassed ? "passed: this cluster could take over" : "failed"
        return drill.verdict.lines(on: terminal) + ["", "The drill of link \(name) has \(outcome).".printable]
    }
}
