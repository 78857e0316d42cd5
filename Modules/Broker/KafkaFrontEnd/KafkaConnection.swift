// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import DequeModule
package import KafkaProtocol
internal import Metadata
package import Primitives
internal import Settings
package import Shard
internal import ShareGroups
package import Transport

/// One client's connection. Requests are processed as they arrive, and responses are sent in request order.
package final class KafkaConnection: FrameHandler {
    /// An unanswered request, with its response if that is ready but waits for earlier ones.
    private struct Slot {
        /// The size of the request.
        let byteCount: Int
        var answer: Answer?
        var charge: ResponseCharge?
        /// Whether `StoreRequests` accounts for the request, in place of the stream.
        var isSetAside = false
    }

    /// The response to one request.
    package enum Answer {
        /// Nothing: the client asked for none (acks=0).
        case none
        case bytes([UInt8])
        /// An encoded response whose `records` are inserted at `cuts` when it is sent.
        case records([UInt8], cuts: [RecordsCut], records: [FetchedRecords])

        /// What the client receives, size prefix included.
        var byteCount: Int {
            switch self {
            case .none: 0
            case .bytes(let bytes): bytes.count
            case .records(let bytes, let cuts, _): cuts.reduce(bytes.count) { $0 + $1.byteCount }
            }
        }

        /// Charges the memory and the descriptors that it holds until it is sent. Nil if it is small.
        fileprivate func charge(to connection: KafkaConnection) -> ResponseCharge? {
            var (byteCount, descriptorCount) = (byteCount, 0)
            guard byteCount > ResponseBudget.smallByteCount else { return nil }
            if case .records(_, _, let records) = self {
                for case .file(let file) in records {
                    byteCount -= file.byteCount
                    descriptorCount += 1
                }
            }
            let charge = ResponseCharge(to: connection.account)
            charge.set(byteCount: byteCount, descriptorCount: descriptorCount)
            return charge
        }

        /// A compact copy for queueing, which does not keep the shard's large encoding buffer alive.
        var waiting: Answer {
            switch self {
            case .none: self
            case .bytes(let bytes): .bytes(unsafe bytes.withUnsafeBytes { unsafe [UInt8]($0) })
            case .records(let bytes, let cuts, let records):
                .records(unsafe bytes.withUnsafeBytes { unsafe [UInt8]($0) }, cuts: cuts, records: records)
            }
        }
    }

    unowned let shard: BrokerShard
    private(set) var stream: (any ClientStream)?
    private var slots: Deque<Slot> = []
    private var firstSlot: UInt64 = 0
    /// The total size of the requests in `slots`.
    private var unansweredByteCount = 0
    /// Work that waits until all earlier requests are answered, by slot.
    private var inTurn: [UInt64: () -> Void] = [:]
    private var isTakingTurns = false
    private var isPaused = false
    private var isWritable = true
    private var isDraining = false
    private var mutedUntil: Instant?
    private var muteTimer: TimerID?
    /// Frames that were already read when the connection was muted or began to leave its shard.
    private var heldBack: Deque<SharedBytes> = []
    /// Present while the client is throttled, and for a short time after that.
    private var turnBudget: TurnBudget?
    /// The cached quotas of the most recent client id, valid for one quota generation.
    private var rates: (clientID: String, generation: UInt64, rates: ClientRates?)?
    /// The client's software name and version (KIP-511), for metrics and listings.
    package internal(set) var software = (name: "", version: "") {
        didSet { mistakesEmptyBatches = EmptyBatches.areMistaken(by: software) }
    }
    private(set) var mistakesEmptyBatches = false
    /// Where its requests are counted for the list of clients; nil while it is not listed.
    private(set) var row: ClientRow?
    /// When it may ask for a row again, after the list has had no room.
    private var unlistedUntil: Instant?
    /// Whether it has asked for a group's coordinator, which suggests that it wants to read.
    var hasSoughtGroup = false

    /// The listener that accepted the connection, or nil if it came over the framed RPC.
    let listener: KafkaListener?
    var decisions = AccessDecisions()
    var rack = ClientRack()
    /// Until then, the consumer is redirected only if it names its rack. See `RackSteering`.
    var steeringPausedUntil: Instant?
    var shareSessions: [OpenShareSession.Name: OpenShareSession] = [:]
    /// The session of the latest fetch. Only such a session keeps its watches.
    var fetchSession: FetchSession? { didSet { if oldValue !== fetchSession { oldValue?.detach() } } }
    var produceRoute: ProduceRoute?
    var fetchRoute: FetchRoute?
    /// Present once the client has produced, with a zone in its client id, to a topic that uses the store.
    var forwardOrigin: ForwardOrigin?
    private(set) lazy var logEndChecks = LogEndChecks()
    /// The client's identity, as far as it has been authenticated.
    package private(set) var client = ClientIdentity(host: "", listener: "")
    /// The account that the client's responses are charged to; nil before its first request.
    private var knownAccount: ResponseAccount?
    let login: Login
    private var loginTimer: TimerID?
    /// Nil if the connection cannot move, or the broker has one shard.
    private var affinity: ShardAffinity?
    /// If it is on another shard, the connection moves there when its next request comes.
    private var seat: ShardSeats.Seat?
    /// Present while requests are held back for that move.
    private var moveTimer: TimerID?

    package init(shard: BrokerShard, listener: KafkaListener? = nil) {
        self.shard = shard
        self.listener = listener
        login = Login(isNeeded: listener?.securityProtocol.demandsLogin ?? false)
    }

    /// The most unanswered requests on a connection. Reading stops at this number and resumes at half of it.
    static let unansweredCountMax = 256

    var kafka: KafkaService { .of(shard) }
    var isOpen: Bool { stream != nil }
    private var isHoldingBack: Bool { mutedUntil != nil || moveTimer != nil }

    // MARK: Requests

    package func opened(_ connection: FrameConnection) {
        if let handover = connection.handover as? ClientHandover { return arrived(on: connection, with: handover) }
        opened(on: connection)
        if !login.isProved {
            connection.distrust()
            loginTimer = shard.schedule(afterMilliseconds: Login.millisecondsMax) { [weak self] in
                self?.reject(.notLoggedIn)
            }
        } else if let certificate = connection.certificate {
            do {
                try shard.identityResolver.identify(
                    &client, by: certificate, mapping: shard.node.settings.principalMapping)
            } catch {
                let detail =
                    error == .unboundIdentity
                    ? "ssl.principal.mapping.rules give no user for \(certificate.name)" : error.rawValue
                shard.audit(AuditEvent(AuditEvent.login, by: client, at: shard.wallClock, .failed, detail: detail))
                return reject(.loginFailed)
            }
            kafka.loggedInConnections[ObjectIdentifier(self)] = self
            shard.audit(AuditEvent(AuditEvent.login, by: client, at: shard.wallClock))
        }
    }

    /// - Parameter client: The client's identity, if it is already authenticated.
    package func opened(on stream: any ClientStream, by client: ClientIdentity? = nil) {
        self.stream = stream
        if shard.node.shardCount > 1, stream is any MovableStream {
            affinity = ShardAffinity(shardCount: shard.node.shardCount)
        }
        self.client = client ?? ClientIdentity(host: stream.peerHost, listener: listener?.name ?? "")
        rack.nameOfSubnet = shard.node.rackSubnets.rack(of: self.client.host)
        selectGroups()
        if self.client.proof != .none { kafka.loggedInConnections[ObjectIdentifier(self)] = self }
    }

    package func received(_ frame: SharedBytes) {
        guard stream != nil, !isDraining else { return }
        // Each use of the unowned property would cost a retain and a release.
        let shard = shard
        guard !KafkaService.of(shard).refusesClients else { return reject(.restoring) }
        guard !shard.isIsolated || listener == nil else { return reject(.isolated) }
        if let seat, seat.shard != shard.index, !isHoldingBack, heldBack.isEmpty { prepareMove() }
        guard !isHoldingBack else { return heldBack.append(frame) }
        if knownAccount == nil { receiving(frame) }
        slots.append(Slot(byteCount: frame.count))
        unansweredByteCount += frame.count
        stream?.hold(frame.count)
        let slot = firstSlot + UInt64(slots.count - 1)
        if !login.isProved { LoginHandler(shard: shard).maybeSkipHandshake(before: frame, on: self) }
        if login.isBare {
            LoginHandler(shard: shard).saslAuthenticate(bare: frame, on: self, slot: slot)
        } else {
            Dispatcher(shard: shard).serve(frame, on: self, slot: slot)
        }
        if turnBudget != nil { spendTurn(byteCount: frame.count) }
        if slots.count >= Self.unansweredCountMax || unansweredByteCount >= shard.limits.connectionRequestByteCountMax {
            pause()
        }
    }

    /// Finds out whose budgets the connection uses, by its login or the client id of this request.
    package func receiving(_ beginning: SharedBytes) {
        var reader = ByteReader(beginning)
        joinBudgets(clientID: (try? RequestHeader(decoding: &reader, headerVersion: 1))?.clientID)
    }

    var account: ResponseAccount { knownAccount ?? joinBudgets(clientID: nil) }

    @discardableResult
    private func joinBudgets(clientID: String?) -> ResponseAccount {
        let name = client.budgetName(clientID: clientID)
        let account = shard.node.responses.account(of: name)
        knownAccount = account
        (stream as? FrameConnection)?.attribute(to: name)
        return account
    }

    package func writabilityChanged(_ isWritable: Bool) {
        self.isWritable = isWritable
        // Stop reading requests from a client that does not read its responses.
        if isWritable { resumeIfPossible() } else { pause() }
    }

    package func draining() {
        isDraining = true
        if slots.isEmpty { stream?.close() }
    }

    package func closed(_ reason: CloseReason) {
        guard let stream else { return }
        if moveTimer != nil, reason != .closedHere {
            // A producer with acks=0 may close right after its last request, which a move must not lose.
            affinity = nil
            stay()
        }
        if let moveTimer = moveTimer.take() { shard.cancel(moveTimer) }
        (affinity, seat) = (nil, nil)
        let setAside = slots.reduce(0) { $0 + ($1.isSetAside ? $1.byteCount : 0) }
        if setAside > 0 { kafka.storeRequests.release(setAside) }
        stream.hold(setAside - unansweredByteCount)
        self.stream = nil
        slots = []
        unansweredByteCount = 0
        inTurn = [:]
        fetchSession = nil
        leaveRow()
        forwardOrigin?.close()
        for session in shareSessions.values.sorted(by: { $0.state.id < $1.state.id }) { close(session) }
        kafka.loggedInConnections[ObjectIdentifier(self)] = nil
        if let loginTimer { shard.cancel(loginTimer) }
        unmute()
    }

    /// Ends the connection because of what it sent.
    func reject(_ reason: RejectReason) {
        kafka.metrics.count(reason)
        stream?.close()
    }

    /// Moves the latest request to the memory of `StoreRequests`. If it is full, reading stops until the next response.
    func setAsideLatest() {
        guard let byteCount = slots.last?.byteCount else { return }
        guard kafka.storeRequests.maybeHold(byteCount) else { return pause() }
        slots[slots.count - 1].isSetAside = true
        stream?.hold(-byteCount)
    }

    private func pause() {
        guard !isPaused else { return }
        isPaused = true
        stream?.pauseReading()
    }

    private func resumeIfPossible() {
        guard isPaused, !isHoldingBack, heldBack.isEmpty, slots.count <= Self.unansweredCountMax / 2,
            unansweredByteCount <= shard.limits.connectionRequestByteCountMax / 2
        else { return }
        isPaused = false
        stream?.resumeReading()
    }

    // MARK: The list of clients

    private static let unlistedMilliseconds: Int64 = 10_000

    func label(clientID: String?) -> ClientLabel {
        let name = software.version.isEmpty ? software.name : "\(software.name) \(software.version)"
        return ClientLabel(clientID: clientID, software: name)
    }

    /// Counts a request. Only the first one with a client id looks for the row.
    func count(_ api: APIKey, clientID: String?, at now: Instant) {
        if let row, row.has(clientID: clientID) { return row.countRequest(at: now) }
        // The answer to this request has yet to name the software.
        guard api != .apiVersions else { return }
        guard login.isProved else { return login.clientID = clientID }
        if let unlistedUntil, now < unlistedUntil { return }
        leaveRow()
        row = shard.clients.row(of: client, label(clientID: clientID))
        unlistedUntil = row == nil ? now.advanced(byMilliseconds: Self.unlistedMilliseconds) : nil
        row?.connectionCount += 1
        // The HTTP port has counted the request that this one serves.
        if !(stream is ProxiedConnection) { row?.countRequest(at: now) }
    }

    private func leaveRow() {
        row?.connectionCount -= 1
        row?.see(at: shard.now)
        row = nil
    }

    // MARK: Authentication

    /// Records a successful login.
    ///
    /// - Parameter milliseconds: The lifetime of the session, or nil if it does not expire.
    func loggedIn(as client: ClientIdentity, forMilliseconds milliseconds: Int64?) {
        // A new token can name other groups, which outdates what has been decided for the connection.
        if login.isProved, client.external?.groups ?? [] != self.client.external?.groups ?? [] {
            kafka.securityGeneration += 1
        }
        login.succeed(until: milliseconds.map { shard.now.advanced(byMilliseconds: $0) })
        self.client = client
        selectGroups()
        if let loginTimer { shard.cancel(loginTimer) }
        (loginTimer, rates) = (nil, nil)
        if let clientID = login.clientID.take() { count(.saslAuthenticate, clientID: clientID, at: shard.now) }
        joinBudgets(clientID: nil)
        (produceRoute, fetchRoute) = (nil, nil)
        kafka.loggedInConnections[ObjectIdentifier(self)] = self
        (stream as? FrameConnection)?.trust()
    }

    /// Renews the cache of the client's groups that have rules.
    func selectGroups() { shard.selectGroups(of: &client) }

    /// How long a connection whose login has ended stays open for the responses that it is owed.
    private static let logoutMilliseconds: Int64 = 1_000

    /// Takes no more requests and closes the connection. A client that changes its own password still gets a response.
    func logOut() {
        kafka.metrics.count(.revoked)
        kafka.loggedInConnections[ObjectIdentifier(self)] = nil
        loginTimer = shard.schedule(afterMilliseconds: Self.logoutMilliseconds) { [weak self] in self?.stream?.close() }
        draining()
    }

    // MARK: Quotas

    /// The quotas for this connection's user and `clientID`.
    ///
    /// A connection normally keeps one client id, so the result is cached until quotas change.
    func rates(ofClient clientID: String?) -> ClientRates? {
        let clientID = clientID ?? ""
        if let rates, rates.generation == kafka.quotaGeneration, rates.clientID == clientID { return rates.rates }
        // A default quota must not hold up the index of keys, which a broker keeps for all its HTTP readers.
        let isExempt = client.node != nil && stream is ProxiedConnection
        let found = isExempt ? nil : ClientRates.of(client.principal.name, clientID: clientID, on: shard)
        rates = (clientID, kafka.quotaGeneration, found)
        return found
    }

    /// The longest mute after one response: a year. Any throttle time beyond that is still owed.
    private static let muteNanosecondsMax: Int64 = 365 * 86_400 * 1_000_000_000

    /// Stops reading from the client after its answer (KIP-219).
    func mute(_ throttle: Throttle) {
        guard throttle.nanoseconds > 0 else { return }
        kafka.metrics.throttled(throttle.key, byNanoseconds: throttle.nanoseconds)
        mute(forNanoseconds: throttle.nanoseconds, by: throttle.key)
    }

    func mute(forNanoseconds nanoseconds: Int64, by quota: QuotaKey) {
        row?.throttle(by: quota, forNanoseconds: nanoseconds, at: shard.now)
        mute(forNanoseconds: nanoseconds)
    }

    /// Stops processing requests for a time. Those already in progress are answered.
    private func mute(forNanoseconds nanoseconds: Int64) {
        guard stream != nil else { return }
        let deadline = Instant(nanoseconds: shard.now.nanoseconds + min(nanoseconds, Self.muteNanosecondsMax))
        turnBudget = TurnBudget(throttledUntil: max(deadline, mutedUntil ?? deadline))
        mute(until: deadline)
    }

    /// Counts a request of a recently throttled client, and pauses the connection if that ends its turn.
    private func spendTurn(byteCount: Int) {
        guard stream != nil, turnBudget?.spend(byteCount: byteCount) == true else { return }
        let now = shard.now
        guard turnBudget?.hasExpired(at: now) == false else { return turnBudget = nil }
        mute(until: Instant(nanoseconds: now.nanoseconds + TurnBudget.pauseNanoseconds))
    }

    private func mute(until deadline: Instant) {
        if let mutedUntil, mutedUntil >= deadline { return }
        if let muteTimer { shard.cancel(muteTimer) }
        mutedUntil = deadline
        kafka.mutedConnections[ObjectIdentifier(self)] = self
        muteTimer = shard.schedule(at: deadline) { [self] in unmute() }
        pause()
    }

    /// Recomputes the mute after quotas have changed.
    func reviewMute() {
        let now = shard.now
        let wait = rates(ofClient: rates?.clientID)?.waitNanoseconds(at: now) ?? 0
        // A raised quota leaves a part of the debt, and the list of clients must not go on showing the old wait.
        if let mutedUntil, wait < (mutedUntil.nanoseconds - now.nanoseconds) / 2 { row?.endThrottle() }
        guard wait > 0 else {
            turnBudget = TurnBudget(throttledUntil: now)
            return unmute()
        }
        mutedUntil = nil
        mute(forNanoseconds: wait)
    }

    private func unmute() {
        guard mutedUntil != nil else { return }
        mutedUntil = nil
        if let muteTimer { shard.cancel(muteTimer) }
        muteTimer = nil
        kafka.mutedConnections[ObjectIdentifier(self)] = nil
        guard stream != nil else { return heldBack = [] }
        serveHeldBack()
    }

    private func serveHeldBack() {
        // Any of these requests may mute the connection again, for its quota or because its turn ends.
        while !isHoldingBack, let frame = heldBack.popFirst() { received(frame) }
        if isWritable { resumeIfPossible() }
    }

    // MARK: Answers

    /// Runs `work` once all requests before `slot` are answered, for a request that must see their effects. Its
    /// response would have to wait for theirs anyway.
    func whenInTurn(_ slot: UInt64, _ work: @escaping () -> Void) {
        if isInTurn(slot) { work() } else { inTurn[slot] = work }
    }

    func isInTurn(_ slot: UInt64) -> Bool { slot <= firstSlot }

    /// Stores the response for `slot`, and sends every response that no longer waits for an earlier one.
    func complete(_ slot: UInt64, _ answer: Answer) {
        guard let stream, slot >= firstSlot else { return }
        let place = Int(slot - firstSlot)
        precondition(place < slots.count, "slot \(slot) of \(firstSlot)+\(slots.count)")
        let charge = answer.charge(to: self)
        guard place == 0 else {
            slots[place].charge = charge
            return slots[place].answer = answer.waiting
        }
        removeFirstSlot(stream)
        send(answer, charge, on: stream)
        while let next = slots.first?.answer {
            let charge = slots[0].charge
            removeFirstSlot(stream)
            send(next, charge, on: stream)
        }
        if isDraining, slots.isEmpty { return stream.close() }
        if moveTimer != nil, slots.isEmpty { scheduleMove(afterMilliseconds: 0) }
        takeTurns()
        if isPaused, stream.pendingOutputByteCount < shard.limits.resumeOutputByteCount { resumeIfPossible() }
    }

    /// Runs the work whose turn has come. It loops, because thousands of immediate answers would recurse too deeply.
    private func takeTurns() {
        guard !inTurn.isEmpty, !isTakingTurns else { return }
        isTakingTurns = true
        while let work = inTurn.removeValue(forKey: firstSlot) { work() }
        isTakingTurns = false
    }

    private func removeFirstSlot(_ stream: any ClientStream) {
        let slot = slots.removeFirst()
        firstSlot += 1
        unansweredByteCount -= slot.byteCount
        if slot.isSetAside { kafka.storeRequests.release(slot.byteCount) } else { stream.hold(-slot.byteCount) }
    }

    private func send(_ answer: Answer, _ charge: ResponseCharge?, on stream: any ClientStream) {
        switch answer {
        case .none: break
        case .bytes(let bytes): stream.write(bytes)
        case .records(let bytes, let cuts, let records): send(bytes, cuts, records, on: stream)
        }
        if let charge { stream.keepUntilSent(charge) }
    }

    private func send(_ bytes: [UInt8], _ cuts: [RecordsCut], _ records: [FetchedRecords], on stream: any ClientStream)
    {
        precondition(cuts.count == records.count, "\(cuts.count) cuts for \(records.count) runs of records")
        let whole = SharedBytes(bytes)
        var sent = 0
        for (cut, run) in zip(cuts, records) {
            stream.write(whole.slice(from: sent, count: cut.position - sent))
            sent = cut.position
            precondition(run.byteCount == cut.byteCount, "\(run.byteCount) bytes for a cut of \(cut.byteCount)")
            switch run {
            case .none: break
            case .bytes(let bytes): stream.write(bytes)
            case .file(let file):
                stream.writeFile(file.lease, position: file.position, count: file.byteCount)
            }
        }
        stream.write(whole.slice(from: sent, count: whole.count - sent))
    }
}

