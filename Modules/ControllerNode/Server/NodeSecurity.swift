// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Settings
public import Transport

/// How a node proves itself to others over RPC, and whom it serves there: `myelin.rpc.tls`.
public struct NodeSecurity: Sendable {
    /// For the loops of the process.
    public let credentials: RPCCredentials
    /// For its RPC port.
    public let server: RPCServerSecurity

    /// Reads the files of TLS where it is spoken.
    ///
    /// - Parameters:
    ///   - role: What the process is; its certificate has to say so.
    ///   - log: Told of new certificates, and of callers that are refused.
    /// - Throws: `TLSFault`, `ForeignCertificate`.
    public init(_ settings: BrokerSettings, role: ClientIdentity.NodeRole, log: EventLog) throws {
        let encryption = settings[.rpcEncryption]
        guard encryption.isServed else {
            (credentials, server) = (RPCCredentials(), RPCServerSecurity())
            return
        }
        var files = TLSSettings(settings)
        // The tool may log in with a password instead.
        files.clientCertificates = .requested
        let tls = try TLSContext(files) { $0.write(to: log, of: "RPC") }
        guard tls.certificate?.node?.role == role else { throw ForeignCertificate(role: role) }
        credentials = RPCCredentials(tls: encryption.isUsed ? tls : nil)
        server = RPCServerSecurity(
            tls: tls, isRequired: encryption == .required, mapping: settings[.principalMapping])
    }
}

/// The certificate of a node is none of its kind.
public struct ForeignCertificate: Error, CustomStringConvertible {
    let role: ClientIdentity.NodeRole

    public var description: String {
        "myelin.rpc.tls needs a certificate in ssl.keystore.location with the URI myelin://CLUSTER/\(role): "
            + "'myelin certs issue' makes one"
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
    /// - Parameter listener: What uses the files.
    public func write(to log: EventLog, of listener: String) {
        switch self {
        case .renewed: log.notice("listener \(listener) has read its certificates again")
        case .notRenewed(let fault): log.error("listener \(listener) goes on with the certificates it has: \(fault)")
        case .refused(let host, let fault):
            log.notice("listener \(listener) refused \(host): \(fault)", limitedBy: "tls.refused")
        }
    }
}
