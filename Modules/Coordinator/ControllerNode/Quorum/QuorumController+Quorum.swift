// SPDX-License-Identifier: Apache-2.0

public import Consensus
internal import Metadata
public import Primitives
public import WireProtocol

extension QuorumController {
    /// Changes the quorum by one voter (KIP-853). A new voter must first answer at its address, and so must a moved
    /// voter that the quorum needs for its majority.
    ///
    /// - Parameters:
    ///   - validateOnly: Checks whether the change could begin, and changes nothing.
    ///   - reply: Called when the change is committed or refused. It gets `.outcomeUnknown` if leadership is lost after
    ///     the change began.
    public func change(
        _ change: VoterChange, validateOnly: Bool = false, reply: @escaping (Result<Void, SubmitRefusal>) -> Void
    ) {
        if let refusal = refusal(of: change) { return reply(.failure(refusal)) }
        look(for: wanted(by: change)) { [self] absence in
            // The leader or the voter set may have changed during the check.
            if let refusal = absence ?? self.refusal(of: change) { return reply(.failure(refusal)) }
            guard !validateOnly else { return reply(.success(())) }
            begin(reply) { .voterChangeRequested(change, $0) }
        }
    }

    private func look(for voter: Voter?, _ done: @escaping (SubmitRefusal?) -> Void) {
        if let voter { port.look(for: voter, done) } else { done(nil) }
    }

    /// The voter that must answer at its address before the change, if any. A wrong address can be fixed by another
    /// move only if the quorum can commit without that voter.
    private func wanted(by change: VoterChange) -> Voter? {
        switch change {
        case .add(let voter), .replace(_, let voter): voter
        case .move(let voter): core.canCommit(without: voter.key) ? nil : voter
        case .remove: nil
        }
    }

    /// Transfers the leadership, so that the cluster need not wait for an election timeout.
    ///
    /// - Parameter target: nil selects the voter with the most of the log.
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

    /// Why this controller is not ready, as one sentence without a full stop; nil if it is ready.
    public var obstacle: String? {
        guard failure == nil else { return "the controller is out of service: see its log" }
        guard leader != nil || voters.count > 0 else {
            return "no controller is active, and this one began on an empty folder without controller.quorum.voters, "
                + "so it can only join a running quorum: start the other controllers; if the whole cluster is lost, stop "
                + "all nodes, remove their new data folders, and install again with that setting or the restore switch "
                + "(-e myelin_restore=true, or the chart's value restore)"
        }
        guard leader != nil || logEndOffset > .zero else {
            return "no controller is active, and this one has an empty folder: a new cluster begins only when all of "
                + "controller.quorum.voters run on empty folders; if a majority has lost its disks, run "
                + "'myelin-controller recover' on one that has not"
        }
        guard leader != nil else { return "no controller is active: a majority of the voters has to run" }
        guard nextOffset >= core.commit else { return "the metadata is behind that of the active controller" }
        let own = member.voter
        // The commands use `--directory=ID`, because an id may begin with '-'.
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

    /// Why the quorum cannot rely on this voter in place of another one, although it is ready; nil if it can.
    public var syncObstacle: String? {
        if let unfitness = fitness.unfitness(of: member.voter.id), unfitness.stage != .recovering {
            return "the controller is unfit: \(unfitness.reason.clause)"
        }
        // `myelin cluster ok-to-stop` allows the same lag.
        return core.lagRecordCount < 1_000 ? nil : "the controller is \(core.lagRecordCount) records behind"
    }

    /// The state of the quorum as the active controller sees it. Any other controller returns a refusal.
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
        var described = replica(core.replicas.first { voter.matches($0.key) }, at: voter)
        if let unfitness = fitness.unfitness(of: voter.id) {
            described.unfitReason = unfitness.reason.rawValue
            described.unfitStage = unfitness.stage.rawValue
        }
        return described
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
