// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A network of IPv4 or IPv6 addresses. A single address is a network too.
package struct Subnet: Hashable, Sendable {
    private let prefix: [Bool]
    /// The bits of an address: 32 or 128.
    private let width: Int

    /// Reads an address, or a network such as `10.0.0.0/8`. Bits beyond the prefix are ignored.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let bits = Self.bits(of: String(parts[0])), let count = parts.count == 1 ? bits.count : Int(parts[1]),
            (0...bits.count).contains(count)
        else { return nil }
        prefix = Array(bits.prefix(count))
        width = bits.count
    }

    var prefixCount: Int { prefix.count }

    package func contains(_ other: Subnet) -> Bool { width == other.width && other.prefix.starts(with: prefix) }

    private static func bits(of address: String) -> [Bool]? {
        guard let address = NumericAddress.canonical(address) else { return nil }
        guard address.contains(":") else { return bits(of: address.split(separator: "."), radix: 10, width: 8) }
        // In the canonical form, `::` stands once at most for a run of zeros.
        let groups = address.split(separator: ":", omittingEmptySubsequences: false)
        let head = bits(of: groups.prefix { !$0.isEmpty }, radix: 16, width: 16)
        let tail = bits(of: groups.drop { !$0.isEmpty }.filter { !$0.isEmpty }, radix: 16, width: 16)
        return head + Array(repeating: false, count: 128 - head.count - tail.count) + tail
    }

    private static func bits(of numbers: some Sequence<Substring>, radix: Int, width: Int) -> [Bool] {
        numbers.compactMap { Int($0, radix: radix) }.flatMap { number in
            (0..<width).reversed().map { number >> $0 & 1 == 1 }
        }
    }
}
