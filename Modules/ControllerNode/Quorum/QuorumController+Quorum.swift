// SPDX-License-Identifier: Apache-2.0

public import Consensus
public import Primitives
public import WireProtocol

extension QuorumController {
    /// Changes the quorum by one voter; a new one has to answer at its address first (KIP-853), and so has one that moves while
    /// the quorum cannot do without it.
    ///
    /// - Parameters:
    ///   - validateOnly: Answers whether it could begin, and changes nothing.
    ///   - reply: Called when the change is committed, or refused. One that was begun and whose leader was lost is
    ///     `.outcomeUnknown`.
    public func change(
        _ change: VoterChange, validateOnly: Bool = false, reply: @escaping (Result<Void, SubmitRefusal>) -> Void
    ) {
        if let refusal = refusal(of: change) { return reply(.failure(refusal)) }
        look(for: wanted(by: change)) { [self] absence in
            // Meanwhile another controller may lead, or the quorum be another one.
            if let refusal = absence ?? self.refusal(of: change) { return reply(.failure(refusal)) }
            guard !validateOnly else { return reply(.success(())) }
            begin(reply) { .voterChangeRequested(change, $0) }
        }
    }

    private func look(for voter: Voter?, _ done: @escaping (SubmitRefusal?) -> Void) {
        if let voter { port.look(for: voter, done) } else { done(nil) }
    }

    /// Who must answer at its address before the change. A wrong one of a voter that the others can do without is put right by
    /// another move; with any other nobody could decide that.
    private func wanted(by change: VoterChange) -> Voter? {
        switch change {
        case .add(let voter), .replace(_, let voter): voter
        case .move(let voter): core.canCommit(without: voter.key) ? nil : voter
        case .remove: nil
        }
    }

    /// Hands the leadership over, so that nobody waits for an election time-out.
    ///
    /// - Parameter target: nil takes the voter that is nearest to the end of the log.
    public func transferLeadership(
        to target: NodeID?, validateOnly: Bool = false, reply: @escaping (Result<Void, SubmitRefusal>) -> Void
    ) {
        guard isActive else { return reply(.failure(.notController(leader: leader?.id))) }
        if let target, core.voters[target] == nil {
            return reply(.failure(SubmitRefusal(RaftRefusal.notVoter)))
        }
        guard !validateOnly else { return reply(.success(())) }
        begin(reply) { .transferRequested(to: target, $0) }
    }

    private func begin(
        _ reply: @escaping (Result<Void, SubmitRefusal>) -> Void, _ event: (RaftTicket) -> RaftEvent
    ) {
        let ticket = nextTicket()
        quorumChanges[ticket] = QuorumChange(reply: reply)
        step(event(ticket))
    }

    private func refusal(of change: VoterChange) -> SubmitRefusal? {
        guard isActive else { return .notController(leader: leader?.id) }
        switch change {
        case .add(let voter): return core.voters[voter.id] == nil ? nil : SubmitRefusal(RaftRefusal.alreadyVoter)
        case .remove(let key): return core.refusal(toRemove: key).map { SubmitRefusal($0) }
        case .replace(let key, _): return core.voters.contains(key) ? nil : SubmitRefusal(RaftRefusal.notVoter)
        case .move(let voter): return core.voters.contains(voter.key) ? nil : SubmitRefusal(RaftRefusal.notVoter)
        }
    }

    /// Why this controller does not do its part, in one sentence without its full stop; nil: it does.
    public var obstacle: String? {
        guard failure == nil else { return "the controller is out of service: see its log" }
        guard leader != nil else { return "no controller is active: a majority of the voters has to run" }
        guard nextOffset >= core.commit else { return "the metadata is behind that of the active controller" }
        let own = member.voter
        // With '=', because an id may begin with '-'.
        let command = "myelin cluster controllers"
        guard let known = voters[own.id] else {
            return "this controller has no vote: run '\(command) add \(own.id) \(own.host):\(own.port) "
                + "--directory=\(member.directory)'"
        }
        guard let former = known.directory, former != member.directory else { return nil }
        return "this controller has no vote, because the voter \(own.id) has another data folder: "
            + "if that one is gone, run '\(command) remove \(own.id) --directory=\(former)', then "
            + "'\(command) add \(own.id) \(own.host):\(own.port) --directory=\(member.directory)'"
    }

    /// How the quorum stands, as the active controller sees it; a refusal from any other one.
    public func quorumInfo() -> Controller.QuorumInfoResponse {
        guard isActive else {
            let refusal = SubmitRefusal.notController(leader: leader?.id)
            return .with { $0.refusal = refusal.message(leader: leader.map(Controller.ControllerEndpoint.init)) }
        }
        var response = Controller.QuorumInfoResponse()
        (response.leader, response.term, response.highWatermark) = (member.id, core.term, core.commit)
        response.voters = core.voters.voters.map(replica(of:))
        response.observers = core.replicas.filter { !$0.isVoter }.map { status in
            let unplaced = Voter(id: status.key.id, directory: status.key.directory, host: "", port: 0)
            return replica(status, at: port.place(of: status.key) ?? unplaced)
        }
        return response
    }

    private func replica(of voter: Voter) -> Controller.QuorumReplica {
        replica(core.replicas.first { voter.matches($0.key) }, at: voter)
    }

    private func replica(_ status: RaftReplicaStatus?, at voter: Voter) -> Controller.QuorumReplica {
        .with {
            $0.endpoint = Controller.ControllerEndpoint(voter)
            $0.directory = (status?.key.directory ?? voter.directory).map { TopicID($0) } ?? .zero
            guard let status else { return ($0.lastFetchTimestamp, $0.lastCaughtUpTimestamp) = (.none, .none) }
            $0.logEndOffset = status.durableEnd
            let answered = time.wallClock.advanced(byMilliseconds: -time.now.milliseconds(since: status.lastAnswered))
            $0.lastFetchTimestamp = answered
            $0.lastCaughtUpTimestamp = status.durableEnd >= core.commit ? answered : .none
        }
    }
}
