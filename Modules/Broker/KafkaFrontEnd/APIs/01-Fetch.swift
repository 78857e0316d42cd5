// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Governance
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import StorageEngine

struct FetchHandler {
    let shard: BrokerShard
    private var kafka: KafkaService { .of(shard) }

    func handle(_ request: FetchRequest, _ context: RequestContext) {
        // Replicas use the framed RPC, so a client that claims to be a replica is refused (CVE-2018-1288).
        guard request.replicaID < 0, request.replicaState.replicaID < 0 else {
            return refuseFetch(.clusterAuthorizationFailed, context)
        }
        let usesTopicIDs = context.version >= 13
        let targets = request.topics.flatMap { topic in
            topic.partitions.map { FetchTarget($0, of: topic, usesTopicID: usesTopicIDs) }
        }
        let forgotten = request.forgottenTopicsData.flatMap { topic in
            topic.partitions.map {
                (usesTopicIDs ? FetchTopic.id(topic.topicID) : .name(topic.topic), PartitionIndex($0))
            }
        }
        do throws(FetchSessions.Refusal) {
            let fetch =
                context.version < 7 || !targets.allSatisfy(\.topic.canExist)
                ? .sessionless(targets)
                : try kafka.sessions.begin(
                    session: request.sessionID, epoch: request.sessionEpoch, targets: targets, forgotten: forgotten,
                    usesTopicIDs: usesTopicIDs, at: shard.now)
            let poll = LongPoll(shard: shard, context: context, request: request, fetch: fetch)
            poll.read()
        } catch {
            refuseFetch(error.kafkaCode, context)
        }
    }

    private func refuseFetch(_ code: ErrorCode, _ context: RequestContext) {
        var response = FetchResponse()
        response.errorCode = code.rawValue
        context.respond(response, records: [])
    }
}

extension FetchTopic {
    /// Whether the name is short enough for a topic. Sessions store no longer names, which would waste memory.
    fileprivate var canExist: Bool {
        guard case .name(let name) = self else { return true }
        return name.utf8.count <= TopicName.byteCountMax
    }
}

extension FetchTarget {
    init(
        _ partition: FetchRequest.FetchPartition, of topic: FetchRequest.FetchTopic, usesTopicID: Bool
    ) {
        self.init(
            topic: usesTopicID ? .id(topic.topicID) : .name(topic.topic), index: PartitionIndex(partition.partition),
            fetchOffset: Offset(partition.fetchOffset), byteCountMax: max(0, Int(partition.partitionMaxBytes)),
            currentLeaderEpoch: LeaderEpoch(partition.currentLeaderEpoch),
            lastFetchedEpoch: LeaderEpoch(partition.lastFetchedEpoch))
    }
}

/// A fetch request that is answered when enough bytes are available or its wait time has passed.
final class LongPoll {
    private typealias Outcome = FetchWatch.Outcome

    private let shard: BrokerShard
    private let context: RequestContext
    private let request: FetchRequest
    private let fetch: FetchSessions.Fetch
    private var addresses: [ResolvedPartition] = []
    /// The places in `addresses` of the partitions that the client may only read masked.
    private var maskedPlaces: [Int] = []
    /// The generation of the access rules that `addresses` were checked against.
    private var securityGeneration: UInt64 = 0
    private var deadlineTimer: TimerID?
    private let deadline: Instant
    /// One for each shard that owns some of the partitions.
    private var parts: [FetchPart] = []
    private var kafka: KafkaService { .of(shard) }

    init(shard: BrokerShard, context: RequestContext, request: FetchRequest, fetch: FetchSessions.Fetch) {
        self.shard = shard
        self.context = context
        self.request = request
        self.fetch = fetch
        let wait = min(Int64(max(0, request.maxWaitMs)), shard.limits.fetchWaitMillisecondsMax)
        deadline = shard.now.advanced(byMilliseconds: wait)
        lookUpAddresses()
    }

