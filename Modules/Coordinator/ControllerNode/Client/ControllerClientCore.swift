// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Consensus
public import Metadata
public import Primitives
public import WireProtocol

/// Limits and timeouts of a broker's controller client.
public struct ControllerClientLimits: Equatable, Sendable {
    /// Requests that may be waiting or in flight; more are refused.
    public var requestCountMax = 10_000
    /// Requests in flight at once. This is below the stream limit of one connection.
    public var inFlightCountMax = 200
    /// Silence after which the followed controller counts as gone: three status intervals.
    public var silenceMilliseconds: Int64 = 1_500
    /// How long to follow a controller that knows no active one before trying another. It may be cut off from the rest.
    public var leaderlessMilliseconds: Int64 = 500
    /// First pause after a failure; doubles up to `pauseMillisecondsMax`.
    public var pauseMilliseconds: Int64 = 50
    public var pauseMillisecondsMax: Int64 = 1_000
    /// Records that are replayed in one step, which then takes a few milliseconds.
    public var sliceRecordCountMax = 1_000
    /// Records that may wait for their slice. Beyond that, all are replayed at once, and the stream has to wait.
    public var waitingRecordCountMax = 500_000

    public init() {}
}

/// The logic by which a broker finds the active controller, sends it requests and follows the committed metadata.
/// Events go in and effects come out.
///
/// It follows one controller at a time, preferably the active one. It learns the voters' current addresses from the
/// controllers, and falls back to the bootstrap list if none of them answers. A request waits until an active
/// controller is known. It is resent only if it certainly was not carried out, and otherwise ends as `.outcomeUnknown`.
/// A command is answered once the local image includes its records, and a heartbeat once they have been received.
public struct ControllerClientCore: Sendable {
    public enum Event: Sendable {
        case timePassed
        /// The stream that `.follow` opened brought an item.
        case itemReceived(Controller.MetadataItem, attachment: SharedBytes, stream: UInt64)
        case followEnded(stream: UInt64, error: RPCError? = nil)
        case requested(LeaderRequest, ticket: UInt64, deadline: Instant)
        /// The result of a `.call`.
        case answered(Result<LeaderResponse, RPCError>, call: UInt64)
        case closed
    }

    public enum Effect: Sendable {
        /// Closes the previous stream and opens one with a new number.
        case follow(Controller.ControllerEndpoint, fromOffset: Offset, stream: UInt64)
        case unfollow
        case call(LeaderRequest, Controller.ControllerEndpoint, call: UInt64, deadline: Instant)
        /// The answer to this call is no longer needed.
        case cancel(call: UInt64)
        /// Ends a request.
        case answer(Result<LeaderResponse, SubmitRefusal>, ticket: UInt64)
        case publish(MetadataPublication)
        /// A problem to log: a controller sent unusable data, and its stream was closed.
        case report(String)
        /// Every bootstrap address was tried, and those that answered belong to another cluster. Waiting will not help.
        case foreignCluster(RPCError)
    }

    private struct Waiting: Sendable {
        let request: LeaderRequest
        let ticket: UInt64
        let deadline: Instant
        /// A controller's reason for refusing the request, which is returned if the request times out.
        var refusal: SubmitRefusal?
    }

    private struct Called: Sendable {
        let waiting: Waiting
        let callee: Controller.ControllerEndpoint
    }

    /// A request that the controller has carried out. Its answer waits until the local image has caught up.
    private struct Landed: Sendable {
        let response: LeaderResponse
        let waiting: Waiting
        let nextOffset: Offset
    }

    public let limits: ControllerClientLimits
    /// The latest metadata image; nil until the first one arrives.
    public private(set) var image: MetadataImage?
    public private(set) var nextOffset = Offset.zero
    /// The configured cluster id, or else that of the first controller reached.
    public private(set) var cluster: ClusterID?
    /// The active controller as far as known.
    public private(set) var leader: Controller.ControllerEndpoint?
    /// When a controller was last heard from.
    public private(set) var lastContact: Instant?
    /// The highest term seen. Leader hints from older terms are ignored.
    public private(set) var term = Term.zero

