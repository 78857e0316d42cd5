// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation

struct CertsInit: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "init", abstract: "Creates a certificate authority (CA).",
        discussion: """
            Writes ca.pem for everybody, ca.key for you alone, and ca.crl, the list of revoked certificates, which is empty.

            EXAMPLES:
              myelin certs init
              myelin certs init --dir /etc/myelin/certs --name 'Shop cluster'
            """)

    @Option(help: ArgumentHelp("Name of the authority.", valueName: "name"))
    var name = "Myelin authority"

    @Option(help: ArgumentHelp("Days of validity. The certificates that it signs expire no later.", valueName: "count"))
    var days = 3650

    @Flag(help: "Replace an existing CA, which invalidates all of its certificates.")
    var force = false

    @OptionGroup var folderOptions: CertificateFolderOptions
    @OptionGroup var outputOptions: OutputOptions

    func validate() throws {
        try checkDays(days)
        guard (1...64).contains(name.count) else { throw ValidationError("--name needs 1 to 64 characters") }
    }

    func run(in context: CommandEnvironment) async throws {
        let folder = folderOptions.folder
        let path = folder.certificatePath(CertificateFolder.authorityName)
        guard force || !FileManager.default.fileExists(atPath: path) else {
            throw Failure(
                "there is an authority in \(folder.path) already",
                advice: ["Renew it: myelin certs renew ca --dir \(folder.path)", "Replace it: --force"])
        }
        let now = Date()
        let authority = try CertificateAuthority(name: name, days: days, at: now)
        try folder.save(authority, at: now)
        try context.show(
            CertificateReport(
                certificates: [folder.certificate(CertificateFolder.authorityName)],
                advice: [
                    "Give ca.pem to every node and client; keep ca.key to yourself.",
                    "Next: myelin certs issue NAME --node broker --cluster CLUSTER --host HOST --dir \(folder.path)",
                ]), as: outputOptions.output)
    }
}
