// SPDX-License-Identifier: Apache-2.0

public import ClusterControl
internal import Consensus
public import Metadata
internal import NodeRuntime
public import Primitives
public import Settings
public import StorageEngine

#if canImport(Glibc)
    import Glibc
#endif

/// The controller of a standalone node: a quorum of one in the broker's process.
///
/// It is active as soon as it is initialized, and stays active until it fails.
public final class MetadataController: ControllerPort {
    /// More waiting commands than this are refused.
    public static let waitingCommandCountMax = QuorumController.waitingCommandCountMax

    /// The member of the quorum that does the work.
    public let quorum: QuorumController
    private let disk: any Disk
    private let peers = NoPeers()
    private var lastNow: Instant

    /// Loads the newest snapshot, becomes the leader, and replays the rest of the log. Blocks on the disk.
    ///
    /// - Parameters:
    ///   - disk: Rooted at the data folder. It must not be shared, because the controller takes all its completions.
    ///   - entropy: For topic ids and placement.
    ///   - now: The monotonic clock, by which broker sessions are measured.
    ///   - marksHistory: See `QuorumController`.
    public init(
        opening disk: any Disk, node: NodeID, settings: BrokerSettings, entropy: Entropy, at wallClock: Timestamp,
        now: Instant = Instant(nanoseconds: 0), marksHistory: Bool = true
    ) throws(MetadataOpenError) {
        var entropy = entropy
        let folder: DataFolderIdentity
        do throws(DataFolderRefusal) {
            folder = try DataFolderIdentity(opening: disk, node: node, using: &entropy)
        } catch { throw .folder(error) }
        let member = QuorumMember(id: node, directory: folder.directory, host: "", port: 0, cluster: folder.clusterID)
        let time = ControllerTime(now: now, wallClock: wallClock)
        // No follower needs heartbeats. They only show that the process was paused, before that ends a session.
        var limits = RaftLimits()
        limits.heartbeatIntervalMilliseconds = Int64(settings[.brokerSessionTimeoutMilliseconds]) / 2
        quorum = try QuorumController(
            opening: disk, member: member, settings: settings, limits: limits, entropy: entropy, port: peers,
            marksHistory: marksHistory, at: time)
        self.disk = disk
        lastNow = now
        quorum.clock = nil
        guard quorum.voters.count == 1, quorum.voters.contains(member.voter.key) else {
            throw .memberOfQuorum(quorum.voters.voters.map(\.id))
        }
        quorum.turn(at: time)
        while !quorum.isActive {
            if let failure = quorum.failure {
                switch failure {
                case .disk(let fault): throw .disk(fault)
                case .metadata(let error): throw error
                case .oldBroker: preconditionFailure("a standalone node has heard of another broker: \(failure)")
                }
            }
            if let full = quorum.fullDisk { throw .disk(full) }
            try Self.waitForCompletions(of: disk)
            quorum.turn(at: time)
        }
    }

    private static func waitForCompletions(of disk: any Disk) throws(MetadataOpenError) {
        guard let descriptor = disk.completionDescriptor else {
            // A disk without a completion descriptor completes at once or never.
            throw .disk(DiskFault(.synchronize, target: QuorumStore.folder, errno: EIO))
        }
        var watched = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        // An interrupted wait is followed by another one.
        _ = unsafe poll(&watched, 1, 1_000)
    }

    public var image: MetadataImage { quorum.image }
    public var nextOffset: Offset { quorum.nextOffset }
    public var term: Term { quorum.term }
    public var counters: MetadataCounters { quorum.counters }
    public var node: NodeID { quorum.member.id }
    public var settings: BrokerSettings { quorum.settings }
    /// Set when the log has failed. Every command is then refused until a restart, because the log may hold records
    /// that the image lacks.
    public var fault: DiskFault? { quorum.diskFault }
    /// Whether `turn` has something to do besides what the disk will report.
    public var hasWork: Bool { quorum.hasWork }
    /// When `turn` is due without an event.
    public var nextDeadline: Instant { quorum.nextDeadline }

    public func subscribe(_ body: @escaping (MetadataPublication) -> Void) { quorum.subscribe(body) }

    public func submit<Command: ControllerCommand>(
        _ command: Command, reply: @escaping (Result<Command.Outcome, SubmitRefusal>) -> Void
    ) { quorum.submit(command, reply: reply) }

    /// Does all work that needs no waiting: decides, writes, handles completions, publishes and answers.
    ///
    /// Call it when `hasWork` is true, at `nextDeadline`, and when the disk has completions.
    /// - Parameter now: The monotonic clock. nil reuses the previous value, so that no session expires.
    public func turn(at wallClock: Timestamp, now: Instant? = nil) {
        lastNow = now ?? lastNow
        quorum.turn(at: ControllerTime(now: lastNow, wallClock: wallClock))
    }

    /// Refuses pending commands and makes the log durable. Nothing may be called afterwards.
    public func close(at wallClock: Timestamp) throws(MetadataFault) {
        try quorum.close(at: ControllerTime(now: lastNow, wallClock: wallClock))
    }
}
