// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct ClusterCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster", abstract: "Inspects the cluster, and manages its brokers and controllers.",
        subcommands: [
            ClusterInfo.self, ClusterHealth.self, ClusterBrokers.self, ClusterControllers.self, ClusterBalance.self,
            ClusterDrain.self, ClusterFeatures.self, ClusterRestart.self, ClusterUpgrade.self, ClusterWait.self,
            ClusterOkToStop.self, ClusterSnapshot.self, ClusterRestore.self, ClusterLives.self, ClusterDiscard.self,
            ClusterSafeguards.self,
        ])
}
