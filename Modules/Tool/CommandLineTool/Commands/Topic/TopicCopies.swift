// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import PortalAPI
import Text
import WireProtocol

struct TopicCopiesCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "copies", abstract: "Lists the places that have a topic's records.",
        discussion: """
            The brokers list all places, each with its protection: dead letters, archives, tiered storage, mirrors and \
            their copies. If you are logged in to a portal, it lists the copies in other regions with their lag \
            instead, unless you give --graph. 'request copy' asks for another copy, and 'request revoke' ends one.

            EXAMPLES:
              myelin topic copies payments.orders
              myelin topic copies payments.orders --graph --output json
            """)

    @OptionGroup var topic: PortalTopicArgument
    @Flag(help: "Ask the brokers, although you are logged in to a portal.")
    var graph = false

    @OptionGroup var common: CommonPortalOptions

    private var namesPortal: Bool { common.portalOptions.portal != nil || topic.environment.environment != nil }

    func validate() throws {
        if graph, namesPortal {
            throw ValidationError("--graph asks the brokers, and takes no --portal or --environment")
        }
    }

    func run(in context: CommandEnvironment) async throws {
        guard try graph || !namesPortal && common.portalOptions.session(common.connection, in: context).token == nil
        else {
            return try await askPortal(in: context)
        }
        try await asking(common.connection, in: context) { node in
            try context.show(
                CopyGraphReport(graph: try await node.client.call(Admin.copyGraph, .with { $0.topic = topic.name })),
                as: common.output)
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let copies = try await portal.verbatim(topic.call(RegionEndpoints.copies))
        try context.show(copies, as: common.output)
    }
}

extension CopiesView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let items = [mirror].compactMap(\.self) + copies
        let source = mirrorOf.map { "a mirror of \($0.topic) in \($0.environment ?? "cluster \($0.cluster)")" }
        let offers = regions.map { $0.region.isEmpty ? $0.environment : "\($0.region) (\($0.environment))" }
        return .sections(
            source.map { [$0.printable] } ?? [],
            items.isEmpty ? ["no copies in other regions"] : items.lines(on: terminal),
            items.compactMap { item in item.trouble.map { "\(item.environment ?? item.link): \($0)" } }.asWarnings,
            offers.isEmpty ? [] : ["a copy can be asked for in: \(offers.joined(separator: ", "))".printable],
            ["For all places, such as dead letters, archives and tiered storage, add --graph."])
    }
}

extension CopyItem: TableRow {
    static let columns: [Column] = [
        .text("WHERE"), .text("REGION"), .text("TOPIC"), .text("STATE"), .number("LAG"), .number("BEHIND"),
        .text("REQUEST"),
    ]

    var cells: [Cell] {
        [
            Cell(environment ?? "cluster \(cluster ?? "")"), Cell(region), Cell(topic ?? "-"),
            Cell(state.rawValue, [.stopped, .paused].contains(state) ? .warning : .plain),
            lagRecords.map { Cell(count: $0) } ?? (lagMilliseconds == nil ? "-" : "unknown"),
            Cell(lagMilliseconds.map { Wording.compactDuration(milliseconds: $0) } ?? "-"), Cell(request ?? ""),
        ]
    }
}
