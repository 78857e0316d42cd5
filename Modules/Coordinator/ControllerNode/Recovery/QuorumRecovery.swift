// SPDX-License-Identifier: Apache-2.0

internal import Consensus
internal import Foundation
package import Metadata
internal import NodeRuntime
package import Primitives
internal import RecordBatch
public import Settings
package import StorageEngine
public import Transport
internal import WireProtocol

/// Makes the folder of a stopped controller the only voter of its cluster, with the newest metadata that it or a
/// running broker has.
public final class QuorumRecovery {
    private static let answerMilliseconds: Int64 = 5_000
    private static let pieceMilliseconds: Int64 = 60_000

    public let plan: RecoveryPlan
    private let disk: FileDisk
    private let lock: DirectoryLock
    private let identity: DataFolderIdentity
    private let own: Controller.ControllerEndpoint

    /// Locks the folder, reads it and asks the other nodes.
    ///
    /// - Parameter seeds: RPC addresses of brokers to ask besides those in the folder's metadata.
    /// - Throws: `ControllerStartFailure`, or the `RPCError` of a broker that stopped sending its metadata.
    public init(
        settings: BrokerSettings, dataDirectory path: String, seeds: [NetworkAddress], on loop: ShardLoop
    ) async throws {
        let node = NodeID(Int32(settings[.nodeID]))
        disk = try ControllerServer.disk(path, .threads)
        lock = try ControllerServer.lock(path)
        identity = try ControllerServer.identity(on: disk, node: node, path)
        let survivor: SurvivingLog
        do throws(MetadataOpenError) { survivor = try SurvivingLog(on: disk, at: loop.wallClock) } catch {
            throw ControllerStartFailure.metadataUnreadable(path: path, "\(error)")
        }
        let isAddressGiven = settings[.rpcAdvertisedHost] != nil
        let own = survivor.voters[node].flatMap { isAddressGiven ? nil : .init($0) } ?? settings.ownEndpoint(of: node)
        self.own = own

        let nodes = Nodes(node: node, cluster: identity.clusterID.text, loop: loop)
        let time = survivor.lastChange.map { Date(timeIntervalSince1970: Double($0.rawValue / 1_000)) }
        var inventory = RecoveryPlan.Inventory(
            survivor.snapshot, origin: "this folder" + (time.map { ", last changed at \($0)" } ?? ""),
            term: survivor.term)
        let others = survivor.voters.voters.map(Controller.ControllerEndpoint.init) + settings.bootstrapEndpoints
        inventory.controllers = await nodes.controllers(at: others.filter { !$0.isSamePlace(as: own) })
        var (asked, isSurvivors) = (Set<String>(), true)
        var answers: [String: Result<Replicas.HeldMetadataResponse, RPCError>] = [:]
        // Newer metadata may know further brokers, and those may have still newer metadata.
        while case let unasked = (seeds + Self.brokers(in: inventory).map(\.address)).filter({
            asked.insert("\($0)").inserted
        }),
            !unasked.isEmpty
        {
            for (address, answer) in await nodes.brokers(at: unasked) {
                answers["\(address)"] = answer
                guard case .success(let held) = answer else { continue }
                inventory.term = max(inventory.term, held.term)
                inventory.end = max(inventory.end, held.nextOffset, Offset(held.seenEnd))
                let position = LogPosition(end: held.nextOffset, term: held.term)
                // A folder from a backup has used the same offsets and terms for other records.
                let isMissing =
                    !survivor.includes(position) || (held.isRegistered && held.hasSeenMore(than: survivor.snapshot))
                guard isMissing, isSurvivors || position.end > inventory.newest.nextOffset else { continue }
                (inventory.newest, inventory.origin) = (
                    try await nodes.snapshot(at: address), "the broker at \(address)"
                )
                isSurvivors = false
            }
        }
        for (id, address) in Self.brokers(in: inventory) { inventory.brokers[id] = answers["\(address)"] }
        plan = RecoveryPlan(inventory)
    }

    private static func brokers(in inventory: RecoveryPlan.Inventory) -> [(id: NodeID, address: NetworkAddress)] {
        inventory.newest.image.brokers().compactMap { broker in
            broker.rpc.map { (broker.id, NetworkAddress(host: $0.host, port: Int($0.port))) }
        }
    }

    /// After a crash in the middle, a second recovery finishes it.
    ///
    /// The folder gets a new id, so that this controller ignores the former voters if they ever return.
    public func rebuildDiscardingOtherVoters() throws {
        precondition(plan.obstacles.isEmpty, "a recovery despite \(plan.obstacles)")
        var entropy = Entropy.fromSystem()
        let directory = IncarnationID.random(using: &entropy)
        let voter = Voter(id: identity.node, directory: directory, host: own.host, port: UInt16(own.port))
        try Self.install(plan.snapshot(), voters: VoterSet([voter]), on: disk)
        try identity.replaceDirectory(with: directory, on: disk)
    }

