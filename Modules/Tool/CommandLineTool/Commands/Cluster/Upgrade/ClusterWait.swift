// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text

struct ClusterWait: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "wait", abstract: "Waits until a node can be restarted without downtime.",
        discussion: """
            Returns once all brokers have been active and fit, all partitions in sync and all voters caught up for 3 s, as \
            cluster restart waits between nodes. Exits with 1, and says what is missing, after --timeout.

            EXAMPLES:
              myelin cluster wait
              myelin cluster wait --timeout 30m && systemctl restart myelin-broker@2
            """)

    @Option(help: ArgumentHelp("How long to wait.", valueName: "duration"))
    var timeout = DurationArgument(milliseconds: 300_000)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let roster = try Roster(node.client, await node.client.clusterInfo(), at: node.address)
        let restart = RollingRestart(
            roster: roster, context: context, connection: common.connection, restartCommand: nil,
            timeout: .milliseconds(timeout.milliseconds))
        let result: Result<Admin.ClusterInfoResponse, any Error>
        do { result = .success(try await restart.untilMayStop(.anyNode)) } catch { result = .failure(error) }
        await roster.close()
        let active = try result.get().controllerID
        try context.show(
            Sentence("all nodes are up and in sync", ["controllerId": .integer(active.rawValue)]), as: common.output)
    }
}
