// SPDX-License-Identifier: Apache-2.0

import AdminFrontEnd
import ClusterControl
import ControllerNode
import KafkaFrontEnd
import Metadata
import NodeRuntime
import Primitives
import Settings
import Shard
import Simulation
import StorageEngine
import WireProtocol

/// One life of a broker: the shards that `myelin-broker` runs, with their way to the controllers, on one thread.
final class SimulatedBroker {
    let process: SimulatedProcess
    unowned let scene: any BrokerHost
    let id: NodeID
    private let disk: SimulatedDisk
    private let shared: SharedDisk
    private var lanes: [ShardLane] = []
    /// Of the links by which leaders reach this broker.
    var followerEnds: [FollowerEnd] = []
    /// Of the connections to its Kafka port.
    var clientEnds: [SimulatedClientStream] = []
    private var client: ControllerClient!
    private let registration: RegisterBroker
    private var membership: Membership?
    /// Clients are refused before the broker has joined its cluster.
    private(set) var isServing = false
    /// The shard whose round is under way.
    private(set) var current: Int?
    /// Nil in the scenes that call no admin method.
    private(set) var services: BrokerServices?

    var world: World { process.world }

    /// Takes the data folder, as a node does at its start.
    ///
    /// - Throws: what the disk did.
    init(process: SimulatedProcess, disk: SimulatedDisk, id: NodeID, scene: any BrokerHost) throws(DiskFault) {
        (self.process, self.disk, self.id, self.scene) = (process, disk, id, scene)
        var entropy = process.world.streams.process.split()
        let folder: DataFolderIdentity
        do throws(DataFolderRefusal) {
            folder = try DataFolderIdentity(
                opening: disk, node: id, cluster: scene.quorum.cluster, using: &entropy)
        } catch {
            guard case .disk(let fault) = error else { preconditionFailure("\(error)") }
            throw fault
        }
        let previous = try CleanShutdown.proof(on: disk)
        try Self.recoverJournals(on: disk, isStoppedCleanly: previous != nil, in: scene, using: &entropy)
        let settings = scene.settings
        let store = scene.store.map {
            NodeStore(
                location: TierWorkload.location, worker: SimulatedStoreWorker(of: process, in: scene, to: $0))
        }
        let identity = BrokerIdentity(
            id: id, clusterID: scene.quorum.cluster.text, incarnation: .random(using: &entropy),
            folderMark: scene.folderMark,
            rack: scene.rack(of: id), shardCount: scene.shardCount, dataDirectory: "simulated",
            hasAdvertisedListeners: true,
            settings: settings, stoppedInOrder: previous != nil, store: store)
        registration = RegisterBroker(
            id: id, incarnation: identity.incarnation,
            listeners: [
                BrokerListener(
                    name: "PLAINTEXT", host: "broker", port: UInt16(id.rawValue), securityProtocol: .plaintext)
            ], rack: identity.rack, cluster: folder.clusterID, directory: folder.directory, previousEpoch: previous,
            store: store?.location, region: settings[.region], storeRegion: store == nil ? nil : settings.regionOfStore)
        shared = SharedDisk(disk, shardCount: scene.shardCount)
        var limits = BrokerLimits(settings)
        // A scene has few partitions, and some of them should have to wait for their roll.
        limits.rollCountMax = 1
        // Those few should also lie on several shards.
        limits.partitionRunLength = 1
        // Every other broker buffers its writes from the start.
        if id.rawValue.isMultiple(of: 2) { limits.busyWriteCount = 0 }
        limits.guardsLoop = true
        limits.sliceStepCountMax = process.world.options.sliceStepCountMax
        // Breakers should open and close several times within a short run.
        if scene.zones != nil { limits.relayRestMillisecondsMin = 300 }
        // Requests that wait for the store should also expire within a short run.
        limits.patientTimeoutMillisecondsMin = Int64(PlainProducer.urgentTimeoutMilliseconds) + 1
        // A scene writes little. Broker 1 keeps the real sizes, and the others have bursts, steps and growing rings.
        if id.rawValue > 1 {
            limits.journal.burstByteCount *= 8
            limits.journal.stepByteCount = 512
            limits.journal.busyByteCount = 256
            limits.journal.busyWriteByteCount = 0
        }
        let kafka = KafkaService.Shared()
        lanes = shared.views.indices.map { ShardLane(self, index: $0) }
        for (index, view) in shared.views.enumerated() {
            let shard = BrokerShard(
                index: index, node: identity, limits: limits, disk: view, driver: lanes[index],
                entropy: entropy.split(), logger: scene.log(of: process))
            KafkaService.serve(on: shard, shared: kafka)
            if store != nil { shard.tierWriter.pagePieceCountMax = 6 }
            lanes[index].shard = shard
        }
        let controllerConnection = SimulatedControllerConnection(process: process, quorum: scene.quorum) {
            [unowned self] body in
            round(on: BrokerShard.controllerShard) { _ in body() }
        }
        var clientLimits = ControllerClientLimits()
        clientLimits.sliceRecordCountMax = 4 * limits.sliceStepCountMax
        client = ControllerClient(
            bootstrap: scene.quorum.ids.prefix(world.options.voterCount).map {
                Controller.ControllerEndpoint(.none, host: "controller", port: $0.rawValue)
            }, clusterID: folder.clusterID, link: controllerConnection, limits: clientLimits,
            entropy: entropy.split(), report: { _ in })
        controllerConnection.client = client
        shared.submitToJournalVolume = { [unowned self] submit in
            guard let latency = self.scene.machine(of: self).journalLatency else { return submit() }
            self.process.after(latency, submit)
        }
        // Shards and their drivers hold each other.
        process.ended = { [weak self] in self?.letGo() }
    }

