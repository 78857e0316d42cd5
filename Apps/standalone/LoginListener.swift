// SPDX-License-Identifier: Apache-2.0

import Composition
import Settings

/// The SASL listener for the portal's applications, on a node that other clients use without logging in.
enum LoginListener {
    private static let name = "LOGIN"
    /// If any of these is set, clients may already have identities and access rules.
    private static let accessSettings = [
        "authorizer.class.name", "super.users", "ssl.client.auth", "myelin.rpc.tls", "myelin.admin.tls",
    ]

    /// Adds the listener if no existing one requires a login. Also turns on access rules, if that changes nothing for
    /// anonymous clients.
    ///
    /// - Parameter choosePort: Returns the port, given the host that the listener will be on.
    static func add(to configuration: inout Configuration, _ choosePort: (String) -> UInt16) throws {
        let settings = try configuration.settings()
        let listeners = settings[.listeners].addresses
        let protocols = listeners.map { settings[.listenerProtocols][$0.name] }
        guard let first = listeners.first, protocols.allSatisfy({ $0 == .plaintext || $0 == .ssl }) else { return }
        let advertised = settings[.advertisedListeners]?.addresses ?? []
        // A sole listener may be advertised under any name, and adding a second listener would break that.
        guard advertised.allSatisfy({ other in listeners.contains { $0.name == other.name } }) else { return }

        let port = choosePort(first.host)
        try configuration.append(element(first.host, port), to: "listeners")
        if let other = advertised.first {
            try configuration.append(element(other.host, port), to: "advertised.listeners")
        }
        try configuration.append(
            "\(name):\(protocols.contains(.ssl) ? "SASL_SSL" : "SASL_PLAINTEXT")", to: "listener.security.protocol.map")
        // A node without a common certificate lends that of its first TLS listener.
        if settings[.tlsCertificatePath] == nil, let place = protocols.firstIndex(of: .ssl) {
            let lender = settings.asSeen(by: .kafka(listeners[place].name))
            for key: BrokerKey<String?> in [.tlsCertificatePath, .tlsKeyPath, .tlsKeyPassword] {
                guard let value = lender[key] else { continue }
                configuration.setDefault("listener.name.\(name.lowercased()).\(key.name)", value)
            }
        }
        guard !accessSettings.contains(where: configuration.isGiven), !settings.asksForClientCertificates else {
            return
        }
        configuration.setDefault("authorizer.class.name", "StandardAuthorizer")
        configuration.setDefault("super.users", "User:ANONYMOUS")
        configuration.setDefault("myelin.audit.enable", "false")
    }

    private static func element(_ host: String, _ port: UInt16) -> String {
        "\(name)://\(host.contains(":") ? "[\(host)]" : host):\(port)"
    }
}
