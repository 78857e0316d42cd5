// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Primitives
internal import Shard
internal import ShareGroups

/// A ShareFetch under way. It is answered when its acknowledgements are durable and it has records or has waited long
/// enough.
///
/// It asks the shards of its partitions one after the other, each for what the response still has room for. Those that
/// have nothing keep watching.
final class SharePoll {
    /// What the response says about one partition.
    private struct Entry {
        var delivery: ShareWatch.Delivery?
        var failure: ShareFailure?
        var acknowledgeFailure: ShareFailure?
    }

    private let shard: BrokerShard
    private let context: RequestContext
    private let session: OpenShareSession
    private var terms: ShareWatch.Terms
    private let responseByteCountMax: Int
    private var entries: [PartitionID: Entry] = [:]
    /// The deliveries that may not be sent yet.
    private var unsaved: Set<PartitionID> = []
    /// The topics that the client may only read masked.
    private var maskedTopics: Set<TopicID> = []
    /// The shards that have not been asked yet, and those that have.
    private var unasked: ArraySlice<(shard: Int, partitions: [PartitionID])> = []
    private var asked: [Int] = []
    private var isSeeking = true
    private var isAcknowledging = true
    private var isAnswered = false
    private var deadline = Instant.distantFuture
    private var timer: TimerID?
    /// The generation of the access rules that the partitions were checked against.
    private let securityGeneration: UInt64
    private var kafka: KafkaService { .of(shard) }

    init(_ request: ShareFetchRequest, in session: OpenShareSession, _ context: RequestContext, on shard: BrokerShard) {
        (self.shard, self.context, self.session) = (shard, context, session)
        securityGeneration = KafkaService.of(shard).securityGeneration
        let wantsRecords = !request.isRenewAck && request.maxBytes > 0
        // A member does not wait for room, because its request also carries acknowledgements.
        responseByteCountMax = min(
            context.fetchByteCountMax(asked: request.maxBytes, on: shard),
            max(ResponseBudget.smallByteCount, context.connection.account.room()))
        terms = ShareWatch.Terms(
            group: session.name.group, session: session.state.id, client: context.connection.client,
            appetite: Appetite(
                recordCount: wantsRecords ? Int64(request.maxRecords) : 0, isExact: request.shareAcquireMode == 1),
            byteCountMax: responseByteCountMax)
        // As in Kafka, the first response of a session names all its partitions, and later ones those with news.
        guard request.shareSessionEpoch == ShareSession.openingEpoch else { return }
        for id in session.state.partitionsInTurn { entries[id] = Entry() }
    }

    func begin(acknowledging acknowledgements: [PartitionAcknowledgements], until deadline: Instant) {
        session.poll?.stopSeeking()
        (session.poll, self.deadline) = (self, deadline)
        session.acknowledge(acknowledgements, context, on: shard) { [self] outcomes in
            for (id, failure) in outcomes { entries[id, default: Entry()].acknowledgeFailure = failure }
            isAcknowledging = false
            answerIfReady()
        }
        unasked = (terms.hasRoom ? readable(session.state.partitionsInTurn) : []).byOwner(on: shard)[...]
        if unasked.isEmpty { stopSeeking() } else { askNext() }
    }

    /// Sends no records, because the session is ending.
    func giveUp() {
        for id in entries.keys.sorted() { withdraw(id) }
        stopSeeking()
    }

    /// The partitions that exist and that the client may read. The others get their errors.
    private func readable(_ partitions: [PartitionID]) -> [PartitionID] {
        let gate = context.gate(on: shard)
        defer { gate?.tell() }
        let barred = kafka.fence.destination(of: context).map {
            $0.barred(partitions.lazy.map(\.topic), of: context, on: shard)
        }
        return partitions.filter { id in
            let refusal = barred?.contains(id.topic) == true ? ShareFailure(.topicAuthorizationFailed) : nil
            let reading = gate?.reading(of: .id(id.topic))
            if case .masked? = reading { maskedTopics.insert(id.topic) }
            let failure = ShareFailure.ofReading(id, reading, on: shard) ?? refusal
            guard let failure = failure ?? ShareFailure.ofEntrance(to: id, context) else { return true }
            withdraw(id)
            entries[id, default: Entry()].failure = failure
            return false
        }
    }

