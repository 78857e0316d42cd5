// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Pays a walk's steps in advance, many at a time. Asking the budget for each value takes a tenth of a walk's time.
struct StepMeter {
    private static let advance = 64

    private var paidCount = 0

    mutating func step(_ budget: WorkBudget) -> Bool {
        if paidCount == 0 {
            guard budget.spend(steps: Self.advance) else { return false }
            paidCount = Self.advance
        }
        paidCount -= 1
        return true
    }
}
