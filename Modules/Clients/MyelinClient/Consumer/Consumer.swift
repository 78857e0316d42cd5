// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import KafkaProtocol
internal import KafkaRouting
public import Primitives
internal import RecordBatch

/// Reads records, either from assigned partitions or as a member of a group.
///
/// ```swift
/// let consumer = Consumer(client, group: "billing")
/// await consumer.subscribe(["orders"])
/// for try await record in consumer.records { print(record.offset, record.value ?? .empty) }
/// ```
///
/// Delivery is at least once: the records from one `poll` count as processed when `poll` is called again, and are then
/// committed every `commitMilliseconds`. The consumer fetches only as it is polled, and holds at most one response per
/// broker in memory.
public actor Consumer {
    /// The read state of one assigned partition.
    private struct Place {
        /// The next offset to fetch; nil until it has been looked up.
        var next: Offset?
        /// The offset at which reading stops, exclusive; nil if there is no end.
        var end: Offset?
        /// When to report that the partition cannot be read; nil while fetches succeed.
        var deadline: Deadline?
        /// The preferred read replica that the leader named (KIP-392), and until when it is used.
        var replica: (node: NodeID, until: Deadline)?
        /// Whether a fetch is in flight, or its records have not been returned yet.
        var isBusy = false
        /// Whether the group's committed offset is out of range and must be ignored.
        var ignoresCommitted = false

        var isAtEnd: Bool { if let next, let end { next >= end } else { false } }
    }

    /// How long a replica is read before the leader is asked again which one is best.
    private static let replicaMilliseconds: Int64 = 300_000
    /// How long to fetch only from leaders after a preferred replica has failed.
    private static let rackBackoffMilliseconds: Int64 = 30_000

    private let cluster: Cluster
    private let settings: ConsumerSettings
    /// The lane for fetches. Group requests use a separate one.
    private let lane: Lane
    /// nil without a group.
    private var membership: Membership?
    private var places: [TopicPartition: Place] = [:]
    /// Until this time the rack is left out of fetches, because a preferred replica has failed.
    private var rackBackoff: Deadline?
    /// The brokers with a fetch in flight. A session responds in order, so a second fetch would wait for the first.
    private var busyBrokers: Set<NodeID> = []
    /// Incremented with each assignment, so that responses to fetches for an earlier one are dropped.
    private var assignmentNumber = 0
    private var arrived: Deque<Result<FetchedPartition, ClientError>> = []
    private var arrivalWaiter: CheckedContinuation<Void, Never>?
    private var mustJoin = false
    private var heartbeats: Task<Void, Never>?
    /// The wait before the next heartbeat.
    private var heartbeatPause: Task<Void, Never>?
    /// Whether the coordinator has yet to hear that the consumer follows a new assignment.
    private var mustAcknowledge = false
    /// The offsets of records that were returned to the caller but not yet committed.
    private var uncommitted: [TopicPartition: Offset] = [:]
    private var commitDeadline: Deadline?
    private var pollDeadline: Deadline
    private var isClosing = false
    private var isClosed = false

    /// - Parameters:
    ///   - client: The client whose connections the consumer shares.
    ///   - group: The group that `subscribe` joins and `commit` commits to; nil if neither is used.
    ///   - settings: Fixed for the consumer's lifetime.
    public init(_ client: MyelinClient, group: String? = nil, settings: ConsumerSettings = ConsumerSettings()) {
        cluster = client.cluster
        self.settings = settings
        lane = client.cluster.transport.makeLane()
        membership = group.map { Membership(group: $0, settings: settings, lane: client.cluster.transport.makeLane()) }
        pollDeadline = Deadline(afterMilliseconds: Int64(settings.pollMillisecondsMax))
    }

    // MARK: What to read

    /// Assigns partitions with their start offsets. For nil, the committed offset is used, or else `offsetReset`.
    ///
    /// - Parameters:
    ///   - partitions: Replaces the previous assignment.
    ///   - ends: Where to stop, exclusive. A partition without an end is read forever. `MyelinClient.offsets` returns
    ///     the current end offsets.
    public func assign(_ partitions: [TopicPartition: Offset?], upTo ends: [TopicPartition: Offset] = [:]) {
        var places: [TopicPartition: Place] = [:]
        for (partition, next) in partitions { places[partition] = Place(next: next, end: ends[partition]) }
        takeAssignment(places)
    }

    /// Whether every assigned partition has been read to its end, so that `poll` returns nothing more.
    public var hasReachedEnd: Bool { !places.isEmpty && places.values.allSatisfy(\.isAtEnd) }

    /// Shares the partitions of these topics with the other members of the group, from the next `poll` on.
    ///
    /// - Precondition: the consumer has a group.
    public func subscribe(_ topics: [String]) {
        precondition(membership != nil, "a consumer without a group subscribes to \(topics)")
        membership?.topics = topics
        mustJoin = true
    }

    /// The currently assigned partitions, sorted.
    public var assignment: [TopicPartition] { places.keys.sorted() }

    /// The next offset to read in `partition`; all records before it have been returned. Nil until the offset is known,
    /// and for a partition that is not assigned.
    ///
    /// The position also advances past offsets without records, such as transaction markers. After everything is read,
    /// it equals the end that `MyelinClient.offsets` reports for this isolation level.
    public func position(of partition: TopicPartition) -> Offset? { places[partition]?.next }

    private func takeAssignment(_ places: [TopicPartition: Place]) {
        assignmentNumber += 1
        self.places = places
        arrived = []
        uncommitted = [:]
    }

    // MARK: Reading

    /// The records as an asynchronous sequence. It ends when every partition has reached its end, the task is
    /// cancelled, or the consumer is closed.
    public nonisolated var records: ConsumerRecords { ConsumerRecords(consumer: self) }

    /// Waits for records. Returns an empty list if none arrive within `fetchWaitMilliseconds`.
    ///
    /// - Throws: An error that retrying for `requestMilliseconds` did not resolve, or `.damaged` for an unreadable
    ///   batch, until `assign` skips past it. A group member keeps waiting for a partition without a leader instead of
    ///   throwing.
    public func poll() async throws(ClientError) -> [ConsumerRecord] {
        guard !isClosing else { throw .closed }
        pollDeadline = Deadline(afterMilliseconds: Int64(settings.pollMillisecondsMax))
        try await commitIfDue()
        if mustJoin { try await join() }
        try await reconcileIfDue()
        try await lookUpPlaces()
        guard !hasReachedEnd else { return [] }
        startFetches()
        if arrived.isEmpty { await waitForArrival() }
        guard !isClosed else { throw .closed }
        guard let first = arrived.popFirst() else { return [] }
        let run = try first.get()
        places[run.partition]?.isBusy = false
        let (records, next) = try run.records(upTo: places[run.partition]?.end)
        places[run.partition]?.next = next
        if !records.isEmpty { uncommitted[run.partition] = next }
        // Prefetch, so that the next response arrives while the caller processes these records.
        startFetches()
        return records
    }

    private func waitForArrival() async {
        let timeout = Int64(settings.fetchWaitMilliseconds)
        let alarm = Task {
            try? await Task.sleep(for: .milliseconds(timeout))
            if !Task.isCancelled { wake() }
        }
        await withCheckedContinuation { arrivalWaiter = $0 }
        alarm.cancel()
    }

    private func wake() {
        arrivalWaiter?.resume()
        arrivalWaiter = nil
    }

    /// Starts fetches for the partitions that have no records buffered and no fetch in flight.
    ///
    /// It waits until all buffered records have been returned, so that one request covers all of a leader's partitions.
    /// A second request would be stuck behind the first one's long poll.
    private func startFetches() {
        guard arrived.isEmpty, !isClosing else { return }
        let idle = places.filter { !$0.value.isBusy && !$0.value.isAtEnd && $0.value.next != nil }.keys.sorted()
        guard !idle.isEmpty else { return }
        for partition in idle { places[partition]?.isBusy = true }
        let number = assignmentNumber
        Task { await fetch(idle, number) }
    }

    /// Fetches again after an empty response, because a waiting `poll` would otherwise have no fetch in flight.
    private func askAgain() { if arrivalWaiter != nil { startFetches() } }

    private func fetch(_ partitions: [TopicPartition], _ number: Int) async {
        var byBroker: [NodeID: [TopicPartition]] = [:]
        var leaderless: Refused?
        for partition in partitions {
            do throws(ClientError) {
                byBroker[try await broker(for: partition), default: []].append(partition)
            } catch {
                leaderless = ((leaderless?.partitions ?? []) + [partition], error)
            }
        }
        await withTaskGroup { group in
            for (broker, partitions) in byBroker {
                guard busyBrokers.insert(broker).inserted else {
                    for partition in partitions where number == assignmentNumber { places[partition]?.isBusy = false }
                    continue
                }
                group.addTask { await self.ask(broker, for: partitions, number) }
            }
            if let leaderless { group.addTask { await self.postpone(leaderless, number) } }
        }
    }

    private func broker(for partition: TopicPartition) async throws(ClientError) -> NodeID {
        if let replica = places[partition]?.replica, !replica.until.hasPassed { return replica.node }
        return try await cluster.broker(for: .leader(partition))
    }

    private func ask(_ broker: NodeID, for partitions: [TopicPartition], _ number: Int) async {
        let refused = await fetch(partitions, from: broker, number)
        busyBrokers.remove(broker)
        // This fetch may have opened its session after `close` had closed the lane.
        guard !isClosing else { return await cluster.transport.close(lane) }
        askAgain()
        if let refused { await postpone(refused, number) }
    }

    /// Partitions to retry after a short delay, and the error that they got.
    private typealias Refused = (partitions: [TopicPartition], error: ClientError)

    private func fetch(_ partitions: [TopicPartition], from broker: NodeID, _ number: Int) async -> Refused? {
        guard number == assignmentNumber, !isClosing else { return nil }
        let asked = Dictionary(
            uniqueKeysWithValues: partitions.compactMap { partition in
                places[partition]?.next.map { (partition, $0) }
            })
        do throws(ClientError) {
            let session = try await cluster.session(withBroker: broker, lane)
            let response = try await session.call(
                fetchRequest(asked), newest: 12,
                withinMilliseconds: Int64(settings.fetchWaitMilliseconds) + settings.requestMilliseconds)
            guard response.errorCode == 0 else { throw ClientError(code: response.errorCode, "broker \(broker)") }
            return handleFetched(response, asked, number)
        } catch {
            guard !error.isRetriable, error.reason != .timedOut else { return (partitions, error) }
            for partition in partitions where number == assignmentNumber { places[partition]?.isBusy = false }
            arrive(.failure(error), number)
            return nil
        }
    }

    private func fetchRequest(_ asked: [TopicPartition: Offset]) -> FetchRequest {
        var request = FetchRequest(
            at: asked, byteCountMax: settings.partitionByteCountMax, waitMilliseconds: settings.fetchWaitMilliseconds)
        // With a minimum of 0 the broker would respond at once, and the consumer would poll in a busy loop.
        request.minBytes = max(1, settings.fetchByteCountMin)
        request.maxBytes = settings.fetchByteCountMax
        request.isolationLevel = settings.isolationLevel.rawValue
        request.rackID = rackBackoff?.hasPassed ?? true ? settings.rack : ""
        return request
    }

    private func handleFetched(_ response: FetchResponse, _ asked: [TopicPartition: Offset], _ number: Int) -> Refused?
    {
        guard number == assignmentNumber else { return nil }
        var refused: Refused?
        for topic in response.responses {
            for answer in topic.partitions {
                let partition = TopicPartition(topic: topic.topic, partition: PartitionIndex(answer.partitionIndex))
                guard let offset = asked[partition] else { continue }
                guard let error = handleFetched(answer, of: partition, from: offset, number) else { continue }
                refused = ((refused?.partitions ?? []) + [partition], error)
            }
        }
        return refused
    }

    /// - Returns: A retriable error, if the partition had one.
    private func handleFetched(
        _ answer: FetchResponse.PartitionData, of partition: TopicPartition, from offset: Offset, _ number: Int
    ) -> ClientError? {
        switch ErrorCode(rawValue: answer.errorCode) {
        case ErrorCode.none?:
            places[partition]?.deadline = nil
            if answer.preferredReadReplica >= 0 {
                let until = Deadline(afterMilliseconds: Self.replicaMilliseconds)
                places[partition]?.replica = (NodeID(answer.preferredReadReplica), until)
            }
            guard case .inline(let bytes) = answer.records, !bytes.isEmpty else {
                places[partition]?.isBusy = false
                return nil
            }
            arrive(
                .success(
                    FetchedPartition(
                        partition: partition, fetchOffset: offset, bytes: bytes,
                        aborted: answer.abortedTransactions ?? [])), number)
        case .offsetOutOfRange where places[partition]?.replica != nil:
            // Only the leader knows where the partition begins and ends.
            leaveReplica(of: partition)
            places[partition]?.isBusy = false
        case .offsetOutOfRange where settings.offsetReset != .none:
            places[partition] = Place(end: places[partition]?.end, ignoresCommitted: true)
            // The next poll looks up the new starting offset.
            wake()
        default:
            let error = ClientError(code: answer.errorCode, "\(partition)")
            guard !error.isRetriable else { return error }
            places[partition]?.isBusy = false
            arrive(.failure(error), number)
        }
        return nil
    }

    private func leaveReplica(of partition: TopicPartition) {
        guard places[partition]?.replica != nil else { return }
        places[partition]?.replica = nil
        rackBackoff = Deadline(afterMilliseconds: Self.rackBackoffMilliseconds)
    }

    private func arrive(_ result: Result<FetchedPartition, ClientError>, _ number: Int) {
        guard number == assignmentNumber else { return }
        arrived.append(result)
        wake()
    }

    /// Refreshes the metadata of refused partitions and lets them be fetched again after a short delay.
    private func postpone(_ refused: Refused, _ number: Int) async {
        for topic in Set(refused.partitions.map(\.topic)) { await cluster.forget(topic) }
        try? await Task.sleep(for: .milliseconds(100))
        guard number == assignmentNumber else { return }
        defer { askAgain() }
        for partition in refused.partitions {
            leaveReplica(of: partition)
            places[partition]?.isBusy = false
            guard membership == nil else { continue }
            let deadline = places[partition]?.deadline ?? Deadline(afterMilliseconds: settings.requestMilliseconds)
            places[partition]?.deadline = deadline.hasPassed ? nil : deadline
            if deadline.hasPassed { arrive(.failure(.timedOut("reading \(partition)", after: refused.error)), number) }
        }
    }

    // MARK: Where to begin

    /// Finds the first offset of partitions that have none: the committed one, else what `offsetReset` says.
    private func lookUpPlaces() async throws(ClientError) {
        let unknown = places.filter { $0.value.next == nil && !$0.value.isBusy }.keys.sorted()
        guard !unknown.isEmpty else { return }
        let number = assignmentNumber
        let cluster = cluster
        let deadline = Deadline(afterMilliseconds: settings.requestMilliseconds)
        var found: [TopicPartition: Offset] = [:]
        if let member = membership {
            let asked = unknown.filter { places[$0]?.ignoresCommitted == false }
            found = try await retrying("reading the offsets of group \(member.group)", until: deadline) {
                () async throws(ClientError) in try await member.committed(asked, through: cluster)
            }
        }
        let missing = unknown.filter { found[$0] == nil }
        if let first = missing.first {
            guard settings.offsetReset != .none else {
                throw ClientError(code: ErrorCode.offsetOutOfRange.rawValue, "\(first)")
            }
            let place: OffsetPlace = settings.offsetReset == .earliest ? .earliest : .latest
            let ends = try await cluster.offsets(
                of: missing, at: place.timestamp, readsCommitted: settings.isolationLevel == .readCommitted, lane,
                withinMilliseconds: deadline.remainingMilliseconds)
            found.merge(ends) { $1 }
        }
        guard number == assignmentNumber else { return }
        for (partition, offset) in found { places[partition]?.next = offset }
    }

    // MARK: The group

    /// Commits the offsets of all records that `poll` has returned.
    ///
    /// - Precondition: the consumer has a group.
    public func commit() async throws(ClientError) {
        guard let member = membership else { preconditionFailure("a consumer without a group commits") }
        guard !uncommitted.isEmpty else { return }
        let offsets = uncommitted
        let cluster = cluster
        try await retrying(
            "committing for group \(member.group)", until: Deadline(afterMilliseconds: settings.requestMilliseconds)
        ) { () async throws(ClientError) in try await current(member).commit(offsets, through: cluster) }
        for (partition, offset) in offsets where uncommitted[partition] == offset {
            uncommitted[partition] = nil
        }
        commitDeadline = settings.commitMilliseconds.map { Deadline(afterMilliseconds: $0) }
    }

    /// The same member with the epoch that heartbeats have brought since. A member that has lost its partitions keeps
    /// its old epoch, so that the coordinator refuses its commit.
    private func current(_ member: Membership) -> Membership {
        guard settings.groupProtocol == .consumer, let membership, !membership.memberID.isEmpty else { return member }
        return membership
    }

    /// The membership and the uncommitted offsets, for a transaction to commit.
    func standing() throws(ClientError) -> (member: Membership, offsets: [TopicPartition: Offset]) {
        guard let member = membership else {
            throw ClientError(.invalidArgument, "a consumer without a group has no offsets to commit")
        }
        guard settings.commitMilliseconds == nil else {
            throw ClientError(
                .invalidArgument,
                "the consumer commits automatically; set commitMilliseconds to nil to commit in transactions")
        }
        return (member, uncommitted)
    }

    /// Records that a transaction has committed the offsets.
    func committed() { uncommitted = [:] }

    /// Goes back to the committed offsets after a transaction was aborted.
    func rewind() { takeAssignment(places.mapValues { Place(end: $0.end) }) }

    /// - Parameter isRevoking: Whether partitions are about to go to another member.
    private func commitIfDue(isRevoking: Bool = false) async throws(ClientError) {
        guard membership != nil, let interval = settings.commitMilliseconds, !uncommitted.isEmpty else { return }
        guard commitDeadline?.hasPassed ?? false || mustJoin || isRevoking else {
            if commitDeadline == nil { commitDeadline = Deadline(afterMilliseconds: interval) }
            return
        }
        do throws(ClientError) {
            try await commit()
        } catch {
            // The group has rebalanced. These records may go to another member; the next join gives the new assignment.
            guard error.endsMembership else { throw error }
            mustJoin = mustJoin || membership?.topics.isEmpty == false
        }
    }

    private func join() async throws(ClientError) {
        stopHeartbeats()
        let cluster = cluster
        let deadline = Deadline(afterMilliseconds: Int64(settings.pollMillisecondsMax))
        while var member = membership {
            do throws(ClientError) {
                let joining = member
                let joined = try await retrying("joining group \(member.group)", until: deadline) {
                    () async throws(ClientError) in try await joining.join(through: cluster)
                }
                member.reconciliation = Reconciliation()
                member.adopt(joined)
                membership = member
                mustJoin = false
                takeAssignment(Dictionary(uniqueKeysWithValues: joined.assigned.map { ($0, Place()) }))
                heartbeats = Task { [weak self] in await Self.beat(for: self) }
                return
            } catch {
                guard error.endsMembership, !deadline.hasPassed else { throw error }
                if error.reason != .refused("REBALANCE_IN_PROGRESS") {
                    member.forget()
                    membership = member
                }
            }
        }
    }

    /// Follows the assignment that a heartbeat of the consumer protocol has brought. Partitions that stay keep their
    /// positions.
    private func reconcileIfDue() async throws(ClientError) {
        guard membership?.reconciliation.isDue == true else { return }
        try await commitIfDue(isRevoking: true)
        guard !mustJoin, let (all, kept) = membership?.reconciliation.follow() else { return }
        let returned = uncommitted.filter { kept.contains($0.key) }
        takeAssignment(
            Dictionary(all.map { ($0, Place(next: kept.contains($0) ? places[$0]?.next : nil)) }) { $1 })
        uncommitted = returned
        mustAcknowledge = true
        heartbeatPause?.cancel()
    }

    /// Sends heartbeats until the member must rejoin. It holds the consumer weakly between heartbeats.
    private static func beat(for consumer: Consumer?) async {
        weak let consumer = consumer
        while !Task.isCancelled {
            let pause = await consumer?.startHeartbeatPause()
            await pause?.value
            guard !Task.isCancelled, await consumer?.sendHeartbeat() == true else { return }
        }
    }

    private func stopHeartbeats() {
        heartbeats?.cancel()
        heartbeatPause?.cancel()
    }

    private func startHeartbeatPause() -> Task<Void, Never>? {
        guard !mustAcknowledge, let milliseconds = membership?.heartbeatMilliseconds else { return nil }
        heartbeatPause = Task { try? await Task.sleep(for: .milliseconds(milliseconds)) }
        return heartbeatPause
    }

    /// Sends one heartbeat and returns whether the consumer is still a member.
    private func sendHeartbeat() async -> Bool {
        guard let member = membership, !mustJoin, !isClosed else { return false }
        guard !pollDeadline.hasPassed else {
            // The caller has exceeded `pollMillisecondsMax`, so leave the group and free its partitions.
            mustJoin = true
            try? await member.leave(through: cluster)
            membership?.forget()
            return false
        }
        mustAcknowledge = false
        do throws(ClientError) {
            guard let answer = try await member.heartbeat(through: cluster), !Task.isCancelled else { return true }
            membership?.adopt(answer)
            if membership?.reconciliation.isDue == true { wake() }
            return true
        } catch {
            // The consumer protocol has no other request to report a lasting refusal, so the next join throws it.
            let isFinal = settings.groupProtocol == .consumer && error.isLastingRefusal
            guard error.endsMembership || isFinal, !Task.isCancelled else { return true }
            mustJoin = true
            if error.reason != .refused("REBALANCE_IN_PROGRESS") { membership?.forget() }
            wake()
            return false
        }
    }

    /// Commits the returned records unless `commitMilliseconds` is nil, leaves the group, and rejects further polls.
    public func close() async throws(ClientError) {
        guard !isClosed else { return }
        isClosing = true
        defer {
            stopHeartbeats()
            isClosed = true
            wake()
        }
        await cluster.transport.close(lane)
        guard let member = membership else { return }
        // Heartbeats go on during the commit, which needs the current epoch.
        if settings.commitMilliseconds != nil { try await commit() }
        stopHeartbeats()
        try await member.leave(through: cluster)
        await cluster.transport.close(member.lane)
    }
}

