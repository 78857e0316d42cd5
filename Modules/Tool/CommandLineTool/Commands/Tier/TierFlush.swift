// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct TierFlush: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "flush", abstract: "Uploads all stable records of tiered topics now.",
        discussion: """
            Returns when every record that was stable at the start is in the object store. Records from the first open \
            transaction on are not stable. It follows changes of leaders. Then it takes a snapshot of the cluster, \
            if the user may, so that a restore also has the records' schemas.

            EXAMPLES:
              myelin tier flush
              myelin tier flush orders --timeout 5m
            """)

    @Argument(help: "Topics. Default: all tiered ones whose uploads are not paused.", completion: .topics)
    var names: [String] = []

    @Option(help: ArgumentHelp("Gives up after this long without progress.", valueName: "duration"))
    var timeout = DurationArgument(milliseconds: 30_000)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let rows = try await node.client.call(Admin.tierStatus, .with { $0.topics = names }).partitions.filter {
            !names.isEmpty || !$0.isPaused
        }
        var topics: [FlushedTopic] = []
        for name in Set(rows.map(\.topic)).sorted() { topics.append(try await flush(name, on: node, in: context)) }
        let isFlushed = !topics.isEmpty && topics.allSatisfy { $0.error == nil }
        let snapshotFault = isFlushed ? await snapshot(on: node, in: context) : nil
        let report = OutcomeReport(
            outcomes: topics, listName: "topics",
            line: {
                "flushed topic \($0.name): the store has \(Wording.count($0.rows.sum(\.recordCount), "offset")) in "
                    + Wording.bytes($0.rows.sum(\.byteCount))
            },
            fields: {
                [
                    .init("name", .string($0.name)),
                    .init("partitions", .array($0.rows.map { .object($0.storedFields) })),
                ]
            })
        try await node.show(topics, report, as: common.output, in: context) { .other("topic '\($0.name)'") }
        if topics.isEmpty { context.console.note("No topic is being uploaded.") }
        if let snapshotFault { throw snapshotFault }
    }

    /// - Returns: Why the snapshot is not current, in a cluster that takes them.
    private func snapshot(on node: NodeSession, in context: CommandEnvironment) async -> RPCError? {
        var fault: RPCError
        do {
            let flaws = try await node.client.call(Admin.clusterSnapshot, .init()).verdict.checks.flatMap(\.flaws)
            guard let flaw = flaws.first else { return nil }
            fault = RPCError(.unavailable, "\(flaw.name): \(flaw.problem)")
        } catch {
            guard error.code != .notSupported else { return nil }
            guard error.code != .unauthorized else {
                context.console.note("No snapshot of the cluster was taken, because that needs alter on the cluster.")
                return nil
            }
            fault = error
        }
        fault.message = "the records are uploaded, but the cluster's snapshot is not: \(fault.message)"
        return fault
    }

    private func flush(_ name: String, on node: NodeSession, in context: CommandEnvironment) async throws
        -> FlushedTopic
    {
        let progress = Progress("flushing \(name)", on: context)
        defer { progress.finish() }
        var topic = FlushedTopic(name: name)
        var lastProgress = ContinuousClock.now
        while true {
            if topic.note(
                try await node.client.call(
                    Admin.tierFlush,
                    .with {
                        $0.topic = name
                        $0.partitions = topic.waiting.map(\.partition)
                    }
                ).partitions)
            {
                lastProgress = .now
            }
            let waiting = topic.waiting
            guard let first = waiting.first(where: { $0.error?.isRetryable == true }) ?? waiting.first else {
                return topic
            }
            let isLate = ContinuousClock.now - lastProgress >= .milliseconds(timeout.milliseconds)
            if var error = first.error, isLate || !error.isRetryable {
                error.message = "\(name)-\(first.partition) is not flushed: \(error.message)"
                topic.error = error
                return topic
            }
            progress.update(nil, "\(Wording.bytes(waiting.sum(\.pendingByteCount))) to go")
            try await Task.sleep(for: .milliseconds(200))
        }
    }
}

/// The state of one topic's flush.
private struct FlushedTopic: AdminOutcome {
    let name: String
    var error: RPCError?
    private var latest: [PartitionIndex: Admin.TierPartition] = [:]
    /// The stable offsets that leaders reported first. Later ones would keep a busy partition waiting for ever.
    private var targets: [PartitionIndex: Offset] = [:]

    init(name: String) { self.name = name }

    var rows: [Admin.TierPartition] { latest.values.sorted { $0.partition < $1.partition } }

    /// A leader answers without an error once it has flushed. After a refusal the store may lack even what the
    /// metadata says that it has.
    var waiting: [Admin.TierPartition] {
        rows.filter { row in
            guard let error = row.error else { return false }
            return error.code == .refused || targets[row.partition].map { row.endOffset < $0 } ?? true
        }
    }

    /// - Returns: Whether the store has got anything new.
    mutating func note(_ answer: [Admin.TierPartition]) -> Bool {
        var hasProgressed = false
        for row in answer {
            if row.endOffset > latest[row.partition]?.endOffset ?? row.endOffset { hasProgressed = true }
            latest[row.partition] = row
            targets[row.partition] = targets[row.partition] ?? row.stableOffset
        }
        return hasProgressed
    }
}
