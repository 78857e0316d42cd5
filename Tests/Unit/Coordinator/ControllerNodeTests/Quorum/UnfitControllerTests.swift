// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Consensus
import ControllerNode
import Metadata
import Primitives
import Simulation
import StorageEngine
import Testing

/// Three controllers and one broker, under faults that last.
@Suite("an unfit active controller")
struct UnfitControllerTests {
    private let world: QuorumWorld
    private let first: QuorumWorld.Node
    private let standbys: [QuorumWorld.Node]
    private let firstTerm: Term
    private let heartbeat: BrokerHeartbeat

    init() throws {
        let world = try QuorumWorld(count: 3)
        let epoch = try #require(world.register())
        let first = try #require(world.active)
        let controller = try #require(first.controller)
        self.world = world
        self.first = first
        standbys = world.nodes.filter { $0 !== first }
        firstTerm = controller.term
        heartbeat = BrokerHeartbeat(broker: NodeID(1), epoch: epoch, metadataOffset: controller.nextOffset)
        pass(seconds: 1)
    }

    private var electionCount: Int64? { world.active?.controller.map { $0.term.rawValue - firstTerm.rawValue } }
    private var fencingCount: Int { world.nodes.compactMap { $0.controller?.counters.fencedBrokerCount }.reduce(0, +) }

    private func unfitness(of node: QuorumWorld.Node) -> Unfitness? {
        world.active?.controller?.clusterStatus?.voters.first { $0.id == node.id }?.unfitness
    }

    /// The broker sends its heartbeats, or copies of them if it does not reach the active controller.
    ///
    /// - Parameter slow: The controllers whose disks take 400 ms.
    private func pass(
        seconds: Int, slow: [QuorumWorld.Node] = [], reaching reaches: (QuorumWorld.Node) -> Bool = { _ in true }
    ) {
        var waitedSteps: [NodeID: Int] = [:]
        for node in slow { node.disk.delivery = .released }
        for step in 0..<seconds * 10 {
            if step % 5 == 0 {
                let isCopy = world.active.map(reaches) != true
                for node in world.nodes where reaches(node) {
                    node.controller?.submit(heartbeat, validateOnly: isCopy) { _, _ in }
                }
            }
            for node in slow where node.disk.inFlightCount > 0 {
                waitedSteps[node.id, default: 0] += 1
                if waitedSteps[node.id, default: 0] % 4 == 0 { node.disk.releaseCompletions() }
            }
            world.run(milliseconds: 100)
        }
    }

    private func expectHandOver(for reason: Unfitness.Reason) {
        #expect(world.active?.id != first.id)
        #expect(electionCount == 1)
        #expect(unfitness(of: first) == Unfitness(reason, .demoted))
        #expect(fencingCount == 0)
        #expect(world.create("after") == true)
    }

    @Test("hands over when its disk is full, and gets nothing back when there is room")
    func fullDisk() {
        let capacity = first.disk.capacity
        first.disk.capacity = 0
        pass(seconds: 4)
        expectHandOver(for: .diskFull)
        first.disk.capacity = capacity
        pass(seconds: 23)
        #expect(unfitness(of: first) == Unfitness(.diskFull, .recovering))
        #expect(electionCount == 1)
        #expect(world.converge())
    }

    @Test(
        "is replaced when its disk fails while the log is idle", arguments: [DiskFault.Operation.write, .synchronize])
    func failedDisk(operation: DiskFault.Operation) {
        first.disk.plan(.failure(errno: 5), of: operation)
        pass(seconds: 2)
        expectHandOver(for: .diskFailed)
    }

    @Test("hands over when its disk is frozen while the log is idle")
    func frozenDisk() {
        first.disk.delivery = .released
        pass(seconds: 7)
        expectHandOver(for: .diskFrozen)
    }

