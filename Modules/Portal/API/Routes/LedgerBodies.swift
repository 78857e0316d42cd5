// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Primitives
internal import Text
internal import Usage

// All amounts are whole minor units of `currency`, which have `minorDigits` decimal places.

enum MonthState: String, Codable, Choice {
    case open, closed

    init(_ tariff: Tariff) { self = tariff.isClosed ? .closed : .open }
}

extension BillingMode: Choice {}
extension Meter: Choice {}
extension PricingUnit: Choice {}
extension Statement.Line.Kind: Choice {}

extension [String] {
    static let exampleWarnings = [
        "Some usage of 'production' before 2027-12-05T00:00:00Z is missing: it had expired before this portal read it."
    ]
}

// MARK: Statements

struct ShareView: Codable {
    var name: String
    var amount: Int64
}

extension ShareView {
    init(_ share: Share) { self.init(name: share.name, amount: share.amount) }
}

struct StatementView: APIBody {
    struct Line: Codable {
        var kind: Statement.Line.Kind
        var meter, description, environment, topic, application: String
        var quantity: Int64
        var unit: String
        var amount: Int64
    }

    var tenant: String
    var month: Month
    var state: MonthState
    var costCentre, plan: String
    var mode: BillingMode
    var hasDefaultPrices: Bool
    var currency: Currency
    var minorDigits: Int
    var sum: Int64
    var lines: [Line]
    var groups: [ShareView]
    var warnings: [String]

    static let example = StatementView(
        tenant: "payments", month: .example, state: .open, costCentre: "4711", plan: "standard", mode: .showback,
        hasDefaultPrices: true, currency: .dollar, minorDigits: 2, sum: 4,
        lines: [
            Line(
                kind: .usage, meter: "bytesIn", description: "Data written", environment: "production",
                topic: "payments.orders", application: "payments.billing", quantity: 1 << 30, unit: "bytes", amount: 4)
        ], groups: [ShareView(name: "payments.billing", amount: 4)], warnings: .exampleWarnings)
    static let schemaName = "Statement"
}

extension StatementView {
    init(_ statement: Monthly<Statement>, by grouping: Statement.Grouping) {
        let bill = statement.value.bill
        let lines = statement.value.lines.map { line in
            Line(
                kind: line.kind, meter: line.meter, description: line.description,
                environment: line.item?.environment ?? "", topic: line.item?.topic ?? "",
                application: line.item?.application ?? "", quantity: line.item?.quantity ?? 0,
                unit: line.item?.meter.unit ?? "", amount: line.amount)
        }
        self.init(
            tenant: bill.tenant, month: bill.month, state: MonthState(statement.tariff), costCentre: bill.costCentre,
            plan: bill.plan, mode: bill.mode, hasDefaultPrices: bill.hasDefaultPrices, currency: bill.currency,
            minorDigits: bill.currency.digitCount, sum: bill.sum, lines: lines,
            groups: statement.value.groups(by: grouping).map(ShareView.init), warnings: statement.warnings)
    }
}

struct BillView: APIBody {
    var tenant: String
    var month: Month
    var state: MonthState
    var costCentre, plan: String
    var currency: Currency
    var minorDigits: Int
    var sum: Int64

    static let example = BillView(
        tenant: "payments", month: .example, state: .open, costCentre: "4711", plan: "standard", currency: .dollar,
        minorDigits: 2, sum: 1_250)
    static let schemaName = "StatementSum"
}

extension BillView {
    init(_ bill: Bill, under tariff: Tariff) {
        self.init(
            tenant: bill.tenant, month: bill.month, state: MonthState(tariff), costCentre: bill.costCentre,
            plan: bill.plan, currency: bill.currency, minorDigits: bill.currency.digitCount, sum: bill.sum)
    }
}

struct AllStatements: APIBody {
    var month: Month
    var state: MonthState
    var mode: BillingMode
    var currency: Currency
    var minorDigits: Int
    var sum: Int64
    var tenants: [BillView]
    var costCentres: [ShareView]
    var warnings: [String]

    static let example = AllStatements(
        month: .example, state: .open, mode: .showback, currency: .dollar, minorDigits: 2, sum: 1_250,
        tenants: [.example], costCentres: [ShareView(name: "4711", amount: 1_250)], warnings: .exampleWarnings)
}

extension AllStatements {
    init(_ bills: Monthly<[Bill]>) {
        let tariff = bills.tariff
        self.init(
            month: tariff.month, state: MonthState(tariff), mode: tariff.mode, currency: tariff.currency,
            minorDigits: tariff.currency.digitCount, sum: bills.value.reduce(0) { $0 + $1.sum },
            tenants: bills.value.map { BillView($0, under: tariff) },
            costCentres: bills.value.shares(\.sum, by: \.costCentre).map(ShareView.init), warnings: bills.warnings)
    }
}

struct NewCorrection: APIBody {
    var amount: Int64
    var reason: String
    var corrects: Month?

