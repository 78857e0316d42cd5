// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Usage

extension Chart {
    /// - Parameter amounts: One for each day.
    init(costs amounts: [Int64], on days: ClosedRange<Day>, in currency: Currency) {
        self.init(
            .bars, over: .days(days), [Series("Cost", whole: amounts)], unit: ChartUnit(whole: { currency.words($0) }))
    }
}
