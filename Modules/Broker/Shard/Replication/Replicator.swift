// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metadata
internal import NodeRuntime
package import Primitives
internal import Replication
internal import Settings
internal import StorageEngine
internal import WireProtocol

/// A broker that follows partitions of this shard, and the link to it.
final class FollowingBroker {
    enum Link {
        /// There is no link. `connectTimer` starts the next attempt.
        case down
        /// The link is open, but the follower has not sent its broker epoch yet.
        case opening
        case open(isWritable: Bool)
    }

    package let id: NodeID
    var link = Link.down
    /// The work of telling the partitions that the link was opened or lost. Nothing is sent until all of them know.
    var linkChange: SlicedWork?
    /// The partitions led here that this broker follows.
    var followed: [PartitionID: Partition] = [:]
    /// Whether an acknowledgement waits for what is to be sent.
    enum Urgency {
        case awaited
        case copied
    }

    /// The queue of partitions with something to send for which this follower is in sync, or proposed to be.
    var due: [Partition] = []
    /// The queue of partitions with something to send for which this follower is out of sync. They go last and in
    /// separate frames, so that no acknowledgement waits for catch-up data to become durable.
    var copies: [Partition] = []
    /// The out-of-sync partitions that may have unanswered batches in flight.
    var copying: [PartitionID: Partition] = [:]
    /// For each partition that moves to this follower, its `appendedByteCount` at the last check.
    var appendedByteCounts: [PartitionID: Int64] = [:]
    /// The queue that each partition belongs to. One that became urgent is in both, and its entry in `copies` is
    /// ignored.
    var urgencies: [PartitionID: Urgency] = [:]
    /// The follower's broker epoch.
    var brokerEpoch: Int64 = -1
    /// Enforces `follower.replication.throttled.rate` for throttled replicas.
    var quota = ReplicationQuota(bytesPerSecond: nil, at: Instant(nanoseconds: 0))
    /// The end of the current wait for a quota. It keeps overlapping waits from being counted twice.
    var throttledUntil = Instant(nanoseconds: 0)
    /// The pause before the next attempt to connect. It doubles after each failure.
    var pauseMilliseconds = Replicator.pauseMillisecondsMin
    /// The timer for the next attempt to connect.
    var connectTimer: TimerID?
    var silence = FollowerSilence()

    init(id: NodeID) { self.id = id }

    var isWritable: Bool {
        if case .open(let isWritable) = link { return isWritable && linkChange == nil }
        return false
    }

    /// The unanswered bytes in flight for partitions in which this follower is out of sync.
    var copyingByteCount: Int {
        copying = copying.filter { partition, copied in
            guard let leader = copied.leadership?.replica, followed[partition] === copied else { return false }
            // A partition no longer counts once the follower is in sync.
            return leader.inFlightByteCount(to: id) > 0 && !leader.awaits(id)
        }
        return copying.values.reduce(0) { $0 + ($1.leadership?.inspect({ $0.inFlightByteCount(to: id) }) ?? 0) }
    }
}

/// The state of a partition that is moving here, as of its leader's last append.
struct MoveArrival {
    var highWatermark: Offset
    /// The average record size in the latest batches.
    var recordByteCount: Int64 = 0
}

/// What the replicator of a shard counts.
package struct ReplicationCounters: Sendable {
    /// Record bytes sent to followers.
    package var replicatedByteCount: UInt64 = 0
    /// Record bytes that leaders sent here.
    package internal(set) var receivedByteCount: UInt64 = 0
    package var inSyncShrinkCount: UInt64 = 0
    package var inSyncExpandCount: UInt64 = 0
    package var leadershipCount: UInt64 = 0
    /// The leaderships that came from an unclean election.
    package var uncleanLeadershipCount: UInt64 = 0
    /// How often a partition was given a role or an assignment, or was checked by a tick.
    package internal(set) var visitCount: UInt64 = 0
    /// The time that copying waited for a quota, by follower.
    package internal(set) var throttledNanoseconds: [NodeID: Int64] = [:]
    /// Record bytes copied to replicas that moves add.
    package var moveSentByteCount: UInt64 = 0
    package var moveReceivedByteCount: UInt64 = 0

    mutating func inSyncChanged(from old: Int, to new: Int) {
        if new < old { inSyncShrinkCount += 1 }
        if new > old { inSyncExpandCount += 1 }
    }
}

