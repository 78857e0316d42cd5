// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy
public import Usage

/// An amount that an administrator adds to a statement or takes off it. It is never changed or deleted: a wrong one
/// is reversed by another.
public struct Correction: Row, Hashable {
    public static let kind = "correction"
    /// Of one tenant and month. They are stored with its statement, which has to fit into one change.
    static let countMax = 100

    public var tenant: String
    /// The month on whose statement it appears.
    public var month: Month
    /// Counts from 1 for each tenant and month.
    public var number: Int
    /// The month that was wrong, which may be closed.
    public var corrects: Month
    /// In minor units; negative for a refund.
    public var amount: Int64
    public var reason: String
    public var createdBy: String
    public var createdAt: Timestamp
    public var id: String { Self.id(month, tenant, number) }

    var description: String { "Correction of \(corrects): \(reason)" }

    static func id(_ month: Month, _ tenant: String, _ number: Int) -> String { "\(month)/\(tenant)/\(number)" }
}

extension Billing {
    /// In the order in which they were posted.
    func corrections(of tenant: String, in month: Month) throws -> [Correction] {
        var found: [Correction] = []
        while let next = try find(Correction.self, Correction.id(month, tenant, found.count + 1)) { found.append(next) }
        return found
    }
}

extension Billing<Draft> {
    /// Posts a correction to the running month.
    ///
    /// - Parameter corrects: The month that was wrong; nil for the running one.
    public mutating func correct(
        _ tenant: String, by amount: Int64, corrects: Month?, reason: String, by account: Account
    ) throws -> Correction {
        try account.checkKeepsBooks()
        guard try tenant == TenantFlow.unallocated || payer(tenant) != nil else {
            throw TenancyRefusal.notFound("tenant", name: tenant)
        }
        try amount.check(isAmountFrom: -.amountMax, field: "amount")
        guard amount != 0 else { throw TenancyRefusal.invalid(field: "amount", "must not be 0", validValue: "-1250") }
        // The clock of this portal may be behind that of the portal which closed the last month.
        let month = max(Day(now).month, try books(at: now).firstOpenMonth)
        guard corrects ?? month <= month else {
            throw TenancyRefusal.invalid(field: "corrects", "is in the future", validValue: "\(month)")
        }
        let number = try corrections(of: tenant, in: month).count + 1
        guard number <= Correction.countMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "'\(tenant)' has \(Correction.countMax) corrections in \(month) already")
        }
        let correction = Correction(
            tenant: tenant, month: month, number: number, corrects: corrects ?? month, amount: amount,
            reason: try draft.line(reason, field: "reason", countMax: 200, example: "Load test of the platform team"),
            createdBy: account.email, createdAt: now)
        put(correction)
        return correction
    }
}
