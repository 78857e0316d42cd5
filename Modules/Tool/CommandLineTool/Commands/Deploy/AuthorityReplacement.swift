// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Certificates
import Foundation

/// Replaces the key of a folder's CA in three steps. Nodes that are one step apart accept each other.
///
/// `certs/next` has the new CA until it signs, and `certs/former` the old one until it is dropped. Each step can be
/// repeated, also after an interruption.
/// - SeeAlso: docs/guides/security.md
struct AuthorityReplacement {
    enum Step: String, CaseIterable, ExpressibleByArgument { case trust, reissue, drop }

    let folder: DeploymentFolder

    private var current: CertificateFolder { folder.certificates }
    private var next: CertificateFolder { CertificateFolder(path: current.path + "/next") }

    /// - Returns: What the folder's CA is like now, and what comes next.
    func take(_ step: Step, for cluster: String, at now: Date) throws -> String {
        guard current.ownsAuthority else {
            throw Failure.usage(
                "\(folder.path) has no CA of its own to replace",
                advice: ["For a standby, add --replace-ca to the command of its primary."])
        }
        switch step {
        case .trust:
            try trust(for: cluster, at: now)
            return "the old and the new CA are both trusted: run the playbook, give every client "
                + "\(folder.authorityPath), and continue with --replace-ca reissue"
        case .reissue:
            try reissue(at: now)
            return "the new CA signs, and the old one is still trusted: run the playbook, renew the certificates of "
                + "clients, and continue with --replace-ca drop"
        case .drop:
            guard folder.exists(current.former.path) || next.hasAuthority else {
                return "no CA was dropped, because no replacement is in progress: one begins with --replace-ca trust"
            }
            try drop(at: now)
            return "the old CA is dropped: the nodes trust it until the playbook has run"
        }
    }

    /// An interrupted reissue may have left the new CA with the old one's revocation list.
    func requireFinishedStep() throws {
        if next.hasAuthority, current.former.hasAuthority { throw outOfOrder(expecting: .reissue) }
    }

    private func trust(for cluster: String, at now: Date) throws {
        guard !current.former.hasAuthority else { throw outOfOrder(expecting: .drop) }
        let old = try current.authority()
        guard old.certificate.issuer == old.certificate.subject else {
            throw Failure.usage(
                "the CA is an intermediate of \(old.certificate.issuer), which has to issue its successor")
        }
        if !next.hasAuthority {
            // Revocations name a CA by its subject, so the two must differ in it.
            let name = "Myelin \(cluster.prefix(36)) \(now.day) \(String(UInt32.random(in: 0 ... .max), radix: 16))"
            try next.save(CertificateAuthority(name: name, days: DeploymentFolder.authorityDays, at: now), at: now)
        }
        let new = try next.authority().certificate
        try save(signer: old, trusting: old.certificates.filter { $0.subject != new.subject } + [new], at: now)
    }

    private func reissue(at now: Date) throws {
        guard next.hasAuthority else {
            if current.former.hasAuthority { return }
            throw outOfOrder(expecting: .trust)
        }
        let new = try next.authority()
        if !current.former.hasAuthority {
            try requireMachinesTrust(new.certificate)
            try current.former.save(current.authority(), at: now)
        }
        try save(signer: new, trusting: current.former.authority().certificates, at: now)
        try FileManager.default.removeItem(atPath: next.path)
    }

    private func drop(at now: Date) throws {
        guard !next.hasAuthority else { throw outOfOrder(expecting: .reissue) }
        // An interrupted removal may have left the key.
        guard current.former.hasAuthority else {
            return try FileManager.default.removeItem(atPath: current.former.path)
        }
        let old = try current.former.authority().certificate
        try requireNoCertificate(of: old)
        let new = try current.authority()
        try save(signer: new, trusting: new.certificates.filter { $0.subject != old.subject }, at: now)
        try FileManager.default.removeItem(atPath: current.former.path)
    }

    private func save(signer: CertificateAuthority, trusting trusted: [Certificate], at now: Date) throws {
        let others = trusted.filter { $0.subject != signer.certificate.subject }
        try current.save(CertificateAuthority(certificates: [signer.certificate] + others, key: signer.key), at: now)
    }

    private func requireMachinesTrust(_ new: Certificate) throws {
        for cluster in try [folder] + folder.partners() {
            for member in try cluster.storedIdentity()?.members ?? [] {
                let path = cluster.folder(of: member.host) + "/ca.pem"
                guard try CertificateFolder.certificates(at: path).contains(where: { $0.subject == new.subject }) else {
                    throw Failure.usage(
                        "\(path) lacks the new CA",
                        advice: ["Run 'myelin deploy init' and the playbook for \(cluster.path) first."])
                }
            }
        }
    }

    private func requireNoCertificate(of old: Certificate) throws {
        let all = try ([folder] + folder.partners()).map(\.certificates).flatMap { try $0.names().map($0.certificate) }
        let inUse = all.filter { $0.certificate.issuer == old.subject && ![.revoked, .ended].contains($0.state) }
        guard inUse.isEmpty else {
            throw Failure.usage(
                "the old CA has signed certificates that are still valid: \(inUse.map(\.path).abridged)",
                advice: [
                    "For a node's, run 'myelin deploy init' and the playbook for its folder.",
                    "For a client's, run 'myelin certs renew NAME --dir FOLDER/certs', or delete the file.",
                ])
        }
    }

    private func outOfOrder(expecting step: Step) -> Failure {
        Failure.usage("the next step is --replace-ca \(step.rawValue)", advice: ["The order is trust, reissue, drop."])
    }
}
