// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The stretches that together count each known report once, and what they lack.
public struct Coverage: Sendable {
    /// What is wrong with the usage of one environment in a period.
    public enum Flaw: Hashable, Sendable {
        /// Some reports from before this time expired, and no portal had read them.
        case missing(before: Timestamp)
        /// The cluster does not answer. The time is that of the last known report.
        case unreachable(knownUntil: Timestamp?)
        /// The environment is no longer in the portal's settings.
        case removed(knownUntil: Timestamp)
        /// A broker crashed on these days.
        case estimated([Day])
        /// These days had transfers, but their sums come from a portal of a release that skips those.
        case withoutTransfers([Day])
        /// Such a portal has summed these days, and their reports have expired. Any of them may have had transfers.
        case expiredTransfers(ClosedRange<Day>)

        /// Whether another portal, or this one later, may know more.
        public var mayPass: Bool {
            switch self {
            case .missing, .unreachable, .withoutTransfers: true
            case .removed, .estimated, .expiredTransfers: false
            }
        }
    }

    /// Ascending by day and time.
    public let stretches: [Stretch]
    private let candidates: [Stretch]
    private let configured: [String]
    /// The environments whose reports cannot be read now.
    public let unreachable: Set<String>

    /// - Parameter configured: The environments in the portal's settings.
    public init(of candidates: [Stretch], configured: [String], unreachable: Set<String> = []) {
        // A cluster whose environment was renamed has the same reports under both names.
        func isSameCluster(_ one: Stretch, _ other: Stretch) -> Bool {
            one.environment == other.environment
                || one.source == other.source && ![one, other].allSatisfy { configured.contains($0.environment) }
        }
        var chosen: [Stretch] = []
        for stretch in candidates.sorted(by: { $0.precedes($1) }) {
            let isCounted = chosen.reversed().prefix { $0.day == stretch.day }
                .contains { $0.times.overlaps(stretch.times) && isSameCluster($0, stretch) }
            if !isCounted { chosen.append(stretch) }
        }
        (stretches, self.candidates, self.configured, self.unreachable) = (chosen, candidates, configured, unreachable)
    }

    /// The times of the first and of the latest report of any environment; nil if there is none.
    public var span: ClosedRange<Timestamp>? {
        guard let first = stretches.first, let last = stretches.map(\.times.upperBound).max() else { return nil }
        return first.times.lowerBound...last
    }

    /// The flaws that affect `days`: those of the configured environments in their order, then those of removed ones.
    public func flaws(in days: ClosedRange<Day>) -> [(environment: String, flaw: Flaw)] {
        let successors = Dictionary(
            candidates.filter { configured.contains($0.environment) }.map { ($0.source, $0.environment) }
        ) { $1 }
        func currentName(_ stretch: Stretch) -> String {
            configured.contains(stretch.environment)
                ? stretch.environment : successors[stretch.source] ?? stretch.environment
        }
        let counted = Dictionary(grouping: stretches, by: currentName)
        let latest = Dictionary(candidates.map { (currentName($0), $0.times.upperBound) }, uniquingKeysWith: max)
        return (configured + counted.keys.filter { !configured.contains($0) }.sorted()).flatMap { name in
            flaws(of: name, counted[name] ?? [], knownUntil: latest[name], in: days).map { (name, $0) }
        }
    }

    private func flaws(
        of environment: String, _ counted: [Stretch], knownUntil: Timestamp?, in days: ClosedRange<Day>
    ) -> [Flaw] {
        var flaws: [Flaw] = []
        let period = days.lowerBound.start..<days.upperBound.end
        if let gap = Self.gaps(between: counted, upTo: knownUntil ?? .none).last(where: period.overlaps) {
            flaws.append(.missing(before: gap.upperBound))
        }
        if knownUntil ?? .none < days.upperBound.finalAt {
            if unreachable.contains(environment) { flaws.append(.unreachable(knownUntil: knownUntil)) }
            if !configured.contains(environment), let knownUntil, period.contains(knownUntil) {
                flaws.append(.removed(knownUntil: knownUntil))
            }
        }
        let lacking = Set(counted.filter { days.contains($0.day) && lacksTransfers($0) }.map(\.day))
        if !lacking.isEmpty { flaws.append(.withoutTransfers(lacking.sorted())) }
        if let expired = daysOfExpiredTransfers(among: counted.filter { days.contains($0.day) }) {
            flaws.append(.expiredTransfers(expired))
        }
        let estimated = Set(counted.filter { $0.isEstimated && days.contains($0.day) }.map(\.day))
        return estimated.isEmpty ? flaws : flaws + [.estimated(estimated.sorted())]
    }

    private func lacksTransfers(_ stretch: Stretch) -> Bool {
        !stretch.hasTransfers && candidates.contains { $0.hasTransfers && stretch.spans($0) }
    }

    private func daysOfExpiredTransfers(among counted: [Stretch]) -> ClosedRange<Day>? {
        let marked = candidates.filter { $0.expiredTransfers != nil }
        let affected = counted.filter { stretch in
            marked.contains { $0.source == stretch.source && $0.expiredTransfers?.contains(stretch.day) == true }
        }
        guard let first = affected.first, let last = affected.last else { return nil }
        return first.day...last.day
    }

    /// The times up to `end` that none of one cluster's stretches has. The time before metering began is no gap.
    private static func gaps(between stretches: [Stretch], upTo end: Timestamp) -> [Range<Timestamp>] {
        guard let first = stretches.first else { return [] }
        var gaps: [Range<Timestamp>] = []
        var next = first.missingBefore == nil ? first.times.lowerBound : Timestamp(0)
        for stretch in stretches {
            // After midnight, a stretch has only the late reports of its day.
            let whole = min(stretch.times.upperBound.advanced(byMilliseconds: 1), stretch.day.end)
            guard stretch.wholeSince < whole else { continue }
            if next < stretch.wholeSince { gaps.append(next..<stretch.wholeSince) }
            next = max(next, whole)
        }
        return next < end ? gaps + [next..<end] : gaps
    }
}
