// SPDX-License-Identifier: Apache-2.0

import Composition
import Settings

/// Where applications of the portal log in, on a node that everybody else uses without a login.
enum LoginListener {
    private static let name = "LOGIN"
    /// With one of these, clients are somebody already, and may have rules.
    private static let accessSettings = [
        "authorizer.class.name", "super.users", "ssl.client.auth", "myelin.rpc.tls", "myelin.admin.tls",
    ]

    /// Adds the listener where none asks for a login, and access rules where they change nothing for clients without one.
    ///
    /// - Parameter choosePort: Gets the host that the listener will be on.
    static func add(to configuration: inout Configuration, _ choosePort: (String) -> UInt16) throws {
        let settings = try configuration.settings()
        let listeners = settings[.listeners].addresses
        let protocols = listeners.map { settings[.listenerProtocols][$0.name] }
        guard let first = listeners.first, protocols.allSatisfy({ $0 == .plaintext || $0 == .ssl }) else { return }
        let advertised = settings[.advertisedListeners]?.addresses ?? []
        // An only listener may be advertised by any name, and would not be the only one any more.
        guard advertised.allSatisfy({ other in listeners.contains { $0.name == other.name } }) else { return }

        let port = choosePort(first.host)
        try configuration.append(element(first.host, port), to: "listeners")
        if let other = advertised.first {
            try configuration.append(element(other.host, port), to: "advertised.listeners")
        }
        try configuration.append(
            "\(name):\(protocols.contains(.ssl) ? "SASL_SSL" : "SASL_PLAINTEXT")", to: "listener.security.protocol.map")
        guard !accessSettings.contains(where: configuration.isGiven) else { return }
        configuration.setDefault("authorizer.class.name", "StandardAuthorizer")
        configuration.setDefault("super.users", "User:ANONYMOUS")
        configuration.setDefault("myelin.audit.enable", "false")
    }

    private static func element(_ host: String, _ port: UInt16) -> String {
        "\(name)://\(host.contains(":") ? "[\(host)]" : host):\(port)"
    }
}
