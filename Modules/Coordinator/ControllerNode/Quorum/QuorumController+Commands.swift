// SPDX-License-Identifier: Apache-2.0

public import ClusterControl
internal import Consensus
internal import Metadata
public import Primitives
internal import RecordBatch

extension QuorumController {
    /// Queues a command for the next `turn`.
    ///
    /// - Parameter reply: Called once: from `turn`, or at once when the command is refused. It may submit.
    public func submit<Command: ControllerCommand>(
        _ command: Command, reply: @escaping (Result<Command.Outcome, SubmitRefusal>) -> Void
    ) {
        submit(command, validateOnly: false) { result, _ in reply(result) }
    }

    /// - Parameters:
    ///   - validateOnly: Returns the outcome without writing anything.
    ///   - reply: Also receives the offset that an image must reach to include the command's records.
    public func submit<Command: ControllerCommand>(
        _ command: Command, validateOnly: Bool,
        reply: @escaping (Result<Command.Outcome, SubmitRefusal>, Offset) -> Void
    ) {
        counters.commandCount += 1
        if validateOnly { fitness.noteCopy(command) }
        if let heartbeat = command as? BrokerHeartbeat { failIfTooOld(senderOf: heartbeat) }
        if let refusal = refusalNow {
            counters.refusedCommandCount += 1
            return reply(.failure(refusal), .zero)
        }
        waiting.append(WaitingCommand(command, validateOnly: validateOnly, reply: reply))
        scheduleChanged?()
    }

    private var refusalNow: SubmitRefusal? {
        if let failure {
            guard case .disk(let fault) = failure else { return .unavailable(nil) }
            return .unavailable(fault)
        }
        guard isActive else { return .notController(leader: leader?.id) }
        guard awaitedOldBrokers.isEmpty else { return .notController(leader: nil) }
        return waiting.count < Self.waitingCommandCountMax
            ? nil : .busy(commandCountMax: Self.waitingCommandCountMax)
    }

    // MARK: Decide

    /// Decides the waiting commands, each on the image that results from the previous ones, and proposes all their
    /// records together.
    func decideWaiting() {
        guard var draft = ProposalDraft(self) else { return }
        if let raise = levelRaise(on: draft.image) { draft.decide(raise, using: &entropy) }
        var count = 0
        while count < waiting.count, draft.byteCount < Self.proposalByteCountMax {
            draft.decide(waiting[count], using: &entropy)
            count += 1
        }
        waiting.removeFirst(count)
        draft.hasRecords ? propose(draft) : confirm(draft)
    }

    private func propose(_ draft: ProposalDraft) {
        let batch = LogEntries.batch(of: draft.records, at: time.wallClock, using: compressor)
        // Brokers that made contact are alive, whether or not the records are committed.
        speculation?.sessions.hear(asIn: draft.sessions)
        if let makeRoom, let fault = store.lackOfRoom(for: batch.bytes.count) { makeRoom(fault) }
        if let fault = store.lackOfRoom(for: batch.bytes.count) {
            refuse(draft.answers, .diskFull(fault))
            fitness.refusedByteCount = batch.bytes.count
            return leaveToOthers()
        }
        proposed = nil
        step(.proposed(batch.bytes, recordCount: draft.records.count, nextTicket()))
        switch proposed {
        case .success((let base, let end))?:
            let proposal = draft.proposal
            precondition(
                base == proposal.base && end == proposal.end,
                "records decided for \(proposal.base) to \(proposal.end) are in the log from \(base) to \(end)")
            flights.append(Flight(awaited: .proposal(proposal), answers: draft.answers))
            counters.proposalCount += 1
            speculation = Speculation(image: draft.image, sessions: draft.sessions)
            speculation?.sessions.proposed(upTo: end, at: time.now)
        case .failure(.tooLarge(let limit))?:
            refuse(draft.answers, .tooLarge(byteCount: batch.bytes.count, limit: Int64(limit.rawValue)))
        case .failure(let refusal)?: refuse(draft.answers, SubmitRefusal(refusal))
        case nil: preconditionFailure("a proposal in term \(core.term) was neither accepted nor refused")
        }
    }

