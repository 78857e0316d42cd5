// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch

/// Decides which records of one partition an erasure removes. Logs, tiers and fetches all ask it.
///
/// No batch is ever dropped, and control batches stay as they are. So offsets, sequences and the outcome of every
/// transaction, open or not, are the same before and after.
/// - SeeAlso: docs/contributing/decisions/0040-erasure.md
package struct ErasureRule: Sendable {
    /// What a rule needs in a compacted partition, where erasing a record must not make an earlier one the latest.
    package struct Keys: Sendable {
        /// By the hash of a key, the offset before which its records are removed.
        package var erased: [UInt128: Offset] = [:]
        /// Whether the pass adds the keys of the subjects' records to its counts. The caller has to store those before
        /// it swaps the result in.
        package var areCollected = false
        /// Whether the order takes further keys. If not, a subject's record with another key stays.
        package var hasRoom = true
        /// From here on a record may yet be aborted or truncated, and the earlier one would be the latest by right.
        package var decidedEnd = Offset(.max)
        /// Those that overlap the batches at hand.
        package var aborted: [AbortedTransaction] = []

        package init() {}
    }

    /// The first offset that is left alone.
    package var end = Offset(.max)
    /// From this offset on, a record with a later timestamp stays. A subject's counts as not looked at, because its
    /// producer's clock may be wrong.
    package var cutoff: (offset: Offset, time: Timestamp)?
    /// If set, it says whom a record is about, in place of the raw key or header.
    package var decoder: (any SubjectDecoder)?
    package var keys = Keys()
    private let header: SharedBytes?
    private let subjects: SubjectIndex
    private let origins: [SharedBytes]

    /// - Parameters:
    ///   - header: The header that names a record's subject; nil if the record's key does.
    ///   - origins: If not empty, only dead letters that come from these topics are removed.
    package init(header: String?, subjects: SubjectIndex, lettersOf origins: [String] = []) {
        (self.header, self.subjects) = (header.map { SharedBytes($0) }, subjects)
        self.origins = origins.map { SharedBytes($0) }
    }

    /// The batch without the subjects' records; nil if it has none of them.
    ///
    /// - Throws: `.unreadable` if the batch has a valid checksum but its records cannot be parsed, and
    ///   `.schemasUnavailable` if the decoder cannot tell yet.
    package func erase(
        from batch: Batch, with codecs: CompactionCodecs, counting counts: inout CompactionCounts
    ) throws(CompactionFault) -> Batch? {
        let header = batch.header
        guard !header.isControl, !header.isEmpty, header.baseOffset < end else { return nil }
        var kept: [StoredRecord] = []
        var isDecided = true
        do throws(RecordsError) {
            var records = try StoredRecords(batch, using: codecs.decompressor)
            while isDecided, let record = try records.next() {
                let isLater =
                    cutoff.map { record.offset >= $0.offset && record.timestamp(in: header) > $0.time } == true
                let isRemoved =
                    isLater ? try spare(record, counting: &counts) : try removes(record, of: header, counting: &counts)
                isDecided = isRemoved != nil
                if isRemoved == false { kept.append(record) }
            }
        } catch { throw .unreadable(header.baseOffset) }
        guard isDecided else { throw .schemasUnavailable }
        counts.readRecordCount += Int64(header.recordCount)
        counts.keptRecordCount += Int64(kept.count)
        guard kept.count < Int(header.recordCount) else { return nil }
        guard !kept.isEmpty else { return .withoutRecords(header) }
        var rewriter = BatchRewriter(header)
        for record in kept {
            let isKept = rewriter.keep(record)
            precondition(isKept, "the record at \(record.offset) keeps its base timestamp, so its time can be written")
        }
        return rewriter.build(using: codecs.compressor)
    }

    /// Whole batches that the caller has verified, without the subjects' records.
    package func erase(from bytes: SharedBytes, with codecs: CompactionCodecs) throws(CompactionFault) -> SharedBytes {
        var (batches, counts) = (Batches(bytes), CompactionCounts())
        var pieces: [SharedBytes] = []
        while let batch = try? batches.next() {
            pieces.append(try erase(from: batch, with: codecs, counting: &counts)?.bytes ?? batch.bytes)
        }
        return counts.removedRecordCount == 0 ? bytes : SharedBytes(joining: pieces)
    }

    /// Returns false, or nil while the decoder cannot tell.
    private func spare(_ record: StoredRecord, counting counts: inout CompactionCounts) throws(RecordsError) -> Bool? {
        var ignored = CompactionCounts()
        guard let isSubjects = try isSubjects(record, counting: &ignored) else { return nil }
        if isSubjects { counts.unreadRecordCount += 1 }
        return false
    }

    /// Returns nil while the decoder cannot tell.
    private func removes(_ record: StoredRecord, of batch: BatchHeader, counting counts: inout CompactionCounts)
        throws(RecordsError) -> Bool?
    {
        let unreadCount = counts.unreadRecordCount
        guard let isSubjects = try isSubjects(record, counting: &counts) else { return nil }
        let collectsKey = isSubjects && keys.areCollected
        guard collectsKey || !keys.erased.isEmpty, let bytes = record.key else { return isSubjects }
        let hash = SubjectHash.hash(of: bytes, under: subjects.key)
        if let erased = keys.erased[hash], record.offset < min(erased, end) || isSubjects && record.offset == erased {
            counts.unreadRecordCount = unreadCount
            return true
        }
        guard collectsKey, !isAborted(batch), try !namesSubject(inKeyOf: record) else { return isSubjects }
        guard keys.hasRoom || keys.erased[hash] != nil else { return false }
        guard record.offset < keys.decidedEnd else {
            counts.hasUndecidedRecord = true
            return false
        }
        counts.erasedKeys[hash] = record.offset
        return true
    }

    private func isAborted(_ batch: BatchHeader) -> Bool {
        batch.isTransactional
            && keys.aborted.contains {
                $0.producerID == batch.producerID && $0.firstOffset < batch.nextOffset
                    && batch.baseOffset < $0.lastOffset
            }
    }

    /// Whether the key alone makes the record a subject's, and so all earlier records of the key too.
    private func namesSubject(inKeyOf record: StoredRecord) throws(RecordsError) -> Bool {
        guard origins.isEmpty, let named = try decoder?.subjects(inKeyOf: record) else { return false }
        return !subjects.named(by: named).isEmpty
    }

    /// Returns nil while the decoder cannot tell.
    private func isSubjects(_ record: StoredRecord, counting counts: inout CompactionCounts) throws(RecordsError)
        -> Bool?
    {
        guard record.offset < end else { return false }
        let isReached =
            origins.isEmpty ? true : try record.hasHeader { OriginHeader.matches($0) && origins.contains($1) }
        guard let decoder else { return isReached ? try matchesRawBytes(record) : false }
        if !isReached, try record.hasHeader(where: { name, _ in OriginHeader.matches(name) }) { return false }
        guard let reading = try decoder.subjects(of: record) else { return nil }
        let found = subjects.named(by: reading.candidates, digests: reading.digests)
        guard isReached, !found.isEmpty else {
            // A subject's letter that does not name its origin may be another topic's, and other letter case may be
            // another person's. Such a record stays, and is counted.
            let isInDoubt =
                !found.isEmpty || isReached && !reading.isComplete
                || !subjects.named(ignoringCaseBy: reading.candidates + reading.suspects).isEmpty
            if isInDoubt { counts.unreadRecordCount += 1 }
            return false
        }
        for index in found { counts.found.insert(index) }
        if !counts.hasDecodedMatch { counts.hasDecodedMatch = try !matchesRawBytes(record) }
        return true
    }

    private func matchesRawBytes(_ record: StoredRecord) throws(RecordsError) -> Bool {
        guard let header else { return record.key.map { !subjects.named(by: [$0]).isEmpty } ?? false }
        return try record.hasHeader { $0 == header && !subjects.named(by: [$1]).isEmpty }
    }
}

