// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import RecordFrames
internal import RecordSearch
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// One bounded look through the partitions of a topic. It always goes on in the partition that is furthest behind in
/// time, so the records come in the order of their timestamps, and those of one partition in that of their offsets.
struct RecordScan {
    /// A scan that has looked at less than this may wait for one more answer, so that a slow moment does not cut
    /// the first page short.
    private static let expandedByteCountMin = 1 << 20
    private static let fetchedByteCountMax = 1 << 30
    /// The bound of the records that were found, whether they are in the answer or still wait for their turn.
    private static let hitByteCountMax = 16 << 20
    /// Slow steps end after this time, so that the scans which share a worker take turns.
    private static let turnDuration = Duration.milliseconds(100)
    private static let warningCountMax = 10
    /// The characters of a field that a page's table gets.
    private static let cellLengthMax = 200

    private let topic: OwnedTopic
    private let query: RecordQuery
    private let filter: RecordFilter
    private let registry: VisibleRegistry
    private let worker: ScanWorker
    private let clock: PortalClock
    private let deadline: Duration
    private var masks: RecordMasks
    private var sieve: RecordSieve
    private var partitions: [PartitionScan] = []
    /// Each with the index of its partition.
    private var taken: [(record: Record, index: Int)] = []
    private var findings = FieldFindings()
    private var undecoded = UndecodedRecords()
    private var blindSpots: BlindSpots
    private var fetchedByteCount = 0
    private var expandedByteCount = 0
    private var hitByteCount = 0
    /// The hits of a bulk read, which stay in their partitions.
    private var bulkCount = 0
    private var warnings: [String] = []
    private var omissions: [Int64: String] = [:]
    private var furtherWarningCount = 0

    init(of topic: OwnedTopic, _ query: RecordQuery, registry: VisibleRegistry) {
        (self.topic, self.query, self.registry) = (topic, query, registry)
        masks = RecordMasks(of: topic, in: registry.environment)
        (clock, deadline) = (registry.environment.clock, registry.environment.clock.end(of: .recordScan))
        worker = query.conditions.isEmpty && !query.isWhole ? .browsing : .searching
        let period = (query.from ?? Timestamp(.min))...(query.to ?? Timestamp(.max))
        filter = query.filter(at: clock.now)
        blindSpots = BlindSpots(of: filter)
        sieve = RecordSieve(filter: filter, period: period, isBackward: query.isNewestFirst)
        sieve.hasMasks = masks.hasOwn
        sieve.asksForLatest = true
        sieve.namesOrigin = { RecordMasks.namesOrigin($0) }
    }

    consuming func run() async throws -> FoundRecords {
        var scan = self
        return try await scan.worker.admitting(in: scan.registry.environment) {
            guard let bulk = scan.query.bulk else { return try await scan.find() }
            return try await scan.read(bulk)
        }
    }

    /// Takes one partition after the other. Nothing here works on each record, since this module is not optimized.
    private mutating func read(_ bulk: BulkRead) async throws -> FoundRecords {
        let (environment, topic) = (registry.environment, topic)
        async let keyFormat = environment.keyFormat(of: topic)
        partitions = try await environment.within(.question) { try await bulk.scans(of: topic.name, in: environment) }
        sieve.schemas.keyFormat = await keyFormat
        try? await masks.prepare()
        var summary = RecordPage.Summary()
        for index in partitions.indices {
            while !partitions[index].rest.isEmpty, bulkCount < query.count, hitByteCount < bulk.byteCountMax, !isSpent {
                let earlier = partitions[index].hits
                partitions[index].expect(byteCount: min(bulk.byteCountMax - hitByteCount, query.count << 12))
                try await advance(index)
                bulkCount += partitions[index].hits.count
                partitions[index].hits = earlier + partitions[index].hits
            }
            guard partitions[index].wasOvertaken else { continue }
            summary.warnings.append("Records of \(partitions[index].partition) were deleted before they could be read.")
        }
        summary.hasOmissions = !omissions.isEmpty || !summary.warnings.isEmpty
        summary.warnings += warnings
        var found = FoundRecords()
        (found.page, found.pageRecordCount) = try await worker.run {
            [partitions, display, summary, clock, byteCount = hitByteCount + 16 * bulkCount] in
            bulk.page(of: partitions, byteCount: byteCount, display, summary: summary, clock: clock, $0)
        }
        return found
    }

