// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

// Debezium cannot start again without its schema history, and creates that topic in a way that policies refuse.
extension Connector {
    /// Debezium needs all records of the history, and no compaction.
    public static let historyTopicSettings = [
        "cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1",
    ]
    static let historySetting = "schema.history.internal.kafka.topic"
    /// Debezium's connectors for these databases keep a history of schemas with Kafka clients of their own.
    private static let databasesWithHistory = ["mysql", "mariadb", "sqlserver", "oracle", "db2", "informix"]

    /// Nil unless it keeps its schema history in a topic of its team.
    public var historyTopic: String? {
        guard keepsHistory, config["schema.history.internal"]?.hasSuffix(".KafkaSchemaHistory") ?? true else {
            return nil
        }
        let topic = config[Self.historySetting] ?? defaultHistoryTopic
        return topic.hasPrefix("\(tenant).") ? topic : nil
    }

    var keepsHistory: Bool {
        Self.databasesWithHistory.contains { className.hasPrefix("io.debezium.connector.\($0).") }
    }
    var defaultHistoryTopic: String { "\(user)-history" }
}

extension Connectors {
    func requireNoHistory(_ topic: OwnedTopic) throws {
        guard
            let source = try list(of: topic.tenant, in: topic.environment).first(where: {
                $0.historyTopic == topic.name
            })
        else { return }
        throw TenancyRefusal.conflict(
            .inUse, "topic '\(topic.name)' has the schema history of connector '\(source.name)': delete that first")
    }
}

extension Connectors<Draft> {
    /// The topic of a source's schema history, which is created if it is missing.
    mutating func history(of source: Connector, _ wish: ConnectorWish, by account: Account) throws -> OwnedTopic? {
        guard let name = source.historyTopic else { return nil }
        if let topic = try find(OwnedTopic.self, OwnedTopic.id(source.environment, name)) {
            guard topic.state == .removing else { return topic }
            throw TenancyRefusal.conflict(.busy, "topic '\(name)' for the schema history is being deleted")
        }
        var plan = TopicPlan(name: name)
        plan.description = "The schema history of the connector \(source.name)."
        plan.partitionCount = wish.ownTopic?.partitionCount ?? 1
        plan.settings = wish.ownTopic?.settings ?? Connector.historyTopicSettings
        return try draft.topics.create(plan, of: source.tenant, in: source.environment, by: account)
    }
}
