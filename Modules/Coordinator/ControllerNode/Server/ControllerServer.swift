// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
public import ClusterSecurity
internal import Consensus
internal import Foundation
public import Metadata
public import NodeRuntime
public import Primitives
public import Settings
public import StorageEngine
public import Transport
internal import WireProtocol

/// Why a controller did not start. Nothing was changed. The description is one sentence for the operator.
public enum ControllerStartFailure: Error, Sendable {
    case folderUnusable(path: String, DiskFault)
    case folderInUse(path: String, processID: Int32?)
    case folderRefused(path: String, DataFolderRefusal)
    case metadataUnreadable(path: String, String)
    /// Another process runs on the folder that this one is a copy of.
    case folderCopied(path: String, original: String)
    /// The quorum was rebuilt without this voter.
    case quorumRebuilt(path: String, leader: String)
    case listener(ListenerFault)
}

extension ControllerStartFailure: CustomStringConvertible {
    public var description: String {
        switch self {
        case .folderUnusable(let path, let fault) where fault.isOutOfSpace,
            .folderRefused(let path, .disk(let fault)) where fault.isOutOfSpace:
            fault.fullDiskText(of: path)
        case .folderUnusable(let path, let fault):
            "\(path) cannot be used: \(fault.operation) of \(fault.target), errno \(fault.errno)"
        case .folderInUse(let path, let processID?): "\(path) is in use by process \(processID)"
        case .folderInUse(let path, nil): "\(path) is in use by another process"
        case .folderRefused(let path, let refusal): "\(path): \(refusal)"
        case .metadataUnreadable(let path, let reason): "the metadata in \(path) cannot be loaded: \(reason)"
        case .folderCopied(let path, let original):
            "\(path) is a copy of the data folder on which another process runs at \(original): give this controller a "
                + "node.id and an empty folder of its own, or stop the other one"
        case .quorumRebuilt(let path, let leader):
            "\(path) belongs to a quorum that has since been rebuilt at \(leader): format an empty folder, and add "
                + "this controller with 'myelin cluster controllers add'"
        case .listener(.addressUnusable(let address)):
            "\(address) is not an address of this machine: set myelin.rpc.host to one that is, or to ::"
        case .listener(let fault): "\(fault)"
        }
    }
}

/// A controller process: its folder, its listener and its part of the quorum.
public final class ControllerServer: Sendable {
    /// The address of the RPC listener.
    public let address: NetworkAddress
    /// How its disk is used: `io_uring` or `threads`.
    public let diskMechanism: String
    private let server: RPCServer
    private let member: ControllerLoop
    private let lock: DirectoryLock

    private init(server: RPCServer, member: ControllerLoop, lock: DirectoryLock, diskMechanism: String) {
        address = server.address
        self.diskMechanism = diskMechanism
        self.server = server
        self.member = member
        self.lock = lock
    }

    /// Formats a new folder for a controller of a cluster. A folder that already belongs to it is left unchanged.
    ///
    /// - Throws: `ControllerStartFailure` if the folder belongs to another node or cannot be written.
    public static func format(dataDirectory path: String, clusterID: ClusterID, node: NodeID) throws {
        let disk = try disk(path, .threads)
        let lock = try lock(path)
        var entropy = Entropy.fromSystem()
        do throws(DataFolderRefusal) {
            _ = try DataFolderIdentity(
                opening: disk, node: node, role: .controller, cluster: clusterID, using: &entropy)
        } catch { throw ControllerStartFailure.folderRefused(path: path, error) }
        withExtendedLifetime(lock) {}
    }

