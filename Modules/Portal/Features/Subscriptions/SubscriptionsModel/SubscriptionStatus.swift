// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// What keeps a subscription from moving on. It is written when that changes, and not for each request.
public struct SubscriptionStatus: Row, Hashable {
    public static let kind = "subscription-status"

    /// A move of the position in one partition without a delivery.
    public struct Gap: Codable, Hashable, Sendable {
        public let partition: Int32
        /// `to` is before `from` if the partition has lost its end. They are equal for tombstones that compaction may
        /// have removed further on.
        public let from, to: Int64
        /// Whether the records exist, and nothing tells which of them were delivered.
        let isUnverified: Bool

        public init(partition: PartitionIndex, from: Offset, to: Offset, isUnverified: Bool = false) {
            self.isUnverified = isUnverified
            self.partition = partition.rawValue
            self.from = from.rawValue
            self.to = to.rawValue
        }

        public var isCompaction: Bool { from == to }

        /// Where a partition continues once the team has accepted the gap; nil if the position is not in it.
        public func end(for position: Offset) -> Offset? {
            position.rawValue == from || from < position.rawValue && position.rawValue < to ? Offset(to) : nil
        }

        fileprivate var problem: String {
            if isCompaction {
                return "Compaction may have removed tombstones before they were delivered, because the subscription "
                    + "was behind for longer than delete.retention.ms."
            }
            if isUnverified {
                return "Offsets \(from) to \(to - 1) of partition \(partition) may have records that were not "
                    + "delivered, because the topic has failed over and its link was deleted."
            }
            return from < to
                ? "Offsets \(from) to \(to - 1) of partition \(partition) were deleted before they were delivered."
                : "Partition \(partition) has gone back from offset \(from) to \(to), and may skip new records."
        }
    }

    public struct Failure: Codable, Hashable, Sendable {
        /// A sentence without any value of a record.
        public let cause: String
        /// Ends with the record that was not taken; nil if the portal could not read.
        public let record: Gap?
        let since: Timestamp

        /// `PARTITION/OFFSET`, by which a team skips the record.
        public var recordName: String? { record.map { "\($0.partition)/\($0.to - 1)" } }
    }

    private static let shownGapCountMax = 3
    private static let omissionCountMax = 10

    /// That of the `Subscription`.
    public let id: String
    public internal(set) var failure: Failure?
    /// The subscription is stopped until its team accepts these.
    public internal(set) var gaps: [Gap] = []
    /// The gaps and records that the team has given up, until the group's offsets are past them.
    public internal(set) var accepted: [Gap] = []
    /// The latest such decisions, as sentences.
    public private(set) var omissions: [String] = []
    /// What portals have found in the offsets of its group; nil while it keeps up.
    var progress: FlowProgress?

    init(id: String) { self.id = id }

    /// The name differs for each set of gaps, so nobody accepts more than they have seen.
    public var loss: (name: String, problem: String)? {
        guard !gaps.isEmpty else { return nil }
        let count = gaps.reduce(Int64(0)) { $0.clampedPlus(abs($1.to - $1.from)) }
        let places = gaps.map { " \($0.partition):\($0.from)-\($0.to)" }.joined()
        let occasion = fingerprint(of: "\(id)\(places)".utf8).prefix(8)
        var sentences = gaps.prefix(Self.shownGapCountMax).map(\.problem)
        if gaps.count > Self.shownGapCountMax { sentences.append("In all, \(gaps.count) partitions are affected.") }
        return (count == 0 ? "deletions:\(occasion)" : "records:\(count):\(occasion)", sentences.joined(separator: " "))
    }

    mutating func accept(_ given: [Gap], as sentence: String) {
        accepted += given
        omissions = (omissions + [sentence]).suffix(Self.omissionCountMax)
        failure = nil
    }
}