// MARK: Moving to another shard

extension KafkaConnection {
    /// The longest that requests are held back until the earlier ones are answered. The connection then stays.
    private static let moveMillisecondsMax: Int64 = 250

    /// Notes the shards that own the partitions of one Produce or Fetch. Repeats do not matter.
    func noteOwners(_ owners: some Sequence<Int>) {
        if affinity?.count(owners) == true { chooseShard() }
    }

    private func chooseShard() {
        let best = affinity?.choose(from: shard.index)
        let taken = seat ?? kafka.shared.seats.take(on: shard.index)
        seat = taken
        if let best, taken.shard == shard.index, mayMove {
            seat = kafka.shared.seats.reserve(on: best, leaving: taken) ?? taken
        }
    }

    /// Share sessions hold records in this shard's name, and forwarded batches keep their order by this shard's lanes.
    private var mayMove: Bool { login.isSettled && !isDraining && shareSessions.isEmpty && forwardOrigin == nil }

    /// A connection moves only while it has no unanswered request, so that no append or answer can overtake another.
    private func prepareMove() {
        scheduleMove(afterMilliseconds: slots.isEmpty ? 0 : Self.moveMillisecondsMax)
        pause()
    }

    private func scheduleMove(afterMilliseconds milliseconds: Int64) {
        if let moveTimer { shard.cancel(moveTimer) }
        moveTimer = shard.schedule(afterMilliseconds: milliseconds) { [self] in
            guard slots.isEmpty, mutedUntil == nil, mayMove, let seat, let stream = stream as? any MovableStream,
                stream.move(toShard: seat.shard, handover: { handover(to: seat) })
            else { return stay() }
        }
    }