extension ClientError {
    /// Whether the group has rebalanced without this member, which must then rejoin.
    fileprivate var endsMembership: Bool {
        switch reason {
        case .refused("REBALANCE_IN_PROGRESS"), .refused("ILLEGAL_GENERATION"), .refused("UNKNOWN_MEMBER_ID"): true
        case .refused("FENCED_MEMBER_EPOCH"): true
        default: false
        }
    }

    fileprivate var isLastingRefusal: Bool { if case .refused = reason { !isRetriable } else { false } }
}

/// The records of a consumer, one after the other.
public struct ConsumerRecords: AsyncSequence, Sendable {
    fileprivate let consumer: Consumer

    public struct Iterator: AsyncIteratorProtocol {
        fileprivate let consumer: Consumer
        fileprivate var batch: ArraySlice<ConsumerRecord> = []

        /// Returns nil at the end, or once the task is cancelled or the consumer is closed.
        /// - Throws: The errors of `Consumer.poll`.
        public mutating func next() async throws(ClientError) -> ConsumerRecord? {
            while batch.isEmpty {
                guard !Task.isCancelled else { return nil }
                do throws(ClientError) {
                    batch = try await consumer.poll()[...]
                    if batch.isEmpty, await consumer.hasReachedEnd { return nil }
                } catch {
                    guard error.reason != .closed else { return nil }
                    throw error
                }
            }
            return batch.removeFirst()
        }
    }

    public func makeAsyncIterator() -> Iterator { Iterator(consumer: consumer) }
}
