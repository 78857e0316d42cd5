// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import PortalAPI
public import Settings
public import Transport

extension PortalSettings {
    /// Reads the portal's settings from those of its process.
    ///
    /// - Parameters:
    ///   - cluster: RPC addresses of some brokers.
    ///   - credentials: What the portal authenticates with.
    public init(
        _ settings: BrokerSettings, cluster: String, credentials: RPCCredentials = RPCCredentials(),
        dataDirectory: String
    ) throws {
        var environments = [
            EnvironmentSettings(name: settings[.portalEnvironment], bootstrap: cluster, credentials: credentials)
        ]
        for name in settings[.portalEnvironments].names {
            guard name != environments[0].name else { throw PortalSettingsError.environmentNamedTwice(name) }
            environments.append(try EnvironmentSettings(further: name, settings, credentials: credentials))
        }
        if let path = settings[.portalClientTrust] ?? settings[.tlsTrustPath] {
            let trust = try Self.certificates(at: path)
            for index in environments.indices { environments[index].clientTrust = trust }
        }
        self.init(
            host: settings[.portalHost], port: settings[.portalPort], dataDirectory: dataDirectory,
            environments: environments)
        tls = try settings[.portalCertificatePath].map { try TLSContext(TLSSettings(certificatePath: $0)) }
        admins = settings[.portalAdmins]
        allowsRegistration = settings[.allowsPortalRegistration]
        webhookHosts = settings[.portalWebhookHosts]
        passwordLogRounds = settings[.portalPasswordLogRounds]
        address = settings[.portalAddress].map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 }
        if let issuer = settings[.portalProviderIssuer] {
            guard let clientID = settings[.portalProviderClientID], address != nil else {
                throw PortalSettingsError.incompleteProvider
            }
            identityProvider = IdentityProviderSettings(
                issuer: issuer, clientID: clientID, clientSecret: settings[.portalProviderClientSecret],
                tls: try settings[.portalProviderTrust].map { try TLSContext(TLSSettings(trustPath: $0)) })
        }
    }

    private static func certificates(at path: String) throws(PortalSettingsError) -> String {
        guard let text = try? String(contentsOfFile: path, encoding: .utf8) else {
            throw .unreadable(path: path)
        }
        return text
    }
}

extension EnvironmentSettings {
    /// One of `myelin.portal.environments`.
    fileprivate init(further name: String, _ settings: BrokerSettings, credentials: RPCCredentials) throws {
        self.init(
            name: name, bootstrap: settings[.portalEnvironments][name].joined(separator: ","), credentials: credentials)
        guard let keystore = settings[.portalEnvironmentKeystores][name].last else { return }
        self.credentials.tls = try TLSContext(
            TLSSettings(
                certificatePath: keystore, trustPath: settings[.tlsTrustPath],
                revocationPath: settings[.tlsRevocationPath]))
    }
}

/// Why a portal cannot start with its settings.
enum PortalSettingsError: Error, CustomStringConvertible {
    case environmentNamedTwice(String)
    case folderUnusable(path: String)
    case incompleteProvider
    case unreadable(path: String)

    var description: String {
        switch self {
        case .environmentNamedTwice(let name):
            "myelin.portal.environments has '\(name)', which is what myelin.portal.environment calls the portal's own cluster"
        case .folderUnusable(let path): "the folder \(path) cannot be made"
        case .incompleteProvider:
            "myelin.portal.oidc.issuer needs myelin.portal.oidc.client.id and myelin.portal.address beside it"
        case .unreadable(let path): "\(path) cannot be read"
        }
    }
}
