// SPDX-License-Identifier: Apache-2.0

package import FoundationEssentials
internal import Primitives
package import Tenancy
package import Text

extension DerivedState: Choice {
    /// The state that pages and the tool show. For a running query, an alarm of its health replaces "running".
    package func word(with health: FlowHealth?) -> String {
        (self == .running ? health?.alarm?.rawValue : nil) ?? rawValue
    }
}

package struct NewDerivedTopic: APIBody {
    /// With or without the tenant's prefix.
    package var name: String
    /// One SELECT over one topic, which may join current-state tables. An aggregate may read a UNION ALL of topics.
    package var query: String
    /// The column that becomes the key. Absent: each record keeps the key and the partition of its input record.
    package var key: String?
    /// For how long an aggregate keeps a group after its period has ended, such as `30d`, or `forever`.
    package var keep: String?
    /// Declares that an aggregate's totals of personal data are about no person, so that erasures leave them.
    package var anonymous: Bool?

    package init(name: String, query: String, key: String? = nil) {
        self.name = name
        self.query = query
        self.key = key
    }

    package init(name: String, _ edit: DerivedEdit) {
        self.init(name: name, query: edit.query, key: edit.key)
        keep = edit.keep
        anonymous = edit.anonymous
    }

    package static let example = NewDerivedTopic(name: "large-orders", .example)
}

package struct DerivedEdit: APIBody {
    package var query: String
    /// Absent: each record keeps the key and the partition of its input record.
    package var key: String?
    /// For how long an aggregate keeps a group after its period has ended, or `forever`. Absent: as before.
    package var keep: String?
    /// Whether an aggregate's totals of personal data are about no person. Absent: as before.
    package var anonymous: Bool?
    /// The name of the loss that a refusal has given, if an aggregate has to start over without some of its input.
    package var acceptLoss: String?

    package init(
        query: String, key: String? = nil, keep: String? = nil, anonymous: Bool? = nil, acceptLoss: String? = nil
    ) {
        self.query = query
        self.key = key
        self.keep = keep
        self.anonymous = anonymous
        self.acceptLoss = acceptLoss
    }

    package static let example = DerivedEdit(
        query: "SELECT id FROM shop.orders WHERE cents > 10000", key: "id", keep: DerivedAggregateView.forever,
        anonymous: false, acceptLoss: DerivedReplay.example.acceptLoss)
}

package struct DerivedReplay: APIBody {
    /// `earliest`, an age such as `2h`, or a time. Absent: `earliest`.
    package var from: String?
    /// The name of the loss that a refusal has given, if an aggregate has to start over without some of its input.
    package var acceptLoss: String?

    package init(from: String? = nil, acceptLoss: String? = nil) {
        self.from = from
        self.acceptLoss = acceptLoss
    }

    package static let example = DerivedReplay(from: "yesterday", acceptLoss: "records:10:3f9c2a7b")
}

package struct DerivedTrial: APIBody {
    package var query: String
    package var key: String?
    /// The most rows of the answer, up to 1,000. Absent: 100.
    package var limit: Int?
    /// As for a new derived topic.
    package var anonymous: Bool?

    package init(query: String, key: String? = nil, limit: Int? = nil, anonymous: Bool? = nil) {
        self.query = query
        self.key = key
        self.limit = limit
        self.anonymous = anonymous
    }

    package static let example = DerivedTrial(query: DerivedEdit.example.query, key: "id", limit: 20, anonymous: false)
    package static let rules: [String: JSONValue] = ["limit": .positive]
}

package struct DerivedColumnView: Codable, Hashable, Sendable {
    /// The type has DuckDB's name.
    package var name, type: String
    /// The fields that it is made from, each as `topic:field`.
    package var sources: [String]
    package var isMasked: Bool
    /// True if it has the ciphertext of an encrypted field.
    package var isEncrypted: Bool?

    package init(name: String, type: String, sources: [String], isMasked: Bool) {
        self.name = name
        self.type = type
        self.sources = sources
        self.isMasked = isMasked
    }

    static var example: DerivedColumnView {
        var view = DerivedColumnView(name: "id", type: "BIGINT", sources: ["shop.orders:id"], isMasked: false)
        view.isEncrypted = false
        return view
    }
}

