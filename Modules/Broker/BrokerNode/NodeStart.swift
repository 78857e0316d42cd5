// SPDX-License-Identifier: Apache-2.0

internal import AdminFrontEnd
internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import KafkaFrontEnd
internal import Kerberos
internal import Linking
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Settings
internal import Shard
internal import StorageEngine
internal import Telemetry
internal import Transport
internal import WireProtocol

/// The steps that bring a node up, in order; each throws a `StartFailure`, or an error of `SecurityMemory`.
struct NodeStart: Sendable {
    let identity: BrokerIdentity
    let locks: [DirectoryLock]
    let diskMechanism: String
    /// The connection to the cluster's controllers, or nil in a standalone node.
    private let controllerConnection: ControllerConnection?
    var isOwnCluster: Bool { controllerConnection == nil }
    private let folder: DataFolderIdentity
    /// The broker epoch at the last clean shutdown, or nil after a crash.
    private let previousEpoch: BrokerEpoch?
    /// Whether this start has accepted the loss of the journals, and with them of any records.
    private let hasLostJournals: Bool
    private let memory: SecurityMemory
    private let settings: BrokerSettings
    private let limits: BrokerLimits
    private let group: ShardLoopGroup
    private let shards: ShardSet
    private let log: EventLog
    private let kerberos: KerberosLogins?

    /// Locks the data folder, reads its identity and replays its journals. A new folder of a broker in a cluster takes
    /// the cluster id from the controllers.
    init(settings: BrokerSettings, dataDirectory: String, group: ShardLoopGroup, log: EventLog) async throws {
        self.settings = settings
        self.group = group
        self.log = log
        shards = ShardSet(loops: group.loops)
        kerberos = try KerberosAcceptor.of(settings, dataDirectory: dataDirectory).map { [shards] in
            KerberosLogins($0, shards: shards, log: log)
        }
        let isStandalone = settings[.quorumBootstrapServers] == nil
        let clock = isStandalone ? StandaloneClock(in: dataDirectory, settings, on: group.loops[0]) : nil
        let store = try NodeStore(settings, dataDirectory: dataDirectory, shards: shards, log: log)
        var entropy = Entropy.fromSystem()
        let disk = try Self.disk(dataDirectory, settings)
        diskMechanism = disk.choice.description
        let lock = try Self.lock(dataDirectory)
        let journals = try JournalFolder(settings, dataDirectory: dataDirectory)
        locks = [lock, journals.lock].compactMap(\.self)
        memory = try SecurityMemory(in: dataDirectory, of: .broker, settings, log: log)
        let nodeID = NodeID(Int32(settings[.nodeID]))
        var folder: DataFolderIdentity
        do {
            let known = try DataFolderIdentity.existing(on: disk, node: nodeID)
            if let servers = settings[.quorumBootstrapServers] {
                let controllerConnection = ControllerConnection(
                    to: servers.endpoints, from: nodeID, of: known?.clusterID, on: group.loops[0], log: log)
                let addresses = servers.endpoints.map { "\($0.host):\($0.port)" }.joined(separator: ", ")
                let reminder = StartReminder(log: log) {
                    "the broker opens no port until a controller at \(addresses) sends the cluster's metadata: start a "
                        + "majority of the controllers, or, if they run, read in their logs why they have no quorum"
                }
                defer { reminder.end() }
                folder = try DataFolderIdentity(
                    opening: disk, node: nodeID, cluster: try await controllerConnection.clusterID(), using: &entropy)
                self.controllerConnection = controllerConnection
            } else {
                let cluster = known?.clusterID ?? settings[.clusterID].flatMap(ClusterID.init)
                folder = try DataFolderIdentity(opening: disk, node: nodeID, cluster: cluster, using: &entropy)
                controllerConnection = nil
            }
        } catch let refusal as DataFolderRefusal {
            throw StartFailure.folderRefused(path: dataDirectory, refusal)
        }
        // On a full disk, the start needs this space to replay the journals and to open the metadata log.
        do throws(DiskFault) { try LogDirectory.releaseReserve(on: disk) } catch {
            throw StartFailure.folderUnusable(path: dataDirectory, error)
        }
        clock?.keepSaving(log: log)
        if let lacks = disk.probe() { log.info(lacks) }
        var hasLostJournals = false
        do {
            let proof = try CleanShutdown.proof(on: disk)
            previousEpoch = proof
            // A shard may open a log as soon as it gets metadata, so this comes before there are shards.
            try journals.recover(on: disk, isStoppedCleanly: proof != nil, shardCount: group.loops.count, log: log) {
                hasLostJournals = true
                // The controllers trust no replica in a folder with a new id. A standalone node has no other replica.
                guard !isStandalone else { return }
                try folder.replaceDirectory(with: .random(using: &entropy), on: disk)
                folder = try DataFolderIdentity(opening: disk, node: nodeID, using: &entropy)
            }
        } catch let fault as DiskFault {
            throw StartFailure.folderUnusable(path: dataDirectory, fault)
        }
        self.folder = folder
        self.hasLostJournals = hasLostJournals
        identity = BrokerIdentity(
            id: nodeID, clusterID: folder.clusterID.text, incarnation: .random(using: &entropy),
            folderMark: FolderMark(ofFolder: dataDirectory, using: &entropy),
            rack: settings[.rack], shardCount: group.loops.count, dataDirectory: dataDirectory,
            hasAdvertisedListeners: settings[.advertisedListeners] != nil, settings: settings,
            startedAt: group.loops[0].wallClock, stoppedInOrder: previousEpoch != nil,
            descriptorCountMax: DescriptorLimit.current, store: store, clock: .process,
            isStandalone: isStandalone)
        limits = BrokerLimits(settings)
    }

