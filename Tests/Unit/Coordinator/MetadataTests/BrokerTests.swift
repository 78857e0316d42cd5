// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Settings
import Testing

@Suite("registering brokers")
struct RegistrationTests {
    private func refusal(_ deciding: inout Deciding, _ command: RegisterBroker) throws -> RegisterBrokerRefusal? {
        let before = deciding.image
        switch try deciding.run(command) {
        case .success: return nil
        case .failure(let refusal):
            #expect(deciding.image == before)
            #expect(!refusal.description.isEmpty)
            return refusal
        }
    }

    @Test("a new broker is fenced until it has replayed its registration")
    func fencedFirst() throws {
        var deciding = try Deciding(brokers: [])
        let epoch = try deciding.run(Deciding.registration(1)).get()
        #expect(deciding.image.broker(NodeID(1))?.isFenced == true)
        func beat(_ offset: Int64) throws -> BrokerStatus {
            try deciding.run(
                BrokerHeartbeat(broker: NodeID(1), epoch: epoch, metadataOffset: Offset(offset))
            ).get()
        }
        #expect(
            try beat(epoch.rawValue)
                == BrokerStatus(isCaughtUp: false, isFenced: true, shouldShutDown: false, wantsLoads: true))
        #expect(try beat(epoch.rawValue + 1).isFenced == false)
        let records = BrokerHeartbeat(broker: NodeID(1), epoch: epoch, metadataOffset: Offset(99))
            .decide(on: deciding.state, using: &deciding.entropy).records
        #expect(records.isEmpty)
    }

    @Test("the same start asked twice has one epoch; another start has a later one")
    func epochs() throws {
        var deciding = try Deciding()
        let first = deciding.epoch(of: 1)
        #expect(try deciding.run(Deciding.registration(1)).get() == first)
        deciding.now = deciding.now.advanced(byMilliseconds: 2000)
        let second = try deciding.run(Deciding.registration(1, incarnation: 1)).get()
        #expect(second > first)
        #expect(
            try deciding.run(BrokerHeartbeat(broker: NodeID(1), epoch: first, metadataOffset: deciding.nextOffset))
                == .failure(.staleEpoch(current: second)))
        #expect(
            try deciding.run(BrokerHeartbeat(broker: NodeID(9), epoch: first, metadataOffset: deciding.nextOffset))
                == .failure(.unknownBroker(NodeID(9))))
    }

    @Test("a second process with the id of a live broker is refused until the session is over")
    func duplicates() throws {
        var deciding = try Deciding()
        deciding.now = deciding.now.advanced(byMilliseconds: 1999)
        #expect(try refusal(&deciding, Deciding.registration(1, incarnation: 1)) == .duplicateID(NodeID(1)))
        deciding.now = deciding.now.advanced(byMilliseconds: 1)
        #expect(try refusal(&deciding, Deciding.registration(1, incarnation: 1)) == nil)
    }

    @Test("a controller that has not heard of the old process yet takes the new one, and so does one that lets it go")
    func replacements() throws {
        var fresh = try Deciding()
        fresh.sessions = BrokerSessions(start: fresh.now)
        #expect(try refusal(&fresh, Deciding.registration(1, incarnation: 1)) == nil)
        var leaving = try Deciding(brokers: [(1, nil), (2, nil)])
        try leaving.beat(1, wantsShutdown: true)
        #expect(try refusal(&leaving, Deciding.registration(1, incarnation: 1)) == nil)
    }

    @Test("another cluster's folder, a copied folder and a clock that is off are refused; 30 minutes are allowed")
    func identity() throws {
        var deciding = try Deciding()
        var command = Deciding.registration(2)
        let here = try #require(ClusterID("here"))
        let there = try #require(ClusterID("there"))
        command.cluster = there
        #expect(try refusal(&deciding, command) == .wrongCluster(found: there, expected: here))
        command.cluster = here
        for (minutes, isRefused) in [(30, false), (31, true), (-30, false), (-31, true), (60, true)] as [(Int64, Bool)]
        {
            command.time = deciding.time.advanced(byMilliseconds: minutes * 60_000)
            let found = RegisterBroker.Outcome.failure(
                .clockSkew(milliseconds: minutes * 60_000, limit: 1_800_000))
            var copy = deciding
            let outcome = try copy.run(command)
            #expect((outcome == found) == isRefused, "\(minutes) min: \(outcome)")
        }
        command.time = Timestamp(.min)
        #expect(try refusal(&deciding, command) == .clockSkew(milliseconds: .max, limit: 1_800_000))
        command.time = deciding.time
        command.directory = IncarnationID(high: 7, low: 7)
        #expect(try refusal(&deciding, command) == nil)
        var copy = Deciding.registration(3)
        copy.directory = IncarnationID(high: 7, low: 7)
        #expect(try refusal(&deciding, copy) == .copiedDirectory(of: NodeID(2)))
    }

    @Test("a broker that crashed is taken out of every in-sync set, and may lead where nobody went on without it")
    func uncleanShutdown() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil)])
        let both = try deciding.partition([1, 2], inSyncMin: 2)
        let either = try deciding.partition([1, 2], inSyncMin: 1)
        let alone = try deciding.partition([1])
        deciding.now = deciding.now.advanced(byMilliseconds: 2000)
        _ = try deciding.run(Deciding.registration(1, incarnation: 1)).get()
        #expect(deciding[both].inSyncReplicas == [NodeID(2)])
        #expect(deciding[both].leader == NodeID(2))
        #expect(deciding[both].eligibleLeaderReplicas == [NodeID(1)], "nothing is acknowledged without it")
        #expect(deciding[either].eligibleLeaderReplicas == [])
        #expect(deciding[alone].leader == .none)
        #expect(deciding[alone].lastKnownLeader == NodeID(1))
        #expect(deciding[alone].eligibleLeaderReplicas == [NodeID(1)])
        try deciding.beat(1)
        #expect(deciding[alone].leader == NodeID(1))
        #expect(deciding[alone].inSyncReplicas == [NodeID(1)])
        #expect(deciding[alone].leaderEpoch == LeaderEpoch(2))
        #expect(deciding[both].inSyncReplicas == [NodeID(2)])
    }

    @Test("after a power cut of all, of which one never comes back, the others lead what it was in sync for")
    func powerCut() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil), (3, nil)])
        let partition = try deciding.partition([3, 2, 1], inSyncMin: 2)
        deciding.now = deciding.now.advanced(byMilliseconds: 2000)
        for id in 1...2 as ClosedRange<Int32> { _ = try deciding.run(Deciding.registration(id, incarnation: 1)).get() }
        #expect(try deciding.run(FenceBrokers([NodeID(3)])) == [NodeID(3)])
        #expect(deciding[partition].eligibleLeaderReplicas == [NodeID(3), NodeID(2)])
        try deciding.beat(1)
        #expect(deciding[partition].leader == .none, "2 and 3 may have gone on without it")
        try deciding.beat(2)
        #expect(deciding[partition].leader == NodeID(2))
        #expect(deciding[partition].eligibleLeaderReplicas == [NodeID(3)])
    }

    @Test(
        "where write.caching answers from memory a crash ends eligibility, but for the last replica",
        arguments: [
            ConfigTarget(.topic, name: "t"), ConfigTarget(.broker, name: ""), ConfigTarget(.broker, name: "2"),
        ])
    func cachedWrites(target: ConfigTarget) throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil)])
        let partition = try deciding.partition([1, 2], inSyncMin: 2, topic: "t")
        let caching = AlterConfigs.Change(.set, name: "write.caching", value: "true")
        _ = try deciding.run(AlterConfigs([(target, [caching])]))[0].get()
        deciding.now = deciding.now.advanced(byMilliseconds: 2000)
        _ = try deciding.run(Deciding.registration(1, incarnation: 1)).get()
        #expect(deciding[partition].eligibleLeaderReplicas == [])
        _ = try deciding.run(Deciding.registration(2, incarnation: 1)).get()
        #expect(deciding[partition].eligibleLeaderReplicas == [NodeID(2)])
    }

    @Test("a broker that stopped in order stays eligible where too few are left in sync")
    func cleanShutdown() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil)])
        let both = try deciding.partition([1, 2], inSyncMin: 2, topic: "t")
        let caching = AlterConfigs.Change(.set, name: "write.caching", value: "true")
        _ = try deciding.run(AlterConfigs([(ConfigTarget(.topic, name: "t"), [caching])]))[0].get()
        let before = deciding.epoch(of: 1)
        deciding.now = deciding.now.advanced(byMilliseconds: 2000)
        var command = Deciding.registration(1, incarnation: 1)
        command.previousEpoch = before
        _ = try deciding.run(command).get()
        #expect(deciding[both].inSyncReplicas == [NodeID(2)])
        #expect(deciding[both].eligibleLeaderReplicas == [NodeID(1)])
        var stale = Deciding.registration(1, incarnation: 2)
        stale.previousEpoch = before
        deciding.now = deciding.now.advanced(byMilliseconds: 2000)
        _ = try deciding.run(stale).get()
        #expect(deciding[both].eligibleLeaderReplicas == [], "an epoch older than the last is no proof")
    }

    @Test(
        "a data folder that knows nothing of its broker's last run has no eligible replica", arguments: [false, true])
    func oldFolder(knowsAttempt: Bool) throws {
        var deciding = try Deciding(brokers: [(1, nil)])
        let alone = try deciding.partition([1])
        var runs = FolderRuns(epoch: deciding.epoch(of: 1))
        for incarnation: UInt64 in [1, 2] {
            var command = Deciding.registration(1, incarnation: incarnation)
            // The first process crashes before it learns its epoch. An old copy lacks even its attempt.
            if !knowsAttempt { runs.attempts = [] }
            runs.begin(command.incarnation, after: nil)
            command.runs = runs
            deciding.now = deciding.now.advanced(byMilliseconds: 2000)
            _ = try deciding.run(command).get()
        }
        try deciding.beat(1)
        #expect(deciding[alone].leader == (knowsAttempt ? NodeID(1) : .none))
    }

    @Test("a copy of a running broker's folder has no eligible replica, and a crash keeps them", arguments: [4, 5, 6])
    func copyOfRunningBroker(revision: Int64) throws {
        var deciding = try Deciding(brokers: [(1, nil)])
        let alone = try deciding.partition([1])
        var heartbeat = BrokerHeartbeat(broker: NodeID(1), epoch: deciding.epoch(of: 1), metadataOffset: Offset(.max))
        // A repeated heartbeat can arrive after a later one.
        for reported: Int64 in [5, 3] {
            heartbeat.witnessRevision = reported
            _ = try deciding.run(heartbeat).get()
        }
        var command = Deciding.registration(1, incarnation: 1)
        command.runs = FolderRuns(epoch: heartbeat.epoch, attempts: [command.incarnation], revision: revision)
        deciding.now = deciding.now.advanced(byMilliseconds: 2000)
        _ = try deciding.run(command).get()
        try deciding.beat(1)
        #expect(deciding[alone].leader == (revision < 5 ? .none : NodeID(1)))
    }

    @Test("a broker with another data folder has nothing, even where it was the last one")
    func lostData() throws {
        var deciding = try Deciding(brokers: [])
        var command = Deciding.registration(1)
        command.directory = IncarnationID(high: 1, low: 1)
        _ = try deciding.run(command).get()
        try deciding.beat(1)
        let alone = try deciding.partition([1])
        deciding.now = deciding.now.advanced(byMilliseconds: 2000)
        command.incarnation = IncarnationID(high: 5, low: 1)
        command.directory = IncarnationID(high: 1, low: 2)
        command.previousEpoch = deciding.epoch(of: 1)
        _ = try deciding.run(command).get()
        try deciding.beat(1)
        #expect(deciding[alone].leader == .none)
        #expect(deciding[alone].eligibleLeaderReplicas == [])
        #expect(deciding[alone].lastKnownLeader == .none)
    }
}

