// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct ProductCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "product", abstract: "Data products: topics that a team offers to others.")
}
