// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Settings
import Testing

/// Brokers that keep sending heartbeats with the symptoms that a test gives them.
private struct Ward {
    var deciding: Deciding
    var symptoms: [Int32: Symptoms] = [:]
    var wantingFence: Set<Int32> = []
    /// A partition on the brokers 1, 2 and 3 that needs two in sync.
    let orders: PartitionID

    init(racks: [String?] = [nil, nil, nil]) throws {
        deciding = try Deciding(brokers: racks.enumerated().map { (Int32($0 + 1), $1) })
        orders = try deciding.partition([1, 2, 3], inSyncMin: 2)
        try pass(seconds: 1)
    }

    var leader: Int32 { deciding[orders].leader.rawValue }
    var inSync: [Int32] { deciding[orders].inSyncReplicas.map(\.rawValue) }
    var stages: [Unfitness.Stage?] { deciding.image.brokers().map { $0.unfitness?.stage } }
    var fenced: [Int32] { deciding.image.brokers().filter(\.isFenced).map(\.id.rawValue) }
    var first: Unfitness? { deciding.image.broker(NodeID(1))?.unfitness }

    mutating func pass(seconds: Int) throws {
        for _ in 0..<seconds {
            deciding.now = deciding.now.advanced(byMilliseconds: 1_000)
            for broker in deciding.image.brokers() {
                var heartbeat = BrokerHeartbeat(
                    broker: broker.id, epoch: broker.epoch, metadataOffset: deciding.nextOffset,
                    wantsFence: wantingFence.contains(broker.id.rawValue))
                heartbeat.symptoms = symptoms[broker.id.rawValue] ?? Symptoms(diskMilliseconds: 2)
                _ = try deciding.run(heartbeat).get()
            }
            try deciding.run(RebalanceLeaders())
        }
    }

    mutating func cut(_ broker: Int32, from others: Int32...) {
        let peers = [1, 2, 3].filter { $0 != broker }.map { Symptoms.Peer(NodeID($0), answers: !others.contains($0)) }
        symptoms[broker] = Symptoms(peers: peers)
    }
}

@Suite("the fitness of brokers")
struct FitnessTests {
    @Test(
        "a lasting fault moves leadership, and a broker that would delay producers leaves the in-sync set",
        arguments: [
            (Unfitness.Reason.diskFull, 2), (.diskFailed, 2), (.outOfDescriptors, 2), (.wrongClock, 3),
            (.cutOffFromClients, 3),
        ])
    func demotion(reason: Unfitness.Reason, inSyncCount: Int) throws {
        var ward = try Ward()
        ward.symptoms[1] = Symptoms(faults: [reason])
        try ward.pass(seconds: 2)
        #expect(ward.first == nil)
        try ward.pass(seconds: 1)
        #expect(ward.first == Unfitness(reason, .demoted))
        #expect(ward.leader == 2)
        #expect(ward.fenced == [])
        try ward.deciding.propose([1, 2, 3], for: ward.orders)
        #expect(ward.inSync.count == inSyncCount)
        let later = try ward.deciding.partition([1, 2, 3])
        #expect(ward.deciding[later].leader == NodeID(2))
        let election = try ward.deciding.run(ElectLeaders(.preferred, partitions: nil))
        #expect(election.map(\.leader) == Array(repeating: .failure(.preferredNotAvailable(NodeID(1))), count: 2))
    }

