// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch
package import SchemaRegistry
internal import Text

/// Rewrites batches for a reader who may not see a topic's masked fields.
///
/// It keeps codecs and compiled plans for any number of topics, and is not thread-safe: keep one for each worker.
/// - SeeAlso: docs/reference/masking.md
package final class RecordMasker {
    /// One batch for a masked reader.
    private struct Piece {
        var bytes: SharedBytes
        var recordCount = 0
        var withheldCount = 0
        var withheldOffsets: [Range<Offset>] = []

        mutating func withhold(_ offset: Offset) {
            withheldCount += 1
            if let last = withheldOffsets.last, last.upperBound == offset {
                withheldOffsets[withheldOffsets.count - 1] = last.lowerBound..<offset.next
            } else {
                withheldOffsets.append(offset..<offset.next)
            }
        }
    }

    /// Bounds the result of a caller that sets no limit.
    private static let resultByteCountMax = 16 << 20
    /// A call takes no further batch after about a tenth of a second, so that a worker can serve its readers in turn.
    private static let callStepCountMax = 2_000_000
    /// The rest of a batch is withheld after some seconds of work, or when defaults have made it larger than this.
    private static let batchStepCountMax = 200_000_000
    private static let batchByteCountMax = 64 << 20
    private static let headerCountMax = 65_536
    /// For the plans of all topics. Above it, those of the other topics are dropped.
    private static let planByteCountMax = 32 << 20

    private let decompressor = Decompressor()
    private let compressor = Compressor()
    private var inspections: [TopicMask: Inspection] = [:]
    private var planByteCount = 0
    /// Of the current call.
    private var stepCount = 0

    package init() {}

    /// Masks the batches at the start of `batches`. A partial batch at the end is left out.
    ///
    /// - Parameters:
    ///   - registry: An empty image where no registry runs.
    ///   - isLatest: Whether `registry` has every schema that was registered before the batches were read. Only then
    ///     is a record withheld for a missing schema; otherwise the work ends before its batch.
    ///   - byteCountMax: Bounds the result. The first batch is returned even if it is larger.
    package func mask(
        _ batches: SharedBytes, by mask: TopicMask, registry: RegistryImage, isLatest: Bool, byteCountMax: Int = .max
    ) -> MaskedBatches {
        inspecting(by: mask, registry: registry) {
            self.mask(
                Batches(batches), with: $0, MaskedRecord.Terms(mask), isLatest: isLatest,
                byteCountMax: min(byteCountMax, Self.resultByteCountMax))
        }
    }

    /// Runs `work` with the plans of one topic.
    func inspecting<Value>(by mask: TopicMask, registry: RegistryImage, _ work: (Inspection) -> Value) -> Value {
        let inspection =
            inspections[mask] ?? Inspection(TopicPlans(.masking(mask.fields), .registry(RegistryImage(), mask.scope)))
        inspection.columnCheck =
            inspection.columnCheck ?? ColumnCheck(fields: mask.fields, knownColumns: mask.knownColumns)
        let knownByteCount = inspections.updateValue(inspection, forKey: mask) == nil ? 0 : inspection.plans.byteCount
        defer {
            // The values of the last record share the memory of its batch.
            inspection.begin(notingValues: false)
            planByteCount += inspection.plans.byteCount - knownByteCount
            if planByteCount > Self.planByteCountMax {
                (inspections, planByteCount) = ([mask: inspection], inspection.plans.byteCount)
            }
        }
        return inspection.plans.using(registry, in: mask.scope) { work(inspection) }
    }

    private func mask(
        _ batches: Batches, with inspection: Inspection, _ terms: MaskedRecord.Terms, isLatest: Bool, byteCountMax: Int
    )
        -> MaskedBatches
    {
        var (batches, result, pieces, room) = (batches, MaskedBatches(), [SharedBytes](), byteCountMax)
        stepCount = 0
        while let batch = Self.next(of: &batches, end: &result.end) {
            guard pieces.isEmpty || batch.bytes.count <= room && stepCount < Self.callStepCountMax else {
                result.end = .limit
                break
            }
            // A masked batch gets a new checksum, which must not vouch for damaged bytes.
            guard batch.computedChecksum == batch.header.checksum else {
                result.end = .corruptBatch
                break
            }
            let piece: Piece
            do { piece = try mask(batch, with: inspection, terms, isLatest: isLatest, room: room) } catch {
                result.end = error.end
                break
            }
            guard pieces.isEmpty || piece.bytes.count <= room else {
                result.end = .limit
                break
            }
            pieces.append(piece.bytes)
            room -= piece.bytes.count
            (result.inputByteCount, result.nextOffset) = (batches.position, batch.header.nextOffset)
            result.recordCount += piece.recordCount
            result.withheldCount += piece.withheldCount
            result.withheldOffsets += piece.withheldOffsets
        }
        result.bytes = pieces.count == 1 ? pieces[0] : SharedBytes(joining: pieces)
        return result
    }

    private static func next(of batches: inout Batches, end: inout MaskedBatches.End) -> Batch? {
        do { return try batches.next() } catch {
            if case .garbage = error { end = .corruptBatch }
            return nil
        }
    }

    /// Ends the work before the batch at hand.
    private struct Stop: Error {
        let end: MaskedBatches.End
    }

    /// - Parameter room: A changed batch is compressed, as its original was, only if it would not fit otherwise.
    private func mask(
        _ batch: Batch, with inspection: Inspection, _ terms: MaskedRecord.Terms, isLatest: Bool, room: Int
    ) throws(Stop)
        -> Piece
    {
        let header = batch.header
        guard !header.isControl else { return Piece(bytes: batch.bytes) }
        guard !header.isEmpty else {
            return Piece(bytes: batch.payload.isEmpty ? batch.bytes : Batch.withoutRecords(header).bytes)
        }
        guard var records = try? Records(batch, using: decompressor) else { return unreadable(batch, terms) }
        records.headerCountMax = Self.headerCountMax
        var (piece, rewriter, isChanged) = (Piece(bytes: batch.bytes), BatchRewriter(header), false)
        let (stepCountMax, byteCountMax) = (
            stepCount + Self.batchStepCountMax, Self.batchByteCountMax + batch.bytes.count
        )
        var lastUnaffordable: Record?
        while true {
            let next: Record?
            do { next = try records.next() } catch { return unreadable(batch, terms) }
            guard let record = next else { break }
            stepCount += ((record.key?.count ?? 0) + (record.value?.count ?? 0)) / 16
            let isAffordable = stepCount < stepCountMax && rewriter.uncompressedByteCount < byteCountMax
            if isAffordable, let masked = try mask(record, with: inspection, terms, isLatest: isLatest) {
                rewriter.keep(changed: masked.record)
                piece.recordCount += 1
                isChanged = isChanged || masked.isChanged
            } else {
                piece.withhold(record.offset)
                guard terms.hasStandIns else { continue }
                let standIn = Record.standIn(at: record.offset, record.timestamp)
                if isAffordable { rewriter.keep(changed: standIn) } else { lastUnaffordable = standIn }
            }
        }
        // One stand-in bounds the size. It is the last record, so a reader gets it wherever in the batch it begins.
        if let lastUnaffordable { rewriter.keep(changed: lastUnaffordable) }
        if rewriter.isEmpty {
            piece.bytes = Batch.withoutRecords(header).bytes
        } else if isChanged || piece.withheldCount > 0 {
            let codec = rewriter.uncompressedByteCount <= room ? Codec.none : header.codec ?? .none
            piece.bytes = rewriter.build(as: codec, using: compressor).bytes
        }
        return piece
    }

    /// - Returns: Nil for a record that is withheld.
    private func mask(_ record: Record, with inspection: Inspection, _ terms: MaskedRecord.Terms, isLatest: Bool)
        throws(Stop)
        -> MaskedRecord?
    {
        let compileStepCount = inspection.plans.stepCount
        defer { stepCount += 8 + inspection.budget.stepCount + inspection.plans.stepCount - compileStepCount }
        while true {
            var masked: MaskedRecord?
            do { masked = try MaskedRecord(record, inspection, terms, isLatest: isLatest) } catch {
                if inspection.hasUnknownColumn { throw Stop(end: .unknownColumn(record.offset)) }
                if case .missingSchema(let tag, _) = error, !isLatest { throw Stop(end: .missingSchema(tag)) }
                if terms.awaitsSubject, !isLatest, record.value.map(Self.isLikeProtobuf) == true {
                    throw Stop(end: .missingSchema(.id(SchemaID(0))))
                }
            }
            if inspection.plans.maybeAdoptTags() { continue }
            if masked?.losesDeletion == true { throw Stop(end: .lostDeletion(record.offset)) }
            return masked
        }
    }

    private static func isLikeProtobuf(_ value: SharedBytes) -> Bool {
        var cursor = ProtobufCursor(value)
        do { while let tag = try cursor.nextField() { try cursor.readValue(of: tag) } } catch { return false }
        return !value.isEmpty
    }

    private func unreadable(_ batch: Batch, _ terms: MaskedRecord.Terms) -> Piece {
        // It may have been decompressed up to the limit, so the call ends after it.
        stepCount += Self.callStepCountMax
        let header = batch.header
        var rewriter = BatchRewriter(header)
        if terms.hasStandIns { rewriter.keep(changed: .standIn(at: header.lastOffset, header.maxTimestamp)) }
        let shown = rewriter.isEmpty ? Batch.withoutRecords(header) : rewriter.build(as: .none, using: compressor)
        return Piece(
            bytes: shown.bytes, withheldCount: max(Int(header.recordCount), 0),
            withheldOffsets: [header.baseOffset..<max(header.baseOffset, header.nextOffset)])
    }
}
