// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Settings
public import Transport

/// How a node authenticates itself over RPC, and which callers it accepts (`myelin.rpc.tls`).
public struct NodeSecurity: Sendable {
    /// The credentials for the process's outgoing connections.
    public let credentials: RPCCredentials
    /// The security of its RPC listener.
    public private(set) var server: RPCServerSecurity

    /// Reads the TLS files if RPC uses TLS.
    ///
    /// - Parameters:
    ///   - role: The role of this process, which its certificate must name.
    ///   - log: Receives certificate reloads and refused callers.
    /// - Throws: `TLSFault`, `ForeignCertificate`.
    public init(_ settings: BrokerSettings, role: ClientIdentity.NodeRole, log: EventLog) throws {
        let encryption = settings[.rpcEncryption]
        guard encryption.isServed else {
            (credentials, server) = (RPCCredentials(), RPCServerSecurity())
            server.distrustsRemoteNodes = settings.enforcesAccess
            return
        }
        var files = TLSSettings(settings.asSeen(by: .rpc))
        // The command line tool may log in with a password instead of a certificate.
        files.clientCertificates = .requested
        let tls = try TLSContext(files) { $0.write(to: log, of: "RPC") }
        guard tls.certificate?.node?.role == role else { throw ForeignCertificate(role: role) }
        tls.expectSameNode()
        credentials = RPCCredentials(tls: encryption.isUsed ? tls : nil)
        server = RPCServerSecurity(
            tls: tls, isRequired: encryption == .required, mapping: settings.principalMapping)
        server.distrustsRemoteNodes = settings.enforcesAccess
    }
}

/// A node's certificate does not name the node's role.
public struct ForeignCertificate: Error, CustomStringConvertible {
    let role: ClientIdentity.NodeRole

    public var description: String {
        "myelin.rpc.tls needs a certificate in ssl.keystore.location with the URI myelin://CLUSTER/\(role): "
            + "'myelin certs issue' makes one. Set myelin.rpc.tls=off only if the network protects the RPC port"
    }
}

extension TLSSettings {
    /// The files that a node's settings name.
    public init(_ settings: BrokerSettings) {
        self.init(
            certificatePath: settings[.tlsCertificatePath], keyPath: settings[.tlsKeyPath],
            keyPassword: settings[.tlsKeyPassword], trustPath: settings[.tlsTrustPath],
            revocationPath: settings[.tlsRevocationPath],
            clientCertificates: ClientCertificates(rawValue: settings[.tlsClientCertificates]) ?? .none)
        versions = settings[.tlsVersions]
        cipherSuites = settings[.tlsCipherSuites]
    }
}

extension TLSContext.Event {
    /// - Parameter listener: The name of the listener that uses the TLS files.
    public func write(to log: EventLog, of listener: String) {
        switch self {
        case .renewed: log.notice("listener \(listener) has reloaded its certificates")
        case .notRenewed(let fault): log.error("listener \(listener) keeps its current certificates: \(fault)")
        case .refused(let host, let fault):
            log.notice("listener \(listener) refused \(host): \(fault)", limitedBy: "tls.refused")
        }
    }
}