    private let bootstrap: [Controller.ControllerEndpoint]
    /// The voters reported in the latest term; may be empty.
    public private(set) var voters: [Controller.ControllerEndpoint] = []
    private var entropy: Entropy
    /// The index in `candidates` of the controller to follow next if no active one is known.
    private var candidateNext: Int
    private var followed: Controller.ControllerEndpoint?
    /// The number of the stream that `.follow` opened last.
    public private(set) var streamNumber: UInt64 = 0
    private var heard = Instant(nanoseconds: 0)
    /// Since when the followed controller knows no active one.
    private var leaderlessSince: Instant?
    /// How many streams ended before a controller of this cluster was reached.
    private var failedFollowCount = 0
    private var foreignAnswer: RPCError?
    private var followAt: Instant?
    private var followBackoff: Backoff
    /// A controller that did not answer or knew no active one, and until when it is skipped. Otherwise an active
    /// controller that only this broker cannot reach would keep it from following any other.
    private var avoided: (endpoint: Controller.ControllerEndpoint, until: Instant)?
    private var snapshot: SnapshotAssembly?
    private var replay = MetadataReplay()
    /// When the next slice is replayed, if records wait.
    private var replayAt: Instant?
    private var waiting: [Waiting] = []
    /// After a failed attempt, the earliest time for the next call.
    private var callAt: Instant?
    private var callBackoff: Backoff
    private var called: [UInt64: Called] = [:]
    private var lastCall: UInt64 = 0
    private var landed: [Landed] = []
    private var copies = HeartbeatCopies()
    /// Whether the controller that was heard last has gone back in time. It then gets no request, and this image stays
    /// as it is, so that a recovery can take it.
    private var isAheadOfControllers = false
    private var isClosed = false

    /// - Parameters:
    ///   - bootstrap: Controllers to ask first, at least one; node ids may be −1.
    ///   - cluster: The expected cluster, or nil to adopt the first one reached.
    ///   - entropy: For jitter and for choosing the first controller to ask.
    public init(
        bootstrap: [Controller.ControllerEndpoint], cluster: ClusterID? = nil,
        limits: ControllerClientLimits = ControllerClientLimits(), entropy: Entropy, at now: Instant
    ) {
        precondition(!bootstrap.isEmpty, "no controller to ask")
        self.cluster = cluster
        self.bootstrap = bootstrap
        self.limits = limits
        self.entropy = entropy
        candidateNext = self.entropy.index(below: bootstrap.count)
        followBackoff = Backoff(firstMilliseconds: limits.pauseMilliseconds, atMost: limits.pauseMillisecondsMax)
        callBackoff = followBackoff
        followAt = now
    }

    /// When `.timePassed` is due.
    public var nextDeadline: Instant {
        var deadline = min(followAt ?? followedUntil, copies.due, replayAt ?? .distantFuture)
        if isClosed { return .distantFuture }
        if let callAt, leader != nil, !waiting.isEmpty { deadline = min(deadline, callAt) }
        for waiting in waiting { deadline = min(deadline, waiting.deadline) }
        for landed in landed { deadline = min(deadline, landed.waiting.deadline) }
        return deadline
    }

    /// Requests that wait to be sent, are in flight, or wait for the image.
    public var requestCount: Int { waiting.count + called.count + landed.count }
    /// Whether the followed controller has been heard from recently.
    public func isConnected(at now: Instant) -> Bool {
        followed != nil && lastContact.map { now < $0.advanced(byMilliseconds: limits.silenceMilliseconds) } ?? false
    }

    /// Asks the controllers only who is active, and for no metadata. Call this before the first step.
    mutating func skipMetadata() { nextOffset = Offset(.max) }

    /// Offset of the first record that has not been received.
    private var receivedEnd: Offset { replay.end ?? nextOffset }

    public mutating func step(_ event: Event, at now: Instant, into effects: inout [Effect]) {
        guard !isClosed else { return refuseLate(event, &effects) }
        switch event {
        case .timePassed: if let replayAt, now >= replayAt { replaySlice(at: now, &effects) }
        case .itemReceived(let item, let attachment, let stream):
            if stream == streamNumber, followed != nil { handleItem(item, attachment, at: now, &effects) }
        case .followEnded(let stream, let error):
            guard stream == streamNumber, followed != nil else { break }
            loseFollowed(at: now)
            doubtCluster(after: error, &effects)
        case .requested(let request, let ticket, let deadline):
            copies.requested(request, until: deadline, at: now)
            accept(Waiting(request: request, ticket: ticket, deadline: deadline), &effects)
        case .answered(let result, let call): handleAnswer(result, call, at: now, &effects)
        case .closed: return close(&effects)
        }
        advance(to: now, &effects)
    }

    // MARK: Time

    private mutating func advance(to now: Instant, _ effects: inout [Effect]) {
        if followAt == nil, now >= followedUntil {
            effects.append(.unfollow)
            loseFollowed(at: now)
        }
        if let at = followAt, now >= at { follow(at: now, &effects) }
        expire(at: now, &effects)
        callWaiting(at: now, &effects)
        sendCopies(at: now, &effects)
    }

