// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct PostCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "post", abstract: "Questions, stories, announcements, events and practices.")
}
