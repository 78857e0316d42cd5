// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import ControllerNode
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import SchemaValidation
internal import StorageEngine
internal import Transport

/// Lets batches into the partitions of one shard whose topics validate records, or whose subjects have rules
/// (docs/guides/schemas.md).
///
/// A small batch whose schema ids are known to fit passes at once. Every other batch waits while the worker checks it
/// and its dead letters are stored, and the later batches of its producer wait behind it. In any topic, so does a batch
/// with the first dead letter of another topic, until the controller has recorded that origin.
final class SchemaAdmission {
    /// A produced batch on its way into a partition.
    private struct Arrival {
        let batch: ValidatedBatch
        let records: ProducedRecords
        let partition: Partition
        let terms: AppendTerms
        let reply: ProduceReply
    }

    /// The most uncompressed bytes whose tags the shard compares itself.
    private static let inlineByteCountMax = 256 << 10
    /// Bounds the waiting batches. A small one counts as `batchByteCountMin`, which also bounds their number.
    private static let waitingByteCountMax = 256 << 20
    private static let batchByteCountMin = 4 << 10

    private unowned let shard: BrokerShard
    private let shards: ShardSet
    private let worker = ValidationWorker()
    /// Kept here because the node's slot takes a lock. It is attached before the broker joins its cluster.
    private var registry: (any SchemaRegistryPort)?

    init(shard: BrokerShard, shards: ShardSet) {
        self.shard = shard
        self.shards = shards
    }

    /// Whether the partition is known to take any batch. Other batches have to go through `admit`.
    func isUnchecked(_ partition: Partition) -> Bool {
        guard let generation = partition.uncheckedGeneration else { return false }
        return generation == registry?.generation
    }

    /// Has the registry read `_schemas` if the shard's image has that topic. The registry itself looks for a new topic
    /// only every few seconds, and the cluster's first schema may have rules.
    func noticeSchemasTopic() {
        guard shard.index == 0, shard.image.topic(named: RegistryRecord.topic) != nil,
            let registry = shard.node.registry.port, registry.image != nil
        else { return }
        Task { _ = try? await registry.latestImage() }
    }

    func admit(
        _ batch: ValidatedBatch, _ records: ProducedRecords, in partition: Partition, _ terms: AppendTerms,
        reply: ProduceReply
    ) {
        let arrival = Arrival(batch: batch, records: records, partition: partition, terms: terms, reply: reply)
        // The log answers a retry with the offsets of the first attempt, whatever the registry says by now.
        if batch.header.isControl || partition.log.contains(batch.header) { return append(batch, arrival) }
        if registry == nil { registry = shard.node.registry.port }
        let settings = settingsToCheck(in: partition)
        if settings == nil, partition.schemaChecks == nil, !batch.mayHaveDeadLetters { return append(batch, arrival) }
        let checks = partition.schemaChecks ?? SchemaChecks()
        partition.schemaChecks = checks
        let passes = settings.map { hasAcceptedTags(batch, $0.requirements, checks) } ?? true
        let origins = LetterOrigins(shard: shard)
        let entries = origins.missingEntries(for: batch, in: partition.topic, by: records.terms.client)
        if passes, entries.isEmpty, !checks.isWaiting(batch.header.producerID) { return append(batch, arrival) }
        guard let finish = hold(arrival, in: checks) else {
            return reply(.failure(.validationUndecided("too many records wait for schema validation")))
        }
        let validate = { [self] (failure: ProduceFailure?) in
            if let failure { return finish(.failure(failure)) }
            guard !passes, let settings else { return finish(.success(batch)) }
            guard let registry else { return finish(.failure(.validationUndecided("the schema registry is starting"))) }
            check(arrival, settings, registry, checks, then: finish)
        }
        entries.isEmpty ? validate(nil) : origins.declare(entries, in: partition.topic, then: validate)
    }

    /// Nil if the partition takes any record.
    private func settingsToCheck(in partition: Partition) -> SchemaSettings? {
        if let settings = partition.settings.schemas, settings.validates { return settings }
        guard let registry else { return nil }
        let settings = partition.settings.schemas ?? SchemaSettings(RecordRequirements(defaultsOf: partition.topic))
        let generation = registry.generation
        guard let image = registry.image else {
            // Until the broker has read the schemas, any topic but the cluster's own may have rules.
            let hasSchemas = shard.image.topic(named: RegistryRecord.topic) != nil
            return hasSchemas && InternalTopic(rawValue: partition.topic) == nil ? settings : nil
        }
        guard !settings.requirements.mayRefuse(by: image) else { return settings }
        // Batches may still be waiting for an earlier check, and later ones must not overtake them.
        if partition.schemaChecks?.isIdle ?? true { partition.uncheckedGeneration = generation }
        return nil
    }

