// SPDX-License-Identifier: Apache-2.0

import AdminFrontEnd
import ControllerNode
import KafkaFrontEnd
import Metadata
import NodeRuntime
import Primitives
import Settings
import Shard
import Simulation
import StorageEngine
import Synchronization
import Transport
import WireProtocol

/// One broker of a `HandDrivenCluster`, on a disk that breaks when told to.
final class HandDrivenBroker: ShardDriver {
    private final class Lines: Sendable {
        let texts = Mutex<[String]>([])
    }

    let id: NodeID
    let disk = SimulatedDisk(seed: 1)
    private(set) var shard: BrokerShard!
    /// Does nothing, as a process that is stopped; what it is sent waits.
    var isPaused = false
    /// How far its system clock is ahead.
    var skewMilliseconds: Int64 = 0
    /// Links to followers that were opened.
    private(set) var openCount = 0
    /// What the controller makes of the proof that the process before this one has left.
    var followsOrderlyStop = true
    private unowned let cluster: HandDrivenCluster
    private var identity: BrokerIdentity
    /// The ends of this broker's links at the brokers that follow it.
    private var receivers: [NodeID: PushReceiver] = [:]
    private let lines = Lines()

    init(_ id: NodeID, in cluster: HandDrivenCluster) {
        self.id = id
        self.cluster = cluster
        identity = Self.identity(id, of: IncarnationID(high: 1, low: UInt64(id.rawValue)), in: cluster)
        start()
    }

    private static func identity(
        _ id: NodeID, of incarnation: IncarnationID, in cluster: HandDrivenCluster, stoppedInOrder: Bool = true
    ) -> BrokerIdentity {
        BrokerIdentity(
            id: id, clusterID: "hand-driven", incarnation: incarnation, rack: cluster.store == nil ? nil : "rack\(id)",
            shardCount: 1, dataDirectory: "simulated", hasAdvertisedListeners: true, settings: cluster.settings,
            stoppedInOrder: stoppedInOrder, store: cluster.store?.nodeStore(of: id, in: cluster))
    }

    func logCount(of text: String) -> Int { logCount { $0 == text } }
    func logCount(where matches: (String) -> Bool) -> Int { lines.texts.withLock { $0 }.count(where: matches) }

    private func start() {
        let logger = EventLog { [lines] _, text, _ in lines.texts.withLock { $0.append(text) } }
        shard = BrokerShard(
            index: 0, node: identity, limits: cluster.limits, disk: disk, driver: self,
            entropy: Entropy(seed: 1), logger: logger)
        KafkaService.serve(on: shard)
        shard.replicator.links = self
        shard.repairer.reader = self
        if cluster.store != nil { shard.peerCalls = HandDrivenPeers(of: id, in: cluster) }
    }

    /// - Parameters:
    ///   - isRegistered: Whether the metadata takes it for the process that it was.
    ///   - isProven: Whether the process before it ended in order, and the new one knows.
    func restart(isRegistered: Bool = true, isProven: Bool = true) {
        if isProven { _ = shard.close() }
        shard.abandon()
        if disk.isPoweredOff { disk.restart() } else { disk.endProcess() }
        do throws(DiskFault) { _ = try Journal.replay(on: disk) } catch { preconditionFailure("\(error)") }
        let before = identity.incarnation
        let incarnation = isRegistered ? before : IncarnationID(high: before.high + 1, low: before.low)
        identity = Self.identity(id, of: incarnation, in: cluster, stoppedInOrder: isProven)
        start()
    }

    var registration: MetadataRecord {
        .brokerRegistered(
            BrokerRecord(
                id: id, epoch: BrokerEpoch(Int64(id.rawValue)), incarnation: identity.incarnation, listeners: [],
                rack: identity.rack, isFenced: false, rpc: RPCEndpoint(host: "broker", port: UInt16(id.rawValue)),
                followsOrderlyStop: followsOrderlyStop))
    }

    func fencing(_ isFenced: Bool) -> MetadataRecord {
        .brokerFencingChanged(id, epoch: BrokerEpoch(Int64(id.rawValue)), isFenced: isFenced)
    }

    func apply(_ records: [MetadataRecord]) {
        var recorder = MetadataDeltaRecorder(from: shard.image)
        for record in records {
            do throws(ReplayError) { try recorder.replay(record) } catch { preconditionFailure("\(record): \(error)") }
        }
        shard.distribute(
            MetadataPublication(image: recorder.image, delta: recorder.delta(), nextOffset: .zero, term: Term(1)))
    }