    private static func recoverJournals(
        on disk: SimulatedDisk, isStoppedCleanly: Bool, in scene: any BrokerHost, using entropy: inout Entropy
    ) throws(DiskFault) {
        let volume = try JournalVolume(inspecting: disk, isStoppedCleanly: isStoppedCleanly)
        precondition(volume.loss == nil, "a broker takes its own journals for lost")
        _ = try volume.recover(on: disk)
        guard let place = scene.settings[.journalDirectory] else { return }
        if !disk.exists(JournalVolume.folder) { try disk.createDirectory(JournalVolume.folder) }
        try JournalVolume.claim(at: place, run: entropy.next(), shardCount: scene.shardCount, on: disk)
    }

    private func letGo() {
        guard current == nil else {
            // A shard is at work: not under its feet.
            return world.after(0) { [self] in
                current = nil
                letGo()
            }
        }
        for shard in shards { shard.abandon() }
        services.take()?.abandon()
        for lane in lanes { lane.shard = nil }
        for end in followerEnds { end.letGo() }
        for end in clientEnds { end.letGo() }
        (lanes, followerEnds, clientEnds) = ([], [], [])
        (client, membership) = (nil, nil)
    }

    // MARK: Rounds

    func anyShard() -> Int { world.streams.network.index(below: lanes.count) }

    /// Has a shard do something, and end its round.
    func round(on index: Int, _ body: (BrokerShard) -> Void) {
        guard process.isAlive else { return }
        guard let shard = lanes[index].shard else { preconditionFailure("no shard \(index)") }
        // What answers at once is part of the round that asked.
        guard current != index else { return body(shard) }
        let outer = current
        current = index
        let visitCount = shard.replicator.metrics.visitCount
        body(shard)
        // The process may have ended in the middle of it.
        if process.isAlive { shard.endRound() }
        current = outer
        // All shards share one CPU.
        process.work(for: Int64(shard.replicator.metrics.visitCount - visitCount) * scene.visitTime)
        scene.observe(self, shard)
    }

    func diskCompleted() {
        for index in shared.distribute() { round(on: index) { $0.diskCompleted() } }
    }

    var shards: [BrokerShard] { lanes.map { $0.shard! } }

    fileprivate func post(_ work: [ShardWork], to index: Int) {
        lanes[index].enqueue { [unowned self] in round(on: index) { $0.receive(work) } }
    }

    func execute(on index: Int, _ work: @escaping () -> Void) {
        lanes[index].enqueue { [unowned self] in round(on: index) { _ in work() } }
    }

    // MARK: Start and stop

    func begin() {
        for index in lanes.indices {
            round(on: index) { shard in
                shard.replicator.links = SimulatedReplicaLinks(of: self, shard: index)
                let peers = SimulatedPeers(of: self, shard: index)
                (shard.repairer.reader, shard.peerCalls) = (peers, peers)
                shard.eventCalls = peers
                shard.forwardCalls = peers
                shard.mirrors.source = scene.source.map { SimulatedMirrorSource(of: self, shard: index, to: $0) }
            }
        }
        services = scene.services(of: self)
        round(on: BrokerShard.controllerShard) { _ in client.start { [unowned self] in open() } }
    }