@Suite("sessions and fencing")
struct SessionTests {
    private func record(_ id: Int32, isFenced: Bool = false, rpc: RPCEndpoint? = nil) -> MetadataRecord {
        .brokerRegistered(
            BrokerRecord(
                id: NodeID(id), epoch: BrokerEpoch(Int64(id)), incarnation: IncarnationID(high: 0, low: 0),
                listeners: [], isFenced: isFenced, rpc: rpc))
    }

    private func at(_ milliseconds: Int64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }

    private func contact(_ id: Int32, epoch: Int64? = nil) -> BrokerContact {
        BrokerContact(broker: NodeID(id), epoch: BrokerEpoch(epoch ?? Int64(id)), metadataOffset: .zero)
    }

    @Test("what a leader told of its load counts until it or the next one tells otherwise, or another controller comes")
    func loads() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil)])
        let partitions = try [[Int32(1), 2], [1, 2], [2, 1]].map { try deciding.partition($0) }
        func load(_ place: Int, _ bytes: Int64) -> PartitionLoad {
            PartitionLoad(partition: partitions[place], bytes: bytes)
        }
        func tell(_ id: Int32, _ report: LoadReport?) throws -> BrokerStatus {
            try deciding.run(
                BrokerHeartbeat(
                    broker: NodeID(id), epoch: deciding.epoch(of: id), metadataOffset: deciding.nextOffset,
                    loads: report)
            ).get()
        }
        #expect(try tell(1, nil).wantsLoads == true)
        #expect(
            try tell(1, LoadReport(beginsAnew: true, loads: [load(0, 5), load(1, 6)])).wantsLoads == nil)
        #expect(try tell(1, nil).wantsLoads == nil)
        #expect(
            deciding.sessions.loads(on: deciding.image)
                == [load(0, 5), load(1, 6)].sorted { $0.partition < $1.partition })
        _ = try tell(1, LoadReport(loads: [load(1, 7)]))
        #expect(Set(deciding.sessions.loads(on: deciding.image)) == [load(0, 5), load(1, 7)])
        _ = try tell(2, LoadReport(beginsAnew: true, loads: [load(1, 8)]))
        #expect(Set(deciding.sessions.loads(on: deciding.image)) == [load(0, 5), load(1, 8)])
        deciding.sessions = BrokerSessions(start: deciding.now)
        #expect(try tell(1, nil).wantsLoads == true)
        #expect(deciding.sessions.loads(on: deciding.image) == [])
    }

    @Test("sessions end in the order brokers fell silent, and never before their time")
    func expiry() throws {
        var image = MetadataImage()
        for record in [record(1), record(2), record(3), record(4, isFenced: true)] { try image.replay(record) }
        var sessions = BrokerSessions(start: at(0), timeoutMilliseconds: 100)
        #expect(sessions.nextDeadline(on: image) == at(100))
        sessions.note(contact(3), at: at(10))
        sessions.note(contact(1), at: at(20))
        sessions.note(contact(4), at: at(30))
        #expect(sessions.expired(on: image, at: at(99)) == [])
        #expect(sessions.expired(on: image, at: at(100)) == [NodeID(2)])
        #expect(sessions.expired(on: image, at: at(120)) == [NodeID(2), NodeID(3), NodeID(1)])
        sessions.note(contact(2), at: at(105))
        #expect(sessions.nextDeadline(on: image) == at(110))
        #expect(sessions.expired(on: image, at: at(120)) == [NodeID(3), NodeID(1)])
    }

    @Test("a broker that is slow with the records of a fencing gets more time, unless it was silent before them")
    func allowance() throws {
        var image = MetadataImage()
        for id in Int32(1)...4 { try image.replay(record(id, rpc: RPCEndpoint(host: "b", port: 1))) }
        var sessions = BrokerSessions(start: at(0), timeoutMilliseconds: 2_000)
        func expired(_ milliseconds: Int64) -> [Int32] {
            sessions.expired(on: image, at: at(milliseconds)).map(\.rawValue)
        }
        sessions.note(contact(1), at: at(0))
        for id in Int32(2)...4 { sessions.note(contact(id), at: at(1_000)) }
        sessions.proposed(upTo: Offset(3_000), at: at(1_500))
        #expect(expired(2_000) == [1])
        #expect(expired(5_999) == [1])
        var done = contact(2)
        done.metadataOffset = Offset(3_000)
        sessions.note(done, at: at(2_500))
        #expect(expired(4_500) == [1, 2], "2 has applied them")
        sessions.lookedFor(try #require(image.broker(NodeID(3))), at: at(2_500))
        sessions.processEnded(NodeID(3), BrokerEpoch(3))
        #expect(expired(2_500) == [1, 3], "a process that has ended gets no time")
        sessions.proposed(upTo: Offset(1_000_000), at: at(2_600))
        #expect(!expired(10_999).contains(4) && expired(11_000).contains(4), "the time has a limit")
    }

    @Test("a broker is looked for when a heartbeat is missing, and its session ends with its process")
    func endedProcesses() throws {
        var image = MetadataImage()
        for id in Int32(1)...3 { try image.replay(record(id, rpc: id == 3 ? nil : RPCEndpoint(host: "b", port: 1))) }
        var sessions = BrokerSessions(start: at(0), timeoutMilliseconds: 2_000, heartbeatMilliseconds: 500)
        for id in Int32(1)...3 { sessions.note(contact(id), at: at(100)) }
        #expect(sessions.nextDeadline(on: image) == at(850))
        #expect(sessions.missing(on: image, at: at(849)).isEmpty)
        let missing = sessions.missing(on: image, at: at(850))
        #expect(missing.map(\.id) == [NodeID(1), NodeID(2)])
        for broker in missing { sessions.lookedFor(broker, at: at(850)) }
        #expect(sessions.missing(on: image, at: at(1_349)).isEmpty)
        sessions.note(contact(2), at: at(900))
        for id in Int32(1)...3 { sessions.processEnded(NodeID(id), BrokerEpoch(Int64(id))) }
        #expect(sessions.expired(on: image, at: at(900)) == [NodeID(1)], "2 was heard of again, and 3 not looked for")
        for broker in missing { sessions.lookedFor(broker, at: at(1_350)) }
        #expect(!sessions.isLive(NodeID(1), BrokerEpoch(1), at: at(1_350)), "also while it is looked for again")
        sessions.note(contact(1), at: at(1_400))
        #expect(sessions.isLive(NodeID(1), BrokerEpoch(1), at: at(1_400)))
        #expect(sessions.expired(on: image, at: at(1_400)).isEmpty)
    }

    @Test("a word of an older registration counts for nothing")
    func staleContacts() throws {
        var image = MetadataImage()
        try image.replay(record(1))
        var sessions = BrokerSessions(start: at(0), timeoutMilliseconds: 100)
        sessions.note(contact(1, epoch: 0), at: at(90))
        #expect(sessions.expired(on: image, at: at(100)) == [NodeID(1)])
        #expect(!sessions.isLive(NodeID(1), BrokerEpoch(1), at: at(91)))
        sessions.follow(image)
        #expect(sessions == BrokerSessions(start: at(0), timeoutMilliseconds: 100))
    }

    @Test("a silent broker is fenced and loses what it leads; one that was heard of in between is not")
    func fencing() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil), (3, nil)])
        let partition = try deciding.partition([1, 2, 3])
        deciding.now = deciding.now.advanced(byMilliseconds: 2000)
        try deciding.beat(2)
        #expect(try deciding.run(FenceBrokers([NodeID(1), NodeID(2), NodeID(9)])) == [NodeID(1)])
        #expect(deciding.image.broker(NodeID(1))?.isFenced == true)
        #expect(deciding[partition].leader == NodeID(2))
        #expect(deciding[partition].inSyncReplicas == [NodeID(2), NodeID(3)])
        #expect(deciding[partition].leaderEpoch == LeaderEpoch(1))
        let again = FenceBrokers([NodeID(1)]).decide(on: deciding.state, using: &deciding.entropy)
        #expect(again.records.isEmpty)
    }

    @Test("brokers that fall silent together cost each partition one change")
    func fencedTogether() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil), (3, nil)])
        let partition = try deciding.partition([1, 2, 3])
        try deciding.fence(1, 2)
        #expect(deciding[partition].leader == NodeID(3))
        #expect(deciding[partition].partitionEpoch == PartitionEpoch(1))
    }

    @Test("a step of fencing takes the first broker, and more while their partitions stay within the bound")
    func fencedInSteps() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil), (3, nil), (4, nil)])
        let topics: [(String, [Int32])] = [("a", [1, 2]), ("b", [1, 2]), ("c", [3]), ("d", [4])]
        for (name, replicas) in topics {
            let assignment = ReplicaAssignment(partition: PartitionIndex(0), brokers: replicas.map { NodeID($0) })
            _ = try deciding.run(CreateTopics([NewTopic(name: name, assignment: [assignment])]))
        }
        let all = deciding.image.brokers().map(\.id)
        let counts = (1...4).map { FenceBrokers(firstOf: all, on: deciding.image, partitionCountMax: $0).brokers.count }
        #expect(counts == [2, 2, 3, 4])
        #expect(FenceBrokers(firstOf: [], on: deciding.image).brokers.isEmpty)
    }

    @Test("a broker can ask to be fenced, and comes back with its next heartbeat")
    func wantsFence() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil)])
        let partition = try deciding.partition([1])
        #expect(try deciding.beat(1, wantsFence: true).isFenced)
        #expect(deciding[partition].leader == .none)
        #expect(try !deciding.beat(1).isFenced)
        #expect(deciding[partition].leader == NodeID(1))
    }
}