    static let example = NewCorrection(
        amount: -1_250, reason: "Load test of the platform team", corrects: Month("2026-11"))
    static let rules: [String: JSONValue] = ["reason": .text(200)]
}

struct CorrectionView: APIBody {
    var id, tenant: String
    var month, corrects: Month
    var amount: Int64
    var reason, createdBy: String
    var createdAt: Moment

    static let example = CorrectionView(
        id: "2027-12/payments/1", tenant: "payments", month: .example, corrects: .example, amount: -1_250,
        reason: "Load test of the platform team", createdBy: "ann@example.com", createdAt: .example)
    static let schemaName = "Correction"
}

extension CorrectionView {
    init(_ correction: Correction) {
        self.init(
            id: correction.id, tenant: correction.tenant, month: correction.month, corrects: correction.corrects,
            amount: correction.amount, reason: correction.reason, createdBy: correction.createdBy,
            createdAt: Moment(correction.createdAt))
    }
}

// MARK: Journal

struct PostingView: Codable {
    var account: String
    var debit, credit: Int64

    static let examples = [
        PostingView(account: "showback:payments", debit: 1_250, credit: 0),
        PostingView(account: "revenue:bytesIn", debit: 0, credit: 1_250),
    ]
}

extension PostingView {
    init(_ posting: Posting) { self.init(account: posting.account, debit: posting.debit, credit: posting.credit) }
}

struct EntryView: APIBody {
    var id, tenant, description: String
    var postings: [PostingView]

    static let example = EntryView(
        id: "2027-12/payments", tenant: "payments", description: "Usage in 2027-12", postings: PostingView.examples)
    static let schemaName = "JournalEntry"
}

extension EntryView {
    init(_ entry: JournalEntry) {
        self.init(
            id: entry.id, tenant: entry.tenant, description: entry.description,
            postings: entry.postings.map(PostingView.init))
    }
}

struct TrialBalance: APIBody {
    var month: Month
    var state: MonthState
    var currency: Currency
    var minorDigits: Int
    var debit, credit: Int64
    var accounts: [PostingView]
    var warnings: [String]

    static let example = TrialBalance(
        month: .example, state: .open, currency: .dollar, minorDigits: 2, debit: 1_250, credit: 1_250,
        accounts: PostingView.examples, warnings: .exampleWarnings)
}

extension TrialBalance {
    init(_ bills: Monthly<[Bill]>) {
        let (tariff, accounts) = (bills.tariff, bills.value.flatMap(\.entries).trialBalance)
        self.init(
            month: tariff.month, state: MonthState(tariff), currency: tariff.currency,
            minorDigits: tariff.currency.digitCount, debit: accounts.reduce(0) { $0 + $1.debit },
            credit: accounts.reduce(0) { $0 + $1.credit }, accounts: accounts.map(PostingView.init),
            warnings: bills.warnings)
    }
}

// MARK: Prices

/// Responses have every member.
struct PlanBody: Codable {
    struct RateBody: Codable {
        var meter: Meter
        var unit: PricingUnit?
        var tiers: [Rate.Tier]
    }

    var name: String
    var minimum: Int64?
    var rates: [RateBody]

    init(_ plan: Plan) {
        (name, minimum) = (plan.name, plan.minimum)
        rates = plan.rates.map { RateBody(meter: $0.meter, unit: $0.unit, tiers: $0.tiers) }
    }

    var plan: Plan {
        Plan(name: name, minimum: minimum ?? 0, rates: rates.map { Rate($0.meter, per: $0.unit, tiers: $0.tiers) })
    }
}

struct NewPrices: APIBody {
    var plans: [PlanBody]

    static let example = NewPrices(plans: [PlanBody(.standard)])
}

struct PriceBookEdit: APIBody {
    var currency: Currency?
    var mode: BillingMode?

    static let example = PriceBookEdit(currency: .dollar, mode: .chargeback)
}

struct PlanChoice: APIBody {
    var plan: String
    var from: Month?

    static let example = PlanChoice(plan: "standard", from: .example)
}

struct PriceBookView: APIBody {
    struct Version: Codable {
        var from: Month
        var isDefault, isCurrent: Bool
        var plans: [PlanBody]
    }

    var currency: Currency
    var minorDigits: Int
    var mode: BillingMode
    var firstOpenMonth: Month
    var versions: [Version]

    static let example = PriceBookView(
        currency: .dollar, minorDigits: 2, mode: .showback, firstOpenMonth: .example,
        versions: [Version(from: .example, isDefault: false, isCurrent: true, plans: [PlanBody(.standard)])])
    static let schemaName = "PriceBook"
}

extension PriceBookView {
    init(_ book: PriceBook) {
        let books = book.books
        self.init(
            currency: books.currency, minorDigits: books.currency.digitCount, mode: books.mode,
            firstOpenMonth: books.firstOpenMonth,
            versions: book.versions.map {
                Version(
                    from: $0.month, isDefault: $0.isDefault, isCurrent: $0.month == book.current.month,
                    plans: $0.plans.map(PlanBody.init))
            })
    }
}
