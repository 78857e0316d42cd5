// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension Group {
    /// Something about the members changed: begin a rebalance, or see whether the running one can end.
    mutating func rebalanceOrCompleteJoin(_ context: inout StepContext) {
        switch state {
        case .empty, .stable, .completingRebalance: prepareRebalance(&context)
        case .preparingRebalance: completeJoinIfEveryoneIsHere(&context)
        case .dead: break
        }
    }

    mutating func prepareRebalance(_ context: inout StepContext) {
        if state == .completingRebalance { giveOutAssignments([:], refusing: .rebalanceInProgress, &context) }
        stopWaitingForSync(&context)
        storingGeneration = nil
        isInitialRebalance = state == .empty
        newMemberAdded = false
        enter(.preparingRebalance, at: context.wall)
        context.counts.startedRebalances += 1
        if isInitialRebalance {
            let delay = Int64(context.limits.initialRebalanceDelayMilliseconds)
            initialDelay = InitialDelay(delay: delay, remaining: max(0, rebalanceTimeoutMilliseconds - delay))
            startRebalanceTimer(inMilliseconds: delay, &context)
        } else if hasAllMembersJoined {
            completeJoin(&context)
        } else {
            startRebalanceTimer(inMilliseconds: rebalanceTimeoutMilliseconds, &context)
        }
    }

    /// Ends the joining when everyone is here; an initial rebalance waits for its delay all the same.
    mutating func completeJoinIfEveryoneIsHere(_ context: inout StepContext) {
        guard state == .preparingRebalance, !isInitialRebalance, hasAllMembersJoined else { return }
        completeJoin(&context)
    }

    /// The rebalance timer has run down.
    mutating func rebalanceTimeCame(_ context: inout StepContext) {
        rebalanceTimer = nil
        guard state == .preparingRebalance else { return }
        guard let waited = initialDelay, newMemberAdded, waited.remaining > 0 else { return completeJoin(&context) }
        // Someone came during the delay: wait once more, together never longer than the rebalance timeout.
        newMemberAdded = false
        let delay = min(Int64(context.limits.initialRebalanceDelayMilliseconds), waited.remaining)
        initialDelay = InitialDelay(delay: delay, remaining: max(0, waited.remaining - waited.delay))
        startRebalanceTimer(inMilliseconds: delay, &context)
    }

    /// Ends the joining: who has not come back is out, static members excepted, and a generation begins.
    mutating func completeJoin(_ context: inout StepContext) {
        context.timers.cancel(&rebalanceTimer)
        initialDelay = nil
        for memberID in members.keys {
            guard let member = members[memberID], member.awaitingJoin == nil, !member.isStatic else { continue }
            remove(memberID, telling: .unknownMember, &context)
        }
        if members.isEmpty { return becomeEmpty(&context) }
        guard electJoinedLeader() else {
            // Only static members that are away: wait until they are back or their sessions end.
            return startRebalanceTimer(inMilliseconds: rebalanceTimeoutMilliseconds, &context)
        }
        generation = generation.next
        isInitialRebalance = false
        protocolName = selectProtocol()
        subscribedTopics = currentSubscribedTopics()
        enter(.completingRebalance, at: context.wall)
        answerJoins(&context)
        startTimer(\.syncTimer, inMilliseconds: rebalanceTimeoutMilliseconds, .sync(id), &context)
    }

    private mutating func answerJoins(_ context: inout StepContext) {
        let everyone = joinedMembers
        for memberID in members.keys {
            let answer = joined(as: memberID, leader: leader, members: leader == memberID ? everyone : [])
            answerJoin(memberID, .success(answer), &context)
            restartSession(of: memberID, &context)
            members[memberID]?.isNew = false
            members[memberID]?.owesSync = true
        }
        owingSyncCount = members.count
    }

    /// The last member is gone. The generation counts on, so that a member of the old one cannot commit.
    private mutating func becomeEmpty(_ context: inout StepContext) {
        generation = generation.next
        isInitialRebalance = false
        protocolName = nil
        leader = nil
        enter(.empty, at: context.wall)
        subscribedTopics = currentSubscribedTopics()
        mayBeInLog = true
        // If the log refuses, the former generation comes back after a failover and times out: nobody is harmed.
        context.append([metadataRecord(assignments: [:])], then: .nothing)
    }

    /// Keeps the leader if it is waiting, else takes the first that is.
    private mutating func electJoinedLeader() -> Bool {
        if let leader, members[leader]?.awaitingJoin != nil { return true }
        guard let successor = members.first(where: { $0.awaitingJoin != nil }) else { return false }
        leader = successor
        return true
    }

    // MARK: Silence

    /// A session, or the time to come back with a given id, has run down.
    mutating func sessionExpired(_ memberID: MemberID, _ context: inout StepContext) {
        if pendingMembers.remove(memberID) != nil {
            // Unlike a join, this may end an initial rebalance early, as in Kafka.
            if state == .preparingRebalance, hasAllMembersJoined { completeJoin(&context) }
            return
        }
        members[memberID]?.sessionTimer = nil
        guard let member = members[memberID], !member.isExcusedFromHeartbeat else { return }
        context.counts.expiredSessions += 1
        remove(memberID, telling: .unknownMember, &context)
        membersLeft(&context)
    }

    /// After members have gone: the others form a new generation.
    mutating func membersLeft(_ context: inout StepContext) {
        switch state {
        case .stable, .completingRebalance: prepareRebalance(&context)
        case .preparingRebalance: if hasAllMembersJoined { completeJoin(&context) }
        case .empty, .dead: break
        }
    }

    /// Members that took their place in the generation and never asked for their assignment are out.
    mutating func syncTimeCame(_ context: inout StepContext) {
        syncTimer = nil
        guard owingSyncCount > 0, state == .completingRebalance || state == .stable else { return }
        for memberID in members.keys where members[memberID]?.owesSync == true {
            remove(memberID, telling: .unknownMember, &context)
        }
        prepareRebalance(&context)
    }

    mutating func stopWaitingForSync(_ context: inout StepContext) {
        context.timers.cancel(&syncTimer)
        guard owingSyncCount > 0 else { return }
        for memberID in members.keys { members[memberID]?.owesSync = false }
        owingSyncCount = 0
    }

    // MARK: Timers

    private mutating func startRebalanceTimer(inMilliseconds delay: Int64, _ context: inout StepContext) {
        startTimer(\.rebalanceTimer, inMilliseconds: delay, .rebalance(id), &context)
    }

    private mutating func startTimer(
        _ timer: WritableKeyPath<Group, TimerHandle?>, inMilliseconds delay: Int64, _ deadline: Deadline,
        _ context: inout StepContext
    ) {
        context.timers.set(&self[keyPath: timer], to: context.deadline(inMilliseconds: delay), for: deadline)
    }

    /// Lets go of everything that waits: the group is being forgotten.
    mutating func dismiss(telling refusal: GroupRefusal, _ context: inout StepContext) {
        for memberID in members.keys { remove(memberID, telling: refusal, &context) }
        for memberID in pendingMembers.keys { forgetPending(memberID, &context) }
        context.timers.cancel(&rebalanceTimer)
        context.timers.cancel(&syncTimer)
    }
}
