// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Composition
import Settings

/// The SASL listeners for the portal's applications, on a node that other clients use without logging in.
///
/// A client is sent to the advertised host of the listener that it came through, so each network needs its own.
enum LoginListener {
    /// Adds them beside the advertised listeners, if none of these requires a login.
    ///
    /// - Parameter isGoverned: Whether a declaration is applied, whose applications need to log in.
    static func add(to configuration: inout Configuration, at ports: inout LoginPorts, isGoverned: Bool) throws {
        let settings = try configuration.settings()
        // Further networks get a port only if the user expects logins, and none where clients may need a certificate.
        let isForAll = (isGoverned || ports.asked != nil) && !settings.asksForClientCertificates
        let isAdded = try addListeners(to: &configuration, settings, at: &ports, countMax: isForAll ? .max : 1)
        // The registry would refuse the logins of other containers, whose Kafka connections have no TLS either.
        let hasTLS = settings[.tlsCertificatePath] != nil || settings.hasTLSListener
        if isGoverned, isAdded, !hasTLS, settings.accessPolicy?.hasGuests == true {
            configuration.setDefault("myelin.sasl.plaintext.secrets", "true")
        }
    }

    /// Refuses a `--login-port` for which the node has added no listener, unless a configured one takes logins there.
    static func require(at port: UInt16, among settings: BrokerSettings) throws {
        let ports = settings[.listeners].addresses
            .filter { [.saslPlaintext, .saslSSL].contains(settings[.listenerProtocols][$0.name]) }.map(\.port)
        guard !ports.contains(port) else { return }
        let cause =
            ports.first.map { "clients log in at the SASL listener on port \($0)" }
            ?? "the node adds no listener to the ones that are configured"
        throw UsageError(
            "--login-port \(port) has no effect, because \(cause): remove it, or configure a SASL listener on that port"
        )
    }

    private static func addListeners(
        to configuration: inout Configuration, _ settings: BrokerSettings, at ports: inout LoginPorts, countMax: Int
    ) throws -> Bool {
        let listeners = settings[.listeners].addresses
        let protocols = settings[.listenerProtocols]
        guard listeners.allSatisfy({ [.plaintext, .ssl].contains(protocols[$0.name]) }) else { return false }
        let advertised = settings[.advertisedListeners]?.addresses
        // A sole listener may be advertised under any name, and adding a second listener would break that.
        let pairs = (advertised ?? listeners).compactMap { shown in
            listeners.first { $0.name == shown.name }.map { (bound: $0, shown: shown) }
        }
        guard pairs.count == (advertised ?? listeners).count else { return false }

        for (index, (bound, shown)) in pairs.prefix(countMax).enumerated() {
            let name = index == 0 ? "LOGIN" : "LOGIN_\(bound.name)"
            let host = countMax == 1 ? listeners[0].host : bound.host
            let port = ports.choose(for: name, on: host)
            try configuration.append(element(name, host, port), to: "listeners")
            if advertised != nil {
                try configuration.append(element(name, shown.host, port), to: "advertised.listeners")
            }
            try configuration.append(
                "\(name):\(settings.hasTLSListener ? "SASL_SSL" : "SASL_PLAINTEXT")",
                to: "listener.security.protocol.map")
            // A node without a common certificate lends that of a TLS listener.
            guard settings[.tlsCertificatePath] == nil,
                let lender = ([bound] + listeners).first(where: { protocols[$0.name] == .ssl })
            else { continue }
            for key: BrokerKey<String?> in [.tlsCertificatePath, .tlsKeyPath, .tlsKeyPassword] {
                guard let value = settings.asSeen(by: .kafka(lender.name))[key] else { continue }
                configuration.setDefault("listener.name.\(name.lowercased()).\(key.name)", value)
            }
        }
        return !pairs.isEmpty
    }

    private static func element(_ name: String, _ host: String, _ port: UInt16) -> String {
        "\(name)://\(host.contains(":") ? "[\(host)]" : host):\(port)"
    }
}

extension BrokerSettings {
    fileprivate var hasTLSListener: Bool {
        self[.listeners].addresses.contains { self[.listenerProtocols][$0.name] == .ssl }
    }
}
