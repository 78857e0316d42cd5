// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import DequeModule
package import Groups
package import Metadata
package import NodeRuntime
package import Primitives
internal import Settings
package import StorageEngine
package import Transactions
internal import Transport

/// One shard of a broker: the partitions, coordinators and disk that one thread owns. It knows no clients: its
/// `frontEnd` serves them.
///
/// The shard itself has the rounds, timers, disk, mailboxes and metadata image, and the paths of produce, fetch and
/// replication. Every other subject is a part that holds the shard, such as `replicas`, `groups` or `eraser`.
///
/// Everything here runs on the shard's loop, in rounds (docs/contributing/decisions/0001-shards-and-asking.md). Other
/// shards are reached by `ask` and `tell` only.
@usableFromInline
package final class BrokerShard {
    @usableFromInline package let index: Int
    package let node: BrokerIdentity
    package let limits: BrokerLimits
    /// With `BrokerLimits.guardsLoop`, a blocking synchronize on this disk traps.
    package let disk: any Disk
    /// The same disk, for the rare work that does wait for it. docs/contributing/internals/recovery.md lists it.
    package let blockingDisk: any Disk
    let driver: any ShardDriver
    package let logger: EventLog
    /// Present on `controllerShard` only.
    package let duties: NodeDuties?
    /// Serves the clients whose connections are on this shard's loop.
    package var frontEnd: (any ShardFrontEnd)?
    /// The metadata this shard works on, and the offset of the first record that is not in it.
    package internal(set) var image = MetadataImage()
    package internal(set) var imageOffset = Offset.zero
    package internal(set) var configs: EffectiveConfigs
    var shardMap: ShardMap
    var brokerEpoch = BrokerEpoch(-1)
    /// Whether the node is stopping. Waiting requests are then answered with whatever is available.
    package private(set) var isDraining = false
    /// Whether other brokers may lead this one's partitions without its knowledge. Its listeners then refuse clients.
    package internal(set) var isIsolated = false
    /// Whether the metadata names a fault of this broker. Its followers then send consumers back to the leaders.
    var isFaulty = false
    var fetchWatches: [ObjectIdentifier: FetchWatch] = [:]
    /// Those whose partitions have moved in this round.
    var wokenWatches: [FetchWatch] = []
    var spareCollectors: [AppendOutcomes.Collector] = []
    package internal(set) var partitions: [PartitionID: Partition] = [:]
    /// Makes the calls that transactions need to other brokers. Nil in a node without RPC.
    package var peerCalls: (any PeerCalls)?
    /// Has its own connections, so that calls on behalf of clients delay none of the `peerCalls`.
    package var eventCalls: (any PeerCalls)?
    /// Has its own connections too, because a forward that is delayed expires.
    package var forwardCalls: (any ForwardCalls)?
    /// Checks records against their schemas. Nil in a node without threads.
    var schemaAdmission: SchemaAdmission?
    package internal(set) var directory = DirectoryHealth.healthy
    package var entropy: Entropy
    package internal(set) var metrics = ShardMetrics()
    let codecs = CodecWorkspace()
    /// Present while the doctor's scratch partition exists.
    var readBack: ReadBack?
    var erasureFilter = ErasureFilter()
    package let erasureHold = ErasureHold()
    /// The tenants that are over their storage quota.
    var fullTenants: [String: StorageExcess] = [:]
    /// Checks access rules. If nil, every client may do everything.
    package internal(set) var authorizer: Authorizer?
    /// Records changes, logins and refusals in the audit log. Nil if auditing is off.
    package private(set) var auditing: Auditing?
    /// Counts what clients use. Nil while the cluster has no `__usage`.
    package internal(set) var usage: ShardMeter?
    package private(set) lazy var clients = ShardClients(shard: self)
    package private(set) lazy var replicator = Replicator(shard: self)
    package private(set) lazy var relay = ShardRelay(shard: self)
    private(set) lazy var synchronizer = Synchronizer(shard: self, secrets: secrets)
    package private(set) lazy var checkpointer = Checkpointer(shard: self)
    private(set) lazy var lossReports = LossReports(shard: self)
    package private(set) lazy var repairer = Repairer(shard: self)
    private(set) lazy var withdrawals = Withdrawals(shard: self)
    package private(set) lazy var missingFiles = MissingFiles(shard: self)
    private(set) lazy var catchUpDriver = CatchUpDriver(shard: self)
    package private(set) lazy var forwarder = Forwarder(shard: self)
    package private(set) lazy var forwardReceiver = ForwardReceiver(shard: self)
    package private(set) lazy var queues = Queues(shard: self)
    package private(set) lazy var masking = Masking(shard: self)
    package private(set) lazy var manifests = ManifestCache(shard: self)
    package private(set) lazy var tierWriter = TierWriter(shard: self)
    private(set) lazy var tierReader = TierReader(shard: self)
    package private(set) lazy var mirrors = Mirrors(shard: self)
    package private(set) lazy var replicas = LocalReplicas(shard: self)
    private(set) lazy var witness = ShardWitness(shard: self)
    private(set) lazy var updates = ReplicaUpdates(shard: self)
    package private(set) lazy var groups = Coordinators<GroupCoordinator>(shard: self)
    package private(set) lazy var transactions = Coordinators<TransactionCoordinator>(shard: self)
    package private(set) lazy var producerIDs = ProducerIDs(shard: self)
    package private(set) lazy var resources = ShardResources(shard: self, secrets: bufferSecrets)

    // The parts without state of their own.
    var roles: ReplicaRoles { ReplicaRoles(shard: self) }
    var quotaRounds: QuotaRounds { QuotaRounds(shard: self) }
    package var dataDirectory: DataDirectory { DataDirectory(shard: self) }
    package var maintenance: Maintenance { Maintenance(shard: self) }
    package var compactor: LogCompactor { LogCompactor(shard: self) }
    package var eraser: ShardEraser { ShardEraser(shard: self) }
    package var lookup: RecordLookup { RecordLookup(shard: self) }
    package var markers: MarkerWriter { MarkerWriter(shard: self) }
    package var deadLetters: DeadLetterWriter { DeadLetterWriter(shard: self) }
    /// Nil in a broker of a cluster that has no `myelin.store.url`.
    package var store: ShardStore? { node.store.map { ShardStore(shard: self, node: $0) } }

    /// The sources of keys for the journal and for the journal of buffers. Two that were equal would repeat a key.
    private let secrets: Entropy
    private let bufferSecrets: Entropy
    private var timers = Timers()
    private var diskWaiters: [DiskTicket: (DiskCompletion.Outcome) -> Void] = [:]
    private var lastTicket: UInt64 = 0
    private var lastWatch: UInt64 = 0
    private var dirty: [Partition] = []
    /// A spare buffer that is swapped with `dirty`, so that a round does not allocate.
    private var writing: [Partition] = []
    private(set) var rolls = RollQueue()
    /// See `roundTime`.
    private var knownTime: (now: Instant, wall: Timestamp)?
    /// The partitions that the disk keeps refusing to open or write, in their current leader epoch.
    var refusals: [PartitionID: DiskRefusal] = [:]
    /// The partitions that have pending requests with a deadline.
    private var awaited: [Partition] = []
    /// The truncations that leaders have ordered, waiting to run one at a time.
    var discards = Deque<() -> Void>()
    /// When the process last resumed after being suspended. Time before that does not count as a disk stall.
    var resumedAt: Instant?
    private var outboxes: [Outbox]
    private var completions: [DiskCompletion] = []

    /// - Parameter secrets: Randomness that no client may predict. A simulation passes nil, which uses `entropy`.
    package init(
        index: Int, node: BrokerIdentity, limits: BrokerLimits, disk: any Disk, driver: any ShardDriver,
        entropy: Entropy, secrets: Entropy? = nil, logger: EventLog
    ) {
        self.index = index
        self.node = node
        self.limits = limits
        self.disk = limits.guardsLoop ? GuardedDisk(disk) : disk
        blockingDisk = disk
        self.driver = driver
        self.entropy = entropy
        self.logger = logger
        duties = index == Self.controllerShard ? NodeDuties() : nil
        configs = EffectiveConfigs(settings: node.settings, image: image, node: node.id)
        shardMap = ShardMap(shardCount: node.shardCount, runLength: limits.partitionRunLength)
        authorizer = node.settings.accessPolicy.map { Authorizer($0) }
        outboxes = Array(repeating: Outbox(), count: node.shardCount)
        var source = secrets ?? entropy
        self.secrets = source
        bufferSecrets = source.split()
        auditing = Auditing(shard: self)
    }

    package var now: Instant { driver.now }
    /// The cluster's time, for all that is stored.
    package var wallClock: Timestamp { node.clock.time(at: machineTime) }
    /// The time that deletions measure age at. Nothing is old while the broker does not know the time.
    var expiryTime: Timestamp { knowsTime ? node.clock.expiryTime(at: machineTime) : Timestamp(0) }
    /// How much longer a standalone node keeps everything, because its clock has jumped ahead.
    var expiryHoldMilliseconds: Int64 { node.clock.holdMilliseconds(at: machineTime) }
    /// Only for comparing the clocks of machines.
    package var systemTime: Timestamp { driver.wallClock }
    var machineTime: SteadyClock.Reading { SteadyClock.Reading(system: driver.wallClock, now: driver.now) }
    /// Whether anything may be deleted by age. A broker's time is first checked when the broker registers.
    var knowsTime: Bool { node.isStandalone || isRegistered }
    /// Whether the system clock is further from `wallClock` than `myelin.clock.skew.max.ms` allows.
    package var hasWrongClock: Bool { node.clock.isWrong(machineTime) }

    /// The clocks as they were first read in this round, or after its latest write. The data path uses this instead
    /// of reading them for each request.
    package var roundTime: (now: Instant, wall: Timestamp) {
        if let knownTime { return knownTime }
        let reading = machineTime
        let time = (reading.now, node.clock.time(at: reading))
        knownTime = time
        return time
    }
}

