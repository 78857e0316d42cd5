// SPDX-License-Identifier: Apache-2.0

import AdminClient
import ArgumentParser

struct ClusterRestart: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "restart", abstract: "Performs a rolling restart without downtime, and balances the leaders.",
        discussion: """
            Controllers come first, the active one last of them, then brokers, then portals. Before each node, no \
            partition must have been under-replicated and the quorum complete for 3 s; after it, waits until it has \
            started again and is in sync. Stops at the first node that does not come back; run the same command again \
            when it is repaired. After Ctrl-C the node that is being restarted still comes back, and no other is touched.

            If it has restarted brokers, it ends by electing the preferred leader of every partition, and exits with 1 \
            if that fails.

            --restart-command is run by /bin/sh with {role}, {id} and {host} replaced, without a terminal: it cannot ask for a \
            password. Without it, brokers are asked to stop and their supervisor must start them again; controllers and portals \
            cannot be asked, so it takes --only brokers.

            EXAMPLES:
              myelin cluster restart --dry-run
              myelin cluster restart --only brokers
              myelin cluster restart --only controllers --yes \\
                --restart-command 'systemctl -H root@{host} restart myelin-controller'
            """)

    @OptionGroup var restart: RestartOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let info = try await node.client.clusterInfo()
        let (report, _) = try await restart.run(info, node, confirmation, common.connection, in: context) { _ in }
        try context.show(report, as: common.output)
        if report.leaders?.isBalanced == false {
            throw Failure("the nodes are restarted, but the leaders are not balanced")
        }
    }
}