    private func lookUpAddresses() {
        securityGeneration = kafka.securityGeneration
        let gate = context.gate(on: shard)
        maskedPlaces = []
        addresses = fetch.targets.indices.map { place in
            let target = fetch.targets[place]
            switch gate?.reading(of: target.topic) ?? .full {
            case .full: break
            case .masked: maskedPlaces.append(place)
            case .refused(let code): return .refused(code)
            }
            switch target.topic {
            case .id(let id): return shard.resolve(id, target.index.rawValue)
            case .name(let name): return shard.resolve(name, target.index.rawValue)
            }
        }
        gate?.tell()
        guard let destination = kafka.fence.destination(of: context) else { return }
        let barred = destination.barred(addresses.lazy.compactMap(\.id?.topic), of: context, on: shard)
        // A mirror fetches with version 12 or later. A drill uses an older one for its samples, and keeps none of them.
        let mirrored = context.version >= 12 ? addresses.compactMap(\.id?.topic) : []
        let unprotected = destination.unprotected(mirrored, in: request.clusterID, on: shard)
        guard !barred.isEmpty || !unprotected.isEmpty else { return }
        for (place, address) in addresses.enumerated() {
            guard let topic = address.id?.topic, barred.contains(topic) || unprotected.contains(topic) else { continue }
            // An earlier release would take another code for a lost source.
            let mayPass = !barred.contains(topic) && request.clusterID != nil
            addresses[place] = .refused(mayPass ? .invalidConfig : destination.refusalCode)
        }
    }

    /// From version 11 on, a consumer can send its rack and read from a follower (KIP-392).
    private var reader: RecordReader {
        RecordReader(
            mayReadFollower: context.version >= 11, readsCommitted: readsCommitted,
            rack: request.rackID.isEmpty ? nil : request.rackID, deadline: deadline)
    }

    private var readsCommitted: Bool { request.isolationLevel == 1 }

    private var byteCountMax: Int { context.fetchByteCountMax(asked: request.maxBytes, on: shard) }
    private var byteCountMin: Int { min(Int(request.minBytes), byteCountMax) }

    /// Has each shard read its partitions. The fetch is answered when all have reported and there is enough.
    func read() {
        for part in parts { part.end() }
        // The client may have lost its permission while it was waiting.
        if securityGeneration != kafka.securityGeneration { lookUpAddresses() }
        var places = Array(repeating: [Int](), count: shard.node.shardCount)
        for (place, address) in addresses.enumerated() {
            places[address.id.map { shard.shard(of: $0) } ?? shard.index].append(place)
        }
        var fresh: [FetchPart] = []
        parts = []
        for (owner, places) in places.enumerated() where !places.isEmpty {
            let terms = FetchWatch.Terms(
                asked: places.map { (addresses[$0], fetch.targets[$0]) }, reader: reader, byteCountMin: byteCountMin,
                byteCountMax: byteCountMax, rate: owner == shard.index ? nil : context.rates?.request)
            let resumed = context.connection.pausedFetch.resume(owner, for: self, terms, at: places)
            let part = resumed ?? FetchPart(of: self, terms, at: places, owner: owner, on: shard)
            if resumed == nil { fresh.append(part) }
            parts.append(part)
        }
        context.connection.pausedFetch.end()
        guard !parts.isEmpty else { return finish([]) }
        guard !fresh.isEmpty else { return decide() }
        for part in fresh { part.begin() }
    }

    /// Answers the fetch if all parts have reported and there is enough.
    func decide() {
        var (byteCount, isFinal) = (0, false)
        for part in parts {
            guard let report = part.report else { return }
            byteCount += report.outcomes.reduce(0) { $0 + $1.recordByteCount }
            isFinal = isFinal || report.isFinal
        }
        guard context.connection.isOpen else { return finish([]) }
        if securityGeneration != kafka.securityGeneration { return read() }
        guard isFinal || byteCount >= byteCountMin || shard.isDraining else { return wait() }
        var outcomes = Array(repeating: Outcome.failure(.unknownPartition), count: addresses.count)
        for part in parts {
            for (place, outcome) in zip(part.places, part.report?.outcomes ?? []) { outcomes[place] = outcome }
        }
        finish(outcomes)
    }

