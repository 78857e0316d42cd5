// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A query that lake workers apply to each new record of its input. It has an application, an output topic and a dead
/// letter topic of its own. An aggregate also has a topic with the states of its groups.
///
/// - SeeAlso: docs/guides/derived-topics.md
public struct DerivedTopic: Row, Hashable {
    public static let kind = "derived-topic"
    public static let groupSuffix = ".derived"
    static let deadLetterSuffix = "-dead-letters"
    public static let stateSuffix = "-state"

    public enum Phase: String, Codable, Sendable {
        /// A portal has yet to give the cluster the topics, the schema, the ACLs and the key for this definition.
        case preparing
        case ready
    }

    public var environment, tenant: String
    /// Without the tenant's prefix.
    public var name: String
    public var definition: DerivedDefinition
    public var phase = Phase.preparing
    /// Why the last attempt to prepare it has failed.
    public var trouble: ProvisioningTrouble?
    /// The registry's id of `definition.schema`; nil while it is being prepared, and for plain JSON.
    public var schemaID: Int32?
    /// The ids of its `writtenTopics` by their names, from its first preparation on. A later topic of the same name has
    /// not inherited the sources' protection.
    public var writtenIDs: [String: TopicID] = [:]
    public var isPaused = false
    /// Rises with each edit, pause, resumption and replay.
    public var revision = 1
    /// Names one pass over the input, and rises with each replay. Offsets that another run has committed do not count.
    public var run: Int64
    /// The time of the records with which the run begins; nil for the earliest.
    public var start: Timestamp?
    /// The masked fields that an aggregate reads, as `TOPIC:FIELD`. It does not run until that is nil again.
    public var maskedFields: [String]?
    /// Rises before the certificate of each erasure that may have removed groups of an aggregate; nil before the first.
    public var erasureCount: Int?
    /// Where the inputs of an aggregate began for this run, by `InputPartition.index`. The others began at zero.
    public var firstOffsets: [Int: Int64]?
    public var createdBy, changedBy: String
    public var createdAt, changedAt: Timestamp

    public init(
        _ name: String, of tenant: String, in environment: String, _ definition: DerivedDefinition, by author: String,
        at now: Timestamp
    ) {
        self.environment = environment
        self.tenant = tenant
        self.name = name
        self.definition = definition
        run = now.rawValue
        createdBy = author
        changedBy = author
        createdAt = now
        changedAt = now
    }

    /// That of its application, and of its output's `OwnedTopic`.
    public var id: String { Self.id(environment, user) }
    /// The user of its application.
    public var user: String { "\(tenant).\(name)" }
    /// Its output.
    public var topic: String { user }
    public var deadLetterTopic: String { user + Self.deadLetterSuffix }
    /// Nil unless it is an aggregate.
    public var stateTopic: String? { definition.aggregate == nil ? nil : user + Self.stateSuffix }
    public var writtenTopics: [String] { [topic, deadLetterTopic] + [stateTopic].compactMap(\.self) }
    /// A worker that takes an aggregate over reads these, to learn its groups and the rows that it has written.
    public var restoredTopics: [String] { stateTopic.map { [$0, topic] } ?? [] }
    public var group: String { user + Self.groupSuffix }
    /// A worker also has to ask for `DerivedTopics.obstacle`.
    public var isRunnable: Bool { phase == .ready && !isPaused }

    var transactionalIDPrefix: String { "\(group)." }

    /// The partition whose worker and transactional id serve this one. Any record can change any group of an
    /// aggregate, so one worker has all its partitions.
    public func claim(ofPartition index: Int32) -> Int32 { definition.aggregate == nil ? index : 0 }

    public func transactionalID(ofPartition index: Int32) -> String {
        "\(transactionalIDPrefix)\(claim(ofPartition: index))"
    }

    public static func id(_ environment: String, _ user: String) -> String { "\(environment)/\(user)" }
}

/// A query, and what the portal has found out about it.
public struct DerivedDefinition: Codable, Hashable, Sendable {
    public struct Column: Codable, Hashable, Sendable {
        public var name: String
        /// DuckDB's name of the type.
        public var type: String

        public init(name: String, type: String) {
            self.name = name
            self.type = type
        }
    }

    /// What the query does with encrypted fields.
    public struct Encryption: Codable, Hashable, Sendable {
        /// The columns that have a source's ciphertext.
        public var columns: [String]
        /// The rules by which deserializers decrypt it, in the registry's JSON.
        public var ruleSet: String
        public var warnings: [String]

        public init(columns: [String], ruleSet: String, warnings: [String]) {
            self.columns = columns
            self.ruleSet = ruleSet
            self.warnings = warnings
        }
    }

    public var query: String
    /// The column that becomes the key; nil keeps the key of the input record.
    public var key: String?
    public var input: DerivedSource
    /// The other topics of an aggregate's UNION ALL.
    public var furtherInputs: [DerivedSource]?
    public var lookups: [DerivedSource]
    /// Nil if the query treats each record by itself.
    public var aggregate: DerivedAggregate?
    public var columns: [Column]
    /// The schema of the output's values; empty if they are plain JSON.
    public var schema: String
    /// The registry's name for the format of `schema`; nil for Avro.
    public var schemaType: String?
    /// The types that were declared for the columns of the input's table when the query was saved, by path.
    public var columnTypes: [String: String]?
    /// Nil if the query meets no encrypted field.
    public var encryption: Encryption?
    /// Nil in a query that release 0.6.0 has saved, whose `*` has the metadata columns too.
    public var starOmitsMetadata: Bool?

    public var hasSchema: Bool { !schema.isEmpty }
    public var inputs: [DerivedSource] { [input] + (furtherInputs ?? []) }
    public var sources: [DerivedSource] { inputs + lookups }

    /// The types that were declared for the columns of one of the `inputs`, by path.
    public func columnTypes(ofInput index: Int) -> [String: String] {
        (index == 0 ? columnTypes : inputs[index].columnTypes) ?? [:]
    }

    public mutating func changeSources(_ change: (DerivedSource) -> DerivedSource) {
        input = change(input)
        furtherInputs = furtherInputs?.map(change)
        lookups = lookups.map(change)
    }

    public init(
        query: String, key: String? = nil, input: DerivedSource, lookups: [DerivedSource] = [], columns: [Column],
        schema: String
    ) {
        self.query = query
        self.key = key
        self.input = input
        self.lookups = lookups
        self.columns = columns
        self.schema = schema
    }
}

/// A topic that a query reads, as a stream or through its current state.
public struct DerivedSource: Codable, Hashable, Sendable {
    /// What the query calls it, in lower case: `shop.orders`, or `crm.customers_current`.
    public var table: String
    public var topic: String
    public var topicID: TopicID
    /// The Iceberg schema with which the query was saved or last widened, in JSON.
    public var schema: String
    /// Only a further input has them. See `DerivedDefinition.columnTypes`.
    public var columnTypes: [String: String]?

    public init(table: String, topic: String, topicID: TopicID, schema: String) {
        self.table = table
        self.topic = topic
        self.topicID = topicID
        self.schema = schema
    }
}

/// The password of a derived topic's application. It is a row of its own, so that no answer or export can include it.
struct DerivedKey: Row {
    static let kind = "derived-key"

    /// That of the `DerivedTopic`.
    var id: String
    var password: String
}

/// Lets an index find the derived topics that read a topic.
struct DerivedReading: Row {
    static let kind = "derived-reading"

    var environment, topic, application: String

    var id: String { "\(environment)/\(topic)/\(application)" }
}
