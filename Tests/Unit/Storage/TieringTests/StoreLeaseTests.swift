// SPDX-License-Identifier: Apache-2.0

import Primitives
import Testing
import Tiering

@Suite("the lease of a store")
struct StoreLeaseTests {
    private let world = LeaseWorld(seed: 1)

    private func production(brokerCount: Int = 3) -> LeaseWorld.Cluster {
        let cluster = world.start(brokerCount: brokerCount)
        world.run(leases: 0.6)
        #expect(world.standings(of: cluster).allSatisfy { $0 == .owner }, "a vacant store needs no watch")
        return cluster
    }

    @Test("a rolling restart never interrupts the lease of a broker that stays")
    func rollingRestart() {
        let cluster = production()
        for _ in 0..<4 {
            cluster.brokers.removeFirst()
            world.addBroker(to: cluster)
            world.run(leases: 1) { #expect(world.standings(of: cluster).prefix(2) == [.owner, .owner]) }
            #expect(world.standings(of: cluster).last == .owner)
        }
    }

    @Test("after a restart of all brokers, the cluster watches for a lease and then goes on")
    func fullRestart() {
        let old = production()
        old.brokers = []
        let new = world.start(brokerCount: 2, tokens: old.tokens)
        world.run(leases: 1) { #expect(!world.standings(of: new).contains(.owner)) }
        world.run(leases: 1)
        #expect(world.standings(of: new) == [.owner, .owner])
    }

    @Test("a copy with the present token never writes, and the original does not notice it")
    func freshCopy() {
        let original = production()
        let copy = world.start(brokerCount: 2, tokens: original.tokens)
        world.run(leases: 2) { #expect(world.standings(of: original) == [.owner, .owner, .owner]) }
        #expect(world.standings(of: copy) == [.reader, .reader])
        original.isCutOff = true
        world.run(leases: 4) { #expect(world.standings(of: copy) == [.reader, .reader]) }
        #expect(!world.standings(of: original).contains(.owner))
        original.isCutOff = false
        world.run(leases: 1.5)
        #expect(world.standings(of: original) == [.owner, .owner, .owner] && !world.hasHadTwoOwners)
    }

    @Test("copied folders do not take the store of a stopped owner until they are claimed")
    func copyOfStoppedOwner() {
        let original = production()
        original.brokers = []
        let (copy, record) = (world.start(brokerCount: 2, tokens: original.tokens), world.record)
        copy.isCopy = true
        world.run(leases: 4)
        #expect(world.standings(of: copy) == [.reader, .reader] && world.record == record)
        copy.isCopy = false
        world.run(leases: 1.5)
        #expect(world.standings(of: copy) == [.owner, .owner])
    }

    @Test("a broker with a new folder joins the lease of its running cluster, and is never a reader")
    func newFolder() {
        let cluster = production()
        cluster.isCopy = true
        world.addBroker(to: cluster)
        world.run(leases: 2) { #expect(!world.standings(of: cluster).contains(.reader)) }
        #expect(world.standings(of: cluster).allSatisfy { $0 == .owner })
    }

    @Test("a claim takes a store whose owner is cut off, and that owner may only read when it returns")
    func claim() throws {
        let former = production()
        let late = try #require(world.record)
        former.isCutOff = true
        let successor = world.start(tokens: [(try #require(world.record).token, 0)])
        world.run(leases: 2)
        #expect(world.standings(of: successor) == [.owner])
        // A write of the former owner lands on top of the new record, and the former owner sees it.
        (world.record, former.isCutOff) = (late, false)
        world.run(leases: 3) { #expect(world.standings(of: successor) == [.owner]) }
        #expect(world.standings(of: former) == [.reader, .reader, .reader] && !world.hasHadTwoOwners)
    }

    @Test("of clusters that start at once, one becomes the owner", arguments: 1...20 as ClosedRange<UInt64>)
    func race(seed: UInt64) {
        let world = LeaseWorld(seed: seed)
        let original = world.start(brokerCount: Int(seed % 2))
        world.run(leases: 1)
        original.brokers = []
        let rivals = (0..<3).map { _ in world.start(tokens: original.tokens) }
        world.run(leases: 3)
        #expect(rivals.flatMap(world.standings).count { $0 == .owner } == 1 && !world.hasHadTwoOwners)
    }

    @Test("a store without a record is owned only after a watch", arguments: [true, false])
    func unrecorded(isOwn: Bool) {
        let cluster = world.start(brokerCount: 2)
        cluster.survey = .unrecorded(digest: 1, isOwn: isOwn)
        world.run(leases: 1)
        #expect(world.record == nil)
        world.run(leases: 2)
        #expect(world.standings(of: cluster) == (isOwn ? [.owner, .owner] : [.reader, .reader]))
    }

    @Test("a keeper that cannot reach the store stops no other broker", arguments: [0, 1.5])
    func keeperIsCutOff(leasesBefore: Double) {
        let cluster = world.start(brokerCount: 3)
        world.run(leases: leasesBefore)
        cluster.brokers[0].isCutOff = true
        world.run(leases: 4)
        world.run(leases: 4) { #expect(world.standings(of: cluster).suffix(2) == [.owner, .owner]) }
        cluster.brokers[0].isCutOff = false
        world.run(leases: 3)
        #expect(world.standings(of: cluster) == [.owner, .owner, .owner])
    }

    @Test("a store that is too full for the record still allows its owner to delete")
    func full() {
        let (cluster, copy) = (production(brokerCount: 1), world.start(tokens: world.clusters[0].tokens))
        (cluster.findsStoreFull, copy.findsStoreFull) = (true, true)
        world.run(leases: 3) { #expect(!copy.brokers[0].core.access.mayDelete(at: world.now)) }
        #expect(world.standings(of: cluster) == [.waiting] && cluster.brokers[0].core.access.mayDelete(at: world.now))
    }

    @Test("after a restart on a full store, only the original folders may delete", arguments: [true, false])
    func restartWhenFull(isOriginal: Bool) {
        let old = production(brokerCount: 1)
        old.brokers = []
        let new = world.start(tokens: old.tokens)
        (new.findsStoreFull, new.isOriginal) = (true, isOriginal)
        world.run(leases: 1) { #expect(!new.brokers[0].core.access.mayDelete(at: world.now)) }
        world.run(leases: 1)
        world.run(leases: 2) { #expect(new.brokers[0].core.access.mayDelete(at: world.now) == isOriginal) }
    }

    @Test("the owner of an empty store gives up when it finds the record of a stopped owner there")
    func exchangedStore() {
        let cluster = production(brokerCount: 1)
        let real = OwnerRecord(
            clusterID: "c", broker: NodeID(9), token: 999, counter: 7, leaseMilliseconds: LeaseWorld.lease, isHeld: true
        )
        // A renewal that is on its way may replace the record before any read.
        world.run(leases: 0.3) { world.record = real }
        world.run(leases: 4) { #expect(world.record == real && world.standings(of: cluster) == [.reader]) }
    }

    @Test("two owners, as after the record was deleted by hand, do not last")
    func deletedRecord() {
        let first = production(brokerCount: 1)
        (world.record, first.brokers[0].pausedUntil) = (nil, world.time + 1_500)
        let second = world.start()
        world.run(leases: 5)
        #expect(world.hasHadTwoOwners)
        #expect((world.standings(of: first) + world.standings(of: second)).count { $0 == .owner } == 1)
    }

    @Test(
        "whatever pauses, restarts, is copied or lands late, two clusters never write at once",
        arguments: 1...60 as ClosedRange<UInt64>)
    func mutualExclusion(seed: UInt64) {
        let world = LeaseWorld(seed: seed)
        (world.latencyMax, world.lateWriteRarity) = ([30, 300, 700][Int(seed % 3)], 15)
        _ = world.start(brokerCount: 2)
        for _ in 0..<40 {
            world.run(leases: Double(1 + world.entropy.index(below: 10)) / 10)
            let cluster = world.clusters[world.entropy.index(below: world.clusters.count)]
            let place = world.entropy.index(below: 2)
            switch world.entropy.index(below: 5) {
            case 0: cluster.isCutOff.toggle()
            case 1: cluster.brokers[place].pausedUntil = world.time + Int64(world.entropy.index(below: 10_000))
            case 2:
                cluster.brokers.remove(at: place)
                world.addBroker(to: cluster)
            case 3 where world.clusters.count < 3: _ = world.start(brokerCount: 2, tokens: cluster.tokens)
            // An operator's claim, also one that should have been refused.
            default: if let token = world.record?.token { cluster.tokens.insert((token, 0), at: 0) }
            }
        }
        #expect(!world.hasHadTwoOwners)
    }

    @Test("a cluster alone gets its lease back after any faults", arguments: 1...20 as ClosedRange<UInt64>)
    func recovery(seed: UInt64) {
        let world = LeaseWorld(seed: seed)
        let cluster = world.start(brokerCount: 3)
        (world.latencyMax, world.lateWriteRarity) = (900, 3)
        for _ in 0..<8 {
            cluster.isCutOff = world.entropy.chance(1, in: 3)
            cluster.brokers.remove(at: world.entropy.index(below: 3))
            world.addBroker(to: cluster)
            world.run(leases: Double(1 + world.entropy.index(below: 20)) / 10)
        }
        (world.latencyMax, world.lateWriteRarity, cluster.isCutOff) = (30, nil, false)
        world.run(leases: 6)
        #expect(world.standings(of: cluster) == [.owner, .owner, .owner])
    }
}

@Suite("a store without an owner record")
struct SurveyTests {
    private let folder = PartitionFolder(name: "t", id: TopicID(high: 1, low: 2), index: PartitionIndex(0))
    private let manifest = ObjectName.manifest(epoch: LeaderEpoch(3), sequence: 4)

    private func sighting(_ names: [ObjectName], _ knowledge: Survey.Knowledge) -> Sighting {
        var survey = Survey()
        survey.add(names.map(folder.path(of:)) + ["topics/notes"]) { _ in knowledge }
        return survey.sighting
    }

    @Test("it is the cluster's own only if the metadata knows its objects, and none is newer")
    func judgement() {
        let live = Survey.Knowledge.live(
            CommitHorizon(manifest: manifest, adoptedUpTo: nil, epoch: LeaderEpoch(3), claim: 0))
        let (attempt, newer) = (name(.piece, at: 0, sequence: 5), name(.piece, at: 9, sequence: 6))
        let sightings = [
            sighting([manifest], live), sighting([manifest, attempt], live),
            sighting([manifest, attempt, newer], live), sighting([manifest], .unknownFolder),
        ]
        #expect(
            sightings.map { if case .unrecorded(_, true) = $0 { true } else { false } } == [true, true, false, false])
        #expect(sightings[0] != sightings[1], "an upload moves the store")
        #expect(sighting([], live) == .vacant)
    }
}
