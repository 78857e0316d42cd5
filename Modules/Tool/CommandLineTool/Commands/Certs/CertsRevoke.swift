// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Certificates
import ClusterSecurity
import Foundation
import Primitives
import Text
import Transport
import WireProtocol

struct CertsRevoke: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke",
        abstract: "Revokes certificates whose keys are compromised or no longer needed.",
        discussion: """
            The cluster stores the revocation. All its nodes refuse these certificates and end their connections within \
            seconds. It cannot be undone. Certificates of the folder's authority are also added to ca.crl. A name \
            also stands for the certificates that its renewals have replaced.

            EXAMPLES:
              myelin certs revoke orders
              myelin certs revoke orders && myelin certs renew orders
              myelin certs revoke broker-1 --replaced
              myelin certs revoke ./of-another-authority.pem
              myelin certs revoke orders --offline
            """)

    @Argument(help: "Names of certificates in the folder, paths with a /, or - for standard input.")
    var names: [String]

    @Flag(help: "Only add them to ca.crl, which you then copy to every node's myelin.ssl.crl.location.")
    var offline = false

    @Flag(help: "Revoke only the certificates that renewals of these names have replaced.")
    var replaced = false

    @Flag(help: "Revoke a certificate that a node uses, or may use. Such nodes are cut off until they get a new one.")
    var cutOffNodes = false

    @OptionGroup var folderOptions: CertificateFolderOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        let inFolder = names.filter { $0 != "-" && !$0.contains("/") }
        if !inFolder.isEmpty || names.isEmpty { try checkCertificateNames(inFolder) }
        if names.contains(CertificateFolder.authorityName) {
            throw ValidationError("An authority cannot revoke itself: make a new one with certs init --force")
        }
    }

    func run(in context: CommandEnvironment) async throws {
        let certificates = try names.flatMap { name in
            let former = name == "-" || name.contains("/") ? [] : try folderOptions.folder.replaced(name)
            return try (replaced ? [] : [read(name, in: context)]) + former
        }
        guard !certificates.isEmpty else {
            throw Failure("the folder has no valid certificate that these have replaced")
        }
        if try offline || !namesCluster(in: context) {
            try addToList(certificates, isOnlyPlace: true)
            context.console.tell(
                "only ca.crl has the revocation, and no cluster",
                advice: ["Name the cluster with --cluster, or copy ca.crl to every node's myelin.ssl.crl.location."])
        } else {
            try await storeInCluster(certificates, in: context)
        }
        let revoked = certificates.map {
            StoredCertificate(name: $0.name, path: $0.path, certificate: $0.certificate, state: .revoked)
        }
        try context.show(CertificateReport(certificates: revoked), as: common.output)
    }

    private func read(_ name: String, in context: CommandEnvironment) throws -> StoredCertificate {
        guard name == "-" else { return try folderOptions.folder.certificate(name) }
        let text = SavedText.decodeASCII([UInt8](try context.input().readToEnd() ?? Data()))
        guard let certificate = try Certificate.all(in: text).first else {
            throw Failure("standard input holds no certificate in PEM form")
        }
        return StoredCertificate(name: name, path: name, certificate: certificate, state: .revoked)
    }

    /// False on a machine that only keeps the authority. The built-in address counts if there is a login for it.
    private func namesCluster(in context: CommandEnvironment) throws -> Bool {
        let (connection, variables) = (common.connection, context.environment)
        if connection.cluster != nil || connection.profile != nil || variables["MYELIN_CLUSTER"]?.isEmpty == false {
            return true
        }
        return try connection.loginOptions.given.completed(by: Login(environment: variables)) != Login()
            || ProfileFile.load(from: context.profilePath).current != nil
    }

    private func storeInCluster(_ certificates: [StoredCertificate], in context: CommandEnvironment) async throws {
        let guarded = cutOffNodes ? [] : certificates.filter { $0.holder.node != nil || $0.certificate.isAuthority }
        // The list comes first, so that it has a client's certificate even if the cluster cannot be reached.
        var isListed = try guarded.isEmpty && addToList(certificates, isOnlyPlace: false)
        var objection: String?
        do {
            try await asking(common.connection, in: context) { node in
                if !guarded.isEmpty {
                    let reports = try await node.client.nodeList().processes
                    objection = guarded.compactMap { $0.use(among: reports) }.first
                    guard objection == nil else { return }
                    isListed = try addToList(certificates, isOnlyPlace: false)
                }
                try await node.client.revoke(certificates.map { Admin.Revocation($0.certificate) })
                context.console.note("the cluster at \(node.address.text) has stored the revocation".printable)
            }
        } catch let failure as Failure {
            let list = ["Or copy ca.crl, which has it, to every node's myelin.ssl.crl.location."]
            throw Failure(
                "the cluster has not confirmed the revocation: \(failure.message)",
                advice: failure.advice + (isListed ? list : []))
        }
        guard let objection else { return }
        throw Failure(
            "nothing was revoked, because \(objection)",
            advice: [
                "Renew it, give the nodes the new certificate, and then revoke with --replaced.",
                "Or add --cut-off-nodes: a node that shows it loses its cluster at once.",
            ])
    }

    /// Adds those that the folder's authority has signed to its list.
    ///
    /// - Parameter isOnlyPlace: Whether to fail for a certificate that the list cannot hold.
    /// - Returns: Whether the list has all of them.
    @discardableResult
    private func addToList(_ certificates: [StoredCertificate], isOnlyPlace: Bool) throws -> Bool {
        let (folder, now) = (folderOptions.folder, Date())
        guard isOnlyPlace || folder.hasKey else { return false }
        let authority = try folder.authority()
        let foreign = certificates.first { $0.certificate.issuer != authority.certificate.subject }
        if isOnlyPlace, let foreign {
            throw Failure(
                "\(foreign.name) is signed by \(foreign.certificate.issuer), so ca.crl cannot revoke it",
                advice: ["Store the revocation in a cluster: --cluster HOST:PORT"])
        }
        var revocations = try folder.revocations()
        for certificate in certificates.map(\.certificate) where certificate.issuer == authority.certificate.subject {
            if !revocations.contains(certificate) { try revocations.add(certificate, at: now.timestamp) }
        }
        try folder.save(revocations, signedBy: authority, at: now)
        return foreign == nil
    }
}

