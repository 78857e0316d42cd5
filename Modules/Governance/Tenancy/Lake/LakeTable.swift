// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The wish that a topic has an Iceberg table. Portals write it, and lake workers fulfil it.
///
/// - SeeAlso: docs/guides/tables.md
public struct LakeTable: Row, Hashable {
    public static let kind = "lake-table"
    public static let standardLagSeconds = 60
    public static let lagSecondsRange = 1...86_400
    /// In a request, where 0 ends the retention.
    public static let retentionDaysRange = 0...36_500
    /// In a request, it ends the declaration of a column's type.
    public static let inferredTypeName = "auto"
    public static let columnTypeCountMax = 100

    public var environment, topic: String
    /// The topic whose records the table has.
    public var topicID: TopicID
    public var namespace, name: String
    /// The id of its `LakeHead`, and Iceberg's `table-uuid`. A rebuild changes it.
    public var uuid: String
    /// How long a record may take to reach the table.
    public var lagSeconds: Int
    /// Empty if a product's switch has made it.
    public var createdBy: String
    public var createdAt: Timestamp
    /// The name of the `MaskLoss` that an administrator has last accepted.
    public var acceptedLoss: String?
    /// The names of the present flaws (`TableFlaw`) that an administrator has accepted; nil if there are none.
    public var acceptedFlaws: [String]?
    /// The tags and suspected renamings of its schemas that it does not follow, sorted.
    public var withdrawnMasks: [String]?
    /// True if it has a second table with one row for each key, and else nil.
    public var current: Bool?
    /// True if the fields of plain JSON become columns, and else nil. A schema that comes later does not end that.
    public var infersColumns: Bool?
    /// The types that its team has declared for inferred columns, by their paths in lower case; nil for none.
    public var columnTypes: [String: String]?
    /// Nil keeps rows forever.
    public var retentionDays: Int?
    /// True while lake workers keep `retentionDays` equal to the topic's retention, and else nil. A table of personal
    /// data begins so, and a person ends it by choosing a retention.
    public var inheritsRetention: Bool?
    /// When `retentionDays` last changed. It rises with each change, whatever the clocks say.
    public var retentionSetAt: Timestamp?

    /// That of the `OwnedTopic`.
    public var id: String { OwnedTopic.id(environment, topic) }
    /// `shop.orders`
    public var fullName: String { "\(namespace).\(name)" }
}

/// Reserves a table's name in its environment, and lets the catalog list names without reading rows.
public struct LakeName: Row {
    public static let kind = "lake-name"

    /// `environment/namespace.name`
    public var id: String
    /// The id of the `OwnedTopic`.
    public var topic: String
    /// Replaces `topic` in the name of a current state, under which an earlier release would serve the history.
    public var currentOf: String?

    public static func id(_ environment: String, _ fullName: String) -> String { "\(environment)/\(fullName)" }

    /// A name that Trino, Spark, DuckDB and pyiceberg all take as it is: small letters, digits and underscores.
    public static func identifier(_ text: some StringProtocol) -> String {
        let plain = String(text.lowercased().map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" })
        // Hive's metastore, behind many catalogs, takes 128 characters.
        return String((plain.first?.isNumber == false ? plain : "_" + plain).prefix(128))
    }

    /// `standard(for:)` as a query writes it.
    public static func standardFullName(for topic: OwnedTopic) -> String {
        standardFullName(ofTopic: topic.name, ownedBy: topic.tenant)
    }

    /// - Parameter tenant: Counts only if the topic's name has no dot between two other characters.
    public static func standardFullName(ofTopic topic: String, ownedBy tenant: String) -> String {
        let standard = standard(ofTopic: topic, ownedBy: tenant)
        return "\(standard.namespace).\(standard.name)"
    }

    /// The namespace and the name that a topic's table gets unless somebody chooses another name.
    public static func standard(for topic: OwnedTopic) -> (namespace: String, name: String) {
        standard(ofTopic: topic.name, ownedBy: topic.tenant)
    }

    private static func standard(ofTopic topic: String, ownedBy tenant: String) -> (namespace: String, name: String) {
        var parts = topic.split(separator: ".", maxSplits: 1).map(String.init)
        if parts.count < 2 { parts = [tenant.isEmpty ? "unowned" : tenant, topic] }
        let namespace = identifier(parts[0])
        // DuckDB and Trino have schemas and catalogs of these names themselves.
        let isTaken = ["main", "memory", "system", "temp", "information_schema", "pg_catalog"].contains(namespace)
        return (isTaken ? namespace + "_" : namespace, identifier(parts[1]))
    }
}