// MARK: Asking other shards

extension BrokerShard {
    /// The shard that owns a partition.
    package func shard(of partition: PartitionID) -> Int { shardMap.shard(of: partition) }

    /// Puts a question to a shard; `continuation` gets the answer here, in this round when the shard is this one.
    ///
    /// Questions from one shard to another arrive in the order they were asked.
    package func ask<Answer: Sendable>(
        _ target: Int, _ question: @escaping @Sendable (BrokerShard, @escaping (Answer) -> Void) -> Void,
        then continuation: @escaping (Answer) -> Void
    ) {
        guard target != index else { return question(self, continuation) }
        let home = index
        let carried = LoopConfined(Continuation(run: continuation), home: home)
        tell(target) { shard in
            question(shard) { answer in shard.tell(home) { origin in carried.value(on: origin).run(answer) } }
        }
    }

    /// Like `ask`, for work that has no answer.
    ///
    /// - Parameter isUrgent: If false, another shard is not woken for the work, which goes with the next that is.
    package func tell(_ target: Int, isUrgent: Bool = true, _ work: @escaping @Sendable (BrokerShard) -> Void) {
        guard target != index else { return work(self) }
        outboxes[target].work.append(ShardWork(run: work))
        if isUrgent { outboxes[target].isUrgent = true }
    }