    private func hasAcceptedTags(_ batch: ValidatedBatch, _ requirements: RecordRequirements, _ checks: SchemaChecks)
        -> Bool
    {
        guard batch.recordsByteCount <= Self.inlineByteCountMax, let registry,
            let tags = checks.acceptedTags(for: requirements, at: registry.generation)
        else { return false }
        return tags.cover(batch.batch, using: shard.codecs.decompressor)
    }

    // MARK: Waiting

    /// Takes what is to be stored of a waiting batch, or why nothing is.
    private typealias Finish = (Result<ValidatedBatch, ProduceFailure>) -> Void

    /// Puts a batch into the queue of its producer; nil when too much is waiting.
    private func hold(_ arrival: Arrival, in checks: SchemaChecks) -> Finish? {
        let byteCount = max(arrival.batch.batch.bytes.count, Self.batchByteCountMin)
        guard shard.metrics.validatingByteCount + byteCount <= Self.waitingByteCountMax else { return nil }
        shard.metrics.validatingByteCount += byteCount
        arrival.partition.uncheckedGeneration = nil
        let producer = arrival.batch.header.producerID
        let ticket = checks.enqueue(for: producer)
        let epoch = arrival.partition.leaderEpoch
        return { [self] result in
            checks.finish(ticket, of: producer) { [self] in
                shard.metrics.validatingByteCount -= byteCount
                release(arrival, result, heldIn: epoch)
            }
        }
    }

    private func release(
        _ arrival: Arrival, _ result: Result<ValidatedBatch, ProduceFailure>, heldIn epoch: LeaderEpoch
    ) {
        let partition = arrival.partition
        guard shard.partitions[partition.id] === partition, partition.leaderEpoch == epoch else {
            return arrival.reply(.failure(.notLeader))
        }
        if let failure = shard.refusal(of: arrival.terms.acks, by: partition) {
            return arrival.reply(.failure(failure))
        }
        switch result {
        case .success(let batch): append(batch, arrival)
        // An earlier attempt was stored while this one waited.
        case .failure where partition.log.contains(arrival.batch.header): append(arrival.batch, arrival)
        case .failure(let failure):
            if case .invalidRecords(let invalid) = failure {
                partition.schemaChecks?.count(invalid, asDeadLetters: false)
                // Some clients show their users only the error code.
                shard.logger.notice(
                    "topic '\(partition.topic)' refused a batch: \(invalid.message)", limitedBy: "invalid records")
            }
            arrival.reply(.failure(failure))
        }
    }

    private func append(_ batch: ValidatedBatch, _ arrival: Arrival) {
        shard.appendValid(
            batch, arrival.records, in: arrival.partition, arrival.terms, at: shard.wallClock, reply: arrival.reply)
    }

    // MARK: Checking

    private func check(
        _ arrival: Arrival, _ settings: SchemaSettings, _ registry: any SchemaRegistryPort, _ checks: SchemaChecks,
        then finish: @escaping Finish
    ) {
        let generation = registry.generation
        let job = ValidationWorker.Job(
            batch: arrival.batch, requirements: settings.requirements, partition: arrival.partition.id.index,
            registry: registry,
            deadLetterTopic: arrival.records.terms.isDeadLetter ? nil : settings.deadLetterTopic,
            receivedAt: shard.wallClock, rights: .of(arrival.records.terms.client, on: shard))
        run(job) { [self] outcome in
            arrival.records.terms.chargeValidation(nanoseconds: outcome.busyTime / .nanoseconds(1), at: shard.now)
            if !outcome.acceptedTags.isEmpty {
                checks.remember(outcome.acceptedTags, for: settings.requirements, at: generation)
            }
            switch outcome.verdict {
            case .valid: finish(.success(arrival.batch))
            case .invalid(let invalid): finish(.failure(.invalidRecords(invalid)))
            case .undecided(let reason): finish(.failure(.validationUndecided(reason)))
            case .divided(let invalid, let letters, let rest):
                // The letters go first: once the rest is stored, a retry is acknowledged without another check.
                shard.deadLetters.store(
                    letters, in: settings.deadLetterTopic ?? "", from: arrival.partition.id,
                    for: arrival.records.terms.client,
                    as: arrival.records.terms.principal
                ) { failure in
                    if failure == nil { checks.count(invalid, asDeadLetters: true) }
                    finish(failure.map { .failure($0.produceFailure(for: invalid)) } ?? .success(rest))
                }
            }
        }
    }

    /// Calls `done` on the shard's thread. The job's deadline and that of the registry bound the task.
    private func run(_ job: ValidationWorker.Job, then done: @escaping (ValidationWorker.Outcome) -> Void) {
        let (index, done) = (shard.index, LoopConfined(done, home: shard.index))
        Task { [worker, shards] in
            let outcome = await worker.check(job)
            shards.loops[index].execute { done.value(on: shards[index])(outcome) }
        }
    }
}
