// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import Simulation

/// A fault of one machine that does not end by itself. A node's peers are the other nodes of its role.
enum LastingFault: String, CaseIterable, Sendable {
    case diskFull = "disk full"
    case diskReadOnly = "disk read-only"
    case diskFrozen = "disk frozen"
    case diskSlow = "disk slow"
    case noDescriptors = "no descriptors"
    case cutOffFromPeers = "cut off from peers"
    case deafToPeers = "deaf to peers"
    case unheardByPeers = "unheard by peers"
    /// It is cut off from one peer, and the other peers reach both.
    case bridge
    case deafToEveryone = "deaf to everyone"
    case clockAhead = "clock ahead"
    case clockBehind = "clock behind"
    case dead
    case paused
    case deafToControllers = "deaf to controllers"
    /// Neither clients nor brokers reach its Kafka port.
    case clientPortClosed = "client port closed"
    /// The clients of a controller are the brokers.
    case cutOffFromClients = "cut off from clients"
    /// Its journals have a volume of their own, and only that is slow.
    case journalSlow = "journal slow"
    /// The paths to its peers lose large packets, in one direction or in both.
    case wrongMTU = "wrong MTU"
    /// The paths to its peers lose records, but carry every probe.
    case recordsLost = "records lost"

    /// The faults that small probes do not show.
    static let ofRealWork: [LastingFault] = [.journalSlow, .wrongMTU, .recordsLost]
    static let ofProbes = allCases.filter { !ofRealWork.contains($0) }
    static let ofControllers = ofProbes.filter { $0 != .deafToControllers && $0 != .clientPortClosed }
    /// A slow broker that is tolerated stays in sync, and delays producers. A bridge has two ends.
    static let ofPairs = allCases.filter { ![.diskSlow, .journalSlow, .bridge].contains($0) }

    /// Clients must be served again within this time.
    var patience: Nanoseconds {
        switch self {
        case .diskSlow, .journalSlow: .seconds(30)
        // The evidence begins only when the leader has dropped its followers.
        case .recordsLost: .seconds(15)
        default: .seconds(10)
        }
    }

    /// Whether the metadata says what is wrong with a broker that has this fault.
    func isNamed(by broker: BrokerRecord, as stages: [Unfitness.Stage]) -> Bool {
        let reason = broker.unfitness.flatMap { stages.contains($0.stage) ? $0.reason : nil }
        return switch self {
        case .diskFull: reason == .diskFull
        case .diskReadOnly: reason == .diskFailed
        case .diskFrozen: reason == .diskFrozen
        case .diskSlow, .journalSlow: reason == .diskSlow
        case .noDescriptors: reason == .outOfDescriptors
        case .cutOffFromPeers, .deafToPeers, .unheardByPeers, .bridge, .wrongMTU: reason == .cutOffFromBrokers
        // Without leaderships, the broker has no symptoms.
        case .recordsLost: broker.unfitness?.reason == .cutOffFromBrokers
        case .deafToEveryone: reason == .cutOffFromBrokers || reason == .cutOffFromController || broker.isFenced
        case .deafToControllers: reason == .cutOffFromController || broker.isFenced
        case .clientPortClosed, .cutOffFromClients: reason == .cutOffFromClients
        case .clockAhead, .clockBehind: reason == .wrongClock
        case .dead, .paused: broker.isFenced
        }
    }

    /// Returns the nodes that may be blamed: the machine's own, and for a bridge also the peer that it has lost.
    ///
    /// - Parameter receivesRecords: Whether its peers send it large records. If not, a path that is narrow only towards
    ///   it would lose nothing.
    func strike(_ machine: Machine, among everyone: [NodeAddress], receivesRecords: Bool = true) -> [NodeAddress] {
        let world = machine.world
        let network = machine.network
        let own = [machine.address]
        let peers = everyone.filter { $0.role == machine.address.role && $0 != machine.address }
        let clients = everyone.filter { $0.role == (machine.address.role == .broker ? .client : .broker) }
        let monthMilliseconds: Int64 = 30 * 86_400_000
        switch self {
        case .diskFull: machine.disk.capacity = 0
        case .diskReadOnly: machine.disk.refusal = .readOnly
        case .diskFrozen: machine.isDiskFrozen = true
        case .diskSlow: machine.diskLatency = world.streams.disk.span(.milliseconds(350), .milliseconds(800))
        case .journalSlow: machine.journalLatency = world.streams.disk.span(.milliseconds(350), .milliseconds(800))
        case .wrongMTU:
            let direction = world.streams.network.index(below: 3)
            if direction != 0 || !receivesRecords { network.narrow(own, peers) }
            if direction != 1 { network.narrow(peers, own) }
        case .recordsLost:
            network.narrow(own, peers, sparingCalls: true)
            network.narrow(peers, own, sparingCalls: true)
        case .noDescriptors: machine.disk.refusal = .noDescriptors
        case .cutOffFromPeers: network.separate(own, peers)
        case .deafToPeers: network.cut(peers, own)
        case .unheardByPeers: network.cut(own, peers)
        case .bridge:
            let lost = [world.streams.network.pick(peers)]
            network.separate(own, lost)
            return own + lost
        case .deafToEveryone: network.cut(everyone, own)
        case .deafToControllers: network.cut(everyone.filter { $0.role == .controller }, own)
        case .clientPortClosed:
            network.closedClientPorts.insert(machine.address)
            network.separate(own, clients)
        case .cutOffFromClients: network.separate(own, clients)
        case .clockAhead: machine.process?.jumpWallClock(by: monthMilliseconds)
        case .clockBehind: machine.process?.jumpWallClock(by: -monthMilliseconds)
        case .dead:
            // A machine without power does not reset its connections.
            if world.streams.process.chance(1, in: 2) { network.separate(own, everyone) }
            machine.start = nil
            machine.kill()
        case .paused: machine.process?.pause(for: .minutes(60))
        }
        return own
    }
}