    /// Puts the same question to every shard; the answers come in the order of the shards.
    package func askAll<Answer: Sendable>(
        _ question: @escaping @Sendable (BrokerShard, @escaping (Answer) -> Void) -> Void,
        then continuation: @escaping ([Answer]) -> Void
    ) {
        let gathered = Gathering<Answer>(count: node.shardCount, then: continuation)
        for target in 0..<node.shardCount {
            ask(target, question) { gathered.set($0, at: target) }
        }
    }

    /// Has every shard do work that blocks its loop. Unlike with `askAll`, the others do not wait for this one's part.
    func runOnAllAtOnce(
        _ work: @escaping @Sendable (BrokerShard, @escaping (()) -> Void) -> Void, then done: @escaping () -> Void
    ) {
        let gathered = Gathering<Void>(count: node.shardCount) { _ in done() }
        for target in 0..<node.shardCount where target != index {
            ask(target, work) { gathered.set((), at: target) }
        }
        postOutboxes()
        work(self) { [index] in gathered.set((), at: index) }
    }

    private func postOutboxes() {
        for target in outboxes.indices where outboxes[target].isUrgent {
            driver.post(outboxes[target].take(), to: target)
        }
    }
}

/// The work for another shard, which is handed over once a round.
private struct Outbox {
    var work: [ShardWork] = []
    var isUrgent = false

    mutating func take() -> [ShardWork] {
        // The buffer is handed over with the work. The next round probably needs as much capacity.
        var taken: [ShardWork] = []
        taken.reserveCapacity(work.count)
        swap(&taken, &work)
        isUrgent = false
        return taken
    }
}

/// A callback that waits for an answer. It is wrapped in a struct for the same reason as `ShardWork`.
private struct Continuation<Answer> {
    let run: (Answer) -> Void
}

// MARK: Rounds

