// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Foundation
import MyelinClient
import Primitives
import Text
import ToolRecords
import WireProtocol

struct TopicTrim: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "trim", abstract: "Permanently deletes the oldest records of a topic.",
        discussion: """
            Removes every record below an offset, or older than a time, from each partition that is named. Says what will be \
            lost and asks; without a terminal it needs --yes. Offsets are counted, not records: those of transactions' \
            markers, too.

            EXAMPLES:
              myelin topic trim orders --before end --dry-run
              myelin topic trim orders --before 1 --partitions 0 --dry-run
              myelin topic trim orders --before 7d --dry-run
              myelin topic trim orders --before 2026-03-01T12:00Z --dry-run
              myelin topic trim orders --before end --yes
            """)

    @Argument(help: "Topic.", completion: .topics)
    var name: String

    @Option(
        help: ArgumentHelp(
            "First offset to keep, end to keep nothing, an age such as 1h, an ISO 8601 time, or @MILLISECONDS since 1970.",
            valueName: "offset|end|time"),
        transform: explained(TrimEnd.init(reading:)))
    var before: TrimEnd

    @Option(help: ArgumentHelp("Only these, for example 0,2-5.", valueName: "set"))
    var partitions: PartitionSet?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let topic = try await node.describe(name)
        let chosen = partitions?.partitions ?? topic.partitions.map(\.partition)
        let offsets = try await offsets(of: chosen.map { TopicPartition(topic: name, partition: $0) }, on: node)
        let trims = chosen.map { partition in
            Admin.PartitionTrim.with {
                ($0.topic, $0.partition) = (name, partition)
                $0.beforeOffset = offsets[TopicPartition(topic: name, partition: partition)] ?? TrimEnd.highWatermark
            }
        }
        if let time = before.timestamp {
            let remark = time > Date.timestamp ? " (in the future)" : ""
            context.console.note("--before is \(TimeText.format(time))\(remark)")
        }
        let planned = try await node.client.trimPartitions(trims, validateOnly: true)
        if confirmation.validateOnly || confirmation.yes, let fate = topic.fateOfCopies { context.console.note(fate) }
        if confirmation.validateOnly { return try await show(planned, "would delete", node, context) }
        if let error = planned.failed.first?.error {
            guard error.reason == "OFFSET_OUT_OF_RANGE" else { throw error }
            throw Failure(
                error.message,
                advice: [
                    "--before takes end, a time, or an offset between the start and the end of each partition that is named.",
                    "To see them: myelin topic describe \(name)",
                ])
        }
        let count = planned.reduce(0) { $0 + $1.recordCount }
        let from = planned.count == 1 ? "partition \(planned[0].partition)" : "\(planned.count) partitions"
        try context.confirm(
            [
                "This deletes the oldest \(Wording.count(count, "record")) of \(from) of topic \(name) from "
                    + "\(node.address.text). It cannot be undone." + (topic.fateOfCopies.map { " \($0)" } ?? "")
            ], "Delete the records?", unless: confirmation.yes)
        try await show(try await node.client.trimPartitions(trims), "deleted", node, context)
    }

    /// The first offsets to keep; none where everything goes that is there when it is done.
    private func offsets(
        of partitions: [TopicPartition], on node: NodeSession
    ) async throws -> [TopicPartition: Offset] {
        switch before {
        case .end: [:]
        case .offset(let offset): Dictionary(uniqueKeysWithValues: partitions.map { ($0, offset) })
        case .time(let time):
            try await node.withClient { client in
                // Where no record is that young all go that are here now, and none that comes later.
                let ends = try await client.offsets(of: partitions, at: .latest)
                return try await client.offsets(of: partitions, at: .at(time)).merging(ends) { found, _ in found }
            }
        }
    }

    private func show(
        _ outcomes: [Admin.PartitionTrimOutcome], _ verb: String, _ node: NodeSession, _ context: CommandEnvironment
    ) async throws {
        let report = OutcomeReport(
            outcomes: outcomes, listName: "partitions",
            line: {
                "\(verb) \(Wording.count($0.recordCount, "record")) of \($0.topic)-\($0.partition), "
                    + "which \(confirmation.validateOnly ? "would then begin" : "begins") at offset \($0.logStartOffset)"
            },
            fields: {
                [
                    .init("topic", .string($0.topic)), .init("partition", .integer($0.partition.rawValue)),
                    .init("previousLogStartOffset", .integer($0.previousLogStartOffset.rawValue)),
                    .init("logStartOffset", .integer($0.logStartOffset.rawValue)),
                    .init("trimmed", .boolean($0.error == nil && !confirmation.validateOnly)),
                ]
            })
        try await node.show(outcomes, report, as: common.output, in: context) {
            .other("\($0.topic)-\($0.partition)")
        }
    }
}

/// Up to where records are deleted.
enum TrimEnd {
    /// How the node is told of the end.
    static let highWatermark = Offset(-1)
    /// Allows for a time that was taken from the clock of another machine.
    private static let futureMillisecondsMax: Int64 = 5 * 60_000
    private static let forms = "end, an offset, an ISO 8601 time, @MILLISECONDS since 1970, or an age such as 7d."

    case end
    case offset(Offset)
    case time(Timestamp)

    init(reading text: String) throws {
        let now = Date.timestamp
        switch try StartText.read(text, now: now, help: Self.forms) {
        case .latest: self = .end
        case .offset(let offset): self = .offset(offset)
        case .time(let time) where time > now.advanced(byMilliseconds: Self.futureMillisecondsMax):
            throw ValidationError(
                "is in the future, so even the newest records would be deleted. Check the year, the time zone (UTC by "
                    + "default) and the unit (@ takes milliseconds), or write end to keep nothing.")
        case .time(let time): self = .time(time)
        case .earliest, .countFromEnd: throw ValidationError("is not a valid position. Use \(Self.forms)")
        }
    }

    var timestamp: Timestamp? { if case .time(let time) = self { time } else { nil } }
}

extension Admin.PartitionTrimOutcome {
    fileprivate var recordCount: Int64 { max(logStartOffset.distance(from: previousLogStartOffset), 0) }
}

extension Admin.TopicDescription {
    /// What moving the topic's log start does to its mirrors, tables and sinks; nil if none is announced.
    var fateOfCopies: String? {
        guard !copies.isEmpty else { return nil }
        let names = copies.filter(\.isMirror).map { "\($0.mirrorName) in \($0.place)" }.joined(separator: ", ")
        let mirrors = "These mirrors lose those records too, unless they have a retention of their own: \(names)."
        let others = copies.filter { !$0.isMirror }.map { "The \($0.place) keeps the rows that it has." }
        return ((names.isEmpty ? [] : [mirrors]) + others).joined(separator: " ").printable
    }
}

extension NodeSession {
    /// A topic that must exist; else the failure names the nearest one that does.
    func describe(_ name: String) async throws -> Admin.TopicDescription {
        guard let topic = try await client.describeTopics([name]).first else {
            throw Failure("the node says nothing about topic '\(name)'")
        }
        try await check(topic, about: .topic(name))
        return topic
    }
}