    private mutating func find() async throws -> FoundRecords {
        let (environment, topic) = (registry.environment, topic)
        async let keyFormat = environment.keyFormat(of: topic)
        let (highWatermarks, bounds) = try await environment.within(.question) { [query] in
            try await ScanBounds.afterHighWatermarks(of: topic.name, query, in: environment)
        }
        warnings = bounds.warnings
        sieve.schemas.keyFormat = await keyFormat
        try? await masks.prepare()
        partitions = bounds.ranges.map {
            PartitionScan($0.partition, $0.offsets, isBackward: query.isNewestFirst, count: query.count)
        }
        var histogram = query.histogram
        while taken.count < query.count, let index = nextPartition() {
            if let hit = partitions[index].hits.popFirst() {
                taken.append((hit, index))
                continue
            }
            try await advance(index)
            if histogram != nil {
                for hit in partitions[index].hits { histogram?.add(1, at: hit.timestamp) }
                partitions[index].hits = []
                hitByteCount = 0
            }
        }
        let records = try await shown()
        if furtherWarningCount > 0 {
            warnings.append("\(furtherWarningCount) more records or batches were left out or cut.")
        }
        let unanswered = partitions.map(\.unanswered)
        var found = FoundRecords()
        found.records = records
        found.end = "\(bounds.end)"
        found.warnings = warnings
        found.omissions = omissions
        found.openTransaction = bounds.openTransaction(below: highWatermarks)
        found.warnings += [found.openTransaction].compactMap(\.self)
        found.hasLeftOut = !omissions.isEmpty || !bounds.warnings.isEmpty || found.openTransaction != nil
        // The few records that have arrived since an earlier scan prove nothing.
        if query.after == nil {
            found.flaw = blindSpots.flaw(after: findings) ?? filter.flaw(after: findings, hasHits: !records.isEmpty)
        }
        found.blindSpots = blindSpots.warning
        found.undecoded = undecoded.summary
        found.histogram = histogram
        found.reachedTime = partitions.filter { !$0.unanswered.isEmpty }.min { $0.rank < $1.rank }?.nextTime
        found.partitionCount = bounds.partitionCount
        found.remainingCount = unanswered.reduce(0) { $0 + $1.length }
        found.scannedCount = bounds.ranges.reduce(0) { $0 + $1.offsets.length } - found.remainingCount
        if found.remainingCount > 0 {
            found.next = "\(ScanPosition(unanswered.map { query.isNewestFirst ? $0.upperBound : $0.lowerBound }))"
        }
        return found
    }

    /// A scan always makes one step, so that `next` moves on.
    private var isSpent: Bool {
        let grace = expandedByteCount < Self.expandedByteCountMin ? clock.duration(of: .question) : .zero
        return fetchedByteCount > 0 && clock.uptime > deadline + grace || fetchedByteCount > Self.fetchedByteCountMax
            || hitByteCount > Self.hitByteCountMax || Task.isCancelled
    }

    /// At its limits the scan only takes what it has found already.
    private func nextPartition() -> Int? {
        let isSpent = isSpent
        var best: (index: Int, rank: Int64)?
        for (index, scan) in partitions.enumerated() where !scan.hits.isEmpty || !isSpent && !scan.rest.isEmpty {
            if best.map({ scan.rank < $0.rank }) ?? true { best = (index, scan.rank) }
        }
        return best?.index
    }

