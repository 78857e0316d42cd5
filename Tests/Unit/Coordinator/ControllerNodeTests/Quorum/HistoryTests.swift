// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ControllerNode
import Metadata
import Primitives
import Settings
import Simulation
import Testing
import WireProtocol

@Suite("a controller that has gone back in time")
struct HistoryTests {
    /// The only controller of a cluster, on a disk that a test can copy.
    private final class Life {
        let disk: SimulatedDisk
        let controller: MetadataController
        private let time: Timestamp

        init(_ number: UInt64, on disk: SimulatedDisk = SimulatedDisk(seed: 1)) throws {
            self.disk = disk
            time = Timestamp(1_700_000_000_000 + 1_000 * Int64(number))
            controller = try MetadataController(
                opening: disk, node: NodeID(1), settings: BrokerSettings(SettingLayers()),
                entropy: Entropy(seed: number), at: time)
        }

        var position: HistoryPosition { controller.image.history.position }

        func run<Command: ControllerCommand>(_ command: Command) throws -> Command.Outcome {
            var outcome: Command.Outcome?
            controller.submit(command) { outcome = try? $0.get() }
            controller.turn(at: time)
            return try #require(outcome)
        }

        func register(_ id: Int32, seen: HistoryPosition? = nil) throws -> RegisterBroker.Outcome {
            let listener = BrokerListener(name: "PLAINTEXT", host: "h", port: 9092, securityProtocol: .plaintext)
            var command = RegisterBroker(
                id: NodeID(id), incarnation: IncarnationID(high: 1, low: UInt64(id)), listeners: [listener])
            command.seen = seen
            return try run(command)
        }

        func producerIDs() throws -> ProducerIDBlock {
            try run(AllocateProducerIDs(broker: NodeID(1), epoch: try register(1).get())).get()
        }
    }

    @Test("a broker is refused for one forgotten record, however far the controller has come since")
    func refusal() throws {
        let first = try Life(1)
        _ = try first.register(1).get()
        let (backup, early) = (first.disk.snapshot(seed: 2), first.position)
        _ = try first.register(2).get()
        let restored = try Life(2, on: backup)
        for id in Int32(3)...9 { _ = try restored.register(id).get() }
        #expect(try restored.register(2, seen: first.position) == .failure(.olderMetadata))
        #expect(throws: Never.self) { try restored.register(2, seen: early).get() }
    }

    @Test("a controller that has only restarted, or a recovered one, takes every broker")
    func admission() throws {
        let first = try Life(1)
        _ = try first.register(1).get()
        let backup = first.disk.snapshot(seed: 2)
        _ = try first.register(2).get()
        let restarted = try Life(2, on: first.disk.snapshot(seed: 3))
        let epoch = try restarted.register(3, seen: first.position).get()
        try QuorumRecovery.giveUpMetadata(upTo: restarted.position, on: backup, at: Timestamp(1_700_000_009_000))
        #expect(try Life(3, on: backup).register(3, seen: restarted.position).get() > epoch)
    }

    @Test("an empty folder does not pass for the cluster")
    func empty() throws {
        let first = try Life(1)
        #expect(try Life(2).register(1, seen: first.position) == .failure(.olderMetadata))
    }

    @Test("a producer id is not used again, even if nobody remembers it")
    func producerIDs() throws {
        let first = try Life(1)
        #expect(try first.producerIDs().first == ProducerID(0))
        let backup = first.disk.snapshot(seed: 2)
        let forgotten = try Life(2, on: first.disk.snapshot(seed: 3)).producerIDs()
        #expect(try Life(3, on: backup).producerIDs().first >= forgotten.end)
    }

    @Test("a running broker follows a restarted controller, and keeps its metadata from a restored one")
    func following() throws {
        let first = try Life(1)
        let backup = first.disk.snapshot(seed: 2)
        _ = try first.register(1).get()
        let now = Instant(nanoseconds: 0)
        var core = ControllerClientCore(
            bootstrap: [Controller.ControllerEndpoint(NodeID(1), host: "c1", port: 9191)], entropy: Entropy(seed: 1),
            at: now)
        var effects: [ControllerClientCore.Effect] = []
        core.step(.timePassed, at: now, into: &effects)
        func follow(_ life: Life) throws {
            var feed = MetadataFeed(from: core.nextOffset)
            while let payload = feed.next(from: life.controller.quorum, at: now) {
                let attachment = SharedBytes(payload.attachments.flatMap(\.array))
                let item: Controller.MetadataItem = try payload.decoded()
                core.step(
                    .itemReceived(item, attachment: attachment, stream: core.streamNumber), at: now, into: &effects)
            }
        }
        try follow(first)
        let restarted = try Life(2, on: first.disk.snapshot(seed: 3))
        try follow(restarted)
        #expect(core.image == restarted.controller.image)
        let restored = try Life(3, on: backup)
        for id in Int32(2)...9 { _ = try restored.register(id).get() }
        try follow(restored)
        #expect(core.image == restarted.controller.image && core.leader == nil)
    }

    @Test("a loss of metadata is found again by its name")
    func name() {
        let seen = HistoryPosition(markStart: 3, token: .max, end: 70)
        #expect(MetadataLoss(name: MetadataLoss(upTo: seen).name)?.seen == seen)
        #expect(MetadataLoss(name: "run-1f") == nil)
    }
}
