// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Foundation
import PortalAPI
import Primitives
import Tenancy
import Text
import WireProtocol

struct GroupResetOffsets: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset-offsets", abstract: "Resets the committed offsets of a group that has no members.",
        discussion: """
            Shows for each partition where the group stands and where it would stand, and asks; without a terminal it needs \
            --yes. The consumers have to stop first. In a terminal or with --wait it waits for that, and otherwise a \
            group with members is refused. For a share group it moves the start offsets, and forgets the delivery \
            counts of the records in flight. With --topic it creates a group that does not exist; --type says of which \
            kind.

            EXAMPLES:
              myelin group reset-offsets billing --to earliest --dry-run
              myelin group reset-offsets billing --to 2026-03-01T12:00:00Z --topic orders
              myelin group reset-offsets billing --to 2h --topic orders:0,1 --yes
              myelin group reset-offsets billing --to -100 --yes
              myelin group reset-offsets billing --to 1201 --topic orders:2 --wait --yes
              myelin group reset-offsets workers --type share --topic jobs --to earliest
            """)

    @Argument(help: "Group.", completion: .groups)
    var id: String

    @Option(
        parsing: .unconditional, help: ArgumentHelp(OffsetTargetText.help, valueName: "target"),
        transform: explained { (text: $0, target: try OffsetTargetText.read($0, now: Date.timestamp)) })
    var to: (text: String, target: Admin.OffsetTarget)

    @Option(
        help: ArgumentHelp(
            "Only in this topic, or in these partitions of it: orders or orders:0,2-5. Default: in all partitions of the topics that the group has committed offsets for.",
            valueName: "topic[:set]"))
    var topic: [TopicSelection] = []

    @Option(
        help: ArgumentHelp(
            "What the group is, or becomes if it is new: consumer or share. Default for a new group: share if it has only settings of share groups, else consumer.",
            valueName: "type"))
    var type: String?

    @OptionGroup var patience: GroupWaitOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if let type, !["consumer", "share"].contains(type) {
            throw ValidationError("'\(type)' is not a valid value for --type. Use consumer or share.")
        }
    }

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let target = to.target
        if target.kind == .timestamp || target.kind == .duration {
            let age = Date.timestamp.advanced(byMilliseconds: -target.durationMilliseconds)
            context.console.note("--to is \(TimeText.format(target.kind == .timestamp ? target.timestamp : age))")
        }
        let selection = topic.map(\.message)
        let planned = try await patience.onceStopped(id, isDryRun: confirmation.validateOnly, in: context) {
            try await reset(cluster, selection, target, validateOnly: true)
        }
        let plan = planned.partitions
        if let doubt = target.doubt(typedAs: to.text, reaching: plan.map(\.newOffset.rawValue), at: Date.timestamp) {
            throw Failure.usage("'\(to.text)' \(doubt): write one of these")
        }
        let new = planned.isNew && type == nil ? planned.groupType : nil
        if confirmation.validateOnly {
            return try await show(plan, OffsetResetReport(resets: plan, isPlan: true, newType: new), cluster, context)
        }
        for reset in plan { try await cluster.check(reset, about: .other("\(reset.topic)-\(reset.partition)")) }
        guard !plan.isEmpty else {
            throw Failure(
                "group '\(id)' has no committed offsets to move",
                advice: ["Name partitions with --topic to give it some."])
        }
        let lines = OffsetResetReport(resets: plan, isPlan: true, newType: new).lines(on: context.terminal)
        let count = Wording.count(plan.count, "partition")
        try context.confirm(
            (context.terminal.isInteractive ? lines : [])
                + [
                    "This moves the committed offsets of group \(id) in \(count) on \(cluster.place) to \(to.text)."
                ],
            "Move the offsets?", unless: confirmation.yes)
        let done = try await patience.onceStopped(id, isDryRun: false, in: context) {
            try await reset(cluster, selection, target, validateOnly: false).partitions
        }
        try await show(done, OffsetResetReport(resets: done, isPlan: false, newType: new), cluster, context)
    }

    /// How long to retry. A cluster's first group creates its coordinator, which takes a moment.
    private static let retryTimeout = Duration.seconds(5)

    private func reset(
        _ cluster: some ClusterSession, _ selection: [Admin.TopicPartitions], _ target: Admin.OffsetTarget,
        validateOnly: Bool,
        until deadline: ContinuousClock.Instant = .now + retryTimeout
    ) async throws -> Admin.GroupOffsetResetResponse {
        do {
            return try await cluster.resetOffsets(
                .with {
                    ($0.groupID, $0.selection, $0.target) = (id, selection, target)
                    ($0.validateOnly, $0.groupType) = (validateOnly, type ?? "")
                })
        } catch let error as RPCError {
            if error.code == .unavailable, .now < deadline {
                try await Task.sleep(for: .milliseconds(100))
                return try await reset(cluster, selection, target, validateOnly: validateOnly, until: deadline)
            }
            guard error.code == .notFound else { throw error }
            throw await cluster.failure(error, about: .group(id))
        }
    }

    private func show(
        _ resets: [Admin.OffsetReset], _ report: OffsetResetReport, _ cluster: some ClusterSession,
        _ context: CommandEnvironment
    ) async throws {
        try await cluster.show(resets, report, as: common.output, in: context) {
            .other("\($0.topic)-\($0.partition)")
        }
    }
}

