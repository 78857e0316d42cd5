// SPDX-License-Identifier: Apache-2.0

// The calendar, on microseconds since 1970 in UTC.
extension Term {
    static let second = 1_000_000, day = 86_400 * second
    static let fixedUnits = [
        "microsecond": 1, "millisecond": 1_000, "second": second, "minute": 60 * second, "hour": 3_600 * second,
        "day": day,
    ]
    /// DuckDB counts buckets and weeks from 2000-01-03.
    static let monday = 10_959 * day

    private static let localPattern = #"\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?)?"#
    private static let offsetPattern = #"[+-]\d\d(:?\d\d)?"#

    /// - Parameter timestamp: One of Flink's, with at most milliseconds.
    init(timestamp: String, as type: TermType) {
        self.init(
            "(EXTRACT(EPOCH FROM \(timestamp)) * 1000000 + MOD(EXTRACT(MILLISECOND FROM \(timestamp)), 1000) * 1000)",
            type)
    }

    /// One of Flink's timestamps, without the fraction of its second. Before 1970, EXTRACT and FLOOR misread its parts.
    private var calendar: String { "TO_TIMESTAMP_LTZ(\(floored(to: Self.second, as: .long)) / 1000000, 0)" }

    func formatted(_ pattern: String) -> Term { Term("DATE_FORMAT(\(calendar), \(Self.literal(pattern)))", .text) }

    /// Never negative.
    func remainder(of width: Int, from origin: Int = 0) -> String {
        let (width, shifted) = ("CAST(\(width) AS BIGINT)", origin % width == 0 ? "\(self)" : "\(self) - \(origin)")
        return "MOD(MOD(\(shifted), \(width)) + \(width), \(width))"
    }

    func floored(to width: Int, from origin: Int = 0, as type: TermType) -> Term {
        Term("(\(self) - \(remainder(of: width, from: origin)))", type)
    }

    /// `date_trunc`.
    func truncated(to unit: String, as type: TermType) throws -> Term {
        if let width = unit == "week" ? 7 * Self.day : Self.fixedUnits[unit] {
            return floored(to: width, from: Self.monday, as: type)
        }
        guard ["month", "quarter", "year"].contains(unit) else { throw FlinkRefusal(lacking: "the unit '\(unit)'") }
        let month =
            unit == "quarter"
            ? "CAST(CAST(\(formatted("Q")) AS INT) * 3 - 2 AS STRING)" : unit == "month" ? "\(formatted("M"))" : "'1'"
        let start = "CAST(\(formatted("yyyy-")) || \(month) || '-1 00:00:00' AS TIMESTAMP(0))"
        return Term("(EXTRACT(EPOCH FROM \(start)) * 1000000)", type)
    }

    func adding(months: Int) -> Term {
        guard months != 0 else { return self }
        let moved = "TIMESTAMPADD(MONTH, \(months), CAST(\(floored(to: Self.day, as: type).calendar) AS TIMESTAMP(0)))"
        return Term("(EXTRACT(EPOCH FROM \(moved)) * 1000000 + \(remainder(of: Self.day)))", type)
    }

    /// Reads ISO 8601. Like DuckDB, it applies an offset from UTC only for an instant.
    func parsedTime(as target: TermType, else complaint: String, isLenient: Bool = false) -> Term {
        func part(_ pattern: String) -> String { "COALESCE(REGEXP_EXTRACT(\(self), '\(pattern)', 1), '')" }
        var sum = "EXTRACT(EPOCH FROM CAST(SUBSTRING(\(self), 1, 10) || ' ' || "
        if target == .date {
            sum += "'00:00:00' AS TIMESTAMP(0))) * 1000000"
        } else {
            let clock = part(#"[T ]([\d:]+)"#)
            sum += "\(clock) || SUBSTRING('00:00:00', CHAR_LENGTH(\(clock)) + 1) AS TIMESTAMP(0))) * 1000000"
            sum += " + CAST(RPAD(\(part(#"\.(\d+)"#)), 6, '0') AS BIGINT)"
        }
        if target == .instant {
            // +05:30 becomes 530.
            let offset = "CAST(RPAD(REPLACE(\(part(#":[\d.]+([+-][\d:]+)$"#)), ':', ''), 5, '0') AS BIGINT)"
            sum += " - (\(offset) - \(offset) / 100 * 40) * 60000000"
        }
        let pattern = "^\(Self.localPattern)(Z|\(Self.offsetPattern))?$"
        return giving(
            Term("(\(sum))", target), if: "REGEXP(\(self), '\(pattern)')", else: complaint, isLenient: isLenient)
    }

    /// `strftime`.
    func formatted(like format: String) throws -> Term {
        let fields: [Character: String] = ["Y": "yyyy", "m": "MM", "d": "dd", "H": "HH", "M": "mm", "S": "ss"]
        var parts = ["''"]
        for (index, piece) in format.split(separator: "%", omittingEmptySubsequences: false).enumerated() {
            if index > 0 {
                guard let field = piece.first.flatMap({ fields[$0] }) else {
                    throw FlinkRefusal(lacking: "strftime with %\(piece.prefix(1))", "Use %Y, %m, %d, %H, %M and %S")
                }
                parts.append(formatted(field).description)
            }
            parts.append(Self.literal(String(piece.dropFirst(index > 0 ? 1 : 0))))
        }
        return Term("CASE WHEN \(self) IS NOT NULL THEN \(parts.joined(separator: " || ")) END", .text)
    }
}
