// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Testing
import Usage

@Suite("amounts and months on the command line")
struct MoneyTests {
    private let euro = Money(currency: "EUR", minorDigits: 2)

    @Test(
        "an amount is read as people type it",
        arguments: [
            ("120", 12_000), ("120.50", 12_050), ("120,50", 12_050), ("120,5", 12_050), (".5", 50), ("0,500", 50),
            (" 120 eur ", 12_000), ("EUR120", 12_000), ("1,200.50", 120_050), ("1.200,50", 120_050),
            ("1\u{a0}200,50", 120_050), ("1'200", 120_000), ("1,200,000", 120_000_000), ("1200.500", 120_050),
        ] as [(String, Int64)])
    func amounts(text: String, cents: Int64) throws {
        #expect(try euro.amount(text) == cents)
    }

    @Test(
        "an amount that could mean two things, or nothing, is refused with the cause",
        arguments: [
            ("1,200", "ambiguous"), ("1.200", "ambiguous"), ("0.005", "decimal places"), ("", "not a valid"),
            (".", "not a valid"), ("-5", "not a valid"), ("120 USD", "not a valid"), ("$120", "not a valid"),
            ("1,20,0", "not a valid"), ("12 50", "not a valid"), ("1,200.000,5", "not a valid"), ("1e3", "not a valid"),
            ("1\u{301}", "not a valid"), ("99999999999999999999", "too large"),
            ("250,000", "write 250000 or 250.00"), ("12.345", "write 12345 or an amount with at most 2 decimal places"),
        ])
    func refusals(text: String, cause: String) {
        let failure = #expect(throws: Failure.self) { try euro.amount(text) }
        #expect(failure?.message.contains(cause) == true)
        #expect(failure?.status == .usage)
    }

    @Test("what is printed reads back in every currency", arguments: [0, 2, 3, 9], [0, 5, 1_200, 123_456] as [Int64])
    func roundTrip(minorDigits: Int, amount: Int64) throws {
        let money = Money(currency: "XTS", minorDigits: minorDigits)
        #expect(try money.amount(money.decimal(amount)) == amount)
    }

    @Test("a refund of less than one unit keeps its sign")
    func negative() {
        #expect(euro.decimal(-5) == "-0.05")
    }

    @Test("a month is read in either order", arguments: ["2027-03", "2027-3", "2027/03", "03/2027", " 3.2027 "])
    func months(text: String) {
        #expect(Month(argument: text)?.description == "2027-03")
    }

    @Test("what is not one month is refused", arguments: ["2027", "2027-13", "2027-0", "27-03", "2027-03-01", ""])
    func noMonths(text: String) {
        #expect(Month(argument: text) == nil)
    }
}
