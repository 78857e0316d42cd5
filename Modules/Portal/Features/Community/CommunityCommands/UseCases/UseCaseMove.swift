// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import CommunityModel
import PortalAPI

struct UseCaseMove: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "move", abstract: "Gives a use case to another tenant, after its applications.",
        discussion: """
            EXAMPLES:
              myelin use-case move payments.card-fraud --to finance
            """)

    @OptionGroup var options: MoveOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try context.show(try await options.move(TermsEndpoints.moveUseCase, at: portal), as: common.output)
    }
}
