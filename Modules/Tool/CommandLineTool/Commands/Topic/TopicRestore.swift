// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct TopicRestore: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "Brings back a tiered topic that was deleted, or whose cluster is lost.",
        discussion: """
            Makes a topic of what the object store has, with its offsets and settings, and copies nothing. Records \
            that were never uploaded do not come back, nor do ACLs and the offsets of groups. Of several topics of the \
            name it takes the one deleted last, or else the one written last; 'myelin tier list' shows them. A lost \
            cluster's topic makes this cluster the owner of the store, and is refused while the other's lease lives. \
            Says what will come back and asks; without a terminal it needs --yes.

            EXAMPLES:
              myelin topic restore orders --dry-run
              myelin topic restore orders --yes
              myelin topic restore orders --as orders-old --set retention.ms=-1
              myelin topic restore orders --read-only --yes
            """)

    @Argument(help: "The name that the topic had.")
    var name: String

    @Option(name: .customLong("as"), help: ArgumentHelp("The name that it gets.", valueName: "name"))
    var newName: String?

    @OptionGroup var namesake: NamesakeOptions

    @Option(name: .shortAndLong, help: ArgumentHelp("Replicas of each partition.", valueName: "count"))
    var replicationFactor: Int16?

    @Option(name: [.customShort("s"), .long], help: ArgumentHelp("Gives a setting a value.", valueName: "key=value"))
    var set: [Assignment] = []

    @Option(help: ArgumentHelp("Leaves out a setting that the topic had.", valueName: "key"))
    var unset: [String] = []

    @Flag(help: "Reads the records of a cluster that keeps the store, and may be running.")
    var readOnly = false

    @OptionGroup var losses: LossOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if let replicationFactor, replicationFactor < 1 {
            throw ValidationError("--replication-factor is \(replicationFactor); the minimum is 1")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var request = Admin.TopicRestoreRequest.with {
            ($0.name, $0.newName, $0.folderID) = (name, newName ?? "", namesake.folder)
            ($0.replicationFactor, $0.configs, $0.removedConfigs) = (replicationFactor ?? 0, set.map(\.setting), unset)
            ($0.accepted, $0.isReadOnly) = (losses.accept, readOnly)
        }
        if confirmation.validateOnly || !confirmation.yes {
            request.validateOnly = true
            let plan = RestoreReport(restore: try await node.client.call(Admin.topicRestore, request), isDone: false)
            if confirmation.validateOnly || !plan.restore.unaccepted.isEmpty {
                try context.show(plan, as: common.output)
                guard plan.restore.unaccepted.isEmpty else { throw UnhealthyResult() }
                return
            }
            let losses = plan.restore.verdict.checks.flatMap(\.flaws).map { "\($0.name): \($0.problem)." }
            try context.confirm(
                (plan.sentences("This restores") + losses).map(\.printable), "Restore the topic?",
                unless: confirmation.yes)
            (request.folderID, request.validateOnly) = (plan.restore.source.folderID, false)
        }
        let report = RestoreReport(restore: try await node.client.call(Admin.topicRestore, request), isDone: true)
        try context.show(report, as: common.output)
    }
}

private struct RestoreReport: Report {
    let restore: Admin.TopicRestoreResponse
    let isDone: Bool

    var document: JSONValue {
        .object(
            restore.topic.fields + [
                .init("restored", .boolean(isDone)), .init("source", restore.source.document),
                .init("partitions", .array(restore.partitions.map { .object($0.storedFields) })),
                .init("warnings", .strings(restore.warnings)), .init("verdict", restore.verdict.document),
                .init("unaccepted", .strings(restore.unaccepted)),
            ])
    }

    func sentences(_ verb: String) -> [String] {
        let (source, rows) = (restore.source, restore.partitions)
        let name = source.name == restore.topic.name ? source.name : "\(source.name) as \(restore.topic.name)"
        let counts = "\(Wording.count(rows.count, "partition")), \(Wording.count(rows.sum(\.recordCount), "record"))"
        let origin =
            source.expiresAt == nil ? "last written by cluster \(source.clusterID)" : "deleted"
        var sentences = [
            "\(verb) topic \(name) with \(counts) and \(Wording.bytes(rows.sum(\.byteCount))), \(origin) at "
                + "\(TimeText.format(source.time))."
        ]
        if !isDone, let expiry = source.expiresAt { sentences.append("It is kept until \(TimeText.format(expiry)).") }
        let inVerdict = restore.verdict.checks.flatMap(\.flaws).map { "\($0.problem)." }
        return sentences + restore.warnings.filter { !inVerdict.contains($0) }
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([
            .number("PARTITION"), .number("START"), .number("END"), .number("SIZE"), .text("NEWEST RECORD"),
        ])
        for row in restore.partitions {
            let texts = ["\(row.partition)", "\(row.startOffset)", "\(row.endOffset)", Wording.bytes(row.byteCount)]
            table.add((texts + [row.newestTime.map(TimeText.format) ?? "-"]).map { Cell($0) })
        }
        let verdict = restore.verdict.checks.isEmpty ? [] : [""] + restore.verdict.lines(on: terminal)
        return sentences(isDone ? "restored" : "would restore").map(\.printable) + [""] + table.lines(on: terminal)
            + verdict + restore.unaccepted.refusalLines
    }
}
