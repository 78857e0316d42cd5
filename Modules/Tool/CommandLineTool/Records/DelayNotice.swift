// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import ToolRecords
import Transport
import WireProtocol

/// Says what a record waits for that is not stored at once.
struct DelayNotice {
    private static let noticeDelay = Duration.seconds(2)

    let cluster: any ClusterSession
    let topic: String

    func explain(_ ledger: LineLedger, _ progress: Progress?, on console: Console) async {
        do { try await ledger.silence(for: Self.noticeDelay) } catch { return }
        let obstacle = cluster.addingOptions(to: await cluster.obstacle(to: topic))
        guard !Task.isCancelled else { return }
        progress?.finish()
        console.tell(obstacle.message, advice: obstacle.advice)
    }
}

extension NodeSession {
    /// For each question: a broker that hangs may be what is waited for.
    private static let answerMilliseconds: Int64 = 1_000

    func obstacle(to topic: String) async -> Failure {
        if let partitions = await partitions(.offline, of: topic) {
            return Failure("waiting for a leader of \(partitions)", advice: ["myelin partition list --offline"])
        }
        if let partitions = await partitions(.underMinInSync, of: topic) {
            return Failure(
                "waiting for replicas: fewer than min.insync.replicas are in sync of \(partitions)",
                advice: ["myelin partition list --under-min-in-sync"])
        }
        return Failure("waiting for the brokers that lead \(topic)", advice: ["myelin doctor"])
    }

    /// Those of the topic that the filter finds; nil for none.
    private func partitions(_ filter: Admin.PartitionFilter, of topic: String) async -> String? {
        let question = Admin.PartitionListRequest.with { ($0.topics, $0.filter) = ([topic], filter) }
        let answer = try? await client.rpc.call(
            Admin.partitionList, question, deadlineMilliseconds: Self.answerMilliseconds)
        guard let found = answer?.partitions, !found.isEmpty else { return nil }
        let names = found.prefix(5).map { "\($0.topic)-\($0.partition)" }.joined(separator: ", ")
        return found.count > 5 ? "\(names) and \(found.count - 5) more" : names
    }
}
