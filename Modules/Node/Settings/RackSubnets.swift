// SPDX-License-Identifier: Apache-2.0

internal import Text

/// The racks of clients by their addresses, as in `myelin.rack.subnets`.
public struct RackSubnets: Sendable, SettingReadable {
    /// The narrowest first, because it wins.
    private let entries: [(subnet: Subnet, rack: String)]

    /// - Parameter elements: Each is `RACK=ADDRESS/BITS`. A rack may have several subnets.
    /// - Returns: nil for a malformed element, or a subnet that occurs twice.
    public init?(parsing elements: [String]) {
        var entries: [(subnet: Subnet, rack: String)] = []
        for element in elements {
            let parts = element.split(separator: "=", omittingEmptySubsequences: false)
                .map(\.trimmingSpaces)
            guard parts.count == 2, !parts[0].isEmpty, let subnet = Subnet(parts[1]),
                !entries.contains(where: { $0.subnet == subnet })
            else { return nil }
            entries.append((subnet, parts[0]))
        }
        self.entries = entries.sorted { $0.subnet.prefixCount > $1.subnet.prefixCount }
    }

    public static func read(_ text: String?) -> RackSubnets? { text.flatMap { RackSubnets(parsing: .split($0)) } }

    /// Nil if no subnet has the numeric address.
    public func rack(of address: String) -> String? {
        guard !entries.isEmpty, let host = Subnet(address) else { return nil }
        return entries.first { $0.subnet.contains(host) }?.rack
    }
}
