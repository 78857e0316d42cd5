// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct ClusterRestore: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "Fills an empty cluster with what the object store has of a lost one.",
        discussion: """
            Brings back topics with their tiered records, settings, schemas, ACLs, users, groups, erasures, links and \
            the portal, and lists what is lost. The cluster needs the lost one's myelin.store.url and \
            myelin.snapshot.key.file, and serves no client until the command has finished. After an interruption, run \
            it again. A loss that could be avoided is refused until --accept names it. Asks for confirmation; without \
            a terminal it needs --yes. The cluster may have the lost one's id. Once the restore has finished, the \
            command changes nothing and exits with 0.

            EXAMPLES:
              myelin cluster restore --dry-run
              myelin cluster restore --yes
              myelin cluster restore --accept secrets:portal --yes
            """)

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("The lost cluster's id or life, if the store has several.", valueName: "life"))
    var from: String?

    @OptionGroup var losses: LossOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var request = Admin.ClusterRestoreRequest.with {
            ($0.sourceClusterID, $0.accepted) = (from ?? "", losses.accept)
        }
        if confirmation.validateOnly || !confirmation.yes {
            request.validateOnly = true
            let plan = ClusterRestoreReport(restore: try await call(request, node, context), isDone: false)
            if confirmation.validateOnly || plan.restore.wasRestored || !plan.restore.unaccepted.isEmpty {
                try context.show(plan, as: common.output)
                guard plan.restore.unaccepted.isEmpty else { throw UnhealthyResult() }
                return
            }
            try context.confirm(
                (context.terminal.isInteractive
                    ? plan.restore.verdict.lines(on: context.terminal, failed: "with losses") + [""] : [])
                    + [plan.sentence("This restores")], "Restore the cluster?", unless: false)
            (request.sourceClusterID, request.validateOnly) = (plan.source, false)
        }
        let report = ClusterRestoreReport(restore: try await call(request, node, context), isDone: true)
        try context.show(report, as: common.output)
    }

    private func call(
        _ request: Admin.ClusterRestoreRequest, _ node: NodeSession, _ context: CommandEnvironment
    ) async throws -> Admin.ClusterRestoreResponse {
        let progress = Progress(request.validateOnly ? "reading the object store" : "restoring", on: context)
        defer { progress.finish() }
        progress.update(nil, "the lost cluster's lease must run out first")
        return try await node.client.call(Admin.clusterRestore, request)
    }
}

private struct ClusterRestoreReport: Report {
    let restore: Admin.ClusterRestoreResponse
    let isDone: Bool

    var source: String { restore.sourceLife.isEmpty ? restore.sourceClusterID : restore.sourceLife }

    var document: JSONValue {
        let document: JSONValue = [
            "sourceClusterId": .string(restore.sourceClusterID), "sourceLife": .string(source),
            "restored": .boolean(isDone && !restore.wasRestored),
            "parts": .fields(of: restore.parts), "topics": .fields(of: restore.topics),
            "verdict": restore.verdict.document, "unaccepted": .strings(restore.unaccepted),
        ]
        return document.noting(omittedCount: restore.omittedCount)
    }

    func sentence(_ verb: String) -> String {
        let size = Wording.bytes(restore.topics.clampedSum(\.byteCount).clampedPlus(restore.omittedByteCount))
        let count = Wording.count(Int64(restore.topics.count) + restore.omittedCount, "topic")
        let time = restore.parts.map(\.time).min().map { "its snapshot of \(TimeText.format($0))" } ?? "no snapshot"
        return
            "\(verb) cluster \(source.printable) with \(count), "
            + "\(size) of records and \(time)."
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !restore.wasRestored else { return ["already restored from \(source.printable); nothing has changed"] }
        var table = Table([
            .text("TOPIC"), .number("PARTITIONS"), .number("OFFSETS"), .number("SIZE"), .text("UPLOADED"),
        ])
        for topic in restore.topics {
            let count = topic.endOffsets.clampedSum().clampedMinus(topic.startOffsets.clampedSum())
            let time = topic.uploadedAt.map(TimeText.format) ?? (topic.isTiered ? "-" : "not tiered")
            let texts = [
                topic.name, "\(topic.endOffsets.count)", Wording.grouped(count), Wording.bytes(topic.byteCount), time,
            ]
            table.add(texts.map { Cell($0) })
        }
        let topics = restore.topics.isEmpty ? [] : table.lines(on: terminal) + [""]
        return topics + restore.verdict.lines(on: terminal, failed: "with losses") + [
            "", sentence(isDone ? "restored" : "would restore"),
        ]
            + restore.unaccepted.refusalLines
    }
}

extension [String] {
    /// What a restore's plan says of the losses that are not accepted.
    var refusalLines: [String] {
        let options = map { "--accept \($0.printable)" }.joined(separator: " ")
        return isEmpty ? [] : ["The command refuses some of these losses. To continue in spite of them: \(options)"]
    }
}
