// SPDX-License-Identifier: Apache-2.0

extension Sequence<Int64> {
    /// The sum, or the nearest number that fits. A mirror has its source's offsets, which can be of any size.
    package var clampedSum: Int64 { Int64(clamping: reduce(Int128(0)) { $0 + Int128($1) }) }
}
