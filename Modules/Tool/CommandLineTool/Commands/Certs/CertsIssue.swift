// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import Foundation
import Transport

struct CertsIssue: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "issue", abstract: "Issues a key and a certificate for a node or an mTLS client.",
        usage: """
            myelin certs issue <name> [--days <count>] [--dir <folder>] [--force]
            myelin certs issue <name> --node <role> --cluster <name> --host <host,host>
            """,
        discussion: """
            Writes NAME.pem: certificate and key in one file, as ssl.keystore.location and most clients want it. A client is the \
            user CN=NAME. With --node the holder is a process of the cluster that --cluster names: choose any name, the same for \
            all of its nodes.

            EXAMPLES:
              myelin certs issue broker-1 --node broker --cluster shop --host b1,10.0.0.1
              myelin certs issue c-1 --node controller --cluster shop --host c1
              myelin certs issue admin
              myelin certs issue orders --days 90
            """)

    @Argument(help: "Letters, digits, dot, hyphen, underscore and @.")
    var name: String

    @Option(
        help: ArgumentHelp(
            "Make it the certificate of a process of the cluster: broker, controller or portal.", valueName: "role"),
        completion: .list(ClientIdentity.NodeRole.allCases.map(\.rawValue)), transform: CertsIssue.role)
    var node: ClientIdentity.NodeRole?

    @Option(
        help: ArgumentHelp("DNS names and addresses by which others connect to the node.", valueName: "host,host"))
    var host: [String] = []

    @Option(help: ArgumentHelp("Days of validity.", valueName: "count"))
    var days = 365

    @Flag(help: "Replace a certificate of that name.")
    var force = false

    @OptionGroup var folderOptions: CertificateFolderOptions

    /// The global --cluster option is accepted by every command, so no other option can have that name. Here it gives
    /// the cluster's name instead of an address.
    @OptionGroup(visibility: .hidden) var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    private var cluster: String? { connection.cluster }
    private var hosts: [String] { host.flatMap { NodeAddress.parts(of: $0) } }

    private static func role(_ text: String) throws -> ClientIdentity.NodeRole {
        if let role = ClientIdentity.NodeRole(rawValue: text) { return role }
        throw ValidationError("'\(text)' is not a valid role: use broker, controller or portal")
    }

    func validate() throws {
        try checkDays(days)
        guard CertificateHolder.isName(name), name != CertificateFolder.authorityName else {
            throw ValidationError(
                "'\(name)' is not a valid certificate name: use up to 64 letters, digits, '.', '-', '_' and '@'")
        }
        guard node != nil else {
            if cluster != nil || !hosts.isEmpty {
                throw ValidationError("--cluster and --host are for nodes: add --node broker, controller or portal")
            }
            return
        }
        guard let cluster, CertificateHolder.isName(cluster) else {
            throw ValidationError(
                cluster.map { "'\($0)' is not a valid cluster name: use letters, digits, '.', '-' and '_'" }
                    ?? "Say which cluster the node belongs to: --cluster NAME, the same for all of its nodes")
        }
        if hosts.isEmpty { throw ValidationError("Say by which names others connect to the node: --host b1,10.0.0.1") }
        if let flaw = hosts.first(where: { !CertificateHolder.isHost($0) }) {
            throw ValidationError(
                "'\(flaw)' is not a valid host: write a DNS name or an IP address, without a port")
        }
    }

    func run(in context: CommandEnvironment) async throws {
        let folder = folderOptions.folder
        let path = folder.certificatePath(name)
        guard force || !FileManager.default.fileExists(atPath: path) else {
            throw Failure(
                "\(path) exists already",
                advice: ["Renew it: myelin certs renew \(name) --dir \(folder.path)", "Replace it: --force"])
        }
        let node = node.map { NodeName(cluster: cluster ?? "", role: $0) }
        try folder.issue(to: CertificateHolder(name: name, hosts: hosts, node: node), days: days)
        try context.show(
            CertificateReport(certificates: [folder.certificate(name)]), as: outputOptions.output)
    }
}
