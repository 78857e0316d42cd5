// SPDX-License-Identifier: Apache-2.0

/// A port that may have TLS settings of its own.
public enum TLSListener: Hashable, Sendable {
    /// A Kafka listener, by its name in `listeners`.
    case kafka(String)
    /// The schema registry, which otherwise has the TLS of this Kafka listener.
    case registry(beside: String)
    /// Its certificate also identifies the node to those that it calls.
    case rpc
    case admin
    case portal
}

/// The settings that make up a certificate, with their names after the prefix of one of Myelin's own ports.
private let certificateSuffixes = [
    "ssl.keystore.location": "ssl.keystore.location", "myelin.ssl.key.location": "ssl.key.location",
    "ssl.key.password": "ssl.key.password",
]

/// The portal's `ssl.keystore.location` is in the module `ServiceSettings`.
let listenerSettings: [BrokerSetting] =
    [
        ("rpc", "the RPC port, which the node also shows to other nodes. Not set: ssl.keystore.location"),
        ("admin", "the admin port. Not set: ssl.keystore.location"),
        ("registry", "the schema registry. Not set: that of its Kafka listener"),
    ].map { port, meaning in
        BrokerSetting(
            "myelin.\(port).ssl.keystore.location", .string, default: nil, .nonEmpty,
            meaning: "PEM file with the certificate and key of \(meaning).")
    }
    + ["rpc", "admin", "registry", "portal"].flatMap { port in
        [
            BrokerSetting(
                "myelin.\(port).ssl.key.location", .string, default: nil, .nonEmpty,
                meaning: "PEM file with the private key, if myelin.\(port).ssl.keystore.location does not contain it."),
            BrokerSetting(
                "myelin.\(port).ssl.key.password", .password, default: nil,
                meaning: "Password of the key of myelin.\(port).ssl.keystore.location. Not set: ssl.key.password."),
        ]
    }

/// A TLS setting for one Kafka listener: `listener.name.NAME.SETTING`, as in KIP-103.
struct ListenerSetting {
    private static let prefix = "listener.name."
    fileprivate static let commonNames = common.map(\.name)
    private static let common: [BrokerSetting] = [
        .tlsCertificatePath, .tlsCertificateFormat, .tlsKeyPath, .tlsKeyPassword, .tlsTrustPath, .tlsTrustFormat,
        .tlsRevocationPath, .tlsClientCertificates, .tlsVersions, .tlsCipherSuites,
    ]

    /// In lower case.
    let listener: String
    /// The setting for all listeners that this one overrides.
    let commonName: String

    var name: String { "\(Self.prefix)\(listener).\(commonName)" }

    init(_ commonName: String, of listener: String) {
        (self.listener, self.commonName) = (listener.lowercased(), commonName)
    }

    /// - Parameter spelling: Converts a part of a setting's name to the way in which `text` is written.
    init?(parsing text: some StringProtocol, spelling: (String) -> String = { $0 }) {
        guard text.hasPrefix(spelling(Self.prefix)) else { return nil }
        let rest = text.dropFirst(Self.prefix.count)
        guard
            let common = Self.commonNames.first(where: {
                rest.count > $0.count + 1 && rest.hasSuffix(spelling(".\($0)"))
            })
        else { return nil }
        self.init(common, of: String(rest.dropLast(common.count + 1)))
    }

    func definition(like common: SettingDefinition) -> SettingDefinition {
        SettingDefinition(
            name, common.kind, default: nil, common.allowed, common.unit,
            meaning: "Takes the place of \(commonName) for the listener \(listener.uppercased()).")
    }
}

