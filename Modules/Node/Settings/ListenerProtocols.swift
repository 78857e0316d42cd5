// SPDX-License-Identifier: Apache-2.0

/// The security protocol of each listener, by name: `listener.security.protocol.map`.
public struct ListenerProtocols: Hashable, Sendable, SettingReadable {
    private let protocols: [String: BrokerListener.SecurityProtocol]

    /// - Parameter elements: `NAME:PROTOCOL` each.
    /// - Returns: nil for a protocol that Kafka does not have, and for a name that comes twice.
    init?(parsing elements: [String]) {
        var protocols: [String: BrokerListener.SecurityProtocol] = [:]
        for element in elements {
            let parts = element.split(separator: ":", omittingEmptySubsequences: false).map { $0.uppercased() }
            guard parts.count == 2, !parts[0].isEmpty,
                let known = BrokerListener.SecurityProtocol.allCases.first(where: { $0.name == parts[1] }),
                protocols.updateValue(known, forKey: parts[0]) == nil
            else { return nil }
        }
        self.protocols = protocols
    }

    /// The protocol of a listener; nil for a name that is not in the map.
    public subscript(listener: String) -> BrokerListener.SecurityProtocol? { protocols[listener] }

    public static func read(_ text: String?) -> ListenerProtocols? {
        text.flatMap { ListenerProtocols(parsing: .split($0)) }
    }
}
