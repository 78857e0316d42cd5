// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct TierCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tier", abstract: "Monitors and verifies tiered storage.",
        subcommands: [
            TierStatus.self, TierFlush.self, TierCheck.self, TierVerify.self, TierList.self, TierPurge.self,
            TierClaim.self,
        ])
}
