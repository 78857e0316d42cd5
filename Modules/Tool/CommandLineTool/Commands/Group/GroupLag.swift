// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text

struct GroupLag: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "lag", abstract: "Shows consumer lag, in records and in time.",
        discussion: """
            LAG counts the records from the first unread one to the end. BEHIND is the age of the first unread record, by its \
            timestamp: what a reader of the group's results waits for. Both are unknown, -, where the group has committed \
            nothing; the total is that of the others, and says what it leaves out.

            A share group has a START offset, below which all records are finished. Its LAG counts the records that are not \
            finished, and IN FLIGHT those among them that have been delivered.

            EXAMPLES:
              myelin group lag
              myelin group lag billing
              myelin group lag billing --topic orders
              myelin group lag --output json | jq '.groups[].recordLag'
            """)

    @Argument(help: "Groups. Default: all.", completion: .groups)
    var ids: [String] = []

    @Option(help: ArgumentHelp("Only in these topics.", valueName: "topic"))
    var topic: [String] = []

    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let groups = try await cluster.groupLag(ids, topics: topic)
        let report = GroupLagReport(groups: groups, showsPartitions: !ids.isEmpty)
        try await cluster.show(groups, report, as: common.output, in: context) { .group($0.groupID) }
    }
}

struct GroupLagReport: Report {
    let groups: [Admin.GroupLag]
    /// Whether to show a line for each partition instead of one for each group.
    let showsPartitions: Bool

    var document: JSONValue { ["groups": .array(groups.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        guard !groups.isEmpty else { return ["no groups"] }
        guard showsPartitions else { return summary.lines(on: terminal) + groups.flatMap(\.obstacleLines) }
        var lines: [String] = []
        for group in groups.succeeded {
            if !lines.isEmpty { lines.append("") }
            let name = TextStyle.bold.applied(to: group.groupID.printable, on: terminal)
            lines.append("\(name)  \(group.state.printable)")
            lines += table(group).lines(on: terminal)
            lines += group.leftOut.map { "and \($0)" }
            lines += group.obstacleLines
        }
        return lines
    }

    private var summary: Table {
        var table = Table([
            .text("GROUP"), .text("STATE"), .number("PARTITIONS"), .number("LAG"), .number("BEHIND"),
            .text("LEFT OUT"),
        ])
        for group in groups.succeeded {
            table.add([
                Cell(group.groupID), Cell(group.state), "\(group.partitions.count)",
                Cell(shown(records: group.knownRecordLag)), Cell(shown(milliseconds: group.knownTimeLag)),
                Cell(group.leftOut.joined(separator: "; ")),
            ])
        }
        return table
    }

    private func table(_ group: Admin.GroupLag) -> Table {
        let isShare = group.groupType == "share"
        var table = Table(
            [
                .text("TOPIC"), .number("PARTITION"), .number(isShare ? "START" : "COMMITTED"), .number("END"),
                .number("LAG"), .number("BEHIND"),
            ] + (isShare ? [.number("IN FLIGHT")] : [.text("CLIENT"), .text("HOST")]))
        for partition in group.partitions {
            let cells: [Cell] = [
                Cell(partition.topic), "\(partition.partition)", Cell(partition.committedOffset.map { "\($0)" } ?? "-"),
                partition.error == nil ? "\(partition.highWatermark)" : "-", Cell(shown(records: partition.recordLag)),
                Cell(shown(milliseconds: partition.timeLagMilliseconds)),
            ]
            let readers =
                isShare
                ? [Cell(shown(records: partition.inFlightCount))]
                : [Cell(partition.clientID), Cell(partition.clientHost)]
            table.add(cells + readers)
        }
        let total: [Cell] = [
            Cell("total", .bold), "\(group.partitions.count)", "", "",
            Cell(shown(records: group.knownRecordLag), .bold), Cell(shown(milliseconds: group.knownTimeLag), .bold),
        ]
        let inFlightCount = group.partitions.compactMap(\.inFlightCount).reduce(0, +)
        table.add(total + (isShare ? [Cell(shown(records: inFlightCount), .bold)] : ["", ""]))
        return table
    }

    private func shown(records: Int64?) -> String { records.map { Wording.grouped($0) } ?? "-" }
    private func shown(milliseconds: Int64?) -> String {
        milliseconds.map { Wording.compactDuration(milliseconds: $0) } ?? "-"
    }
}

extension Admin.GroupLag {
    fileprivate var knownRecordLag: Int64? { recordLag < 0 ? nil : recordLag }
    fileprivate var knownTimeLag: Int64? { timeLagMilliseconds < 0 ? nil : timeLagMilliseconds }

    fileprivate var obstacleLines: [String] {
        obstacles.map { "Group \(groupID) is blocked: \($0.reason). \($0.remedy)".printable }
    }

    /// What the total does not count.
    fileprivate var leftOut: [String] {
        let (partitions, records) = uncommitted
        let silent = unansweredPartitionCount
        var leftOut: [String] = []
        if partitions > 0 {
            leftOut.append(
                "\(Wording.count(Int64(partitions), "partition")) without a commit, \(Wording.count(records, "record"))"
            )
        }
        if silent > 0 { leftOut.append("\(Wording.count(Int64(silent), "partition")) without an answer") }
        return leftOut
    }

    fileprivate var document: JSONValue {
        [
            "groupId": .string(groupID), "state": .string(state), "recordLag": .optional(knownRecordLag),
            "timeLagMilliseconds": .optional(knownTimeLag), "groupType": .string(groupType),
            "uncommittedPartitionCount": .integer(Int64(uncommitted.partitionCount)),
            "uncommittedRecordCount": .integer(uncommitted.recordCount),
            "unansweredPartitionCount": .integer(Int64(unansweredPartitionCount)),
            "partitions": .array(partitions.map(\.document)), "obstacles": .fields(of: obstacles),
            "error": .error(error),
        ]
    }
}

extension Admin.PartitionLag {
    fileprivate var document: JSONValue {
        [
            "topic": .string(topic), "partition": .integer(partition.rawValue),
            "committedOffset": .optional(committedOffset?.rawValue),
            "logStartOffset": .integer(logStartOffset.rawValue), "highWatermark": .integer(highWatermark.rawValue),
            "recordLag": .optional(recordLag), "timeLagMilliseconds": .optional(timeLagMilliseconds),
            "memberId": .string(memberID), "clientId": .string(clientID), "clientHost": .string(clientHost),
            "inFlightCount": .optional(inFlightCount), "error": .error(error),
        ]
    }
}
