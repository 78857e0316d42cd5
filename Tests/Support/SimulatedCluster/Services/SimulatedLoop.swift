// SPDX-License-Identifier: Apache-2.0

import Primitives
import Transport
import WireProtocol

/// The thread, clocks and sockets of one `ShardLoop` of a simulated broker.
final class SimulatedLoop: LoopHost, @unchecked Sendable {
    // Proof of @unchecked: one thread runs everything.
    private weak var broker: SimulatedBroker?
    private weak var site: Site?
    private let process: SimulatedProcess
    private let index: Int

    init(_ index: Int, of broker: SimulatedBroker, in site: Site) {
        (self.index, self.broker, self.site, process) = (index, broker, site, broker.process)
    }

    var now: Instant { process.now }
    var wallClock: Timestamp { process.wallClock }
    var isCurrent: Bool { !process.isAlive || broker?.current == index }

    func randomNumbers() -> any RandomNumberGenerator { process.world.streams.process.split() }

    func execute(_ work: @escaping @Sendable () -> Void) {
        // A checked continuation complains when it is dropped, so the work of a dead process is kept.
        guard process.isAlive, let broker else { return _ = Unmanaged.passRetained(Unfinished(work)) }
        broker.execute(on: index, work)
    }

    func execute(at deadline: Instant, _ work: @escaping @Sendable () -> Void) {
        guard deadline != .distantFuture else { return }
        process.after(process.clock.span(until: deadline, at: process.world.now)) { [self] in run(work) }
    }

    fileprivate func run(_ work: () -> Void) { broker?.round(on: index) { _ in work() } }

    func dial(_ address: NetworkAddress, done: @escaping ((any FrameRelay)?) -> Void) {
        let id = NodeID(Int32(address.port))
        guard let target = [site, site?.peer].compactMap(\.self).first(where: { $0.ids.contains(id) }) else {
            return process.after(0) { [self] in run { done(nil) } }
        }
        let relay = Relay(on: self, of: process)
        target.network.connect(from: process, to: target.address(id)) { listener, connection in
            guard let broker = target.broker(at: listener), broker.isServing else {
                return connection.close(from: listener)
            }
            let stream = SimulatedClientStream(at: broker, over: connection) { [weak relay] in relay?.received($0) }
            relay.stream = stream
        } opened: { [self] connection in
            relay.connection = connection
            run { done(connection == nil ? nil : relay) }
        }
    }

    func call(
        _ address: NetworkAddress, _ method: MethodID, _ request: Payload, withinMilliseconds milliseconds: Int64,
        reply: @escaping @Sendable (Result<Payload, RPCError>) -> Void
    ) {
        guard process.isAlive else { return reply(.failure(RPCError(.connectionLost, "the process has ended"))) }
        site?.call(NodeID(Int32(address.port)), method, request, from: process, within: milliseconds, reply: reply)
    }

    private final class Unfinished {
        private let work: () -> Void

        init(_ work: @escaping () -> Void) { self.work = work }
    }
}

/// The dialling end of a broker's connection to a Kafka port.
private final class Relay: FrameRelay {
    private let loop: SimulatedLoop
    private let process: SimulatedProcess
    weak var connection: Connection?
    /// The other end, which the connection keeps.
    weak var stream: SimulatedClientStream?
    private var take: (SharedBytes) -> Void = { _ in }

    init(on loop: SimulatedLoop, of process: SimulatedProcess) { (self.loop, self.process) = (loop, process) }

    func observe(frames: @escaping (SharedBytes) -> Void, loss: @escaping () -> Void) {
        take = frames
        guard let connection else { return process.after(0) { [loop] in loop.run(loss) } }
        connection.onLoss(at: process) { [loop] in loop.run(loss) }
    }

    func received(_ frame: SharedBytes) { loop.run { take(frame) } }

    func send(_ bytes: [UInt8]) {
        var bytes = bytes
        while let frame = bytes.takeFrame() {
            connection?.send(from: process) { [weak stream] in stream?.received(frame) }
        }
    }

    func close() { connection?.close(from: process) }
}