    @Test("hands over when it has no descriptors, and needs no restart afterwards")
    func noDescriptors() {
        for ordinal in 1...100 { first.disk.plan(.failure(errno: 24), at: ordinal, of: .open) }
        pass(seconds: 4)
        expectHandOver(for: .outOfDescriptors)
        first.disk.forgetPlans()
        #expect(world.converge())
        #expect(first.controller?.failure == nil)
    }

    @Test("hands over when its disk alone is slow")
    func slowDisk() {
        pass(seconds: 13, slow: world.nodes)
        #expect(electionCount == 0)
        #expect(unfitness(of: first) == nil)
        for node in standbys {
            node.disk.delivery = .atOnce
            node.disk.releaseCompletions()
        }
        pass(seconds: 15, slow: [first])
        expectHandOver(for: .diskSlow)
    }

    @Test("hands over without fencing when the brokers reach only the standbys")
    func cutOff() {
        pass(seconds: 1) { _ in false }
        pass(seconds: 4) { $0 !== first }
        expectHandOver(for: .cutOffFromBrokers)
    }

    @Test("stays while the brokers are late with a large change, but not for ever")
    func largeChange() {
        func sendHeartbeatsAndCopies(seconds: Int) {
            for _ in 0..<seconds * 2 {
                for node in world.nodes { node.controller?.submit(heartbeat, validateOnly: node !== first) { _, _ in } }
                world.run(milliseconds: 500)
            }
        }
        _ = world.run(CreateTopics([NewTopic(name: "orders", partitionCount: 2_000, replicationFactor: 1)]))
        sendHeartbeatsAndCopies(seconds: 3)
        #expect(electionCount == 0)
        sendHeartbeatsAndCopies(seconds: 3)
        #expect(electionCount == 1)
    }

    @Test("fences no broker while it hears no voter either")
    func deaf() {
        // The session ends 700 ms after the cut, before the controller steps down.
        world.run(milliseconds: 800)
        for node in standbys { world.cuts.insert([node.id.rawValue, first.id.rawValue]) }
        #expect(world.run { world.active.map { $0 !== first } ?? false })
        #expect(world.active?.controller?.image.broker(NodeID(1))?.isFenced == false)
    }

    @Test("stays, and fences after one session, when the brokers are down")
    func deadBrokers() {
        pass(seconds: 2) { _ in false }
        #expect(fencingCount == 1)
        pass(seconds: 5) { _ in false }
        #expect(electionCount == 0)
    }

    @Test("hands over less and less often when the fault follows the leadership")
    func circling() {
        pass(seconds: 60) { $0 !== world.active }
        // Without the growing pause there would be two in every ten seconds.
        #expect((2...9).contains(electionCount ?? 0), "\(electionCount ?? 0) elections")
    }

    @Test("stays when its successor would need a vote that it cannot store")
    func neededVote() {
        world.crash(standbys[0].id.rawValue)
        pass(seconds: 3)
        first.disk.capacity = 0
        pass(seconds: 5)
        #expect(electionCount == 0)
        #expect(unfitness(of: first) == Unfitness(.diskFull, .tolerated))
    }

    @Test("is followed by the fit voter", arguments: 0...1)
    func election(unfit: Int) throws {
        try nearlyFill(standbys[unfit])
        pass(seconds: 2)
        world.crash(first.id.rawValue)
        #expect(world.run { world.active != nil })
        #expect(world.active?.id == standbys[1 - unfit].id)
    }

    @Test("stays when all voters are unfit, and is followed by one of them")
    func allUnfit() throws {
        for node in world.nodes { try nearlyFill(node) }
        pass(seconds: 5)
        #expect(electionCount == 0)
        world.crash(first.id.rawValue)
        #expect(world.run { world.active != nil })
    }

    /// Leaves room for a vote.
    private func nearlyFill(_ node: QuorumWorld.Node) throws {
        let free = try node.disk.freeByteCount()
        node.disk.capacity -= free - (512 << 10)
    }
}
