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
import Testing

/// A broker of one shard and a controller, in virtual time.
final class ShardWorld: ShardDriver, ControllerPort {
    static let incarnation = IncarnationID(high: 1, low: 1)

    private(set) var now = Instant(nanoseconds: 0)
    private var alarm = Instant.distantFuture
    private let controller: MetadataController
    private(set) var shard: BrokerShard!
    private(set) var membership: Membership!
    /// What the shard has submitted, by name.
    private(set) var commandCounts: [String: Int] = [:]
    var registrationCount: Int { commandCounts[RegisterBroker.name] ?? 0 }
    var heartbeatCount: Int { commandCounts[BrokerHeartbeat.name] ?? 0 }
    private(set) var expulsions: [String] = []
    /// Every command is refused, as by one that is not active.
    var isControllerLost = false
    /// Of another process with the broker's id.
    private var replacement: BrokerEpoch?
    var isReplacementAlive = true

    var wallClock: Timestamp { Timestamp(1_700_000_000_000 + now.nanoseconds / 1_000_000) }
    var broker: BrokerRecord? { controller.image.broker(NodeID(1)) }

    init() throws {
        let settings = try BrokerSettings(SettingLayers(flags: ["broker.session.timeout.ms": "2000"]))
        controller = try MetadataController(
            opening: SimulatedDisk(seed: 1), node: NodeID(1), settings: settings, entropy: Entropy(seed: 1),
            at: Timestamp(1_700_000_000_000))
        let identity = BrokerIdentity(
            id: NodeID(1), clusterID: "", incarnation: Self.incarnation, rack: nil, shardCount: 1,
            dataDirectory: "simulated", hasAdvertisedListeners: true, settings: settings)
        shard = BrokerShard(
            index: 0, node: identity, limits: BrokerLimits(settings), disk: SimulatedDisk(seed: 2),
            driver: self, entropy: Entropy(seed: 2), logger: .silent)
        KafkaService.serve(on: shard)
        membership = Membership(shard: shard, registration: Self.registration(Self.incarnation))
        membership.registrationRefused = { [unowned self] in expulsions.append($0.description) }
        shard.duties?.membership = membership
        shard.duties?.controllerPort = self
        subscribe { [unowned self] in shard.distribute($0) }
    }

    private static func registration(_ incarnation: IncarnationID, of id: NodeID = NodeID(1)) -> RegisterBroker {
        let listener = BrokerListener(name: "PLAINTEXT", host: "h", port: 9092, securityProtocol: .plaintext)
        return RegisterBroker(id: id, incarnation: incarnation, listeners: [listener])
    }

    func join() throws {
        var hasJoined = false
        membership.join(rpc: nil) { result in if case .success = result { hasJoined = true } }
        run(forMilliseconds: 1_000)
        try #require(hasJoined)
    }

    /// The broker freezes for longer than its session, and another process registers with its id.
    func replaceBroker() throws {
        now = now.advanced(byMilliseconds: 3_000)
        controller.turn(at: wallClock, now: now)
        controller.submit(Self.registration(IncarnationID(high: 2, low: 2))) { [unowned self] result in
            if case .success(.success(let epoch)) = result { replacement = epoch }
        }
        controller.turn(at: wallClock, now: now)
        try #require(replacement != nil)
    }

    /// Another broker joins the cluster.
    ///
    /// - Returns: What it says when it is well.
    func registerOther() throws -> BrokerHeartbeat {
        var epoch: BrokerEpoch?
        controller.submit(Self.registration(IncarnationID(high: 3, low: 3), of: NodeID(2))) { result in
            if case .success(.success(let given)) = result { epoch = given }
        }
        controller.turn(at: wallClock, now: now)
        let heartbeat = BrokerHeartbeat(
            broker: NodeID(2), epoch: try #require(epoch), metadataOffset: controller.nextOffset)
        submitForOther(heartbeat)
        return heartbeat
    }

    func submitForOther(_ heartbeat: BrokerHeartbeat) {
        controller.submit(heartbeat) { _ in }
        controller.turn(at: wallClock, now: now)
    }

    /// Moves the clock, and runs nothing.
    func skip(milliseconds: Int64) { now = now.advanced(byMilliseconds: milliseconds) }

    func run(forMilliseconds milliseconds: Int64) {
        for _ in 0..<milliseconds / 10 {
            now = now.advanced(byMilliseconds: 10)
            if let replacement, isReplacementAlive {
                let heartbeat = BrokerHeartbeat(
                    broker: NodeID(1), epoch: replacement, metadataOffset: controller.nextOffset)
                controller.submit(heartbeat) { _ in }
            }
            if now >= alarm {
                alarm = .distantFuture
                shard.timePassed()
            }
            shard.endRound()
            controller.turn(at: wallClock, now: now)
            shard.endRound()
        }
    }

    // MARK: What the shard asks for

    func post(_ work: [ShardWork], to shard: Int) { preconditionFailure("there is no shard \(shard)") }
    func wake(at deadline: Instant) { alarm = deadline }

    func subscribe(_ body: @escaping (MetadataPublication) -> Void) { controller.subscribe(body) }

    func submit<Command: ControllerCommand>(
        _ command: Command, reply: @escaping (Result<Command.Outcome, SubmitRefusal>) -> Void
    ) {
        commandCounts[Command.name, default: 0] += 1
        guard !isControllerLost else { return reply(.failure(.notController(leader: nil))) }
        controller.submit(command, reply: reply)
    }
}
