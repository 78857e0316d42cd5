// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct PortalAllowPasswords: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "allow-passwords", abstract: "Ends the enforcement of single sign-on.",
        discussion: """
            For the platform's administrators. First remove myelin.portal.passwords=false from every portal and restart \
            them, because a portal that still has it enforces single sign-on again.

            EXAMPLES:
              myelin portal allow-passwords
            """)

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let change = PortalChange(
            verb: ("allow", "allowed"), object: "passwords",
            consequences: ["Accounts that have a password can sign in without the identity provider."],
            call: PortalCall(AccountEndpoints.allowPasswords), fields: ["portal": .string(portal.url)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}
