// SPDX-License-Identifier: Apache-2.0

import AdminFrontEnd
import BrokerNode
import Erasing
import KafkaFrontEnd
import Linking
import Primitives
import Restoring
import Settings
import Shard
import Transport
import WireProtocol

/// What `BrokerNode` adds to the shards of a broker: the admin services, the keeper of links, and the Kafka client with
/// which mirrors read their source.
final class BrokerServices {
    let server: RPCServer
    private let shards: ShardSet
    private let observer: NodeObserver

    init(of broker: SimulatedBroker, in site: Site) {
        let loops = broker.shards.indices.map { ShardLoop(index: $0, host: SimulatedLoop($0, of: broker, in: site)) }
        let home = broker.shards[BrokerShard.controllerShard]
        shards = ShardSet(loops: loops)
        shards.adopt(broker.shards)
        observer = NodeObserver(
            shards: shards, identity: home.node, listeners: [], scrubber: nil,
            clientMetrics: KafkaService.of(home).shared.clientMetrics, diskMechanism: "simulated")
        let admin = AdminService(shards: shards, identity: home.node, process: ProcessFacts(), observer: observer)
        let address = NetworkAddress(host: "broker", port: Int(broker.id.rawValue))
        server = RPCServer(at: address, serving: admin.rpcService, on: loops)
        for (shard, loop) in zip(broker.shards, loops) {
            shard.mirrors.source = NetworkMirrorSource(on: loop, region: home.node.settings[.region])
            KafkaService.of(shard).rpcServer = server
            KafkaService.of(shard).carriedMethods = Set(AdminService.methodsOfLinks.map(\.rawValue))
        }
        admin.start(listeningAt: address)
    }

    /// Returns once the background tasks have ended.
    func stop() async {
        await observer.linkKeeper.stop()
        await observer.snapshotKeeper.stop()
        await observer.eraser.stop()
    }

    /// Lets go of the shards of a process that has ended.
    func abandon() {
        shards.adopt([])
        Task { [observer] in await observer.linkKeeper.stop() }
        Task { [observer] in await observer.snapshotKeeper.stop() }
        Task { [observer] in await observer.eraser.stop() }
    }
}
