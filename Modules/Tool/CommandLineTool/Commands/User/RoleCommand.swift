// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Text
import WireProtocol

struct RoleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "role", abstract: "Manages roles (RBAC), which give several users the same permissions.",
        discussion: """
            Grant permissions to a role with acl allow --role. A role exists while it has members or ACLs.

            EXAMPLES:
              myelin acl allow --role auditors --operation read --topic '*'
              myelin role grant auditors ann bob
              myelin role list
            """,
        subcommands: [RoleList.self, RoleGrant.self, RoleRevoke.self])
}

struct RoleList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists roles with their users and groups.",
        discussion: """
            EXAMPLES:
              myelin role list
              myelin acl list --role auditors
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var roles: [String: RoleListReport.Role] = [:]
        for user in try await node.client.users(hasRoles: true) {
            for role in user.roles { roles[role, default: .init(name: role)].users.append(user.name) }
        }
        for group in try await node.client.groupsWithRoles() {
            for role in group.roles { roles[role, default: .init(name: role)].groups.append(group.name) }
        }
        for rule in try await node.client.accessRules(matching: .with { $0.principalPrefix = "Role:" }).rules {
            guard let principal = Principal(parsing: rule.principal) else { continue }
            roles[principal.name, default: .init(name: principal.name)].ruleCount += 1
        }
        try context.show(
            RoleListReport(roles: roles.values.sorted { $0.name < $1.name }), as: common.output)
    }
}

struct RoleListReport: Report {
    struct Role {
        let name: String
        var users: [String] = []
        var groups: [String] = []
        var ruleCount = 0
    }

    let roles: [Role]

    var document: JSONValue {
        [
            "roles": .array(
                roles.map {
                    [
                        "name": .string($0.name), "users": .strings($0.users), "groups": .strings($0.groups),
                        "ruleCount": .integer($0.ruleCount),
                    ]
                })
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !roles.isEmpty else { return ["no roles; add one: myelin role grant ROLE USER"] }
        var table = Table([.text("ROLE"), .text("USERS"), .number("ACLS")])
        for role in roles {
            let members = role.users + role.groups.map { "\(Principal.group($0))" }
            table.add([Cell(role.name), Cell(members.joined(separator: ", ")), Cell("\(role.ruleCount)")])
        }
        return table.lines(on: terminal)
    }
}

/// The role, its members and the dry-run flag.
struct RoleChangeOptions: ParsableArguments {
    @Argument(help: "Name of the role.", completion: .roles)
    var role: String

    @Argument(help: "Names of users: those of logins, or of certificates (CN=…).", completion: .users)
    var users: [String] = []

    @Option(help: ArgumentHelp("A group in tokens; ISSUER::NAME for a further issuer's.", valueName: "name"))
    var userGroup: [String] = []

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    func validate() throws {
        if users.isEmpty, userGroup.isEmpty { throw ValidationError("Name at least one user or --user-group") }
        if let group = users.compactMap({ Principal(parsing: $0) }).first(where: { $0.kind == .group }) {
            throw ValidationError("'\(group)' is the principal of an ACL: write --user-group \(group.name)")
        }
    }

    func apply(granting: Bool, by client: AdminClient) async throws {
        var request = Admin.RoleAlterRequest.with { ($0.role, $0.validateOnly) = (role, validateOnly) }
        if granting {
            (request.added, request.addedGroups) = (users, userGroup)
        } else {
            (request.removed, request.removedGroups) = (users, userGroup)
        }
        try await client.call(Admin.roleAlter, request)
    }

    func report(_ verb: String, _ conditional: String) -> Sentence {
        let members = users + userGroup.map { "\(Principal.group($0))" }
        return Sentence(
            "\(validateOnly ? conditional : verb) role \(role): \(members.joined(separator: ", "))",
            [
                "role": .string(role), "users": .strings(users), "groups": .strings(userGroup),
                verb: .boolean(!validateOnly),
            ])
    }
}

struct RoleGrant: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "grant", abstract: "Gives users or groups a role.",
        discussion: """
            EXAMPLES:
              myelin role grant auditors ann bob
              myelin role grant auditors CN=reports --dry-run
              myelin role grant auditors --user-group compliance
            """)

    @OptionGroup var change: RoleChangeOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await node.checkIssuers(of: change.userGroup.map { .group($0) }, in: context)
        try await change.apply(granting: true, by: node.client)
        try context.show(change.report("granted", "would grant"), as: common.output)
    }
}

struct RoleRevoke: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Revokes a role from users or groups.",
        discussion: """
            EXAMPLES:
              myelin role revoke auditors bob
            """)

    @OptionGroup var change: RoleChangeOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await change.apply(granting: false, by: node.client)
        try context.show(change.report("revoked", "would revoke"), as: common.output)
    }
}