    /// There is an image: what it assigns is opened, and the broker joins.
    private func open() {
        let home = BrokerShard.controllerShard
        let shard = lanes[home].shard!
        shard.duties?.controllerPort = client
        shard.duties?.clientNetwork = SimulatedClientNetwork(of: self)
        client.subscribe { [unowned shard] publication in shard.distribute(publication) }
        do throws(DiskFault) { try shard.dataDirectory.open() } catch { return scene.failed(process, error) }
        shard.replicas.openOnAllShards { [unowned self] in
            join(shard)
            scrubLater()
            if scene.has(.compaction) { shard.compactor.startCleaner(with: SimulatedCleanerWorker(of: self, on: disk)) }
        }
    }

    private func join(_ shard: BrokerShard) {
        let membership = Membership(shard: shard, registration: registration)
        self.membership = membership
        shard.duties?.membership = membership
        membership.heartbeatSent = SimulatedWatchdog(of: process, in: scene).awaitNext
        membership.registrationRefused = { [unowned self] refusal in scene.refused(self, refusal.description) }
        membership.join(rpc: RPCEndpoint(host: "broker", port: UInt16(id.rawValue))) { [unowned self] result in
            switch result {
            case .success: joined(shard)
            case .failure(let refusal): scene.refused(self, refusal.description)
            }
        }
    }

    private func joined(_ shard: BrokerShard) {
        do throws(DiskFault) { try shard.dataDirectory.putStraysAside() } catch { return scene.failed(process, error) }
        isServing = true
    }

    /// Leaves the cluster in order; the process ends when it may.
    func stop() {
        guard let membership, isServing else { return }
        isServing = false
        let milliseconds = Int64(scene.settings[.controlledShutdownTimeoutMilliseconds])
        round(on: BrokerShard.controllerShard) { _ in
            membership.leave(withinMilliseconds: milliseconds) { [unowned self] in
                // Not from inside of a round.
                process.after(0) { [unowned self] in close() }
            }
        }
    }

    private func close() {
        for index in lanes.indices { round(on: index) { $0.beginDraining() } }
        var isClean = true
        for shard in shards.reversed() { isClean = shard.close() && isClean }
        if isClean {
            shards[BrokerShard.controllerShard].leaveProofOfCleanShutdown()
            shards[BrokerShard.controllerShard].dataDirectory.releaseJournalVolume()
        }
        scene.stopped(self)
    }

    // MARK: Scrubbing

    private func scrubLater() {
        process.after(world.streams.process.span(.seconds(2), .seconds(10))) { [unowned self] in
            for index in lanes.indices { round(on: index) { scrub($0) } }
            scrubLater()
        }
    }

    /// Verifies all segments; the scrubber's thread does it piece by piece.
    private func scrub(_ shard: BrokerShard) {
        for (_, partition) in shard.partitions.sorted(by: { $0.key < $1.key }) {
            // A log would have to grow by 128 MiB for a checkpoint.
            if world.options.scene.isFocused, world.buggify(2) {
                shard.checkpointer.advanceStart(of: partition, to: .zero) { _ in }
            }
            var last: Offset?
            while var scrub = partition.beginScrub(after: last) {
                last = scrub.segment
                do throws(DiskFault) {
                    while !scrub.isDone { try scrub.verifyNext(byteCountMax: 1 << 20, on: disk) }
                } catch {
                    scrub.close(on: disk)
                    break
                }
                partition.note(scrub)
            }
        }
    }
}

/// The loop of one shard.
private final class ShardLane: ShardDriver {
    private unowned let broker: SimulatedBroker
    private let index: Int
    /// There from the broker's beginning on.
    var shard: BrokerShard!
    private var queue: [() -> Void] = []
    private var isScheduled = false
    private let alarm: Alarm

    init(_ broker: SimulatedBroker, index: Int) {
        (self.broker, self.index) = (broker, index)
        alarm = Alarm(of: broker.process)
    }

    var now: Instant { broker.process.now }
    var wallClock: Timestamp { broker.process.wallClock }

    func post(_ work: [ShardWork], to shard: Int) { broker.post(work, to: shard) }

    /// Runs `work` soon, after all that was enqueued before.
    func enqueue(_ work: @escaping () -> Void) {
        queue.append(work)
        guard !isScheduled else { return }
        isScheduled = true
        broker.process.after(broker.world.streams.schedule.span(.microseconds(1), .microseconds(50))) {
            [unowned self] in
            isScheduled = false
            let work = queue
            queue = []
            for item in work { item() }
        }
    }

    func wake(at deadline: Instant) {
        alarm.set(at: deadline) { [unowned self] in broker.round(on: index) { broker.scene.runTimers(of: $0) } }
    }
}
