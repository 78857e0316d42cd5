// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct ClusterSnapshot: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "snapshot",
        abstract: "Saves topics, schemas, ACLs, users, groups and the portal to the object store.",
        discussion: """
            One broker does this every myelin.snapshot.interval.ms; 'myelin cluster restore' reads the result. Records \
            are not part of it: 'myelin tier flush' uploads those, and then takes a snapshot. Exits with 1 if a part \
            could not be read.

            EXAMPLES:
              myelin cluster snapshot
              myelin cluster snapshot --last
            """)

    @Flag(help: "Shows the last snapshot, and takes none.")
    var last = false

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let snapshot = try await node.client.call(Admin.clusterSnapshot, .with { $0.validateOnly = last })
        guard snapshot.offBecause.isEmpty else {
            throw RPCError(.refused, "the cluster takes no snapshots, because \(snapshot.offBecause)")
        }
        guard !snapshot.parts.isEmpty else {
            throw RPCError(.notFound, "the broker has taken no snapshot since it started", remedy: "Leave out --last.")
        }
        try context.show(SnapshotReport(snapshot: snapshot), as: common.output)
        if snapshot.verdict.result != .passed { throw UnhealthyResult() }
    }
}

private struct SnapshotReport: Report {
    let snapshot: Admin.ClusterSnapshotResponse

    var document: JSONValue {
        [
            "parts": .fields(of: snapshot.parts), "uploadedByteCount": JSONValue(snapshot.uploadedByteCount),
            "verdict": snapshot.verdict.document,
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("PART"), .text("AS OF"), .number("ENTRIES"), .number("SIZE"), .text("ENCRYPTED")])
        for part in snapshot.parts {
            let texts = [
                part.name, TimeText.format(part.time), Wording.grouped(part.entryCount), Wording.bytes(part.byteCount),
            ]
            table.add((texts + [part.isEncrypted ? "yes" : "-"]).map { Cell($0) })
        }
        return table.lines(on: terminal) + [""] + snapshot.verdict.lines(on: terminal)
    }
}
