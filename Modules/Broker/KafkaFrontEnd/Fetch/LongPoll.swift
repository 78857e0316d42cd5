// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Primitives
internal import Shard

/// A fetch request that is answered when enough bytes are available or its wait time has passed.
final class LongPoll {
    private let shard: BrokerShard
    private let context: RequestContext
    private var route: FetchRoute
    private let session: FetchSession
    private let deadline: Instant
    private var deadlineTimer: TimerID?
    private var mayWait: Bool
    private var kafka: KafkaService { .of(shard) }

    init(
        _ context: RequestContext, by route: FetchRoute, in session: FetchSession, waitMilliseconds: Int32,
        on shard: BrokerShard
    ) {
        (self.context, self.route, self.session, self.shard) = (context, route, session, shard)
        let wait = min(Int64(max(0, waitMilliseconds)), shard.limits.fetchWaitMillisecondsMax)
        deadline = shard.now.advanced(byMilliseconds: wait)
        mayWait = wait > 0 && route.head.byteCountMin > 0
    }

    /// Nil unless the consumer is sent to a rack that it has not named.
    private var steeringTerms: FetchOrder.Terms? {
        guard let terms = route.steeringTerms else { return nil }
        if let end = context.connection.steeringPausedUntil, context.arrival < end { return nil }
        return terms
    }

    /// A fetch that does not wait needs no message either if nothing has moved. Only if it asks for more than one byte
    /// can a report with too few records be on its way, which it would miss.
    func begin() {
        session.resolve(by: route, context, on: shard)
        order(mayResume: mayWait || route.head.byteCountMin <= 1)
    }

    private var haveRulesChanged: Bool { route.authority.securityGeneration != kafka.securityGeneration }

    /// - Returns: Whether a partition is to be read in another way than before.
    @discardableResult
    private func authorizeAgain() -> Bool {
        route = FetchRoute.of(route.head, context, on: shard)
        return session.resolve(by: route, context, on: shard)
    }

    private func readAgain() {
        authorizeAgain()
        order(mayResume: false)
    }

    /// Has each shard read what has moved.
    private func order(mayResume: Bool) {
        let terms = steeringTerms ?? route.terms
        var last: FetchPart?
        for case let part? in session.parts {
            part.begin(self, terms, mayResume: mayResume)
            if part.found == nil { last = part }
        }
        guard let last else { return decide() }
        // The last report can end this fetch, and let the connection go on to the session's next one.
        for case let part? in session.parts where part.found == nil && part !== last {
            part.sendOrder(until: deadline, for: context.connection)
        }
        last.sendOrder(until: deadline, for: context.connection)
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
        if haveRulesChanged || route.isCopying && authorizeAgain() { return readAgain() }
        if isFinal || byteCount >= route.head.byteCountMin { finish() } else { wait() }
    }

    private func wait() {
        guard deadlineTimer == nil else { return }
        kafka.metrics.waitingFetchCount += 1
        deadlineTimer = shard.schedule(at: deadline) { [self] in
            mayWait = false
            readAgain()
        }
    }

    private func finish() {
        if let deadlineTimer = deadlineTimer.take() {
            kafka.metrics.waitingFetchCount -= 1
            shard.cancel(deadlineTimer)
        }
        session.pause()
        if maybePauseSteering() { return readAgain() }
        if context.connection.isOpen, session.news.contains(where: \.isMasked) { mask() } else { respond() }
    }

    /// Counts the redirects that the consumer has not asked for, and stops them for a while if one is futile.
    private func maybePauseSteering() -> Bool {
        guard steeringTerms != nil, context.connection.isOpen else { return false }
        var isFutile = false
        for partition in session.news {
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
    private func mask() {
        // A late report can replace the outcomes in the session while these are masked.
        let (news, outcomes) = (session.news, session.news.map(\.outcome))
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
            runs, byteCountMax: route.head.byteCountMax, for: context.connection.client,
            charging: context.rates?.request
        ) { [self] results in
            if haveRulesChanged, authorizeAgain() { return readAgain() }
            var outcomes = outcomes
            for (place, result) in zip(places, results) { outcomes[place] = outcomes[place].flatMap(result.replacing) }
            respond(with: outcomes)
        }
    }

    /// - Parameter masked: The outcomes to send in place of those that the session has.
    private func respond(with masked: [FetchReport.Outcome]? = nil) {
        guard context.connection.isOpen else { return session.endFetch() }
        var answer = FetchAnswer(by: route, in: session)
        for (place, partition) in session.news.enumerated() {
            answer.add(masked?[place] ?? partition.outcome, of: partition, context)
        }
        // The response can let the connection go on to the session's next fetch.
        session.endFetch()
        answer.send(context)
    }
}