    private static func lock(_ path: String) throws -> DirectoryLock {
        do {
            return try DirectoryLock(path)
        } catch .held(let processID) {
            throw StartFailure.folderInUse(path: path, processID: processID)
        } catch .failed(let fault) {
            throw StartFailure.folderUnusable(path: path, fault)
        }
    }

    static func disk(_ path: String, _ settings: BrokerSettings) throws -> FileDisk {
        do {
            let disk = try FileDisk.open(at: path, preferring: settings[.diskMechanism].preference)
            disk.mount = settings[.journalDirectory].map { (JournalVolume.folder, $0) }
            return disk
        } catch {
            throw StartFailure.folderUnusable(path: path, error)
        }
    }

    /// Creates one shard for each loop. Each has its own `Disk` for the same data folder.
    func makeShards(keyBarrier: KeyBarrier) async throws -> ShardSet {
        var entropy = Entropy.fromSystem()
        for _ in group.loops {
            let disk = try Self.disk(identity.dataDirectory, settings)
            // A third of the descriptors remains for connections and for the `DescriptorReserve`.
            let share = DescriptorLimit.current / group.loops.count
            disk.limitDescriptors(active: share * 5 / 8, closed: min(share / 32, 1_024))
            disk.isWatched = true
            shards.addShard(of: identity, limits: limits, disk: disk, entropy: entropy.split(), logger: log)
        }
        try await shards.start()
        for (index, loop) in shards.loops.enumerated() {
            try await shards.run(on: index) { [settings, log] in
                $0.mirrors.source = NetworkMirrorSource(
                    on: loop, region: settings[.region], log: log, keyBarrier: keyBarrier)
            }
        }
        return shards
    }

    /// Gives each shard its Kafka front end.
    func serveKafka(on shards: ShardSet) async throws -> KafkaService.Shared {
        let shared = KafkaService.Shared(
            logins: LoginWorker(shards: shards, settings: settings, dataDirectory: identity.dataDirectory, log: log),
            kerberos: kerberos)
        for index in shards.loops.indices {
            try await shards.run(on: index) { KafkaService.serve(on: $0, shared: shared) }
        }
        return shared
    }

    /// Opens the local controller or connects to the remote ones, and subscribes every shard to the metadata.
    func openController(_ shards: ShardSet) async throws {
        guard let controllerConnection else { return try await openOwnController(shards) }
        try await shards.run(on: BrokerShard.controllerShard) { shard in
            let client = controllerConnection.client
            shard.duties?.controllerPort = client
            client.subscribe { [unowned shard] publication in shard.distribute(publication) }
        }
    }

    private func openOwnController(_ shards: ShardSet) async throws {
        let home = BrokerShard.controllerShard
        let path = identity.dataDirectory
        let descriptor = try await shards.run(on: home) { [settings, identity] shard in
            let disk = try Self.disk(path, settings)
            for loss in settings[.acceptedJournalLosses].compactMap(MetadataLoss.init(name:)) {
                do { try QuorumRecovery.giveUpMetadata(upTo: loss.seen, on: disk, at: shard.wallClock) } catch {
                    throw StartFailure.metadataUnreadable("\(error)")
                }
            }
            let controller: MetadataController
            do throws(MetadataOpenError) {
                controller = try MetadataController(
                    opening: disk, node: identity.id, settings: settings, entropy: .fromSystem(),
                    at: shard.wallClock, now: shard.now)
            } catch {
                if let fault = error.fullDisk { throw StartFailure.folderUnusable(path: path, fault) }
                throw StartFailure.metadataUnreadable("\(error)")
            }
            controller.quorum.makeRoom = { [unowned shard] in shard.dataDirectory.makeRoomForMetadata(after: $0) }
            controller.quorum.observe { [unowned shard, unowned quorum = controller.quorum] in
                if let notice = quorum.takeRaiseNotice() { shard.logger.notice(notice) }
            }
            shard.duties?.controller = controller
            shard.duties?.controllerPort = controller
            controller.subscribe { [unowned shard] publication in shard.distribute(publication) }
            return disk.completionDescriptor
        }
        guard let descriptor else { return }
        try await shards.loops[home].watch(descriptor: descriptor) {
            let shard = shards[home]
            shard.duties?.controller?.turn(at: shard.wallClock, now: shard.now)
        }
    }

