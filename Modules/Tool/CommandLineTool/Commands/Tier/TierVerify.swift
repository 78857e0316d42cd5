// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct TierVerify: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify", abstract: "Reads and verifies everything that topics have in tiered storage.",
        discussion: """
            A broker downloads every piece, so this takes time, and the store may charge for it. Exits with 0 only if \
            this cluster owns the store, every leader answers, and all that the metadata leads to is there and whole. \
            Also counts garbage, which leaders remove by themselves some \
            time after file.delete.delay.ms.

            EXAMPLES:
              myelin tier verify
              myelin tier verify orders --quick
            """)

    @Argument(help: "Topics. Default: all tiered ones.", completion: .topics)
    var names: [String] = []

    @Flag(help: "Only compare the manifests with a listing of the store, without checking the pieces' contents.")
    var quick = false

    @OptionGroup var common: CommonOptions

    /// The broker holds one piece in memory for each.
    private static let partitionCountMax = 4

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let rows = try await node.client.call(Admin.tierStatus, .with { $0.topics = names }).partitions
        let progress = Progress("verifying", on: context)
        defer { progress.finish() }
        var report = TierVerifyReport(of: rows, isQuick: quick)
        let total = max(1, rows.sum(\.byteCount))
        var requests = rows.reversed().map { row in
            Admin.TierVerifyRequest.with {
                ($0.topic, $0.partition, $0.skipsRecords) = (row.topic, row.partition, quick)
            }
        }
        await withTaskGroup(of: (Admin.TierVerifyRequest, Result<Admin.TierVerifyResponse, RPCError>).self) { group in
            func askNext() {
                guard let request = requests.popLast() else { return }
                group.addTask {
                    do throws(RPCError) {
                        return (request, .success(try await node.client.call(Admin.tierVerify, request)))
                    } catch { return (request, .failure(error)) }
                }
            }
            for _ in 0..<Self.partitionCountMax { askNext() }
            while let (asked, result) = await group.next() {
                var request = asked
                guard case .success(var answer) = result else {
                    // The next partitions would each wait for the same fault.
                    if case .failure(let error) = result { report.skip([request] + requests, because: error) }
                    requests = []
                    continue
                }
                report.add(answer, of: request.topic)
                progress.update(Double(report.byteCount) / Double(total), Wording.bytes(report.byteCount))
                request.fromOffset = answer.nextOffset.take()
                if request.fromOffset != nil { requests.append(request) }
                askNext()
            }
        }
        progress.finish()
        try context.show(report, as: common.output)
        if !report.isIntact { throw UnhealthyResult() }
    }
}
