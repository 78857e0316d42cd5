// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct GroupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "group", abstract: "Inspects consumer groups and share groups, and resets their offsets.",
        subcommands: [
            GroupList.self, GroupDescribe.self, GroupLag.self, GroupHistory.self, GroupResetOffsets.self,
            GroupDelete.self,
        ])
}