extension BrokerSettings {
    /// These settings, with the listener's own TLS settings in place of the common ones.
    public func asSeen(by listener: TLSListener) -> BrokerSettings {
        func port(_ name: String) -> [String: String] { certificateSuffixes.mapValues { "myelin.\(name).\($0)" } }
        switch listener {
        case .kafka(let name):
            let pairs = ListenerSetting.commonNames.map { ($0, ListenerSetting($0, of: name).name) }
            return taking(Dictionary(uniqueKeysWithValues: pairs))
        case .registry(let name): return asSeen(by: .kafka(name)).taking(port("registry"))
        case .rpc: return taking(port("rpc"))
        case .admin: return taking(port("admin"))
        case .portal: return taking(port("portal"))
        }
    }

    /// The Kafka listener whose logins and TLS the schema registry has; nil if there is none of that name.
    public var registryListenerName: String? {
        let wanted = self[.registryListener]?.uppercased()
        return self[.listeners].addresses.map(\.name).first { $0 == wanted ?? $0 }
    }

    /// Whether any listener may ask its clients for a certificate.
    public var asksForClientCertificates: Bool {
        ([self] + self[.listeners].addresses.map { asSeen(by: .kafka($0.name)) })
            .contains { $0[.tlsClientCertificates] != "none" }
    }

    /// Whether a Kafka listener serves only clients with a password, a token or a certificate.
    public func demandsLogin(on listener: String) -> Bool {
        let security = self[.listenerProtocols][listener] ?? .plaintext
        guard security == .ssl else { return security != .plaintext }
        return asSeen(by: .kafka(listener))[.tlsClientCertificates] == "required"
    }

    /// The definitions of all broker settings and of the given settings of Kafka listeners, sorted by name.
    package var definitions: [SettingDefinition] {
        let own = givenListenerSettings.compactMap { table[$0.name] }
        let common = table.definitions
        return own.isEmpty ? common : (common + own).sorted { $0.name < $1.name }
    }

    /// A sentence for each TLS setting of a broker's listeners that could not take effect.
    var listenerContradictions: [String] {
        let names = self[.listeners].addresses.map(\.name)
        func isEncrypted(_ name: String) -> Bool { [.ssl, .saslSSL].contains(self[.listenerProtocols][name]) }
        var found = givenListenerSettings.compactMap { setting -> String? in
            let name = setting.listener.uppercased()
            guard names.contains(name) else { return "\(setting.name) is set, but \(name) is not in listeners" }
            guard isEncrypted(name) else { return "\(setting.name) is set, but the listener \(name) has no TLS" }
            // The common lists are signed by the common authorities, which this listener may or may not trust too.
            let lists = ListenerSetting("myelin.ssl.crl.location", of: name).name
            if setting.commonName == "ssl.truststore.location", self[.tlsRevocationPath] != nil, sources[lists] == nil {
                return "\(setting.name) needs \(lists): the revocation lists of those authorities, or 'none'"
            }
            let asks = setting.commonName == "ssl.client.auth" && text(of: setting.name) != "none"
            guard asks, self[.listenerProtocols][name] == .saslSSL else { return nil }
            return "\(setting.name) is set, but a SASL_SSL listener asks for no certificates"
        }
        let registry = "myelin.registry.ssl.keystore.location"
        if text(of: registry) != nil, let name = registryListenerName, !isEncrypted(name) {
            found.append("\(registry) is set, but \(name) has no TLS: name another in myelin.registry.listener")
        }
        return found
    }

    private var givenListenerSettings: [ListenerSetting] {
        sources.keys.filter { $0.hasPrefix("listener.") }.sorted().compactMap { ListenerSetting(parsing: $0) }
    }

    /// - Parameter ownNames: The settings that override common ones, by the names of those.
    private func taking(_ ownNames: [String: String]) -> BrokerSettings {
        var result = self
        // The common key belongs to the common certificate.
        if ownNames["ssl.keystore.location"].flatMap({ sources[$0] }) != nil {
            result.sources["myelin.ssl.key.location"] = nil
        }
        for (common, own) in ownNames { if let values = sources[own] { result.sources[common] = values } }
        if ownNames["myelin.ssl.crl.location"].flatMap(text) == "none" {
            result.sources["myelin.ssl.crl.location"] = nil
        }
        return result
    }
}