extension StoredCertificate {
    /// Why revoking it may cut a node off; nil if all nodes of its role have reported other certificates.
    fileprivate func use(among reports: [Admin.NodeReport]) -> String? {
        guard let role = holder.node?.role else { return "\(name) is an authority, on which nodes may depend" }
        let peers = reports.filter { "\($0.role)" == role.rawValue }
        // A report has no serial numbers. Two certificates of one holder that end in the same second count as one.
        let user = peers.first { report in
            report.material.contains { $0.subject == "\(certificate.subject)" && $0.endsAt == certificate.endsAt }
        }
        if let user { return "\(user.name) uses \(name)" }
        return peers.first { $0.error != nil }.map { "\($0.name) may use \(name), and gave no report" }
    }
}

extension Admin.Revocation {
    fileprivate init(_ certificate: Certificate) {
        self.init()
        (issuer, serialNumber, subject) = ("\(certificate.issuer)", certificate.serialNumber, "\(certificate.subject)")
    }
}

struct CertsRevoked: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoked", abstract: "Lists the revocations that the cluster stores.",
        discussion: """
            A node also refuses the certificates in its myelin.ssl.crl.location, which are not listed.

            EXAMPLES:
              myelin certs revoked
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let revocations = try await node.client.security().revocations.sorted { $0.revokedAt < $1.revokedAt }
        try context.show(RevocationReport(revocations: revocations), as: common.output)
    }
}

struct RevocationReport: Report {
    let revocations: [Admin.Revocation]

    var document: JSONValue {
        let documents = revocations.map { one -> JSONValue in
            [
                "subject": .string(one.subject), "issuer": .string(one.issuer),
                "serialNumber": .string(one.serialNumber.lowercased()), "revokedAt": .time(one.revokedAt),
            ]
        }
        return ["revocations": .array(documents)]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !revocations.isEmpty else { return ["the cluster stores no revocation"] }
        var table = Table([.text("NAME"), .text("REVOKED"), .text("SIGNED BY"), .text("SERIAL NUMBER")])
        for one in revocations {
            table.add([
                Cell(one.subject), Cell(TimeText.format(one.revokedAt)), Cell(one.issuer),
                Cell(one.serialNumber.lowercased()),
            ])
        }
        return table.lines(on: terminal)
    }
}
