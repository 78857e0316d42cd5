// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The groups of several coordinators, from which a caller takes a bounded part: one page, or the most active ones.
///
/// Clients with random group ids leave very many groups behind. A census spends a few comparisons on each of them, so
/// that descriptions and lag are computed only for that part.
public struct GroupCensus: Sendable {
    public struct Entry: Sendable {
        public let listed: ListedGroup
        public let memberCount: Int
        /// The number of partitions that the group has an offset for.
        public let offsetCount: Int
        /// From this time on the group is idle, unless it commits or gets a member.
        public let liveUntil: Timestamp
    }

    private let filter: ListFilter
    private let topics: Set<String>
    private let prefixes: [String]
    /// One part for each coordinator, so that a copy of the census is cheap to extend.
    private var parts: [[Entry]] = []

    /// - Parameters:
    ///   - topics: Unless it is empty, the census skips the groups that cannot be readers of these topics.
    ///   - prefixes: Unless it is empty, the census skips the groups whose ids begin with none of these.
    public init(_ request: ListRequest = ListRequest(), readersOf topics: Set<String> = [], prefixes: [String] = []) {
        filter = ListFilter(request)
        self.topics = topics
        self.prefixes = prefixes
    }

    public var count: Int { parts.reduce(0) { $0 + $1.count } }

    public func count(of type: GroupType) -> Int { parts.joined().count { $0.listed.type == type } }

    public func liveCount(at wall: Timestamp) -> Int { parts.joined().count { $0.liveUntil > wall } }

    public mutating func add(_ coordinator: GroupCoordinator) {
        var part: [Entry] = []
        coordinator.groups.forEach { id, group in
            guard prefixes.isEmpty || prefixes.contains(where: { id.rawValue.utf8.starts(with: $0.utf8) }) else {
                return
            }
            guard filter.admits(group), topics.isEmpty || group.mayRead(topics) else { return }
            part.append(
                Entry(
                    listed: group.listed, memberCount: group.memberCount, offsetCount: group.offsets.count,
                    liveUntil: group.liveUntil))
        }
        parts.append(part)
    }

    /// The groups with members, and then at most `countMax` others, beginning with those that stay live the longest.
    public func mostActive(memberlessCountMax countMax: Int) -> [Entry] {
        let count = min(max(0, countMax), self.count) + parts.joined().count { $0.memberCount > 0 }
        return first(count, where: { _ in true }) {
            $0.liveUntil == $1.liveUntil ? $0.precedesByID($1) : $0.liveUntil > $1.liveUntil
        }
    }

    public mutating func keepMostActive(memberlessCountMax countMax: Int) {
        parts = [mostActive(memberlessCountMax: countMax)]
    }

    /// The first groups whose id follows `id`, ascending.
    public func page(after id: String?, countMax: Int) -> [Entry] {
        first(countMax, where: { entry in id.map { entry.listed.group.rawValue > $0 } ?? true }) { $0.precedesByID($1) }
    }

    /// Sorts at most twice `count` entries at a time.
    private func first(_ count: Int, where admits: (Entry) -> Bool, by precedes: (Entry, Entry) -> Bool) -> [Entry] {
        guard count > 0 else { return [] }
        var best: [Entry] = []
        var bound: Entry?
        for entry in parts.joined() where admits(entry) {
            if let bound, !precedes(entry, bound) { continue }
            best.append(entry)
            guard best.count / 2 == count else { continue }
            best.sort(by: precedes)
            best.removeLast(count)
            bound = best.last
        }
        return Array(best.sorted(by: precedes).prefix(count))
    }
}

extension GroupCensus.Entry {
    fileprivate func precedesByID(_ other: Self) -> Bool { listed.group.rawValue < other.listed.group.rawValue }
}

extension Group {
    private static let hourMilliseconds: Int64 = 3_600_000

    /// A group without members stays live for an hour, and further for as long as it had been committing, up to a day.
    /// A job that has just crashed therefore ranks above the groups that committed once, even if those are newer.
    fileprivate var liveUntil: Timestamp {
        guard memberCount == 0 else { return Timestamp(.max) }
        let commits = offsets.commitTimes ?? Timestamp.none...Timestamp.none
        let activeAt = max(commits.upperBound, stateChangedAt, modern?.header.emptiedAt ?? Timestamp.none)
        let span = commits.upperBound.rawValue.clampedMinus(commits.lowerBound.rawValue)
        return activeAt.advanced(byMilliseconds: Self.hourMilliseconds + min(span, 23 * Self.hourMilliseconds))
    }

    /// Assignments may be opaque, and the offsets of a share group are stored elsewhere.
    fileprivate func mayRead(_ topics: Set<String>) -> Bool {
        memberCount > 0 || type == .share || offsets.topicNames.contains { topics.contains($0) }
    }
}
