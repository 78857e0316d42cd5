// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A count per address, as in `max.connections.per.ip.overrides`.
public struct AddressCounts: Hashable, Sendable, SettingReadable {
    /// By numeric address, without brackets.
    public let counts: [String: Int]

    /// - Parameter elements: Each is `ADDRESS:COUNT`; an IPv6 address may be in brackets.
    /// - Returns: nil for a non-numeric address, a negative count or a duplicate address.
    public init?(parsing elements: [String]) {
        var counts: [String: Int] = [:]
        for element in elements {
            guard let cut = element.lastIndex(of: ":") else { return nil }
            var text = String(element[..<cut])
            if text.hasPrefix("["), text.hasSuffix("]") { text = String(text.dropFirst().dropLast()) }
            guard let address = NumericAddress.canonical(text), let count = Int(element[element.index(after: cut)...]),
                count >= 0, counts.updateValue(count, forKey: address) == nil
            else { return nil }
        }
        self.counts = counts
    }

    public static func read(_ text: String?) -> AddressCounts? { text.flatMap { AddressCounts(parsing: .split($0)) } }
}