    /// When to abandon the followed controller if it stays silent or still knows no active one.
    private var followedUntil: Instant {
        let silent = heard.advanced(byMilliseconds: limits.silenceMilliseconds)
        guard let leaderlessSince, candidates.count > 1 else { return silent }
        return min(silent, leaderlessSince.advanced(byMilliseconds: limits.leaderlessMilliseconds))
    }

    private mutating func expire(at now: Instant, _ effects: inout [Effect]) {
        for late in waiting where now >= late.deadline {
            let refusal = late.refusal ?? .notController(leader: leader?.nodeID)
            effects.append(.answer(.failure(refusal), ticket: late.ticket))
        }
        waiting.removeAll { now >= $0.deadline }
        for late in landed where now >= late.waiting.deadline {
            effects.append(.answer(.failure(.outcomeUnknown), ticket: late.waiting.ticket))
        }
        landed.removeAll { now >= $0.waiting.deadline }
    }

    /// From 0 to 1, for the jitter that keeps brokers that lost the same controller from coming back together.
    private mutating func drawChance() -> Double { Double(entropy.index(below: 1_001)) / 1_000 }

    // MARK: Following

    private mutating func follow(at now: Instant, _ effects: inout [Effect]) {
        let target: Controller.ControllerEndpoint
        if let leader, !isAvoided(leader, at: now) {
            target = leader
        } else {
            target = nextCandidate(at: now)
        }
        streamNumber += 1
        followed = target
        followAt = nil
        heard = now
        leaderlessSince = nil
        snapshot = nil
        effects.append(.follow(target, fromOffset: receivedEnd, stream: streamNumber))
    }

    /// The next candidate in rotation, skipping the one that was abandoned last.
    private mutating func nextCandidate(at now: Instant) -> Controller.ControllerEndpoint {
        let known = candidates
        if isAvoided(known[candidateNext % known.count], at: now) { candidateNext += 1 }
        defer { candidateNext = (candidateNext + 1) % known.count }
        return known[candidateNext % known.count]
    }

    /// Where to look for the active controller: the voters, then the other bootstrap addresses.
    private var candidates: [Controller.ControllerEndpoint] {
        voters + bootstrap.filter { seed in !voters.contains { $0.isSamePlace(as: seed) } }
    }

    private func isAvoided(_ endpoint: Controller.ControllerEndpoint, at now: Instant) -> Bool {
        avoided.map { now < $0.until && $0.endpoint.isSamePlace(as: endpoint) } ?? false
    }

    private mutating func loseFollowed(at now: Instant) {
        if let followed {
            forget(followed)
            avoided = (followed, now.advanced(byMilliseconds: limits.silenceMilliseconds))
        }
        followed = nil
        snapshot = nil
        let chance = drawChance()
        followAt = now.advanced(byMilliseconds: followBackoff.nextMilliseconds(chance: chance))
    }

    /// Reports a foreign cluster once every bootstrap address has failed, so that a misconfigured node does not search
    /// forever. One wrong address among good ones is tolerated.
    private mutating func doubtCluster(after error: RPCError?, _ effects: inout [Effect]) {
        guard lastContact == nil else { return }
        failedFollowCount += 1
        if let error, error.code == .wrongCluster { foreignAnswer = error }
        guard let foreignAnswer, failedFollowCount >= bootstrap.count else { return }
        effects.append(.foreignCluster(foreignAnswer))
    }

    private mutating func handleItem(
        _ item: Controller.MetadataItem, _ attachment: SharedBytes, at now: Instant, _ effects: inout [Effect]
    ) {
        heard = now
        lastContact = now
        followBackoff.reset()
        do throws(MetadataOpenError) {
            switch item.kind {
            case .unspecified: break
            case .status:
                guard isOwnCluster(item.clusterID) else {
                    effects.append(.report("controller \(followed?.place ?? "") belongs to cluster \(item.clusterID)"))
                    effects.append(.unfollow)
                    return loseFollowed(at: now)
                }
                isAheadOfControllers = departs(fromHistoryIn: attachment)
                guard !isAheadOfControllers else {
                    effects.append(
                        .report("controller \(followed?.place ?? ""): \(RegisterBrokerRefusal.olderMetadata)"))
                    effects.append(.unfollow)
                    leader = nil
                    loseFollowed(at: now)
                    followAt = now.advanced(byMilliseconds: limits.pauseMillisecondsMax)
                    return
                }
                if item.term >= term, !item.voters.isEmpty { voters = item.voters.filter(\.isReachable) }
                leaderlessSince = item.leader == nil ? leaderlessSince ?? now : nil
                learn(item.leader, term: item.term, at: now, &effects)
            case .snapshotPiece: try receive(piece: item, attachment, &effects)
            case .records:
                try replay.add(attachment, from: receivedEnd, in: item.term)
                if replayAt == nil || isFarBehind { replaySlice(at: now, &effects) }
            }
        } catch { reject(error, at: now, &effects) }
        answerLanded(&effects)
    }

