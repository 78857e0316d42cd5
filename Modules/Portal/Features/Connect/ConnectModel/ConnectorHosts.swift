// SPDX-License-Identifier: Apache-2.0

internal import Settings

/// The hosts that a connector's settings may name.
///
/// Only the worker resolves a name, so names are compared as they are written. Plug-ins do not declare which settings
/// are addresses, so those are recognized by their names and by the form of their values.
/// - SeeAlso: docs/reference/connectors.md
public struct ConnectorHosts: Sendable {
    private static let addressEndings = [
        "host", "hosts", "hostname", "hostnames", "server", "servers", "endpoint", "endpoints", "address", "addresses",
        "url", "urls", "uri", "uris", "connectionstring", "proxy", "nodes", "brokers", "contactpoints",
    ]
    /// Stands for a variable of the worker, whose value the platform has chosen.
    private static let variable = "$"

    private let named: [String]
    private let allowsLoopback: Bool
    private let kept: Set<String>

    /// - Parameters:
    ///   - named: The platform's names, wildcards such as `*.example.com`, and networks.
    ///   - earlier: The connector as it runs now, which keeps its hosts.
    public init(named: [String], on worker: ConnectWorker, after earlier: Connector?) {
        self.named = named.map { $0.lowercased() }
        allowsLoopback = Self.hosts(in: worker.url, of: "url").allSatisfy(Self.isLoopback)
        kept = Set((earlier?.config ?? [:]).flatMap { Self.hosts(in: $0.value, of: $0.key) })
    }

    /// Why settings are refused, by their names. No reason quotes a value.
    public func problems(in settings: [String: String]) -> [String: String] {
        settings.filter { !Self.hosts(in: $0.value, of: $0.key).allSatisfy(allows) }.mapValues { _ in
            "names a host that connectors may not reach: a platform administrator can allow it in "
                + "myelin.portal.connector.hosts"
        }
    }

    /// - Parameter host: A name or an address, without a port.
    static func isLoopback(_ host: String) -> Bool {
        let host = host.lowercased().filter { $0 != "[" && $0 != "]" }
        return ["localhost", "127.0.0.0/8", "::1"].contains { covers($0, host) }
    }

    private func allows(_ host: String) -> Bool {
        host == Self.variable || kept.contains(host) || allowsLoopback && Self.isLoopback(host)
            || named.contains { Self.covers($0, host) }
    }

    private static func covers(_ entry: String, _ host: String) -> Bool {
        // A driver may read more than a name in a host with other characters.
        guard host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._-:".contains($0)) }) else {
            return false
        }
        if let network = Subnet(entry) { return Subnet(host).map(network.contains) ?? false }
        return entry.hasPrefix("*.") ? host.hasSuffix(entry.dropFirst()) : host == entry
    }

    // MARK: Finding the hosts

    /// In lowercase, without ports and brackets.
    private static func hosts(in value: String, of setting: String) -> [String] {
        var value = value
        for reference in ConnectorPolicy.references(in: value) { value.replace("${\(reference)}", with: variable) }
        let text = value.lowercased().drop(while: \.isWhitespace)
        let isJDBC = text.hasPrefix("jdbc:")
        let isURL = isJDBC || text.drop { $0.isLetter || $0.isNumber || "+.-".contains($0) }.hasPrefix("://")
        // A transform's value can be a URL that it only writes into records.
        guard isAddress(setting) || isURL && !setting.hasPrefix("transforms."), !["", "true", "false"].contains(text)
        else {
            // Debezium puts this name into a JDBC URL, whose parameters can replace the host.
            return setting.hasSuffix(".dbname") ? parameters(in: text) : []
        }
        var authorities = text.split(separator: "://", omittingEmptySubsequences: false).dropFirst()
        if authorities.isEmpty {
            // Oracle has `jdbc:oracle:thin:@host:1521/service`, `@//host` and `@(DESCRIPTION=…(HOST=host)…)`.
            let rest = isJDBC ? text.split(separator: "@").last?.drop { $0 == "/" } ?? "" : text
            if rest.first != "(" { authorities = [rest] }
        }
        return authorities.flatMap { hosts(inAuthority: $0, endingAt: isJDBC ? "/?#;\\" : "/?#") }
            + parameters(in: text)
    }

    private static func isAddress(_ name: some StringProtocol) -> Bool {
        let letters = name.lowercased().filter(\.isLetter)
        return addressEndings.contains(where: letters.hasSuffix) || name.lowercased().hasSuffix("servername")
    }

    /// Reads `user:password@one:1,two:2`. Drivers take a missing host for the worker's own machine.
    private static func hosts(inAuthority text: Substring, endingAt ends: String) -> [String] {
        let list = text.prefix { !ends.contains($0) }.split(separator: "@", omittingEmptySubsequences: false).last ?? ""
        let hosts = list.split { $0 == "," || $0.isWhitespace }.map { address in
            if address.first == "[" { return String(address.dropFirst().prefix { $0 != "]" }) }
            return String(Subnet(String(address)) == nil ? address.prefix { $0 != ":" } : address)
        }
        return hosts.isEmpty ? ["localhost"] : hosts
    }

    /// The hosts in parameters such as `?proxyHost=other` and `;serverName=other`.
    private static func parameters(in text: Substring) -> [String] {
        text.split(omittingEmptySubsequences: false) { "?&;()".contains($0) }.dropFirst().flatMap {
            parameter -> [String] in
            let sides = parameter.split(separator: "=", maxSplits: 1)
            // Oracle's `(SERVER=DEDICATED)` names a kind of process.
            guard sides.count == 2, isAddress(sides[0]), !sides[1].contains("://"),
                !["true", "false", "dedicated", "shared", "pooled"].contains(sides[1])
            else { return [] }
            return hosts(inAuthority: sides[1], endingAt: "/")
        }
    }
}
