// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity

/// A problem with the TLS files or with a peer. The description says what to do.
public enum TLSFault: Error, Hashable, Sendable {
    case unreadable(path: String, reason: String)
    case noCertificate(path: String)
    case noOwnCertificate
    /// There is no private key in the file, or the password does not open it.
    case noKey(path: String)
    case keyOfAnother(keyPath: String, certificatePath: String)
    case notValidNow(path: String, from: String, to: String)
    /// A renewed certificate lacks an advertised host that the one in use names.
    case lacksHost(path: String, host: String)
    /// A renewed certificate lacks the node's cluster or role.
    case otherNode(path: String, NodeName)
    /// - Parameter judges: The files of authorities and revocation lists.
    case refusedByNodes(path: String, judges: [String], reason: String)
    /// A list would undo revocations of the one in use.
    case olderRevocationList(path: String, issuer: String)
    case unsoundCipherSuite(String)
    case noCipherSuite(versions: [String])
    case noRevocationList(path: String)
    /// No known authority has signed a list in the file.
    case foreignRevocationList(path: String, issuer: String)
    /// Client certificates are requested, but no trusted authority is configured.
    case noAuthority
    /// What OpenSSL says of the connection, or why the certificate of the peer was refused.
    case peer(String)

    /// In OpenSSL's words.
    static let revocation = "certificate revoked"
    static let revoked = peer(revocation)
    static let expired = peer("certificate has expired")
}

extension TLSFault: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unreadable(let path, let reason): "\(path) cannot be read: \(reason)"
        case .noCertificate(let path): "\(path) has no certificate in PEM form"
        case .noOwnCertificate: "there is no certificate: set ssl.keystore.location"
        case .noKey(let path): "\(path) has no private key in PEM form, or its password is wrong"
        case .keyOfAnother(let keyPath, let certificatePath):
            "the private key in \(keyPath) does not belong to the first certificate in \(certificatePath)"
        case .notValidNow(let path, let start, let end):
            "the certificate in \(path) is valid from \(start) to \(end), not now"
        case .lacksHost(let path, let host):
            "the certificate in \(path) does not name \(host), at which this node is reached"
        case .otherNode(let path, let node):
            "the certificate in \(path) is not that of a \(node.role.rawValue) of the cluster \(node.cluster)"
        case .refusedByNodes(let path, let judges, let reason):
            "nodes with \(judges.joined(separator: " and ")) would refuse the certificate in \(path): \(reason)"
        case .olderRevocationList(let path, let issuer):
            "\(path) has an older revocation list of '\(issuer)' than the one in use, and would undo revocations"
        case .unsoundCipherSuite(let name): "cipher suite \(name) is unknown or not sound"
        case .noCipherSuite(let versions): "no cipher suite is left for \(versions.joined(separator: ", "))"
        case .noRevocationList(let path): "\(path) has no revocation list in PEM form"
        case .foreignRevocationList(let path, let issuer):
            "\(path) has a revocation list of '\(issuer)' that no authority in ssl.truststore.location has signed: "
                + "remove the list, or add its authority"
        case .noAuthority: "certificates of clients are asked for, but no trusted authorities are given"
        case .peer(let reason): "TLS failed: \(reason)"
        }
    }
}