    // MARK: Seeking

    private func askNext() {
        guard terms.hasRoom, let (owner, partitions) = unasked.popFirst() else {
            return terms.isEmpty && shard.now < deadline ? wait() : stopSeeking()
        }
        asked.append(owner)
        var part = terms
        (part.partitions, part.rate) = (partitions, owner == shard.index ? nil : context.rates?.request)
        let home = shard.index
        let carried = LoopConfined(self, home: home)
        shard.tell(owner) { [part] shard in
            ShareWatch.begin(on: shard, part) { report in shard.tell(home) { carried.value(on: $0).take(report) } }
        }
    }

    private func take(_ report: ShareWatch.Report) {
        switch report {
        case .acquired(let id, let delivery):
            // Watches on several shards may wake at once, each with the room of an empty response.
            let fits =
                terms.hasRoom && delivery.bytes.count <= terms.byteCountMax
                && (delivery.recordCount <= terms.appetite.recordCount || !terms.appetite.isExact)
            guard isSeeking, terms.isEmpty || fits else { return withdraw(delivery.records, of: id) }
            terms.makeRoom(for: delivery)
            entries[id, default: Entry()].delivery = delivery
            unsaved.insert(id)
        case .saved(let id, let refusal):
            guard unsaved.remove(id) != nil else { return }
            if refusal != nil { entries[id]?.delivery = nil }
            answerIfReady()
        case .refused(let id, let refusal): entries[id, default: Entry()].failure = ShareFailure(refusal)
        case .unreadable(let id, let failure): entries[id, default: Entry()].failure = ShareFailure(failure.kafkaCode)
        case .looked(let isLast):
            if isLast { deadline = shard.now }
            if isSeeking { askNext() }
        }
    }

    private func wait() {
        guard timer == nil else { return }
        kafka.metrics.waitingFetchCount += 1
        timer = shard.schedule(at: deadline) { [self] in stopSeeking() }
    }

    private func stopSeeking() {
        if isSeeking {
            isSeeking = false
            if let timer {
                kafka.metrics.waitingFetchCount -= 1
                shard.cancel(timer)
            }
            for owner in asked { shard.tell(owner) { [id = terms.session] in $0.queues.endWatch(of: id) } }
        }
        answerIfReady()
    }

    private func withdraw(_ id: PartitionID) {
        unsaved.remove(id)
        if let delivery = entries[id]?.delivery.take() { withdraw(delivery.records, of: id) }
    }

    private func withdraw(_ records: [AcquiredRecords], of id: PartitionID) {
        let (key, session) = (ShareKey(terms.group, id), terms.session)
        shard.tell(shard.shard(of: id)) { $0.queues.withdraw(records, in: key, from: session) }
    }

    // MARK: Answering

    private func answerIfReady() {
        guard !isSeeking, !isAcknowledging, unsaved.isEmpty, !isAnswered else { return }
        isAnswered = true
        checkAccessAgain()
        if maskedTopics.isEmpty { respond() } else { mask() }
    }

    /// The client may have lost its permission while it was waiting.
    private func checkAccessAgain() {
        guard securityGeneration != kafka.securityGeneration else { return }
        let ids = entries.keys.sorted()
        let mayRead = context.gate(on: shard)?.refusal(.read, .group, terms.group.rawValue) == nil
        if mayRead { _ = readable(ids) } else { ids.forEach(withdraw) }
    }

