// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct TopicList: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists topics with their size.",
        discussion: """
            RECORDS counts offsets. It is marked with ≤ where some of them may have no record: in a compacted topic, and in \
            a cluster that has had transactions, whose markers take offsets too.

            EXAMPLES:
              myelin topic list
              myelin topic list 'orders*'
              myelin topic list --sort size
              myelin topic list --internal
              myelin topic list --output json | jq -r '.topics[].name'
            """)

    @Argument(help: "Names, or patterns with * and ?.", completion: .topics)
    var patterns: [String] = []

    @Flag(help: "Include internal topics.")
    var `internal` = false

    @Option(help: "Order: by name, or the largest first.")
    var sort = TopicOrder.name

    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> { ["--internal": `internal`] }

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let wanted = patterns.map { NamePattern($0) }
        let prefixes = wanted.count > Admin.prefixCountMax ? [] : wanted.map(\.prefix)
        let answer = try await cluster.listTopics(prefixes: prefixes, includingInternal: `internal`)
        let topics = answer.topics.filter { topic in
            wanted.isEmpty || wanted.contains { $0.matches(topic.name) }
        }.sorted(by: sort.precedes)
        try cluster.show(TopicListReport(topics: topics), as: common.output, in: context)
        for broker in answer.unreachable { context.console.tell(broker.error.message) }
    }
}

/// How topics are listed.
enum TopicOrder: String, CaseIterable, ExpressibleByArgument {
    case name, size, records, partitions

    func precedes(_ one: Admin.TopicSummary, _ other: Admin.TopicSummary) -> Bool {
        let (left, right) =
            switch self {
            case .name: (Int64(0), Int64(0))
            case .size: (one.byteCount, other.byteCount)
            case .records: (one.recordCount, other.recordCount)
            case .partitions: (Int64(one.partitionCount), Int64(other.partitionCount))
            }
        return left == right ? one.name < other.name : left > right
    }
}

struct TopicListReport: Report {
    let topics: [Admin.TopicSummary]

    var document: JSONValue { ["topics": .array(topics.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        guard !topics.isEmpty else { return ["no topics"] }
        var table = Table([
            .text("TOPIC"), .number("PARTITIONS"), .number("REPLICAS"), .number("RECORDS"), .number("SIZE"),
            .text("CLEANUP"), .text("STATE"),
        ])
        for topic in topics {
            table.add([
                Cell(topic.name), "\(topic.partitionCount)", "\(topic.replicationFactor)",
                Cell(topic.records),
                Cell(topic.shownSize), Cell(topic.cleanupPolicy),
                topic.state,
            ])
        }
        return table.lines(on: terminal)
    }
}

extension Admin.TopicSummary {
    /// Whether all leaders have said what they have.
    var isCounted: Bool { recordCount >= 0 }

    fileprivate var records: String {
        guard isCounted else { return "-" }
        return (isRecordCountUpperBound && recordCount > 0 ? "≤" : "") + Wording.grouped(recordCount)
    }

    fileprivate var state: Cell {
        // The broker counts offline partitions among the under-replicated ones.
        let counts = [
            (offlinePartitionCount, "offline"),
            (underReplicatedPartitionCount - offlinePartitionCount, "under-replicated"),
        ]
        let troubles = counts.filter { $0.0 > 0 }.map { "\($0) \($1)" }
        // Only 'myelin link status' knows whether a mirror is copying.
        let role =
            mirror.flatMap { $0.state == .writable ? nil : [$0.state == .mirroring ? "mirror" : $0.state.phrase] } ?? []
        guard !troubles.isEmpty else { return Cell((["ok"] + role).joined(separator: ", "), .good) }
        return Cell((troubles + role).joined(separator: ", "), offlinePartitionCount > 0 ? .bad : .warning)
    }

    var document: JSONValue {
        [
            "name": .string(name), "topicId": .topicID(topicID), "isInternal": .boolean(isInternal),
            "partitionCount": .integer(partitionCount), "replicationFactor": .integer(replicationFactor),
            "recordCount": isCounted ? .integer(recordCount) : .null,
            "isRecordCountUpperBound": .boolean(isRecordCountUpperBound),
            "byteCount": isCounted ? .integer(byteCount) : .null,
            "cleanupPolicy": .string(cleanupPolicy),
            "underReplicatedPartitionCount": .integer(underReplicatedPartitionCount),
            "offlinePartitionCount": .integer(offlinePartitionCount),
            "mirror": mirror.map { .object($0.definition) } ?? .null,
        ]
    }
}

extension Admin.TopicSummary {
    fileprivate var shownSize: String {
        (isCounted ? Wording.bytes(byteCount) : "-") + (tier.map { " (\(Wording.bytes($0.byteCount)) in store)" } ?? "")
    }
}
