// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct TierList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the deleted and lost topics that can be restored.",
        discussion: """
            A deleted topic is one of this cluster. A lost one is in the object store, and this cluster does not know \
            it: its own cluster may also be running. TIME is that of the deletion, or of a recent upload.

            EXAMPLES:
              myelin tier list
              myelin tier list orders --deleted
            """)

    @Argument(help: "Only topics of this name.")
    var name = ""

    @Flag(help: "Only deleted topics, which needs no search of the store.")
    var deleted = false

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let topics = try await node.client.call(
            Admin.restorableList,
            .with {
                $0.name = name
                $0.includesLost = !deleted
            }
        ).topics
        try context.show(RestorableReport(topics: topics), as: common.output)
    }
}

private struct RestorableReport: Report {
    let topics: [Admin.RestorableTopic]

    var document: JSONValue { ["topics": .array(topics.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        guard !topics.isEmpty else { return ["There is nothing to restore."] }
        var table = Table([
            .text("TOPIC"), .text("ID"), .number("PARTITIONS"), .number("SIZE"), .text("TIME"), .text("STATE"),
        ])
        for topic in topics {
            let state =
                topic.expiresAt.map { "deleted, kept until \(TimeText.format($0))" } ?? "of cluster \(topic.clusterID)"
            let size = topic.byteCount.map(Wording.bytes) ?? "-"
            let texts = [topic.name, "\(topic.folderID)", "\(topic.partitionCount)", size, TimeText.format(topic.time)]
            table.add((texts + [state]).map { Cell($0) })
        }
        return table.lines(on: terminal)
    }
}

extension Admin.RestorableTopic {
    var document: JSONValue {
        let size: JSONValue = byteCount.map { .integer($0) } ?? .null
        return [
            "name": .string(name), "id": .topicID(folderID), "isDeleted": .boolean(expiresAt != nil),
            "clusterId": .string(clusterID), "time": .time(time), "expiresAt": .time(expiresAt ?? .none),
            "partitionCount": .integer(partitionCount), "byteCount": size, "configs": .settings(configs),
        ]
    }
}

/// Chooses among deleted or lost topics of one name.
struct NamesakeOptions: ParsableArguments {
    @Option(parsing: .unconditional, help: "Which of several topics of the name, as 'myelin tier list' shows it.")
    var id: String?

    var folder: TopicID? { id.flatMap { TopicID($0) } }

    func validate() throws {
        if let id, folder == nil { throw ValidationError("'\(id)' is not an id that 'myelin tier list' shows") }
    }
}
