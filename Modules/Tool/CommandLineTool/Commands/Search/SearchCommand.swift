// SPDX-License-Identifier: Apache-2.0

public import ArgumentParser
import PortalAPI
public import Tenancy

extension SearchHit.Kind: ExpressibleByArgument {}

struct SearchCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "search",
        abstract: "Searches products, topics, fields, use cases, applications, patterns and posts.",
        discussion: """
            EXAMPLES:
              myelin search paid orders
              myelin search postcode --kind field --output json
            """)

    @Argument(help: "A hit has a word that begins with each of them.")
    var words: [String]

    @Option(help: "Only hits of this kind.")
    var kind: SearchHit.Kind?

    @Option(help: "How many at most, up to 300.")
    var limit = 20

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(
            SearchEndpoints.search,
            query: ["q": words.joined(separator: " "), "kind": kind?.rawValue, "limit": "\(limit)"])
        let hits = Listing<SearchHitView>(
            name: "hits", rows: try await portal.firstPage(call), whenEmpty: "nothing was found")
        try context.show(hits, as: common.output)
    }
}

extension SearchHitView: TableRow {
    static var columns: [Column] { [.text("KIND"), .text("NAME"), .text("WHAT")] }
    var cells: [Cell] { [Cell(kind.rawValue), Cell(name), Cell(title == name ? excerpt : title)] }
}
