// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Linking
internal import Metadata
internal import Primitives
internal import Shard
internal import Transactions
internal import WireProtocol

extension BrokerAdapter: LocalMirrors {
    func progress(of topics: [String]) async -> [Admin.MirrorPartition] {
        let image = await self.image()
        let mirrors = Set(topics).sorted().compactMap(image.topic(named:)).filter { image.mirror($0.id) != nil }
        guard !mirrors.isEmpty else { return [] }
        // With more names than a page holds, the request asks for all mirrors.
        let names = Pager.take(mirrors.map(\.name)) { $0.utf8.count }
        let request = Admin.MirrorProgressRequest.with { $0.topics = names.hasMore ? [] : names.items }
        let leaders = Set(mirrors.lazy.flatMap(\.partitions).map(\.leader))
        async let own = ownMirrorProgress(request)
        var answers = await node.peers.allPages(
            ofEach: image.peers(of: broker.id).filter(leaders.contains), in: image, Admin.mirrorProgress, request)
        answers[broker.id] = .success(await own)

        var reported: [PartitionID: Admin.MirrorPartition] = [:]
        for case (let broker, .success(let answer)) in answers {
            for row in answer.partitions {
                guard let topic = image.topic(named: row.topic) else { continue }
                let id = PartitionID(topic: topic.id, index: row.partition)
                // A broker may not have heard yet that it has lost the leadership.
                if image.partition(id)?.leader == broker { reported[id] = row }
            }
        }
        return mirrors.flatMap { topic in
            zip(topic.partitionIDs, topic.partitions).map { id, partition in
                if let row = reported[id] { return row }
                var error: RPCError =
                    partition.isOffline ? .leaderless(topic.name, id.index) : .ledElsewhere(topic.name, id.index)
                if case .failure(let failure)? = answers[partition.leader] { error = failure }
                return .with { ($0.topic, $0.partition, $0.trouble) = (topic.name, id.index, .leaderless(error)) }
            }
        }
    }

    func batchHeader(of place: TopicPartition, at offset: Offset) async throws(RPCError) -> SharedBytes {
        var question = PartitionQuestion(topic: place.topic, partition: place.partition, offset: offset)
        question.wantsBatchHeader = true
        return try await LookupService(node: node).look(up: [question])[0].get().batchHeader
    }

    func abortTransactions(on topics: Set<String>) async throws {
        let ongoing = try await TransactionService(node: node).transactionList(
            .with { $0.states = [TransactionState.ongoing.description] }
        )
        .transactions
        let ids = ongoing.filter { $0.partitions.contains { topics.contains($0.topic) } }.map(\.transactionalID)
        if !ids.isEmpty {
            _ = try await TransactionService(node: node).transactionAbort(.with { $0.transactionalIDs = ids })
        }
    }

    /// The mirror partitions that this broker leads.
    func ownMirrorProgress(_ request: Admin.MirrorProgressRequest) async -> Admin.MirrorProgressResponse {
        let names = Set(request.topics)
        let shards: [[MirrorProgress]] = await node.ask { shard, reply in
            shard.askAll({ $1($0.mirrors.progress()) }, then: reply)
        }
        let wanted = shards.joined().filter { names.isEmpty || names.contains($0.topic) }
        return .with { $0.partitions = wanted.map { Admin.MirrorPartition($0) } }
    }
}

extension Admin.MirrorPartition {
    fileprivate init(_ progress: MirrorProgress) {
        self.init()
        (topic, partition, isWritable) = (progress.topic, progress.partition.index, progress.isWritable)
        (endOffset, highWatermark) = (progress.logEnd, progress.highWatermark)
        (stableOffset, sourceEndOffset) = (progress.lastStableOffset, progress.sourceEnd)
        (lagMilliseconds, skippedOffsetCount) = (progress.lagMilliseconds, progress.skippedOffsetCount)
        (completeTime, isSourceEndStale) = (progress.completeTime, progress.isSourceEndStale)
        (isVerified, unverifiedEndOffset) = (progress.isVerified, progress.unverifiedEnd)
        trouble = progress.fault.map { fault in
            .with {
                ($0.cause, $0.message, $0.remedy) = (
                    fault.cause.rawValue, fault.detail, fault.cause.remedy(for: progress.link)
                )
            }
        }
    }
}

extension Admin.MirrorTrouble {
    fileprivate static func leaderless(_ error: RPCError) -> Self {
        .with { ($0.cause, $0.message, $0.remedy) = (leaderlessCause, error.message, error.remedy) }
    }
}

extension MirrorFault.Cause {
    fileprivate func remedy(for link: String) -> String {
        switch self {
        case .misconfigured: "Fix the link's properties file on every broker. The mirror resumes by itself."
        case .unreachable:
            "The mirror resumes when the source is back. "
                + "If the source is lost, start with 'myelin link failover \(link) --dry-run'."
        case .loginRefused: "Fix the credentials or the certificates in the link's properties file, on every broker."
        case .forbidden: "Let the link's user read the topic at the source, and check the topic's myelin.residency."
        case .unprotected:
            "The link gives it the settings within seconds. If not, 'myelin link status \(link)' tells what is in the way."
        case .schemaPending: "The link normally copies them within seconds."
        case .otherCluster: "Give the link its source's addresses with 'myelin link alter \(link) --source'."
        case .deleted:
            "The mirror keeps its records. Delete it, or make it writable with 'myelin link failover \(link) --topics TOPIC'."
        case .recreated, .diverged:
            "The mirror keeps its records. Save any you need, then delete it: the link copies the topic again."
        case .unreadable: "Repair or trim the partition at the source. The mirror resumes by itself."
        case .tooLarge:
            "Trim the partition at the source past that batch, and keep the topic's max.message.bytes there at 14 MiB or "
                + "less. The mirror resumes by itself."
        case .missedDeletes:
            "Delete the mirror, and the link copies the topic again. To continue with keys that may be deleted at the "
                + "source, run 'myelin link resume \(link) --accept records:TOPIC'."
        case .expired:
            "Raise the source's retention. To continue without those records, run 'myelin link resume \(link) "
                + "--accept history:TOPIC'."
        case .keysMissing:
            "The mirror resumes by itself once the link can copy the schemas and keys, also those of a copy's origin. "
                + "See docs/guides/field-encryption.md."
        case .notWritable: "'myelin doctor' tells what is wrong in this cluster."
        }
    }
}
