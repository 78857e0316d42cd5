// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation

struct CertsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "certs", abstract: "Issues TLS and mTLS certificates for a cluster that has no CA.",
        discussion: """
            All files are in one folder. Every node and client gets ca.pem, which says whom to trust, and its own NAME.pem with \
            certificate and key. ca.key stays where it is: with it anybody can make a certificate for any name.

            EXAMPLES:
              myelin certs init
              myelin certs issue broker-1 --node broker --cluster shop --host b1,10.0.0.1
              myelin certs issue admin
              myelin certs show
            """,
        subcommands: [
            CertsInit.self, CertsIssue.self, CertsRenew.self, CertsRevoke.self, CertsRevoked.self,
            CertsRevokeListed.self, CertsShow.self,
        ])
}

struct CertificateFolderOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("Folder of the authority and the certificates.", valueName: "folder"),
        completion: .directory)
    var dir = "certs"

    var folder: CertificateFolder { CertificateFolder(path: dir) }

    func validate() throws {
        if dir.isEmpty { throw ValidationError("--dir is empty; the folder here is .") }
    }
}

/// Checks the names of certificates in the folder. Only `certs show` and `certs revoke` accept files elsewhere.
func checkCertificateNames(_ names: [String]) throws {
    if names.isEmpty { throw ValidationError("Name at least one certificate") }
    if let flaw = names.first(where: { !CertificateHolder.isName($0) }) {
        throw ValidationError("'\(flaw)' is not a certificate name: write broker-1 for broker-1.pem")
    }
}

func checkDays(_ days: Int) throws {
    guard (1...36_500).contains(days) else { throw ValidationError("--days is \(days), and not from 1 to 36500") }
}