/// What a query with groups has beyond other queries.
package struct DerivedAggregateView: Codable, Hashable, Sendable {
    package static let forever = "forever"

    /// All topics that it reads as streams.
    package var inputs: [String]
    /// The columns whose values make the output's key, in their order there.
    package var keyColumns: [String]
    /// For how long it keeps a group after its period has ended; absent if groups never expire.
    package var keepMilliseconds: Int64?
    package var anonymous: Bool
    /// Has the states of the groups. Only the query can use it.
    package var stateTopic: String?
    /// The output's name in SQL, where it has the latest row of each group.
    package var table: String?
    /// How many groups it has; absent until a worker has counted them.
    package var groups: Int?
    /// The rows of the input that came after their group had expired.
    package var skippedRows: Int64?

    /// `keepMilliseconds` as a request spells it.
    package var keep: String? {
        guard let milliseconds = keepMilliseconds else { return nil }
        let units = [
            (Milliseconds.day, "d"), (Milliseconds.hour, "h"), (Milliseconds.minute, "min"), (Milliseconds.second, "s"),
        ]
        let (length, unit) = units.first { milliseconds.isMultiple(of: $0.0) } ?? (1, "ms")
        return "\(milliseconds / length)\(unit)"
    }

    /// Nil for a query that treats each record by itself.
    package init?(_ definition: DerivedDefinition) {
        guard let aggregate = definition.aggregate else { return nil }
        self.init(inputs: definition.inputs.map(\.topic), keyColumns: aggregate.keyColumns)
        keepMilliseconds = aggregate.expiry?.milliseconds
        anonymous = aggregate.isAnonymous
    }

    private init(inputs: [String], keyColumns: [String]) {
        self.inputs = inputs
        self.keyColumns = keyColumns
        anonymous = false
    }

    static var example: DerivedAggregateView {
        var view = DerivedAggregateView(inputs: ["shop.orders", "shop.refunds"], keyColumns: ["day", "store"])
        view.keepMilliseconds = 2_592_000_000
        view.stateTopic = "shop.large-orders-state"
        view.table = "shop.large_orders"
        view.groups = 1_200
        view.skippedRows = 3
        return view
    }
}