/// The wait of a command that needs a group without members.
struct GroupWaitOptions: ParsableArguments {
    /// The reason of the refusal for a group that has members.
    static let membersReason = "NON_EMPTY_GROUP"

    @Flag(help: "Wait for the consumers to stop, also without a terminal or in a dry run.")
    var wait = false

    @Option(help: ArgumentHelp("How long to wait for the consumers to stop.", valueName: "duration"))
    var timeout = DurationArgument(milliseconds: 600_000)

    /// Repeats a call while it is refused for the group's members.
    func onceStopped<Plan>(
        _ group: String, isDryRun: Bool, in context: CommandEnvironment, _ plan: () async throws -> Plan
    )
        async throws -> Plan
    {
        let waits = wait || (context.terminal.isInteractive && !isDryRun)
        let start = ContinuousClock.now
        var hasTold = false
        while true {
            do {
                return try await plan()
            } catch
                where (error as? RPCError)?.reason == Self.membersReason
                || (error as? PortalRefusal)?.problem.code == ProblemCode(.hasMembers)
            {
                guard waits, start.duration(to: .now) < .milliseconds(timeout.milliseconds) else { throw error }
                if !hasTold { context.console.note("waiting for the consumers of group \(group) to stop".printable) }
                hasTold = true
                try await Task.sleep(for: .seconds(1))
            }
        }
    }
}

struct OffsetResetReport: Report {
    let resets: [Admin.OffsetReset]
    let isPlan: Bool
    /// The type of a group that the reset creates, unless the operator has chosen it.
    var newType: String?

    var document: JSONValue {
        [
            "partitions": .array(
                resets.map {
                    [
                        "topic": .string($0.topic), "partition": .integer($0.partition.rawValue),
                        "previousOffset": .optional($0.previousOffset?.rawValue),
                        "newOffset": .integer($0.newOffset.rawValue), "moved": .boolean(!isPlan && $0.error == nil),
                        "error": .error($0.error),
                    ]
                })
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !resets.isEmpty else { return ["no offsets to move"] }
        var table = Table([
            .text("TOPIC"), .number("PARTITION"), .number("COMMITTED"), .number(isPlan ? "WOULD BE" : "NOW"),
            .number("MOVES BY"),
        ])
        for reset in resets where reset.error == nil {
            let distance = reset.previousOffset.map { reset.newOffset.distance(from: $0) }
            table.add([
                Cell(reset.topic), "\(reset.partition)", Cell(reset.previousOffset.map { "\($0)" } ?? "-"),
                "\(reset.newOffset)", Cell(distance.map { ($0 > 0 ? "+" : "") + Wording.grouped($0) } ?? "-"),
            ])
        }
        guard let newType else { return table.lines(on: terminal) }
        let other = newType == "share" ? "consumer" : "share"
        let hint = "For a \(other) group, \(isPlan ? "add" : "delete it and repeat this with") --type \(other)."
        return table.lines(on: terminal) + [
            "", "The group is new, and \(isPlan ? "becomes" : "is") a \(newType) group. \(hint)",
        ]
    }
}
