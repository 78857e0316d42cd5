// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import PortalAPI
import Text
import Transport

struct PortalGroup: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "portal", abstract: "Manages accounts and tokens of the self-service portal.",
        discussion: """
            Commands on tenants, applications and requests ask it, and so do plan, apply and export.

            EXAMPLES:
              myelin portal register http://127.0.0.1:8080 --email ann@example.com
              myelin portal login http://127.0.0.1:8080
            """,
        subcommands: [
            PortalLogin.self, PortalRegister.self, PortalToken.self, PortalTokens.self, PortalAccounts.self,
            PortalAccount.self, PortalDeleteAccount.self,
            PortalInvite.self, PortalAccept.self, PortalProve.self, PortalChangePassword.self,
            PortalAdd.self, PortalForgotPassword.self, PortalPasswordLink.self, PortalResetPassword.self,
            PortalVerificationLink.self, PortalSetupCode.self, PortalRecover.self, PortalAllowPasswords.self,
        ])
}

/// The credentials that the user exchanges for a token.
struct PortalLoginOptions: ParsableArguments {
    @Argument(help: "Address of the portal. Default: as for other commands.")
    var url: String?

    @Option(
        help: ArgumentHelp("Email address of the account. If omitted, the tool prompts for it.", valueName: "address"))
    var email: String?

    @Option(
        help: ArgumentHelp(
            "File whose first line is the password; - is standard input. If omitted, the tool prompts for it.",
            valueName: "file"
        ),
        completion: .file())
    var passwordFile: String?

    @Option(name: .customLong("portal"), help: ArgumentHelp("Another way to give the address.", valueName: "url"))
    var optionURL: String?

    @OptionGroup var connection: ConnectionOptions

    func portal(in context: CommandEnvironment) throws -> PortalSession {
        if let url, let optionURL, url != optionURL {
            throw Failure.usage("\(url) and --portal \(optionURL) are two addresses", advice: ["Give one of them."])
        }
        var options = try PortalOptions.parse([])
        options.portal = url ?? optionURL
        var portal = try options.session(connection, in: context)
        portal.token = nil
        return portal
    }

    /// The email address and password, prompting for those that were not given.
    func credentials(in context: CommandEnvironment) throws -> (email: String, password: String) {
        guard let email = email ?? context.ask("Email") else {
            throw Failure.usage(
                "there is no terminal to ask for the email address", advice: ["Give it: --email ADDRESS"])
        }
        return (email, try context.password("Password", from: passwordFile))
    }
}

struct PortalLogin: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "login", abstract: "Gets a token for this tool, and keeps it in the profile.",
        discussion: """
            If the portal has single sign-on, the tool shows an address and a code, and you approve the login in a \
            browser on any machine. The profile file can be read by its owner only. The password is not kept. If you \
            have no cluster of your own, the commands on topics, groups and schemas then work through the portal too.

            EXAMPLES:
              myelin portal login http://127.0.0.1:8080
              myelin portal login https://portal.example.com --profile production
            """)

    @OptionGroup var options: PortalLoginOptions
    @OptionGroup var browser: BrowserLogin
    @OptionGroup var outputOptions: OutputOptions

    func run(in context: CommandEnvironment) async throws {
        let portal = try options.portal(in: context)
        let (token, email) = try await portal.newToken(.login, options, browser, in: context)
        try await portal.keep(token, of: email, options.connection, outputOptions, in: context)
    }
}

struct PortalRegister: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "register", abstract: "Creates an account, and logs in with it.",
        discussion: """
            EXAMPLES:
              myelin portal register http://127.0.0.1:8080 --email ann@example.com
              myelin portal register --email ci@example.com --name CI --password-file -
            """)

    @Option(help: "What people call you. Default: the email address.")
    var name: String?

    @Option(
        help: ArgumentHelp(
            "For the first administrator on another machine: the code from the portal's log or from setup-code.",
            valueName: "code"))
    var setupCode: String?

    @OptionGroup var options: PortalLoginOptions
    @OptionGroup var outputOptions: OutputOptions

    func run(in context: CommandEnvironment) async throws {
        let portal = try options.portal(in: context)
        let (email, password) = try options.credentials(in: context)
        let account = NewAccount(name: name ?? email, email: email, password: password, setupCode: setupCode)
        try await portal.perform(PortalCall(AccountEndpoints.register, body: account))
        let token = try await portal.newToken(.login, email, password)
        try await portal.keep(token, of: email, options.connection, outputOptions, in: context)
    }
}