    private func departs(fromHistoryIn attachment: SharedBytes) -> Bool {
        guard !attachment.isEmpty, let image, case .historySet(let theirs)? = try? MetadataRecord(decoding: attachment)
        else { return false }
        return image.history.departs(from: theirs)
    }

    private mutating func reject(_ error: MetadataOpenError, at now: Instant, _ effects: inout [Effect]) {
        effects.append(.report("controller \(followed?.place ?? "") sent data that cannot be decoded: \(error)"))
        effects.append(.unfollow)
        replay = MetadataReplay()
        loseFollowed(at: now)
    }

    /// Whether `text` names this broker's cluster. Without a configured id, the first one seen is adopted.
    private mutating func isOwnCluster(_ text: String) -> Bool {
        guard let met = ClusterID(text) else { return true }
        cluster = cluster ?? met
        return cluster == met
    }

    private mutating func learn(
        _ hint: Controller.ControllerEndpoint?, term: Term, at now: Instant, _ effects: inout [Effect]
    ) {
        guard term >= self.term, !isAheadOfControllers else { return }
        // A controller that knows no leader for this term does not override one that does.
        guard hint != nil || term > self.term else { return }
        self.term = term
        if hint != nil { copies.foundLeader(in: term) }
        if hint != leader {
            leader = hint
            callAt = nil
            callBackoff.reset()
            abandonCalls(&effects)
        }
        guard let hint, let followed, !hint.isSamePlace(as: followed), !isAvoided(hint, at: now) else { return }
        follow(at: now, &effects)
    }

    private mutating func receive(
        piece item: Controller.MetadataItem, _ bytes: SharedBytes, _ effects: inout [Effect]
    ) throws(MetadataOpenError) {
        var assembly = snapshot ?? SnapshotAssembly(byteCount: item.byteCount)
        snapshot = nil
        guard try assembly.add(bytes, at: item.position, of: item.byteCount) else { return snapshot = assembly }
        let loaded: QuorumSnapshot
        do throws(DecodeError) { loaded = try QuorumSnapshot(decoding: assembly.bytes) } catch {
            throw .undecodable(at: item.nextOffset, error)
        }
        guard loaded.metadata.nextOffset > nextOffset || image == nil else { return }
        replay = MetadataReplay()
        let delta = MetadataDelta(from: image ?? MetadataImage(), to: loaded.metadata.image)
        image = loaded.metadata.image
        nextOffset = loaded.metadata.nextOffset
        publish(delta, term: loaded.metadata.term, &effects)
    }

    private var isFarBehind: Bool { replay.recordCount > limits.waitingRecordCountMax }

    private mutating func replaySlice(at now: Instant, _ effects: inout [Effect]) {
        var budget = isFarBehind ? .max : limits.sliceRecordCountMax
        do throws(MetadataOpenError) {
            while let publication = try replay.advance(from: image ?? MetadataImage(), budget: &budget) {
                image = publication.image
                nextOffset = publication.nextOffset
                effects.append(.publish(publication))
            }
        } catch { reject(error, at: now, &effects) }
        // SwiftNIO polls its sockets only when no timer is due.
        replayAt = replay.end == nil ? nil : now.advanced(byMilliseconds: 1)
        answerLanded(&effects)
    }

    private func publish(_ delta: MetadataDelta, term: Term, _ effects: inout [Effect]) {
        guard let image else { preconditionFailure("a publication without an image") }
        effects.append(
            .publish(MetadataPublication(image: image, delta: delta, nextOffset: nextOffset, term: term)))
    }

    // MARK: Requests

    private mutating func accept(_ request: Waiting, _ effects: inout [Effect]) {
        guard requestCount < limits.requestCountMax else {
            return effects.append(
                .answer(.failure(.busy(commandCountMax: limits.requestCountMax)), ticket: request.ticket))
        }
        waiting.append(request)
    }

    private mutating func callWaiting(at now: Instant, _ effects: inout [Effect]) {
        guard let leader, callAt.map({ now >= $0 }) ?? true else { return }
        callAt = nil
        let count = min(waiting.count, limits.inFlightCountMax - called.count)
        guard count > 0 else { return }
        for request in waiting.prefix(count) {
            lastCall += 1
            called[lastCall] = Called(waiting: request, callee: leader)
            copies.requested(request.request, until: request.deadline, at: now)
            effects.append(.call(request.request, leader, call: lastCall, deadline: request.deadline))
        }
        waiting.removeFirst(count)
    }