    func turn() {
        guard !isPaused else { return }
        shard.timePassed()
        shard.diskCompleted()
        shard.endRound()
    }

    func partition(_ index: Int32 = 0, of topic: TopicID) -> Partition? {
        shard.partitions[PartitionID(topic: topic, index: PartitionIndex(index))]
    }

    /// Drops a segment from the page cache, after writing back what was durable only in the journal.
    ///
    /// - Parameter position: A byte that is damaged on the platter before that.
    func evict(_ path: String, damagingAt position: Int64? = nil) throws {
        let file = try disk.open(path, .readWrite)
        defer { disk.close(file) }
        try disk.synchronize(file)
        if let position { try disk.damage(path, at: position) }
        try disk.evict(path)
    }

    /// Damages a batch's first record, so that only another replica can repair it.
    func damageFirstSegment(of folder: String, inBatchAt position: Int64) throws {
        try evict("\(folder)/00000000000000000000.log", damagingAt: position + 65)
        // The journal would mend the damage at the next start.
        for name in try disk.list(folder) where name.hasSuffix(".key") { try disk.remove("\(folder)/\(name)") }
    }

    // MARK: ShardDriver

    var now: Instant { cluster.now }
    var wallClock: Timestamp { Timestamp(1_750_000_000_000 + skewMilliseconds + now.nanoseconds / 1_000_000) }

    func post(_ work: [ShardWork], to shard: Int) { preconditionFailure("a broker of one shard posts to \(shard)") }
    func wake(at deadline: Instant) {}
}

extension HandDrivenBroker: ReplicaLinks {
    func open(to follower: NodeID, host: String, port: Int) {
        openCount += 1
        cluster.post(to: follower) { [self] in
            let receiver = PushReceiver(
                FollowerEnd { [self] reply in
                    cluster.post(to: id) { [self] in shard.replicator.happened(.answered(follower, reply)) }
                }, on: cluster.broker(follower).shard)
            receivers[follower] = receiver
            receiver.begin(Payload(Replicas.PushRequest.with { $0.recipient = follower }))
        }
    }

    func send(_ frame: Payload, to follower: NodeID) -> Bool {
        // What was sent as several runs arrives as one.
        let bytes = SharedBytes(frame.attachments.flatMap(\.array))
        cluster.post(to: follower) { [self] in
            receivers[follower]?.received(Payload(message: frame.message, attachments: [bytes]), cost: 0)
        }
        return true
    }

    func close(_ follower: NodeID) { receivers.removeValue(forKey: follower)?.abandoned() }
}

extension HandDrivenBroker: ReplicaReader {
    func fetchLog(
        of broker: NodeID, host: String, port: Int, _ request: Replicas.FetchLogRequest, withinMilliseconds: Int64,
        done: @escaping (Result<ReplicaAnswerBytes, RPCError>) -> Void
    ) {
        cluster.post(to: broker) { [self] in
            cluster.broker(broker).shard.repairer.serve(request) { [self] answer in
                cluster.post(to: id) { done(.success(answer)) }
            }
        }
    }
}

private final class FollowerEnd: PushStream {
    private let answered: (Payload) -> Void

    init(answered: @escaping (Payload) -> Void) { self.answered = answered }

    func send(_ reply: Payload, done: @escaping (RPCError?) -> Void) {
        answered(reply)
        done(nil)
    }

    func taken(_ cost: Int) {}
    func fail(_ error: RPCError) { preconditionFailure("\(error)") }
}

/// A client that takes whatever comes.
class HandDrivenClient: ClientStream {
    /// While this is false, the responses still count as unsent.
    var reads = true { didSet { if reads { unread = [] } } }
    private var unread: [AnyObject] = []
    private(set) var output: [UInt8] = []
    private(set) var isClosed = false
    /// The other end.
    weak var connection: KafkaConnection?

    let peerHost = "127.0.0.1"
    let peerPort = 1
    let localHost = "broker"
    let localPort = 1
    let isRPC = false
    let pendingOutputByteCount = 0

    func write(_ bytes: [UInt8]) { output += bytes }
    func write(_ bytes: SharedBytes) { output += bytes.array }
    func writeFile(_ lease: DescriptorLease, position: Int64, count: Int) {
        preconditionFailure("the simulated disk has no descriptors")
    }
    func keepUntilSent(_ object: AnyObject) { if !reads { unread.append(object) } }
    func pauseReading() {}
    func hold(_ byteCount: Int) {}
    func resumeReading() {}
    func close() { isClosed = true }
}
