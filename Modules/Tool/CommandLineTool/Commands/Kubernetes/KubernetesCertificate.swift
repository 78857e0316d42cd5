// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Certificates
import Foundation
import Primitives
import Text
import Transport

/// Helm's own functions cannot write the URI that makes a certificate a node's.
struct KubernetesCertificate: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "certificate", abstract: "Keeps a valid certificate in a Secret.",
        discussion: """
            The certificate is issued again only if it expires soon, is revoked, or has other names or another CA. The \
            Secret has the keys that cert-manager writes, and ca.crl. The CA's Secret has the files of 'myelin certs init'.
            """)

    /// As for `myelin certs init`.
    private static let authorityDays = 3650

    @Argument(help: "Common name of the certificate.")
    var name: String

    @Option(help: ArgumentHelp("Secret of the certificate.", valueName: "name"))
    var secret: String

    @Option(help: ArgumentHelp("Secret of the CA, which is created with the first certificate.", valueName: "name"))
    var authority: String

    @Option(help: "For a node: myelin://CLUSTER/ROLE.")
    var uri: String?

    @Option(help: "A DNS name by which others connect to the node.")
    var host: [String] = []

    @Option(help: ArgumentHelp("Days of validity.", valueName: "count"))
    var days = 365

    @Option(help: ArgumentHelp("A label of new Secrets.", valueName: "key=text"))
    var label: [KubernetesPair] = []

    private var holder: CertificateHolder {
        CertificateHolder(name: name, hosts: host, node: uri.flatMap { NodeName(uri: $0) })
    }

    func validate() throws {
        try checkDays(days)
        guard CertificateHolder.isName(name) else { throw ValidationError("'\(name)' is not a valid certificate name") }
        if let uri, holder.node == nil { throw ValidationError("'\(uri)' is not of the form myelin://CLUSTER/ROLE") }
        if let flaw = host.first(where: { !CertificateHolder.isHost($0) }) {
            throw ValidationError("'\(flaw)' is not a valid host")
        }
    }

    func run(in context: CommandEnvironment) async throws {
        let api = try KubernetesAPI(in: context)
        let now = Date()
        let stored = try await api.secret(secret)
        let files = try await authorityFiles(api, mayCreate: stored == nil, at: now)
        let wanted = try texts(replacing: stored ?? [:], signedBy: files, at: now)
        if let stored {
            let changes = wanted.filter { stored[$0.key] != $0.value }
            if !changes.isEmpty { try await api.changeSecret(secret, changes.mapValues { Optional($0) }) }
        } else {
            try await api.createSecret(secret, wanted, labels: label.byKey)
        }
        try context.console.print("\(wanted["tls.crt"] == nil ? "kept" : "issued") the certificate in \(secret)")
    }

    private func authorityFiles(_ api: KubernetesAPI, mayCreate: Bool, at now: Date) async throws -> [String: String] {
        if let files = try await api.secret(authority) { return files }
        guard mayCreate else {
            throw Failure(
                "the Secret \(authority) is missing, and a new CA would lock out all that trust the one in \(secret)",
                advice: ["Restore the Secret \(authority) from your backup."])
        }
        let files = try Self.newAuthority(at: now)
        try await api.createSecret(authority, files, labels: label.byKey)
        return files
    }

    private static func newAuthority(at now: Date) throws -> [String: String] {
        let new = try CertificateAuthority(name: "Myelin authority", days: authorityDays, at: now)
        let revocations = try RevocationList().pem(signedBy: new.certificate, key: new.key, at: now.beforeSlowClocks)
        return ["ca.pem": new.certificates.pem, "ca.key": new.key.pem, "ca.crl": revocations]
    }

    /// The keys to write. Those of the certificate are left out if the stored one can stay.
    private func texts(
        replacing stored: [String: String], signedBy files: [String: String], at now: Date
    ) throws -> [String: String] {
        guard let trusted = files["ca.pem"], let key = files["ca.key"], let revoked = files["ca.crl"] else {
            throw Failure("the Secret \(authority) needs the keys ca.pem, ca.key and ca.crl")
        }
        let (chain, signingKey) = (try Certificate.all(in: trusted), try PrivateKey(pem: key))
        guard let own = chain.first, signingKey.belongs(to: own) else {
            throw Failure("in the Secret \(authority), ca.key is not the key of ca.pem")
        }
        guard now < own.notValidAfter else {
            throw Failure("the CA in the Secret \(authority) expired on \(own.notValidAfter.day)")
        }
        let trust = ["ca.crt": trusted, "ca.crl": revoked]
        let revocations = try RevocationList(pem: revoked)
        if stored["ca.crt"] == trusted, let current = try Certificate.all(in: stored["tls.crt"] ?? "").first,
            CertificateHolder(current) == holder,
            CertificateState(current, isRevoked: revocations.contains(current), at: now).isWell
        {
            return trust
        }
        let both = try CertificateAuthority(certificates: chain, key: signingKey).issue(to: holder, days: days, at: now)
        let issued = [
            "tls.crt": try Certificate.all(in: both).pem, "tls.key": try PrivateKey(pem: both).pem,
            "tls-combined.pem": both,
        ]
        return trust.merging(issued) { _, new in new }
    }
}
