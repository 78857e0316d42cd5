// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import SchemaRegistry

/// Builds the batches for a dead-letter topic from the invalid records of one produced batch.
struct DeadLetters {
    /// Before compression. Well below the usual `max.message.bytes`; a larger record gets a batch of its own.
    private static let batchByteCountMax = 256 << 10

    private let origin: [RecordHeader]
    private let now: Timestamp
    private var builder = Self.newBuilder()
    private var batches: [SharedBytes] = []

    init(topic: String, partition: PartitionIndex, at now: Timestamp) {
        origin = [Self.header("topic", topic), Self.header("partition", "\(partition)")]
        self.now = now
    }

    /// The letter is stamped with the present time, or retention could delete that of an old record at once.
    mutating func add(_ record: Record, _ violation: RecordViolation, using compressor: Compressor) {
        let byteCount = record.headers.reduce((record.key?.count ?? 0) + (record.value?.count ?? 0)) {
            $0 + $1.key.count + ($1.value?.count ?? 0)
        }
        if builder.uncompressedByteCount + byteCount > Self.batchByteCountMax { closeBatch(using: compressor) }
        let added = [
            Self.header("timestamp", "\(record.timestamp.rawValue)"), Self.header("error", violation.kind.rawValue),
            Self.header("reason", violation.message),
        ]
        builder.append(timestamp: now, key: record.key, value: record.value, headers: record.headers + origin + added)
    }

    mutating func finish(using compressor: Compressor) -> [SharedBytes] {
        closeBatch(using: compressor)
        return batches
    }

    private mutating func closeBatch(using compressor: Compressor) {
        guard !builder.isEmpty else { return }
        batches.append(builder.build(using: compressor).bytes)
        builder = Self.newBuilder()
    }

    /// The added headers repeat, so they compress to little; every client reads gzip without a further library.
    private static func newBuilder() -> BatchBuilder { BatchBuilder(codec: .gzip) }

    private static func header(_ name: String, _ value: String) -> RecordHeader {
        RecordHeader(key: SharedBytes("myelin.dead.letter.\(name)"), value: SharedBytes(value))
    }
}
