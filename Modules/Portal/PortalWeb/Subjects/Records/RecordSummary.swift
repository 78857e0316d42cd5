// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import RecordSearch
internal import Text

/// How many records a search has, and their histogram. A click on a bar narrows the period.
struct RecordSummary: PageContent {
    static let template = Template("record-summary", PackageResources.record_summary_mustache)

    let heading: String
    var note = ""
    var isEstimate = false
    var order: PageLink?
    var histogram: String?
    /// The offsets that the figures cover. The page's script keeps the summary that covers the most.
    var covered: Int64 = 0
    /// Where the counting of matches goes on.
    var countHref: PagePath?

    static var examples: [RecordSummary] {
        let path = RecordPath.list(of: "payments.orders")
        return [
            RecordSummary(
                heading: "At least 50 matches", note: "in 1,000 of 4,000 offsets",
                order: PageLink("newest first", path),
                histogram: "<p>The chart</p>", covered: 1_000, countHref: path.with("count", "AVQ~1000~0.0.50"))
        ]
    }
}

extension RecordSummary {
    /// The matches of the part of the topic that has been searched.
    init(matches progress: SearchProgress, _ found: FoundRecords, of query: RecordQuery, at address: RecordAddress) {
        let count = progress.histogram.total
        let matches = count == 0 ? "No matches" : "\(Wording.grouped(count)) \(count == 1 ? "match" : "matches")"
        let offsets = Wording.count(progress.scannedCount + found.remainingCount, "offset")
        if found.next == nil {
            self.init(heading: matches, note: "in \(offsets)")
        } else {
            self.init(heading: "\(matches) so far", note: "in \(Wording.grouped(progress.scannedCount)) of \(offsets)")
        }
        covered = progress.scannedCount
        guard count > 0 else { return }
        var period = progress.histogram
        var unsearched: ClosedRange<Timestamp>?
        if found.next != nil, let reached = found.reachedTime {
            period.add(0, at: min(max(reached, query.from ?? reached), query.to ?? Timestamp(.max)))
        }
        period = Self.period(of: query, around: period, hasMore: found.next != nil)
        if found.next != nil, let first = period.steps.first?.lowerBound, let last = period.steps.last?.upperBound {
            let reached = found.reachedTime.map { min(max($0, first), last) }
            unsearched = query.isNewestFirst ? first...(reached ?? last) : (reached ?? first)...last
        }
        histogram = Self.chart(period, named: "Matches", unsearched: unsearched, of: query, at: address)
    }

    /// The records of a period.
    ///
    /// - Parameter approximation: Says why the counts are not exact; nil if they are.
    init(records period: TimeHistogram, approximation: String?, of query: RecordQuery, at address: RecordAddress) {
        let records = Wording.count(period.total, "record")
        self.init(heading: approximation == nil ? records : "About \(records)", note: approximation ?? "")
        isEstimate = approximation != nil
        histogram = Self.chart(period, named: "Records", unsearched: nil, of: query, at: address)
    }

    /// Widens a histogram to the period of the query. Where that has no end, the records give it one.
    ///
    /// - Parameters:
    ///   - hasMore: Whether the query has records that the histogram lacks.
    ///   - minuteCountMin: The least length of a period whose beginning is not known.
    static func period(of query: RecordQuery, around records: TimeHistogram, hasMore: Bool, minuteCountMin: Int64 = 1)
        -> TimeHistogram
    {
        var period = records
        let endsNow = query.to == nil && (query.from != nil || hasMore && !query.isNewestFirst)
        for time in [query.from, query.to, endsNow ? .now : nil].compactMap(\.self) { period.add(0, at: time) }
        if query.from == nil, query.isNewestFirst, hasMore, let first = period.steps.first,
            let last = period.steps.last
        {
            // The room before the oldest record shows that a search has not ended there.
            let room = (last.upperBound.rawValue - first.lowerBound.rawValue) / 4
            let start = last.upperBound.advanced(byMilliseconds: 1 - minuteCountMin * 60_000)
            period.add(0, at: min(start, first.lowerBound.advanced(byMilliseconds: -room)))
        }
        return period
    }

    private static func chart(
        _ histogram: TimeHistogram, named name: String, unsearched: ClosedRange<Timestamp>?, of query: RecordQuery,
        at address: RecordAddress
    ) -> String {
        let steps = histogram.steps
        let counts = zip(steps, histogram.counts).map { step, count in
            count == 0 && unsearched?.overlaps(step) == true ? nil : Optional(count)
        }
        let ordered = address.with(.order, query.isNewestFirst ? "newest" : "oldest")
        let links = steps.map { step in
            let from = max(step.lowerBound, query.from ?? step.lowerBound)
            let to = min(step.upperBound, query.to ?? step.upperBound)
            return from <= to ? ordered.with(.from, typed(from)).with(.to, typed(to)).path : nil
        }
        let band = unsearched.map { Chart.Event("Not searched yet", at: $0.lowerBound, until: $0.upperBound) }
        return Chart(
            .bars, over: .times(steps.map(\.lowerBound)), [Chart.Series(name, whole: counts)], unit: .records,
            height: 44, events: band.map { [$0] } ?? [], links: links
        ).html
    }

    /// A time as a person would type it, since the search bar shows it.
    private static func typed(_ time: Timestamp) -> String {
        Text.TimeText.format(time).replacing("T", with: " ").replacing(".000Z", with: "").replacing("Z", with: "")
    }
}

/// What the earlier scans of a search have passed and found. The address of the next scan carries it.
struct SearchProgress: CustomStringConvertible, Sendable {
    var scannedCount: Int64 = 0
    var histogram = TimeHistogram()

    var description: String { "\(scannedCount)~\(histogram)" }

    func adding(_ found: FoundRecords) -> SearchProgress {
        var sum = SearchProgress(
            scannedCount: scannedCount + found.scannedCount, histogram: found.histogram ?? histogram)
        for record in found.records { sum.histogram.add(1, at: record.timestamp) }
        return sum
    }
}