    /// Opens a formatted folder, listens, and takes part in the quorum, which may or may not have a majority yet.
    ///
    /// - Parameters:
    ///   - settings: `node.id`, `myelin.rpc.port` and the quorum's.
    ///   - group: Its first loop runs the controller.
    ///   - security: How other nodes prove who they are.
    ///   - build: What the controller reports to a broker that asks.
    ///   - refused: Called if the cluster turns out to require safeguards that the settings lack. The caller must then
    ///     stop the controller.
    /// - Throws: `ControllerStartFailure`, and the errors of `SecurityMemory`.
    public static func start(
        settings: BrokerSettings, dataDirectory path: String, on group: ShardLoopGroup,
        build: (version: String, commit: String) = ("unknown", "unknown"),
        security: RPCServerSecurity = RPCServerSecurity(), log: EventLog,
        refused: @escaping @Sendable (any Error) -> Void = { _ in }
    ) async throws -> ControllerServer {
        let disk = try disk(path, settings[.diskMechanism].preference)
        let mechanism = disk.mechanism
        let lock = try lock(path)
        let node = NodeID(Int32(settings[.nodeID]))
        let folder = try identity(on: disk, node: node, path)
        let memory = try SecurityMemory(in: path, of: .controller, settings, log: log)
        if let lacks = disk.probe() { log.info(lacks) }
        var entropy = Entropy.fromSystem()
        let own = settings.ownEndpoint(of: node)
        let loop = group.loops[0]
        let member = ControllerLoop(
            identity: folder, own: own, bootstrap: settings.bootstrapEndpoints,
            clockSkewMillisecondsMax: Int64(settings[.clockSkewMillisecondsMax]), incarnation: .random(using: &entropy),
            loop: loop, log: log)
        // Listen before opening the folder, so that nothing is changed if the port is in use.
        let service = Self.service(of: member, node, build, settings, path)
        let server = try await listen(settings, own, service, folder, on: group, security)
        do {
            try await open(disk, member, settings, path, entropy: entropy.split())
            await member.run { $0.keep(memory, refused: refused) }
            try await refuseCopy(member, path)
            try await refuseFormerVoter(member, folder, own, settings, path)
        } catch {
            await server.drain(withinMilliseconds: 0)
            throw error
        }
        log.info("controller \(node) of cluster \(folder.clusterID) answers at \(server.address)")
        if server.address.isLoopback, !own.isLoopback {
            // Debian gives a machine's own name an address of 127.0.0.0/8.
            log.warning(
                "\(own.host) resolves to \(server.address.host), which only this machine can reach: set myelin.rpc.host"
            )
        }
        return ControllerServer(server: server, member: member, lock: lock, diskMechanism: mechanism)
    }

    /// Whether this controller knows the active controller, has caught up, and is a voter.
    public var isReady: Bool {
        get async { await obstacle == nil }
    }

    /// Why it is not ready, in one sentence without its full stop.
    public var obstacle: String? {
        get async { await member.run { $0.controller.obstacle } }
    }

    /// Why it is not in sync although it is ready, in one sentence without its full stop.
    public var syncObstacle: String? {
        get async { await member.run { $0.controller.syncObstacle } }
    }

    /// The cluster's users and access rules as this controller last knew them; nil until it has any metadata.
    public var security: SecurityImage? {
        get async { await member.run { $0.controller.nextOffset == .zero ? nil : $0.controller.image.security } }
    }

    /// The controller's state, for logs and health checks.
    public var status: ControllerStatus {
        get async {
            await member.run { member in
                ControllerStatus(
                    isActive: member.controller.isActive, leader: member.controller.leader?.id,
                    term: member.controller.term, nextOffset: member.controller.nextOffset,
                    voterCount: member.controller.voters.count, cluster: member.controller.clusterStatus,
                    failure: member.controller.failure, counters: member.controller.counters)
            }
        }
    }

    /// Hands the leadership over, ends calls, and makes everything durable.
    public func stop() async {
        await handOver()
        await server.drain(withinMilliseconds: 500)
        await member.run { $0.close() }
        withExtendedLifetime(lock) {}
    }

    private func handOver() async {
        await withCheckedContinuation { (done: CheckedContinuation<Void, Never>) in
            member.loop.execute { [member] in
                guard member.controller.isActive, member.controller.voters.count > 1 else { return done.resume() }
                member.controller.transferLeadership(to: nil) { _ in done.resume() }
                member.scheduleTurn()
            }
        }
    }