extension BrokerShard {
    /// Runs work that other shards posted.
    package func receive(_ work: [ShardWork]) {
        for item in work { item.run(self) }
    }

    /// Runs the callbacks of completed disk operations.
    package func diskCompleted() {
        var taken: [DiskCompletion] = []
        swap(&taken, &completions)
        disk.takeCompletions(into: &taken)
        for completion in taken { diskWaiters.removeValue(forKey: completion.ticket)?(completion.outcome) }
        taken.removeAll(keepingCapacity: true)
        completions = taken
    }

    /// Runs the timers that are due.
    package func timePassed() {
        let now = driver.now
        while let action = timers.takeDue(at: now) { action() }
    }

    /// Ends a round with one write per partition, one write of the journal and one hand-over per target shard. The loop
    /// then flushes each connection that has output, once.
    package func endRound() {
        duties?.turnController(on: self)
        // The other shards can write their parts of a request while this one writes its own.
        if !dirty.isEmpty { postOutboxes() }
        repeat {
            if !dirty.isEmpty || !rolls.isEmpty { writeDirtyPartitions() }
            replicator.endRound()
            // A response may let its connection go on to a request that stages or wakes more.
            while let watch = wokenWatches.popLast() { watch.endRound() }
            checkpointer.endRound()
            synchronizer.endRound()
        } while !dirty.isEmpty || !wokenWatches.isEmpty
        if !rolls.isEmpty { driver.wake(at: max(rolls.pauseEnd, resources.descriptors.pauseEnd())) }
        disk.flushSubmissions()
        postOutboxes()
        knownTime = nil
        if let deadline = timers.nextDeadline { driver.wake(at: deadline) }
    }

    /// Schedules the staged appends of `partition` to be written when the round ends.
    func markDirty(_ partition: Partition) { dirty.append(partition) }

    /// Notes that a request waits on `partition`, so that the end of the round considers a synchronize.
    package func markAwaited(_ partition: Partition) { synchronizer.consider(partition) }

    /// Prepares to stop: ends long polls and stops the group and transaction coordinators.
    package func beginDraining() {
        updates.finish()
        isDraining = true
        for coordinator in groups.inOrder { coordinator.stop() }
        for coordinator in transactions.inOrder { coordinator.stop() }
        for partition in partitions.values { partition.wakeWatchers() }
        tierWriter.drain()
        mirrors.drain()
    }

    /// Drops all pending callbacks after the loop has ended. This releases what they retain, including this shard.
    package func abandon() {
        timers = Timers()
        diskWaiters = [:]
        producerIDs.abandon()
        resources.preallocation.abandon()
        resources.buffers.abandon()
        resources.tails.abandon()
        outboxes = Array(repeating: Outbox(), count: node.shardCount)
        for watch in fetchWatches.values { watch.end() }
        (partitions, groups.drivers, transactions.drivers, lossReports.ledgers) = ([:], [:], [:], [:])
        (dirty, rolls, wokenWatches, awaited) = ([], RollQueue(), [], [])
        updates.abandon()
        synchronizer.abandon()
        checkpointer.abandon()
        queues.abandon()
        forwarder.abandon()
        forwardReceiver.abandon()
        masking.abandon()
        manifests.abandon()
        tierWriter.abandon()
        tierReader.abandon()
        mirrors.abandon()
        relay.abandon()
        (discards, readBack) = ([], nil)
        frontEnd?.abandon()
        (auditing, usage) = (nil, nil)
        duties?.abandon()
        replicator.links = nil
        repairer.reader = nil
    }

    /// Traps if the shard's state contradicts itself. The simulator calls this after each round.
    ///
    /// - Parameter thoroughly: See `PartitionLog.checkInvariants`.
    package func checkInvariants(thoroughly: Bool) {
        for partition in partitions.values where !rolls.contains(partition) {
            partition.checkInvariants(thoroughly: thoroughly)
        }
        synchronizer.checkInvariants()
        queues.checkInvariants()
        mirrors.checkInvariants()
        erasureHold.checkInvariants(on: self)
        erasureFilter.checkInvariants(against: image)
    }