    // MARK: Waiting

    private func wait() {
        guard deadlineTimer == nil else { return }
        kafka.metrics.waitingFetchCount += 1
        deadlineTimer = shard.schedule(at: deadline) { [self] in read() }
    }

    // MARK: Answering

    private func finish(_ outcomes: [Outcome]) {
        if let deadlineTimer = deadlineTimer.take() {
            kafka.metrics.waitingFetchCount -= 1
            shard.cancel(deadlineTimer)
        }
        context.connection.pausedFetch.keep(parts)
        parts = []
        guard context.connection.isOpen else { return context.connection.pausedFetch.end() }
        if maskedPlaces.isEmpty { respond(outcomes) } else { mask(outcomes) }
    }

    /// Masks last, so that watches, sessions and every source of records need not know of masks.
    private func mask(_ outcomes: [Outcome]) {
        var (places, runs): ([Int], [MaskingRun]) = ([], [])
        for place in maskedPlaces where outcomes[place].recordByteCount > 0 {
            guard let id = addresses[place].id, case .success(let read) = outcomes[place] else { continue }
            places.append(place)
            runs.append(
                MaskingRun(
                    read.records, of: id, until: read.nextOffset, room: fetch.targets[place].byteCountMax,
                    highWatermark: read.highWatermark))
        }
        shard.masking.mask(
            runs, byteCountMax: byteCountMax, for: context.connection.client, charging: context.rates?.request
        ) { [self, checked = (addresses, maskedPlaces)] results in
            guard context.connection.isOpen else { return }
            if securityGeneration != kafka.securityGeneration { lookUpAddresses() }
            guard checked == (addresses, maskedPlaces) else { return read() }
            var outcomes = outcomes
            for (place, result) in zip(places, results) { outcomes[place] = outcomes[place].flatMap(result.replacing) }
            if case .incremental(let session, _) = fetch, let next = results.firstIndex(where: \.isLeftOut) {
                let target = fetch.targets[places[next]]
                kafka.sessions.ended(session: session, exhaustedAt: target.topic, target.index)
            }
            respond(outcomes)
        }
    }

    private func respond(_ outcomes: [Outcome]) {
        var answer = FetchAnswer(byteCountMax: byteCountMax)
        for (place, outcome) in outcomes.enumerated() {
            add(fetch.targets[place], at: addresses[place], outcome, to: &answer)
        }
        var response = FetchResponse()
        response.nodeEndpoints = answer.leaders.endpoints(reachedBy: context.connection)
            .map { FetchResponse.NodeEndpoint($0) }
        response.sessionID = fetch.session
        response.responses = answer.topics
        context.respond(response, records: answer.records)
    }

    /// A link's bytes are metered at its target, and it is none of the topic's consumers. Any client can take a link's
    /// client id, so the login must also have a right that no team's application has.
    private var isByLink: Bool {
        context.clientID?.hasPrefix(Link.clientIDPrefix) == true && shard.allows(context.connection.client, .describe)
    }

    /// Leaves out the withheld records, so that the completeness audit does not take them for read.
    private func meter(_ read: PartitionRead, of id: PartitionID, from start: Offset) {
        guard let usage = shard.usage else { return }
        func note(_ offsets: Range<Offset>, byteCount: Int) {
            usage.sent(offsets, byteCount: byteCount, of: id, to: context.connection.client, in: request.rackID)
        }
        guard !read.withheld.isEmpty else { return note(start..<read.nextOffset, byteCount: read.records.byteCount) }
        for (place, offsets) in read.offsets(from: start).enumerated() where place == 0 || !offsets.isEmpty {
            note(offsets, byteCount: place == 0 ? read.records.byteCount : 0)
        }
    }

