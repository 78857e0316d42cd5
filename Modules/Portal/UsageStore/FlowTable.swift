// SPDX-License-Identifier: Apache-2.0

internal import GRDB
internal import Metering
internal import Primitives
internal import Usage

/// The SQL of the table `flows`, which an index and the archive both have. An integer key selects the rows of one day.
///
/// A flow's transfers are in the table `transfers`. In a file that 0.4.0 has written to, a row of either table can lack
/// its partner.
struct FlowTable: Sendable {
    /// Of an index, where the key is the day's number.
    static let byDay = FlowTable(key: "day")
    /// Of the archive, where the key is the number of a row of `stretches`.
    static let byStretch = FlowTable(key: "stretch")

    /// In the order of `Consumption.values`.
    static let columns = [
        "bytesIn", "recordsIn", "requestsIn", "bytesOut", "recordsOut", "requestsOut", "replicatedBytes",
        "crossRackBytes", "storedByteHours", "partitionSeconds", "tieredByteHours",
    ]
    private static let transferColumns = [
        "crossRackBytesIn", "crossRackBytesOut", "unknownRackBytesIn", "unknownRackBytesOut", "fallbackBytes",
        "storeReplicatedBytes", "storeWriteRequests", "storeReadRequests",
    ]
    private static let flowInsertion = insertion(into: "flows", of: columns)
    private static let transferInsertion = insertion(into: "transfers", of: transferColumns)

    private let key: String

    private static func insertion(into table: String, of columns: [String]) -> String {
        // SQLite turns a sum that overflows into a floating-point number.
        let sums = columns.map { "\($0) = min(\($0) + excluded.\($0), \(Int64.max))" }
        return """
            INSERT INTO \(table) VALUES (?, ?, ?, ?\(String(repeating: ", ?", count: columns.count)))
            ON CONFLICT DO UPDATE SET \(sums.joined(separator: ", "))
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

    var transfersCreation: String {
        """
        CREATE TABLE IF NOT EXISTS transfers (
            \(key) INTEGER, topic TEXT, principal TEXT, since INTEGER, \(Self.transferColumns.joined(separator: ", ")),
            PRIMARY KEY (\(key), topic, principal, since)) WITHOUT ROWID;
        """
    }

    func add(_ flow: Flow, under number: Int, to database: Database) throws {
        let since = flow.since.rawValue - flow.day.start.rawValue
        let place: StatementArguments = [number, flow.topic, flow.principal, since]
        let values: [Int64] = Array(flow.use.values.prefix(Self.columns.count))
        try database.run(Self.flowInsertion, place + StatementArguments(values))
        guard !flow.use.transfers.isEmpty else { return }
        try database.run(Self.transferInsertion, place + StatementArguments(flow.use.transfers.values))
    }

    func hasTransfers(under number: Int, in database: Database) throws -> Bool {
        let statement = try database.cachedStatement(sql: "SELECT 1 FROM transfers WHERE \(key) = ? LIMIT 1")
        return try Int.fetchOne(statement, arguments: [number]) != nil
    }

    /// Ascending by key.
    ///
    /// - Parameter days: By the key of their rows.
    func flows(of selection: UsageRows.Selection, on days: [Int: Day], in database: Database) throws -> [Flow] {
        let (condition, arguments) = selection.condition
        // Without statistics, SQLite would rather scan the day than use the index.
        let index = condition.hasPrefix("principal") ? "INDEXED BY flows_of_principal" : ""
        let statement = try database.cachedStatement(
            sql: """
                SELECT * FROM flows \(index) LEFT JOIN transfers USING (\(key), topic, principal, since)
                WHERE \(key) IN (SELECT value FROM json_each(?)) AND \(condition)
                """)
        let keys = "[\(days.keys.map(String.init).joined(separator: ","))]"
        let rows = try Row.fetchCursor(statement, arguments: [keys] + arguments)
        var flows: [Flow] = []
        while let row = try rows.next(), let day = days[row[0]] {
            flows.append(
                Flow(
                    day: day, topic: row[1], principal: row[2], since: day.start.advanced(byMilliseconds: row[3]),
                    use: Consumption { (row[4 + $0] as Int64?) ?? 0 }))
        }
        return flows
    }
}

extension Sequence<Day> {
    /// The days by the keys that an index has for them.
    var byNumber: [Int: Day] { Dictionary(map { ($0.number, $0) }) { $1 } }
}
