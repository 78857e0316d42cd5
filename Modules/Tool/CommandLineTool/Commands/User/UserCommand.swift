// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Primitives
import Text
import Transport

struct UserCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "user", abstract: "Manages users, with their passwords and external identities.",
        discussion: """
            Users who authenticate with mTLS need no password: ACLs name them by their certificate, CN=orders.

            EXAMPLES:
              myelin user create orders
              myelin user create orders --generate
              myelin user list
            """,
        subcommands: [
            UserList.self, UserCreate.self, UserPassword.self, UserEndPassword.self, UserIdentityCommand.self,
            UserRemove.self,
        ])
}

struct UserList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists users who have a password, an identity or a role.",
        discussion: """
            EXAMPLES:
              myelin user list
              myelin user list --output json
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try context.show(UserListReport(users: try await node.client.users()), as: common.output)
    }
}

struct UserListReport: Report {
    let users: [Admin.UserInfo]

    var document: JSONValue {
        [
            "users": .array(
                users.map { user in
                    [
                        "name": .string(user.name), "mechanisms": .strings(user.credentials.map(\.mechanism)),
                        "roles": .strings(user.roles), "passwordCount": .integer(user.passwordLabels.count),
                        "identityCount": .integer(user.identities.count),
                    ]
                })
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !users.isEmpty else { return ["no users; add one: myelin user create NAME"] }
        var table = Table([.text("USER"), .text("LOGS IN WITH"), .text("ROLES")])
        for user in users {
            let mechanisms = user.credentials.map(\.mechanism).joined(separator: ", ")
            let passwords = mechanisms + (user.passwordLabels.count > 1 ? " (two passwords)" : "")
            let logins = (passwords.isEmpty ? [] : [passwords]) + Set(user.identities.map(\.kind)).sorted()
            table.add([
                Cell(user.name),
                Cell(logins.isEmpty ? "no password" : logins.joined(separator: ", ")),
                Cell(user.roles.joined(separator: ", ")),
            ])
        }
        return table.lines(on: terminal)
    }
}

struct UserRemove: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove",
        abstract: "Removes the passwords, identities and roles of users, and closes their connections.",
        discussion: """
            ACLs stay, and would apply again for a new user of the name.

            EXAMPLES:
              myelin user remove orders
              myelin user remove orders --yes && myelin acl remove --user orders
            """, aliases: ["delete"])

    @Argument(help: "Names of users.", completion: .users)
    var names: [String]

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if names.isEmpty { throw ValidationError("Name at least one user") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let users = try await node.users(named: names)
        if !confirmation.validateOnly {
            try context.confirm(
                ["This ends every login of \(names.joined(separator: ", "))."], "Remove?", unless: confirmation.yes)
        }
        for user in users {
            if !user.identities.isEmpty {
                try await node.client.alterIdentities(
                    of: user.name, removing: user.identities.compactMap(ExternalIdentity.init),
                    validateOnly: confirmation.validateOnly)
            }
            for mechanism in node.ownLast(user.mechanisms) {
                try await node.client.removePassword(
                    of: user.name, for: mechanism, validateOnly: confirmation.validateOnly)
            }
            for role in user.roles {
                try await node.client.alterRole(role, removing: [user.name], validateOnly: confirmation.validateOnly)
            }
        }
        let text = "\(confirmation.validateOnly ? "would remove" : "removed") \(names.joined(separator: ", "))"
        try context.show(
            Sentence(text, ["users": .strings(names), "removed": .boolean(!confirmation.validateOnly)]),
            as: common.output)
        let left = try await node.client.accessRules(of: names.map(Principal.user)).rules
        guard !left.isEmpty, !confirmation.validateOnly else { return }
        let options = names.map { "--user \($0.quoted)" }.joined(separator: " ")
        context.console.tell(
            "\(Wording.count(left.count, "ACL")) of the name would apply again to a new user",
            advice: ["Remove them, too: \(common.connection.repeated(in: "myelin acl remove \(options)"))"])
    }
}

extension Admin.UserInfo {
    var mechanisms: [SaslMechanism] { credentials.compactMap { SaslMechanism(rawValue: $0.mechanism) } }

    /// The label of each password, oldest first.
    var passwordLabels: [String] { credentials.map(\.labels).max { $0.count < $1.count } ?? [] }
}

extension NodeSession {
    /// Puts the mechanism of this session's own login last, because changing its password ends the login.
    func ownLast(_ mechanisms: [SaslMechanism]) -> [SaslMechanism] {
        // PLAIN is checked against the first mechanism that the user has.
        let own = address.credentials.login.flatMap { $0.mechanism == .plain ? mechanisms.first : $0.mechanism }
        return mechanisms.filter { $0 != own } + mechanisms.filter { $0 == own }
    }

    /// The users of these names, in their order.
    func users(named names: [String]) async throws -> [Admin.UserInfo] {
        var users: [Admin.UserInfo] = []
        for name in names {
            if let user = try await client.user(named: name) {
                users.append(user)
                continue
            }
            let nearest = Spelling.nearest(to: name, among: try await client.users().map(\.name))
            throw Failure(
                "there is no user '\(name)'",
                advice: [nearest.map { "Did you mean '\($0)'?" }, "To list them: myelin user list"].compactMap(\.self))
        }
        return users
    }
}
