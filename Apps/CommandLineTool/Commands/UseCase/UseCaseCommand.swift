// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct UseCaseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "use-case", abstract: "Use cases, with hoped value and observed cost.")
}
