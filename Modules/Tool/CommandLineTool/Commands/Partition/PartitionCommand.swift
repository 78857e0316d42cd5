// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct PartitionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "partition", abstract: "Lists and reassigns partitions, and elects leaders.",
        subcommands: [PartitionList.self, PartitionMove.self, PartitionCancel.self, PartitionElectLeader.self])
}
