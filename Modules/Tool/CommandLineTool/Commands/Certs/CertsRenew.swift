// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Certificates
import Foundation

struct CertsRenew: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "renew", abstract: "Replaces certificates by new ones for the same holders.",
        discussion: """
            Name, hosts and role stay; key and certificate are new. Nodes notice the new file and need no restart. The \
            old certificate stays valid until it expires: see certs revoke --replaced. The authority itself (ca) keeps its key, \
            so that what it signed stays valid, and every node and client needs the new ca.pem.

            EXAMPLES:
              myelin certs renew
              myelin certs renew broker-1 broker-2 --days 90
              myelin certs renew ca
            """)

    @Argument(help: "Names of certificates. Default: those that expire soon.")
    var names: [String] = []

    @Option(help: ArgumentHelp("Days of validity. Default: 365, and 3650 for the CA.", valueName: "count"))
    var days: Int?

    @OptionGroup var folderOptions: CertificateFolderOptions
    @OptionGroup var outputOptions: OutputOptions

    func validate() throws {
        if !names.isEmpty { try checkCertificateNames(names) }
        if let days { try checkDays(days) }
    }

    func run(in context: CommandEnvironment) async throws {
        let folder = folderOptions.folder
        let names = names.isEmpty ? try folder.names().filter { try folder.certificate($0).state.isEnding } : names
        // Check all names first, so that a wrong one changes nothing.
        let holders = try names.map { CertificateHolder(try folder.certificate($0).certificate) }
        for (name, holder) in zip(names, holders) {
            if name == CertificateFolder.authorityName {
                let now = Date()
                try folder.save(folder.authority().renewed(days: days ?? 3650, at: now), at: now)
            } else {
                try folder.issue(to: holder, days: days ?? 365, as: name)
            }
        }
        try context.show(
            CertificateReport(certificates: names.map { try folder.certificate($0) }), as: outputOptions.output)
    }
}
