// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard

/// A fetch request that is answered when enough bytes are available or its wait time has passed.
final class LongPoll {
    private let shard: BrokerShard
    private let context: RequestContext
    private let request: FetchRequest
    private let session: FetchSession
    private let byteCountMax: Int
    private let deadline: Instant
    private var deadlineTimer: TimerID?
    private var mayWait: Bool
    /// The generation of the access rules that the session was checked against.
    private var securityGeneration: UInt64 = 0
    /// The partitions that the response may have to name.
    private var news: [SessionPartition] = []
    private var kafka: KafkaService { .of(shard) }

    init(_ request: FetchRequest, _ context: RequestContext, in session: FetchSession, on shard: BrokerShard) {
        (self.request, self.context, self.session, self.shard) = (request, context, session, shard)
        let wait = min(Int64(max(0, request.maxWaitMs)), shard.limits.fetchWaitMillisecondsMax)
        deadline = shard.now.advanced(byMilliseconds: wait)
        byteCountMax = context.fetchByteCountMax(asked: request.maxBytes, on: shard)
        mayWait = wait > 0 && min(Int(request.minBytes), byteCountMax) > 0
    }

    private var byteCountMin: Int { min(Int(request.minBytes), byteCountMax) }

    /// The rack to which a consumer that names none is sent. Links and RPC clients name their rack whenever they can
    /// follow a redirect.
    private var inferredRack: String? {
        guard context.version >= 11, let rack = context.rack, context.connection.listener != nil,
            context.clientID?.hasPrefix(Link.clientIDPrefix) != true
        else { return nil }
        if let end = context.connection.steeringPausedUntil, context.arrival < end { return nil }
        return rack
    }

    /// A fetch that does not wait needs no message either if nothing has moved. Only if it asks for more than one byte
    /// can a report with too few records be on its way, which it would miss.
    func begin() { read(mayResume: mayWait || byteCountMin <= 1) }

    /// - Returns: Whether a partition is to be read in another way than before.
    @discardableResult
    private func authorize() -> Bool {
        securityGeneration = kafka.securityGeneration
        let access = FetchAccess(context: context, clusterID: request.clusterID, copiedKeyNeeds: request.copiedKeyNeeds)
        return session.resolve(by: access, on: shard)
    }

    /// Has each shard read what has moved.
    private func read(mayResume: Bool = false) {
        authorize()
        // From version 11 on, a consumer can send its rack and read from a follower (KIP-392).
        var reader = RecordReader(
            mayReadFollower: context.version >= 11, readsCommitted: request.isolationLevel == 1,
            rack: request.rackID.isEmpty ? inferredRack : request.rackID, deadline: deadline)
        reader.takesFiles = context.connection.listener?.securityProtocol.isEncrypted == false
        let terms = FetchOrder.Terms(
            reader: reader, byteCountMin: byteCountMin, byteCountMax: byteCountMax, rate: context.rates?.request)
        var ordered: [FetchPart] = []
        for case let part? in session.parts {
            part.begin(self, terms, mayResume: mayResume)
            if part.found == nil { ordered.append(part) }
        }
        guard !ordered.isEmpty else { return decide() }
        for part in ordered { part.sendOrder(for: context.connection) }
    }

    /// Answers the fetch if all parts have reported and there is enough.
    func decide() {
        var (byteCount, isFinal) = (0, !mayWait || session.count == 0 || shard.isDraining)
        for case let part? in session.parts {
            guard let found = part.found else { return }
            byteCount += found.byteCount
            isFinal = isFinal || found.isFinal
        }
        guard context.connection.isOpen else { return finish() }
        // The client may have lost its permission while it was waiting.
        if securityGeneration != kafka.securityGeneration || session.isCopying && authorize() { return read() }
        if isFinal || byteCount >= byteCountMin { finish() } else { wait() }
    }

    private func wait() {
        guard deadlineTimer == nil else { return }
        kafka.metrics.waitingFetchCount += 1
        deadlineTimer = shard.schedule(at: deadline) { [self] in
            mayWait = false
            read()
        }
    }

    private func finish() {
        if let deadlineTimer = deadlineTimer.take() {
            kafka.metrics.waitingFetchCount -= 1
            shard.cancel(deadlineTimer)
        }
        news = session.pause(after: news)
        if maybePauseSteering() { return read() }
        // A late report can replace the outcomes in the session while these are masked.
        let outcomes = news.map(\.outcome)
        if context.connection.isOpen, news.contains(where: \.isMasked) { mask(outcomes) } else { respond(outcomes) }
    }

    /// Counts the redirects that the consumer has not asked for, and stops them for a while if one is futile.
    private func maybePauseSteering() -> Bool {
        guard request.rackID.isEmpty, context.connection.isOpen, inferredRack != nil else { return false }
        var isFutile = false
        for partition in news {
            guard case .success(let read) = partition.outcome, read.preferredReplica != nil,
                let id = partition.wanted.address.id
            else { continue }
            let offset = partition.wanted.target.fetchOffset
            let position = RackSteering.Position(host: context.connection.client.host, partition: id, offset: offset)
            let hasRecords = offset < read.highWatermark
            if !kafka.steering.maybeRedirect(from: position, hasRecords: hasRecords, at: shard.now) { isFutile = true }
        }
        guard isFutile else { return false }
        context.connection.steeringPausedUntil = shard.now.advanced(byMilliseconds: RackSteering.pauseMilliseconds)
        return true
    }

    /// Masks last, so that watches, sessions and every source of records need not know of masks.
    private func mask(_ outcomes: [FetchReport.Outcome]) {
        var (places, runs): ([Int], [MaskingRun]) = ([], [])
        for (place, partition) in news.enumerated() where partition.isMasked && outcomes[place].recordByteCount > 0 {
            guard let id = partition.wanted.address.id, case .success(let read) = outcomes[place] else { continue }
            places.append(place)
            runs.append(
                MaskingRun(
                    read.records, of: id, until: read.nextOffset, room: partition.wanted.target.byteCountMax,
                    highWatermark: read.highWatermark))
        }
        shard.masking.mask(
            runs, byteCountMax: byteCountMax, for: context.connection.client, charging: context.rates?.request
        ) { [self] results in
            if securityGeneration != kafka.securityGeneration, authorize() { return read() }
            var outcomes = outcomes
            for (place, result) in zip(places, results) { outcomes[place] = outcomes[place].flatMap(result.replacing) }
            respond(outcomes)
        }
    }

    private func respond(_ outcomes: [FetchReport.Outcome]) {
        guard context.connection.isOpen else { return session.endFetch(of: news) }
        var answer = FetchAnswer(to: request, context, in: session, byteCountMax: byteCountMax)
        for place in news.indices { answer.add(outcomes[place], of: news[place]) }
        // The response can let the connection go on to the session's next fetch.
        session.endFetch(of: news)
        answer.send()
    }
}