    /// Transfers leadership because the disk is full, while the voters do not report their fitness.
    /// If every voter's disk is full, leadership rotates slowly.
    private func leaveToOthers() {
        guard fitness.deadline == nil, time.now >= leavingNotBefore else { return }
        leavingNotBefore = time.now.advanced(byMilliseconds: Self.leavingMilliseconds)
        transferLeadership(to: nil) { _ in }
    }

    /// Holds commands that write nothing until a majority confirms that this controller still led when they were
    /// decided, so that none is answered from stale metadata.
    private func confirm(_ draft: ProposalDraft) {
        speculation?.sessions = draft.sessions
        let ticket = nextTicket()
        flights.append(Flight(awaited: .confirmation(ticket), answers: draft.answers))
        step(.readRequested(ticket))
    }

    // MARK: Answer

    /// Answers the completed flights in order, stopping at the first that still waits.
    func answerLanded() {
        while let first = flights.first, first.hasLanded {
            flights.removeFirst()
            succeed(first.answers)
        }
    }

    func succeed(_ answers: [CommandAnswer]) {
        for answer in answers { answer.succeed(nextOffset) }
    }

    func refuse(_ answers: [CommandAnswer], _ refusal: SubmitRefusal) {
        counters.refusedCommandCount += answers.count
        for answer in answers { answer.refuse(refusal) }
    }

    func refuseWaiting(_ refusal: SubmitRefusal) {
        let refused = waiting
        waiting = []
        counters.refusedCommandCount += refused.count
        for command in refused { command.refuse(refusal) }
    }

    /// Fails everything that is pending when the controller goes out of service.
    func refuseAll() {
        let refused = flights
        flights = []
        for flight in refused { refuse(flight.answers, .outcomeUnknown) }
        let changes = quorumChanges.sorted { $0.key < $1.key }
        quorumChanges = [:]
        for (_, change) in changes { change.reply(.failure(.outcomeUnknown)) }
        if case .disk(let fault)? = failure {
            refuseWaiting(.unavailable(fault))
        } else {
            refuseWaiting(.unavailable(nil))
        }
        speculation = nil
    }

    // MARK: Sessions

    /// Fences brokers whose process has ended or whose session has expired, measured by this controller's clock alone.
    func expireSessions() {
        guard let speculation, !isFencing, time.now >= fencingNotBefore,
            let due = speculation.sessions.nextDeadline(on: image), due <= time.now
        else { return }
        for missing in speculation.sessions.missing(on: image, at: time.now) { look(for: missing) }
        var expired = speculation.sessions.expired(on: image, at: time.now)
        guard !expired.isEmpty else { return }
        expired.removeAll { fitness.spares($0) }
        guard !expired.isEmpty else { return fencingNotBefore = fitness.deadline ?? time.now }
        guard !mayBeDeaf else { return fencingNotBefore = time.now.advanced(byMilliseconds: Self.deafMilliseconds / 5) }
        isFencing = true
        // The remaining brokers follow when this step is committed, so that heartbeats are answered in between.
        submit(FenceBrokers(firstOf: expired, on: image)) { [weak self] result in
            guard let self else { return }
            isFencing = false
            if case .success(let fenced) = result, !fenced.isEmpty {
                counters.fencedBrokerCount += fenced.count
            } else {
                // An immediate retry would fail the same way, for example because the disk is full or the broker's new
                // registration is in flight.
                fencingNotBefore = time.now.advanced(byMilliseconds: QuorumStore.retryMilliseconds)
            }
        }
    }

    /// Three of Raft's heartbeats, at their default interval.
    private static let deafMilliseconds: Int64 = 450

