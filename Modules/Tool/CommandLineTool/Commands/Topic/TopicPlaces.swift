// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

struct TopicPlaces: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "places", abstract: "Shows where a topic's records are, and how each place is protected.",
        discussion: """
            It asks the portal, which adds to the cluster's copies the topics that lineage suggests.

            EXAMPLES:
              myelin topic places payments.orders
            """)

    @OptionGroup var topic: PortalTopicArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let places = try await portal.verbatim(topic.call(LineageEndpoints.places))
        try context.show(places, as: common.output)
    }
}

extension PlacesView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let rows = places.map { place -> [Cell] in
            let origin = place.parent.flatMap {
                places.indices.contains($0) && !place.isOrigin ? places[$0].topic : nil
            }
            return [
                Cell(place.topic), Cell(place.role), Cell(origin ?? ""), Cell(place.location),
                Cell(place.protection?.words ?? "not known", place.warnings.isEmpty ? .plain : .warning),
            ]
        }
        let table = Table(["TOPIC", "WHAT", "FROM", "WHERE", "PROTECTION"].map { Column.text($0) }, rows)
        let warnings = places.flatMap { place in place.warnings.map { "\(place.topic): \($0)" } }
        return .sections(table.lines(on: terminal), (warnings + gaps).asWarnings)
    }
}