    private func add(
        _ target: FetchTarget, at address: ResolvedPartition, _ outcome: Outcome, to answer: inout FetchAnswer
    ) {
        var partition = FetchResponse.PartitionData()
        partition.partitionIndex = target.index.rawValue
        var records = FetchedRecords.none
        var state = FetchedState()
        var aborted: [FetchResponse.AbortedTransaction] = []
        switch outcome {
        case .success(var read):
            if context.connection.mistakesEmptyBatches { EmptyBatches.replace(in: &read) }
            state = FetchedState(
                highWatermark: read.highWatermark, lastStableOffset: read.lastStableOffset,
                logStartOffset: read.logStartOffset)
            partition.highWatermark = read.highWatermark.rawValue
            partition.lastStableOffset = read.lastStableOffset.rawValue
            partition.logStartOffset = read.logStartOffset.rawValue
            if let preferred = read.preferredReplica { partition.preferredReadReplica = preferred.rawValue }
            if let divergence = read.divergence, context.version >= 12 {
                partition.divergingEpoch.epoch = divergence.epoch.rawValue
                partition.divergingEpoch.endOffset = divergence.endOffset.rawValue
            }
            if answer.hasRoom(for: read.records.byteCount) {
                records = read.records
                if records.byteCount > 0, !isByLink, let id = address.id {
                    meter(read, of: id, from: target.fetchOffset)
                }
                aborted = read.abortedTransactions.map { FetchResponse.AbortedTransaction($0) }
            } else if case .incremental(let session, _) = fetch {
                kafka.sessions.ended(session: session, exhaustedAt: target.topic, target.index)
            }
        case .failure(let failure):
            partition.errorCode = failure.kafkaCode.rawValue
            partition.highWatermark = -1
            if context.version >= 16,
                let leader = answer.leaders.leader(of: address, refused: failure.kafkaCode, by: shard)
            {
                partition.currentLeader = FetchResponse.LeaderIdAndEpoch(leader)
            }
        }
        if fetch.session != 0 {
            let hasNews = kafka.sessions.hasNews(
                session: fetch.session, target.topic, target.index, state: state, recordByteCount: records.byteCount,
                failed: partition.errorCode != 0 || partition.preferredReadReplica >= 0)
            if case .incremental = fetch, !hasNews { return }
        }
        partition.abortedTransactions = readsCommitted ? aborted : nil
        answer.add(partition, records, of: target.topic)
    }
}

/// Builds a fetch response.
private struct FetchAnswer {
    private(set) var topics: [FetchResponse.FetchableTopicResponse] = []
    private(set) var records: [FetchedRecords] = []
    var leaders = CurrentLeaders()
    private var byteCount = 0
    private var lastTopic: FetchTopic?
    private let byteCountMax: Int

    init(byteCountMax: Int) { self.byteCountMax = byteCountMax }

    /// The first records always fit, so that a consumer gets past a batch that is larger than its limit (KIP-74).
    func hasRoom(for count: Int) -> Bool { byteCount == 0 || byteCount + count <= byteCountMax }

    mutating func add(_ partition: FetchResponse.PartitionData, _ run: FetchedRecords, of topic: FetchTopic) {
        var partition = partition
        switch run {
        case .none: partition.records = .inline(.empty)
        case .bytes, .file:
            partition.records = .external(byteCount: run.byteCount)
            records.append(run)
        }
        byteCount += run.byteCount
        if lastTopic != topic {
            var response = FetchResponse.FetchableTopicResponse()
            switch topic {
            case .id(let id): response.topicID = id
            case .name(let name): response.topic = name
            }
            topics.append(response)
            lastTopic = topic
        }
        topics[topics.count - 1].partitions.append(partition)
    }
}

extension FetchResponse.AbortedTransaction {
    fileprivate init(_ aborted: AbortedTransaction) {
        self.init()
        producerID = aborted.producerID.rawValue
        firstOffset = aborted.firstOffset.rawValue
    }
}
