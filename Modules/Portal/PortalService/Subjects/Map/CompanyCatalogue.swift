// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Tenancy

/// What the portal's rows say about the things on the map of one environment.
package struct CompanyCatalogue: Sendable {
    package struct Topic: Sendable {
        /// Empty if nobody owns it.
        package var team: String
        package var createdAt: Timestamp
        package var isPersonal = false
        /// Nil unless a product that is not retired has the topic.
        package var productState: Product.State?
        /// Whether another topic of its team sends its rejected records here.
        package var holdsDeadLetters = false
        /// The full name of its Iceberg table.
        package var table: String?
        /// How far that table is behind; nil if that was not measured.
        package var tableLagMilliseconds: Int64?

        package init(team: String, createdAt: Timestamp) {
            self.team = team
            self.createdAt = createdAt
        }
    }

    package enum Application: Sendable { case client, sender, derived }

    /// A change that every account can see in the catalogue.
    package struct Event: Sendable {
        package enum Kind: Sendable { case topicCreated, productPublished, productDeprecated }

        package let kind: Kind
        package let name: String
        package let time: Timestamp
    }

    /// More than a page shows.
    static let eventCountMax = 10

    /// By name, without the storage topics of Kafka Connect's workers.
    package var topics: [String: Topic] = [:]
    /// By the name of the user.
    package var applications: [String: Application] = [:]
    /// The domain of each team; empty for a team without one.
    package var domains: [String: String] = [:]
    /// The topics to which an application of a team has access, by team, and those that a person may read, by party.
    package var grants: [String: [String]] = [:]
    var topicsWithTables: [String] = []
    /// The latest events of products, and the latest new topics of each team and of all teams.
    var productEvents: [Event] = []
    var newTopicsOfTeam: [String: [Event]] = [:]
    var newTopics: [Event] = []

    package init() {}

    /// A member gets the new topics of the own teams only, since those of others are rarely news to it.
    func events(for viewer: LineageViewer) -> [Event] {
        productEvents + (viewer.isPlatformAdmin ? newTopics : viewer.teams.flatMap { newTopicsOfTeam[$0] ?? [] })
    }
}

extension [CompanyCatalogue.Event] {
    /// Keeps the newest events, the newest first.
    mutating func keepIfRecent(_ event: Element) {
        if count == CompanyCatalogue.eventCountMax, let last, (event.time, event.name) < (last.time, last.name) {
            return
        }
        insert(event, at: firstIndex { ($0.time, $0.name) < (event.time, event.name) } ?? count)
        if count > CompanyCatalogue.eventCountMax { removeLast() }
    }
}
