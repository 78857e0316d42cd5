// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Primitives
internal import Shard
internal import StorageEngine

/// Builds a fetch response, and meters its records.
struct FetchAnswer {
    /// Up to this size, copying the records into the encoding costs less than sending them apart from it.
    private static let inlineByteCountMax = 4096

    private let route: FetchRoute
    private let session: FetchSession
    private var topics: [FetchResponse.FetchableTopicResponse] = []
    private var records: [FetchedRecords] = []
    private var leaders = CurrentLeaders()
    private var byteCount = 0
    private var lastTopic: FetchTopic?

    init(by route: FetchRoute, in session: FetchSession) { (self.route, self.session) = (route, session) }

    /// An incremental response leaves the partition out if the client knows all of the outcome.
    mutating func add(
        _ outcome: consuming FetchReport.Outcome, of partition: SessionPartition, _ context: RequestContext
    ) {
        var data = FetchResponse.PartitionData()
        data.partitionIndex = partition.wanted.target.index.rawValue
        (data.records, data.abortedTransactions) = (.inline(.empty), route.head.readsCommitted ? [] : nil)
        // After an error, the next success is news.
        let (known, endsLongPoll) = (partition.sent.take(), outcome.endsLongPoll)
        switch consume outcome {
        case .success(var read):
            if context.connection.mistakesEmptyBatches { EmptyBatches.replace(in: &read) }
            let offsets = (read.highWatermark, read.lastStableOffset, read.logStartOffset)
            if !endsLongPoll { partition.sent = offsets }
            // The first records always fit, so that a consumer gets past a batch larger than its limit (KIP-74).
            if case let count = read.records.byteCount, count > 0,
                byteCount == 0 || byteCount + count <= route.head.byteCountMax
            {
                addRecords(read, of: partition, to: &data)
                meter(read, of: partition, sentTo: context.connection)
            } else if session.isIncremental, !endsLongPoll, let known, known == offsets {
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

    func send(_ context: RequestContext) {
        // The cluster's own processes and tools read over RPC.
        if route.crossing == .unknown, byteCount > 0, context.connection.listener != nil, !route.isByLink {
            context.connection.kafka.racklessReaders.note(context.connection.client, at: context.arrival)
        }
        context.connection.row?.count(readBytes: byteCount)
        var response = FetchResponse()
        response.nodeEndpoints = leaders.endpoints(reachedBy: context.connection).map { FetchResponse.NodeEndpoint($0) }
        (response.sessionID, response.responses) = (session.id, topics)
        context.respond(response, records: records)
    }

    private mutating func addRecords(
        _ read: PartitionRead, of partition: SessionPartition, to data: inout FetchResponse.PartitionData
    ) {
        byteCount += read.records.byteCount
        if byteCount <= Self.inlineByteCountMax, case .bytes(let bytes) = read.records {
            data.records = .inline(bytes)
        } else {
            data.records = .external(byteCount: read.records.byteCount)
            records.append(read.records)
        }
        for aborted in read.abortedTransactions { data.abortedTransactions?.append(.init(aborted)) }
        session.moveToEnd(partition)
    }

    /// Leaves out the withheld records, so that the completeness audit does not take them for read.
    private func meter(_ read: PartitionRead, of partition: SessionPartition, sentTo connection: KafkaConnection) {
        guard let id = partition.wanted.address.id else { return }
        connection.row?.note(read: id.topic)
        guard let usage = connection.shard.usage else { return }
        let (start, crossing) = (partition.wanted.target.fetchOffset, route.crossing)
        // Only the source can tell whether a link's bytes leave their rack.
        guard !route.isByLink else {
            return usage.transfers.sent(read.records.byteCount, of: id.topic, to: "", crossing)
        }
        func note(_ offsets: Range<Offset>, byteCount: Int) {
            usage.sent(offsets, byteCount: byteCount, of: id, to: connection.client, crossing)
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
