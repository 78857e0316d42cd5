// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct SearchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "search", abstract: "Searches products, topics, fields, use cases, patterns and posts.")
}