struct PortalToken: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "token", abstract: "Gets a token for a pipeline, and prints it.",
        discussion: """
            The pipeline keeps it as a secret, and sets MYELIN_TOKEN. myelin portal tokens lists and revokes tokens. \
            This token acts as you; myelin tenant token create gives one that belongs to a team.

            EXAMPLES:
              myelin portal token --label ci --expires 2099-12-31
            """)

    @Option(help: "What it is for.")
    var label = "pipeline"

    @Option(help: ArgumentHelp("The last day on which it holds. Default: until it is revoked.", valueName: "date"))
    var expires: String?

    @Flag(help: "The token is refused for every call that changes something.")
    var readOnly = false

    @OptionGroup var options: PortalLoginOptions
    @OptionGroup var browser: BrowserLogin
    @OptionGroup var outputOptions: OutputOptions

    func run(in context: CommandEnvironment) async throws {
        let wish = TokenWish(label: label, expires: expires, isReadOnly: readOnly ? true : nil)
        let token = try await options.portal(in: context).newToken(wish, options, browser, in: context).token
        try context.show(Sentence(token, ["token": .string(token)]), as: outputOptions.output)
    }
}

/// The personal token that a command asks for.
struct TokenWish {
    static let login = TokenWish(label: "myelin")

    var label: String
    /// The user's own words, which the portal checks.
    var expires: String?
    var isReadOnly: Bool?
}

extension PortalSession {
    fileprivate func newToken(
        _ wish: TokenWish, _ options: PortalLoginOptions, _ browser: BrowserLogin, in context: CommandEnvironment
    ) async throws -> (token: String, email: String) {
        if try await browser.isChosen(beside: options, at: self) {
            return try await browser.token(wish, from: self, in: context)
        }
        let (email, password) = try options.credentials(in: context)
        return (try await newToken(wish, email, password), email)
    }

    fileprivate func newToken(_ wish: TokenWish, _ email: String, _ password: String) async throws -> String {
        let login = PortalAPI.Login(email: email, password: password, label: wish.label, isReadOnly: wish.isReadOnly)
        let request = PortalCall(AccountEndpoints.makeToken, body: login)
        return try await call(request.adding(unchecked: ["expires": .optional(wish.expires)])).token
    }

    /// Stores the token in the selected profile, or in a new one if there are no profiles.
    fileprivate func keep(
        _ token: String, of email: String, _ connection: ConnectionOptions, _ output: OutputOptions,
        in context: CommandEnvironment
    ) async throws {
        var file = try ProfileFile.load(from: context.profilePath)
        let name = connection.profile ?? file.current ?? "default"
        var profile = file[name] ?? Profile(name: name, cluster: connection.cluster ?? NodeAddress.builtIn)
        if file[name] == nil, connection.cluster == nil {
            profile.isPortalOnly = context.isLocalNodeListening() ? await context.isGuestOfLocalNode() : true
        }
        if profile.namesCluster, profile.cluster == NodeAddress.builtIn, context.variable("MYELIN_CLUSTER") == nil {
            context.warnOfLocalNode(inPlaceOf: url)
        }
        (profile.portal, profile.token) = (url, token)
        // Store an absolute path, because later commands may run in other folders.
        profile.portalCA = ca.map { $0 == Login.systemAuthorities ? $0 : URL(filePath: $0).path }
        file.put(profile)
        file.current = file.current ?? name
        try file.save(to: context.profilePath)
        try context.show(
            Sentence(
                "logged in at \(url) as \(email), with profile \(name)",
                ["portal": .string(url), "email": .string(email), "profile": .string(name)]), as: output.output)
    }
}

extension CommandEnvironment {
    /// The password in a file, or else one that the user types.
    func password(_ prompt: String, from file: String?) throws -> String {
        if let file { return try readSecret(from: file) }
        guard let password = try askSecret(prompt) else {
            throw Failure.usage(
                "there is no terminal to ask for a password", advice: ["Name a file: --password-file FILE"])
        }
        return password
    }

    /// Prompts for a line; nil if the terminal is not interactive.
    fileprivate func ask(_ prompt: String) -> String? {
        guard terminal.isInteractive else { return nil }
        console.note("\(prompt): ", terminator: "")
        return readLine()?.trimmingCharacters(in: .whitespaces)
    }
}
