// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct ClusterLives: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "lives", abstract: "Lists the clusters that have snapshots or tiered topics in the object store.",
        discussion: """
            A cluster that is rebuilt on empty disks keeps its id, and begins a new life. 'myelin cluster restore \
            --from' and 'myelin cluster discard' take the name of a life.

            EXAMPLES:
              myelin cluster lives
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try context.show(
            LivesReport(lives: try await node.client.call(Admin.clusterLives, .with { $0.validateOnly = true }).lives),
            as: common.output)
    }
}

private struct LivesReport: Report {
    let lives: [Admin.StoredLife]

    var document: JSONValue { ["lives": .fields(of: lives)] }

    func lines(on terminal: Terminal) -> [String] {
        guard !lives.isEmpty else { return ["the object store has no snapshot, and no topic of another cluster"] }
        var table = Table([.text("LIFE"), .text("LAST SNAPSHOT"), .number("TOPICS"), .text("THIS CLUSTER")])
        for life in lives {
            let count = life.snapshotAt == nil ? life.tieredTopics.count : Int(life.topicCount)
            let texts = [
                life.name, life.snapshotAt.map(TimeText.format) ?? "-", "\(count)", life.isCurrent ? "yes" : "-",
            ]
            table.add(texts.map { Cell($0) })
        }
        return table.lines(on: terminal)
    }
}
