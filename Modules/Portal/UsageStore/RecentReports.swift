// SPDX-License-Identifier: Apache-2.0

package import Metering
package import Primitives
internal import Usage

/// The brokers' reports of the last minute, from which the present rates follow.
///
/// It only holds on to the reports, so it costs next to nothing until somebody asks for the rates.
package struct RecentReports: Sendable {
    /// Records per second, by topic and then by user.
    package struct Rates: Sendable {
        package var written: [String: [String: Double]] = [:]
        package var read: [String: [String: Double]] = [:]
    }

    /// Consecutive reports of one process of a broker.
    private struct Window {
        /// Oldest first, and never empty.
        private(set) var reports: [UsageReport]
        /// The time of the report before the oldest; nil if the portal has not seen one.
        private var previousTime: Timestamp?

        init(_ report: UsageReport) { reports = [report] }

        var last: UsageReport { reports[reports.count - 1] }

        var seconds: Double {
            let earliest = reports[0].time.advanced(byMilliseconds: -intervalMillisecondsMax)
            return Double(last.time.rawValue - max(previousTime ?? earliest, earliest).rawValue) / 1_000
        }

        mutating func append(_ report: UsageReport) {
            // The first report's interval is unknown, so the measurement begins at its end as soon as it can.
            let start = previousTime == nil ? report.time : report.time.advanced(byMilliseconds: -keptMilliseconds)
            previousTime = reports.last { $0.time < start }?.time ?? previousTime
            reports.removeAll { $0.time < start }
            reports.append(report)
        }
    }

    private struct Run {
        var window: Window
        /// The window before the latest interval. It counts while further parts of that interval's report may arrive.
        var settled: Window?
        var storedAt: Timestamp
    }

    /// The longest interval between reports that a broker can be given. A broker without traffic skips its reports.
    private static let intervalMillisecondsMax: Int64 = 60_000
    /// Less than the longest interval, so that a report that is a little early still replaces the previous one.
    private static let keptMilliseconds: Int64 = 55_000
    /// A broker that is silent for this long has had no traffic.
    private static let silenceMilliseconds: Int64 = 90_000
    /// A broker sends the parts of a large report one after the other.
    private static let settlingMilliseconds: Int64 = 2_000
    /// The times of those parts differ by less than this, and the shortest interval is longer.
    private static let partMilliseconds: Int64 = 80

    private let startedAt: Timestamp
    private var runs: [UInt64: Run] = [:]
    /// Whether a whole interval has passed, so that every broker with traffic has reported.
    private var hasSeenInterval = false

    package init(startedAt: Timestamp) { self.startedAt = startedAt }

    package mutating func add(_ report: UsageReport, storedAt: Timestamp) {
        guard storedAt > startedAt.advanced(byMilliseconds: -Self.silenceMilliseconds) else { return }
        var report = report
        report.time = report.time.withinCalendar
        runs = runs.filter { storedAt < $0.value.storedAt.advanced(byMilliseconds: Self.silenceMilliseconds) }
        guard report.sequence > runs[report.run]?.window.last.sequence ?? 0 else { return }
        // A clock that was set back leaves the interval unknown.
        guard var run = runs[report.run], run.window.last.time <= report.time else {
            runs[report.run] = Run(window: Window(report), storedAt: storedAt)
            return
        }
        if report.time < run.window.last.time.advanced(byMilliseconds: Self.partMilliseconds) {
            report.time = run.window.last.time
        } else {
            run.settled = run.window
            hasSeenInterval = true
        }
        run.window.append(report)
        run.storedAt = storedAt
        runs[report.run] = run
    }

    /// The means of about the last minute; nil until the portal has watched for one interval.
    package func rates(at now: Timestamp) -> Rates? {
        sum(into: Rates(), at: now) { rates, facts, seconds in rates.add(facts, over: seconds) }
    }

    /// Like `rates`, but only the writes, and apart from those to an earlier topic of the same name.
    package func writeRates(at now: Timestamp) -> [MeteredTopic: Double]? {
        sum(into: [:], at: now) { rates, facts, seconds in
            for share in facts.freshShares {
                rates[facts.topic, default: 0] += Double(share.traffic.recordCount) / seconds
            }
        }
    }

    private func sum<Sum>(into start: Sum, at now: Timestamp, _ add: (inout Sum, TopicFacts, Double) -> Void) -> Sum? {
        guard hasSeenInterval || now >= startedAt.advanced(byMilliseconds: Self.silenceMilliseconds) else { return nil }
        var sum = start
        for run in runs.values where now < run.storedAt.advanced(byMilliseconds: Self.silenceMilliseconds) {
            let isSettling = now < run.storedAt.advanced(byMilliseconds: Self.settlingMilliseconds)
            let window = isSettling ? run.settled ?? run.window : run.window
            let seconds = window.seconds
            for facts in window.reports.lazy.flatMap(\.topics) { add(&sum, facts, seconds) }
        }
        return sum
    }
}

extension TopicFacts {
    /// A recount is left out, because its records were written before the report's interval.
    fileprivate var freshShares: some Sequence<WriteFact.Share> {
        writes.lazy.filter { !$0.kind.isRecount }.flatMap(\.shares)
    }
}

extension RecentReports.Rates {
    fileprivate mutating func add(_ facts: TopicFacts, over seconds: Double) {
        let topic = facts.topic.name
        for share in facts.freshShares {
            written[topic, default: [:]][share.principal, default: 0] += Double(share.traffic.recordCount) / seconds
        }
        for fact in facts.reads {
            read[topic, default: [:]][fact.principal, default: 0] += Double(fact.traffic.recordCount) / seconds
        }
    }
}
