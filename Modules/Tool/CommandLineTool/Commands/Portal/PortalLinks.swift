// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct PortalInvite: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "invite", abstract: "Prints a link by which somebody whom a tenant has named joins it.",
        discussion: """
            Name the person first, with myelin tenant members. The link works once, for seven days, and only for the \
            account with that address.

            EXAMPLES:
              myelin portal invite payments bob@example.com
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "Email address of the member.")
    var email: String

    @Flag(help: "Has the portal mail the link, and prints none.")
    var mail = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        if mail {
            try await portal.perform(PortalCall(AccountEndpoints.mailInvitation, tenant, email))
            return try context.show(
                Sentence("mailed the invitation to \(email)", ["mailed": true]), as: common.output)
        }
        let link = try await portal.call(PortalCall(AccountEndpoints.makeInvitationLink, tenant, email))
        if let advice = link.advice { context.console.tell(advice) }
        try context.show(link.sentence, as: common.output)
    }
}

struct PortalAccept: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "accept", abstract: "Joins a tenant with the link of its invitation.",
        discussion: """
            EXAMPLES:
              myelin portal accept 'https://portal.example.com/invitation?code=x7KqfJ2b'
            """)

    @Argument(help: "The link, or its code.")
    var link: LinkArgument

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let joined = try await portal.call(PortalCall(AccountEndpoints.accept, body: InvitationCode(code: link.code)))
        try context.show(
            Sentence(
                "joined \(joined.tenant) as \(joined.role.rawValue)",
                ["tenant": .string(joined.tenant), "role": .string(joined.role.rawValue)]), as: common.output)
    }
}

struct PortalAdd: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Creates somebody's account, and prints a link that sets its password.",
        discussion: """
            For the platform's administrators, also where registration is closed. The link works once, for a day.

            EXAMPLES:
              myelin portal add bob@example.com --name Bob
            """)

    @Argument(help: "Email address of the person.")
    var email: String

    @Option(help: "The person's name. Default: the email address.")
    var name: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let person = NewPerson(name: name ?? email, email: email)
        let link = try await portal.call(PortalCall(AccountEndpoints.addPerson, body: person))
        try context.show(link.sentence, as: common.output)
    }
}

struct PortalPasswordLink: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "password-link", abstract: "Prints a link with which somebody sets a forgotten password.",
        discussion: """
            For the platform's administrators. The link works once, for a day.

            EXAMPLES:
              myelin portal password-link bob@example.com
            """)

    @Argument(help: "Email address of the account.")
    var email: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let link = try await portal.call(PortalCall(AccountEndpoints.makePasswordLink, email))
        try context.show(link.sentence, as: common.output)
    }
}

struct PortalVerificationLink: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "verification-link", abstract: "Prints a link with which somebody verifies an email address.",
        discussion: """
            For the platform's administrators. Give it only to the owner of the address, who opens it while signed in, \
            or passes it to myelin portal prove. The link works once, for seven days.

            EXAMPLES:
              myelin portal verification-link bob@example.com
            """)

    @Argument(help: "Email address of the account.")
    var email: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let link = try await portal.call(PortalCall(AccountEndpoints.makeProofLink, email))
        try context.show(link.sentence, as: common.output)
    }
}

struct PortalResetPassword: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset-password", abstract: "Sets a forgotten password with a link, and ends sessions and tokens.",
        discussion: """
            EXAMPLES:
              myelin portal reset-password 'https://portal.example.com/password?code=x7KqfJ2b'
            """)

    @Argument(help: "The link, or its code.")
    var link: LinkArgument

    @Option(
        help: ArgumentHelp(
            "File whose first line is the new password; - is standard input. If omitted, the tool prompts for it.",
            valueName: "file"), completion: .file())
    var passwordFile: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let reset = PasswordReset(
            code: link.code, newPassword: try context.password("New password", from: passwordFile))
        try await portal.perform(PortalCall(AccountEndpoints.resetPassword, body: reset))
        try context.show(Sentence("changed the password", ["changed": .boolean(true)]), as: common.output)
    }
}

struct PortalForgotPassword: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "forgot-password", abstract: "Has the portal mail you a link that sets a new password.",
        discussion: """
            EXAMPLES:
              myelin portal forgot-password ann@example.com
            """)

    @Argument(help: "Email address of the account.")
    var email: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await portal.perform(
            PortalCall(AccountEndpoints.requestPasswordLink, body: ForgottenPassword(email: email)))
        try context.show(
            Sentence("if \(email) has an account with a password, the link is on its way", ["email": .string(email)]),
            as: common.output)
    }
}

struct PortalProve: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "prove", abstract: "Verifies your email address with a link that the portal mails you.",
        discussion: """
            EXAMPLES:
              myelin portal prove
              myelin portal prove 'https://portal.example.com/address?code=x7KqfJ2b'
            """)

    @Argument(help: "The link, or its code. Without it the portal mails one.")
    var link: LinkArgument?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        guard let link else {
            try await portal.perform(PortalCall(AccountEndpoints.mailProofLink))
            return try context.show(
                Sentence("mailed you a link; continue with: myelin portal prove LINK", ["isProved": false]),
                as: common.output)
        }
        try await portal.perform(PortalCall(AccountEndpoints.prove, body: InvitationCode(code: link.code)))
        try context.show(Sentence("verified your address", ["isProved": true]), as: common.output)
    }
}

/// A one-time link as people paste it: whole, or only its code.
struct LinkArgument: ExpressibleByArgument {
    let code: String

    init(argument: String) {
        code = String((argument.split(separator: "=").last ?? "").filter { $0.isLetter || $0.isNumber })
    }
}

extension NewLink {
    var sentence: Sentence {
        Sentence(url, ["url": .string(url), "code": .string(code), "expires": .string(expires.text)])
    }
}
