// SPDX-License-Identifier: Apache-2.0

/// When the keys or rows of a change stream last had other fields than they have now. Times are those of records, in
/// milliseconds since 1970, and may be noted in any order.
package struct FieldChange: Equatable, Sendable {
    /// In a history's summary, for the rows that have a schema. Their columns cannot tell a missing field from a null.
    package static let summaryKey = "myelin.row-fields"

    /// Of the names that the latest record has.
    package private(set) var digest = ""
    private var latestTime = Int64.min
    /// Of the latest record with other names; nil if there is none.
    package private(set) var formerTime: Int64?

    /// Reads what `text` has written.
    package init(_ text: String? = nil) {
        guard let parts = text?.split(separator: " "), parts.count > 1, let time = Int64(parts[1]) else { return }
        digest = String(parts[0])
        latestTime = time
        formerTime = parts.count > 2 ? Int64(parts[2]) : nil
    }

    /// Nil before the first record.
    package var text: String? {
        digest.isEmpty ? nil : "\(digest) \(latestTime)" + (formerTime.map { " \($0)" } ?? "")
    }

    /// - Parameter times: By a digest of the names, the time of the last record that has them.
    package mutating func note(_ times: [String: Int64]) {
        for (next, time) in times.sorted(by: { $0.key < $1.key }) {
            if next != digest, !digest.isEmpty { formerTime = max(formerTime ?? .min, min(time, latestTime)) }
            guard time >= latestTime else { continue }
            digest = next
            latestTime = time
        }
    }

    /// Whether a record of this time may have the former fields.
    package func isAfter(_ time: Int64) -> Bool { formerTime.map { time <= $0 } ?? false }
}
