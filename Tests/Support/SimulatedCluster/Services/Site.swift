// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Consensus
package import Metadata
package import Primitives
import Shard
package import Simulation
import StorageEngine
import Transport
package import WireProtocol

/// A cluster of the scenes `recovery` and `erasure`: one controller, and brokers with their admin services.
package final class Site: BrokerHost {
    /// What makes a cluster the one that it is, besides its folders.
    package struct Identity {
        package var name: String
        /// The id of the lost cluster that this one was rebuilt from; nil if the name is the id.
        package var inheritedID: String?
        package var firstID: Int32
        package var flags: [String: String]
        package let store: SimulatedStore

        /// With an empty store.
        package init(_ name: String, firstID: Int32, flags: [String: String], in world: World) {
            (self.name, self.firstID, self.flags, store) = (name, firstID, flags, SimulatedStore(world: world))
        }
    }

    package let identity: Identity
    package let world: World
    package let network: Network
    let quorum: ControllerQuorum
    package let ids: [NodeID]
    package private(set) var brokerMachines: [Machine] = []
    var brokers: [NodeID: SimulatedBroker] = [:]
    package private(set) var image = MetadataImage()
    let shardCount: Int
    private var hasOldFolders = false
    private(set) var folderMark: FolderMark?
    let inFlightByteCountMax = 1 << 20
    var store: SimulatedStore? { identity.store }
    var source: LinkedCluster? { nil }
    /// The cluster whose Kafka ports this one can reach.
    package weak var peer: Site?

    /// - Parameter original: The cluster whose folders this one is going to get.
    package init(_ identity: Identity, on network: Network, like original: Site? = nil) {
        (self.identity, self.network, world) = (identity, network, network.world)
        ids = (0..<world.options.brokerCount).map { NodeID(identity.firstID + Int32($0)) }
        shardCount = original?.shardCount ?? world.streams.workload.pick([1, 1, 1, 2])
        folderMark = FolderMark(files: original == nil ? 1 : 2, mount: 1)
        quorum = ControllerQuorum(
            world: world, network: network, voterCount: 1, spareCount: 0,
            flags: Self.flags.merging(identity.flags) { $1 }, limits: RaftLimits(),
            cluster: ClusterID(identity.inheritedID ?? identity.name)!,
            firstID: identity.firstID,
            directories: original?.quorum.directories)
        quorum.host = self
        brokerMachines = ids.map(makeMachine)
    }

    /// Whatever takes minutes or days by default takes about a second.
    private static let flags = [
        "authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS", "myelin.audit.enable": "false",
        "offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1",
        "myelin.journal.bytes": "0", "broker.heartbeat.interval.ms": "1500", "broker.session.timeout.ms": "4000",
        "log.roll.ms": "1000",
        "log.retention.check.interval.ms": "1000", "log.segment.delete.delay.ms": "500",
        "log.cleaner.backoff.ms": "1000", "log.cleaner.min.cleanable.ratio": "0.01",
        "remote.log.manager.task.interval.ms": "500", "myelin.store.request.timeout.ms": "3000",
        "myelin.store.lease.ms": "4000", "myelin.tier.commit.pace.ms": "1000",
    ]

    package var name: String { identity.name }
    /// The controller's comes last, as it must in a backup.
    package var machines: [Machine] { brokerMachines + quorum.machines }
    package var addresses: [String] { ids.map { "broker:\($0)" } }

    /// Whether every broker serves, and every partition has all its replicas.
    package var isHealthy: Bool {
        quorum.leader != nil && running.count(where: \.isServing) == ids.count
            && image.brokers().count(where: \.isActive) == ids.count
            && image.topicsByName().flatMap(\.partitionIDs).compactMap(image.partition).allSatisfy {
                $0.leader != .none && $0.inSyncReplicas.count == $0.replicas.count
            }
    }

    /// Stops the machines, and replaces their folders with copies, in the order of `machines`.
    package func replaceFolders(with disks: [SimulatedDisk]) {
        for machine in machines { machine.kill() }
        for (machine, disk) in zip(machines, disks) { machine.replaceDisk(with: disk) }
        folderMark?.files += 2
        hasOldFolders = true
    }

    /// Gives a leader to the partitions that wait for an operator because their folders have gone back in time.
    package func acceptLossOfOldFolders() {
        guard hasOldFolders, running.count(where: \.isServing) == ids.count else { return }
        _ = submit(ElectLeaders(.unclean, partitions: nil))
    }

    /// Ends the cluster for good, with its folders.
    package func end() {
        for machine in machines {
            machine.kill()
            machine.discard()
        }
        quorum.end()
        brokers = [:]
    }

    /// Returns once the background tasks of all brokers have ended.
    package func stopServices() async { for broker in running { await broker.services?.stop() } }

    package func caller(for client: SimulatedProcess) -> KafkaCaller { KafkaCaller(of: client, in: self) }

    /// A connection to any broker, on which `user` has logged in.
    package func session(for client: SimulatedProcess, as user: String) -> KafkaSession {
        var identity = ClientIdentity(host: "127.0.0.1", listener: "")
        identity.principal = .user(user)
        return KafkaSession(from: client, to: anyBroker(), in: self, as: identity)
    }

    /// Calls a method of a broker's RPC port. `reply` is called once, by the deadline, if the caller lives.
    package func call(
        _ id: NodeID, _ method: MethodID, _ request: Payload, from caller: SimulatedProcess, within milliseconds: Int64,
        reply: @escaping (Result<Payload, RPCError>) -> Void
    ) {
        var waiting: ((Result<Payload, RPCError>) -> Void)? = reply
        let fail = { (code: RPCErrorCode) in _ = waiting.take()?(.failure(RPCError(code, "no answer from \(id)"))) }
        var client = ClientIdentity(host: "127.0.0.1", listener: "RPC")
        client.node = caller.address.role == .broker ? .broker : nil
        caller.after(.milliseconds(milliseconds)) { fail(.deadlineExceeded) }
        network.connect(from: caller, to: address(id)) { [weak self] listener, connection in
            guard let broker = self?.broker(at: listener) else { return connection.close(from: listener) }
            let shard = broker.anyShard()
            broker.round(on: shard) { _ in
                broker.services?.server.answer(
                    method, request, from: client, withinMilliseconds: milliseconds, onLoop: shard
                ) { result in
                    connection.send(from: listener) { waiting.take()?(result) }
                    connection.close(from: listener)
                }
            }
        } opened: { connection in
            guard let connection else { return fail(.connectionRefused) }
            connection.onLoss(at: caller) { fail(.connectionLost) }
        }
    }

    // MARK: BrokerHost

    func services(of broker: SimulatedBroker) -> BrokerServices? { BrokerServices(of: broker, in: self) }

    func published(_ image: MetadataImage, upTo end: Offset, by controller: SimulatedController) {
        world.note("publishes", controller.process.address, end.rawValue)
        self.image = image
    }

    func decides(_ controller: SimulatedController, in term: Term) {}

    func observe(_ broker: SimulatedBroker, _ shard: BrokerShard) {
        if broker.process.isAlive, world.checksThoroughly { shard.checkInvariants(thoroughly: true) }
    }

    func failed(_ process: SimulatedProcess, _ fault: DiskFault) {
        if process.isAlive { world.fail("a node starts from its folder", "\(process.address) of \(name): \(fault)") }
    }
}