    // MARK: Steps of a start

    /// Two processes on copies of one folder would be one voter with two votes.
    private static func refuseCopy(_ member: ControllerLoop, _ path: String) async throws {
        let original = await withCheckedContinuation { (done: CheckedContinuation<String?, Never>) in
            member.loop.execute {
                let place = member.controller.voters[member.node].map { "\($0.host):\($0.port)" }
                member.lookForOriginal { done.resume(returning: $0 == nil ? nil : place) }
            }
        }
        guard let original else { return }
        await member.run { $0.close() }
        throw ControllerStartFailure.folderCopied(path: path, original: original)
    }

    /// The voters that a recovery has discarded could elect a second active controller among themselves.
    private static func refuseFormerVoter(
        _ member: ControllerLoop, _ folder: DataFolderIdentity, _ own: Controller.ControllerEndpoint,
        _ settings: BrokerSettings, _ path: String
    ) async throws {
        let (term, voters, isVoter) = await member.run {
            ($0.controller.term, $0.controller.voters, $0.controller.isVoter && $0.controller.logEndOffset > .zero)
        }
        guard isVoter else { return }
        let others = (voters.voters.map(Controller.ControllerEndpoint.init) + settings.bootstrapEndpoints)
            .filter { !$0.isSamePlace(as: own) }
        let answers = await member.loop.askEach(
            others.map(\.address), as: member.hello, Controller.quorumInfo, .init(),
            withinMilliseconds: ControllerLoop.lookMilliseconds)
        let size = RecoveryPlan.termCountPerGeneration
        for case (let address, .success(let info)) in answers
        where info.term.rawValue / size > term.rawValue / size
            && !info.voters.contains(where: { $0.directory == TopicID(folder.directory) })
        {
            await member.run { $0.close() }
            throw ControllerStartFailure.quorumRebuilt(path: path, leader: "\(address)")
        }
    }

    static func disk(_ path: String, _ preference: DiskPreference) throws -> FileDisk {
        do throws(DiskFault) { return try FileDisk.open(at: path, preferring: preference) } catch {
            throw ControllerStartFailure.folderUnusable(path: path, error)
        }
    }

    static func lock(_ path: String) throws -> DirectoryLock {
        do throws(DirectoryLockRefusal) { return try DirectoryLock(path) } catch {
            switch error {
            case .held(let processID): throw ControllerStartFailure.folderInUse(path: path, processID: processID)
            case .failed(let fault): throw ControllerStartFailure.folderUnusable(path: path, fault)
            }
        }
    }

    static func identity(on disk: FileDisk, node: NodeID, _ path: String) throws -> DataFolderIdentity {
        do throws(DataFolderRefusal) {
            guard let known = try DataFolderIdentity.existing(on: disk, node: node, role: .controller) else {
                throw .unformatted
            }
            return known
        } catch { throw ControllerStartFailure.folderRefused(path: path, error) }
    }

    /// The methods of the quorum, and the controller's report of itself.
    private static func service(
        of member: ControllerLoop, _ node: NodeID, _ build: (version: String, commit: String),
        _ settings: BrokerSettings, _ path: String
    ) -> RPCService {
        var service = member.service
        service.on(Admin.nodeList) { [loop = member.loop, startedAt = member.loop.wallClock] request, context in
            // Brokers check the ACLs of operators.
            guard context.client.node != nil else {
                throw RPCError(.unauthorized, "a controller reports only to nodes", remedy: "Ask a broker.")
            }
            var report = Admin.NodeReport(
                .controller, node, version: build.version, commit: build.commit, startedAt: startedAt,
                now: loop.wallClock)
            if request.includesHealth {
                var health = Admin.NodeHealth(of: .controller, settings, dataDirectory: path)
                health.isVoter = await member.run { $0.controller.voters[node] != nil }
                report.obstacle = await member.run { $0.controller.obstacle } ?? ""
                report.health = health
            }
            return .with { $0.nodes = [report] }
        }
        return service
    }

