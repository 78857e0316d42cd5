// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation

/// What the folders of a primary and its standbys share: the CA with its revocation list, and the link's login.
extension DeploymentFolder {
    func resolving(_ relativePath: String) -> DeploymentFolder {
        DeploymentFolder("/" + (realComponents + [relativePath]).joined(separator: "/"))
    }

    /// It stays right when both folders are moved or restored together.
    func relativePath(to other: DeploymentFolder) -> String {
        let own = realComponents
        let theirs = other.realComponents
        let sharedCount = zip(own, theirs).prefix { $0 == $1 }.count
        return (own.dropFirst(sharedCount).map { _ in ".." } + theirs.dropFirst(sharedCount)).joined(separator: "/")
    }

    /// The folders of the cluster's primary and standbys, without those that are gone.
    func partners() throws -> [DeploymentFolder] {
        guard let identity = try storedIdentity() else { return [] }
        let paths = [identity.primary].compactMap(\.self) + (identity.standbys ?? [])
        return try paths.map(resolving).filter { try $0.storedIdentity() != nil }
    }

    /// Makes this folder a standby's, and gives the primary's brokers the login for the way back.
    func join(_ primary: PrimaryCluster) throws {
        try primary.folder.keepSecret(at: primary.folder.linkPasswordPath, Secret.make())
        try WholeFile.write(TextFile(path: primary.folder.linkPasswordPath).text, to: linkPasswordPath)
        try certificates.shareAuthority(of: "../\(relativePath(to: primary.folder))/certs")
        var identity = primary.identity
        identity.standbys = Set((identity.standbys ?? []) + [primary.folder.relativePath(to: self)]).sorted()
        try primary.folder.save(identity)
        try primary.folder.writeLinkProperties(for: identity)
    }

    /// Both clusters have the same file at the same path, so a link can be reversed without further options.
    func writeLinkProperties(for identity: ClusterIdentity) throws {
        guard exists(linkPasswordPath) else { return }
        let password = try TextFile(path: linkPasswordPath).text.prefix { !$0.isNewline }
        let text = """
            security.protocol=SASL_SSL
            sasl.mechanism=SCRAM-SHA-512
            sasl.username=\(LinkPrepare.user)
            sasl.password=\(password)
            ssl.ca.location=\(Deployment.installed)/ca.pem
            ssl.crl.location=\(Deployment.installed)/ca.crl

            """
        for member in identity.members where member.role == HostList.Role.broker.rawValue {
            try WholeFile.write(text, to: "\(folder(of: member.host))/\(Deployment.linkFile)")
        }
    }

    private var realComponents: [String] {
        Array(URL(filePath: path).resolvingSymlinksInPath().pathComponents.dropFirst())
    }
}