    private mutating func advance(_ index: Int) async throws {
        var scan = partitions[index]
        let step = try await scan.fetchStep(in: registry.environment)
        var progress = RecordSieve.Progress(rest: step.offsets)
        progress.findings = findings
        progress = try await sift(step.batches, of: scan.partition, progress)
        // Each record may name another schema.
        while progress.missing != nil || progress.needsLatest, progress.rest == step.offsets || clock.uptime < deadline
        {
            if let missing = progress.missing { await lookUp(missing) } else { await lookUpLatest() }
            progress = try await sift(step.batches, of: scan.partition, progress)
        }
        scan.rest =
            scan.isBackward
            ? scan.rest.lowerBound..<progress.rest.upperBound : progress.rest.lowerBound..<scan.rest.upperBound
        findings = progress.findings
        scan.hits = try await confirmed(progress.hits, of: scan.partition)[...]
        scan.time = progress.time ?? scan.time
        partitions[index] = scan
        fetchedByteCount += step.byteCount
        expandedByteCount += progress.expandedByteCount
        hitByteCount += progress.hitByteCount
        for offset in progress.tooLarge { warn(tooLargeToSearch: offset, of: scan.partition) }
        for offset in progress.unreadable {
            warn(
                "The batch at offset \(offset) of \(scan.partition) is damaged or too large, and was skipped.",
                omitting: offset)
        }
    }

    private mutating func sift(
        _ batches: [Batch], of partition: TopicPartition, _ progress: RecordSieve.Progress
    ) async throws -> RecordSieve.Progress {
        if let bulk = query.bulk {
            let (countMax, byteCountMax) = (query.count - bulkCount, bulk.byteCountMax - hitByteCount)
            return try await worker.run { [sieve] budget in
                var progress = progress
                sieve.take(batches, &progress, countMax: countMax, byteCountMax: byteCountMax, budget: budget)
                return progress
            }
        }
        let (display, filter) = (display, filter)
        let (countMax, byteCountMax) = (query.count - taken.count, Self.hitByteCountMax / 2 / partitions.count)
        let result = try await worker.run { [sieve, clock, undecoded] budget in
            var progress = progress
            var undecoded = undecoded
            // The turn begins once the first batch is decompressed, or a large one would use it up.
            var turnEnd: Duration?
            var (needsOrigins, findings) = (false, progress.findings)
            display.masks.sifting { view in
                sieve.sift(batches, &progress, budget: budget, through: view) { record in
                    guard !filter.isEmpty else { return true }
                    needsOrigins = !display.masks.knowsOrigins(of: record)
                    return needsOrigins || display.matches(record, in: partition, filter, &findings, &undecoded, budget)
                } isEnough: {
                    let end = turnEnd ?? clock.uptime + Self.turnDuration
                    turnEnd = end
                    return $0.hits.count >= countMax || $0.hitByteCount >= byteCountMax || needsOrigins
                        || clock.uptime > end
                } undecoded: {
                    undecoded.note($0, of: $1, partition: partition.partition, offset: $2)
                }
            }
            progress.findings.add(findings)
            return (progress: progress, undecoded: undecoded)
        }
        undecoded = result.undecoded
        return result.progress
    }

    private mutating func lookUpLatest() async {
        sieve.asksForLatest = false
        // Most such values are text, which must stay readable while the registry is unavailable.
        let schema = try? await registry.environment.schemas.askRegistry { [registry, topic] in
            try await registry.schemaForUntaggedValues(of: topic)
        }
        sieve.schemas.note(latest: schema, of: .value)
    }

    private mutating func lookUp(_ missing: RecordSchemas.Missing) async {
        defer { sieve.hasMasks = masks.hasOwn }
        do {
            let known = try await masks.lookUp(missing, in: registry, until: deadline + clock.duration(of: .question))
            sieve.schemas.note(known?.schema, encrypting: known?.encrypted, for: missing)
            if known?.isOfKeys == true { sieve.schemas.note(ownKeyTag: missing.tag) }
            if let encrypted = known?.encrypted { blindSpots.note(encrypted, of: missing.part) }
            // A download without conditions has such records all the same, as bytes.
            guard query.downloadEnd == nil || !filter.isEmpty else { return }
            // Binary keys, and small binary numbers, often look like tags.
            if known == nil, missing.part == .value, missing.tag != .id(SchemaID(rawValue: 0)) {
                warn(
                    "Some records seem to name a schema that was deleted, that a cluster link has not copied yet or that you may not see, and were not decoded."
                )
            }
        } catch {
            sieve.schemas.note(nil, for: missing)
            warn("The schema registry does not answer, so records with a schema were not decoded.")
        }
    }

