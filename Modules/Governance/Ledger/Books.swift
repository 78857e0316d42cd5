// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy
public import Usage

/// Whether statements only inform tenants, or are charged to them.
public enum BillingMode: String, Codable, CaseIterable, Sendable {
    /// The journal debits memorandum accounts, and FOCUS exports have a `BilledCost` of 0.
    case showback
    /// The journal debits receivables, and `BilledCost` is the amount.
    case chargeback
}

/// The ledger's settings, and how far it has been closed. There is one such row.
public struct Books: Row {
    public static let kind = "books"
    static let onlyID = "books"

    /// Of all open months.
    public var currency = Currency.dollar
    /// Of all open months.
    public var mode = BillingMode.showback
    /// The first month that has statements.
    public var firstMonth: Month
    /// Prices, plans and corrections of earlier months can no longer change.
    public var firstOpenMonth: Month
    /// The months in which a `PriceVersion` begins, ascending.
    var priceMonths: [Month] = []
    public var id: String { Self.onlyID }

    func check(isOpen month: Month, field: String) throws {
        guard month < firstOpenMonth else { return }
        throw TenancyRefusal.invalid(
            field: field, "is closed, and a closed month never changes", validValue: "\(firstOpenMonth)")
    }
}

/// The plans that apply from one month until the next version begins.
public struct PriceVersion: Row {
    public static let kind = "prices"
    /// What applies before the first version.
    public static let builtIn = PriceVersion(month: Month(number: 0), plans: [.standard], createdBy: "")

    public var month: Month
    /// Never empty. The first applies to each tenant that is not assigned to one of the others.
    public var plans: [Plan]
    public var createdBy: String
    public var id: String { "\(month)" }

    public var isDefault: Bool { createdBy.isEmpty }
}

extension Billing {
    /// The stored books, or those that a portal begins with.
    public func books(at now: Timestamp) throws -> Books {
        try find(Books.self, Books.onlyID) ?? Books(firstMonth: Day(now).month, firstOpenMonth: Day(now).month)
    }

    /// The built-in version and all stored ones, ascending.
    public func priceVersions(of books: Books) throws -> [PriceVersion] {
        try [.builtIn] + books.priceMonths.compactMap { try find(PriceVersion.self, "\($0)") }
    }

    public func prices(in month: Month, of books: Books) throws -> PriceVersion {
        try books.priceMonths.last { $0 <= month }.flatMap { try find(PriceVersion.self, "\($0)") } ?? .builtIn
    }
}

extension Account {
    /// - Throws: `TenancyRefusal.forbidden` unless the account is a platform administrator.
    public func checkKeepsBooks() throws {
        guard isPlatformAdmin else { throw TenancyRefusal.forbidden(needs: "a platform administrator") }
    }
}

extension Billing<Draft> {
    private static var priceVersionCountMax: Int { 240 }

    /// Stores the books, or lets them begin earlier as long as no month has been closed.
    ///
    /// - Parameter month: The month of the first usage.
    public mutating func openBooks(from month: Month) throws {
        var books = try books(at: now)
        if month < books.firstMonth, books.firstMonth == books.firstOpenMonth {
            (books.firstMonth, books.firstOpenMonth) = (month, month)
        } else if try find(Books.self, books.id) != nil {
            return
        }
        put(books)
    }

    /// Changes the settings of all open months. A nil argument leaves that setting unchanged.
    ///
    /// Prices, budgets and corrections keep their numbers in a new currency; nothing is converted.
    public mutating func setBooks(currency: Currency?, mode: BillingMode?, by account: Account) throws {
        try account.checkKeepsBooks()
        var books = try books(at: now)
        if let currency, currency != books.currency {
            guard books.priceMonths.allSatisfy({ $0 >= books.firstOpenMonth }) else {
                throw TenancyRefusal.conflict(
                    .inUse, "the currency stays \(books.currency), because a month has been closed with prices in it")
            }
            books.currency = currency
        }
        books.mode = mode ?? books.mode
        put(books)
    }

    /// Adds or replaces the version that begins in `month`, or removes it if `plans` is nil.
    public mutating func setPrices(_ plans: [Plan]?, from month: Month, by account: Account) throws {
        try account.checkKeepsBooks()
        var books = try books(at: now)
        try books.check(isOpen: month, field: "month")
        books.priceMonths.removeAll { $0 == month }
        if let plans {
            try check(plans)
            guard books.priceMonths.count < Self.priceVersionCountMax else {
                throw TenancyRefusal.conflict(
                    .limitReached, "the price book has \(Self.priceVersionCountMax) versions already")
            }
            books.priceMonths = (books.priceMonths + [month]).sorted()
            put(PriceVersion(month: month, plans: plans, createdBy: account.email))
        } else if let version = try find(PriceVersion.self, "\(month)") {
            delete(version)
        } else {
            throw TenancyRefusal.notFound("price version", name: "\(month)")
        }
        put(books)
    }
}