    private mutating func sendCopies(at now: Instant, _ effects: inout [Effect]) {
        guard let copy = copies.take(at: now), voters.count > 1 else { return }
        let deadline = now.advanced(byMilliseconds: limits.silenceMilliseconds)
        for voter in voters where voter != leader && !copies.calls.values.contains(voter) {
            lastCall += 1
            copies.calls[lastCall] = voter
            effects.append(.call(copy, voter, call: lastCall, deadline: deadline))
        }
    }

    private mutating func handleAnswer(
        _ result: Result<LeaderResponse, RPCError>, _ call: UInt64, at now: Instant, _ effects: inout [Effect]
    ) {
        if let voter = copies.calls.removeValue(forKey: call), case .success(.submit(let response)) = result {
            // Only the active controller accepts a copy.
            let active = response.refusal == nil ? voter : response.refusal?.leader
            if let active { learn(active, term: response.term, at: now, &effects) }
        }
        guard let called = called.removeValue(forKey: call) else { return }
        switch result {
        case .success(let response):
            lastContact = now
            if response.refusal?.isOfThisControllerOnly != true { copies.answered(called.waiting.request) }
            guard let refusal = response.refusal else { return land(response, called.waiting, &effects) }
            guard refusal.isOfThisControllerOnly else {
                return effects.append(.answer(.failure(SubmitRefusal(refusal)), ticket: called.waiting.ticket))
            }
            forget(called.callee)
            if let hint = refusal.leader, !isAheadOfControllers { leader = hint }
            var waiting = called.waiting
            if refusal.reason == .unavailable { waiting.refusal = SubmitRefusal(refusal) }
            tryAgain(waiting, at: now)
        case .failure(let error):
            guard error.isCertainlyUndone else {
                return effects.append(.answer(.failure(.outcomeUnknown), ticket: called.waiting.ticket))
            }
            forget(called.callee)
            tryAgain(called.waiting, at: now)
        }
    }

    /// Fails the calls to a controller that is no longer active without waiting for its answer, since it may be frozen.
    private mutating func abandonCalls(_ effects: inout [Effect]) {
        guard let leader else { return }
        let stale = called.filter { !$0.value.callee.isSamePlace(as: leader) }.sorted { $0.key < $1.key }
        for (call, called) in stale {
            self.called[call] = nil
            effects.append(.cancel(call: call))
            effects.append(.answer(.failure(.outcomeUnknown), ticket: called.waiting.ticket))
        }
    }

    private mutating func land(_ response: LeaderResponse, _ request: Waiting, _ effects: inout [Effect]) {
        callBackoff.reset()
        landed.append(Landed(response: response, waiting: request, nextOffset: response.nextOffset))
        answerLanded(&effects)
    }

    private mutating func answerLanded(_ effects: inout [Effect]) {
        // A heartbeat does not wait for the replay, or a broker that is busy with it would think itself cut off.
        let isDue = { [nextOffset, receivedEnd] (done: Landed) in
            done.nextOffset <= (done.waiting.request.isHeartbeat ? receivedEnd : nextOffset)
        }
        for done in landed where isDue(done) {
            effects.append(.answer(.success(done.response), ticket: done.waiting.ticket))
        }
        landed.removeAll(where: isDue)
    }

    private mutating func forget(_ callee: Controller.ControllerEndpoint) {
        if let leader, leader.isSamePlace(as: callee) { self.leader = nil }
    }

    private mutating func tryAgain(_ request: Waiting, at now: Instant) {
        waiting.append(request)
        guard callAt == nil else { return }
        let chance = drawChance()
        callAt = now.advanced(byMilliseconds: callBackoff.nextMilliseconds(chance: chance))
    }

    // MARK: End

    private mutating func close(_ effects: inout [Effect]) {
        isClosed = true
        effects.append(.unfollow)
        for request in waiting { effects.append(.answer(.failure(.unavailable(nil)), ticket: request.ticket)) }
        let unknown = called.sorted { $0.key < $1.key }.map(\.value.waiting.ticket) + landed.map(\.waiting.ticket)
        for ticket in unknown { effects.append(.answer(.failure(.outcomeUnknown), ticket: ticket)) }
        (waiting, called, landed) = ([], [:], [])
    }

    private func refuseLate(_ event: Event, _ effects: inout [Effect]) {
        guard case .requested(_, let ticket, _) = event else { return }
        effects.append(.answer(.failure(.unavailable(nil)), ticket: ticket))
    }
}
