// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import SchemaValidation

/// Checks batches against their schemas for one shard, away from the shard's thread.
///
/// Parsing a schema, matching a regular expression or waiting for the registry can take far longer than a shard may
/// stand still. The worker takes turns between its batches, so that an expensive one does not hold up the others.
actor ValidationWorker {
    struct Job: Sendable {
        let batch: ValidatedBatch
        let requirements: RecordRequirements
        let partition: PartitionIndex
        let registry: any SchemaRegistryPort
        /// nil: a batch with an invalid record is refused.
        let deadLetterTopic: String?
        let receivedAt: Timestamp
        /// The producer's.
        let rights: SchemaRights
        /// Half of the time after which clients usually give up a request.
        let deadline = ContinuousClock.now + .seconds(15)
    }

    enum Verdict: Sendable {
        case valid
        case invalid(InvalidRecords)
        /// `rest` may be stored as soon as the dead-letter topic has `letters`.
        case divided(InvalidRecords, letters: [SharedBytes], rest: ValidatedBatch)
        /// The producer should send the batch again.
        case undecided(reason: String)
    }

    struct Outcome: Sendable {
        var verdict = Verdict.undecided(reason: "schema validation takes too long: send fewer or smaller records")
        var acceptedTags = AcceptedTags()
        /// For the producer's request quota.
        var busyTime = Duration.zero
    }

    /// How long one batch is checked before the others get their turn.
    private static let turn = Duration.milliseconds(2)
    /// Bounds the uncompressed records of the batches that are being checked; a larger batch is checked alone.
    private static let openByteCountMax = 64 << 20

    private let codecs = CodecWorkspace()
    private var schemas = SchemaCache()
    private var openByteCount = 0

    func check(_ job: Job) async -> Outcome {
        if let image = job.registry.image, let outcome = await check(job, by: image, isLatest: false) { return outcome }
        // Another broker may have registered the schema a moment ago.
        guard let latest = try? await job.registry.latestImage() else {
            return Outcome(verdict: .undecided(reason: "the schema registry cannot be read at the moment"))
        }
        return await check(job, by: latest, isLatest: true) ?? Outcome()
    }

    /// - Returns: nil when `image` rejects a record that a later image could accept.
    private func check(_ job: Job, by image: RegistryImage, isLatest: Bool) async -> Outcome? {
        let byteCount = job.batch.recordsByteCount
        while openByteCount > 0, openByteCount + byteCount > Self.openByteCountMax, .now < job.deadline {
            try? await Task.sleep(for: Self.turn)
        }
        guard .now < job.deadline else { return Outcome() }
        openByteCount += byteCount
        defer { openByteCount -= byteCount }
        do {
            return try await checkRecords(of: job, by: image, isLatest: isLatest)
        } catch {
            preconditionFailure("a validated batch cannot be read again: \(error)")
        }
    }

    private func checkRecords(
        of job: Job, by image: RegistryImage, isLatest: Bool
    ) async throws(RecordsError) -> Outcome? {
        var outcome = Outcome()
        var turnStart = ContinuousClock.now
        var validator = RecordValidator(job.requirements, image: image, at: job.receivedAt, for: job.rights)
        var invalid = InvalidRecords(batchByteCount: job.batch.batch.bytes.count)
        var letters: DeadLetters?
        var records = try Records(job.batch.batch, using: codecs.decompressor)
        var index = 0
        while invalid.indexes.count < InvalidRecords.countMax, let record = try records.next() {
            if let violation = validator.violation(in: record, schemas: &schemas) {
                guard isLatest || !violation.dependsOnRegistry else { return nil }
                if invalid.isEmpty, job.deadLetterTopic != nil {
                    letters = DeadLetters(topic: job.requirements.topic, partition: job.partition, at: job.receivedAt)
                }
                if letters != nil, validator.mayExposeClearText(record, schemas: &schemas) {
                    invalid.deadLetterProblem = "a record that may have clear text does not become a dead letter"
                }
                invalid.add(violation, at: index)
                letters?.add(record, violation, using: codecs.compressor)
            }
            index += 1
            let now = ContinuousClock.now
            guard now - turnStart >= Self.turn else { continue }
            outcome.busyTime += now - turnStart
            guard now < job.deadline else { return outcome }
            await Task.yield()
            turnStart = .now
        }
        outcome.verdict = try verdict(on: job.batch, invalid, letters?.finish(using: codecs.compressor))
        outcome.acceptedTags = validator.acceptedTags
        outcome.busyTime += .now - turnStart
        return outcome
    }

    /// - Parameter letters: nil without a dead-letter topic.
    private func verdict(
        on batch: ValidatedBatch, _ invalid: InvalidRecords, _ letters: [SharedBytes]?
    ) throws(RecordsError) -> Verdict {
        guard !invalid.isEmpty else { return .valid }
        guard let letters, invalid.deadLetterProblem == nil else { return .invalid(invalid) }
        guard invalid.indexes.count < InvalidRecords.countMax else {
            var invalid = invalid
            invalid.deadLetterProblem = "a batch must have fewer than \(InvalidRecords.countMax) dead letters"
            return .invalid(invalid)
        }
        let rest = try batch.removingRecords(at: invalid.indexes, using: codecs.decompressor, codecs.compressor)
        return .divided(invalid, letters: letters, rest: rest)
    }
}
