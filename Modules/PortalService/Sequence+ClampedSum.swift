// SPDX-License-Identifier: Apache-2.0

extension Sequence {
    /// For numbers that people or clients choose, whose sum may not fit.
    func clampedSum(_ number: (Element) -> Int64) -> Int64 {
        Int64(clamping: reduce(Int128(0)) { $0 + Int128(number($1)) })
    }
}
