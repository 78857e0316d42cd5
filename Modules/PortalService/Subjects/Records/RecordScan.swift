// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import RecordSearch
internal import SchemaRegistry
internal import Tenancy

/// One bounded look through the partitions of a topic. It always goes on in the partition that is furthest behind in
/// time, so the records come in the order of their timestamps, and those of one partition in that of their offsets.
struct RecordScan {
    /// How long the scan waits for one answer of the cluster.
    static let callMilliseconds: Int64 = 5_000
    private static let durationMax = Duration.seconds(2)
    /// A scan that has fetched less than this may take `callMilliseconds` longer, so that a slow moment does not cut
    /// the first page short.
    private static let fetchedByteCountMin = 1 << 20
    private static let fetchedByteCountMax = 1 << 30
    /// The bound of the records that were found, whether they are in the answer or still wait for their turn.
    private static let hitByteCountMax = 16 << 20

    private let topic: OwnedTopic
    private let query: RecordQuery
    private let registry: VisibleRegistry
    private let worker: ScanWorker
    private let deadline = ContinuousClock.now + Self.durationMax
    private var masks: RecordMasks
    private var sieve: RecordSieve
    private var partitions: [PartitionScan] = []
    private var taken: [(record: Record, partition: TopicPartition)] = []
    private var fetchedByteCount = 0
    private var hitByteCount = 0
    private var warnings: [String] = []

    init(of topic: OwnedTopic, _ query: RecordQuery, registry: VisibleRegistry) {
        (self.topic, self.query, self.registry, masks) = (topic, query, registry, RecordMasks(of: topic))
        worker = query.conditions.isEmpty && !query.isWhole ? .browsing : .searching
        let period = (query.from ?? Timestamp(.min))...(query.to ?? Timestamp(.max))
        sieve = RecordSieve(filter: query.filter, period: period, isBackward: query.isNewestFirst)
    }

    consuming func run() async throws -> FoundRecords {
        var scan = self
        return try await scan.worker.admitting(in: scan.registry.environment) { try await scan.find() }
    }

    private mutating func find() async throws -> FoundRecords {
        let bounds = try await registry.environment.within(.milliseconds(Self.callMilliseconds)) {
            [topic, query, registry] in
            try await ScanBounds(of: topic.name, query, client: registry.environment.client)
        }
        warnings = bounds.warnings
        partitions = bounds.ranges.map {
            PartitionScan($0.partition, $0.offsets, isBackward: query.isNewestFirst, count: query.count)
        }
        while taken.count < query.count, let index = nextPartition() {
            if let hit = partitions[index].hits.popFirst() {
                taken.append((hit, partitions[index].partition))
            } else {
                try await advance(index)
            }
        }
        let unanswered = partitions.map(\.unanswered)
        var found = FoundRecords(records: await shown(), end: "\(bounds.end)", warnings: warnings)
        found.partitionCount = bounds.partitionCount
        found.remainingCount = unanswered.reduce(0) { $0 + $1.length }
        found.scannedCount = bounds.ranges.reduce(0) { $0 + $1.offsets.length } - found.remainingCount
        if found.remainingCount > 0 {
            found.next = "\(ScanPosition(unanswered.map { query.isNewestFirst ? $0.upperBound : $0.lowerBound }))"
        }
        return found
    }

    /// At its limits the scan only takes what it has found already. It always makes one step, so that `next` moves on.
    private func nextPartition() -> Int? {
        let grace = Duration.milliseconds(fetchedByteCount < Self.fetchedByteCountMin ? Self.callMilliseconds : 0)
        let isSpent =
            fetchedByteCount > 0 && .now > deadline + grace || fetchedByteCount > Self.fetchedByteCountMax
            || hitByteCount > Self.hitByteCountMax || Task.isCancelled
        var best: (index: Int, rank: Int64)?
        for (index, scan) in partitions.enumerated() where !scan.hits.isEmpty || !isSpent && !scan.rest.isEmpty {
            if best.map({ scan.rank < $0.rank }) ?? true { best = (index, scan.rank) }
        }
        return best?.index
    }

    private mutating func advance(_ index: Int) async throws {
        var scan = partitions[index]
        let step = try await scan.fetchStep(with: registry.environment.client)
        var progress = await sift(step.batches, of: scan.partition, RecordSieve.Progress(rest: step.offsets))
        while let missing = progress.missing {
            await lookUp(missing)
            progress = await sift(step.batches, of: scan.partition, progress)
        }
        scan.rest =
            scan.isBackward
            ? scan.rest.lowerBound..<progress.rest.upperBound : progress.rest.lowerBound..<scan.rest.upperBound
        scan.hits = try await confirmed(progress.hits, of: scan.partition)[...]
        scan.time = progress.time ?? scan.time
        partitions[index] = scan
        fetchedByteCount += step.byteCount
        hitByteCount += scan.hits.reduce(0) { $0 + $1.contentByteCount }
        for offset in progress.unreadable {
            warn("The batch at offset \(offset) of \(scan.partition) is damaged or too large, and was skipped.")
        }
    }

    private func sift(
        _ batches: [Batch], of partition: TopicPartition, _ progress: RecordSieve.Progress
    ) async -> RecordSieve.Progress {
        let (display, filter) = (display, query.filter)
        let (countMax, byteCountMax) = (query.count - taken.count, Self.hitByteCountMax / 2 / partitions.count)
        return await worker.run { [sieve] in
            var progress = progress
            // Slow steps end early, so that the scans which share the worker take turns.
            let turnEnd = ContinuousClock.now + .milliseconds(100)
            sieve.sift(batches, &progress) { record in
                filter.isEmpty || filter.matches(display.seen(record, in: partition))
            } isEnough: {
                $0.hits.count >= countMax || $0.hitByteCount >= byteCountMax || .now > turnEnd
            }
            return progress
        }
    }

    private mutating func lookUp(_ missing: RecordSchemas.Missing) async {
        do {
            let schema = try await registry.environment.askRegistry(
                until: deadline + .milliseconds(Self.callMilliseconds)
            ) {
                [registry, topic] in
                try await registry.knownSchema(missing.tag, in: topic.name)
            }
            sieve.schemas.note(schema, for: missing)
            // Binary keys, and small binary numbers, often look like tags.
            if schema == nil, missing.part == .value, missing.tag != .id(SchemaID(rawValue: 0)) {
                warn(
                    "Some records seem to name a schema that was deleted or that you may not see, and were not decoded."
                )
            }
        } catch {
            sieve.schemas.note(nil, for: missing)
            warn("The schema registry does not answer, so records with a schema were not decoded.")
        }
    }

    private var display: RecordDisplay { RecordDisplay(masks: masks, schemas: sieve.schemas) }

    /// Leaves out the dead letters that match only in what their original topics mask.
    private mutating func confirmed(_ hits: [Record], of partition: TopicPartition) async throws -> [Record] {
        try await masks.lookUpOrigins(of: hits, in: registry.store)
        guard masks.hasMaskedOrigins, !query.conditions.isEmpty else { return hits }
        return await worker.run { [display, filter = query.filter] in
            hits.filter { filter.matches(display.seen($0, in: partition)) }
        }
    }

    private func shown() async -> [SeenRecord] {
        await worker.run { [taken, query, display] in
            taken.map {
                let record = display.seen($0.record, in: $0.partition)
                return query.isWhole ? record : record.shortened
            }
        }
    }

    private mutating func warn(_ warning: String) {
        if warnings.count < 10, !warnings.contains(warning) { warnings.append(warning) }
    }
}
