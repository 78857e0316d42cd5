// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Foundation
import PortalAPI
import Text
import ToolRecords
import WireProtocol

struct ClientCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "client", abstract: "Shows who is connected, refused or throttled.",
        subcommands: [ClientListCommand.self])
}

struct ClientListCommand: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists clients with their rates, throttling and last refusal.",
        discussion: """
            The rates are those of the last minute. A client stays for 15 minutes after it has left, and a refused one \
            for a day. Through the portal you see the clients of your own teams.

            EXAMPLES:
              myelin client list
              myelin client list --refused --application payments.billing
              myelin client list --throttled --team payments
              myelin client list --topic payments.orders --output json | jq -r '.clients[].software'
            """)

    @Option(
        name: [.long, .customLong("user")], help: ArgumentHelp("Only of this application or user.", valueName: "name"))
    var application: String?

    @Option(name: [.customLong("team"), .long], help: ArgumentHelp("Only of this team.", valueName: "name"))
    var tenant: String?

    @Option(help: ArgumentHelp("Only those that use this topic, or were last refused it.", valueName: "name"))
    var topic: String?

    @Flag(help: "Only refused clients and failed logins.")
    var refused = false

    @Flag(help: "Only throttled clients. With --refused, both kinds.")
    var throttled = false

    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let request = Admin.ClientListRequest.with {
            ($0.user, $0.teams, $0.topic) = (application ?? "", tenant.map { [$0] } ?? [], topic ?? "")
            ($0.isRefused, $0.isThrottled) = (refused, throttled)
        }
        try show(ClientList(try await node.client.call(Admin.clientList, request)), in: context)
    }

    func run(_ session: TeamSession, in context: CommandEnvironment) async throws {
        let call = session.call(ClientEndpoints.clients).adding("user", application).adding("tenant", tenant)
            .adding("topic", topic).adding("refused", refused ? "true" : nil).adding(
                "throttled", throttled ? "true" : nil)
        try show(try await session.portal.call(call), in: context)
    }

    private func show(_ list: ClientList, in context: CommandEnvironment) throws {
        try context.show(ClientListReport(list: list, document: try JSONValue(parsing: list.json())), as: common.output)
        for gap in list.gaps { context.console.tell(gap) }
        if !list.gaps.isEmpty { throw UnhealthyResult() }
    }
}

private struct ClientListReport: Report {
    let list: ClientList
    let document: JSONValue

    func lines(on terminal: Terminal) -> [String] {
        guard !list.clients.isEmpty else {
            return [list.gaps.isEmpty ? "no clients" : "no clients in the part that was checked"]
        }
        var table = Table([
            .text("USER"), .text("CLIENT ID"), .text("ADDRESS"), .text("SOFTWARE"), .number("CONNECTIONS"),
            .number("WRITES"), .number("READS"), .text("STATE"),
        ])
        func rate(_ bytes: Double) -> Cell { bytes > 0 ? "\(Wording.bytes(Int64(bytes.rounded(.up))))/s" : "-" }
        var notes: [String] = []
        for client in list.clients {
            let refusal = client.refusal.map {
                client.isLoginFailed ? "login failed" : $0.isGranted ? "granted since" : "refused"
            }
            let state = [refusal, client.throttle.map { _ in "throttled" }].compactMap(\.self).joined(separator: ", ")
            table.add([
                Cell(client.user), Cell(client.clientId.isEmpty ? "-" : client.clientId), Cell(client.address),
                Cell(client.software.isEmpty ? "-" : client.software), "\(client.connections)",
                rate(client.writtenBytesPerSecond), rate(client.readBytesPerSecond),
                state.isEmpty ? "-" : Cell(state, .warning),
            ])
            let name = "\(client.user), '\(client.clientId)' at \(client.address)"
            if let refusal = client.refusal {
                notes.append(
                    "\(name): \(refusal.text) (\(Wording.count(refusal.count, "refusal")), the last at \(refusal.at.text))"
                )
            }
            if let throttle = client.throttle { notes.append("\(name): \(throttle.text)") }
        }
        return table.lines(on: terminal) + (notes.isEmpty ? [] : [""]) + notes.map(\.printable)
    }
}
