// SPDX-License-Identifier: Apache-2.0

public import Metering
public import Primitives

/// What the brokers have reported of a topic, and what the cluster says of it now.
public struct TopicEvidence: Sendable {
    /// A restore begins a topic's leader epochs at least this high. Elections alone take far longer to get there than
    /// the week that an audit looks back.
    private static let restoredEpochMin = LeaderEpoch(10_000)

    public var partitions: [PartitionIndex: PartitionEvidence] = [:]
    /// The groups that have committed offsets in the topic, ascending by name.
    public var groups: [GroupEvidence] = []
    public var contacts: [Contact] = []
    /// When a broker of this cluster first reported the topic; nil if none has.
    public var firstReportedAt: Timestamp?

    public init() {}

    /// Whether the topic was restored after `time`. The reports of its earlier life are gone.
    func wasRestored(after time: Timestamp) -> Bool {
        time <= firstReportedAt ?? time
            && partitions.values.contains {
                max($0.count.leaderEpoch, $0.log?.leaderEpoch ?? .none) >= Self.restoredEpochMin
            }
    }

    /// The users that have committed for each group.
    var usersByGroup: [String: Set<String>] {
        contacts.reduce(into: [:]) { $0[$1.group, default: []].insert($1.principal) }
    }
}

public struct PartitionEvidence: Sendable {
    public var count = PartitionCount()
    /// In the order in which they were stored, and up to the present: a later window may use an offset again.
    public var windows: [WriteWindow] = []
    /// Nil while the partition's leader does not answer.
    public var log: LogState?
    public var manifests: [ManifestLoss] = []
    /// The offsets that were looked up in the log, to tell records from transaction markers.
    public private(set) var examined = OffsetSet()
    /// The examined offsets that hold a record, ascending.
    private var records: [Offset] = []

    public init() {}

    /// Notes which of `offsets` the log has records for. Offsets that were examined before keep their result.
    public mutating func examine(_ offsets: Range<Offset>, finding records: [Offset]) {
        self.records = (self.records + records.filter { !examined.overlaps($0..<$0.next) }).sorted()
        examined.insert(offsets)
    }

    /// Nil unless all of `offsets` were examined.
    func recordCount(in offsets: Range<Offset>) -> Int64? {
        examined.holes(in: offsets).isEmpty ? Int64(records.count(where: offsets.contains)) : nil
    }
}

/// A partition's log as its leader describes it.
public struct LogState: Hashable, Sendable {
    /// From the log's start to its high watermark.
    public var offsets: Range<Offset>
    public var leaderEpoch: LeaderEpoch

    public init(offsets: Range<Offset>, leaderEpoch: LeaderEpoch) {
        self.offsets = offsets
        self.leaderEpoch = leaderEpoch
    }
}

/// The records that replicas gave up after an unclean election, according to `__loss_manifest`.
public struct ManifestLoss: Hashable, Sendable {
    /// The epoch that the election began.
    public var leaderEpoch: LeaderEpoch
    public var offsets: Range<Offset>
    public var recordCount: Int64
    public var time: Timestamp

    public init(leaderEpoch: LeaderEpoch, offsets: Range<Offset>, recordCount: Int64, time: Timestamp) {
        self.leaderEpoch = leaderEpoch
        self.offsets = offsets
        self.recordCount = recordCount
        self.time = time
    }
}

public struct GroupEvidence: Sendable {
    public var name: String
    /// Only the partitions in which the group has committed.
    public var positions: [PartitionIndex: GroupPosition]
    /// The age of the oldest record that the group has not read; 0 if there is none, and nil if it is not known.
    public var lagMilliseconds: Int64?

    public init(name: String, positions: [PartitionIndex: GroupPosition], lagMilliseconds: Int64? = nil) {
        self.name = name
        self.positions = positions
        self.lagMilliseconds = lagMilliseconds
    }
}

/// Where a group stands in one partition.
public struct GroupPosition: Hashable, Sendable {
    public var committed: Offset
    /// The first record from `committed` on that the log still has, or the end of the log.
    public var firstUnread: Offset
    /// Whether a member consumes the partition now.
    public var isAssigned: Bool
    /// The group passed the offsets below this one so long ago that its reads of them have been reported.
    public var settled = Offset.zero
    /// Below this offset, what the group's users were sent may have gone to another of their groups alone.
    public var sharedBelow = Offset.zero

    public init(committed: Offset, firstUnread: Offset, isAssigned: Bool = false) {
        self.committed = committed
        self.firstUnread = firstUnread
        self.isAssigned = isAssigned
    }
}
