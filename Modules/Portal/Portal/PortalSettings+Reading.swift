// SPDX-License-Identifier: Apache-2.0

internal import HTTPCalls
internal import NodeRuntime
internal import PortalService
internal import PortalWeb
internal import ServiceSettings
public import Settings
public import Transport

extension PortalSettings {
    /// Nil for the default port, which gives way to any other use of it, and for 0 and -1.
    package static func chosenSQLPort(in settings: BrokerSettings) -> Int? { settings.chosenSQLPort }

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
        environments[0].bootstrapName = settings[.bootstrapName]
        for name in settings[.portalEnvironments].names {
            guard name != environments[0].name else { throw PortalSettingsError.environmentNamedTwice(name) }
            environments.append(try EnvironmentSettings(further: name, settings, credentials: credentials))
        }
        if let path = settings[.portalClientTrust] ?? settings[.tlsTrustPath] {
            let trust = TrustFile(path: path)
            _ = try trust.certificates()
            for index in environments.indices { environments[index].clientTrust = trust }
        }
        for index in environments.indices {
            environments[index].clientTimeoutMilliseconds = settings[.portalClientTimeoutMilliseconds]
        }
        self.init(
            host: settings[.portalHost], port: settings[.portalPort], dataDirectory: dataDirectory,
            environments: environments)
        let own = settings.asSeen(by: .portal)
        tls = try settings[.portalCertificatePath].map {
            try TLSContext(
                TLSSettings(certificatePath: $0, keyPath: own[.tlsKeyPath], keyPassword: own[.tlsKeyPassword]))
        }
        featureTLS = tls
        if tls == nil, var files = credentials.tls?.settings, files.certificatePath != nil {
            files.clientCertificates = .none
            featureTLS = try TLSContext(files)
        }
        let setup = StoreSetup(settings, standaloneFolder: nil) { _ in }
        _ = try (setup.lakeLocation(), setup.credentialVendor())
        process = settings
        banner = settings[.portalBanner]
        admins = settings[.portalAdmins]
        allowsRegistration = settings[.allowsPortalRegistration]
        webhookHosts = settings[.portalWebhookHosts]
        mail = try MailSettings(settings)
        passwordLogRounds = settings[.portalPasswordLogRounds]
        deadlineFactor = settings[.portalDeadlineFactor]
        address = settings[.portalAddress].map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 }
        if let host = address.flatMap({ HTTPLocation($0) })?.server.host { _ = tls?.expect(host: host) }
        if let address, address.drop(while: { $0 != "/" }).dropFirst(2).contains(where: "/?#".contains) {
            throw PortalSettingsError.addressWithPath(address)
        }
        for proxy in settings[.portalTrustedProxies] {
            guard trustedProxies.add(proxy) else { throw PortalSettingsError.invalidProxy(proxy) }
        }
        adminGroups = settings[.portalAdminGroups]
        privacyGroups = settings[.portalPrivacyGroups]
        groupDays = settings[.portalProviderGroupDays]
        allowsPasswords = settings[.allowsPortalPasswords]
        sessionHours = settings[.portalSessionHours]
        tokenDaysMax = settings[.portalTokenDaysMax]
        guard allowsPasswords || settings[.portalProviderIssuer] != nil else { throw PortalSettingsError.noSignIn }
        for feature in Feature.all { try feature.services.check(settings) }
        if let issuer = settings[.portalProviderIssuer] {
            guard let clientID = settings[.portalProviderClientID], address != nil else {
                throw PortalSettingsError.incompleteProvider
            }
            identityProvider = IdentityProviderSettings(
                issuer: issuer, clientID: clientID, clientSecret: settings[.portalProviderClientSecret],
                tls: try settings[.portalProviderTrust].map { try TLSContext(TLSSettings(trustPath: $0)) })
            identityProvider?.scopes = ["openid"] + settings[.portalProviderScopes].filter { $0 != "openid" }
            identityProvider?.groupsClaim = settings[.portalProviderGroupsClaim]
            identityProvider?.externalIDClaim = settings[.portalSCIMClaim]
            identityProvider?.subjectClaim = settings[.portalProviderSubjectClaim]
        }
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
    case noSignIn
    case addressWithPath(String)
    case invalidProxy(String)

    var description: String {
        switch self {
        case .environmentNamedTwice(let name):
            "myelin.portal.environments has '\(name)', which is what myelin.portal.environment calls the portal's own cluster"
        case .folderUnusable(let path): "the folder \(path) cannot be made"
        case .incompleteProvider:
            "myelin.portal.oidc.issuer needs myelin.portal.oidc.client.id and myelin.portal.address beside it"
        case .noSignIn: "myelin.portal.passwords=false needs myelin.portal.oidc.issuer, or nobody could sign in"
        case .addressWithPath(let address):
            "myelin.portal.address is '\(address)', but the portal cannot serve below a path: give it a host name or a port of its own"
        case .invalidProxy(let proxy):
            "myelin.portal.trusted.proxies has '\(proxy)', which is neither an IP address nor a network such as 10.0.0.0/8"
        }
    }
}
