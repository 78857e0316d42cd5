// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct PatternCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pattern", abstract: "Patterns: resources and a project to start from.")
}