    /// Whether most voters are silent too. A controller that only sends could still get its fencing of healthy brokers
    /// into their logs, and its successor would commit that.
    private var mayBeDeaf: Bool {
        let oldest = time.now.advanced(byMilliseconds: -Self.deafMilliseconds)
        let heardCount = core.replicas.count { $0.isVoter && ($0.key.id == member.id || $0.lastAnswered > oldest) }
        return heardCount < voters.majority
    }

    /// Called when a broker's metadata stream is lost. Checks whether the broker's process has ended.
    public func lostConnection(to broker: NodeID, at time: ControllerTime) {
        advance(to: time)
        if isActive, let record = image.broker(broker), !record.isFenced { look(for: record) }
    }

    /// Probes the broker's listener, and ends its session if its process has ended.
    private func look(for broker: BrokerRecord) {
        speculation?.sessions.lookedFor(broker, at: time.now)
        knownDeadline = nil
        port.probeListener(at: broker) { [weak self] in
            self?.speculation?.sessions.processEnded(broker.id, broker.epoch)
        }
    }
}

// MARK: Upkeep

extension QuorumController {
    /// Runs the active controller's periodic tasks: electing preferred leaders, emptying draining brokers, balancing
    /// replicas, and raising the replication factor of internal topics as the cluster grows.
    func runMaintenance() {
        guard isActive, var upkeep, upkeepDeadline <= time.now else { return }
        let settings = settings.overlaid(by: image, for: broker)
        let tasks = upkeep.due(on: image, settings: settings, at: time.now)
        upkeepDeadline = upkeep.nextDeadline(settings: settings)
        self.upkeep = upkeep
        markHistoryIfDue()
        for task in tasks {
            switch task {
            case .rebalanceLeaders(let command): submit(command) { _ in }
            case .balance(let command): submit(command) { _ in }
            case .raiseInternalReplication(let command): submit(command) { _ in }
            }
        }
    }
}

/// Commands that are decided together, on the metadata that includes all earlier decisions.
struct ProposalDraft {
    private(set) var records: [MetadataRecord] = []
    private(set) var answers: [CommandAnswer] = []
    private(set) var sessions: BrokerSessions
    /// The approximate size of the records.
    private(set) var byteCount = 0
    private var recorder: MetadataDeltaRecorder
    private let base: Offset
    private let controller: QuorumController

    /// - Returns: nil for a controller that is not active.
    init?(_ controller: QuorumController) {
        guard let speculation = controller.speculation else { return nil }
        self.controller = controller
        base = controller.core.lastPosition.end
        sessions = speculation.sessions
        recorder = MetadataDeltaRecorder(from: speculation.image)
    }

    var hasRecords: Bool { !records.isEmpty }
    var end: Offset { base + Int64(records.count) }

    var proposal: Proposal {
        Proposal(base: base, end: end, image: recorder.image, delta: recorder.delta(), recordCount: records.count)
    }

    var image: MetadataImage { recorder.image }

    mutating func decide(_ command: WaitingCommand, using entropy: inout Entropy) {
        if let report = command.clockReport { controller.hearClock(report) }
        var state = ControllerState(
            image: recorder.image, settings: controller.settings, node: controller.broker, nextOffset: end,
            sessions: sessions, now: controller.time.now, time: controller.time.wallClock,
            cluster: controller.member.cluster,
            quorum: QuorumFeatures(
                controller.voters, besides: controller.member.id, understanding: controller.port.peerFeatures))
        state.timeBounds = controller.clock?.bounds
        let decided = command.decide(state, &entropy)
        include(decided)
        records += decided.records
        byteCount += decided.records.count * 64
        answers.append(decided.answer)
        if let contact = decided.contact { sessions.note(contact, at: controller.time.now) }
    }

    private mutating func include(_ decided: DecidedCommand) {
        if let image = decided.image { return recorder.adopt(image, after: decided.records) }
        for record in decided.records {
            do throws(ReplayError) { try recorder.replay(record) } catch {
                preconditionFailure("decided \(record), which does not follow: \(error)")
            }
        }
    }
}
