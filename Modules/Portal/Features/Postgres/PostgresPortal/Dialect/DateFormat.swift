// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// The formats of PostgreSQL's `to_timestamp`, `to_date` and `to_char`.
enum DateFormat {
    /// A pattern precedes those with which it begins. Those in upper case may also be written in lower case.
    private static let patterns: KeyValuePairs = [
        "YYYY": "%Y", "MM": "%m", "DDD": "%j", "DD": "%d", "HH24": "%H", "HH12": "%I", "HH": "%I", "MI": "%M",
        "SS": "%S", "MS": "%g", "US": "%f", "IYYY": "%G", "IW": "%V", "FMMonth": "%B", "FMDay": "%A", "Mon": "%b",
        "Dy": "%a", "AM": "%p", "PM": "%p",
    ]

    /// The same format for DuckDB's `strptime` and `strftime`.
    static func strftime(of format: String) throws(PostgresError) -> String {
        var (result, rest, isQuoted) = ("", format[...], false)
        while let first = rest.first {
            let pattern = patterns.first { pattern, code in
                rest.hasPrefix(pattern)
                    || code != "%p" && !pattern.contains(where: \.isLowercase) && rest.hasPrefix(pattern.lowercased())
            }
            // SSSS is the second of the day.
            if !isQuoted, let pattern, rest.prefix(4).uppercased() != "SSSS" {
                result += pattern.value
                rest = rest.dropFirst(pattern.key.count)
                continue
            }
            guard isQuoted || first == "T" || !first.isLetter && !first.isNumber else {
                throw PostgresError(
                    .featureNotSupported, "the format is not supported from \"\(rest.prefix(20))\" on",
                    hint: "Use \(patterns.map(\.key).joined(separator: ", ")), or DuckDB's strptime and strftime.")
            }
            if first == "\"" { isQuoted.toggle() } else { result += first == "%" ? "%%" : String(first) }
            rest = rest.dropFirst()
        }
        return result
    }
}
