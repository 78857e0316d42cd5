// SPDX-License-Identifier: Apache-2.0

import Primitives

/// Messages between the processes of a run: datagrams, which may be lost, doubled and out of order, and
/// connections, which deliver in order or break.
package final class Network {
    private static let packetByteCount = 1_500

    let world: World
    /// Who lives at an address now.
    private var processes: [NodeAddress: SimulatedProcess] = [:]
    /// Directed pairs between which nothing passes, and since when.
    private var cuts: [Path: Nanoseconds] = [:]
    private var clogs: [Path: Nanoseconds] = [:]
    /// Paths that lose large packets: those of replication's streams, and those of the calls between brokers.
    private var narrowStreams: Set<Path> = []
    private var narrowCalls: Set<Path> = []
    /// Brokers whose Kafka port does not answer the probes of other brokers.
    var closedClientPorts: Set<NodeAddress> = []
    /// In the order in which they were made.
    private var connections: [Connection] = []
    private var past: [Delivered] = []
    private var pastStart = 0

    struct Path: Hashable {
        let source: NodeAddress
        let target: NodeAddress
    }

    private struct Delivered {
        let path: Path
        let deliver: () -> Void
    }

    package init(world: World) { self.world = world }

    package func join(_ process: SimulatedProcess) { processes[process.address] = process }

    func process(at address: NodeAddress) -> SimulatedProcess? {
        guard let process = processes[address], process.isAlive else { return nil }
        return process
    }

    // MARK: Paths

    package func isCut(_ source: NodeAddress, _ target: NodeAddress) -> Bool {
        cuts[Path(source: source, target: target)] != nil
    }

    /// Since when two nodes have been cut off in either direction; nil if they hear each other.
    func cutStart(between one: NodeAddress, _ other: NodeAddress) -> Nanoseconds? {
        cuts[Path(source: one, target: other)] ?? cuts[Path(source: other, target: one)]
    }

    /// When a path that is clogged delivers again; nil for one that is not.
    func clogEnd(_ path: Path) -> Nanoseconds? {
        guard let end = clogs[path], end > world.now else { return nil }
        return end
    }

    /// Lets nothing pass from any of `sources` to any of `targets` until `heal`.
    package func cut(_ sources: [NodeAddress], _ targets: [NodeAddress]) {
        for source in sources {
            for target in targets where source != target && !isCut(source, target) {
                cuts[Path(source: source, target: target)] = world.now
            }
        }
        if world.has(.halfOpen) { breakHalf() }
    }

    /// Cuts the paths between two groups in both directions.
    func separate(_ left: [NodeAddress], _ right: [NodeAddress]) {
        cut(left, right)
        cut(right, left)
    }

    /// Lets no more than one packet's bytes pass at once from any of `sources` to any of `targets`, until `heal`.
    func narrow(_ sources: [NodeAddress], _ targets: [NodeAddress], sparingCalls: Bool = false) {
        let paths = sources.flatMap { source in targets.map { Path(source: source, target: $0) } }
        narrowStreams.formUnion(paths)
        if !sparingCalls { narrowCalls.formUnion(paths) }
    }

    func losesFrame(of byteCount: Int, on path: Path) -> Bool {
        byteCount > Self.packetByteCount && narrowStreams.contains(path)
    }

    func losesCall(of byteCount: @autoclosure () -> Int, on path: Path) -> Bool {
        narrowCalls.contains(path) && byteCount() > Self.packetByteCount
    }

    package func heal() {
        narrowStreams = []
        narrowCalls = []
        closedClientPorts = []
        cuts = [:]
        clogs = [:]
        for connection in connections { connection.pump() }
    }

    package func clog(_ source: NodeAddress, _ target: NodeAddress, for span: Nanoseconds) {
        clogs[Path(source: source, target: target)] = world.now + span
    }

    // MARK: Datagrams

    /// Runs `deliver` at the process that lives at `target` when the message arrives, if it arrives.
    package func send(from source: NodeAddress, to target: NodeAddress, _ deliver: @escaping () -> Void) {
        let path = Path(source: source, target: target)
        if world.has(.loss), world.streams.network.chance(world.options.lostOf1000, in: 1000) {
            world.tally[.loss] += 1
            return
        }
        launch(path, deliver)
        if world.has(.duplication), world.streams.network.chance(world.options.lostOf1000, in: 1000) {
            world.tally[.duplication] += 1
            launch(path, deliver)
        }
        if world.has(.replay) { remember(Delivered(path: path, deliver: deliver)) }
    }

    private func launch(_ path: Path, _ deliver: @escaping () -> Void) {
        var span = world.streams.network.tailed(world.options.latency)
        if let end = clogEnd(path) { span += end - world.now }
        world.after(span) { [self] in
            guard cuts[path] == nil, let process = process(at: path.target) else { return }
            process.run(deliver)
        }
    }

    private func remember(_ message: Delivered) {
        if past.count < 256 {
            past.append(message)
        } else {
            past[pastStart] = message
            pastStart = (pastStart + 1) % 256
        }
    }

    /// Delivers a message of the past once more.
    package func replayOne() {
        guard !past.isEmpty else { return }
        let message = past[world.streams.network.index(below: past.count)]
        world.tally[.replay] += 1
        launch(message.path, message.deliver)
    }

    // MARK: Connections

    /// Dials `target`: `accepted` runs there, then `opened` here; with nil when nobody answers.
    package func connect(
        from dialler: SimulatedProcess, to target: NodeAddress,
        accepted: @escaping (SimulatedProcess, Connection) -> Void,
        opened: @escaping (Connection?) -> Void
    ) {
        let there = world.streams.network.tailed(world.options.latency)
        let path = Path(source: dialler.address, target: target)
        let back = Path(source: target, target: dialler.address)
        world.after(there) { [self] in
            guard let listener = process(at: target), !listener.isPaused, cuts[path] == nil, cuts[back] == nil
            else {
                return dialler.after(.milliseconds(100)) { opened(nil) }
            }
            let connection = Connection(network: self, dialler: dialler, listener: listener)
            connections.append(connection)
            listener.run { accepted(listener, connection) }
            dialler.after(world.streams.network.tailed(world.options.latency)) { opened(connection) }
        }
    }

    /// Runs `ended` at `process` if nobody lives at `target`, and both hear each other.
    package func probeListener(
        from process: SimulatedProcess, at target: NodeAddress, ifEnded ended: @escaping () -> Void
    ) {
        world.after(world.streams.network.tailed(world.options.latency)) { [self] in
            guard self.process(at: target) == nil, !isCut(process.address, target), !isCut(target, process.address)
            else { return }
            process.after(world.streams.network.tailed(world.options.latency), ended)
        }
    }

    /// Lets go of what was still under way, and of what that holds.
    package func end() {
        for process in processes.values { process.end() }
        for connection in connections { connection.discard() }
        (connections, past, processes) = ([], [], [:])
    }

    func forget(_ connection: Connection) { connections.removeAll { $0 === connection } }

    /// Resets one connection of those that are up.
    package func resetOne() {
        let up = connections.filter(\.isUp)
        guard !up.isEmpty else { return }
        world.tally[.connectionReset] += 1
        up[world.streams.network.index(below: up.count)].reset()
    }

    /// Some connections across a cut break at one end only.
    private func breakHalf() {
        for connection in connections where connection.isUp && connection.isCutSomewhere {
            guard world.streams.network.chance(1, in: 2) else { continue }
            world.tally[.halfOpen] += 1
            connection.breakHalf()
        }
    }

    /// What a process had open is reset at the other end, unless nothing reaches it.
    package func ended(_ process: SimulatedProcess) {
        for connection in connections where connection.isOpen(at: process) { connection.lost(process) }
    }
}
