// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Foundation
import Primitives
import Text
import WireProtocol

/// Where a new password comes from.
struct NewPasswordOptions: ParsableArguments {
    @Flag(help: "Make a password and show it, this once.")
    var generate = false

    @Option(
        help: ArgumentHelp("Take the first line of a file; - is standard input.", valueName: "file"),
        completion: .file())
    var passwordFile: String?

    func validate() throws {
        if generate, passwordFile != nil { throw ValidationError("Give --generate or --password-file, not both") }
    }

    /// - Returns: The password, and whether the user has to be shown it.
    func read(for name: String, in context: CommandEnvironment) throws -> (password: String, isNews: Bool) {
        if generate { return (Secret.make(), true) }
        if let passwordFile { return (try context.readSecret(from: passwordFile), false) }
        guard let password = try context.askSecret("New password of \(name)") else {
            throw Failure.usage(
                "there is no terminal to ask for a password", advice: ["Add --generate, or --password-file FILE."])
        }
        guard !password.isEmpty else { throw Failure("the password must not be empty; nothing was done") }
        guard try context.askSecret("Again") == password else {
            throw Failure("the two passwords differ; nothing was done")
        }
        return (password, false)
    }
}

struct UserCreate: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Adds a user who logs in with a password.",
        discussion: """
            Asks for the password, which is not shown and never sent. The user can log in with SCRAM-SHA-256, SCRAM-SHA-512 and, \
            where it is served, PLAIN, and may do what the ACLs for that name allow: see acl allow.

            EXAMPLES:
              myelin user create orders
              myelin user create orders --generate --output json
              pass show orders | myelin user create orders --password-file -
            """)

    @Argument(help: "Name that the user logs in with.")
    var name: String

    @OptionGroup var passwordOptions: NewPasswordOptions

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let known = try await node.client.user(named: name)
        guard known?.credentials.isEmpty ?? true else {
            throw Failure(
                "there is a user '\(name)' already",
                advice: ["Give it another password: myelin user password \(name.quoted)"])
        }
        let (password, isNews) = try passwordOptions.read(for: name, in: context)
        let advice = await advice(for: known, node)
        try await node.setPassword(password, of: name, for: SaslMechanism.scram, validateOnly)
        try context.show(
            PasswordReport(
                name: name, verb: "created", password: isNews && !validateOnly ? password : nil,
                validateOnly: validateOnly,
                advice: advice.map { node.connection.repeated(in: $0) }),
            as: common.output)
    }

    /// A link or a portal may have given the name rules before it has a password.
    ///
    /// - Returns: nil if the rules cannot be read, which must not keep the user from being created.
    private func advice(for known: Admin.UserInfo?, _ node: NodeSession) async -> String? {
        for principal in ["User:\(name)", "User:*"] + (known?.roles ?? []).map({ "Role:\($0)" }) {
            let filter = Admin.AccessRule.with { ($0.principal, $0.permission) = (principal, "allow") }
            guard let found = try? await node.client.accessRules(filter) else { return nil }
            if !found.rules.isEmpty { return "The rules for \(principal) apply to it already: myelin acl list" }
        }
        return "It may do nothing yet: myelin acl allow --user \(name.quoted) --produce --topic TOPIC"
    }
}

struct UserPassword: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "password", abstract: "Gives a user another password; logins with the old one end.",
        discussion: """
            With --keep-old both passwords work until user end-password, so that clients can change over one by one.

            EXAMPLES:
              myelin user password orders
              myelin user password orders --generate --keep-old
              myelin user password orders --generate
              myelin user password orders --password-file ./new-password
            """)

    @Argument(help: "Name of the user.", completion: .users)
    var name: String

    @OptionGroup var passwordOptions: NewPasswordOptions

    @Flag(help: "Keep the present password as well.")
    var keepOld = false

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let user = try await node.users(named: [name])[0]
        let (password, isNews) = try passwordOptions.read(for: name, in: context)
        let adds = keepOld && !user.mechanisms.isEmpty
        if adds {
            let label = TimeText.format(Date.timestamp)
            for mechanism in user.mechanisms {
                try await node.client.addPassword(password, labeled: label, of: name, for: mechanism)
            }
        } else {
            try await node.setPassword(password, of: name, for: SaslMechanism.scram, false)
        }
        let advice = "The old one works until: myelin user end-password \(name.quoted)"
        try context.show(
            PasswordReport(
                name: name, verb: "changed", password: isNews ? password : nil, validateOnly: false,
                advice: adds ? advice : nil),
            as: common.output)
    }
}

extension NodeSession {
    /// Sets the password for each of `mechanisms`, because clients differ in which ones they support.
    fileprivate func setPassword(
        _ password: String, of user: String, for mechanisms: [SaslMechanism], _ validateOnly: Bool
    ) async throws {
        for mechanism in ownLast(mechanisms) {
            try await client.setPassword(password, of: user, for: mechanism, validateOnly: validateOnly)
        }
    }
}

private struct PasswordReport: Report {
    let name: String
    /// `created` or `changed`.
    let verb: String
    /// The password to show; nil if the user supplied it.
    let password: String?
    let validateOnly: Bool
    let advice: String?

    var document: JSONValue {
        .object(
            [.init("name", .string(name)), .init(verb, .boolean(!validateOnly))]
                + (password.map { [.init("password", .string($0))] } ?? []))
    }

    func lines(on terminal: Terminal) -> [String] {
        if validateOnly { return ["would have \(verb) user \(name)".printable] }
        let what = verb == "created" ? "created user \(name)" : "changed the password of \(name)"
        let news = password.map { ["password: \($0)", "It is shown this once."] } ?? []
        return [what.printable] + news + (advice.map { [$0.printable] } ?? [])
    }
}