    @Test(
        "a new topic gets replicas on an unfit broker only if the others are too few", arguments: [1, 2, 3] as [Int16])
    func placement(factor: Int16) throws {
        var ward = try Ward()
        ward.symptoms[1] = Symptoms(faults: [.diskFull])
        try ward.pass(seconds: 3)
        let id = try ward.deciding.createTopic(NewTopic(name: "new", partitionCount: 6, replicationFactor: factor)).id
        for partition in try #require(ward.deciding.image.topic(id)).partitions {
            #expect(partition.replicas.contains(NodeID(1)) == (factor == 3))
            #expect(!partition.inSyncReplicas.contains(NodeID(1)))
        }
    }

    @Test("a demoted broker stays wherever it is needed")
    func lastReplica() throws {
        var ward = try Ward()
        let single = try ward.deciding.partition([1])
        let pair = try ward.deciding.partition([1, 2], inSyncMin: 1)
        let strict = try ward.deciding.partition([1, 2, 3], inSyncMin: 3)
        ward.symptoms[1] = Symptoms(diskMilliseconds: 500)
        try ward.pass(seconds: 11)
        #expect(ward.first == Unfitness(.diskSlow, .demoted))
        #expect([single, pair, strict].map { ward.deciding[$0].leader.rawValue } == [1, 2, 2])
        #expect([single, pair, strict].map { ward.deciding[$0].inSyncReplicas.count } == [1, 2, 3])
        try ward.deciding.fence(3)
        try ward.deciding.propose([1, 2], for: ward.orders)
        #expect(ward.inSync == [1, 2])
    }

    @Test("nothing moves while all disks are slow or stall, and a disk that stalls alone is fenced")
    func comparison() throws {
        var ward = try Ward()
        for id: Int32 in 1...3 { ward.symptoms[id] = Symptoms(diskMilliseconds: 6_000 / Int64(id)) }
        try ward.pass(seconds: 30)
        ward.symptoms[1]?.faults = [.diskFrozen]
        ward.wantingFence = [1]
        try ward.pass(seconds: 30)
        #expect(ward.stages == [nil, nil, nil])
        #expect(ward.deciding[ward.orders].leaderEpoch == .zero)
        ward.symptoms = ward.symptoms.filter { $0.key == 1 }
        try ward.pass(seconds: 2)
        #expect(ward.first == Unfitness(.diskFrozen, .demoted))
        #expect(ward.fenced == [1])
    }

    @Test(
        "a broker that hears no controller is fenced, unless most brokers hear none", arguments: [1, 2, 3] as [Int32])
    func deafness(count: Int32) throws {
        var ward = try Ward()
        for id in 1...count { ward.symptoms[id] = Symptoms(faults: [.cutOffFromController]) }
        try ward.pass(seconds: 10)
        #expect(ward.fenced == (count == 1 ? [1] : []))
        #expect(ward.leader == (count == 1 ? 2 : 1))
    }

    @Test("one broken path demotes one of its ends, and two demote the broker that they share", arguments: [1, 2])
    func witnesses(pathCount: Int) throws {
        var ward = try Ward()
        ward.cut(1, from: 2)
        ward.cut(2, from: 1)
        if pathCount == 2 { ward.cut(3, from: 1) }
        try ward.pass(seconds: 20)
        #expect(ward.stages == (pathCount == 1 ? [nil, .demoted, nil] : [.demoted, nil, nil]))
    }

    @Test("a leader that is cut off and has dropped its followers gives way to an eligible replica")
    func shrunk() throws {
        var ward = try Ward()
        try ward.deciding.propose([1, 3], for: ward.orders)
        try ward.deciding.propose([1], for: ward.orders)
        ward.cut(1, from: 2, 3)
        try ward.pass(seconds: 3)
        #expect(ward.leader == 3)
    }

    @Test("a leader that has dropped two silent followers gives way, although all probes pass")
    func droppedFollowers() throws {
        var ward = try Ward()
        try ward.deciding.propose([1, 3], for: ward.orders)
        ward.symptoms[1] = Symptoms(droppedFollowers: [NodeID(2)])
        try ward.pass(seconds: 20)
        #expect(ward.stages == [nil, nil, nil], "one drop does not show which end is at fault")
        try ward.deciding.propose([1], for: ward.orders)
        ward.symptoms[1] = Symptoms(droppedFollowers: [NodeID(2), NodeID(3)])
        try ward.pass(seconds: 3)
        #expect(ward.first == Unfitness(.cutOffFromBrokers, .demoted))
        #expect(ward.stages == [.demoted, nil, nil])
        #expect(ward.leader == 3, "broker 2 left while records were still acknowledged")
    }

    @Test("a leader that has acknowledged records alone keeps its partition")
    func onlyCopy() throws {
        var ward = try Ward()
        let lenient = try ward.deciding.partition([1, 2, 3], inSyncMin: 1)
        try ward.deciding.propose([1], for: lenient)
        ward.cut(1, from: 2, 3)
        try ward.pass(seconds: 5)
        #expect(ward.first == Unfitness(.cutOffFromBrokers, .demoted))
        #expect(ward.deciding[lenient].leader == NodeID(1))
    }

    @Test("a silent follower that two leaders have dropped is unfit, and the leaders are not")
    func droppedByLeaders() throws {
        var ward = try Ward()
        for id: Int32 in [2, 3] { ward.symptoms[id] = Symptoms(droppedFollowers: [NodeID(1)]) }
        try ward.pass(seconds: 20)
        #expect(ward.stages == [.demoted, nil, nil])
    }

    @Test("a busy broker is not blamed for probes, drops or heartbeats, and a delay does not end a known fault")
    func busy() throws {
        var ward = try Ward()
        ward.cut(1, from: 2, 3)
        ward.symptoms[1]?.faults = [.cutOffFromController]
        ward.symptoms[1]?.loopDelayMilliseconds = 2_000
        let failed = Symptoms.Peer(NodeID(1), answers: false, acceptsClients: false)
        for id: Int32 in [2, 3] { ward.symptoms[id] = Symptoms(peers: [failed], droppedFollowers: [NodeID(1)]) }
        try ward.pass(seconds: 20)
        #expect(ward.stages == [nil, nil, nil] && ward.fenced == [])
        ward.cut(1, from: 2, 3)
        try ward.pass(seconds: 3)
        #expect(ward.first == Unfitness(.cutOffFromBrokers, .demoted))
        ward.symptoms[1]?.loopDelayMilliseconds = 2_000
        try ward.pass(seconds: 20)
        #expect(ward.stages == [.demoted, nil, nil])
    }

    @Test("the failed probes of busy brokers do not count against a third")
    func busyWitnesses() throws {
        var ward = try Ward()
        let failed = Symptoms.Peer(NodeID(1), answers: false)
        for id: Int32 in [2, 3] { ward.symptoms[id] = Symptoms(peers: [failed], loopDelayMilliseconds: 2_000) }
        try ward.pass(seconds: 20)
        #expect(ward.stages == [nil, nil, nil])
    }

    @Test("a leader is not blamed for followers whose disks are slow")
    func explainedDrops() throws {
        var ward = try Ward()
        ward.symptoms[1] = Symptoms(droppedFollowers: [NodeID(2), NodeID(3)])
        for id: Int32 in [2, 3] { ward.symptoms[id] = Symptoms(diskMilliseconds: 4_000) }
        try ward.pass(seconds: 20)
        #expect(ward.first == nil)
    }

    @Test("a leader is not blamed for followers that fail the probes of other brokers")
    func unreachableFollowers() throws {
        var ward = try Ward(racks: ["a", "b", "b", "c", "c", "a", "a"])
        let failures = [2, 3].map { Symptoms.Peer(NodeID($0), answers: false) }
        let successes = [1, 6, 7].map { Symptoms.Peer(NodeID($0), answers: true) }
        for id: Int32 in [4, 5] { ward.symptoms[id] = Symptoms(peers: failures + successes) }
        ward.symptoms[1] = Symptoms(droppedFollowers: [NodeID(2), NodeID(3)])
        try ward.pass(seconds: 20)
        #expect(ward.first == nil)
    }

    @Test("a tolerated broker hands over its leaderships for good, and stays in sync")
    func secondFault() throws {
        var ward = try Ward(racks: ["a", "b", "c", "a", "b", "c"])
        ward.symptoms[5] = Symptoms(faults: [.diskFull])
        try ward.pass(seconds: 5)
        ward.symptoms[1] = Symptoms(faults: [.diskFull])
        try ward.pass(seconds: 3)
        #expect(ward.first == Unfitness(.diskFull, .tolerated))
        #expect(ward.leader == 2)
        #expect(ward.inSync == [1, 2, 3])
        let election = try ward.deciding.run(ElectLeaders(.preferred, partitions: nil))
        #expect(election.map(\.leader) == [.failure(.preferredNotAvailable(NodeID(1)))])
        try ward.pass(seconds: 700)
        #expect(ward.deciding[ward.orders].leaderEpoch == LeaderEpoch(1))
    }

    @Test("a tolerated leader that has dropped its followers gives way to an eligible replica")
    func secondFaultAfterShrinking() throws {
        var ward = try Ward(racks: ["a", "b", "c", "a", "b", "c"])
        ward.symptoms[5] = Symptoms(faults: [.diskFull])
        try ward.pass(seconds: 5)
        try ward.deciding.propose([1], for: ward.orders)
        ward.cut(1, from: 2, 3)
        try ward.pass(seconds: 3)
        #expect(ward.first == Unfitness(.cutOffFromBrokers, .tolerated))
        #expect(ward.leader == 2)
    }

    @Test("a fault that all brokers share moves no leader, neither as it begins nor as it ends")
    func sharedFault() throws {
        var ward = try Ward()
        let second = try ward.deciding.partition([2, 3, 1])
        for id: Int32 in 1...3 { ward.symptoms[id] = Symptoms(faults: [.diskFull]) }
        try ward.pass(seconds: 5)
        #expect(ward.stages == [.tolerated, .tolerated, .tolerated])
        ward.symptoms = [:]
        try ward.pass(seconds: 15)
        #expect(!ward.stages.contains(.tolerated))
        #expect([ward.orders, second].map { ward.deciding[$0].leaderEpoch } == [.zero, .zero])
    }

    @Test("a slow disk does not hide a second one")
    func secondSlowDisk() throws {
        var ward = try Ward()
        for id: Int32 in [1, 2] {
            ward.symptoms[id] = Symptoms(diskMilliseconds: 500)
            try ward.pass(seconds: 11)
        }
        #expect(ward.stages == [.demoted, .tolerated, nil])
        #expect(ward.leader == 3)
    }

    @Test("a disk that stalls is fenced, even if all other disks are known to be slow")
    func stallAmongSlowDisks() throws {
        var ward = try Ward()
        for id: Int32 in [1, 2] {
            ward.symptoms[id] = Symptoms(diskMilliseconds: 500)
            try ward.pass(seconds: 11)
        }
        ward.symptoms[3] = Symptoms(faults: [.diskFrozen], diskMilliseconds: 5_000)
        ward.wantingFence = [3]
        try ward.pass(seconds: 1)
        #expect(ward.fenced == [3])
    }

    @Test("only one rack is demoted at a time")
    func racks() throws {
        var ward = try Ward(racks: ["a", "b", "c", "a", "b", "c"])
        for id: Int32 in [1, 2, 4] { ward.symptoms[id] = Symptoms(faults: [.diskFull]) }
        try ward.pass(seconds: 5)
        #expect(ward.stages == [.demoted, .tolerated, nil, .demoted, nil, nil])
        ward.symptoms = ward.symptoms.filter { $0.key == 2 }
        try ward.pass(seconds: 12)
        #expect(ward.stages == [.recovering, .demoted, nil, nil, nil, nil], "broker 4 has led nothing")
        #expect(ward.leader == 3)
    }

    @Test("a wrong clock in one rack does not keep a full disk in another from being demoted")
    func precedence() throws {
        var ward = try Ward()
        ward.symptoms[1] = Symptoms(faults: [.wrongClock])
        try ward.pass(seconds: 5)
        ward.symptoms[2] = Symptoms(faults: [.diskFull])
        try ward.pass(seconds: 5)
        #expect(ward.stages == [.tolerated, .demoted, nil])
        #expect(ward.leader == 3)
    }

    @Test("leadership returns only after ten minutes without a fault or a fence", arguments: [true, false])
    func quietPeriod(isFence: Bool) throws {
        var ward = try Ward()
        for _ in 1...2 {
            if isFence { try ward.deciding.fence(1) } else { ward.symptoms[1] = Symptoms(faults: [.diskFull]) }
            try ward.pass(seconds: 3)
            ward.symptoms = [:]
            try ward.pass(seconds: 10)
            try ward.deciding.propose([1, 2, 3], for: ward.orders)
            try ward.pass(seconds: 580)
            #expect(ward.inSync == [1, 2, 3])
            #expect(ward.deciding[ward.orders].leaderEpoch == LeaderEpoch(1))
        }
        try ward.pass(seconds: 11)
        #expect(ward.first == nil)
        #expect(ward.leader == 1)
    }

    @Test("the registration that a snapshot holds keeps a demotion")
    func storage() throws {
        var ward = try Ward()
        ward.symptoms[1] = Symptoms(faults: [.diskFull])
        try ward.pass(seconds: 3)
        let record = MetadataRecord.brokerRegistered(try #require(ward.deciding.image.broker(NodeID(1))))
        #expect(try MetadataRecord(decoding: SharedBytes(encoded(record))) == record)
    }
}