    private func mask() {
        let known = maskedTopics
        // In the session's order, so that each partition gets its turn when there is no room for all.
        let places = Dictionary(zip(session.state.partitionsInTurn, 0...)) { first, _ in first }
        let ids = entries.keys.filter { known.contains($0.topic) }
            .sorted { (places[$0] ?? 0, $0) < (places[$1] ?? 0, $1) }
        let runs = ids.compactMap { id in entries[id]?.delivery.map { MaskingRun($0, of: id) } }
        shard.masking.mask(
            runs, byteCountMax: responseByteCountMax, for: terms.client, charging: context.rates?.request
        ) { [self] results in
            checkAccessAgain()
            for id in entries.keys.sorted() where maskedTopics.contains(id.topic) && !known.contains(id.topic) {
                withdraw(id)
            }
            for (run, result) in zip(runs, results) { deliver(result, of: run.partition) }
            respond()
        }
    }

    /// Replaces a delivery. A withheld record goes back, because the member could not acknowledge it.
    private func deliver(_ masked: MaskedRun, of id: PartitionID) {
        guard let whole = entries[id]?.delivery.take() else { return }
        let (delivery, withheld, unsent) = whole.replaced(by: masked)
        entries[id]?.delivery = delivery
        if masked.isDeferred { entries[id]?.failure = ShareFailure(ReadFailure.notMasked.kafkaCode) }
        if !unsent.isEmpty { withdraw(unsent, of: id) }
        guard !withheld.isEmpty else { return }
        let (key, session) = (ShareKey(terms.group, id), terms.session)
        shard.tell(shard.shard(of: id)) { $0.queues.withhold(withheld, in: key, from: session) }
    }

    private func respond() {
        var response = ShareFetchResponse()
        var records: [FetchedRecords] = []
        var leaders = CurrentLeaders()
        for (id, entry) in entries.sorted(by: { $0.key < $1.key }) {
            if response.responses.last?.topicID != id.topic {
                var topic = ShareFetchResponse.TopicData()
                topic.topicID = id.topic
                response.responses.append(topic)
            }
            response.responses[response.responses.count - 1].partitions.append(answer(entry, of: id, &leaders))
            guard let delivery = entry.delivery else { continue }
            records.append(.bytes(delivery.bytes))
            meter(delivery, of: id)
        }
        entries = [:]
        response.acquisitionLockTimeoutMs = session.lockMilliseconds(on: shard)
        response.nodeEndpoints = leaders.endpoints(reachedBy: context.connection).map { .init($0) }
        context.respond(response, records: records)
    }

    private func answer(
        _ entry: Entry, of id: PartitionID, _ leaders: inout CurrentLeaders
    ) -> ShareFetchResponse.PartitionData {
        var partition = ShareFetchResponse.PartitionData()
        partition.partitionIndex = id.index.rawValue
        partition.records = entry.delivery.map { .external(byteCount: $0.bytes.count) } ?? .inline(.empty)
        partition.acquiredRecords = (entry.delivery?.records ?? []).map { records in
            var acquired = ShareFetchResponse.AcquiredRecords()
            acquired.firstOffset = records.offsets.lowerBound.rawValue
            acquired.lastOffset = records.offsets.upperBound.rawValue - 1
            acquired.deliveryCount = records.deliveryCount
            return acquired
        }
        // A client drops the records of a partition that has an error.
        let failure = entry.delivery == nil ? entry.failure : nil
        if let failure { (partition.errorCode, partition.errorMessage) = (failure.code.rawValue, failure.message) }
        if let failure = entry.acknowledgeFailure {
            (partition.acknowledgeErrorCode, partition.acknowledgeErrorMessage) = (
                failure.code.rawValue, failure.message
            )
        }
        if let code = (failure ?? entry.acknowledgeFailure)?.code,
            let leader = leaders.leader(of: .known(id), refused: code, to: context)
        {
            partition.currentLeader = .init(leader)
        }
        return partition
    }

    private func meter(_ delivery: ShareWatch.Delivery, of id: PartitionID) {
        context.connection.row?.note(read: id.topic)
        context.connection.row?.count(readBytes: delivery.bytes.count)
        for (place, records) in delivery.records.enumerated() {
            shard.usage?.sent(
                records.offsets, byteCount: place == 0 ? delivery.bytes.count : 0, of: id, to: terms.client,
                context.crossing)
        }
    }
}
