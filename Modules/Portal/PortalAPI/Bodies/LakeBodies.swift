// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

package struct TableWish: APIBody {
    /// Absent: the present lag, or a minute.
    package var lagSeconds: Int?
    /// Absent: the one that follows from the topic's.
    package var name: String?
    /// Whether to keep a second table with one row for each key. Absent: no change.
    package var current: Bool?
    /// 0 keeps rows forever. Absent: no change.
    package var retentionDays: Int?
    /// Whether the fields of plain JSON become columns, if the topic has no schema. Absent: no change.
    package var infer: Bool?
    /// The types of inferred columns, by their paths. `auto` ends a declaration. Columns that it lacks do not change.
    package var columnTypes: [String: String]?

    package init(
        lagSeconds: Int?, name: String? = nil, current: Bool? = nil, retentionDays: Int? = nil, infer: Bool? = nil,
        columnTypes: [String: String]? = nil
    ) {
        self.columnTypes = columnTypes
        self.infer = infer
        self.lagSeconds = lagSeconds
        self.name = name
        self.current = current
        self.retentionDays = retentionDays
    }

    package static let example = TableWish(
        lagSeconds: 60, name: "orders", current: true, retentionDays: 0, infer: true,
        columnTypes: ["total": "decimal(18, 2)"])
    package static let rules = ProductTablesWish.rules.merging([
        "name": .text(128), "retentionDays": ["minimum": 0, "maximum": 36_500],
    ]) { $1 }
}

package struct ProductTablesWish: APIBody {
    package var lagSeconds: Int?

    package init(lagSeconds: Int?) { self.lagSeconds = lagSeconds }

    package static let example = ProductTablesWish(lagSeconds: 60)
    package static let rules: [String: JSONValue] = ["lagSeconds": ["minimum": 1, "maximum": 86_400]]
}

/// The Iceberg table of a topic.
package struct LakeTableView: APIBody {
    package enum State: String, Codable, Choice { case starting, backfilling, current, behind, stopped, withheld }

    package struct Field: Codable, Sendable {
        package var name, type: String
        /// Why it, or a field within it, is text although its values are not all strings, and how to change that.
        package var notes: [String]?

        package init(name: String, type: String, notes: [String]? = nil) {
            self.name = name
            self.type = type
            self.notes = notes
        }
    }

    /// Offsets that left the topic before they were read, from `from` up to but without `to`. With the cause
    /// `compacted`, only some of them did.
    package struct Gap: Codable, Sendable {
        package var partition: Int32
        package var from, to: Int64
        package var cause: String
        package var at: Moment

        package init(partition: Int32, from: Int64, to: Int64, cause: String, at: Moment) {
            (self.partition, self.from, self.to, self.cause, self.at) = (partition, from, to, cause, at)
        }
    }

    /// Rows whose records the topic has lost: those up to `generation`, from `from` up to but without `to`.
    package struct LostRange: Codable, Sendable {
        package var partition, generation: Int
        package var from, to: Int64
        package var at: Moment

        package init(partition: Int, generation: Int, from: Int64, to: Int64, at: Moment) {
            self.partition = partition
            self.generation = generation
            self.from = from
            self.to = to
            self.at = at
        }
    }

    /// The second table, with one row for each key.
    package struct CurrentTable: Codable, Sendable {
        package var name: String
        /// Absent while it is being computed.
        package var completeUntil: Moment?
        package var records: Int64 = 0, skippedRecords: Int64 = 0, sizeBytes: Int64 = 0, files = 0

        package init(name: String, completeUntil: Moment?) {
            self.name = name
            self.completeUntil = completeUntil
        }
    }

    package var environment, topic, namespace, name: String
    package var state = State.starting
    /// Why it is behind, failing, stopped or withheld.
    package var reason: String?
    package var health: FlowHealth?
    /// The setting.
    package var lagSeconds: Int
    package var current: Bool?
    package var currentTable: CurrentTable?
    /// Present if the topic is an aggregate's output. The table then has every change, and `currentTable` the groups.
    package var isAggregate: Bool?
    /// Present if the fields of plain JSON become columns.
    package var infer: Bool?
    /// The declared types of its columns. Only for its readers.
    package var columnTypes: [String: String]?
    /// Absent if rows stay forever.
    package var retentionDays: Int?
    /// Present if `retentionDays` follows the topic's retention.
    package var inheritsRetention: Bool?
    /// It has all records that were committed before this time.
    package var completeUntil: Moment?
    package var lagRecords: Int64 = 0, records: Int64 = 0, errorRecords: Int64 = 0, sizeBytes: Int64 = 0, files = 0
    package var gaps: [Gap] = []
    /// How many of the records that it has read its topic has lost, and the latest such offsets.
    package var lostRecords: Int64?
    package var lostRanges: [LostRange]?
    /// Sentences about troubles that do not stop it.
    package var warnings: [String] = []
    /// The URL of its folder. Only for its readers, as are the columns, which lists leave out.
    package var location: String?
    package var columns: [Field]?
    /// Present for its readers while it waits for an administrator's decision.
    package var loss: TableLossView?
    package var flaws: [TableFlawView]?

    package init(environment: String, topic: String, namespace: String, name: String, lagSeconds: Int) {
        (self.environment, self.topic, self.namespace, self.name) = (environment, topic, namespace, name)
        self.lagSeconds = lagSeconds
    }

    /// The state that pages and the tool show: "failing" for a failing table that is neither stopped nor withheld.
    package var shownState: String {
        health?.state == .failing && state != .stopped && state != .withheld ? "failing" : state.rawValue
    }

    package var knownColumns: [Field] { columns ?? [] }
    package var fullName: String { "\(namespace).\(name)" }

    package static let example = {
        var view = LakeTableView(
            environment: "production", topic: "payments.orders", namespace: "payments", name: "orders", lagSeconds: 60)
        (view.state, view.reason, view.completeUntil) = (.stopped, "The object store is unavailable.", .example)
        view.health = .example
        view.lostRecords = 5
        view.lostRanges = [LostRange(partition: 0, generation: 0, from: 95, to: 100, at: .example)]
        view.gaps = [Gap(partition: 0, from: 10, to: 20, cause: "retention", at: .example)]
        (view.warnings, view.location) = (
            ["Its small files cannot be merged."], "s3://lake/production/payments/orders-0a1b"
        )
        view.columns = [Field(name: "amount", type: "string", notes: ["It has numbers and strings."])]
        view.current = true
        view.isAggregate = true
        view.infer = true
        view.columnTypes = ["count": "long"]
        view.currentTable = CurrentTable(name: "orders_current", completeUntil: .example)
        view.retentionDays = 365
        view.inheritsRetention = true
        view.loss = .example
        view.flaws = [.example]
        return view
    }()
    package static let schemaName = "Table"
}

package struct ProductTablesView: APIBody {
    /// Absent unless each of its topics gets a table, later ones too.
    package var lagSeconds: Int?
    package var tables: [LakeTableView]

    package init(lagSeconds: Int?, tables: [LakeTableView]) { (self.lagSeconds, self.tables) = (lagSeconds, tables) }

    package static let example = ProductTablesView(lagSeconds: 60, tables: [.example])
    package static let schemaName = "ProductTables"
}
