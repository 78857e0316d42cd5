// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import Primitives
package import RecordSearch

/// Which records of a topic a person asks for. Without any condition, these are the latest ones.
///
/// - SeeAlso: docs/guides/topics.md
package struct RecordQuery: Sendable {
    /// The whole key.
    package var key: String?
    /// A part of the key, of the value or of a header's value.
    package var contains: String?
    /// `name` or `name=value`.
    package var header: String?
    /// `customer.city`, `customer.city=Rome` or `cents > 2500`.
    package var field: String?
    /// Both ends are included.
    package var from, to: Timestamp?
    package var partition: Int32?
    /// The offset at which the scan begins, in each partition.
    package var offset: Int64?
    /// Nil for the oldest first if the query says where to begin, and else for the newest first.
    package var order: RecordOrder?
    /// The `end` of an earlier scan, to get only what has arrived since.
    package var after: String?
    /// The `next` of an earlier scan with the same conditions.
    package var cursor: String?
    package var count = 50
    /// Whether long texts stay whole.
    package var isWhole = false
    /// Whether each record gets its `fields`, for a table.
    package var isTabular = false
    /// Whether the `fields` of a change event include its envelope.
    var keepsEnvelopes = false
    /// Whether each record also comes as it is stored, to be sent on.
    var keepsBytes = false
    /// Where the topic ended when a download began. Its scans leave out what has arrived since.
    var downloadEnd: ScanPosition?
    /// The records of an answer end before they take more bytes of JSON. The first is cut to fit.
    package var byteCountMax: Int?
    /// If set, the scan returns no records. It adds the matches to this histogram, until it reaches its limits.
    package var histogram: TimeHistogram?
    /// If set, the scan reads these offsets in their order, and gives a `page` in place of `records`.
    package var bulk: BulkRead?

    package init() {}

    /// The conditions on the content, by their names in the API.
    package var conditions: [(name: String, text: String)] {
        [("key", key), ("contains", contains), ("header", header), ("field", field)]
            .compactMap { name, text in text.map { (name, $0) } }
    }

    package var isNewestFirst: Bool {
        bulk == nil && (order.map { $0 == .newest } ?? (from == nil && offset == nil && after == nil))
    }

    /// - Parameter now: What an age in a comparison counts from.
    func filter(at now: Timestamp) -> RecordFilter {
        RecordFilter(key: key, text: contains, header: header, field: field, time: Self.timeReader(at: now))
    }

    package static func timeReader(at now: Timestamp) -> RecordFilter.TimeReader {
        { text, isEnd in
            // A field is compared with a number as a number.
            guard Int64(text) == nil, let time = try? TypedTime(text, at: now) else { return nil }
            return isEnd ? time.end : time.start
        }
    }
}

/// What one scan has found. It stops when it has enough records, and at its limits of time and bytes.
package struct FoundRecords: Sendable {
    package var records: [SeenRecord] = []
    /// The answer to a bulk read, and how many records it has.
    package var page: [UInt8] = []
    var pageRecordCount = 0
    /// Where the scan goes on; nil if it has looked at everything.
    package var next: String?
    /// Where the topic ended when the scan began.
    package var end = ""
    /// The offsets that this scan has passed, and those that are left. Not every offset has a record.
    package var scannedCount: Int64 = 0
    package var remainingCount: Int64 = 0
    package var partitionCount = 0
    /// The query's histogram with the matches of this scan.
    package var histogram: TimeHistogram?
    /// The time that the scan has reached in all partitions with offsets left; nil if it has not begun one of them.
    package var reachedTime: Timestamp?
    /// Why records may be missing or undecoded, in sentences.
    package var warnings: [String] = []
    /// Counts and names the records that the conditions needed and that were not decoded.
    var undecoded: String?
    /// Names the encrypted fields that the conditions needed. It is among the `warnings`.
    package var blindSpots: String?
    /// The warnings that explain why a record was left out, by its offset.
    package var omissions: [Int64: String] = [:]
    /// Names an open transaction behind which the scan could not look. It is among the `warnings`.
    package var openTransaction: String?
    /// Whether the query covers records that no scan gets now. The `warnings` say which.
    package var hasLeftOut = false
    /// What the records of this scan have shown to be wrong with a condition.
    package var flaw: ConditionFlaw?

    package init() {}

    var recordCount: Int { records.count + pageRecordCount }
}
