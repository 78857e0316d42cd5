// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct EraseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "erase", abstract: "Erases a person's records from every copy of a topic (GDPR).",
        subcommands: [EraseStart.self, EraseStatus.self, EraseCertificate.self, EraseExport.self, EraseRepeat.self])
}
