// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RecordSearch
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// Turns records into text.
struct RecordDisplay: Sendable {
    let masks: RecordMasks
    let schemas: RecordSchemas

    func seen(_ record: Record, in partition: TopicPartition, _ budget: WorkBudget) -> SeenRecord {
        let mask = masks.mask(of: record)
        let seen = whole(record, in: partition, under: mask, budget)
        guard budget.refusal != nil else { return seen }
        func beginning(_ bytes: SharedBytes) -> String {
            guard mask.isEmpty else { return FieldMask.placeholder }
            return ByteText.shown(bytes.slice(from: 0, count: min(bytes.count, SeenRecord.textLengthMax)).array)
        }
        var cut = SeenRecord(
            partition: seen.partition, offset: seen.offset, timestamp: seen.timestamp, key: record.key.map(beginning),
            value: record.value.map(beginning))
        (cut.format, cut.byteCount) = (record.value.map { _ in seen.format ?? "binary" }, seen.byteCount)
        (cut.isCut, cut.isTooLarge, cut.hasMasks) = (true, true, !mask.isEmpty)
        return cut
    }

    /// Whether a record matches as the person sees it. The answer means nothing if the budget has run out.
    func matches(
        _ record: Record, in partition: TopicPartition, _ filter: RecordFilter, _ findings: inout FieldFindings,
        _ undecoded: inout UndecodedRecords, _ budget: WorkBudget
    ) -> Bool {
        guard !filter.hasBullet || masks.mask(of: record).isEmpty else { return false }
        // The sieve has freed what it took to find the record.
        budget.renew()
        let seen = budget.releasing { self.seen(record, in: partition, budget) }
        if seen.hasMasks || filter.readsValues, let failure = seen.failure {
            undecoded.note(failure, of: .value, partition: partition.partition, offset: record.offset)
        }
        let headers = seen.headers.map {
            RecordHeader(key: SharedBytes($0.name), value: $0.value.map { SharedBytes($0) })
        }
        return filter.matches(
            key: seen.key, value: seen.value, plain: (seen.plainKey, seen.plainValue), headers: headers,
            findings: &findings, budget: budget)
    }

    private func whole(_ record: Record, in partition: TopicPartition, under mask: FieldMask, _ budget: WorkBudget)
        -> SeenRecord
    {
        let texts = masks.viewing(record) { RecordTexts(record, schemas, through: $0, budget) }
        var seen = SeenRecord(
            partition: partition.partition.rawValue, offset: record.offset.rawValue, timestamp: record.timestamp,
            key: texts.key?.encoded, value: texts.value?.encoded)
        seen.plainKey = texts.key?.plain
        seen.plainValue = texts.value?.plain
        seen.isKeyPayload = texts.key?.isPayload == true
        seen.isValuePayload = texts.value?.isPayload == true
        seen.isKeyBinary = texts.key?.isBinary == true
        seen.isValueBinary = texts.value?.isBinary == true
        seen.headers = texts.headers.map { text in
            let isHidden = !mask.isEmpty && text.value != nil && DeadLetter.mayQuoteRecord(header: text.name)
            var header = SeenRecord.Header(name: text.name, value: isHidden ? FieldMask.placeholder : text.value)
            (header.isNameBinary, header.isValueBinary) = (text.isNameBinary, text.isValueBinary)
            return header
        }
        seen.format = texts.format
        seen.schemaID = texts.schemaID
        seen.failure = texts.failure
        // The check has no budget of its own, and takes no more than the decoding has.
        if budget.refusal == nil {
            (seen.clearTextField, seen.encryptedKeyFields, seen.encryptedFields) = schemas.encryption(of: record)
        }
        seen.byteCount = record.contentByteCount
        seen.hasMasks = !mask.isEmpty
        seen.deadLetter = mask.isEmpty ? DeadLetter(record) : Self.letter(record, shownWith: seen.headers)
        return seen
    }

    /// A letter with masks. Where the record came from stays, since the portal sends it back there.
    private static func letter(_ record: Record, shownWith headers: [SeenRecord.Header]) -> DeadLetter? {
        let places = record.headers.compactMap { header -> (name: String, value: [UInt8])? in
            let name = ByteText.shown(header.key.array)
            let isPlace = ["topic", "partition", "offset"].contains(where: name.hasSuffix)
            return isPlace ? (name, header.value?.array ?? []) : nil
        }
        // The last header of a name counts.
        return DeadLetter(headers: headers.map { ($0.name, Array(($0.value ?? "").utf8)) } + places)?.masked
    }
}
