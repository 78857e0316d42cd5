// SPDX-License-Identifier: Apache-2.0

import Certificates
import ClusterSecurity
import Foundation
import Primitives
import Text
import Transport

/// The folder that `deploy init` writes. docs/guides/deploy.md lists its files.
struct DeploymentFolder {
    static let authorityDays = 3650

    /// Absolute, because the profile and the administrator's variables name files in it.
    let path: String

    var certificates: CertificateFolder { CertificateFolder(path: path + "/certs") }
    var authorityPath: String { certificates.certificatePath(CertificateFolder.authorityName) }
    var administratorPath: String { certificates.certificatePath(Deployment.administrator) }
    private var revocationPath: String { certificates.path + "/ca.crl" }
    private var identityPath: String { path + "/identity.yaml" }
    /// Exists once the cluster has a standby, or is one.
    var linkPasswordPath: String { path + "/admin/link-password" }

    init(_ path: String) { self.path = URL(filePath: path).standardizedFileURL.path }

    /// Nil if the folder has no cluster.
    func storedIdentity() throws -> ClusterIdentity? {
        exists(identityPath) ? try ClusterIdentity(readFrom: identityPath) : nil
    }

    /// The identity of the folder's cluster, or a new one. It never replaces one whose files are incomplete.
    func identity(named name: String) throws -> ClusterIdentity {
        guard exists(identityPath) else {
            guard !exists(path + "/hosts") else { throw lost(identityPath) }
            return ClusterIdentity(name: name)
        }
        let identity = try ClusterIdentity(readFrom: identityPath)
        // An empty revocation list would let revoked certificates in again. A standby has its primary's.
        for file in [authorityPath, revocationPath] where identity.primary == nil && !exists(file) { throw lost(file) }
        if identity.standbys != nil, !exists(linkPasswordPath) { throw lost(linkPasswordPath) }
        guard identity.name == name else {
            throw Failure.usage(
                "\(path) belongs to the cluster '\(identity.name)', not '\(name)'",
                advice: ["A cluster keeps its name. For another cluster, give another --out."])
        }
        return identity
    }

    /// Creates the authority if there is none, and extends one that expires soon.
    func prepareAuthority(of cluster: String, at now: Date) throws {
        var authority =
            exists(authorityPath)
            ? try certificates.authority()
            : try CertificateAuthority(name: String("Myelin \(cluster)".prefix(64)), days: Self.authorityDays, at: now)
        let own = authority.certificate
        if own.issuer == own.subject, CertificateState(own, isRevoked: false, at: now).isEnding {
            authority = try authority.renewed(days: Self.authorityDays, at: now)
        } else if exists(authorityPath), exists(revocationPath) {
            return
        }
        try certificates.save(authority, at: now)
    }

    /// Revokes a former member's certificates, and deletes its files. The playbook tells each cluster.
    func remove(_ member: ClusterIdentity.Member, at now: Date) throws {
        let own = certificates.certificatePath(member.name)
        if exists(own) {
            let folders = try [self] + partners()
            var revocations = try certificates.revocations()
            for stored in try [certificates.certificate(member.name)] + certificates.replaced(member.name) {
                let certificate = stored.certificate
                if !revocations.contains(certificate) { try revocations.add(certificate, at: now.timestamp) }
                for folder in folders {
                    try WholeFile.write(
                        certificate.pem, to: "\(folder.path)/admin/to-revoke/\(certificate.serialNumber).pem")
                }
            }
            try certificates.save(revocations, signedBy: certificates.authority(), at: now)
        }
        let machine = folder(of: member.host)
        if member.role == HostList.Role.broker.rawValue, exists(linkPasswordPath) {
            try delete(["\(machine)/\(Deployment.linkFile)"])
        }
        try delete([own, "\(machine)/\(member.name).pem", "\(machine)/\(member.settingsFile)"])
    }

    /// Deletes the folder of a machine without nodes, unless the operator has put files into it.
    func removeMachine(_ host: String) throws {
        try delete(["ca.pem", "ca.crl", Deployment.snapshotKeyFile].map { "\(folder(of: host))/\($0)" })
        rmdir(folder(of: host))
    }

    func save(_ identity: ClusterIdentity) throws { try identity.save(to: identityPath) }

    /// Issues a certificate unless the holder has one that is right and does not expire soon.
    ///
    /// - Returns: Whether it did.
    func maybeIssue(to holder: CertificateHolder, days: Int, evenIfGood: Bool) throws -> Bool {
        if !evenIfGood, exists(certificates.certificatePath(holder.name)) {
            let stored = try certificates.certificate(holder.name)
            // One that is older than the authority may be signed by an authority that has been replaced.
            let signer = try certificates.authority().certificate
            let isCurrent =
                stored.certificate.issuer == signer.subject && stored.certificate.startsAt >= signer.startsAt
            if stored.holder == holder, stored.state.isWell, isCurrent { return false }
        }
        try certificates.issue(to: holder, days: days)
        return true
    }

    /// Writes the folder of each machine, the inventory and the administrator's files.
    func write(_ deployment: Deployment) throws {
        let snapshotKey = "\(path)/admin/\(Deployment.snapshotKeyFile)"
        try keepSecret(at: snapshotKey, Secret.make() + Secret.make())
        for node in deployment.nodes {
            let machine = folder(of: node.member.host)
            let files = [authorityPath, revocationPath, certificates.certificatePath(node.member.name)]
            for file in files + (node.entry.role == .broker ? [snapshotKey] : []) {
                try WholeFile.write(
                    TextFile(path: file).text, to: "\(machine)/\(URL(filePath: file).lastPathComponent)")
            }
            try WholeFile.write(deployment.settings(of: node), to: "\(machine)/\(node.member.settingsFile)")
        }
        try writeLinkProperties(for: deployment.identity)
        try WholeFile.write(deployment.inventory.yaml(), to: path + "/inventory.yaml")
        try WholeFile.write(deployment.firstStartVariables, to: path + "/first-start.env")
        try writeAdministratorFiles(deployment)
    }

    private func writeAdministratorFiles(_ deployment: Deployment) throws {
        let variables = [
            ("CLUSTER", deployment.addresses(.broker)), ("CA", authorityPath), ("CERTIFICATE", administratorPath),
        ]
        try WholeFile.write(
            variables.map { "export MYELIN_\($0)='\($1.replacing("'", with: #"'\''"#))'\n" }.joined(),
            to: path + "/admin/myelin.env")
        if deployment.list.administrator != nil { try keepSecret(at: path + "/admin/portal-password", Secret.make()) }
        if let initial = deployment.list.initial {
            try WholeFile.write(initial, to: path + "/admin/initial.yaml")
        } else {
            try delete([path + "/admin/initial.yaml"])
        }
    }

    func keepSecret(at path: String, _ new: String) throws {
        if !exists(path) { try WholeFile.write(new + "\n", to: path) }
    }

    func folder(of host: String) -> String { "\(path)/hosts/\(host)" }

    func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: path) }

    private func delete(_ paths: [String]) throws {
        for path in paths where exists(path) && unlink(path) != 0 {
            throw Failure("\(path) cannot be deleted: \(systemText(errno))")
        }
    }

    private func lost(_ file: String) -> Failure {
        Failure(
            "\(file) is missing, and a new one would not fit the running cluster",
            advice: ["Restore it from a backup. For a new cluster, give another --out."])
    }
}
