// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation

struct CertsShow: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Lists certificates with their holders, uses and expiry dates.",
        discussion: """
            The status is 1 when one of them has expired, was revoked, or expires soon: within 30 days, or within the \
            last third of its lifetime. Run it daily to be warned in time.

            EXAMPLES:
              myelin certs show
              myelin certs show broker-1
              myelin certs show /etc/myelin/broker.pem
            """, aliases: ["describe"])

    @Argument(help: "Names of certificates, or files with a path; all of the folder without any.", completion: .file())
    var names: [String] = []

    @OptionGroup var folderOptions: CertificateFolderOptions
    @OptionGroup var outputOptions: OutputOptions

    func run(in context: CommandEnvironment) async throws {
        let folder = folderOptions.folder
        let certificates = try (names.isEmpty ? folder.names() : names).map { try folder.certificate($0) }
        guard !certificates.isEmpty else {
            throw Failure(
                "there is no certificate in \(folder.path)",
                advice: ["Make an authority: myelin certs init --dir \(folder.path)", "Or name the folder: --dir"])
        }
        try context.show(CertificateReport(certificates: certificates), as: outputOptions.output)
        guard certificates.allSatisfy(\.state.isWell) else { throw UnhealthyResult() }
    }
}
