// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// A consumer group as the portal saw it last, with what it remembers from earlier readings.
///
/// - SeeAlso: docs/guides/consumer-groups.md
package struct GroupStatus: Sendable {
    /// Kafka's types of group: the classic protocol, the consumer protocol (KIP-848), and share groups (KIP-932).
    package enum Kind: String, Sendable {
        case classic, consumer, share
    }

    package struct Member: Sendable {
        package var id, clientID, host: String
        /// The partitions that it reads, by topic.
        package var assignment: [String: [Int32]]
        /// Whether it still speaks the classic protocol in a group of the consumer protocol.
        package var isClassic = false
        /// Whether a rebalance is waiting for it.
        package var blocksRebalance = false

        package init(id: String, clientID: String, host: String, assignment: [String: [Int32]]) {
            (self.id, self.clientID, self.host, self.assignment) = (id, clientID, host, assignment)
        }
    }

    /// A partition with unread records and no commit for this long makes its group stalled.
    static let stallMilliseconds: Int64 = 300_000
    /// A group counts as moving for this long after a commit. It is well below `stallMilliseconds`, so that two portals
    /// never find a group stalled and moving at the same time.
    static let movingMilliseconds: Int64 = 120_000
    /// A stopped group counts as abandoned after this long, so that a nightly job does not.
    private static let abandonedMilliseconds: Int64 = 86_400_000

    package let environment, name: String
    /// The tenant that the name points to, whether it exists or not; empty if it points to none.
    package let claimant: String
    /// Kafka's name for it: `Stable`, `Empty` …
    package var state: String
    package var kind = Kind.classic
    /// The settings that the group has for itself.
    package var settings: [String: String] = [:]
    package var members: [Member]
    /// For each topic that the members may not read or cannot write their dead letters to, the reason and the remedy.
    package var obstacles: [String: String] = [:]
    /// Sorted by name.
    package var topics: [TopicLag]
    package var seenAt: Timestamp
    /// Whether the cluster has failed to answer since `seenAt`.
    package var isStale = false
    /// When the group last advanced without having members, as consumers do that assign partitions to themselves.
    private(set) var advancedAloneAt: Timestamp?
    /// When the portal last saw the group advance or have members.
    private var activeAt: Timestamp?

    /// A first reading.
    package init(
        _ name: String, in environment: String, state: String, members: [Member], topics: [TopicLag], at now: Timestamp
    ) {
        (self.environment, self.name, self.state, self.members) = (environment, name, state, members)
        (self.topics, seenAt, claimant) = (topics, now, NameClaim.tenant(ofGroup: name) ?? "")
        for index in topics.indices { self.topics[index].begin(at: now) }
    }

    /// Takes over the history of the reading before.
    package mutating func follow(_ earlier: GroupStatus) {
        var hasAdvanced = false
        let known = Dictionary(earlier.topics.map { ($0.name, $0) }) { $1 }
        for index in topics.indices {
            guard let topic = known[topics[index].name] else { continue }
            if topics[index].follow(topic, from: earlier.seenAt, to: seenAt) { hasAdvanced = true }
        }
        activeAt = hasAdvanced || !earlier.members.isEmpty ? seenAt : earlier.activeAt
        guard members.isEmpty, earlier.members.isEmpty else { return }
        advancedAloneAt = hasAdvanced ? seenAt : earlier.advancedAloneAt
    }

    /// The group as the owners of some topics may see it: without its other topics, settings and members' addresses.
    package func limited(to names: Set<String>) -> GroupStatus {
        var status = self
        status.settings = [:]
        status.obstacles = obstacles.filter { names.contains($0.key) }
        status.topics = topics.filter { names.contains($0.name) }
        status.members = members.map { member in
            Member(id: "", clientID: "", host: "", assignment: member.assignment.filter { names.contains($0.key) })
        }
        return status
    }

    package var partitions: [PartitionLag] { topics.flatMap(\.partitions) }
    /// The unread records of the partitions whose lag is known.
    package var lag: Int64 { topics.clampedSum(\.lag) }
    /// The records that a share group's members have been given and have not finished.
    package var inFlightCount: Int64 { partitions.reduce(0) { $0 + ($1.inFlightCount ?? 0) } }
    /// The topic that a share group has named for the records that it gives up.
    package var deadLetterTopic: String? {
        settings["errors.deadletterqueue.topic.name"].flatMap { $0.isEmpty || kind != .share ? nil : $0 }
    }
    /// The age of the oldest unread record; 0 if there is none.
    package var lagMilliseconds: Int64 { topics.map(\.lagMilliseconds).max() ?? 0 }

    /// Whether the group has shown no sign of life for a day, while records have waited. Home leaves out its lag, which
    /// would hide that of all other groups.
    package var isAbandoned: Bool {
        guard members.isEmpty, lagMilliseconds >= Self.abandonedMilliseconds else { return false }
        return activeAt.map { seenAt.rawValue - $0.rawValue >= Self.abandonedMilliseconds } ?? true
    }

    /// Whether records wait in a partition in which the group has committed nothing for five minutes.
    package var isStalled: Bool { partitions.contains { $0.waitMilliseconds(at: seenAt) >= Self.stallMilliseconds } }

    /// Whether the portal has seen the group commit lately wherever records wait. A group can be neither stalled nor
    /// moving, for example while a portal has only just started.
    package var isMoving: Bool {
        partitions.allSatisfy { partition in
            guard partition.end != nil else { return false }
            return partition.hasMoved && partition.waitMilliseconds(at: seenAt) < Self.movingMilliseconds
        }
    }
}

extension ConsumerGroups {
    /// The tenant whose applications may use a group because of its name; nil if there is none.
    package func tenant(ofGroup name: String, in environment: String) throws -> String? {
        guard let claimant = NameClaim.tenant(ofGroup: name) else { return nil }
        return try find(Tenant.self, claimant)?.holdsName(in: environment) == true ? claimant : nil
    }
}
