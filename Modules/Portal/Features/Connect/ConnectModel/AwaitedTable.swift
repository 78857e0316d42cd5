// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// The wish that a topic gets a table with its current state, once a connector has created the topic.
public struct AwaitedTable: Row, Hashable {
    public static let kind = "awaited-table"

    public enum State: String, Codable, Sendable { case waiting, refused }

    /// That of the `OwnedTopic`.
    public var id: String
    public var tenant: String
    /// The id of the `Connector`.
    public var connector: String
    public var createdBy: String
    public var state = State.waiting
    /// Why it was refused.
    public var trouble: String?
}

extension Connectors<Draft> {
    /// Replaces the tables that a connector waits for.
    public mutating func awaitTables(of topics: [String], from connector: Connector, by account: Account) throws {
        try draft.tenant(connector.tenant, for: account, as: .developer)
        for earlier in try all(AwaitedTable.self, where: "tenant", is: connector.tenant)
        where earlier.connector == connector.id {
            delete(earlier)
        }
        guard try find(Connector.self, connector.id) != nil else { return }
        for topic in topics {
            let id = OwnedTopic.id(connector.environment, topic)
            put(AwaitedTable(id: id, tenant: connector.tenant, connector: connector.id, createdBy: account.email))
        }
    }

    /// Switches an awaited table on if its topic exists by now, or notes why the topic gets none.
    public mutating func fulfilTable(_ id: String, lakeRegion: String?) throws {
        guard var wish = try find(AwaitedTable.self, id), wish.state == .waiting,
            let topic = try find(OwnedTopic.self, id), let topicID = topic.topicID, topic.state != .removing
        else { return }
        wish.trouble =
            topic.tenant == wish.tenant ? topic.obstacle(toLakeIn: lakeRegion) : "the team does not own the topic"
        do {
            if wish.trouble == nil {
                try draft.lake.keepCurrentState(of: topic, topicID, by: wish.createdBy)
                return delete(wish)
            }
        } catch TenancyRefusal.conflict(_, let reason) {
            wish.trouble = reason
        } catch TenancyRefusal.invalid(let field, let reason, _) {
            wish.trouble = "'\(field)' \(reason)"
        }
        wish.state = .refused
        put(wish)
    }
}