    private static func listen(
        _ settings: BrokerSettings, _ own: Controller.ControllerEndpoint, _ service: RPCService,
        _ folder: DataFolderIdentity, on group: ShardLoopGroup, _ security: RPCServerSecurity
    ) async throws -> RPCServer {
        do {
            return try await RPCServer.bind(
                host: settings[.rpcHost] ?? own.host, port: settings[.rpcPort], group: group,
                hello: .node(folder.node, role: .controller, clusterID: folder.clusterID.text),
                service: service, catalogue: Admin.methods + Controller.methods, security: security,
                limits: .betweenControllers)
        } catch { throw ControllerStartFailure.listener(error) }
    }

    private static func open(
        _ disk: FileDisk, _ member: ControllerLoop, _ settings: BrokerSettings, _ path: String, entropy: Entropy
    ) async throws {
        var limits = RaftLimits()
        limits.electionTimeoutMilliseconds = Int64(settings[.quorumElectionTimeoutMilliseconds])
        limits.heartbeatIntervalMilliseconds = Int64(settings[.quorumHeartbeatIntervalMilliseconds])
        try await withCheckedThrowingContinuation { (done: CheckedContinuation<Void, any Error>) in
            // Proof: used on the loop only, from here on.
            nonisolated(unsafe) let disk = disk
            member.loop.execute { [limits] in
                do {
                    try QuorumStore.writeInitialVoters(settings.initialVoters, on: unsafe disk)
                    try member.open(
                        unsafe disk, voters: .empty, settings: settings, limits: limits, entropy: entropy)
                    member.tellStatusForever()
                    done.resume()
                } catch {
                    let full = (error as? MetadataOpenError)?.fullDisk
                    let failure: ControllerStartFailure =
                        full.map { .folderUnusable(path: path, $0) } ?? .metadataUnreadable(path: path, "\(error)")
                    done.resume(throwing: failure)
                }
            }
        }
        if let descriptor = disk.completionDescriptor {
            try await member.loop.watch(descriptor: descriptor) { member.turn() }
        }
    }
}

/// The state of a controller, for logs and health checks.
public struct ControllerStatus: Sendable {
    public let isActive: Bool
    /// The active controller as far as known.
    public let leader: NodeID?
    public let term: Term
    public let nextOffset: Offset
    public let voterCount: Int
    /// nil where this controller is not active.
    public let cluster: ClusterStatus?
    /// Why it is out of service; nil while it serves.
    public let failure: ControllerFailure?
    public let counters: MetadataCounters
}

extension BrokerSettings {
    /// The controller's advertised address: its entry in the initial voter list, unless it now advertises another host.
    func ownEndpoint(of node: NodeID) -> Controller.ControllerEndpoint {
        let first = self[.quorumVoters]?.voters.first { $0.id == node }?.endpoint
        let advertised = self[.rpcAdvertisedHost]
        if let first, advertised == nil || advertised == first.host {
            return Controller.ControllerEndpoint(node, host: first.host, port: Int32(first.port))
        }
        let host = advertised ?? ProcessInfo.processInfo.hostName
        return Controller.ControllerEndpoint(node, host: host, port: Int32(self[.rpcPort]))
    }

    var bootstrapEndpoints: [Controller.ControllerEndpoint] {
        (self[.quorumBootstrapServers]?.endpoints ?? []).map {
            Controller.ControllerEndpoint(.none, host: $0.host, port: Int32($0.port))
        }
    }

    /// The initial voters; empty if the setting is absent, because this controller is to be added to a quorum.
    fileprivate var initialVoters: VoterSet {
        VoterSet(
            (self[.quorumVoters]?.voters ?? []).map {
                Voter(id: $0.id, directory: nil, host: $0.endpoint.host, port: $0.endpoint.port)
            })
    }
}

extension Controller.ControllerEndpoint {
    fileprivate var isLoopback: Bool { NetworkAddress(host: host, port: Int(port)).isLoopback }
}
