// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Foundation
import PortalAPI
import Primitives
import Settings
import Text
import WireProtocol

struct DoctorAcknowledge: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "acknowledge", abstract: "Accepts a finding until a date.",
        discussion: """
            The doctor still shows the finding and its effects, but they do not change its exit status unless they \
            get worse. This needs AlterConfigs on the cluster, and is audited.

            EXAMPLES:
              myelin doctor acknowledge zones 'zone a' --until 2027-12-31 \\
                --reason 'A third zone is ordered'
            """)

    @OptionGroup var name: FindingName

    @Option(
        help: ArgumentHelp("The last day, at most a year from now.", valueName: "date"),
        transform: explained { try Moment(reading: $0) })
    var until: Moment

    @Option(help: "Why the finding is acceptable.")
    var reason: String

    @Option(help: "The worst severity to accept, also of a finding that is yet to come. Default: the present one.")
    var severity: AcknowledgedFinding.Severity?

    @OptionGroup var common: CommonOptions

    func validate() throws {
        let longest = entry(upTo: .critical)
        guard longest.isInForce(at: Date.timestamp) else {
            throw ValidationError("--until must be in the future, and at most a year from now")
        }
        guard AcknowledgedFinding(longest.text) != nil else {
            throw ValidationError(
                "Check, subject and reason must not be empty, and must fit into \(AcknowledgedFinding.byteCountMax) bytes"
            )
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let stored = try await node.client.acknowledgements()
        let entry = entry(upTo: try await acceptedSeverity(node))
        let outdated = stored.filter { name.matches($0) || $0.until < Date.timestamp }
        guard stored.count - outdated.count < AcknowledgedFinding.countMax else {
            throw Failure(
                "the cluster has \(AcknowledgedFinding.countMax) acknowledgements, which is the limit",
                advice: ["Withdraw one of them: myelin doctor acknowledgements"])
        }
        try await node.client.alterAcknowledgements(.subtract, outdated)
        try await node.client.alterAcknowledgements(.append, [entry])
        try context.show(AcknowledgementReport(entries: [entry], verb: "acknowledged"), as: common.output)
    }

    private func entry(upTo severity: AcknowledgedFinding.Severity) -> AcknowledgedFinding {
        AcknowledgedFinding(
            check: name.check, subject: name.subject, severity: severity, until: until.timestamp, reason: reason)
    }

    private func acceptedSeverity(_ node: NodeSession) async throws -> AcknowledgedFinding.Severity {
        // The broker refuses a check that does not exist.
        let alone = try await node.client.doctor(checks: [name.check])
        if let severity { return severity }
        // Only a run of all checks has the effects.
        let problems = (try await node.client.doctor().findings + alone.findings).filter(\.isProblem)
        let named = problems.filter { $0.check == name.check && $0.subject == name.subject }
        let covered = named + problems.filter { named.contains(where: $0.isEffect) }
        let present = Set(covered.map { "\($0.severity)" })
        guard let worst = AcknowledgedFinding.Severity.allCases.last(where: { present.contains($0.rawValue) }) else {
            throw Failure(
                "the check \(name.check) has no warning or error for '\(name.subject)'",
                advice: ["Its subjects: myelin doctor \(name.check)", "To acknowledge it in advance, add --severity."])
        }
        return worst
    }
}

struct DoctorAcknowledgements: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "acknowledgements", abstract: "Lists the acknowledged findings.",
        discussion: """
            One that has expired is listed until the next finding is acknowledged.

            EXAMPLES:
              myelin doctor acknowledgements
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try context.show(AcknowledgementReport(entries: try await node.client.acknowledgements()), as: common.output)
    }
}

struct DoctorWithdraw: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "withdraw", abstract: "Withdraws the acknowledgement of a finding.",
        discussion: """
            EXAMPLES:
              myelin doctor withdraw zones 'zone a'
            """)

    @OptionGroup var name: FindingName
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let entries = try await node.client.acknowledgements().filter(name.matches)
        guard !entries.isEmpty else {
            throw Failure(
                "\(name.check) of '\(name.subject)' is not acknowledged",
                advice: ["List those that are: myelin doctor acknowledgements"])
        }
        try await node.client.alterAcknowledgements(.subtract, entries)
        try context.show(AcknowledgementReport(entries: entries, verb: "withdrew"), as: common.output)
    }
}

struct FindingName: ParsableArguments {
    @Argument(help: "The check, which the doctor prints in brackets after the finding.")
    var check: String

    @Argument(help: "What the doctor prints before the finding, such as 'broker 2'.")
    var subject: String

    func matches(_ entry: AcknowledgedFinding) -> Bool { entry.check == check && entry.subject == subject }
}

extension AcknowledgedFinding.Severity: ExpressibleByArgument {}

private struct AcknowledgementReport: Report {
    let entries: [AcknowledgedFinding]
    /// What was done to the entries; nil for a listing.
    var verb: String?

    var document: JSONValue {
        let documents = entries.map { entry -> JSONValue in
            [
                "check": .string(entry.check), "subject": .string(entry.subject),
                "severity": .string(entry.severity.rawValue), "until": .time(entry.until),
                "reason": .string(entry.reason),
            ]
        }
        return ["acknowledgements": .array(documents)]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !entries.isEmpty else { return ["no finding is acknowledged"] }
        return entries.map { entry in
            let state = verb ?? (entry.isInForce(at: Date.timestamp) ? "in force:" : "not in force:")
            let terms = "up to \(entry.severity.rawValue), until \(TimeText.format(entry.until))"
            return "\(state) \(entry.check) of '\(entry.subject)' (\(terms)): \(entry.reason)".printable
        }
    }
}

extension AdminClient {
    fileprivate func acknowledgements() async throws -> [AcknowledgedFinding] {
        let description = try await describeConfigs([.broker(nil)]).first
        if let error = description?.error { throw error }
        return AcknowledgedFinding.list(
            description?.entries.first { $0.name == AcknowledgedFinding.settingName }?.value)
    }

    /// Appends or subtracts, so that two operators do not overwrite each other's entries.
    fileprivate func alterAcknowledgements(_ operation: Admin.ConfigOperation, _ entries: [AcknowledgedFinding])
        async throws
    {
        guard !entries.isEmpty else { return }
        var change = Admin.ConfigAlteration()
        change.name = AcknowledgedFinding.settingName
        change.operation = operation
        change.value = entries.map(\.text).joined(separator: ",")
        var alteration = Admin.ConfigResourceAlteration()
        alteration.resource = .broker(nil)
        alteration.alterations = [change]
        if let error = try await alterConfigs([alteration]).first?.error { throw error }
    }
}
