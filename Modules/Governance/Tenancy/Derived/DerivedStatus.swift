// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What lake workers say about one run of a derived topic. They write it when something changes, not for each slice.
public struct DerivedStatus: Row, Hashable {
    public static let kind = "derived-status"

    /// The state of the partitions that one worker has.
    public struct Report: Codable, Hashable, Sendable {
        public var revision: Int
        public var state: DerivedState
        /// Why they are held or stopped, as sentences without any value of a record.
        public var cause: String?

        public init(revision: Int, state: DerivedState, cause: String? = nil) {
            self.revision = revision
            self.state = state
            self.cause = cause
        }
    }

    /// A move of the position in one input partition that no processed record accounts for.
    public struct Jump: Codable, Hashable, Sendable {
        /// An `InputPartition.index`.
        public var partition: Int32
        /// Nil if the query has only one input.
        public var topic: String?
        public var from, to: Int64

        public init(partition: Int32, of topic: String? = nil, from: Offset, to: Offset) {
            self.partition = partition
            self.topic = topic
            self.from = from.rawValue
            self.to = to.rawValue
        }

        public var warning: String {
            let name = "partition \(InputPartition(index: partition).partition)" + (topic.map { " of \($0)" } ?? "")
            return from < to
                ? "Offsets \(from) to \(to - 1) of input \(name) were deleted before the query read them."
                : "Input \(name) has lost offsets \(to) to \(from - 1), whose results stay in the output."
        }
    }

    /// What the worker of an aggregate has last counted.
    public struct Groups: Codable, Hashable, Sendable {
        public var count: Int
        /// The rows of the input that came after their group had expired.
        public var skippedRowCount: Int64

        public init(count: Int, skippedRowCount: Int64) {
            self.count = count
            self.skippedRowCount = skippedRowCount
        }
    }

    /// A record of the input.
    public struct Position: Codable, Hashable, Sendable {
        /// An `InputPartition.index`.
        public var partition: Int32
        public var offset: Int64

        public init(partition: Int32, offset: Offset) {
            self.partition = partition
            self.offset = offset.rawValue
        }

        /// The same with the partition's own number; nil if the record is in another input.
        public func within(input: Int) -> Position? {
            let own = InputPartition(index: partition)
            return own.input == input ? Position(partition: own.partition, offset: Offset(offset)) : nil
        }
    }

    private static let jumpCountMax = 10

    /// That of the `DerivedTopic`.
    public var id: String
    public var run: Int64
    /// By the worker's id.
    public var reports: [String: Report] = [:]
    /// The input partitions for which this run has committed an offset, sorted. If the group has no offset for one of
    /// them, starting over would repeat its output.
    public var begunPartitions: [Int32] = []
    /// The latest ones.
    public private(set) var jumps: [Jump] = []
    /// At most one for each input partition.
    var gaps: [Gap]?
    /// By partition of a compacted input, a recent time at which the query had read all of it.
    public var caughtUpAt: [Int: Timestamp]?
    /// Of the input records since the last edit that gave a row or a dead letter, which is a failure.
    public var outcomes: RecentOutcomes?
    /// The last record whose types have stopped the query. An edit is bound to columns that hold it.
    public var outgrownAt: Position?
    public var groups: Groups?
    /// What portals have found in the offsets of its group; nil while it keeps up.
    var progress: FlowProgress?

    /// A worker notes a jump before it commits it, so it may note the same one again.
    mutating func note(_ jump: Jump) {
        let others = jumps.filter { $0.partition != jump.partition || $0.from != jump.from }
        jumps = (others + [jump]).suffix(Self.jumpCountMax)
    }
}

/// The leases of the workers that run derived topics.
public struct DerivedWorkers: Row, Hashable {
    public static let kind = "derived-workers"

    public var id = "all"
    /// When each lease ends, by the worker's id.
    public var leases: [String: Timestamp] = [:]
    /// See `personalGroups(of:)`.
    var groupHolders: [String: [String]]?

    public init() {}

    /// Sorted.
    public func live(at now: Timestamp) -> [String] { leases.filter { $0.value >= now }.keys.sorted() }
}

/// The reports of all live workers, taken together.
public struct DerivedProgress: Equatable, Sendable {
    public var state: DerivedState
    public var cause: String?
    public var warnings: [String]
    /// What the team has to accept before the query continues.
    public var loss: DerivedLoss?
}

extension DerivedTopics {
    /// Workers take a lease only once there is a derived topic, so a new one waits this long for the first.
    private static var startMilliseconds: Int64 { 30_000 }

    public func workers() throws -> DerivedWorkers {
        try find(DerivedWorkers.self, DerivedWorkers().id) ?? DerivedWorkers()
    }

    /// An empty one if no worker has taken up the present run.
    public func status(of derived: DerivedTopic) throws -> DerivedStatus {
        let stored = try find(DerivedStatus.self, derived.id)
        return stored.flatMap { $0.run == derived.run ? $0 : nil } ?? DerivedStatus(id: derived.id, run: derived.run)
    }

    public func progress(of derived: DerivedTopic, at now: Timestamp) throws -> DerivedProgress {
        let status = try status(of: derived)
        let workers = try workers().live(at: now)
        let reports = workers.compactMap { status.reports[$0] }.filter { $0.revision == derived.revision }
        var progress = DerivedProgress(state: .starting, warnings: status.jumps.map(\.warning))
        let stopped = reports.first { $0.state == .stopped }
        if let loss = status.openLoss {
            progress.state = .stopped
            progress.cause = "\(loss.problem) To accept that and continue, run: " + loss.command(for: derived)
            progress.loss = loss
        } else if let worst = stopped ?? reports.first(where: { $0.state == .held }) {
            progress.state = worst.state
            progress.cause = worst.cause
        } else if let report = reports.first(where: { $0.state == .starting }) ?? reports.first,
            reports.count == workers.count
        {
            progress.state = report.state
        } else if workers.isEmpty, now > derived.changedAt.advanced(byMilliseconds: Self.startMilliseconds) {
            progress.state = .held
            progress.cause = "No lake worker is running. Ask an operator to start myelin-lake."
        }
        return progress
    }
}

extension DerivedTopics<Draft> {
    /// - Returns: The changed status; nil, without a change, if `derived` is not the present revision.
    public mutating func changeStatus(of derived: DerivedTopic, _ change: (inout DerivedStatus) -> Void) throws
        -> DerivedStatus?
    {
        let present = try find(DerivedTopic.self, derived.id)
        guard present?.revision == derived.revision, present?.run == derived.run else { return nil }
        let stored = try status(of: derived)
        var status = stored
        let leases = try workers().leases
        status.reports = status.reports.filter { leases[$0.key] != nil }
        change(&status)
        if status != stored { put(status) }
        return status
    }

    /// Also removes the leases that have run out.
    ///
    /// - Parameter milliseconds: Nil ends the lease.
    public mutating func setLease(of worker: String, milliseconds: Int64?) throws {
        var workers = try workers()
        workers.leases = workers.leases.filter { $0.value >= now }
        workers.leases[worker] = milliseconds.map { now.advanced(byMilliseconds: $0) }
        workers.groupHolders = workers.groupHolders?.filter { workers.leases[$0.key] != nil }
        if workers.leases.isEmpty { delete(workers) } else { put(workers) }
    }

    public mutating func forgetStatuses(of derived: DerivedTopic) throws {
        if let status = try find(DerivedStatus.self, derived.id) { delete(status) }
    }
}