@Suite("controlled shutdown")
struct ControlledShutdownTests {
    @Test("leaderships go first, and the broker goes when the others have replayed that")
    func departure() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil), (3, nil)])
        let partition = try deciding.partition([1, 2, 3])
        #expect(
            try deciding.beat(1, wantsShutdown: true)
                == BrokerStatus(isCaughtUp: true, isFenced: false, shouldShutDown: false, wantsLoads: true))
        #expect(deciding[partition].leader == NodeID(2))
        #expect(deciding[partition].inSyncReplicas == [NodeID(2), NodeID(3)])
        #expect(deciding.image.broker(NodeID(1))?.isInControlledShutdown == true)
        try deciding.beat(2)
        #expect(try !deciding.beat(1, wantsShutdown: true).shouldShutDown)
        try deciding.beat(3)
        #expect(try deciding.beat(1, wantsShutdown: true).shouldShutDown)
        #expect(deciding.image.broker(NodeID(1))?.isFenced == true)
        #expect(try deciding.beat(1, wantsShutdown: true).shouldShutDown)
        #expect(try deciding.beat(1).isFenced, "one that leaves is not taken back without a new registration")
    }

    @Test("the last broker may go at once")
    func alone() throws {
        var deciding = try Deciding()
        let partition = try deciding.partition([1])
        #expect(try deciding.beat(1, wantsShutdown: true).shouldShutDown)
        #expect(deciding[partition].leader == .none)
        #expect(deciding[partition].eligibleLeaderReplicas == [NodeID(1)])
    }

    @Test("a new controller, which does not know since when, asks the others once more")
    func controllerFailover() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil)])
        try deciding.beat(1, wantsShutdown: true)
        deciding.sessions = BrokerSessions(start: deciding.now)
        #expect(try !deciding.beat(1, wantsShutdown: true).shouldShutDown)
        try deciding.beat(2)
        #expect(try deciding.beat(1, wantsShutdown: true).shouldShutDown)
    }
}
