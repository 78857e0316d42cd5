// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import RecordFrames
package import RecordPrivacy
package import SchemaRegistry
package import Text

/// Writes records into the page of a bulk read, as a person may read them.
package struct PageComposer {
    private static let checkedByteCount = 16 << 10

    private let schemas: RecordSchemas
    private let isPlain: Bool
    private let byteCountMax: Int
    private let needsCaller: (_ header: String) -> Bool
    private var headerVerdicts: [SharedBytes: Bool] = [:]
    private var writer: RecordPage.Writer
    package private(set) var recordCount = 0

    /// - Parameters:
    ///   - isPlain: Whether decoded parts are written as a table shows them.
    ///   - byteCount: The size of the stored records. The page ends when decoding has made them four times as large.
    ///   - needsCaller: Whether a header with this name can bring masks, or has to be hidden.
    package init(
        _ schemas: RecordSchemas, isPlain: Bool, byteCount: Int, needsCaller: @escaping (_ header: String) -> Bool
    ) {
        (self.schemas, self.isPlain, self.needsCaller) = (schemas, isPlain, needsCaller)
        byteCountMax = max(4 * byteCount, 256 << 10)
        writer = RecordPage.Writer(capacity: byteCount + byteCount / 8)
    }

    /// Adds records until the page is full or the time is up. A page gets at least one.
    ///
    /// - Parameters:
    ///   - view: Has the topic's own masks.
    ///   - show: Asked for each record that has a header for the caller, or that exceeds the budget.
    /// - Returns: The offset of the first record that was not added.
    package mutating func append(
        _ records: [Record], of partition: PartitionIndex, through view: MaskedView?, _ budget: WorkBudget,
        isOverdue: () -> Bool, show: (Record) -> ShownRecord
    ) -> Offset? {
        var checkedAt = -Self.checkedByteCount
        for record in records {
            if recordCount > 0 {
                guard writer.byteCount < byteCountMax, budget.refusal == nil else { return record.offset }
                if writer.byteCount - checkedAt >= Self.checkedByteCount {
                    guard !isOverdue() else { return record.offset }
                    checkedAt = writer.byteCount
                }
            }
            let shown = isForCaller(record) ? nil : shown(record, of: partition, through: view, budget)
            // Such a record can take long, and add few bytes.
            if shown == nil || budget.stepCount > 4_096 { checkedAt = -Self.checkedByteCount }
            budget.renew()
            writer.append(shown ?? show(record))
            if shown == nil { budget.renew() }
            recordCount += 1
        }
        return nil
    }

    package mutating func finish(with summary: RecordPage.Summary) -> [UInt8] { writer.finish(with: summary) }

    private mutating func isForCaller(_ record: Record) -> Bool {
        for header in record.headers {
            if let verdict = headerVerdicts[header.key] {
                if verdict { return true }
                continue
            }
            let verdict = needsCaller(ByteText.shown(header.key.array))
            headerVerdicts[header.key] = verdict
            if verdict { return true }
        }
        return false
    }

    /// Nil if the budget has run out.
    private func shown(_ record: Record, of partition: PartitionIndex, through view: MaskedView?, _ budget: WorkBudget)
        -> ShownRecord?
    {
        if view == nil, isShownAsStored(record, budget) { return ShownRecord(record, of: partition, format: .text) }
        let texts = RecordTexts(record, schemas, through: view, budget)
        guard budget.refusal == nil else { return nil }
        func bytes(_ part: RecordTexts.Part) -> SharedBytes {
            SharedBytes(isPlain && !part.isPayload ? part.plain ?? part.encoded : part.encoded)
        }
        var content = record
        (content.key, content.value) = (texts.key.map(bytes), texts.value.map(bytes))
        content.headers = texts.headers.map {
            RecordHeader(key: SharedBytes($0.name), value: $0.value.map { SharedBytes($0) })
        }
        var shown = ShownRecord(content, of: partition, format: ShownRecord.Format(name: texts.format))
        (shown.clearTextField, shown.encryptedKeyFields, shown.encryptedFields) = schemas.encryption(of: record)
        return shown
    }

    private func isShownAsStored(_ record: Record, _ budget: WorkBudget) -> Bool {
        func isText(_ bytes: SharedBytes?) -> Bool { bytes.map { ByteText.isText(stored: $0) } ?? true }
        func isPlainText(_ part: RecordPart) -> Bool {
            guard isText(record[part]), RecordSchemas.tag(of: part, record[part], headers: record.headers) == nil,
                case .plain = schemas.read(part, of: record, budget)
            else { return false }
            return true
        }
        return isPlainText(.value) && isPlainText(.key)
            && record.headers.allSatisfy { isText($0.key) && isText($0.value) }
    }
}

extension RecordSieve {
    /// Like `sift`, for a filter without conditions.
    package func take(
        _ batches: [Batch], _ progress: inout Progress, countMax: Int, byteCountMax: Int, budget: WorkBudget
    ) {
        sift(batches, &progress, budget: budget) { _ in
            true
        } isEnough: {
            $0.hits.count >= countMax || $0.hitByteCount >= byteCountMax
        }
    }

    /// The records with a header that may name a dead letter's origin.
    package static func possibleDeadLetters(among records: [Record]) -> [Record] {
        let suffix = SharedBytes(originHeaderSuffix)
        return records.filter { record in
            record.headers.contains {
                let start = $0.key.count - suffix.count
                return start >= 0 && $0.key.slice(from: start, count: suffix.count) == suffix
            }
        }
    }
}

extension RecordSchemas {
    /// A field that should be encrypted and has clear text, and the encrypted fields of each other part.
    package func encryption(of record: Record) -> (clearTextField: String?, inKey: [String], inValue: [String]) {
        let (inValue, inKey) = (clearTextField(in: .value, of: record), clearTextField(in: .key, of: record))
        return (
            inValue ?? inKey, inKey == nil ? encryptedNames(in: .key, of: record) : [],
            inValue == nil ? encryptedNames(in: .value, of: record) : []
        )
    }
}
