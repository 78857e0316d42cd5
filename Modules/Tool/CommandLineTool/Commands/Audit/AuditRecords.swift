// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ClusterSecurity
import Foundation
import MyelinClient
import Primitives
import RecordBatch
import Text
import ToolRecords
import WireProtocol
import Yams

/// One record of the audit, as it is stored.
struct AuditRecord {
    /// Offset, or number of the line in a copy.
    let place: Int64
    let bytes: [UInt8]
    /// The decoded entry; nil if the record is not a valid audit entry.
    let entry: AuditEntry?

    init(_ bytes: [UInt8], at place: Int64) {
        self.place = place
        self.bytes = bytes
        entry = try? JSONDecoder().decode(AuditEntry.self, from: Data(bytes))
    }
}

extension NodeSession {
    private static let auditTopic = InternalTopic.audit.name

    /// Reads the audit log in order.
    ///
    /// - Parameters:
    ///   - end: nil waits for new records until the task is cancelled.
    ///   - beginning: Called first, with whether the audit log still has its first record.
    ///   - pause: Called whenever all records received so far have been taken.
    func readAudit(
        from start: RecordPlace, until end: RecordPlace?, beginning: (_ isThere: Bool) -> Void = { _ in },
        _ take: (AuditRecord) throws -> Void, pause: () throws -> Void = {}
    ) async throws {
        guard let topic = try await client.describeTopics([Self.auditTopic]).first, topic.error == nil else {
            throw Failure(
                "the cluster keeps no audit log, or you may not read it",
                advice: ["It is kept where authorizer.class.name or myelin.audit.enable is set."])
        }
        let partition = TopicPartition(topic: Self.auditTopic, partition: PartitionIndex(0))
        do {
            try await withClient { client in
                let begin = try await client.offsets(of: [partition], at: .earliest)[partition]
                beginning(begin == Offset.zero)
                let range = try await RecordRange(of: [partition], from: start, until: end, .readCommitted, in: client)
                let consumer = Consumer(client, settings: ConsumerSettings())
                await consumer.assign(range.starts, upTo: range.ends)
                try await withTaskCancellationHandler {
                    while await !consumer.hasReachedEnd {
                        for found in try await consumer.poll() {
                            try take(AuditRecord(found.record.value?.array ?? [], at: found.offset.rawValue))
                        }
                        try pause()
                    }
                } onCancel: {
                    Task { try? await consumer.close() }
                }
            }
        } catch is ClientError where Task.isCancelled && end == nil {
            // Ctrl-C is the normal way to stop following.
        }
    }
}

/// Prints records: a line for people, the record itself for programs.
struct AuditPrinter {
    let output: OutputFormat
    let context: CommandEnvironment

    func print(_ record: AuditRecord) throws {
        let console = context.console
        switch output {
        case .table:
            guard let entry = record.entry else {
                return try console.print("offset \(record.place): not a valid audit entry")
            }
            try console.print(entry.line(on: context.terminal))
        // Byte for byte, so that a copy can be verified.
        case .json: try console.write(record.bytes + [0x0a])
        case .yaml:
            let node = try Yams.compose(yaml: String(decoding: record.bytes, as: UTF8.self))
            try console.write(Array(("---\n" + (try node.map { try Yams.serialize(node: $0) } ?? "")).utf8))
        }
    }
}

extension AuditEntry {
    /// `2026-03-01T12:00:00.000Z  denied  ann from 10.0.0.7: Fetch topic:orders, 57 times until …`
    fileprivate func line(on terminal: Terminal) -> String {
        let what = ([action] + resources.map { "\($0.type):\($0.name)" }).joined(separator: " ")
        let from = source.ip.isEmpty ? "" : " from \(source.ip)"
        let times = endTime.map { ", \(count) times until \(TimeText.format(Timestamp($0)))" } ?? ""
        let why = detail.map { " (\($0))" } ?? ""
        let style: TextStyle = outcome == AuditEvent.Outcome.done.rawValue ? .plain : .bold
        let shown = style.applied(to: TextWidth.pad(outcome.printable, to: 6, on: .left), on: terminal)
        let external = [
            actor.user.externalSubject.flatMap { $0 == actor.user.name ? nil : $0 }, actor.idp.map { "of \($0.name)" },
        ].compactMap(\.self)
        let subject = external.isEmpty ? "" : " (\(external.joined(separator: " ")))"
        let sentence =
            "\(actor.user.name)\(subject)\(from)\(actor.invokedBy == nil ? "" : " in the portal"): \(what)\(why)\(times)"
        return "\(TimeText.format(Timestamp(time)))  \(shown)  \(sentence.printable)"
    }
}
