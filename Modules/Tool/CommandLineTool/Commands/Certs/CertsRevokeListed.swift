// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Foundation
import Text
import WireProtocol

struct CertsRevokeListed: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke-listed",
        abstract: "Repeats the revocations of another cluster, which no link copies.",
        discussion: """
            It needs no certificate files. It cannot be undone, and a node that uses a listed certificate is cut off. \
            Asks for confirmation; without a terminal it needs --yes.

            EXAMPLES:
              myelin certs revoked --profile production --output json > revoked.json
              myelin certs revoke-listed revoked.json --profile staging
            """)

    private struct Listing: Decodable {
        struct Entry: Decodable { let subject, issuer, serialNumber: String }

        let revocations: [Entry]
    }

    @Argument(help: "The output of 'myelin certs revoked --output json'; - is standard input.", completion: .file())
    var file: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let input = try TextFile(file, in: context)
        guard let listing = try? JSONDecoder().decode(Listing.self, from: Data(input.text.utf8)) else {
            throw Failure.usage("\(input.name) is not the output of 'myelin certs revoked --output json'")
        }
        let revocations = listing.revocations.map { entry in
            Admin.Revocation.with {
                $0.subject = entry.subject
                $0.issuer = entry.issuer
                $0.serialNumber = entry.serialNumber.uppercased()
            }
        }
        if !revocations.isEmpty {
            let plan = "This would revoke certificates of \(revocations.map(\.subject).abridged).".printable
            try context.confirm([plan], "Continue?", unless: confirmation.yes || confirmation.validateOnly)
            try await node.client.revoke(revocations, validateOnly: confirmation.validateOnly)
            if confirmation.validateOnly { context.console.note(plan) }
        }
        let stored = try await node.client.security().revocations
        try context.show(RevocationReport(revocations: stored), as: common.output)
    }
}
