// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Settings

/// The proxies in front of a portal, whose word about a client's address counts.
public struct TrustedProxies: Sendable {
    private var networks: [Subnet] = []

    public init() {}

    /// Adds an IP address, or a network such as `10.0.0.0/8`; false if `text` is neither.
    package mutating func add(_ text: String) -> Bool {
        guard let network = Subnet(text) else { return false }
        networks.append(network)
        return true
    }

    /// The numeric address of a request's client.
    ///
    /// A proxy writes one of the two headers and may pass on the other as the client sent it. If they disagree,
    /// neither is believed.
    /// - Parameters:
    ///   - peer: The other end of the connection.
    ///   - forwardedFor: The header `X-Forwarded-For`.
    ///   - forwarded: The header `Forwarded` (RFC 7239).
    package func client(peer: String, forwardedFor: String?, forwarded: String?) -> String {
        guard contains(peer) else { return peer }
        let chains = [
            forwardedFor?.split(separator: ","),
            forwarded?.lowercased().split(separator: ",").map { element in
                let pairs = element.split(separator: ";").map { $0.drop(while: \.isWhitespace) }
                return pairs.first { $0.hasPrefix("for=") }?.dropFirst(4) ?? ""
            },
        ]
        let clients = Set(chains.compactMap { $0.map { client(peer: peer, after: $0) } })
        return clients.count == 1 ? clients.first ?? peer : peer
    }

    /// Each proxy appends its own peer, so the last hop that is not a proxy is the client, which made up the others.
    private func client(peer: String, after hops: [Substring]) -> String {
        var client = peer
        for hop in hops.reversed() {
            guard contains(client), let address = Self.address(of: hop) else { break }
            client = address
        }
        return client
    }

    package func contains(_ address: String) -> Bool {
        guard !networks.isEmpty, let host = Subnet(address) else { return false }
        return networks.contains { $0.contains(host) }
    }

    /// Reads `192.0.2.7`, `192.0.2.7:4711`, `2001:db8::7` and `"[2001:db8::7]:4711"`.
    private static func address(of hop: Substring) -> String? {
        let hop = hop.filter { $0 != "\"" && !$0.isWhitespace }
        let host = hop.hasPrefix("[") ? hop.dropFirst().prefix { $0 != "]" } : hop.prefix { $0 != ":" }
        return NumericAddress.canonical(String(hop)) ?? NumericAddress.canonical(String(host))
    }
}