/// Pushes the records of the partitions that this shard leads to their followers. It has one link to each broker, and a
/// frame carries many partitions.
///
/// Work is collected during a round and sent at its end, so one frame carries what the round wrote. Batches are sent
/// exactly as stored. Those that are not in the page cache are read from disk first.
/// - SeeAlso: docs/contributing/decisions/0014-replication.md
package final class Replicator {
    /// The most partitions in one frame. With the byte limit, this bounds the follower's work for a frame.
    static let framePartitionCountMax = 2_000
    /// The most truncation orders in one frame. The follower answers only after it has carried out all of them.
    static let frameDiscardCountMax = 16
    /// The most record bytes in a catch-up frame, which bounds how long it delays the frames behind it.
    static let copyFrameByteCountMax = 256 << 10
    /// The most unanswered catch-up bytes to one broker. The follower may delay its answers to protect its clients, so
    /// half of the stream's credit (`RPCLimits.streamCredit`) must stay free for in-sync replication.
    static let copyingByteCountMax = 512 << 10
    /// The interval between checks of whether an answer that the rate of moves delays may be sent.
    static let holdMilliseconds: Int64 = 50
    static let pauseMillisecondsMin: Int64 = 50
    static let pauseMillisecondsMax: Int64 = 1_000
    /// How long a new high watermark or log start waits for records to travel with before it is sent alone.
    private var newsMilliseconds: Int64 { hasFollowerReaders ? 5 : 25 }
    /// How often leaders look for followers that fell behind.
    static let tickMilliseconds: Int64 = 200

    unowned let shard: BrokerShard
    /// Enforces `leader.replication.throttled.rate` for throttled replicas.
    var quota = ReplicationQuota(bytesPerSecond: nil, at: Instant(nanoseconds: 0))
    /// Paces what this shard sends to replicas that moves are adding.
    var moveQuota = ReplicationQuota(
        bytesPerSecond: nil, bucketMilliseconds: 125, grain: copyFrameByteCountMax, at: Instant(nanoseconds: 0))
    /// Paces what this shard receives for replicas that moves are adding here.
    var arrivalQuota = ReplicationQuota(bytesPerSecond: nil, bucketMilliseconds: 125, at: Instant(nanoseconds: 0))
    /// The numbers of shards that share the rate of moves and the operator's throttles. `RateSharing` sets them.
    var moveSharers: Int
    var orderedSharers: Int
    var activity = CopyActivity()
    /// Partitions that move here.
    var arrivals: [PartitionID: MoveArrival] = [:]
    package var links: (any ReplicaLinks)?
    private(set) var brokers: [NodeID: FollowingBroker] = [:]
    /// The partitions that still hold this round's batches in memory.
    var fresh: [Partition] = []
    /// Partitions whose followers should hear of a higher high watermark or log start.
    private var news: [PartitionID: Partition] = [:]
    private var isNewsScheduled = false
    /// Whether this shard has ever sent a consumer to a follower, where it waits for such news.
    var hasFollowerReaders = false
    /// The partitions that the next tick checks. All others sleep.
    var awake: [Partition] = []
    var isTicking = false
    /// Partitions whose in-sync set may have to change; looked at when the round ends.
    var proposing: [PartitionID: Partition] = [:]
    package internal(set) var metrics = ReplicationCounters()

    init(shard: BrokerShard) {
        self.shard = shard
        (moveSharers, orderedSharers) = (shard.node.shardCount, shard.node.shardCount)
    }

    // MARK: Led partitions

    /// Starts replicating a partition that this broker leads, or updates its followers after a reassignment.
    func lead(_ partition: Partition) {
        guard let leadership = partition.leadership else { preconditionFailure("\(partition.folder) is not led here") }
        let followers = leadership.replica.views.map(\.node)
        leadership.replicator = followers.isEmpty ? nil : self
        if followers.isEmpty || !partition.settings.replicatesThroughStore {
            leadership.backlog = nil
        } else if leadership.backlog == nil {
            leadership.backlog = RelayBacklog()
            shard.relay.prepare()
        }
        for broker in brokers.values where !followers.contains(broker.id) {
            if broker.followed.removeValue(forKey: partition.id) != nil { disconnectIfIdle(broker) }
        }
        for follower in followers { serve(follower, with: partition) }
        if !followers.isEmpty { wake(partition) }
    }

    private func serve(_ follower: NodeID, with partition: Partition) {
        let broker = brokers[follower] ?? adopt(follower)
        let before = broker.followed.updateValue(partition, forKey: partition.id)
        // If the link is already up, tell the new leader state now. A link that opens later tells all its partitions.
        if before == nil, case .open = broker.link {
            _ = partition.withLeader { $0.linkUp(to: follower, brokerEpoch: broker.brokerEpoch) }
        }
        becomeDue(partition, at: broker)
        connect(broker)
    }

    /// Stops replicating a partition that this broker no longer leads.
    func forget(_ id: PartitionID) {
        news[id] = nil
        proposing[id] = nil
        arrivals[id] = nil
        for broker in brokers.values where broker.followed.removeValue(forKey: id) != nil {
            broker.appendedByteCounts[id] = nil
            disconnectIfIdle(broker)
        }
    }

    private func adopt(_ id: NodeID) -> FollowingBroker {
        let broker = FollowingBroker(id: id)
        brokers[id] = broker
        return broker
    }

    private func disconnectIfIdle(_ broker: FollowingBroker) {
        guard broker.followed.isEmpty else { return }
        links?.close(broker.id)
        brokers[broker.id] = nil
    }

    /// Ends all links. Nothing may be sent afterwards.
    func close() {
        for id in brokers.keys { links?.close(id) }
        brokers = [:]
        links = nil
    }

    // MARK: What is due

    /// Notes that this round wrote records to `partition`. They stay in memory until the round ends.
    func written(_ partition: Partition) {
        fresh.append(partition)
        wake(partition)
        RelayedPartition(partition, of: self)?.shipWritten()
        becomeDue(partition)
    }

    /// Queues the partition for all its followers, because it has records to send or logs to compare.
    func becomeDue(_ partition: Partition) {
        for broker in brokers.values where broker.followed[partition.id] != nil { becomeDue(partition, at: broker) }
    }

    func becomeDue(_ partition: Partition, at broker: FollowingBroker) {
        let isAwaited = partition.leadership?.awaits(broker.id) == true
        switch broker.urgencies[partition.id] {
        case .awaited: return
        case .copied where !isAwaited: return
        case .copied, nil: break
        }
        broker.urgencies[partition.id] = isAwaited ? .awaited : .copied
        isAwaited ? broker.due.append(partition) : broker.copies.append(partition)
    }

    /// Notes that the high watermark or log start rose. Followers learn of it with the next records, or shortly
    /// without.
    func hasNews(_ partition: Partition) {
        news[partition.id] = partition
        guard !isNewsScheduled else { return }
        isNewsScheduled = true
        shard.schedule(afterMilliseconds: newsMilliseconds) { [unowned self] in
            isNewsScheduled = false
            let due = news.values
            news.removeAll(keepingCapacity: true)
            for partition in due { becomeDue(partition) }
        }
    }

    // MARK: Links

    private func connect(_ broker: FollowingBroker) {
        guard case .down = broker.link, broker.connectTimer == nil, let links else { return }
        guard let known = shard.image.broker(broker.id), let rpc = known.rpc, !known.isFenced else {
            // The fence explains the silence, which must not count against the broker when it returns.
            broker.silence = FollowerSilence()
            return connectLater(broker)
        }
        broker.link = .opening
        links.open(to: broker.id, host: rpc.host, port: Int(rpc.port))
    }

    /// Handles the follower's broker epoch. The logs of every partition are then compared before records are sent.
    private func opened(_ broker: FollowingBroker, brokerEpoch: Int64) {
        broker.brokerEpoch = brokerEpoch
        broker.pauseMilliseconds = Self.pauseMillisecondsMin
        tellPartitions(of: broker) { [unowned self, unowned broker] partition in
            _ = partition.withLeader { $0.linkUp(to: broker.id, brokerEpoch: brokerEpoch) }
            becomeDue(partition, at: broker)
            wake(partition)
        }
    }

    /// Tells the partitions that a broker follows about a change of its link, which supersedes any earlier change.
    private func tellPartitions(of broker: FollowingBroker, _ tell: @escaping (Partition) -> Void) {
        broker.linkChange?.abandon()
        let work = SlicedWork(shard: shard)
        broker.linkChange = work
        work.add(broker.followed.values) { [weak broker] in if broker?.followed[$0.id] === $0 { tell($0) } }
        work.proceed { [weak broker] in broker?.linkChange = nil }
    }

    /// Reacts to metadata changes of these brokers by reconnecting at once to those that are not fenced.
    func changed(_ ids: [NodeID]) {
        for broker in ids.compactMap({ brokers[$0] }) {
            guard let known = shard.image.broker(broker.id), !known.isFenced else { continue }
            if case .open = broker.link, known.epoch.rawValue > broker.brokerEpoch {
                // The link leads to the broker's previous process, whose machine may have died without closing it.
                links?.close(broker.id)
                happened(.lost(broker.id))
            }
            guard case .down = broker.link else { continue }
            if let timer = broker.connectTimer { shard.cancel(timer) }
            broker.connectTimer = nil
            broker.pauseMilliseconds = Self.pauseMillisecondsMin
            connect(broker)
        }
    }

    private func connectLater(_ broker: FollowingBroker) {
        let pause = broker.pauseMilliseconds
        broker.pauseMilliseconds = min(2 * pause, Self.pauseMillisecondsMax)
        broker.connectTimer = shard.schedule(afterMilliseconds: pause) { [unowned self, weak broker] in
            guard let broker, brokers[broker.id] === broker else { return }
            broker.connectTimer = nil
            connect(broker)
        }
    }

    /// Handles an event of a link.
    package func happened(_ event: ReplicaLinkEvent) {
        switch event {
        case .writable(let id):
            guard let broker = brokers[id], case .open = broker.link else { return }
            broker.link = .open(isWritable: true)
        case .lost(let id):
            guard let broker = brokers[id] else { return }
            broker.link = .down
            broker.silence.linkLost()
            tellPartitions(of: broker) { partition in _ = partition.withLeader { $0.linkLost(to: id) } }
            connectLater(broker)
        case .answered(let id, let reply):
            guard let broker = brokers[id] else { return }
            broker.silence.answered()
            handleReply(reply, from: broker)
        }
    }

    private func handleReply(_ payload: Payload, from broker: FollowingBroker) {
        let reply: Replicas.AppendFrameReply
        do throws(DecodeError) {
            reply = try payload.decoded()
        } catch {
            shard.logger.error("broker \(broker.id) sent an invalid reply: \(error)", limitedBy: "replication")
            links?.close(broker.id)
            return happened(.lost(broker.id))
        }
        if case .opening = broker.link {
            broker.link = .open(isWritable: true)
            opened(broker, brokerEpoch: reply.brokerEpoch)
        } else if reply.brokerEpoch != broker.brokerEpoch {
            // The follower has registered again because the controller had forgotten it.
            opened(broker, brokerEpoch: reply.brokerEpoch)
        }
        let now = shard.now
        for answer in reply.answers {
            guard let partition = broker.followed[answer.partition] else { continue }
            partition.acknowledged(answer, by: broker.id, at: now)
            if case .conflict(let offset) = answer.answer {
                TruncationGuard(shard: shard).refused(
                    by: broker.id, from: offset, of: partition, in: answer.leaderEpoch)
            }
            if partition.leadership?.hasNext(for: broker.id) == true { becomeDue(partition, at: broker) }
            consider(partition)
        }
    }

    /// Schedules a check, at the end of the round, of whether the partition's in-sync set has to change.
    func consider(_ partition: Partition) {
        proposing[partition.id] = partition
        wake(partition)
    }
}