    private func writeDirtyPartitions() {
        // A reply may stage more appends, as a group coordinator's does. The next pass writes those.
        repeat {
            swap(&dirty, &writing)
            for partition in writing {
                if partition.inspectLog({ $0.hasStagedRoll || disk.descriptorPressure != .low && $0.needsDescriptor }) {
                    rolls.append(partition)
                } else {
                    if !rolls.isEmpty { rolls.passed(by: partition, at: roundTime.now) }
                    write(partition, among: writing.count)
                }
            }
            writing.removeAll(keepingCapacity: true)
            while !rolls.isEmpty, now >= resources.descriptors.pauseEnd(),
                let partition = rolls.next(among: limits.rollCountMax, at: now)
            {
                write(partition, among: 1)
                rolls.written(at: now)
            }
            resources.buffers.saveCached()
        } while !dirty.isEmpty
    }

    private func write(_ partition: Partition, among count: Int) {
        guard partition.hasStaged else { return }
        let now = roundTime.now
        let resources = resources
        let mayBuffer = resources.buffers.admit(partition, among: count, at: now)
        // An answer from memory goes out at once, and its latency includes the write.
        if !mayBuffer, partition.settings.writeCaching || partition.hasEarlyAnswers { knownTime = nil }
        let fault = partition.writeStaged(on: disk(toWrite: partition), mayBuffer: mayBuffer, at: now)
        if mayBuffer { resources.buffers.written(partition, at: now) } else { resources.tails.written(partition) }
        partition.releaseAnswered()
        if let fault { noteFault(fault) }
        resources.reviewSoon(partition)
        note(diskRefuses: fault?.isRefusal == true, partition.id)
        synchronizer.consider(partition)
        watchDeadlines(of: partition)
    }

    /// How long a request waits for the high watermark to catch up. That is nearly always enough.
    private static let endMilliseconds: Int64 = 500

    /// Calls `body` once the high watermark covers every acknowledged record, or after `endMilliseconds`.
    package func awaitAcknowledgedEnd(of partition: Partition, then body: @escaping () -> Void) {
        partition.awaitAcknowledgedEnd(until: now.advanced(byMilliseconds: Self.endMilliseconds)) { _ in body() }
        markAwaited(partition)
        watchDeadlines(of: partition)
    }

    /// The interval between checks for requests that have timed out.
    private static let deadlineMilliseconds: Int64 = 200

    /// Schedules the timeout check for requests that wait on `partition`.
    package func watchDeadlines(of partition: Partition) {
        guard partition.hasDeadlines, !partition.scheduled.isWatchedForDeadlines else { return }
        partition.scheduled.isWatchedForDeadlines = true
        awaited.append(partition)
        guard awaited.count == 1 else { return }
        schedule(afterMilliseconds: Self.deadlineMilliseconds) { [self] in
            let round = awaited
            awaited.removeAll(keepingCapacity: true)
            for partition in round {
                partition.scheduled.isWatchedForDeadlines = false
                partition.failOverdue(at: now)
                watchDeadlines(of: partition)
            }
        }
    }
}

// MARK: Disk and time

extension BrokerShard {
    /// After a failed write, the log waits until what that left behind is durably gone.
    func disk(toWrite partition: Partition) -> any Disk { partition.log.mustCut ? blockingDisk : disk }

    func nextTicket() -> DiskTicket {
        lastTicket += 1
        return DiskTicket(lastTicket)
    }

    /// A new id for a watcher of partitions on this shard.
    func nextWatch() -> UInt64 {
        lastWatch += 1
        return lastWatch
    }

    /// Calls `continuation` when the operation submitted under `ticket` has finished.
    func awaitDisk(_ ticket: DiskTicket, _ continuation: @escaping (DiskCompletion.Outcome) -> Void) {
        diskWaiters[ticket] = continuation
    }

    /// Runs `action` at `deadline` or soon after, never before.
    @discardableResult
    package func schedule(at deadline: Instant, _ action: @escaping () -> Void) -> TimerID {
        timers.set(at: deadline, action)
    }

    @discardableResult
    package func schedule(afterMilliseconds milliseconds: Int64, _ action: @escaping () -> Void) -> TimerID {
        schedule(at: driver.now.advanced(byMilliseconds: milliseconds), action)
    }

    package func cancel(_ timer: TimerID) { timers.cancel(timer) }

    /// Wraps `reply` so that it is called once: with the first value, or with `late` at the deadline.
    func answering<Value>(
        by deadline: Instant, else late: Value, _ reply: @escaping (Value) -> Void
    ) -> (Value) -> Void {
        var waiting = Optional(reply)
        let timer = schedule(at: deadline) { waiting.take()?(late) }
        return { [self] value in
            guard let reply = waiting.take() else { return }
            cancel(timer)
            reply(value)
        }
    }
}
