// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct PortalAccounts: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "accounts", abstract: "Lists the accounts, appoints administrators, and disables accounts.",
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

    @Option(help: ArgumentHelp("Disables an account, and ends its sessions and tokens.", valueName: "email"))
    var shutOut: [String] = []

    @Option(help: ArgumentHelp("Enables such an account again.", valueName: "email"))
    var letIn: [String] = []

    @Option(
        help: ArgumentHelp(
            "Unlinks an account from its person at the identity provider, and ends its sessions and tokens. The next "
                + "person who signs in with its verified address gets it.", valueName: "email"))
    var unlink: [String] = []

    @Option(help: ArgumentHelp("Lets an account see the costs of all tenants, but not their data.", valueName: "email"))
    var showCosts: [String] = []

    @Option(help: ArgumentHelp("Ends that role.", valueName: "email"))
    var hideCosts: [String] = []

    @Option(
        help: ArgumentHelp(
            "Lets an account make privacy requests, see all erasures and read the audit log.", valueName: "email"))
    var appointPrivacy: [String] = []

    @Option(help: ArgumentHelp("Ends the role of a privacy officer.", valueName: "email"))
    var dismissPrivacy: [String] = []

    @Option(help: ArgumentHelp("Lists only accounts whose names or addresses have these words.", valueName: "words"))
    var search: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let edits = [
            (appoint, AccountEdit(isPlatformAdmin: true)), (dismiss, AccountEdit(isPlatformAdmin: false)),
            (shutOut, AccountEdit(isDisabled: true)), (letIn, AccountEdit(isDisabled: false)),
            (showCosts, AccountEdit(isCostViewer: true)), (hideCosts, AccountEdit(isCostViewer: false)),
            (appointPrivacy, AccountEdit(isPrivacyOfficer: true)),
            (dismissPrivacy, AccountEdit(isPrivacyOfficer: false)),
        ]
        for (emails, edit) in edits {
            for email in emails {
                try await portal.perform(PortalCall(AccountEndpoints.editAccount, email, body: edit))
            }
        }
        for email in unlink { try await portal.perform(PortalCall(AccountEndpoints.unlinkAccount, email)) }
        let accounts = try await portal.list(AccountEndpoints.accounts, query: ["search": search])
        try context.show(AccountListReport(accounts: accounts), as: common.output)
    }
}

private struct AccountListReport: Report {
    let accounts: [AccountView]

    var document: JSONValue {
        let items: [JSONValue] = accounts.map {
            [
                "email": .string($0.email), "name": .string($0.name), "isPlatformAdmin": .boolean($0.isPlatformAdmin),
                "isDisabled": .boolean($0.isDisabled), "isProved": .boolean($0.isProved == true),
                "isCostViewer": .boolean($0.isCostViewer == true),
                "isPrivacyOfficer": .boolean($0.isPrivacyOfficer == true), "isLinked": .boolean($0.isLinked == true),
                "unknownGroupsCause": .optional($0.unknownGroupsCause),
            ]
        }
        return ["accounts": .array(items)]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("ACCOUNT"), .text("NAME"), .text("ADDRESS"), .text("STATUS")])
        for account in accounts {
            let roles = [(account.isCostViewer, "cost viewer"), (account.isPrivacyOfficer, "privacy officer")]
            let role =
                account.isPlatformAdmin
                ? "administrator" : roles.filter { $0.0 == true }.map(\.1).joined(separator: ", ")
            let notes = [role, account.unknownGroupsCause == nil ? "" : "groups unknown"].filter { !$0.isEmpty }
            let standing = account.isDisabled ? "disabled" : notes.joined(separator: ", ")
            let address = account.isProved == true ? "verified" : "not verified"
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
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await PortalChange(
            verb: ("delete", "deleted"), object: "account \(email)",
            consequences: ["The tokens, roles and invitations of \(email) are deleted permanently."],
            call: PortalCall(AccountEndpoints.deleteAccount, email), fields: ["email": .string(email)]
        ).perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct PortalChangePassword: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "change-password", abstract: "Changes your password, and ends your other sessions and tokens.",
        discussion: """
            EXAMPLES:
              myelin portal change-password
            """)

    @Option(
        help: ArgumentHelp(
            "File whose first line is the old password. If omitted, the tool prompts for it.", valueName: "file"),
        completion: .file())
    var oldPasswordFile: String?

    @Option(
        help: ArgumentHelp(
            "File whose first line is the new password. If omitted, the tool prompts for it.", valueName: "file"),
        completion: .file())
    var passwordFile: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let change = PasswordChange(
            oldPassword: try context.password("Old password", from: oldPasswordFile),
            newPassword: try context.password("New password", from: passwordFile))
        try await portal.perform(PortalCall(AccountEndpoints.changePassword, body: change))
        try context.show(Sentence("changed the password", ["changed": .boolean(true)]), as: common.output)
    }
}