    /// Applies the cluster's revocations from now on, and refuses settings that lack one of its safeguards.
    func followSecurity(_ shards: ShardSet) async throws {
        try await shards.run(on: BrokerShard.controllerShard) { [memory, identity] shard in
            var security = SecurityImage()
            shard.duties?.controllerPort?.subscribe { publication in
                security = publication.image.security
                let isRegistered = publication.image.broker(identity.id)?.incarnation == identity.incarnation
                memory.follow(security, isCurrent: isRegistered)
            }
            // Without a quorum the floor may have been lowered since, so the registration decides.
            guard controllerConnection?.client.followsQuorum ?? true else { return }
            if let refusal = memory.refusal(by: security) { throw refusal }
        }
    }

    /// Opens the partitions that the metadata assigns to each shard, and starts the log cleaner.
    func openPartitions(_ shards: ShardSet) async throws {
        let home = BrokerShard.controllerShard
        try await shards.run(on: home) { shard in
            do throws(DiskFault) {
                try shard.dataDirectory.open()
            } catch {
                throw StartFailure.folderUnusable(path: shard.node.dataDirectory, error)
            }
        }
        await withCheckedContinuation { (done: CheckedContinuation<Void, Never>) in
            shards.loops[home].execute { shards[home].replicas.openOnAllShards { done.resume() } }
        }
        if isOwnCluster { try await refuseLostRecords(shards) }
        try await shards.startCleaner()
    }

    /// A standalone node has no other replica to copy from, so it starts only if the operator has accepted the loss.
    private func refuseLostRecords(_ shards: ShardSet) async throws {
        var losses: [ShortenedLog] = []
        for index in shards.loops.indices { losses += try await shards.run(on: index) { ShortenedLog.all(on: $0) } }
        guard !losses.isEmpty else { return }
        let (id, text) = ShortenedLog.describe(losses)
        guard hasLostJournals || settings[.acceptedJournalLosses].contains(id) else {
            throw StartFailure.recordsLost(text, id: id)
        }
        log.warning("the loss of committed records is accepted: \(text)")
        for index in shards.loops.indices { try await shards.run(on: index) { ShortenedLog.accept(on: $0) } }
    }

    /// Reserves the port of each listener. The kernel refuses clients there until the listener is opened.
    func reservePorts(_ shards: ShardSet) async throws -> [FrameListener] {
        let addresses = settings[.listeners].addresses
        guard !addresses.isEmpty else { throw StartFailure.invalidListeners("there is none") }
        for address in addresses {
            guard settings[.listenerProtocols][address.name] != nil else {
                throw StartFailure.invalidListeners(
                    "\(address.name) has no protocol: add \(address.name):PLAINTEXT to listener.security.protocol.map")
            }
        }
        let served = try addresses.map { address in
            let listener = KafkaListener(name: address.name, securityProtocol: securityProtocol(of: address.name))
            return (address, listener, try listener.tls(settings.asSeen(by: .kafka(address.name)), log: log))
        }
        let bounds = Self.connectionLimits(settings, shardCount: identity.shardCount)
        var listeners: [FrameListener] = []
        do {
            for (address, listener, tls) in served {
                listeners.append(
                    try await FrameListener.reserve(
                        host: address.host, port: Int(address.port), group: group, limits: bounds,
                        countingWith: listeners.first, tls: tls
                    ) { connection in
                        KafkaConnection(shard: shards[connection.loop.index], listener: listener)
                    })
            }
        } catch {
            for listener in listeners { await listener.stopAccepting() }
            throw StartFailure.listener(error)
        }
        return listeners
    }

    private func securityProtocol(of listener: String) -> BrokerListener.SecurityProtocol {
        settings[.listenerProtocols][listener] ?? .plaintext
    }

