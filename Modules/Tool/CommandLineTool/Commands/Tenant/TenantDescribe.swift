// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct TenantDescribe: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe", abstract: "Shows who belongs to a tenant, and what it owns.",
        discussion: """
            EXAMPLES:
              myelin tenant describe payments
            """, aliases: ["show"])

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var name: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let report = TenantReport(
            tenant: try await portal.call(PortalCall(TenantEndpoints.tenant, name)),
            members: try await portal.list(TenantEndpoints.members, name),
            applications: try await portal.list(ApplicationEndpoints.applications, name),
            topics: try await portal.list(TopicEndpoints.topics, query: ["tenant": name]))
        try context.show(report, as: common.output)
    }
}

private struct TenantReport: Report {
    let tenant: TenantView
    let members: [MemberView]
    let applications: [ApplicationView]
    let topics: [TopicItem]

    var document: JSONValue {
        .object(
            tenant.fields + [
                .init("members", .array(members.map(\.document))),
                .init("applications", .strings(applications.map(\.name))),
                .init("topics", .strings(topics.map(\.name))),
            ])
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("tenant", Cell(tenant.name))
        facts.add("contact", Cell(tenant.contact))
        facts.add("cost centre", Cell(tenant.costCentre))
        for (title, names) in [
            ("members", members.map { "\($0.email) (\($0.role))" }), ("applications", applications.map(\.name)),
            ("topics", topics.map(\.name)),
        ] {
            for (place, name) in (names.isEmpty ? ["none"] : names).enumerated() {
                facts.add(place == 0 ? title : "", Cell(name))
            }
        }
        return facts.lines(on: terminal)
    }
}

extension MemberView {
    var document: JSONValue { ["email": .string(email), "role": .string(role.rawValue)] }
}

struct TenantMembers: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "members", abstract: "Shows or changes who belongs to a tenant.",
        discussion: """
            A viewer sees; a developer also makes topics and applications; an admin also decides on requests, names members and \
            deletes. An address that is not verified is invited, and gets its role with myelin portal invite.

            EXAMPLES:
              myelin tenant members payments
              myelin tenant members payments --set bob@example.com=developer
              myelin tenant members payments --remove bob@example.com
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var name: String

    @Option(help: ArgumentHelp("Gives a member a role: viewer, developer or admin.", valueName: "email=role"))
    var set: [Assignment] = []

    @Option(help: ArgumentHelp("Revokes a member's role.", valueName: "email"))
    var remove: [String] = []

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        for member in set {
            try await portal.perform(
                PortalCall(TenantEndpoints.setRole, name, member.key).adding(unchecked: [
                    "role": .string(member.value)
                ]))
        }
        for email in remove { try await portal.perform(PortalCall(TenantEndpoints.removeMember, name, email)) }
        let members = try await portal.list(TenantEndpoints.members, name)
        try context.show(MemberListReport(members: members), as: common.output)
    }
}

private struct MemberListReport: Report {
    let members: [MemberView]

    var document: JSONValue { ["members": .array(members.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("MEMBER"), .text("ROLE"), .text("STATUS")])
        for member in members {
            table.add([
                Cell(member.email), Cell(member.role.rawValue),
                Cell(member.isDisabled == true ? "disabled" : member.standing?.rawValue ?? ""),
            ])
        }
        return table.lines(on: terminal)
    }
}
