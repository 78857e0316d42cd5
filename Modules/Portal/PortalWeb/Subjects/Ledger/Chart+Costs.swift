// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Usage

extension Chart {
    /// - Parameter amounts: One for each day.
    init(costs amounts: [Int64], on days: ClosedRange<Day>, in currency: Currency) {
        let unit = ChartUnit(
            whole: { currency.words($0) }, brief: { currency.words($0).replacing(#/\.0+ /#, with: " ") })
        self.init(.bars, over: .days(days), [Series("Cost", whole: amounts)], unit: unit)
    }
}
