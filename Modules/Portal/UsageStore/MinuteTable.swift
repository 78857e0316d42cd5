// SPDX-License-Identifier: Apache-2.0

internal import GRDB
package import Metering
package import Primitives
package import Usage

/// The records written to each topic in each minute of the last hours. A minute without records has no row.
enum MinuteTable {
    /// The table has no layout number of its own: after a rollback, a portal would clear a file of a later layout.
    static let creation = """
        CREATE TABLE IF NOT EXISTS minutes (
            start INTEGER, topic TEXT, generation INTEGER, records INTEGER,
            PRIMARY KEY (start, topic, generation)) WITHOUT ROWID;
        """

    /// Adds the minutes of the tallies, and deletes those that are too old at the time of the latest report.
    static func add(_ tallies: [TopicTally], latest: Timestamp, to database: Database) throws {
        let first = WriteMinute(containing: latest).start.rawValue - WriteMinute.keptMilliseconds
        try database.run("DELETE FROM minutes WHERE start < ?", [first])
        for tally in tallies {
            let topic = tally.count.topic
            for minute in tally.minutes where minute.start.rawValue >= first {
                // A sum that overflows becomes a real number, which the cast clamps.
                try database.run(
                    """
                    INSERT INTO minutes VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE
                    SET records = CAST(records + excluded.records AS INTEGER)
                    """, [minute.start.rawValue, topic.name, topic.generation, minute.recordCount])
            }
        }
    }
}

extension UsageRows {
    /// The sum of the topics in each finished minute of the last hours, ascending. The minutes before the index began
    /// to count are left out.
    package func minutes(of topics: [MeteredTopic], before now: Timestamp) throws -> [WriteMinute] {
        guard let since = try progress()?.minutesSince else { return [] }
        let end = WriteMinute(containing: now).start.rawValue
        let first = max(WriteMinute(containing: since).start.rawValue, end - WriteMinute.keptMilliseconds)
        let starts = Array(stride(from: first, to: end, by: Int(WriteMinute.milliseconds)))
        // One query for each topic, since one for each of its minutes too would take a team's page too long.
        let statement = try database.cachedStatement(
            sql: """
                SELECT start, records FROM minutes
                WHERE start IN (SELECT value FROM json_each(?)) AND topic = ? AND generation = ?
                """)
        var counts: [Int64: Int64] = [:]
        let startList = "\(starts)"
        for topic in topics {
            let rows = try Row.fetchCursor(statement, arguments: [startList, topic.name, topic.generation])
            while let row = try rows.next() { counts[row[0], default: 0].addClamping(row[1]) }
        }
        return starts.map { WriteMinute(containing: Timestamp($0), recordCount: counts[$0] ?? 0) }
    }
}