    /// Passes the settings in force to the parts that do not read them from a shard, now and after each change.
    func followSettings(_ shards: ShardSet, listener: FrameListener) async throws {
        try await shards.run(on: BrokerShard.controllerShard) { [log, identity] shard in
            var reported: [OverruledSetting] = []
            let follower = SettingsFollower(identity.settings, of: identity.id) { [unowned shard] current, image in
                log.setLevel(current[.logLevel])
                listener.admit(within: Self.connectionLimits(current, shardCount: identity.shardCount))
                shard.duties?.cleaner?.follow(current)
                shard.duties?.cleanerWorker?.limit(bytesPerSecond: current[.cleanerBytesPerSecondMax])
                guard !identity.isStandalone else { return }
                let overruled = OverruledSetting.all(of: identity.id, identity.settings, in: image)
                for setting in overruled where !reported.contains(setting) {
                    log.warning("a setting is not in force: \(setting)")
                }
                reported = overruled
            }
            shard.duties?.controllerPort?.subscribe(follower.follow)
        }
    }

    private static func connectionLimits(_ settings: BrokerSettings, shardCount: Int) -> ConnectionLimits {
        var bounds = ConnectionLimits()
        bounds.frameByteCountMax = settings[.socketRequestBytesMax]
        bounds.connectionCountMax = settings[.connectionsMax]
        bounds.connectionCountPerAddressMax = settings[.connectionsPerAddressMax]
        bounds.connectionCountMaxByAddress = settings[.connectionsPerAddressOverrides].counts
        bounds.connectionRateMax = settings[.connectionRateMax]
        bounds.firstFrameMilliseconds = Int64(settings[.firstRequestMilliseconds])
        bounds.frameMilliseconds = Int64(settings[.requestReceiveMilliseconds])
        bounds.frameRateMin = settings[.requestReceiveRateMin]
        let heldMax = settings[.queuedRequestBytesMax]
        bounds.heldByteCountMax = heldMax < 0 ? .max : heldMax / shardCount
        bounds.idleMilliseconds = Int64(settings[.connectionsIdleMilliseconds])
        return bounds
    }

    /// Prepares the broker's registration. A standalone node joins at once. Any other broker joins when its RPC address
    /// is known.
    /// - Parameter bound: The bound addresses of the listeners, in the order of the setting.
    func beginMembership(_ shards: ShardSet, at bound: [NetworkAddress]) async throws {
        let served = settings[.listeners].addresses
        let advertised = try (settings[.advertisedListeners] ?? settings[.listeners]).addresses.map { address in
            let place = served.firstIndex { $0.name == address.name } ?? (served.count == 1 ? 0 : nil)
            guard let place else {
                throw StartFailure.invalidListeners("\(address.name) is advertised and does not exist")
            }
            return BrokerListener(
                name: address.name, host: reachableHost(address.host.isEmpty ? bound[place].host : address.host),
                port: address.port == 0 ? UInt16(bound[place].port) : address.port,
                securityProtocol: securityProtocol(of: address.name))
        }
        let registration = RegisterBroker(
            id: identity.id, incarnation: identity.incarnation, listeners: advertised, rack: identity.rack,
            cluster: folder.clusterID, directory: folder.directory, previousEpoch: previousEpoch,
            store: identity.store?.location, region: identity.settings[.region],
            storeRegion: identity.settings.regionOfStore)
        try await shards.run(on: BrokerShard.controllerShard) { shard in
            var registration = registration
            registration.features = ReportedSafeguards.features(ofBroker: settings, in: shard.image)
            shard.duties?.membership = Membership(shard: shard, registration: registration)
        }
        if isOwnCluster { try await shards.join(rpc: nil) }
    }

    /// Gives a broker of a cluster the means to observe its fitness. Returns nil in a standalone node.
    func watchFitness(_ shards: ShardSet, sockets: ClientSockets) async throws -> StallWatchdog? {
        guard !isOwnCluster else { return nil }
        let loop = shards.loops[BrokerShard.controllerShard]
        let watchdog = StallWatchdog(of: identity, sockets: sockets, credentials: loop.credentials)
        try await shards.run(on: loop.index) { shard in
            shard.duties?.clientNetwork = SocketClientNetwork(on: loop, sockets: sockets)
            if let membership = shard.duties?.membership { watchdog.watch(membership) }
        }
        return watchdog
    }
}

extension ShardSet {
    /// Joins the cluster, and returns once the broker may lead and every shard knows that.
    func join(rpc: RPCEndpoint?) async throws {
        try await withCheckedThrowingContinuation { (done: CheckedContinuation<Void, any Error>) in
            loops[BrokerShard.controllerShard].execute {
                let shard = self[BrokerShard.controllerShard]
                guard let membership = shard.duties?.membership else {
                    preconditionFailure("joining before the node has started")
                }
                membership.join(rpc: rpc) { result in
                    done.resume(with: result.mapError { StartFailure.registrationRefused($0.description) })
                }
            }
        }
        try await run(on: BrokerShard.controllerShard) { shard in
            do throws(DiskFault) {
                try shard.dataDirectory.putStraysAside()
            } catch {
                throw StartFailure.folderUnusable(path: shard.node.dataDirectory, error)
            }
        }
    }
}
