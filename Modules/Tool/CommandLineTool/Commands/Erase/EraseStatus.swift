// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct EraseStatus: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Shows the orders, or what one of them has done and waits for.",
        discussion: """
            Lists the open orders and the latest 250 certified ones. Every replica counts its own copy of a record.

            EXAMPLES:
              myelin erase status
              myelin erase status --topic orders --output json
            """)

    @Argument(help: "The id of an order.")
    var id: String?

    @Option(help: ArgumentHelp("Only the orders of this topic.", valueName: "name"), completion: .topics)
    var topic: String?

    @Flag(help: "Return only once the orders have finished, and fail if data may remain.")
    var wait = false

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var erasures = try await node.client.erasures(id.map { [$0] } ?? [], of: topic.map { [$0] } ?? [])
        if let id, erasures.isEmpty { throw Failure.unknownErasure(id) }
        // An order that failed long ago is not what the caller waits for.
        let open = erasures.filter { !$0.isCertified }.map(\.id)
        if wait { erasures = try await node.awaitCertificates(of: erasures, in: context) }
        if id == nil {
            try context.show(ErasureListReport(erasures: erasures), as: common.output)
        } else {
            try context.show(ErasureReport(erasure: erasures[0]), as: common.output)
        }
        if wait { try erasures.filter { id != nil || open.contains($0.id) }.requireComplete() }
    }
}

struct EraseCertificate: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "certificate", abstract: "Prints the certificate of an order.",
        discussion: """
            It has a verdict for each subject and place, and says what it cannot vouch for. The audit log has the SHA-256 of \
            exactly this output. There is none while a broker or a mirror is unavailable.

            EXAMPLES:
              myelin erase certificate 3fa92c417be0
              myelin erase certificate 3fa92c417be0 | sha256sum
            """)

    @Argument(help: "The id of the order.")
    var id: String

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let erasure = try await node.client.erasureCertificate(id)
        guard common.output == .table else {
            return try context.show(ErasureReport(erasure: erasure), as: common.output)
        }
        try context.console.write(Array(erasure.certificate.utf8))
    }
}
