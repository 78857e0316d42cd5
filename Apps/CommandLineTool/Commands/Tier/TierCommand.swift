// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct TierCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tier", abstract: "Watches and checks what topics keep in the object store.",
        subcommands: [TierStatus.self, TierFlush.self, TierCheck.self, TierVerify.self, TierList.self, TierPurge.self])
}
