// SPDX-License-Identifier: Apache-2.0

// Both drivers accept any certificate, or no TLS at all, unless they are told otherwise.
extension DatabaseProduct {
    /// Has one CA certificate in PEM, which PostgreSQL's driver trusts in place of the worker's trust store.
    static let caSetting = "driver.sslfactoryarg"
    private static let factorySetting = "database.sslfactory"
    /// The names that `tlsDefaults` can have.
    static let tlsSettings = allCases.map(\.tlsModeSetting) + [factorySetting]

    var tlsModeSetting: String { self == .postgresql ? "database.sslmode" : "database.ssl.mode" }
    /// The mode that uses TLS if the server offers it, with any certificate.
    var unverifiedMode: String { self == .postgresql ? "prefer" : "preferred" }

    /// Whether the team has chosen a mode that does not check the certificate.
    public func skipsVerification(in settings: [String: String]) -> Bool {
        settings[tlsModeSetting].map { !$0.lowercased().hasPrefix("verify") } ?? false
    }

    /// The CA certificate that the team has given, in PEM.
    public func ca(in settings: [String: String]) -> String? { settings[Self.caSetting] }

    /// Has the worker verify the server's certificate and name, unless the team has chosen a mode or the connection
    /// stays on the worker's machine.
    func tlsDefaults(beside settings: [String: String]) -> [String: String] {
        var defaults: [String: String] = [:]
        let hasCA = self == .postgresql && settings[Self.caSetting] != nil
        if hasCA { defaults[Self.factorySetting] = "org.postgresql.ssl.SingleCertValidatingFactory" }
        guard settings[tlsModeSetting] == nil, hasCA || !ConnectorHosts.isLoopback(settings["database.hostname"] ?? "")
        else { return defaults }
        defaults[tlsModeSetting] = self == .postgresql ? "verify-full" : "verify_identity"
        // The driver's own factory reads only files, by default ~/.postgresql/root.crt.
        if self == .postgresql, !hasCA,
            ["database.sslrootcert", "database.sslcert"].allSatisfy({ settings[$0] == nil })
        {
            defaults[Self.factorySetting] = "org.postgresql.ssl.DefaultJavaSSLFactory"
        }
        return defaults
    }
}
