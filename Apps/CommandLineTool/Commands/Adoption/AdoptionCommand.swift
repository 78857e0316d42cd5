// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct AdoptionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adoption", abstract: "How far the organisation and each team have come.")
}
