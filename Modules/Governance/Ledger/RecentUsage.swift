// SPDX-License-Identifier: Apache-2.0

public import Metering
public import Primitives
public import Tenancy
public import Usage

/// Who wrote and read which topic in the last 30 days, how much, and at what cost.
public struct RecentUsage: Sendable {
    /// What one user did with one topic.
    public struct Entry: Hashable, Sendable {
        /// The sums of all days, with the tenants at the two ends.
        public internal(set) var sum: TenantFlow
        /// The first and the last day with records; nil if there is none.
        public internal(set) var writtenOn, readOn: ClosedRange<Day>?

        public var environment: String { sum.environment }
        public var topic: String { sum.flow.topic }
        /// The id of the `OwnedTopic`.
        public var topicRowID: String { OwnedTopic.id(environment, topic) }
        /// The tenant that owned the topic at the time; empty if none did.
        public var owner: String { sum.owner }
        /// The tenant of `application`; empty if that is empty.
        public var user: String { sum.user }
        /// `tenant.name`; empty for storage and for users that are not applications.
        public var application: String { sum.application }
        public var written: Traffic { sum.flow.use.written }
        public var read: Traffic { sum.flow.use.read }
        public var hasTraffic: Bool { writtenOn != nil || readOn != nil }
        /// Whether an application has read the topic of another tenant.
        public var isReadAcrossTenants: Bool { readOn != nil && !user.isEmpty && !owner.isEmpty && user != owner }
    }

    /// Adds flows up, in any order.
    public struct Tally: Sendable {
        /// By environment, topic, principal, owner and user.
        fileprivate var entries: [String: Entry] = [:]

        public init() {}

        public mutating func add(_ flows: [TenantFlow]) {
            for each in flows {
                let (day, use) = (each.flow.day, each.flow.use)
                // No name of a topic or a tenant has a space, so the key is unique and sorts by topic.
                let key = "\(each.flow.topic) \(each.owner) \(each.user) \(each.environment)\n\(each.flow.principal)"
                var entry = entries[key] ?? Entry(sum: each)
                if entries[key] != nil { entry.sum.flow.use += use }
                if use.written.byteCount > 0 { entry.writtenOn = Self.extend(entry.writtenOn, to: day) }
                if use.read.byteCount > 0 { entry.readOn = Self.extend(entry.readOn, to: day) }
                entries[key] = entry
            }
        }

        private static func extend(_ days: ClosedRange<Day>?, to day: Day) -> ClosedRange<Day> {
            min(days?.lowerBound ?? day, day)...max(days?.upperBound ?? day, day)
        }
    }

    public static let dayCount = 30

    public let days: ClosedRange<Day>
    /// The part of `days` for which there are reports.
    public let period: ObservedPeriod
    public let currency: Currency
    /// Sorted by topic.
    public let entries: [Entry]
    /// The charges of all payers, without credits, minimums and corrections. In minor units, as are all costs.
    public private(set) var cost: Int64 = 0
    private var byTopic: [String: [Int]] = [:]
    private var byApplication: [String: [Int]] = [:]
    private var topicCosts: [String: Int64] = [:]
    private var baseCosts: [String: Int64] = [:]
    private var applicationCosts: [String: Int64] = [:]
    private var applicationStarts: [String: Timestamp] = [:]

    /// The 30 days that end with `today`.
    public static func days(upTo today: Day) -> ClosedRange<Day> { today.advanced(by: 1 - dayCount)...today }

    /// Prices the 30 days as if they were one month at today's prices, and splits each bill as a statement does.
    ///
    /// A cost is exact if the tally has all flows that its payers pay for.
    public init(_ tally: Tally, during period: ObservedPeriod, at now: Timestamp, pricedBy rows: some Rows) throws {
        let tariff = try rows.billing.tariff(of: Day(now).month, at: now)
        (days, self.period, currency) = (Self.days(upTo: Day(now)), period, tariff.currency)
        entries = tally.entries.keys.sorted().compactMap { tally.entries[$0] }
        for (index, entry) in entries.enumerated() {
            byTopic[entry.topicRowID, default: []].append(index)
            if !entry.application.isEmpty { byApplication[entry.application, default: []].append(index) }
        }
        for user in byApplication.keys { applicationStarts[user] = try start(ofApplication: user, in: rows) }
        for (payer, items) in try rows.billing.chargedItems(of: entries.map(\.sum), under: tariff) {
            for item in items {
                cost.addClamping(item.amount)
                topicCosts[OwnedTopic.id(item.environment, item.topic), default: 0].addClamping(item.amount)
                if item.application.isEmpty {
                    baseCosts[OwnedTopic.id(item.environment, item.topic), default: 0].addClamping(item.amount)
                }
                // An earlier tenant of the name may have had an application of the same name.
                if item.application.tenantPrefix == payer {
                    applicationCosts[item.application, default: 0].addClamping(item.amount)
                }
            }
        }
    }

    /// Also those of earlier owners, and of earlier topics of the name.
    public func entries(ofTopic name: String, in environment: String) -> [Entry] {
        byTopic[OwnedTopic.id(environment, name), default: []].map { entries[$0] }
    }

    /// In all environments, without those of an earlier tenant of the name.
    public func entries(ofApplication user: String) -> [Entry] {
        byApplication[user, default: []].map { entries[$0] }.filter { $0.user == user.tenantPrefix }
    }

    /// What all tenants pay for the topic.
    public func cost(ofTopic name: String, in environment: String) -> Int64 {
        topicCosts[OwnedTopic.id(environment, name)] ?? 0
    }

    /// The part of that which belongs to no application, such as storage.
    public func baseCost(ofTopic name: String, in environment: String) -> Int64 {
        baseCosts[OwnedTopic.id(environment, name)] ?? 0
    }

    /// The application's lines of its tenant's statement, in all environments. Storage belongs to no application.
    public func cost(ofApplication user: String) -> Int64 { applicationCosts[user] ?? 0 }

    /// When the application was created; nil if it has no traffic.
    public func start(ofApplication user: String) -> Timestamp? { applicationStarts[user] }

    /// An application that was deleted, or made again, counts from its first day with traffic.
    private func start(ofApplication user: String, in rows: some Rows) throws -> Timestamp? {
        try Dictionary(grouping: entries(ofApplication: user), by: \.environment).compactMap { environment, entries in
            let days = entries.flatMap { [$0.writtenOn, $0.readOn] }.compactMap { $0?.lowerBound }
            guard let first = days.min() else { return nil }
            let createdAt = try rows.find(ClientApplication.self, ClientApplication.id(environment, user))?.createdAt
            return createdAt.flatMap { $0 < first.end ? $0 : nil } ?? first.start
        }.min()
    }
}
