// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct PortalAccounts: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "accounts", abstract: "Lists the accounts, appoints administrators, and shuts accounts out.",
        discussion: """
            For the platform's administrators.

            EXAMPLES:
              myelin portal accounts
              myelin portal accounts --appoint bob@example.com
              myelin portal accounts --shut-out eve@example.com
            """)

    @Option(help: ArgumentHelp("Makes an account a platform administrator.", valueName: "email"))
    var appoint: [String] = []

    @Option(help: ArgumentHelp("Ends such an appointment.", valueName: "email"))
    var dismiss: [String] = []

    @Option(help: ArgumentHelp("Stops an account's password, sessions and tokens from working.", valueName: "email"))
    var shutOut: [String] = []

    @Option(help: ArgumentHelp("Lets such an account in again.", valueName: "email"))
    var letIn: [String] = []

    @OptionGroup var portalOptions: PortalOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let edits = [
            (appoint, AccountEdit(isPlatformAdmin: true)), (dismiss, AccountEdit(isPlatformAdmin: false)),
            (shutOut, AccountEdit(isDisabled: true)), (letIn, AccountEdit(isDisabled: false)),
        ]
        for (emails, edit) in edits {
            for email in emails { try await portal.perform(PortalCall(.patch, "accounts", email, body: edit)) }
        }
        try context.show(AccountListReport(accounts: try await portal.list("accounts")), as: outputOptions.output)
    }
}

private struct AccountListReport: Report {
    let accounts: [AccountView]

    var document: JSONValue {
        let items: [JSONValue] = accounts.map {
            [
                "email": .string($0.email), "name": .string($0.name), "isPlatformAdmin": .boolean($0.isPlatformAdmin),
                "isDisabled": .boolean($0.isDisabled), "isProved": .boolean($0.isProved == true),
            ]
        }
        return ["accounts": .array(items)]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("ACCOUNT"), .text("NAME"), .text("ADDRESS"), .text("STANDING")])
        for account in accounts {
            let standing = account.isDisabled ? "shut out" : account.isPlatformAdmin ? "administrator" : ""
            let address = account.isProved == true ? "proved" : "not proved"
            table.add([Cell(account.email), Cell(account.name), Cell(address), Cell(standing)])
        }
        return table.lines(on: terminal)
    }
}

struct PortalDeleteAccount: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete-account", abstract: "Deletes an account with its tokens, roles and invitations.",
        discussion: """
            Everybody can delete their own account, and a platform administrator any other. The last administrator of \
            a tenant has to name another one before.

            EXAMPLES:
              myelin portal delete-account bob@example.com
            """)

    @Argument(help: "Email address of the account.")
    var email: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var portalOptions: PortalOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await PortalChange(
            verb: ("delete", "deleted"), object: "account \(email)",
            consequences: ["The tokens, roles and invitations of \(email) end for good."],
            call: PortalCall(.delete, "accounts", email), fields: ["email": .string(email)]
        ).perform(confirmation, at: portal, as: outputOptions.output, in: context)
    }
}
