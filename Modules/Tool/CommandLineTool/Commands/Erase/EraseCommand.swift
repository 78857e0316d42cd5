// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct EraseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "erase", abstract: "Manages the brokers' orders behind 'privacy erase'.",
        discussion: """
            To erase a person, use 'myelin privacy erase', which places an order for each topic. These commands let an \
            operator see what an order waits for, repeat orders after a restore, and place one without a portal.
            """,
        subcommands: [EraseStart.self, EraseStatus.self, EraseCertificate.self, EraseExport.self, EraseRepeat.self])
}
