// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import RecordBatch
internal import Shard
internal import StorageEngine
internal import WireProtocol

/// A question about one partition, wherever its leader is.
struct PartitionQuestion: Hashable, Sendable {
    let topic: String
    let partition: PartitionIndex
    /// Find the first record at or after this time.
    var timestamp: Timestamp?
    /// Find the first record at or after this offset, and its time.
    var offset: Offset?
    /// Whether the search from `offset` may wait for the object store.
    var waitsForStore = true
    /// Find the header of the batch that holds `offset` instead.
    var wantsBatchHeader = false
}

/// What the leader of a partition said of it.
struct PartitionAnswer: Sendable {
    let logStartOffset: Offset
    let highWatermark: Offset
    let logEndOffset: Offset
    /// The records below this offset are final, because no transaction there can still be aborted.
    let lastStableOffset: Offset
    /// The offset of the first record at or after the requested time or offset, or nil if there is none.
    var offset: Offset?
    /// The timestamp of the first record at or after the requested offset, or nil if there is none.
    var timestamp: Timestamp?
    /// The header that was asked for, of a batch with a valid checksum; empty if the partition lacks that offset.
    var batchHeader = SharedBytes.empty

    init(_ partition: Partition) {
        logStartOffset = partition.startOffset
        highWatermark = partition.highWatermark
        logEndOffset = partition.log.writtenOffset
        lastStableOffset = partition.lastStableOffset
    }

    init(_ answer: Admin.OffsetAnswer) {
        logStartOffset = answer.logStartOffset
        highWatermark = answer.highWatermark
        logEndOffset = answer.logEndOffset ?? answer.highWatermark
        lastStableOffset = answer.lastStableOffset
        offset = answer.offset
        timestamp = answer.timestamp
        batchHeader = answer.batchHeader
    }
}

/// Finds offsets and timestamps at the leaders of partitions.
struct LookupService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.offsetLookup, .cluster(.clusterAction)) { request, _ in await offsetLookup(request) }
    }

    /// Asks the leader of each partition, here or elsewhere; the answers are in the order of the questions.
    func look(up questions: [PartitionQuestion]) async -> [Result<PartitionAnswer, RPCError>] {
        let image = await node.image()
        var answers: [Result<PartitionAnswer, RPCError>?] = Array(repeating: nil, count: questions.count)
        var byLeader: [NodeID: [Int]] = [:]
        for (place, question) in questions.enumerated() {
            let partition = image.partitionID(
                PartitionReference(topic: question.topic, index: question.partition)
            ).flatMap { image.partition($0) }
            guard let partition else {
                answers[place] = .failure(.unknown(question.topic, question.partition, in: image))
                continue
            }
            guard !partition.isOffline else {
                answers[place] = .failure(.leaderless(question.topic, question.partition))
                continue
            }
            byLeader[partition.leader, default: []].append(place)
        }
        let (mine, others) = (byLeader.removeValue(forKey: node.identity.id) ?? [], byLeader)
        let remote = await node.peers.askEach(
            others.keys.sorted(), in: image, Admin.offsetLookup, withinMilliseconds: PeerBrokers.workMilliseconds
        ) { id in
            .with { $0.lookups = (others[id] ?? []).map { Admin.OffsetLookup(questions[$0]) } }
        }
        for (place, answer) in zip(mine, await lookHere(mine.map { questions[$0] })) { answers[place] = answer }
        for (id, places) in others {
            for (number, place) in places.enumerated() {
                answers[place] = remote[id]?.flatMap { Self.answer(number, of: $0) }
            }
        }
        return answers.map { answer in
            guard let answer else { preconditionFailure("a question about a partition was put to nobody") }
            return answer
        }
    }

    private static func answer(
        _ number: Int, of response: Admin.OffsetLookupResponse
    ) -> Result<PartitionAnswer, RPCError> {
        guard response.answers.indices.contains(number) else {
            return .failure(RPCError(.internalFault, "the leader's response is incomplete"))
        }
        let answer = response.answers[number]
        if let error = answer.error { return .failure(error) }
        return .success(PartitionAnswer(answer))
    }

    /// Answers another broker's lookups in partitions that this broker leads.
    func offsetLookup(_ request: Admin.OffsetLookupRequest) async -> Admin.OffsetLookupResponse {
        let answers = await lookHere(request.lookups.map { PartitionQuestion($0) })
        return .with { $0.answers = answers.map { Admin.OffsetAnswer($0) } }
    }

    private func lookHere(_ questions: [PartitionQuestion]) async -> [Result<PartitionAnswer, RPCError>] {
        guard !questions.isEmpty else { return [] }
        return await node.ask { shard, reply in
            let items = questions.map { (id: shard.resolve($0.topic, $0.partition.rawValue).id, item: $0) }
            shard.askPartitions(items, { $2.answer(on: $0, in: $1, reply: $3) }) { found in
                reply(
                    zip(questions, found).map { question, result in
                        result.mapError { RPCError($0, question.topic, question.partition) }
                    })
            }
        }
    }
}

extension PartitionQuestion {
    /// Answers the question on the shard that has the partition.
    func answer(
        on shard: BrokerShard, in partition: Partition?,
        reply: @escaping (Result<PartitionAnswer, RecordReadFailure>) -> Void
    ) {
        guard let partition, partition.isLeader else { return reply(.failure(.notLeader)) }
        if let timestamp {
            return shard.lookup.offset(in: partition, atOrAfter: timestamp) { found in
                reply(
                    found.map { offset in
                        var answer = PartitionAnswer(partition)
                        answer.offset = offset
                        return answer
                    })
            }
        }
        guard let offset, offset < partition.highWatermark else {
            return reply(.success(PartitionAnswer(partition)))
        }
        if wantsBatchHeader {
            guard offset >= partition.startOffset else { return reply(.success(PartitionAnswer(partition))) }
            return shard.lookup.readHistory(partition, from: offset, byteCountMax: 1) { found in
                reply(
                    found.map { bytes, _ in
                        var answer = PartitionAnswer(partition)
                        answer.batchHeader = (try? BatchHeader(parsing: bytes))?.encoded ?? .empty
                        return answer
                    })
            }
        }
        // If the offset has been trimmed away, start at the log start.
        let start = max(partition.startOffset, offset)
        shard.lookup.firstRecord(in: partition, from: start, waitsForStore: waitsForStore) { found in
            reply(
                found.map { record in
                    var answer = PartitionAnswer(partition)
                    (answer.offset, answer.timestamp) = (record?.offset, record?.timestamp)
                    return answer
                })
        }
    }
}

extension PartitionQuestion {
    fileprivate init(_ lookup: Admin.OffsetLookup) {
        self.init(
            topic: lookup.topic, partition: lookup.partition, timestamp: lookup.timestamp, offset: lookup.offset)
        wantsBatchHeader = lookup.wantsBatchHeader
    }
}

extension Admin.OffsetLookup {
    fileprivate init(_ question: PartitionQuestion) {
        self.init()
        topic = question.topic
        partition = question.partition
        timestamp = question.timestamp
        offset = question.offset
        wantsBatchHeader = question.wantsBatchHeader
    }
}

extension Admin.OffsetAnswer {
    fileprivate init(_ result: Result<PartitionAnswer, RPCError>) {
        self.init()
        switch result {
        case .success(let answer):
            logStartOffset = answer.logStartOffset
            highWatermark = answer.highWatermark
            logEndOffset = answer.logEndOffset
            lastStableOffset = answer.lastStableOffset
            offset = answer.offset
            timestamp = answer.timestamp
            batchHeader = answer.batchHeader
        case .failure(let error): self.error = error
        }
    }
}
