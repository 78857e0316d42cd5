// SPDX-License-Identifier: Apache-2.0

package import FoundationEssentials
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
    /// One SELECT over one topic, which may join current-state tables.
    package var query: String
    /// The column that becomes the key. Absent: each record keeps the key and the partition of its input record.
    package var key: String?

    package init(name: String, query: String, key: String? = nil) {
        self.name = name
        self.query = query
        self.key = key
    }

    package static let example = NewDerivedTopic(name: "large-orders", query: DerivedEdit.example.query, key: "id")
}

package struct DerivedEdit: APIBody {
    package var query: String
    /// Absent: each record keeps the key and the partition of its input record.
    package var key: String?

    package init(query: String, key: String? = nil) {
        self.query = query
        self.key = key
    }

    package static let example = DerivedEdit(query: "SELECT id FROM shop.orders WHERE cents > 10000", key: "id")
}

package struct DerivedReplay: APIBody {
    /// `earliest`, an age such as `2h`, or a time. Absent: `earliest`.
    package var from: String?

    package init(from: String? = nil) { self.from = from }

    package static let example = DerivedReplay(from: "yesterday")
}

package struct DerivedTrial: APIBody {
    package var query: String
    package var key: String?
    /// The most rows of the answer, up to 1,000. Absent: 100.
    package var limit: Int?

    package init(query: String, key: String? = nil, limit: Int? = nil) {
        self.query = query
        self.key = key
        self.limit = limit
    }

    package static let example = DerivedTrial(query: DerivedEdit.example.query, key: "id", limit: 20)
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

/// What a query reads and gives.
package struct DerivedCheck: APIBody {
    /// A topic.
    package var input: String
    /// Current-state tables.
    package var lookups: [String]
    package var columns: [DerivedColumnView]
    /// The schema of the output's values, in Avro, Protobuf or JSON Schema; empty if they are plain JSON.
    package var schema: String
    /// What the query cannot do with encrypted fields; absent if there is nothing to tell.
    package var warnings: [String]?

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
        check.warnings = ["The query computes on encrypted fields, and sees only their ciphertext: shop.orders.card."]
        return check
    }
}

package struct DerivedPreview: APIBody {
    /// An input record that would become a dead letter.
    package struct Failure: Codable, Sendable {
        package var partition: Int32
        package var offset: Int64
        package var error: String

        package init(partition: Int32, offset: Int64, error: String) {
            self.partition = partition
            self.offset = offset
            self.error = error
        }
    }

    /// Without the rows, whose long integers and decimals a coder would round.
    private enum CodingKeys: CodingKey { case input, lookups, columns, schema, records, isCut, failures, warnings }

    package var input: String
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
        lookups = check.lookups
        columns = check.columns
        schema = check.schema
        self.records = records
        self.rows = rows
        self.isCut = isCut
        self.failures = failures
        self.warnings = warnings
    }

    package func json() throws -> Data {
        let rest = try JSONValue(parsing: JSONEncoder().encode(self)).withSortedMembers
        return Data(rest.adding(["rows": .array(rows.map(JSONValue.array))]).bytes(in: JSONStyle(.compact)))
    }

    package static let example = DerivedPreview(
        .example, records: 500, rows: [[4_711]], isCut: false,
        failures: [Failure(partition: 0, offset: 17, error: "Conversion Error")],
        warnings: ["The preview shows masked fields as blanks."])
}

package struct DerivedTopicView: APIBody {
    package var name, tenant, environment, query: String
    package var key: String?
    /// The output.
    package var topic: String
    package var deadLetterTopic, application, group: String
    /// A topic.
    package var input: String
    /// Current-state tables.
    package var lookups: [String]
    package var columns: [DerivedColumnView]
    package var state: DerivedState
    /// Why it does not run or is failing, in sentences.
    package var cause: String?
    package var health: FlowHealth?
    /// Input that was deleted unread, or truncated. The query stops until that loss is accepted.
    package var loss: RecordLossView?
    /// The input's offsets that it has yet to process, and the age of the first; absent while they are unknown.
    package var lag, lagMilliseconds: Int64?
    /// What its team has paid in the last 30 days for its traffic and its two topics, in minor units.
    package var cost: Int64?
    package var currency: String?
    package var warnings: [String] = []
    package var createdBy, changedBy: String
    package var createdAt, changedAt: Moment

    package static let example = DerivedTopicView(
        name: "large-orders", tenant: "shop", environment: "production", query: DerivedEdit.example.query, key: "id",
        topic: "shop.large-orders", deadLetterTopic: "shop.large-orders-dead-letters", application: "shop.large-orders",
        group: "shop.large-orders.derived", input: "shop.orders", lookups: ["crm.customers_current"],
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

    package init(_ derived: DerivedTopic, columns: [DerivedColumnView], state: DerivedState, cause: String?) {
        let definition = derived.definition
        self.init(
            name: derived.name, tenant: derived.tenant, environment: derived.environment, query: definition.query,
            key: definition.key, topic: derived.topic, deadLetterTopic: derived.deadLetterTopic,
            application: derived.user, group: derived.group, input: definition.input.topic,
            lookups: definition.lookups.map(\.table), columns: columns, state: state, cause: cause,
            createdBy: derived.createdBy, changedBy: derived.changedBy, createdAt: Moment(derived.createdAt),
            changedAt: Moment(derived.changedAt))
    }
}
