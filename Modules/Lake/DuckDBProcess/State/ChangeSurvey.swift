// SPDX-License-Identifier: Apache-2.0
import Text

/// What some files of changes contain.
public struct ChangeSurvey: Sendable {
    /// A key's slot is the first 12 bits of its hash.
    public static let slotCount = 4_096
    /// The marks are stored in the table's head. A topic has several source tables only if its connector routes them.
    public static let sourceCountMax = 64

    /// By slot.
    public var changeCounts = [Int](repeating: 0, count: slotCount)
    /// By slot, an estimate.
    public private(set) var keyCounts = [Int](repeating: 0, count: slotCount)
    public private(set) var skippedCount = 0
    /// By source table.
    public private(set) var marks: [String: SourceMarks]
    /// By a digest of the names of their fields, when the last change event with such a key came, and the last with
    /// such a row of JSON text. They are milliseconds since 1970.
    public private(set) var keyTimes: [String: Int64] = [:], rowTimes: [String: Int64] = [:]

    public init(marks: [String: SourceMarks] = [:]) { self.marks = marks }

    static func statements(about rows: String) -> [String] {
        [
            "SELECT to_json({slot:slot,changes:count(*),keys:approx_count_distinct(hash)}) FROM \(rows) WHERE op IS NOT NULL GROUP BY slot"
        ] + statementsWithoutSlots(about: rows)
    }

    static func statementsWithoutSlots(about rows: String) -> [String] {
        [
            "SELECT to_json({skipped:count(*)}) FROM \(rows) WHERE op IS NULL AND mark IS DISTINCT FROM 'truncate'",
            "SELECT to_json({origin:origin,mark:mark,stamps:array_to_string(max(stamp,\(SourceMarks.countMax)),',')}) FROM \(rows) "
                + "WHERE mark IS NOT NULL GROUP BY origin,mark ORDER BY origin LIMIT 10000",
            timesOfNames(of: "key", in: rows), timesOfNames(of: "row", in: rows),
        ]
    }

    /// Only the latest two sets of names tell when the fields last changed.
    private static func timesOfNames(of part: String, in rows: String) -> String {
        let digest = "left(md5(list_sort(try(\(part)_names::JSON::VARCHAR[]))::VARCHAR),12)"
        return "SELECT to_json({\(part)_digest:digest,latest:max(latest)}) FROM (SELECT max(\"time\") AS latest,"
            + "\(digest) AS digest FROM \(rows) WHERE op IS NOT NULL AND \(part)_names<>'[]' GROUP BY \(part)_names) "
            + "GROUP BY digest ORDER BY max(latest) DESC LIMIT 2"
    }

    /// Takes a line that `statements` have printed.
    mutating func add(_ line: JSONValue) {
        func number(_ name: String) -> Int? { line[name].flatMap { Int($0.text) } }
        skippedCount += number("skipped") ?? 0
        if let slot = number("slot") {
            changeCounts[slot] += number("changes") ?? 0
            keyCounts[slot] += number("keys") ?? 0
        }
        let latest = number("latest").map { Int64($0) }
        if let digest = line["key_digest"]?.stringValue { keyTimes[digest] = latest }
        if let digest = line["row_digest"]?.stringValue { rowTimes[digest] = latest }
        guard let origin = line["origin"]?.stringValue,
            let kind = line["mark"]?.stringValue.flatMap(SourceMarks.Kind.init)
        else { return }
        guard marks[origin] != nil || marks.count < Self.sourceCountMax else { return skippedCount += 1 }
        let stamps = line["stamps"]?.stringValue?.split(separator: ",").compactMap { Int128($0) }
        marks[origin, default: SourceMarks()].add(kind, stamps ?? [])
    }
}
