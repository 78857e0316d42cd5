// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import StorageEngine

/// Builds a fetch response, and meters its records.
struct FetchAnswer {
    private let shard: BrokerShard
    private let request: FetchRequest
    private let context: RequestContext
    private let session: FetchSession
    private let byteCountMax: Int
    private let isByLink: Bool
    private let crossing: RackCrossing
    private var topics: [FetchResponse.FetchableTopicResponse] = []
    private var records: [FetchedRecords] = []
    private var leaders = CurrentLeaders()
    private var byteCount = 0
    private var lastTopic: FetchTopic?

    init(to request: FetchRequest, _ context: RequestContext, in session: FetchSession, byteCountMax: Int) {
        (self.request, self.context, self.session, self.byteCountMax) = (request, context, session, byteCountMax)
        let shard = context.connection.shard
        // A link's bytes are metered at its target, and it is none of the topic's consumers. Any client can take a
        // link's client id, so the login must also have a right that no team's application has.
        isByLink =
            context.clientID?.hasPrefix(Link.clientIDPrefix) == true
            && shard.allows(context.connection.client, .describe)
        crossing = request.rackID.isEmpty ? context.crossing : RackCrossing(from: request.rackID, to: shard.node.rack)
        self.shard = shard
    }

    /// An incremental response leaves the partition out if the client knows all of the outcome.
    mutating func add(_ outcome: FetchReport.Outcome, of partition: SessionPartition) {
        var data = FetchResponse.PartitionData()
        data.partitionIndex = partition.wanted.target.index.rawValue
        (data.records, data.abortedTransactions) = (.inline(.empty), request.isolationLevel == 1 ? [] : nil)
        // After an error, the next success is news.
        let known = partition.sent.take()
        switch outcome {
        case .success(var read):
            if context.connection.mistakesEmptyBatches { EmptyBatches.replace(in: &read) }
            let offsets = (read.highWatermark, read.lastStableOffset, read.logStartOffset)
            if !outcome.endsLongPoll { partition.sent = offsets }
            // The first records always fit, so that a consumer gets past a batch larger than its limit (KIP-74).
            if case let count = read.records.byteCount, count > 0, byteCount == 0 || byteCount + count <= byteCountMax {
                addRecords(read, of: partition, to: &data)
            } else if session.isIncremental, !outcome.endsLongPoll, let known, known == offsets {
                return
            }
            data.highWatermark = read.highWatermark.rawValue
            data.lastStableOffset = read.lastStableOffset.rawValue
            data.logStartOffset = read.logStartOffset.rawValue
            if let preferred = read.preferredReplica { data.preferredReadReplica = preferred.rawValue }
            if let divergence = read.divergence, context.version >= 12 {
                data.divergingEpoch.epoch = divergence.epoch.rawValue
                data.divergingEpoch.endOffset = divergence.endOffset.rawValue
            }
        case .failure(let failure):
            (data.errorCode, data.highWatermark) = (failure.kafkaCode.rawValue, -1)
            if case .offsetNotAvailable = failure, let id = partition.wanted.address.id,
                context.connection.logEndChecks.isOutOfRange(partition.wanted.target.fetchOffset, in: id, context)
            {
                data.errorCode = ErrorCode.offsetOutOfRange.rawValue
            }
            if context.version >= 16,
                let leader = leaders.leader(of: partition.wanted.address, refused: failure.kafkaCode, to: context)
            {
                data.currentLeader = FetchResponse.LeaderIdAndEpoch(leader)
            }
        }
        add(data, of: partition.wanted.target.topic)
    }

    func send() {
        // The cluster's own processes and tools read over RPC.
        if crossing == .unknown, byteCount > 0, context.connection.listener != nil, !isByLink {
            KafkaService.of(shard).racklessReaders.note(context.connection.client, at: context.arrival)
        }
        var response = FetchResponse()
        response.nodeEndpoints = leaders.endpoints(reachedBy: context.connection).map { FetchResponse.NodeEndpoint($0) }
        (response.sessionID, response.responses) = (session.id, topics)
        context.respond(response, records: records)
    }

    private mutating func addRecords(
        _ read: PartitionRead, of partition: SessionPartition, to data: inout FetchResponse.PartitionData
    ) {
        data.records = .external(byteCount: read.records.byteCount)
        data.abortedTransactions? += read.abortedTransactions.map { FetchResponse.AbortedTransaction($0) }
        records.append(read.records)
        byteCount += read.records.byteCount
        session.moveToEnd(partition)
        if let id = partition.wanted.address.id { meter(read, of: id, from: partition.wanted.target.fetchOffset) }
    }

    /// Leaves out the withheld records, so that the completeness audit does not take them for read.
    private func meter(_ read: PartitionRead, of id: PartitionID, from start: Offset) {
        guard let usage = shard.usage else { return }
        // Only the source can tell whether a link's bytes leave their rack.
        guard !isByLink else { return usage.transfers.sent(read.records.byteCount, of: id.topic, to: "", crossing) }
        func note(_ offsets: Range<Offset>, byteCount: Int) {
            usage.sent(offsets, byteCount: byteCount, of: id, to: context.connection.client, crossing)
        }
        guard !read.withheld.isEmpty else { return note(start..<read.nextOffset, byteCount: read.records.byteCount) }
        for (place, offsets) in read.offsets(from: start).enumerated() where place == 0 || !offsets.isEmpty {
            note(offsets, byteCount: place == 0 ? read.records.byteCount : 0)
        }
    }

    private mutating func add(_ data: FetchResponse.PartitionData, of topic: FetchTopic) {
        if lastTopic != topic {
            var response = FetchResponse.FetchableTopicResponse()
            switch topic {
            case .id(let id): response.topicID = id
            case .name(let name): response.topic = name
            }
            topics.append(response)
            lastTopic = topic
        }
        topics[topics.count - 1].partitions.append(data)
    }
}

extension FetchResponse.AbortedTransaction {
    fileprivate init(_ aborted: AbortedTransaction) {
        self.init()
        producerID = aborted.producerID.rawValue
        firstOffset = aborted.firstOffset.rawValue
    }
}