/// What a query reads and gives.
package struct DerivedCheck: APIBody {
    /// A topic. An aggregate may have further ones.
    package var input: String
    /// Absent if the query treats each record by itself.
    package var aggregate: DerivedAggregateView?
    /// Current-state tables.
    package var lookups: [String]
    package var columns: [DerivedColumnView]
    /// The schema of the output's values, in Avro, Protobuf or JSON Schema; empty if they are plain JSON.
    package var schema: String
    /// What its author has to know before saving it; absent if there is nothing to tell.
    package var warnings: [String]?
    /// What an aggregate would lose by starting over. The edit has to accept it by its name.
    package var loss: RecordLossView?

    package init(input: String, lookups: [String], columns: [DerivedColumnView], schema: String) {
        self.input = input
        self.lookups = lookups
        self.columns = columns
        self.schema = schema
    }

    package static var example: DerivedCheck {
        var check = DerivedCheck(
            input: "shop.orders", lookups: ["crm.customers_current"], columns: [.example],
            schema: #"{"type":"record",…}"#)
        check.aggregate = .example
        check.loss = DerivedTopicView.example.loss
        check.warnings = ["The query computes on encrypted fields, and sees only their ciphertext: shop.orders.card."]
        return check
    }
}

package struct DerivedPreview: APIBody {
    /// An input record that would become a dead letter.
    package struct Failure: Codable, Sendable {
        /// Absent if the query has only one input.
        package var topic: String?
        package var partition: Int32
        package var offset: Int64
        package var error: String

        package init(topic: String? = nil, partition: Int32, offset: Int64, error: String) {
            self.topic = topic
            self.partition = partition
            self.offset = offset
            self.error = error
        }

        /// `partition 0, offset 17`, for a sentence.
        package var place: String { (topic.map { "\($0), " } ?? "") + "partition \(partition), offset \(offset)" }
    }

    /// Without the rows, whose long integers and decimals a coder would round.
    private enum CodingKeys: CodingKey {
        case input, aggregate, lookups, columns, schema, records, isCut, failures, warnings
    }

    package var input: String
    package var aggregate: DerivedAggregateView?
    package var lookups: [String]
    package var columns: [DerivedColumnView]
    package var schema: String
    /// How many input records were tried.
    package var records: Int
    package var rows: [[JSONValue]] = []
    /// Whether those records give more rows than these.
    package var isCut: Bool
    package var failures: [Failure]
    package var warnings: [String]

    package init(
        _ check: DerivedCheck, records: Int, rows: [[JSONValue]], isCut: Bool, failures: [Failure], warnings: [String]
    ) {
        input = check.input
        aggregate = check.aggregate
        lookups = check.lookups
        columns = check.columns
        schema = check.schema
        self.records = records
        self.rows = rows
        self.isCut = isCut
        self.failures = failures
        self.warnings = warnings
    }

    /// The topics that were tried, for a sentence.
    package var inputNames: String { (aggregate?.inputs ?? [input]).joined(separator: ", ") }

    package func json() throws -> Data {
        let rest = try JSONValue(parsing: JSONEncoder().encode(self)).withSortedMembers
        return Data(rest.adding(["rows": .array(rows.map(JSONValue.array))]).bytes(in: JSONStyle(.compact)))
    }

    package static let example = DerivedPreview(
        .example, records: 500, rows: [[4_711]], isCut: false,
        failures: [Failure(topic: "shop.orders", partition: 0, offset: 17, error: "Conversion Error")],
        warnings: ["The preview shows masked fields as blanks."])
}

package struct DerivedTopicView: APIBody {
    package var name, tenant, environment, query: String
    package var key: String?
    /// The output.
    package var topic: String
    package var deadLetterTopic, application, group: String
    /// A topic. An aggregate may have further ones.
    package var input: String
    /// Absent if the query treats each record by itself.
    package var aggregate: DerivedAggregateView?
    /// Current-state tables.
    package var lookups: [String]
    package var columns: [DerivedColumnView]
    package var state: DerivedState
    /// Why it does not run or is failing, in sentences.
    package var cause: String?
    package var health: FlowHealth?
    /// Input that was deleted unread, or truncated. The query stops until that loss is accepted.
    package var loss: RecordLossView?
    /// The inputs' offsets that it has yet to process, and the age of the oldest; absent while they are unknown.
    package var lag, lagMilliseconds: Int64?
    /// What its team has paid in the last 30 days for its traffic and its topics, in minor units.
    package var cost: Int64?
    package var currency: String?
    package var warnings: [String] = []
    package var createdBy, changedBy: String
    package var createdAt, changedAt: Moment

    package static let example = DerivedTopicView(
        name: "large-orders", tenant: "shop", environment: "production", query: DerivedEdit.example.query, key: "id",
        topic: "shop.large-orders", deadLetterTopic: "shop.large-orders-dead-letters", application: "shop.large-orders",
        group: "shop.large-orders.derived", input: "shop.orders", aggregate: .example,
        lookups: ["crm.customers_current"],
        columns: [.example], state: .held, cause: "Table 'crm.customers_current' is withheld.", health: .example,
        loss: RecordLossView(
            name: "records:10:3f9c2a7b", problem: "Offsets 1 to 10 of input partition 0 were deleted."), lag: 120,
        lagMilliseconds: 4_000, cost: 1_200, currency: "EUR",
        warnings: ["10 offsets left the input before they were processed."], createdBy: "ada@example.com",
        changedBy: "ada@example.com", createdAt: .example, changedAt: .example)
    package static let schemaName = "DerivedTopic"
}

extension DerivedTopicView {
    package var shownState: String { state.word(with: health) }
    package var inputs: [String] { aggregate?.inputs ?? [input] }
    package var writtenTopics: [String] { [topic, deadLetterTopic] + [aggregate?.stateTopic].compactMap(\.self) }

    package init(_ derived: DerivedTopic, columns: [DerivedColumnView], state: DerivedState, cause: String?) {
        let definition = derived.definition
        self.init(
            name: derived.name, tenant: derived.tenant, environment: derived.environment, query: definition.query,
            key: definition.key, topic: derived.topic, deadLetterTopic: derived.deadLetterTopic,
            application: derived.user, group: derived.group, input: definition.input.topic,
            aggregate: DerivedAggregateView(definition),
            lookups: definition.lookups.map(\.table), columns: columns, state: state, cause: cause,
            createdBy: derived.createdBy, changedBy: derived.changedBy, createdAt: Moment(derived.createdAt),
            changedAt: Moment(derived.changedAt))
        aggregate?.stateTopic = derived.stateTopic
    }
}
