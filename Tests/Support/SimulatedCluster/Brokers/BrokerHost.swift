// SPDX-License-Identifier: Apache-2.0

import AdminFrontEnd
import ClusterControl
import ControllerNode
import Metadata
import NodeRuntime
import Primitives
import Settings
import Shard
import Simulation
import StorageEngine

/// One cluster of whole brokers and controllers, as its nodes and clients see it.
protocol BrokerHost: ControllerHost {
    var world: World { get }
    var network: Network { get }
    var quorum: ControllerQuorum { get }
    /// As of the newest publication of any controller.
    var image: MetadataImage { get }
    var ids: [NodeID] { get }
    /// In the order of `ids`.
    var brokerMachines: [Machine] { get }
    /// The latest life of each broker.
    var brokers: [NodeID: SimulatedBroker] { get set }
    var shardCount: Int { get }
    var inFlightByteCountMax: Int { get }
    /// See `SwarmOptions.visitTime`.
    var visitTime: Nanoseconds { get }
    var store: SimulatedStore? { get }
    /// That of every broker's folder; nil in a scene that copies none.
    var folderMark: FolderMark? { get }
    /// The cluster that mirrors read from.
    var source: LinkedCluster? { get }
    /// Present in the scene `zones`.
    var zones: ZonesWorkload? { get }
    /// Called after each round of a shard.
    func observe(_ broker: SimulatedBroker, _ shard: BrokerShard)
    /// Has a shard run the timers that are due.
    func runTimers(of shard: BrokerShard)
    /// Starts the admin services of a broker, in a scene that has them.
    func services(of broker: SimulatedBroker) -> BrokerServices?
    /// Where a broker's process logs.
    func log(of process: SimulatedProcess) -> EventLog
}

extension BrokerHost {
    var settings: BrokerSettings { quorum.settings }
    var visitTime: Nanoseconds { world.options.visitTime }
    var folderMark: FolderMark? { nil }
    var zones: ZonesWorkload? { nil }

    func has(_ workload: Workload) -> Bool { world.options.workloads.contains(workload) }

    func runTimers(of shard: BrokerShard) { shard.timePassed() }

    func services(of broker: SimulatedBroker) -> BrokerServices? { nil }

    func makeMachine(_ id: NodeID) -> Machine {
        let machine = Machine(world: world, network: network, address: address(id))
        // A half written sector tells nobody that it is one: where a single replica had it, it would be damage for ever.
        machine.disk.tearsSectors = false
        machine.start = { [unowned self, unowned machine] process, disk in
            do throws(DiskFault) {
                let broker = try SimulatedBroker(process: process, disk: disk, id: id, scene: self)
                brokers[id] = broker
                machine.diskCompleted = { broker.diskCompleted() }
                broker.begin()
                mayCutPowerSoon(of: machine)
            } catch { failed(process, error) }
        }
        return machine
    }

    // MARK: Who is where

    func address(_ id: NodeID) -> NodeAddress { NodeAddress(.broker, Int64(id.rawValue)) }

    /// Linked clusters, whose ids are ten apart, share their racks. So mirrors read from followers.
    func rack(of id: NodeID) -> String { zones == nil ? "rack\(id.rawValue % 10)" : ZonesWorkload.rack(of: id) }

    func broker(at address: NodeAddress) -> SimulatedBroker? {
        guard let broker = brokers[NodeID(Int32(address.number))], broker.process.isAlive else { return nil }
        return broker
    }

    func broker(at process: SimulatedProcess) -> SimulatedBroker? {
        guard let broker = broker(at: process.address), broker.process === process else { return nil }
        return broker
    }

    func machine(of broker: SimulatedBroker) -> Machine { brokerMachines[Int(broker.id.rawValue - ids[0].rawValue)] }

    var running: [SimulatedBroker] { ids.compactMap { broker(at: address($0)) } }

    func anyBroker() -> NodeID { world.streams.workload.pick(ids) }

    func replica(_ id: PartitionID, at node: NodeID) -> Partition? {
        broker(at: address(node))?.shards.lazy.compactMap { $0.partitions[id] }.first
    }

    func id(of partition: TopicPartition) -> PartitionID? {
        image.topic(named: partition.topic).map { PartitionID(topic: $0.id, index: partition.partition) }
    }

    func leadingReplica(of partition: TopicPartition) -> Partition? {
        guard let id = id(of: partition), let leader = image.partition(id)?.leader else { return nil }
        return replica(id, at: leader)
    }

    // MARK: Operating

    /// Has the active controller do something, if there is one.
    func submit<Command: ControllerCommand>(_ command: Command) -> Bool {
        guard let leader = quorum.leader else { return false }
        leader.process.run {
            leader.controller.submit(command) { _ in }
            leader.turn()
        }
        return true
    }

    /// The cluster does not take it; it is started again later.
    func refused(_ broker: SimulatedBroker, _ reason: String) {
        world.note("refused", broker.process.address)
        machine(of: broker).kill()
    }

    func stopped(_ broker: SimulatedBroker) { machine(of: broker).kill() }

    /// Ends the brokers that must be started anew, and now and then stops one in order.
    func restartBrokers() {
        for broker in running where broker.shards.contains(where: { ShardHealth(of: $0).needsRestart }) {
            world.note("restart", broker.process.address)
            machine(of: broker).kill()
        }
        if world.has(.kill), world.streams.process.chance(1, in: 16) {
            let broker = world.streams.process.pick(ids)
            self.broker(at: address(broker))?.process.run { [self] in self.broker(at: address(broker))?.stop() }
        }
    }

    /// Aims a power cut at the short time in which a broker recovers from a crash or from a fault of its disk.
    func mayCutPowerSoon(of machine: Machine) {
        guard world.has(.powerCut), let process = machine.process, world.streams.process.chance(1, in: 4) else {
            return
        }
        world.after(world.streams.process.span(0, 4 * world.options.synchronizeTime)) { [self] in
            guard process.isAlive, world.has(.powerCut) else { return }
            world.tally[.powerCut] += 1
            machine.cutPower()
        }
    }

    func log(of process: SimulatedProcess) -> EventLog {
        guard World.verbosity > 0 else { return .silent }
        // One thread runs everything.
        nonisolated(unsafe) let process = process
        return EventLog { severity, text, _ in
            process.world.tell("\(process.address) \(severity): \(text)")
        }
    }
}
