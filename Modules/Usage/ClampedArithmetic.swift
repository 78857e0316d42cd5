// SPDX-License-Identifier: Apache-2.0

// Byte-hours can outgrow 64 bits (a pebibyte does in a year), and stored figures can have any value. Arithmetic on
// usage and money therefore stops at ±`Int64.max`. `Int64.min` is left out, so that every result can be negated.

extension Int64 {
    public init(clampingMagnitude value: Int128) { self = Swift.max(-.max, Int64(clamping: value)) }

    public func clampedPlus(_ other: Int64) -> Int64 { Int64(clampingMagnitude: Int128(self) + Int128(other)) }
    public func clampedMinus(_ other: Int64) -> Int64 { Int64(clampingMagnitude: Int128(self) - Int128(other)) }
    public func clampedTimes(_ other: Int64) -> Int64 { Int64(clampingMagnitude: Int128(self) * Int128(other)) }
}

extension Sequence {
    /// Exact whenever the whole sum fits, in any order of the elements.
    public func clampedSum(_ value: (Element) -> Int64) -> Int64 {
        var sum = Int128(0)
        for element in self { sum += Int128(value(element)) }
        return Int64(clampingMagnitude: sum)
    }

    public func clampedSum() -> Int64 where Element == Int64 { clampedSum { $0 } }
}
