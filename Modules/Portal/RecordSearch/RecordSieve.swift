// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import RecordPrivacy
package import SchemaRegistry
package import Text

/// Finds the records that match a filter in fetched batches.
///
/// It allocates nothing for a record that it rejects by its bytes. A record that matches as it is stored is only a
/// candidate: the caller confirms that it also matches as the person sees it. A record that may have masks is never
/// compared as it is stored, so that neither the result nor its time confirms a masked value. The sieve masks it first,
/// or else makes it a candidate.
package struct RecordSieve: Sendable {
    /// How far the sieve has come.
    package struct Progress: Sendable {
        /// The offsets that have not been looked at.
        package var rest: Range<Offset>
        /// In the order of the scan.
        package var hits: [Record] = []
        package var hitByteCount = 0
        /// The timestamp of the last record that was looked at.
        package var time: Timestamp?
        /// The first offsets of batches that were skipped, because they are damaged or expand too far.
        package var unreadable: [Offset] = []
        /// The records that were left out, because they are too large to tell whether they match.
        package var tooLarge: [Offset] = []
        /// The size of the batches that were looked at, without compression.
        package var expandedByteCount = 0
        /// Set if the sieve has stopped before a record whose schema it needs.
        package var missing: RecordSchemas.Missing?
        /// Set if the sieve has stopped before a value that may need the latest version of its subject.
        package var needsLatest = false
        /// Of the records as people see them.
        package var findings = FieldFindings()
        /// The last one that this call of `sift` has looked up. Most records have the schema of the one before.
        fileprivate var knownValueTag: SchemaTag?
        /// Of the record at hand.
        fileprivate var failure: (reason: DecodingFailure, part: RecordPart)?

        package init(rest: Range<Offset>) { self.rest = rest }
    }

    /// Each header of a hit takes several allocations.
    package static let headerCountMax = 10_000
    /// A larger record with masks is reported without a look at it, since every search would have to mask it.
    package static let maskedByteCountMax = 4 << 20
    /// After a larger record, the caller gets a chance to end the scan.
    private static let cheapByteCountMax = 4_096

    private let filter: RecordFilter
    private let period: ClosedRange<Timestamp>
    private let isBackward: Bool
    /// How the name of every header ends that can name a dead letter's origin.
    package static let originHeaderSuffix = "topic"
    private let originSuffix = SharedBytes(originHeaderSuffix)
    package var schemas = RecordSchemas()
    /// Whether to stop at the first value without masks that names no schema and is no JSON object.
    package var asksForLatest = false
    /// Whether the topic has masked fields.
    package var hasMasks = false
    /// Whether a record with these headers is a dead letter, which has the masks of its origin. The sieve asks only if
    /// the name of a header ends in `topic`.
    package var namesOrigin: @Sendable ([RecordHeader]) -> Bool = { _ in false }

    package init(filter: RecordFilter, period: ClosedRange<Timestamp>, isBackward: Bool) {
        (self.filter, self.period, self.isBackward) = (filter, period, isBackward)
    }

    /// Looks at the records of `progress.rest`, until none is left, a schema is missing or `isEnough` says so.
    ///
    /// - Parameters:
    ///   - batches: All committed batches of these offsets, ascending.
    ///   - view: Has the topic's own masks.
    ///   - confirms: Asked for each candidate.
    ///   - budget: Holds for each record anew. If it is interrupted, the record stays in the rest.
    ///   - isEnough: Asked after each hit, each batch and each costly record, and now and then between them.
    ///   - undecoded: Told of each record that a condition needed and that could not be decoded.
    package func sift(
        _ batches: [Batch], _ progress: inout Progress, budget: WorkBudget = WorkBudget(.record),
        through view: MaskedView? = nil, confirms: (Record) -> Bool, isEnough: (Progress) -> Bool,
        undecoded: (DecodingFailure, RecordPart, Offset) -> Void = { _, _, _ in }
    ) {
        let decompressor = Decompressor()
        progress.missing = nil
        progress.needsLatest = false
        progress.knownValueTag = nil
        defer { budget.renew() }
        for batch in isBackward ? batches.reversed() : batches {
            guard progress.rest.overlaps(batch.header.baseOffset..<batch.header.nextOffset) else { continue }
            do {
                guard try sift(batch, decompressor, &progress, budget, view, confirms, isEnough, undecoded) else {
                    return
                }
            } catch {
                progress.unreadable.append(batch.header.baseOffset)
            }
            pass(isBackward ? batch.header.baseOffset : batch.header.lastOffset, &progress)
            if isEnough(progress) { return }
        }
        pass(isBackward ? progress.rest.lowerBound : progress.rest.upperBound, &progress)
    }

    /// - Returns: Whether to go on with the next batch.
    private func sift(
        _ batch: Batch, _ decompressor: Decompressor, _ progress: inout Progress, _ budget: WorkBudget,
        _ view: MaskedView?, _ confirms: (Record) -> Bool, _ isEnough: (Progress) -> Bool,
        _ undecoded: (DecodingFailure, RecordPart, Offset) -> Void
    ) throws -> Bool {
        // Compaction leaves a producer's last batch without records.
        guard batch.header.recordCount > 0 else { return true }
        try batch.verifyChecksum()
        guard let codec = batch.header.codec else { throw RecordsError.unknownCodec(batch.header.attributes) }
        let owned = try decompressor.decompress(batch.payload, codec: codec)
        // Slices without an owner need no reference counting. They stay valid because `owned` outlives this call, and
        // only copies leave it. A masker keeps slices, so it gets them with their owner.
        defer { withExtendedLifetime(owned) {} }
        let borrowed = unsafe owned.withUnsafeBytes {
            unsafe SharedBytes(base: $0.baseAddress, count: $0.count, owner: nil)
        }
        let records = view == nil ? borrowed : owned
        progress.expandedByteCount += owned.count
        var positions = try RecordSlices.positions(in: records)
        if isBackward { positions.reverse() }
        for (index, position) in positions.enumerated() {
            var record = try RecordSlices(at: position, in: records, of: batch.header)
            guard progress.rest.contains(record.offset) else { continue }
            record.hideConnectorSettings()
            budget.renew()
            progress.failure = nil
            let isInPeriod = period.contains(record.timestamp)
            let isTooLarge = isInPeriod && self.isTooLarge(record)
            let isCandidate = isInPeriod && !isTooLarge && matches(record, view, &progress, budget)
            guard progress.missing == nil, !progress.needsLatest else { return false }
            let hit = isCandidate && budget.refusal == nil ? record.copied : nil
            let isHit = hit.map(confirms) ?? false
            guard budget.refusal?.isPermanent != false else { return false }
            pass(record.offset, &progress)
            progress.time = record.timestamp
            if budget.refusal == nil, let (reason, part) = progress.failure { undecoded(reason, part, record.offset) }
            if isTooLarge || budget.refusal != nil {
                progress.tooLarge.append(record.offset)
            } else if isHit, let hit {
                progress.hits.append(hit)
                progress.hitByteCount += hit.contentByteCount + 128 * hit.headers.count
            }
            let wasCostly = record.byteCount > Self.cheapByteCountMax || budget.stepCount > 256
            if isCandidate || wasCostly || index % 64 == 63, isEnough(progress) { return false }
        }
        return true
    }

    private func isTooLarge(_ record: RecordSlices) -> Bool {
        record.headerCount > Self.headerCountMax
            || record.byteCount > Self.maskedByteCountMax && !filter.isEmpty && (hasMasks || isDeadLetter(record))
    }

    /// Sets `progress.missing` if a schema is needed to decide, or to show the record.
    private func matches(_ record: RecordSlices, _ view: MaskedView?, _ progress: inout Progress, _ budget: WorkBudget)
        -> Bool
    {
        if asksForLatest, !hasMasks, let value = record.value, !value.isEmpty, value[0] != UInt8(ascii: "{"),
            RecordSchemas.tag(of: .value, value, headers: record.headers) == nil
        {
            progress.needsLatest = true
            return false
        }
        let isLeftToCaller = filter.isEmpty || isDeadLetter(record)
        guard isLeftToCaller || hasMasks || matchesAsStored(record, &progress, budget) else { return false }
        requireSchema(of: .key, in: record, &progress)
        requireSchema(of: .value, in: record, &progress)
        guard hasMasks, !isLeftToCaller, progress.missing == nil, let view else { return true }
        return matchesMasked(record.shared, view, &progress, budget)
    }

    private func requireSchema(of part: RecordPart, in record: RecordSlices, _ progress: inout Progress) {
        guard progress.missing == nil, let tag = RecordSchemas.tag(of: part, record[part], headers: record.headers),
            part == .key || tag != progress.knownValueTag
        else { return }
        progress.missing = schemas.missing(tag, for: part)
        if part == .value { progress.knownValueTag = tag }
    }

    private func isDeadLetter(_ record: RecordSlices) -> Bool {
        func endsInTopic(_ name: SharedBytes) -> Bool {
            let count = originSuffix.count
            return name.count >= count && name.slice(from: name.count - count, count: count) == originSuffix
        }
        return record.headers.contains { endsInTopic($0.key) } && namesOrigin(Array(record.headers))
    }

    private func matchesAsStored(_ record: RecordSlices, _ progress: inout Progress, _ budget: WorkBudget) -> Bool {
        var missing: RecordSchemas.Missing?
        var failure: (DecodingFailure, RecordPart)?
        defer {
            progress.missing = missing
            progress.failure = failure
        }
        return filter.matches(headers: record.headers, &progress.findings, budget) { part in
            guard let bytes = record[part] else { return nil }
            if let tag = RecordSchemas.tag(of: part, bytes, headers: record.headers) {
                missing = missing ?? schemas.missing(tag, for: part)
            }
            // The schema may ask for masks, so nothing is noted of a record before it is known.
            guard missing == nil else { return nil }
            let reading = schemas.read(part, bytes, headers: record.headers, budget)
            if case .failed(let reason) = reading { failure = failure ?? (reason, part) }
            return ShownPart(bytes, reading, budget)
        }
    }

    private func matchesMasked(_ record: Record, _ view: MaskedView, _ progress: inout Progress, _ budget: WorkBudget)
        -> Bool
    {
        var failure: (DecodingFailure, RecordPart)?
        defer { progress.failure = failure }
        guard let remainder = view.remainder(toSearch: record, readsValue: filter.readsValues, budget) else {
            failure = (view.hasUnknownColumn ? .unknownColumn : .withheld, .value)
            if case .failed(let reason) = schemas.read(.value, of: record, budget) { failure = (reason, .value) }
            return false
        }
        guard !filter.rejectsKey(of: remainder.record, budget) else { return false }
        return filter.matches(headers: remainder.record.headers, &progress.findings, budget) { part in
            let reading = schemas.read(part, of: remainder.record, budget)
            if case .failed(let reason) = reading { failure = failure ?? (reason, part) }
            return ShownPart(part, of: remainder, reading, view, budget)
        }
    }

    /// Takes an offset, and all that the scan meets before it, out of the rest.
    private func pass(_ offset: Offset, _ progress: inout Progress) {
        let (lower, upper) = (progress.rest.lowerBound, progress.rest.upperBound)
        progress.rest = isBackward ? lower..<max(lower, offset) : min(offset.next, upper)..<upper
    }
}
