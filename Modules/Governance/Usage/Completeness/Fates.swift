// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import Primitives

/// What became of a record, as one group sees it.
enum Fate {
    case expired, skipped, unverified, unconfirmed, beforeStart, pending, read

    var gap: Completeness.Gap.Kind? {
        switch self {
        case .expired: .expired
        case .skipped: .skipped
        case .unverified: .unverified
        case .unconfirmed: .unconfirmed
        case .beforeStart, .pending, .read: nil
        }
    }

    var figure: WritableKeyPath<Completeness.Reading, Int64> {
        switch self {
        case .expired, .skipped: \.missed
        case .unverified: \.unverified
        case .unconfirmed, .pending: \.pending
        case .beforeStart: \.beforeStart
        case .read: \.read
        }
    }
}

/// Gives each offset of a partition its fate for one group.
struct Fates {
    private static let all = Offset.zero..<Offset(.max)

    /// No two sets overlap, and together they hold every offset.
    private(set) var offsets: [(fate: Fate, offsets: OffsetSet)] = []
    private var undecided = OffsetSet([all])

    /// - Parameters:
    ///   - position: Nil if the group has never committed in the partition.
    ///   - users: The users that commit for the group.
    ///   - siblings: Committed offsets of the other groups of these users, among them the lowest.
    init(in partition: PartitionEvidence, at position: GroupPosition?, users: Set<String>, siblings: [Offset]) {
        var sent = OffsetSet()
        for user in users { sent.formUnion(partition.count.delivered[user] ?? OffsetSet()) }
        let firstSent = sent.ranges.first?.lowerBound
        guard let position else {
            decide(.beforeStart, .zero, firstSent ?? Self.all.upperBound)
            decide(.pending, undecided)
            return
        }
        let (committed, logStart) = (position.committed, partition.log?.offsets.lowerBound ?? .zero)
        decide(.beforeStart, .zero, min(firstSent ?? position.settled, committed))

        let holes = sent.holes(in: .zero..<max(.zero, committed))
        let settled = OffsetSet(holes).below(position.settled)
        decide(.unverified, settled.intersection(partition.count.unverified))
        // If another group of the same user stopped before a hole, this group may simply have begun after it.
        let firstStop = siblings.min().flatMap { stop in holes.first { $0.lowerBound >= max(stop, firstSent ?? stop) } }
        if let firstStop { decide(.unverified, settled.intersection(OffsetSet([firstStop]))) }
        decide(.expired, settled.below(logStart))
        decide(.skipped, settled)
        // A hole at the end is what every busy group has until the next report.
        decide(.unconfirmed, OffsetSet(holes).below(sent.end ?? .zero))
        decide(.pending, OffsetSet(holes))

        // A member may hold records that it has not committed yet, so they are judged once it has moved on.
        decide(position.isAssigned ? .pending : .expired, committed, logStart)
        decide(.pending, max(committed, position.firstUnread), Self.all.upperBound)
        decide(.unverified, .zero, min(position.sharedBelow, position.settled, committed))
        // The reports that prove these reads may still arrive.
        decide(.pending, .zero, min(position.sharedBelow, committed))
        decide(.read, undecided)
    }

    private mutating func decide(_ fate: Fate, _ start: Offset, _ end: Offset) {
        if start < end { decide(fate, OffsetSet([start..<end])) }
    }

    /// Earlier decisions take precedence.
    private mutating func decide(_ fate: Fate, _ candidates: OffsetSet) {
        let decided = undecided.intersection(candidates)
        guard !decided.isEmpty else { return }
        offsets.append((fate, decided))
        undecided = undecided.subtracting(decided)
    }
}
