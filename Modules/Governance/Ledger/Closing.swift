// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy
public import Usage

/// The closing of one month, which takes many changes: `beginClosing`, `store` for each payer, and `finishClosing`.
///
/// Stored statements count only once `closedAt` is set. One attempt holds the month at a time. If its portal dies,
/// another attempt takes over when the lease has run out, discards what is stored and begins again.
public struct Closing: Row {
    public static let kind = "closing"
    static let leaseMilliseconds: Int64 = 120_000

    public var month: Month
    var currency: Currency
    var mode: BillingMode
    var attempt: String
    var leasedUntil: Timestamp
    var warnings: [String] = []
    public var closedAt: Timestamp?
    /// The `FocusEdition` of the month's exports. Nil for a month that was closed before there were editions.
    var focusEdition: Int?
    /// Nil for a month that was closed by a release that does not bill transfers.
    var billsTransfers: Bool?
    public var id: String { "\(month)" }
}

/// A slice of a closed statement, small enough for one change.
public struct StatementPart: Row {
    public static let kind = "statement"
    /// An item or a topic's days take at most 1 kB of JSON.
    private static let entryCountMax = 400

    var tenant: String
    var month: Month
    /// Counts from 0.
    var number: Int
    var items: [Statement.Item]
    var topics: [DailyCosts.Topic]
    /// Only the first part has them.
    var days: [Int64]
    public var id: String { Self.id(month, tenant, number) }

    static func id(_ month: Month, _ tenant: String, _ number: Int) -> String { "\(month)/\(tenant)/\(number)" }

    /// - Parameter costs: Nil for a payer that has no chart.
    public static func parts(of statement: Statement, _ costs: DailyCosts?) -> [StatementPart] {
        var (items, topics) = (statement.items[...], (costs?.topics ?? [])[...])
        var parts: [StatementPart] = []
        repeat {
            parts.append(
                StatementPart(
                    tenant: statement.bill.tenant, month: statement.bill.month, number: parts.count,
                    items: Array(items.prefix(entryCountMax)), topics: Array(topics.prefix(entryCountMax)),
                    days: parts.isEmpty ? costs?.amounts ?? [] : []))
            (items, topics) = (items.dropFirst(entryCountMax), topics.dropFirst(entryCountMax))
        } while !items.isEmpty || !topics.isEmpty
        return parts
    }
}

extension Month {
    /// When the month's usage can no longer change: at the end of the next month's first day.
    public var finalAt: Timestamp { days.upperBound.finalAt }
}

extension Billing {
    /// The month that is to be closed next; nil if its usage is not final yet.
    public func monthToClose(at now: Timestamp) throws -> Month? {
        let open = try books(at: now).firstOpenMonth
        if let begun = try find(Closing.self, "\(open.advanced(by: -1))"), begun.closedAt == nil { return begun.month }
        return open.finalAt <= now ? open : nil
    }

    /// A payer's statement and daily costs in a closed month. They are empty if it had none.
    public func storedStatement(of payer: String, under tariff: Tariff) throws -> (Statement, DailyCosts) {
        let parts = try parts(of: payer, in: tariff.month)
        let bill = try find(Bill.self, Bill.id(tariff.month, payer)) ?? bill(of: payer, for: Readings(), under: tariff)
        return (
            Statement(bill, items: parts.flatMap(\.items)),
            DailyCosts(month: tariff.month, amounts: parts.flatMap(\.days), topics: parts.flatMap(\.topics))
        )
    }

    fileprivate func parts(of payer: String, in month: Month) throws -> [StatementPart] {
        var parts: [StatementPart] = []
        while let next = try find(StatementPart.self, StatementPart.id(month, payer, parts.count)) {
            parts.append(next)
        }
        return parts
    }
}

extension Billing<Draft> {
    /// Claims a month for `attempt`. From now on its prices, plans, corrections, currency and mode are fixed.
    ///
    /// - Returns: The payers whose statements an earlier attempt has left, and which must be discarded. Nil if the
    ///   month is not the next to close, or another attempt holds it.
    public mutating func beginClosing(_ month: Month, attempt: String) throws -> [String]? {
        let earlier = try find(Closing.self, "\(month)")
        guard try monthToClose(at: now) == month, earlier?.attempt == attempt || earlier?.leasedUntil ?? now <= now
        else { return nil }
        var books = try books(at: now)
        books.firstOpenMonth = month.advanced(by: 1)
        put(books)
        put(
            Closing(
                month: month, currency: earlier?.currency ?? books.currency, mode: earlier?.mode ?? books.mode,
                attempt: attempt, leasedUntil: now.advanced(byMilliseconds: Closing.leaseMilliseconds)))
        return try storedBills(of: month).map(\.tenant)
    }

    public mutating func discardStatement(of payer: String, in month: Month, attempt: String) throws {
        try hold(month, for: attempt)
        for part in try parts(of: payer, in: month) { delete(part) }
        if let bill = try find(Bill.self, Bill.id(month, payer)) { delete(bill) }
    }

    /// Stores one part of a statement. The parts must be stored in their order.
    public mutating func store(_ part: StatementPart, of bill: Bill, attempt: String) throws {
        try hold(bill.month, for: attempt)
        if part.number == 0 { put(bill) }
        put(part)
    }

    /// Closes the month for ever, provided that its stored statements account for exactly what was metered.
    ///
    /// - Parameters:
    ///   - metered: The readings of all payers, taken in one pass over the month's usage.
    ///   - warnings: Sentences that say which usage is missing. Every statement of the month shows them.
    public mutating func finishClosing(
        _ month: Month, metered: [String: Readings], warnings: [String], attempt: String
    ) throws {
        var closing = try hold(month, for: attempt)
        var billed: [String: Readings] = [:]
        for bill in try storedBills(of: month) {
            for charge in bill.charges { billed[bill.tenant, default: Readings()][charge.meter] = charge.quantity }
        }
        guard billed.mapValues(\.saturated) == metered.mapValues(\.saturated) else {
            throw TenancyRefusal.conflict(.busy, "a topic changed its owner meanwhile, so the closing begins again")
        }
        (closing.closedAt, closing.warnings, closing.focusEdition) = (now, warnings, FocusEdition.second.rawValue)
        closing.billsTransfers = true
        put(closing)
    }

    /// Makes a closing that is under way begin again, because the statements that it has stored are out of date.
    mutating func interruptClosing() throws {
        let month = try books(at: now).firstOpenMonth.advanced(by: -1)
        guard var closing = try find(Closing.self, "\(month)"), closing.closedAt == nil else { return }
        (closing.attempt, closing.leasedUntil) = ("", now)
        put(closing)
    }

    /// Checks that `attempt` still holds the month, and renews its lease when half of it is used.
    @discardableResult
    private mutating func hold(_ month: Month, for attempt: String) throws -> Closing {
        guard var closing = try find(Closing.self, "\(month)"), closing.attempt == attempt, closing.closedAt == nil
        else { throw TenancyRefusal.conflict(.busy, "another portal has taken over the closing") }
        if closing.leasedUntil < now.advanced(byMilliseconds: Closing.leaseMilliseconds / 2) {
            closing.leasedUntil = now.advanced(byMilliseconds: Closing.leaseMilliseconds)
            put(closing)
        }
        return closing
    }
}
