// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Primitives
import Text
import WireProtocol

struct ClusterSafeguards: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "security", abstract: "Shows the security settings that nodes must have, and lowers them.",
        discussion: """
            Once all brokers or all controllers have a safeguard, the cluster remembers it, and a node without it does \
            not start.

            EXAMPLES:
              myelin cluster security
              myelin cluster security lower admin-tls
            """,
        subcommands: [SafeguardsShow.self, SafeguardsLower.self], defaultSubcommand: SafeguardsShow.self)
}

struct SafeguardsShow: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Lists the safeguards, and whether the cluster requires them.",
        discussion: """
            EXAMPLES:
              myelin cluster security show
            """, aliases: ["describe"])

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let security = try await node.client.security()
        try context.show(SafeguardReport(security: security), as: common.output)
    }
}

struct SafeguardsLower: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "lower", abstract: "Lets nodes start without safeguards that the cluster requires.",
        discussion: """
            It changes no node's settings: restart the nodes afterwards. The cluster requires a safeguard again once a \
            node has run without it and all have it again. The audit log records the command.

            EXAMPLES:
              myelin cluster security lower listener-tls
              myelin cluster security lower --all --yes
              myelin cluster security lower --all --undo
            """)

    @Argument(help: "Any of \(Safeguard.allCases.map(\.rawValue).joined(separator: ", ")).")
    var safeguards: [String] = []

    @Flag(help: "Lower every safeguard.")
    var all = false

    @Flag(help: "Require them again as soon as all nodes have them.")
    var undo = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if all != safeguards.isEmpty { throw ValidationError("Name safeguards, or give --all") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let names = all ? Safeguard.allCases.map(\.rawValue) : safeguards
        let list = names.joined(separator: ", ")
        try await node.client.lowerSecurity(names, undo: undo, validateOnly: true)
        if confirmation.validateOnly {
            context.console.note("would \(undo ? "require" : "lower") \(list)".printable)
        } else {
            try context.confirm(
                ["This lets the nodes of \(node.address.text) start without \(list)."], "Lower the cluster's security?",
                unless: confirmation.yes || undo)
            try await node.client.lowerSecurity(names, undo: undo)
        }
        try context.show(SafeguardReport(security: try await node.client.security()), as: common.output)
    }
}

private struct SafeguardReport: Report {
    let security: Admin.SecurityDescribeResponse

    var document: JSONValue {
        let safeguards = security.safeguards.map { one -> JSONValue in
            [
                "name": .string(one.name), "role": .string(one.role), "isRequired": .boolean(one.isRequired),
                "isLowered": .boolean(one.isLowered),
                "lackingBrokers": .array(one.lackingBrokers.map { .integer(Int($0.rawValue)) }),
            ]
        }
        return ["isRemembered": .boolean(security.isRemembered), "safeguards": .array(safeguards)]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("SAFEGUARD"), .text("BROKERS"), .text("CONTROLLERS")])
        for ofBrokers in security.safeguards where ofBrokers.role == "broker" {
            let ofControllers = security.safeguards.first { $0.name == ofBrokers.name && $0.role == "controller" }
            table.add([Cell(ofBrokers.name), Self.cell(ofBrokers), ofControllers.map(Self.cell) ?? Cell("-")])
        }
        return table.lines(on: terminal)
    }

    private static func cell(_ safeguard: Admin.SafeguardInfo) -> Cell {
        if safeguard.isRequired { return Cell("required", .good) }
        if safeguard.isLowered { return Cell("lowered", .warning) }
        let lacking = safeguard.lackingBrokers.map { "\($0)" }.joined(separator: ", ")
        return Cell(lacking.isEmpty ? "not required" : "not required: missing on \(lacking)")
    }
}
