// SPDX-License-Identifier: Apache-2.0

internal import Text
internal import Usage

/// The form of a FOCUS export. A closed month keeps the one that it was closed with, so that its file never changes.
enum FocusEdition: Int {
    case first = 1
    /// Adds `x_Amount` and `x_Warnings`, and gives credits and adjustments no cost but the billed one.
    case second
}

/// The CSV forms of statements (RFC 4180, UTF-8).
public enum StatementExport: String, CaseIterable, Sendable {
    /// One row for each line, with amounts in major units.
    case csv
    /// The FinOps Open Cost and Usage Specification, version 1.2.
    case focus

    /// The first row, with its line break.
    public func header(under tariff: Tariff) -> String {
        CSVWriter.row(columns(under: tariff, warnings: []).map(\.name))
    }

    /// The rows of one statement, each with its line break.
    ///
    /// - Parameter warnings: Sentences that say which usage is missing or estimated.
    public func rows(of statement: Statement, under tariff: Tariff, warnings: [String] = []) -> String {
        let columns = columns(under: tariff, warnings: warnings)
        return statement.lines.map { line in CSVWriter.row(columns.map { $0.cell(statement.bill, line) }) }.joined()
    }

    private typealias Column = (name: String, cell: (Bill, Statement.Line) -> String)

    private func columns(under tariff: Tariff, warnings: [String]) -> [Column] {
        guard self == .focus else { return Self.plainColumns }
        guard tariff.focusEdition == .second else { return Self.focusColumns(costsOnlyUsage: false) }
        let warning = Self.text(warnings.joined(separator: " "))
        return Self.focusColumns(costsOnlyUsage: tariff.mode == .showback) + [
            ("x_Amount", { Self.number($1.amount, $0.currency) }), ("x_Warnings", { _, _ in warning }),
        ]
    }

    private static var plainColumns: [Column] {
        [
            ("month", { bill, _ in "\(bill.month)" }),
            ("tenant", { bill, _ in text(bill.tenant) }),
            ("costCentre", { bill, _ in text(bill.costCentre) }),
            ("environment", { text($1.item?.environment) }),
            ("topic", { text($1.item?.topic) }),
            ("application", { text($1.item?.application) }),
            ("kind", { $1.kind.rawValue }),
            ("meter", { $1.meter }),
            ("description", { text($1.description) }),
            ("quantity", { $1.item.map { "\($0.quantity)" } ?? "" }),
            ("unit", { $1.item?.meter.unit ?? "" }),
            ("amount", { $0.currency.decimal($1.amount) }),
            ("currency", { bill, _ in "\(bill.currency)" }),
        ]
    }

    /// An empty cell is null. There are no unit prices, because a line is a share of a charge that may span tiers.
    ///
    /// - Parameter costsOnlyUsage: For showback, where `BilledCost` is 0. FOCUS wants all costs of a credit or an
    ///   adjustment to equal that. The credit for reuse is metered, so it keeps its amount as negative usage.
    private static func focusColumns(costsOnlyUsage: Bool) -> [Column] {
        let isUsage: (Statement.Line) -> Bool = { $0.kind == .usage || $0.kind == .credit && costsOnlyUsage }
        let cost: (Bill, Statement.Line) -> String = {
            number(isUsage($1) || !costsOnlyUsage ? $1.amount : 0, $0.currency)
        }
        let start: (Bill, Statement.Line) -> String = { bill, _ in instant(bill.month) }
        let end: (Bill, Statement.Line) -> String = { bill, _ in instant(bill.month.advanced(by: 1)) }
        return [
            ("BilledCost", { number($0.mode == .chargeback ? $1.amount : 0, $0.currency) }),
            ("BillingAccountId", { bill, _ in text(bill.tenant) }),
            ("BillingAccountName", { bill, _ in text(bill.tenant) }),
            ("BillingAccountType", { _, _ in "Tenant" }),
            ("BillingCurrency", { bill, _ in "\(bill.currency)" }),
            ("BillingPeriodEnd", end),
            ("BillingPeriodStart", start),
            ("ChargeCategory", { isUsage($1) ? "Usage" : $1.kind == .credit ? "Credit" : "Adjustment" }),
            ("ChargeClass", { $1.correction?.corrects ?? $0.month < $0.month ? "Correction" : "" }),
            ("ChargeDescription", { text($1.description) }),
            ("ChargeFrequency", { $1.item != nil ? "Usage-Based" : $1.kind == .minimum ? "Recurring" : "One-Time" }),
            ("ChargePeriodEnd", { instant(($1.correction?.corrects ?? $0.month).advanced(by: 1)) }),
            ("ChargePeriodStart", { instant($1.correction?.corrects ?? $0.month) }),
            // Always null, but the validator's rules for `ConsumedQuantity` read it.
            ("CommitmentDiscountStatus", { _, _ in "" }),
            ("ConsumedQuantity", { isUsage($1) ? pricingQuantity($0, $1) : "" }),
            ("ConsumedUnit", { isUsage($1) ? pricingUnit($0, $1)?.rawValue ?? "" : "" }),
            ("ContractedCost", cost),
            ("EffectiveCost", cost),
            ("InvoiceId", { bill, _ in bill.mode == .chargeback ? text(bill.id) : "" }),
            ("InvoiceIssuerName", { _, _ in "Myelin" }),
            ("ListCost", cost),
            ("PricingQuantity", pricingQuantity),
            ("PricingUnit", { pricingUnit($0, $1)?.rawValue ?? "" }),
            ("ProviderName", { _, _ in "Myelin" }),
            ("PublisherName", { _, _ in "Myelin" }),
            ("ResourceId", { text($1.item.map { "\($0.environment)/\($0.topic)" }) }),
            ("ResourceName", { text($1.item?.topic) }),
            ("ResourceType", { $1.item == nil ? "" : "Topic" }),
            ("ServiceCategory", { _, _ in "Integration" }),
            ("ServiceName", { _, _ in "Myelin" }),
            ("ServiceSubcategory", { _, _ in "Messaging" }),
            ("x_Application", { text($1.item?.application) }),
            ("x_CostCentre", { bill, _ in text(bill.costCentre) }),
            ("x_Environment", { text($1.item?.environment) }),
            ("x_Meter", { $1.meter }),
            ("x_Plan", { bill, _ in text(bill.plan) }),
        ]
    }

    private static func pricingUnit(_ bill: Bill, _ line: Statement.Line) -> PricingUnit? {
        bill.charges.first { $0.meter == line.item?.meter }?.pricingUnit
    }

    private static func pricingQuantity(_ bill: Bill, _ line: Statement.Line) -> String {
        guard let item = line.item, let unit = pricingUnit(bill, line) else { return "" }
        // Twelve places show a single byte in GiB.
        let scaled = (Int128(item.quantity) * powerOfTen(12)).divided(roundingBy: unit.size(in: bill.month))
        return decimalText(scaled, digitCount: 12)
    }

    /// Always has a decimal point, so that programs which guess a column's type take it for a decimal.
    private static func number(_ amount: Int64, _ currency: Currency) -> String {
        currency.decimal(amount) + (currency.digitCount == 0 ? ".0" : "")
    }

    private static func instant(_ month: Month) -> String { "\(month)-01T00:00:00Z" }

    /// A cell with a user's text. FOCUS wants an empty cell for none.
    private static func text(_ text: String?) -> String { CSVWriter.cell(text == "" ? nil : text) }
}