    private func stay() {
        if let moveTimer = moveTimer.take() { shard.cancel(moveTimer) }
        seat = kafka.shared.seats.take(on: shard.index)
        serveHeldBack()
    }

    private func handover(to seat: ShardSeats.Seat) -> ClientHandover {
        ClientHandover(
            client: client, loginExpiresAt: login.expiresAt, software: software, decisions: decisions.withoutAnswers,
            steeringPausedUntil: steeringPausedUntil, turnBudget: turnBudget,
            fetchSession: fetchSession.flatMap { kafka.sessions.take($0) }, affinity: affinity, seat: seat,
            frames: exchange(&heldBack, with: []))
    }

    /// Continues a connection of another shard, in place of `opened`.
    package func arrived(on stream: any MovableStream, with handover: ClientHandover) {
        opened(on: stream, by: handover.client)
        login.succeed(until: handover.loginExpiresAt)
        software = handover.software
        (decisions, steeringPausedUntil) = (handover.decisions, handover.steeringPausedUntil)
        (turnBudget, affinity, seat) = (handover.turnBudget, handover.affinity, handover.seat)
        // Neither shard has reviewed the login while the connection was on its way.
        guard client.proof == .none || !shard.image.security.hasEnded(loginOf: client) else { return logOut() }
        fetchSession = handover.fetchSession.flatMap { kafka.sessions.adopt($0, at: shard.now) }
        heldBack = handover.frames
        serveHeldBack()
    }
}
