// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
package import Primitives
internal import Usage

/// A point in time in ISO 8601: `2027-12-31`, `2027-12-31T18:00` or `2027-12-31T18:00:00+01:00`. A date alone means the
/// end of that day, and a time without a zone is UTC.
package struct Moment: Codable, Hashable, Sendable {
    package let timestamp: Timestamp

    package init(_ timestamp: Timestamp) { self.timestamp = timestamp }

    /// nil if the text is not a valid date.
    package init?(_ text: String) {
        let parts = text.split(maxSplits: 1) { "Tt ".contains($0) }
        // West of Greenwich, the year 9999 ends on the first day of UTC's year 10000.
        guard let day = parts.first, day.count == 10 || day == "10000-01-01" else { return nil }
        // February the 30th would be read as a day in March.
        guard let start = try? Date("\(day)T00:00:00Z", strategy: .iso8601), start.formatted(.iso8601).hasPrefix(day)
        else { return nil }
        var (time, zone) = (parts.count > 1 ? String(parts[1]) : "23:59:59", "Z")
        if let start = time.firstIndex(where: { "Zz+-".contains($0) }) {
            (time, zone) = (String(time[..<start]), time[start...].uppercased())
        }
        time = String(time.prefix { $0 != "." })
        if time.count == 5 { time += ":00" }
        guard let date = try? Date("\(day)T\(time)\(zone)", strategy: .iso8601) else { return nil }
        timestamp = Timestamp(Int64(date.timeIntervalSince1970 * 1_000))
    }

    package init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        guard let moment = Moment(try container.decode(String.self)) else {
            throw DecodingError.dataCorruptedError(in: container, debugDescription: "is not a date")
        }
        self = moment
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(text)
    }

    package var text: String { Date(timeIntervalSince1970: Double(timestamp.rawValue) / 1_000).formatted(.iso8601) }
}

extension Moment {
    static let example = Moment(Timestamp(1_830_211_200_000))
}

extension Day {
    static let example = Day(Moment.example.timestamp)
}

extension Month {
    static let example = Day.example.month
}
