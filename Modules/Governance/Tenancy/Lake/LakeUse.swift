// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What the tables of one topic name have used, by day. Brokers meter none of it.
///
/// - SeeAlso: docs/guides/costs.md
public struct LakeUse: Row, Hashable {
    /// The queries that a portal stores together. A portal stores the batches of one run in the order of their numbers.
    public struct Batch: Codable, Hashable, Sendable {
        public let run: String
        public let number: Int

        public init(run: String, number: Int) { (self.run, self.number) = (run, number) }
    }

    public static let kind = "lake-use"
    /// More than the portals that start while one that has crashed is away.
    fileprivate static let batchCountMax = 16

    public var environment, topic: String
    /// The tenant that pays for these queries; empty in the row of the topic's owner, which has the storage too.
    public var tenant: String
    /// The start of the first day's usage.
    public var createdAt: Timestamp
    /// Each has one number for each day from that of `createdAt` on, and may end early.
    public var byteHours: [Int64] = [], readBytes: [Int64] = [], queriedBytes: [Int64] = []
    /// The table's size since `measuredAt`, which `byteHours` does not count yet.
    var byteCount: Int64 = 0
    var measuredAt: Timestamp
    /// The last batch of each of the latest runs that have added to `queriedBytes`.
    var batches: [Batch]?

    /// The topic comes first, so that a prefix selects the rows of a tenant's topics in all environments.
    public var id: String { "\(topic)/\(environment)/\(tenant)" }

    /// The row with its storage counted up to `now`.
    public func accrued(until now: Timestamp) -> LakeUse {
        var use = self
        while byteCount > 0, use.measuredAt < now {
            let start = use.measuredAt
            use.measuredAt = min(now, Timestamp(Int64(start.dayNumber + 1) * Timestamp.dayMilliseconds))
            let byteMilliseconds = Int128(byteCount) * Int128(use.measuredAt.rawValue - start.rawValue)
            use.add(Int64(clamping: byteMilliseconds / 3_600_000), to: \.byteHours, at: start)
        }
        use.measuredAt = max(use.measuredAt, now)
        return use
    }

    public mutating func addQueries(of other: LakeUse) {
        for (day, byteCount) in other.queriedBytes.enumerated() {
            let time = other.createdAt.advanced(byMilliseconds: Int64(day) * Timestamp.dayMilliseconds)
            add(byteCount, to: \.queriedBytes, at: time)
        }
    }

    mutating func add(_ quantity: Int64, to days: WritableKeyPath<Self, [Int64]>, at time: Timestamp) {
        guard quantity > 0 else { return }
        // The clock of another portal or worker may be behind.
        let index = max(0, time.dayNumber - createdAt.dayNumber)
        self[keyPath: days] += repeatElement(0, count: max(0, index + 1 - self[keyPath: days].count))
        self[keyPath: days][index].addClamping(quantity)
    }
}

extension Lake {
    /// What one query has read of a topic and its table. The team through which the account reads it pays, or else the
    /// owner.
    public func use(queried byteCount: Int64, of topic: OwnedTopic, by account: Account, at now: Timestamp) throws
        -> LakeUse
    {
        let isOwn = try rows.membership(of: account, in: topic.tenant) != nil
        let grant = try isOwn ? nil : readGrants(for: topic, heldBy: account).first { $0.person == nil }
        let payer = grant.map { String($0.application.prefix { $0 != "." }) } ?? ""
        return LakeUse(
            environment: topic.environment, topic: topic.name, tenant: payer, createdAt: now, queriedBytes: [byteCount],
            measuredAt: now)
    }
}

extension Lake<Draft> {
    /// Stores a head as its next version. It meters the table, and tells the topic's owner of its flaws.
    ///
    /// - Parameter readByteCount: What the worker has fetched for this commit.
    /// - Returns: The head as it is stored.
    @discardableResult
    public mutating func store(_ next: LakeHead, readByteCount: Int64 = 0) throws -> LakeHead {
        var head = next
        let before = try find(LakeHead.self, head.id)
        head.version = (before?.version ?? head.version) + 1
        put(head)
        // The successor of a dropped table is metered in the same row.
        guard before?.state != .dropped else { return head }
        if head.maskLoss != before?.maskLoss { try tell(ofLossIn: head) }
        try tellOwner(ofLearnedMasksIn: head, after: before)
        if head.state == .dropped || head.flaws != before?.flaws ?? [] { try reviewFlaws(of: head) }
        if head.lostRows?.count ?? 0 > before?.lostRows?.count ?? 0 { try tellOwner(ofLostRowsIn: head) }
        try tellOwner(ofFollowedForkIn: head, after: before)
        let splits = head.splitColumns?.filter { before?.splitColumns?.contains($0) != true }
        try tellOwner(ofSplits: splits ?? [], in: head)
        var use = try use(of: head.topic, in: head.environment, paidBy: "")
        let byteCount = head.state == .dropped ? 0 : head.storedByteCount
        guard readByteCount > 0 || byteCount != use.byteCount else { return head }
        use = use.accrued(until: now)
        use.byteCount = byteCount
        use.add(readByteCount, to: \.readBytes, at: now)
        put(use)
        return head
    }

    /// Adds what queries have read to its row, unless the row has that batch already.
    public mutating func meter(queries: LakeUse, of batch: LakeUse.Batch) throws {
        let stored = try find(LakeUse.self, queries.id)
        let batches = stored?.batches ?? []
        guard !batches.contains(where: { $0.run == batch.run && $0.number >= batch.number }) else { return }
        var use = stored ?? queries
        if stored != nil { use.addQueries(of: queries) }
        use.batches = (batches.filter { $0.run != batch.run } + [batch]).suffix(LakeUse.batchCountMax)
        put(use)
    }

    /// Drops the days of a row that lie before the day that begins at `start`, and the row if nothing is left.
    public mutating func forgetUse(_ id: String, before start: Timestamp) throws {
        guard var use = try find(LakeUse.self, id)?.accrued(until: now), use.createdAt < start else { return }
        let days = [\LakeUse.byteHours, \.readBytes, \.queriedBytes]
        for list in days {
            use[keyPath: list] = Array(use[keyPath: list].dropFirst(start.dayNumber - use.createdAt.dayNumber))
        }
        use.createdAt = start
        if use.byteCount == 0, days.allSatisfy({ use[keyPath: $0].isEmpty }) { delete(use) } else { put(use) }
    }

    private func use(of topic: String, in environment: String, paidBy tenant: String) throws -> LakeUse {
        let new = LakeUse(environment: environment, topic: topic, tenant: tenant, createdAt: now, measuredAt: now)
        return try find(LakeUse.self, new.id) ?? new
    }
}

extension Timestamp {
    fileprivate var dayNumber: Int { Int(rawValue / Self.dayMilliseconds) }
}