    private var display: RecordDisplay { RecordDisplay(masks: masks, schemas: sieve.schemas) }

    /// Decides on a dead letter whose origins were unknown, now with their masks too. The sieve counts such a candidate
    /// as a hit and stops, so it is the last one.
    private mutating func confirmed(_ hits: [Record], of partition: TopicPartition) async throws -> [Record] {
        let wasKnown = hits.last.map(masks.knowsOrigins) ?? true
        try await masks.lookUpOrigins(of: hits, in: registry.store)
        guard !wasKnown, !filter.isEmpty, let last = hits.last else { return hits }
        let (isHit, findings, undecoded) = try await worker.run {
            [display, filter, known = self.undecoded] budget -> (Bool?, FieldFindings, UndecodedRecords) in
            defer { budget.renew() }
            var findings = FieldFindings()
            var undecoded = known
            let isHit = display.matches(last, in: partition, filter, &findings, &undecoded, budget)
            return (budget.refusal == nil ? isHit : nil, findings, undecoded)
        }
        self.findings.add(findings)
        self.undecoded = undecoded
        if isHit == nil { warn(tooLargeToSearch: last.offset, of: partition) }
        return isHit == true ? hits : hits.dropLast()
    }

    /// As many of the records that were taken as time and size allow, and at least one. The others go back to their
    /// partitions, for the next scan.
    private mutating func shown() async throws -> [SeenRecord] {
        let records = try await worker.run {
            [taken, query, display, clock, names = partitions.map(\.partition)] budget in
            var (records, byteCount, room) = ([SeenRecord](), 0, query.byteCountMax)
            let end = clock.end(of: .recordScan)
            for (record, index) in taken {
                guard records.isEmpty || byteCount < Self.hitByteCountMax && clock.uptime < end && budget.refusal == nil
                else {
                    break
                }
                var seen = display.seen(record, in: names[index], budget)
                if query.keepsBytes { seen.stored = record }
                budget.renew()
                if query.isTabular, !seen.isTooLarge, let value = seen.plainValue ?? seen.value {
                    seen.fields = RecordFields(
                        of: value, lengthMax: query.isWhole ? .max : Self.cellLengthMax,
                        envelope: query.keepsEnvelopes ? seen.exportedValue : nil, budget)
                    budget.renew()
                }
                if !query.isWhole { seen = seen.shortened(toFit: query.byteCountMax) }
                room = room.map { $0 - seen.answerByteCount }
                guard records.isEmpty || room ?? 0 >= 0 else { break }
                records.append(seen)
                byteCount += seen.textByteCount
            }
            return records
        }
        for (record, index) in taken.dropFirst(records.count).reversed() {
            partitions[index].hits.insert(record, at: partitions[index].hits.startIndex)
        }
        for record in records where record.isTooLarge && !query.keepsBytes {
            warn(
                "The record at offset \(record.offset) of \(topic.name)-\(record.partition) is too large to show whole."
            )
        }
        return records
    }

    private mutating func warn(tooLargeToSearch offset: Offset, of partition: TopicPartition) {
        warn(
            "The record at offset \(offset) of \(partition) is too large to search, and was left out.", omitting: offset
        )
    }

    private mutating func warn(_ warning: String, omitting offset: Offset? = nil) {
        if let offset, omissions.count < Self.warningCountMax { omissions[offset.rawValue] = warning }
        guard !warnings.contains(warning) else { return }
        if warnings.count < Self.warningCountMax { warnings.append(warning) } else { furtherWarningCount += 1 }
    }
}