/// Says whom a record is about. The broker's implementation knows the schemas. Any thread may call it.
package protocol SubjectDecoder: AnyObject, Sendable {
    /// Returns nil if the record needs a schema and the registry is not ready.
    func subjects(of record: StoredRecord) throws(RecordsError) -> DecodedSubjects?

    /// Those that the record's key names, whatever its value and its own headers are.
    func subjects(inKeyOf record: StoredRecord) throws(RecordsError) -> [SharedBytes]
}

extension SubjectDecoder {
    package func subjects(inKeyOf record: StoredRecord) throws(RecordsError) -> [SharedBytes] { [] }
}

/// The names under which an order may list the person of one record.
package struct DecodedSubjects: Sendable {
    package var candidates: [SharedBytes]
    /// False if the record could not be decoded, so that it may be about somebody else as well.
    package var isComplete: Bool
    /// Values of which one may be the subject under another name. A match keeps the record, and counts it as unread.
    package var suspects: [SharedBytes] = []
    /// Of the people whom the record names by a stamp.
    package var digests: [UInt128] = []

    package init(_ candidates: [SharedBytes], isComplete: Bool) {
        (self.candidates, self.isComplete) = (candidates, isComplete)
    }
}

extension CompactionCounts {
    package var removedRecordCount: Int64 { readRecordCount - keptRecordCount }
}
