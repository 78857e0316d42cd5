// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives
internal import Synchronization

/// Keeps a `TopicCopy` up to date with an internal topic of one partition, and lets callers wait for an offset.
package actor TopicFollower {
    private static let lookUpRetryMilliseconds: Int64 = 5_000

    /// The id of the topic that had the name at the last `lookUp`; nil if there was none.
    package private(set) var topicID: TopicID?
    /// How far the copy has the topic `topicID`. It is nil from every failure until the copy has caught up again.
    package private(set) var position: Offset? { didSet { if position != oldValue { noteChange() } } }
    /// Why the topic cannot be read; nil once the copy has caught up.
    package private(set) var trouble: (any Error)?

    private let partition: TopicPartition
    private let copy: any TopicCopy
    private let client: MyelinClient
    private let settings: FollowerSettings
    private let find: @Sendable () async throws -> TopicID?

    private var following: Task<Void, Never>?
    private var consumer: Consumer?
    /// What `start` has reported of the present outage.
    private var reported: String?
    private var isCopyLost = false
    private var isClosed = false
    /// Woken when `position` or `topicID` changes, and when a waiting task is cancelled.
    private let waiters = Waiters()
    /// Woken when the topic has to be looked up, and when a waiting task is cancelled.
    private let searchers = Waiters()
    private var isLookUpDue = false
    private let changes = Atomic(0)

    /// - Parameter find: Returns the id of the topic that has the name now, or nil.
    package init(
        _ topic: InternalTopic, into copy: any TopicCopy, client: MyelinClient, settings: FollowerSettings,
        find: @escaping @Sendable () async throws -> TopicID?
    ) {
        partition = topic.firstPartition
        self.copy = copy
        self.client = client
        self.settings = settings
        self.find = find
    }

    /// Follows the topic until `close`, and tries again after every failure.
    ///
    /// - Parameter report: Receives the reason why the topic cannot be read, once for each outage or new reason.
    package func start(report: @escaping @Sendable (any Error) -> Void) {
        precondition(following == nil, "the topic \(partition.topic) is followed already")
        guard !isClosed else { return }
        following = Task {
            while !Task.isCancelled {
                do { try await follow() } catch {
                    guard !Task.isCancelled else { return }
                    if exchange(&reported, with: "\(error)") != "\(error)" { report(error) }
                    try? await Task.sleep(for: .milliseconds(settings.retryMilliseconds))
                }
            }
        }
    }

    /// Stops following, and ends all waits.
    package func close() async {
        isClosed = true
        following?.cancel()
        waiters.wakeAll()
        await following?.value
    }

    // MARK: Asking

    /// Whether the copy is complete because the topic does not exist.
    package var lacksTopic: Bool { position != nil && topicID == nil }

    /// Finds out now which topic has the name. If it is another one than before, the follower starts over.
    @discardableResult
    package func lookUp() async throws -> TopicID? {
        let found = try await find()
        if exchange(&topicID, with: found) != found { await interrupt() }
        return found
    }

    /// Makes the follower look its topic up at once. An owner that calls this after every change of the cluster's
    /// metadata can afford long intervals for searching and watching.
    package func noteMetadataChange() {
        isLookUpDue = true
        searchers.wakeAll()
    }

    /// Makes the follower start over, after it has passed `TopicInterruption.copyLost` to the copy.
    package func rebuild() async {
        isCopyLost = true
        await interrupt()
    }

    /// Asks the topic's leader for an offset.
    package nonisolated func offset(
        at place: OffsetPlace, withinMilliseconds milliseconds: Int64? = nil
    ) async throws(ClientError) -> Offset {
        try await client.offsets(
            of: [partition], at: place, isolationLevel: settings.isolationLevel,
            withinMilliseconds: milliseconds ?? settings.requestMilliseconds)[partition] ?? .zero
    }

    /// Waits until the copy has caught up and has everything below `offset`.
    ///
    /// - Throws: A `FollowerRefusal`, or `CancellationError`.
    package func reach(_ offset: Offset, until deadline: ContinuousClock.Instant) async throws {
        while !isClosed {
            if let position, position >= offset { return }
            guard ContinuousClock.now < deadline else { throw FollowerRefusal.timedOut(trouble: trouble) }
            try await wait(among: waiters, until: deadline)
        }
        throw FollowerRefusal.closed
    }

    /// Grows whenever `position` changes, and so after the copy has got new records.
    package nonisolated var changeCount: Int { changes.load(ordering: .acquiring) }

    /// Waits until `changeCount` differs from `count`, the deadline passes or the follower is closed.
    ///
    /// - Throws: Only `CancellationError`.
    package func awaitChange(after count: Int, until deadline: ContinuousClock.Instant) async throws {
        while changeCount == count, !isClosed, ContinuousClock.now < deadline {
            try await wait(among: waiters, until: deadline)
        }
    }

    // MARK: Following

    /// One attempt, for an owner that retries by itself instead of calling `start`. It follows the topic until
    /// something fails. If there is no topic, it returns after a pause.
    package func follow() async throws {
        do {
            isLookUpDue = false
            let topic = try await lookUp()
            try checkInterruption(of: topic)
            let offsets = topic == nil ? Offset.zero..<Offset.zero : try await offsets()
            let start = try await copy.begin(topic, holding: offsets)
            if start >= offsets.upperBound { advance(to: start, in: topic) }
            guard let topic else { return try await awaitTopic() }
            async let _ = watch()
            try await consume(topic, from: start, holding: offsets)
        } catch {
            let cause = exchange(&isCopyLost, with: false) ? TopicInterruption.copyLost : error
            (position, trouble) = (nil, cause)
            try await copy.recover(from: cause)
            throw cause
        }
    }

    private func offsets() async throws -> Range<Offset> {
        let (start, end) = (try await offset(at: .earliest), try await offset(at: .latest))
        return min(start, end)..<end
    }

    private func awaitTopic() async throws {
        let deadline = ContinuousClock.now + .milliseconds(settings.searchMilliseconds)
        while topicID == nil, !isCopyLost, !isLookUpDue, ContinuousClock.now < deadline {
            try await wait(among: searchers, until: deadline)
        }
    }

    private func watch() async throws {
        var milliseconds = settings.watchMilliseconds
        while true {
            let deadline = ContinuousClock.now + .milliseconds(milliseconds)
            while !isLookUpDue, ContinuousClock.now < deadline { try await wait(among: searchers, until: deadline) }
            try Task.checkCancellation()
            (isLookUpDue, milliseconds) = (false, settings.watchMilliseconds)
            // While the node that answers this is unreachable, the topic may still be readable from others.
            do { try await lookUp() } catch { milliseconds = min(milliseconds, Self.lookUpRetryMilliseconds) }
        }
    }

    private func consume(_ topic: TopicID, from start: Offset, holding held: Range<Offset>) async throws {
        let end = held.upperBound
        // An empty copy has nothing that an earlier tombstone would delete.
        let gapsEnd = start <= held.lowerBound ? end : start
        var reading = ConsumerSettings()
        reading.offsetReset = .none
        reading.isolationLevel = settings.isolationLevel
        reading.requestMilliseconds = settings.requestMilliseconds
        reading.fetchWaitMilliseconds = settings.pollMilliseconds
        let consumer = Consumer(client, settings: reading)
        self.consumer = consumer
        await consumer.assign([partition: start])
        var (next, epoch) = (start, LeaderEpoch.none)
        do {
            while true {
                try checkInterruption(of: topic)
                let records = try await withTaskCancellationHandler {
                    try await consumer.poll()
                } onCancel: {
                    Task { try await consumer.close() }
                }
                let offsets = next..<max(next, await consumer.position(of: partition) ?? next)
                next = offsets.upperBound
                // The consumer asks by name, and a restore replaces the topic by one that begins with a later epoch.
                if let latest = records.last?.leaderEpoch, exchange(&epoch, with: latest) != latest {
                    _ = try? await lookUp()
                }
                try checkInterruption(of: topic)
                let checked = max(offsets.lowerBound, gapsEnd)
                if settings.needsTombstones,
                    Int64(records.count { $0.offset >= checked }) < next.distance(from: checked)
                {
                    throw TopicInterruption.recordsMissed
                }
                try await copy.apply(records, covering: offsets, isComplete: next >= end)
                if next >= end { advance(to: next, in: topic) }
            }
        } catch {
            await interrupt()
            try checkInterruption(of: topic)
            let isOutOfRange = (error as? ClientError)?.reason == .refused("OFFSET_OUT_OF_RANGE")
            throw isOutOfRange ? TopicInterruption.offsetOutOfRange : error
        }
    }

    private func advance(to offset: Offset, in topic: TopicID?) {
        guard topic == topicID, !isCopyLost, offset != position else { return }
        (position, trouble, reported) = (offset, nil, nil)
    }

    private func noteChange() {
        changes.add(1, ordering: .releasing)
        waiters.wakeAll()
    }

    /// Withdraws the position and closes the consumer, which ends a long poll at once.
    private func interrupt() async {
        position = nil
        wakeWaiters()
        try? await consumer.take()?.close()
    }

    private func checkInterruption(of topic: TopicID?) throws {
        try Task.checkCancellation()
        if isCopyLost { throw TopicInterruption.copyLost }
        if let topic, topic != topicID { throw TopicInterruption.topicReplaced }
    }

    private func wait(among waiters: Waiters, until deadline: ContinuousClock.Instant) async throws {
        try Task.checkCancellation()
        await withTaskCancellationHandler {
            await waiters.wait(until: deadline, isolation: self)
        } onCancel: {
            Task { await self.wakeWaiters() }
        }
    }

    private func wakeWaiters() {
        waiters.wakeAll()
        searchers.wakeAll()
    }
}

/// Why a wait for an offset has ended without it.
package enum FollowerRefusal: Error {
    /// `trouble` is nil if the topic can be read, and the copy is only behind.
    case timedOut(trouble: (any Error)?)
    case closed
}
