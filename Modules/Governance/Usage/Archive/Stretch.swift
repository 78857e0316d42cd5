// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Describes a sum of one day's usage in one environment: which of the day's reports it has.
///
/// A portal's index has a stretch for each day that it has read, and the archive has those that portals have uploaded.
/// Stretches whose `times` do not overlap have no report in common, so their flows can be added.
/// - SeeAlso: docs/contributing/formats/usage-archive.md
public struct Stretch: Hashable, Sendable {
    /// For how long usage is kept: a year can be compared with the one before.
    public static let keptDayCount = 400

    public var environment: String
    /// The id of the `__usage` topic that had the reports.
    public var source: String
    public var day: Day
    /// When its reports were stored: between the start of the day and the time at which the day is final.
    public var times: ClosedRange<Timestamp>
    /// Reports before this time expired unread; nil if the stretch lacks none.
    public var missingBefore: Timestamp?
    /// Whether a broker's crash has left some of the usage uncertain.
    public var isEstimated: Bool
    /// Whether any of its flows has transfers. The stretches that 0.4.0 has stored have none.
    public var hasTransfers: Bool
    /// The days, up to this one, whose skipped transfers may have expired before an upgraded portal read them.
    public var expiredTransfers: ClosedRange<Day>?
    /// Names the stretch in the archive; nil for a stretch of a portal's own index.
    public var digest: String?

    public init(
        environment: String, source: String, day: Day, times: ClosedRange<Timestamp>, missingBefore: Timestamp? = nil,
        isEstimated: Bool = false, hasTransfers: Bool = false, expiredTransfers: ClosedRange<Day>? = nil,
        digest: String? = nil
    ) {
        self.environment = environment
        self.source = source
        self.day = day
        self.times = times
        self.missingBefore = missingBefore
        self.isEstimated = isEstimated
        self.hasTransfers = hasTransfers
        self.expiredTransfers = expiredTransfers
        self.digest = digest
    }

    public var isFinal: Bool { times.upperBound >= day.finalAt }

    /// From this time on, the stretch lacks no report.
    var wholeSince: Timestamp { max(times.lowerBound, missingBefore ?? .none) }

    /// Whether this stretch has every report that `other` has, and tells of the same expired transfers.
    public func covers(_ other: Stretch) -> Bool {
        guard other.expiredTransfers == nil || other.expiredTransfers == expiredTransfers else { return false }
        return spans(other) && (hasTransfers || !other.hasTransfers)
    }

    /// Whether the portal of this stretch has seen every report that `other` has, even if it has skipped some.
    func spans(_ other: Stretch) -> Bool {
        (day, environment, source) == (other.day, other.environment, other.source)
            && times.lowerBound <= other.times.lowerBound && times.upperBound >= other.times.upperBound
            && wholeSince <= other.wholeSince
    }

    /// A total order: by day, then the stretch that begins first, then the one that reaches furthest.
    ///
    /// Among equals, one with transfers comes first. Next is the archive's copy of a final day, so that all portals
    /// bill the same figures.
    func precedes(_ other: Stretch) -> Bool {
        func rank(_ stretch: Stretch) -> (Int, Timestamp, Int64, Timestamp, Int, Int) {
            let content: Int = stretch.hasTransfers ? 0 : 1
            let origin: Int = stretch.isFinal == (stretch.digest != nil) ? 0 : 1
            return (
                stretch.day.number, stretch.times.lowerBound, -stretch.times.upperBound.rawValue, stretch.wholeSince,
                content, origin
            )
        }
        guard rank(self) == rank(other) else { return rank(self) < rank(other) }
        return (digest ?? "", environment) < (other.digest ?? "", other.environment)
    }

    /// A final day without transfers stays beside one with them, as in 0.6.0. It is stored data of a closed day.
    fileprivate func replaces(_ other: Stretch) -> Bool {
        let isAlike = hasTransfers == other.hasTransfers && expiredTransfers == other.expiredTransfers
        return precedes(other) && covers(other) && (isAlike || !other.isFinal)
    }
}

extension [Stretch] {
    /// The stretches that a better one covers. Of several equal ones, every portal keeps the same.
    public var superseded: [Stretch] {
        Dictionary(grouping: self, by: \.day).sorted { $0.key < $1.key }.flatMap { _, ofDay in
            ofDay.filter { stretch in ofDay.contains { $0.replaces(stretch) } }
        }
    }
}
