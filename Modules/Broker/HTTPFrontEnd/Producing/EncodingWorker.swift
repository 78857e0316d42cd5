// SPDX-License-Identifier: Apache-2.0

internal import HTTPEvents
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
internal import SchemaRegistry
internal import Shard
internal import Synchronization
internal import Text
internal import Transport

/// Encodes requests away from the shards, with the registry's current schemas.
final class EncodingWorker: Sendable {
    private typealias Outcome = Result<EncodedRequest, EventRefusal>

    private struct Entry {
        var codec: TopicCodec?
        /// When a request last made sure that the registry is up to date.
        var refreshedAt: ContinuousClock.Instant?
    }

    /// A request within these bounds is encoded by its own task, which saves two changes of the thread.
    private static let quickByteCountMax = 32 << 10
    private static let quickLimits = WorkLimits(stepCountMax: 200_000, byteCountMax: 8 << 20)
    private static let quickTime = Duration.milliseconds(5)
    /// Leaves most of the listener's time limit to the leaders.
    private static let laneTime = Duration.seconds(10)
    /// A broker may be slow to notice the cluster's first schema, and would write plain JSON meanwhile.
    private static let refreshInterval = Duration.seconds(1)
    /// The cache is emptied when it reaches this size.
    private static let topicCountMax = 1_024

    private let registry: any SchemaRegistryPort
    private let loops: [ShardLoop]
    private let entries = Mutex<[TopicID: Entry]>([:])
    /// One for each shard, made for its first large request.
    private let lanes = Mutex<[Int: WorkLane]>([:])

    init(registry: any SchemaRegistryPort, loops: [ShardLoop]) {
        self.registry = registry
        self.loops = loops
    }

    func encode(
        _ request: EventRequest, _ admission: Admission, on home: Int
    ) async throws(EventRefusal) -> EncodedRequest {
        let isFresh = isRefreshDue(for: admission.terms.topic.id)
        if isFresh { await refresh() }
        let first = try await codec(for: admission.terms)
        let outcome = try await run(first, request, admission, on: home)
        if case .success(let encoded) = outcome, !encoded.hasRefusals { return encoded }
        // Another broker may have registered the schema that fits a moment ago.
        if !isFresh { await refresh() }
        guard registry.generation != first.generation else { return try outcome.get() }
        return try await run(codec(for: admission.terms), request, admission, on: home).get()
    }

    // MARK: Schemas

    /// While `_schemas` has no leader, no schema can change, and senders go on with the known ones.
    private func refresh() async { _ = try? await registry.latestImage() }

    private func isRefreshDue(for topic: TopicID) -> Bool {
        let now = ContinuousClock.now
        return entries.withLock { entries in
            if let time = entries[topic]?.refreshedAt, now - time < Self.refreshInterval { return false }
            if entries.count > Self.topicCountMax { entries.removeAll() }
            entries[topic, default: Entry()].refreshedAt = now
            return true
        }
    }

    private func codec(for terms: TopicTerms) async throws(EventRefusal) -> TopicCodec {
        let generation = registry.generation
        let known = entries.withLock { $0[terms.topic.id]?.codec }
        if let known, known.generation == generation, known.subjects == terms.subjects { return known }
        // The topic's first requests arrive together, and none may overtake the one that refreshes.
        if known == nil || registry.image == nil { await refresh() }
        guard let image = registry.image else {
            throw EventRefusal(status: 503, "The schema registry cannot be read at the moment.")
        }
        return TopicCodec(terms.subjects, image: image, generation: generation)
    }

    // MARK: Threads

    /// - Throws: If the work could not be finished. What is wrong with the records is in the outcome.
    private func run(
        _ codec: TopicCodec, _ request: EventRequest, _ admission: Admission, on home: Int
    ) async throws(EventRefusal) -> Outcome {
        let work: @Sendable (WorkBudget) -> Outcome = { [self] budget in
            var codec = codec
            let start = ContinuousClock.now
            let outcome = Outcome { () throws(EventRefusal) in try codec.encode(request, admission, budget: budget) }
            admission.quota?.charge(.now - start, at: loops[home].now)
            if budget.refusal == nil { entries.withLock { [codec] in $0[admission.terms.topic.id]?.codec = codec } }
            return outcome
        }
        if admission.byteCount <= Self.quickByteCountMax {
            let deadline = ContinuousClock.now + Self.quickTime
            let budget = WorkBudget(Self.quickLimits) { .now < deadline ? nil : .timedOut }
            let outcome = work(budget)
            if budget.refusal == nil { return outcome }
        }
        do {
            return try await lane(of: home).run(within: .request, work)
        } catch {
            let isPermanent = (error as? WorkRefusal)?.isPermanent == true
            throw EventRefusal(status: isPermanent ? 413 : 503, "The request cannot be encoded: \(error).")
        }
    }

    private func lane(of shard: Int) -> WorkLane {
        lanes.withLock { lanes in
            let lane =
                lanes[shard] ?? WorkLane(queueLength: OpenRequests.countMax, timeLimit: Self.laneTime)
            lanes[shard] = lane
            return lane
        }
    }
}
