// SPDX-License-Identifier: Apache-2.0

internal import GRDB
internal import Primitives
internal import Usage

/// The SQL of the table `flows`, which an index and the archive both have. An integer key selects the rows of one day.
struct FlowTable: Sendable {
    /// Of an index, where the key is the day's number.
    static let byDay = FlowTable(key: "day")
    /// Of the archive, where the key is the number of a row of `stretches`.
    static let byStretch = FlowTable(key: "stretch")

    /// In the order of `Consumption.values`.
    static let columns = [
        "bytesIn", "recordsIn", "requestsIn", "bytesOut", "recordsOut", "requestsOut", "replicatedBytes",
        "crossRackBytes", "storedByteHours", "partitionSeconds",
    ]

    private let key: String
    private let insertion: String

    private init(key: String) {
        self.key = key
        insertion = """
            INSERT INTO flows VALUES (?, ?, ?, ?\(String(repeating: ", ?", count: Self.columns.count)))
            ON CONFLICT DO UPDATE SET \(Self.columns.map { "\($0) = \($0) + excluded.\($0)" }.joined(separator: ", "))
            """
    }

    /// `since` is in milliseconds after the start of the day.
    var creation: String {
        """
        CREATE TABLE flows (
            \(key) INTEGER, topic TEXT, principal TEXT, since INTEGER, \(Self.columns.joined(separator: ", ")),
            PRIMARY KEY (\(key), topic, principal, since)) WITHOUT ROWID;
        CREATE INDEX flows_of_principal ON flows (\(key), principal);
        """
    }

    func add(_ flow: Flow, under number: Int, to database: Database) throws {
        let since = flow.since.rawValue - flow.day.start.rawValue
        try database.run(insertion, [number, flow.topic, flow.principal, since] + StatementArguments(flow.use.values))
    }

    /// - Parameter days: Each with the key of its rows.
    func flows(
        of selection: UsageRows.Selection, on days: [(day: Day, number: Int)], in database: Database
    ) throws -> [Flow] {
        let (condition, arguments) = selection.condition
        // Without statistics, SQLite would rather scan the day than use the index.
        let index = condition.hasPrefix("principal") ? "INDEXED BY flows_of_principal" : ""
        let statement = try database.cachedStatement(
            sql: "SELECT * FROM flows \(index) WHERE \(key) = ? AND \(condition)")
        var flows: [Flow] = []
        for (day, number) in days {
            let rows = try Row.fetchCursor(statement, arguments: [number] + arguments)
            while let row = try rows.next() {
                flows.append(
                    Flow(
                        day: day, topic: row[1], principal: row[2], since: day.start.advanced(byMilliseconds: row[3]),
                        use: Consumption { row[4 + $0] }))
            }
        }
        return flows
    }
}
