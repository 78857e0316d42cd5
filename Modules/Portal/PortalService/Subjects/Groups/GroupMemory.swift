// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

/// The consumer groups of one cluster as this portal saw them last, so that pages need not ask the cluster.
///
/// It holds the latest reading of each group, and a history of fixed size for each topic that the group reads.
actor GroupMemory {
    private var groups: [String: GroupStatus] = [:]
    /// By the name of the group.
    private var paces: [String: GroupPace] = [:]
    /// The names of the groups by topic, and by claimant.
    private var readers: [String: Set<String>] = [:]
    private var claimed: [String: Set<String>] = [:]
    /// The number of groups that the brokers left out of the last listing as less active.
    private(set) var leftOutCount: Int64 = 0
    /// The longest lag in milliseconds of a group that is not abandoned; nil if that of a running one is unknown.
    private(set) var worstLag: Surveyed<Int64>?

    var names: [String] { Array(groups.keys) }
    var count: Int { groups.count }
    var all: [GroupStatus] { Array(groups.values) }

    func group(_ name: String) -> GroupStatus? { groups[name] }
    func groups(reading topic: String) -> [GroupStatus] { readers[topic, default: []].compactMap { groups[$0] } }

    func groups(claimedBy tenants: Set<String>) -> [GroupStatus] {
        tenants.flatMap { claimed[$0, default: []] }.compactMap { groups[$0] }
    }

    func note(_ readings: [GroupStatus]) {
        for var reading in readings {
            let earlier = groups[reading.name]
            // The answers to a page and to the job can overtake each other.
            if let earlier, earlier.seenAt > reading.seenAt { continue }
            var pace = paces[reading.name] ?? GroupPace()
            if let earlier {
                reading.follow(earlier)
                pace.note(&reading, after: earlier)
            }
            if earlier?.topics.map(\.name) != reading.topics.map(\.name) {
                forget([reading.name])
                for topic in reading.topics { readers[topic.name, default: []].insert(reading.name) }
                claimed[reading.claimant, default: []].insert(reading.name)
            }
            groups[reading.name] = reading
            paces[reading.name] = pace
        }
    }

    /// Forgets the groups that more active ones have displaced.
    func noteListing(_ listed: Set<String>, leftOutCount: Int64) {
        self.leftOutCount = leftOutCount
        guard leftOutCount > 0 else { return }
        forget(groups.values.filter { $0.members.isEmpty && !listed.contains($0.name) }.map(\.name))
    }

    func findWorstLag(at now: Timestamp) {
        let counted = groups.values.filter { !$0.isAbandoned }
        let isUnknown = counted.contains { !$0.members.isEmpty && ($0.isStale || $0.cause == .unknown) }
        worstLag = isUnknown ? nil : Surveyed(value: counted.map(\.lagMilliseconds).max() ?? 0, at: now)
    }

    func noteReset(of name: String) { paces[name]?.noteReset() }

    func noteSilence(of names: [String]) { for name in names { groups[name]?.isStale = true } }

    func forget(_ names: [String]) {
        func remove(_ name: String, from set: inout Set<String>?) {
            set?.remove(name)
            if set?.isEmpty == true { set = nil }
        }
        for name in names {
            guard let group = groups.removeValue(forKey: name) else { continue }
            paces[name] = nil
            for topic in group.topics { remove(name, from: &readers[topic.name]) }
            remove(name, from: &claimed[group.claimant])
        }
    }
}