    /// Gives up the decisions that the folder of a stopped, only voter lacks, and passes over their numbers.
    ///
    /// - Parameter seen: The newest metadata that a broker has seen. A folder that has all of it is left as it is.
    package static func giveUpMetadata(upTo seen: HistoryPosition, on disk: any Disk, at now: Timestamp) throws {
        let survivor = try SurvivingLog(on: disk, at: now)
        let own = survivor.snapshot
        guard own.image.history.lacks(seen, endingAt: own.nextOffset.rawValue) else { return }
        var inventory = RecoveryPlan.Inventory(own, origin: "this folder", term: survivor.term)
        inventory.end = max(inventory.end, Offset(seen.end))
        try install(
            RecoveryPlan.snapshot(after: inventory, skipsUnseenNumbers: true), voters: survivor.voters, on: disk)
    }

    private static func install(_ snapshot: MetadataSnapshot, voters: VoterSet, on disk: any Disk) throws {
        try QuorumStateFile(folder: QuorumStore.folder, disk: disk).write(HardState(term: snapshot.term))
        // The next start finds the log behind the snapshot, and begins it anew.
        try SnapshotStore(folder: QuorumStore.folder, disk: disk)
            .write(QuorumSnapshot(voters: voters, metadata: snapshot))
    }
}

/// All that a controller's folder has, committed or not. The lost controllers may have committed any of it.
private struct SurvivingLog {
    let snapshot: MetadataSnapshot
    let term: Term
    private(set) var voters: VoterSet
    private(set) var lastChange: Timestamp?
    private let start: Offset
    private let positions: Set<LogPosition>

    init(on disk: any Disk, at now: Timestamp) throws(MetadataOpenError) {
        var (store, recovery, stored) = try QuorumStore.open(disk, voters: .empty, at: now)
        defer { try? store.close(at: Instant(nanoseconds: 0), now) }
        var image = stored?.metadata.image ?? MetadataImage()
        (voters, start, term) = (recovery.snapshot.voters, recovery.start.end, recovery.hardState.term)
        for entry in recovery.entries {
            if case .voters(let set) = entry.kind { voters = set }
            if case .records(let bytes) = entry.kind { lastChange = (try? BatchHeader(parsing: bytes))?.maxTimestamp }
            for record in try LogEntries.records(of: entry) {
                do throws(ReplayError) { try image.replay(record) } catch {
                    throw .contradiction(at: entry.base, error)
                }
            }
        }
        if let failure = QuorumController.unsupportedFeature(of: image) { throw failure }
        let ends = recovery.entries.map { LogPosition(end: $0.end, term: $0.term) }
        let last = ends.last ?? recovery.start
        (snapshot, positions) = (MetadataSnapshot(image: image, nextOffset: last.end, term: last.term), Set(ends))
    }

    /// Whether this log has the committed records up to `position`.
    func includes(_ position: LogPosition) -> Bool { position.end <= start || positions.contains(position) }
}

extension QuorumRecovery {
    /// Calls to the other nodes of the cluster.
    fileprivate struct Nodes: Sendable {
        let node: NodeID
        let cluster: String
        let loop: ShardLoop

        /// Whether each address has a controller of this cluster.
        func controllers(at endpoints: [Controller.ControllerEndpoint]) async -> [String: Bool] {
            let answers = await loop.askEach(
                endpoints.map(\.address), as: hello(.controller), Controller.quorumInfo, .init(),
                withinMilliseconds: answerMilliseconds)
            return Dictionary(answers.map { ("\($0.address)", (try? $0.answer.get()) != nil) }) { $0 || $1 }
        }

        func brokers(at addresses: [NetworkAddress]) async -> [(
            address: NetworkAddress, answer: Result<Replicas.HeldMetadataResponse, RPCError>
        )] {
            await loop.askEach(
                addresses, as: hello(.broker), Replicas.heldMetadata, .init(), withinMilliseconds: answerMilliseconds)
        }

        /// Its checksum fails if the broker's metadata changes between two pieces.
        func snapshot(at address: NetworkAddress) async throws -> MetadataSnapshot {
            let client = RPCClient(address: address, hello: hello(.broker), loop: loop)
            var bytes = ByteWriter()
            while true {
                let position = Int64(bytes.count)
                let held = try await client.call(
                    Replicas.heldMetadata, .with { $0.position = position }, deadlineMilliseconds: pieceMilliseconds)
                bytes.writeBytes(held.piece)
                guard held.piece.isEmpty || bytes.count >= held.byteCount else { continue }
                return try MetadataSnapshot(decoding: bytes.shared)
            }
        }

        private func hello(_ role: NodeRole) -> Hello {
            .node(node, role: .controller, clusterID: cluster, wants: role)
        }
    }
}
