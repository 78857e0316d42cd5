// SPDX-License-Identifier: Apache-2.0

/// Sizes: `4096`, `64KiB`, `64k`, `1MiB`, `10GB`; K, M, G and T are powers of 1024 unless `B` alone follows them.
package enum SizeText {
    /// Returns bytes, or nil if the text is not a size or the value overflows.
    package static func parse(_ text: String) -> Int64? {
        let digits = text.prefix { $0.isASCII && $0.isNumber }
        let unit = text.dropFirst(digits.count).lowercased()
        guard let value = Int64(digits), let factor = factor(of: unit) else { return nil }
        let (product, overflow) = value.multipliedReportingOverflow(by: factor)
        return overflow ? nil : product
    }

    private static func factor(of unit: String) -> Int64? {
        guard let first = unit.first, first != "b" else { return unit.isEmpty || unit == "b" ? 1 : nil }
        guard let power = Array("kmgt").firstIndex(of: first).map({ $0 + 1 }) else { return nil }
        let base: Int64
        switch unit.dropFirst() {
        case "", "i", "ib": base = 1024
        case "b": base = 1000
        default: return nil
        }
        return (0..<power).reduce(1) { factor, _ in factor * base }
    }
}
